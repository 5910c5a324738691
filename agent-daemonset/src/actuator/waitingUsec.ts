import { parseInteger } from '../inventory/hostText.ts';
import type { HostFiles } from '../ports/hostFiles.ts';

/**
 * Reads the total wait time from a pressure file (PSI). Returns undefined if the kernel does not
 * provide the file.
 */
export const waitingUsec = (files: HostFiles, path: string): number | undefined =>
  parseInteger(/^some .*total=([0-9]+)$/m.exec(files.readText(path) ?? '')?.[1]);

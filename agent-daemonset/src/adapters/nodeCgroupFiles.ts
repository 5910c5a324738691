import { closeSync, constants, futimesSync, openSync, statSync, writeSync } from 'node:fs';
import type { CgroupFiles } from '../ports/cgroupFiles.ts';
import type { HostFiles } from '../ports/hostFiles.ts';

/** Accesses the real cgroup files. Reads are delegated to `files`. */
export function createNodeCgroupFiles(files: HostFiles): CgroupFiles {
  return {
    readText: (path) => files.readText(path),
    readLine: (path) => files.readLine(path),
    list: (path) => files.list(path),
    exists: (path) => files.exists(path),
    // Write in a single call, because the kernel treats each write as a complete value.
    write: (path, text) => open(path, constants.O_TRUNC, (file) => writeSync(file, text)),
    refusal: (path) => open(path, 0, () => undefined),
    modifiedSeconds: (path) => {
      try {
        return Math.floor(statSync(path).mtimeMs / 1000);
      } catch {
        return undefined;
      }
    },
    touch: (path, seconds) => open(path, 0, (file) => futimesSync(file, seconds, seconds)),
  };
}

/** Opens a file for writing; returns the code of the first error. */
function open(path: string, flags: number, use: (file: number) => void): string | undefined {
  let file: number | undefined;
  try {
    // Without O_CREAT, so that a wrong path never leaves a file behind.
    file = openSync(path, constants.O_WRONLY | flags);
    use(file);
    return undefined;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code ?? 'UNKNOWN';
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

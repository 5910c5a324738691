import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildPages } from '../../console/web/build.mjs';

/** Build folder for this process. Other processes may build the pages concurrently. */
export const OWN_PAGES = join(tmpdir(), `mezzo-pages-${process.pid}`);

export async function buildOwnPages(): Promise<void> {
  process.once('exit', () => rmSync(OWN_PAGES, { recursive: true, force: true }));
  await buildPages(OWN_PAGES);
}

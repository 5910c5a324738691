import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildPages } from '../../console/web/build.mjs';

/** The pages of this process: others may build theirs at the same time. */
export const OWN_PAGES = join(tmpdir(), `mezzo-pages-${process.pid}`);

export async function buildOwnPages(): Promise<void> {
  process.once('exit', () => rmSync(OWN_PAGES, { recursive: true, force: true }));
  await buildPages(OWN_PAGES);
}

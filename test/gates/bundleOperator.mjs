import { mkdir, mkdtemp, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { writeBundles } from '../../images/bundler.mjs';

const FOLDER = fileURLToPath(new URL('../../node_modules/.cache/operator', import.meta.url));

/**
 * Bundles the operator once for all integration tests of a step, which start it dozens of times.
 * The bundle starts in less than half the time of the sources.
 */
// oxlint-disable-next-line import/no-default-export -- jest reads a global setup so
export default async function bundleOperator() {
  await mkdir(FOLDER, { recursive: true });
  // Another run may be starting operators from the folder, so each file is replaced in one step.
  const scratch = await mkdtemp(`${FOLDER}-`);
  await writeBundles(scratch, {
    operator: 'operator/src/main.ts',
    journal: 'operator/src/journal/store/thread.ts',
  });
  for (const name of await readdir(scratch)) await rename(join(scratch, name), join(FOLDER, name));
  await rm(scratch, { recursive: true });
  process.env.MEZZO_TEST_OPERATOR = join(FOLDER, 'operator.mjs');
}

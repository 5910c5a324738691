// `npm run package` writes dist/mezzo-VERSION.tgz. Plain `npm pack` would pack the uncompiled
// sources, because .npmrc disables all scripts. That setting mainly exists to block the scripts of
// dependencies.
import { spawnSync } from 'node:child_process';
import { stage } from './stage.mjs';

const FOLDER = './dist/npm';

await stage(FOLDER);
const { status } = spawnSync(
  'npm',
  ['pack', FOLDER, '--pack-destination', 'dist', '--loglevel', 'warn'],
  {
    stdio: 'inherit',
    shell: process.platform === 'win32',
  },
);
process.exitCode = status ?? 1;

// When the project is installed from a git URL, npm runs this script in a temporary clone and then
// packs the clone.
import { cpSync } from 'node:fs';
import { sep } from 'node:path';

const folder = process.env.npm_package_resolved ?? '';
if (folder.includes(`${sep}_cacache${sep}tmp${sep}`)) {
  const { repairGlobalInstall } = await import('./repairGlobalInstall.mjs');
  repairGlobalInstall();
  const { stage } = await import('./stage.mjs'); // imported lazily: not every install has its dependencies
  await stage('dist/npm');
  cpSync('dist/npm', '.', { recursive: true });
}

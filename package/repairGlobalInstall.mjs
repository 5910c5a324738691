import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, realpathSync, unlinkSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { manifestsOf } from '../images/npmPackages.mjs';

/**
 * Works around a fault of `npm install --global git+…`. npm runs a second `npm install` in its
 * temporary clone, which inherits `--global`. That one installs no dependencies. Instead it replaces
 * the package's global folder, and the dependencies in it, with a link to the clone.
 *
 * Assumes: the clone is the current directory. Does nothing unless that link exists.
 */
export function repairGlobalInstall() {
  const { npm_config_global_prefix: prefix = '', npm_execpath: npm } = process.env;
  const { name, dependencies } = JSON.parse(readFileSync('package.json', 'utf8'));
  const clone = realpathSync('.');
  const target = join(prefix, process.platform === 'win32' ? '' : 'lib', 'node_modules', name);
  if (!existsSync(target) || realpathSync(target) !== clone) return;
  unlinkSync(target);

  const here = ['--global=false', '--location=project', `--prefix=${clone}`];
  const all = ['--include=dev', '--include=optional', '--ignore-scripts'];
  execFileSync(process.execPath, [npm, 'ci', ...here, ...all], { stdio: 'inherit' });
  for (const folder of manifestsOf(Object.keys(dependencies), clone).map(dirname))
    cpSync(folder, join(target, relative(clone, folder)), { recursive: true });
}

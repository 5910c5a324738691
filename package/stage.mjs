import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { buildPages } from '../console/web/build.mjs';
import { writeBundles } from '../images/bundler.mjs';
import { manifestsOf, packagesOf, writeLicences } from '../images/npmPackages.mjs';
import { CLUSTER_FILES, COMPILED, PROGRAMS, publishedManifest } from './manifest.mjs';

/**
 * Entry points for the sandbox and a local cluster: the commands, and the processes that they start
 * on this machine.
 */
const SOURCES = {
  up: 'local-cluster/up.ts',
  status: 'local-cluster/status.ts',
  down: 'local-cluster/down.ts',
  sandbox: 'sandbox/main.ts',
  preview: 'sandbox/preview/previewChange.ts',
  framework: 'local-cluster/examples/framework.ts',
  operator: 'operator/src/main.ts',
  journal: 'operator/src/journal/store/thread.ts',
  agent: 'agent-daemonset/src/main.ts',
  actuator: 'agent-daemonset/src/actuator/main.ts',
  console: 'console/server/main.ts',
  fetcher: 'images/fetcher/main.ts',
  runner: 'images/runner/main.ts',
};

/**
 * Assembles the installable package in `folder`, and writes nothing outside it. Expects `tsc` on
 * the PATH.
 */
export async function stage(folder) {
  rmSync(folder, { recursive: true, force: true });
  const lib = join(folder, COMPILED);
  const { status, error } = spawnSync('tsc', ['-p', 'package', '--outDir', lib], {
    stdio: 'inherit',
    shell: process.platform === 'win32',
  });
  if (status !== 0) throw error ?? new Error(`tsc ended with ${status}`);
  nameCompiledFiles(lib);
  const checkout = JSON.parse(readFileSync('package.json', 'utf8'));
  const commands = new Set(Object.values(checkout.bin));
  for (const file of ['LICENSE', ...commands, ...CLUSTER_FILES]) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    cpSync(file, join(folder, file), { recursive: true });
  }
  // The checkout's README links to pages that the package does not have.
  cpSync('package/packedReadme.md', join(folder, 'README.md'));
  const programs = await writeBundles(resolve(folder, PROGRAMS), SOURCES);
  const pages = await buildPages(resolve(folder, PROGRAMS, 'console-pages'));
  const sources = [...Object.values(programs).flat(), ...pages.sources];
  writeLicences(join(folder, PROGRAMS, 'licenses'), packagesOf(sources));
  const manifest = publishedManifest(checkout);
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
  const needed = manifestsOf(Object.keys(manifest.dependencies), resolve('.'));
  return packagesOf([...sources, ...needed]);
}

/**
 * Rewrites imported file names in declaration files. TypeScript does this only in the emitted
 * JavaScript.
 */
function nameCompiledFiles(lib) {
  for (const file of readdirSync(lib, { recursive: true })) {
    if (!file.endsWith('.d.ts')) continue;
    const path = join(lib, file);
    const text = readFileSync(path, 'utf8');
    writeFileSync(path, text.replace(/((?:from|import\()\s*'\.[^']*)\.ts'/g, "$1.js'"));
  }
}

import {
  copyFile,
  cp,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  rm,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { type ExecResult, tryExec } from '../local-cluster/support/exec.ts';
import { type CheckoutManifest, publishedManifest } from '../package/manifest.mjs';

const MEZZO = join(import.meta.dirname, 'mezzo.mjs');

/**
 * Runs `mezzo --version` with the given Node flags, and with `process.version` faked as `version`.
 */
function runWith(version: string, mezzo = MEZZO, flags: string[] = []): Promise<ExecResult> {
  const pretend = `Object.defineProperty(process, 'version', { value: '${version}' })`;
  const preload = `data:text/javascript,${encodeURIComponent(pretend)}`;
  return tryExec(process.execPath, [...flags, '--import', preload, mezzo, '--version']);
}

test('the CLI runs from a Git checkout with Node.js 22.19', async () => {
  const stdout = expect.stringMatching(/^\d+\.\d+\.\d+\n$/);
  expect(await runWith('v22.19.0')).toEqual({ code: 0, stdout, stderr: '' });
});

test('in a Git checkout, the CLI switches to the packaged Node.js if the current Node.js cannot strip types', async () => {
  // Use a small copy of the checkout, so that the test never reinstalls the real checkout's
  // dependencies.
  const folder = await mkdtemp(join(tmpdir(), 'mezzo-checkout-'));
  const bin = join(folder, 'node_modules', `node-${process.platform}-${process.arch}`, 'bin');
  const files = {
    'package.json': '{"type":"module"}',
    'package-lock.json': '{"packages":{}}',
    'node_modules/.package-lock.json': '{"packages":{}}',
    'cli/main.ts': 'export const main = (argv: string[]) => console.log(...argv.slice(2));',
  };
  try {
    for (const path of ['cli/mezzo.mjs', 'local-cluster/bootstrap.mjs'])
      await cp(join(import.meta.dirname, '..', path), join(folder, path));
    await mkdir(bin, { recursive: true });
    await symlink(process.execPath, join(bin, 'node'));
    for (const [path, text] of Object.entries(files)) await writeFile(join(folder, path), text);
    const mezzo = join(folder, 'cli', 'mezzo.mjs');
    for (const version of ['v18.20.8', 'v20.20.0', 'v22.17.0'])
      expect(await runWith(version, mezzo, ['--no-experimental-strip-types'])).toEqual({
        code: 0,
        stdout: '--version\n',
        stderr: '',
      });
  } finally {
    await rm(folder, { recursive: true });
  }
});

test('the installed CLI reports its minimum Node.js version, and runs on that version', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'mezzo-package-'));
  const mezzo = join(folder, 'cli', 'mezzo.mjs');
  const compiled = join(folder, 'lib', 'cli');
  const checkout = await readFile(join(import.meta.dirname, '../package.json'), 'utf8');
  const manifest = publishedManifest(JSON.parse(checkout) as CheckoutManifest);
  try {
    for (const path of [join(folder, 'cli'), compiled]) await mkdir(path, { recursive: true });
    await copyFile(MEZZO, mezzo);
    await writeFile(join(folder, 'package.json'), JSON.stringify(manifest));
    await writeFile(join(compiled, 'main.js'), 'export const main = () => 0;\n');
    for (const version of ['v18.20.8', 'v20.2.0'])
      expect(await runWith(version, mezzo)).toEqual({
        code: 1,
        stdout: '',
        stderr: `mezzo: this package needs Node 20.3 or newer, and this is ${version}; install a newer one\n`,
      });
    expect(await runWith('v20.3.0', mezzo)).toMatchObject({ code: 0 });
  } finally {
    await rm(folder, { recursive: true });
  }
});

test('the CLI keeps its compiled code in its cache, and runs where it cannot', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'mezzo-cache-'));
  const { NODE_COMPILE_CACHE: _other, ...env } = process.env;
  const run = (MEZZO_CACHE: string) =>
    tryExec(process.execPath, [MEZZO, '--version'], { env: { ...env, MEZZO_CACHE } });
  try {
    await run(folder);
    expect((await readdir(join(folder, 'compiled'), { recursive: true })).length).toBeGreaterThan(
      1,
    );
    expect(await run(MEZZO)).toMatchObject({ code: 0, stderr: '' });
  } finally {
    await rm(folder, { recursive: true });
  }
});

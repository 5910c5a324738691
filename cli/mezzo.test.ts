import { copyFile, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { type ExecResult, tryExec } from '../local-cluster/support/exec.ts';
import { type CheckoutManifest, publishedManifest } from '../package/manifest.mjs';

const MEZZO = join(import.meta.dirname, 'mezzo.mjs');

/** Runs `mezzo --version` with `process.version` faked as `version`. */
function runWith(version: string, mezzo = MEZZO): Promise<ExecResult> {
  const pretend = `Object.defineProperty(process, 'version', { value: '${version}' })`;
  const preload = `data:text/javascript,${encodeURIComponent(pretend)}`;
  return tryExec(process.execPath, ['--import', preload, mezzo, '--version']);
}

test.each(['v18.20.8', 'v20.20.0', 'v22.19.0'])('a checkout runs with Node %s', async (version) => {
  const stdout = expect.stringMatching(/^\d+\.\d+\.\d+\n$/);
  expect(await runWith(version)).toEqual({ code: 0, stdout, stderr: '' });
});

test('an installed package reports its minimum Node version, and runs on that version', async () => {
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

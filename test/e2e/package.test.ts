import { mkdir, mkdtemp, readFile, rename, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { type ExecResult, exec, tryExec } from '../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';
import { deadLinksIn } from '../support/markdownLinks.ts';

/**
 * Tests the package as users install it: outside the checkout, with only its declared dependencies.
 */

const MINUTE = 60_000;
const NAME = `package-${process.pid}`;
let folder: string;

interface Manifest {
  readonly version: string;
  readonly dependencies: { readonly [name: string]: string };
}
const manifestIn = async (path: string): Promise<Manifest> =>
  JSON.parse(await readFile(join(path, 'package.json'), 'utf8')) as Manifest;

const mezzo = (...args: readonly string[]): Promise<ExecResult> =>
  tryExec(process.execPath, [join(folder, 'node_modules/mezzo/cli/mezzo.mjs'), ...args], {
    cwd: folder,
    timeoutMs: 8 * MINUTE,
  });

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'mezzo-package-'));
  const { version } = await manifestIn(REPOSITORY);
  const packing = { cwd: REPOSITORY, timeoutMs: 5 * MINUTE };
  await exec(process.execPath, ['package/pack.mjs'], packing);
  await exec('tar', ['-xzf', join(REPOSITORY, 'dist', `mezzo-${version}.tgz`), '-C', folder]);
  const modules = join(folder, 'node_modules');
  await mkdir(modules);
  await rename(join(folder, 'package'), join(modules, 'mezzo'));
  const { dependencies } = await manifestIn(join(modules, 'mezzo'));
  for (const name of Object.keys(dependencies))
    await symlink(join(REPOSITORY, 'node_modules', name), join(modules, name));
}, 6 * MINUTE);

afterAll(async () => {
  await mezzo('down', '--name', NAME);
  await rm(folder, { recursive: true, force: true });
}, 2 * MINUTE);

test('the README of the package has no dead link', () => {
  expect(deadLinksIn(join(folder, 'node_modules/mezzo/README.md'))).toEqual([]);
});

test(
  '"mezzo up" creates a cluster with running jobs, "mezzo status" shows them, and "mezzo down" removes the cluster',
  async () => {
    const up = await mezzo('up', '--detach', '--nodes', 'fake:2', '--name', NAME);
    expect(up).toMatchObject({ code: 0 });
    expect(up.stdout).toContain(`mezzo down --name ${NAME} removes all of it`);
    const status = await mezzo('status', '--name', NAME);
    expect(status.stdout).toMatch(/^ServiceJob\/hello .* RUNNING /m);
    expect(status.code).toBe(0);
    expect((await mezzo('down', '--name', NAME)).stdout).toContain(`"${NAME}" is gone`);
    expect((await mezzo('status', '--name', NAME)).code).toBe(3);
  },
  12 * MINUTE,
);

import {
  copyFile,
  mkdir,
  mkdtemp,
  readFile,
  rename,
  rm,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ensureAssets } from '../../local-cluster/assets/ensure.ts';
import { kubectlFor } from '../../local-cluster/kubectl.ts';
import { type ExecResult, exec, tryExec } from '../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';
import {
  GUIDE_FILES,
  HELLO_OUTPUT,
  RUN_HELLO,
  RUN_TEST,
  saveGuideFiles,
} from '../support/frameworkGuide.ts';
import { deadLinksIn } from '../support/markdownLinks.ts';
import { clusterIn } from '../support/outside.ts';

/**
 * Tests the package as users install it: outside the checkout, with only its declared dependencies,
 * and on the oldest Node that the manual allows.
 */

const MINUTE = 60_000;
const MEZZO = 'node_modules/mezzo/cli/mezzo.mjs';
const NAME = `package-${process.pid}`;
/** The local cluster and the sandbox need a newer Node than the client and the other commands. */
const OLDEST_NODE = { cluster: '22.19.0', client: '20.3.0' };
let folder: string;

const NODE_PACKAGE = `node-${process.platform}-${process.arch}`;
const nodeFor = (use: keyof typeof OLDEST_NODE): string =>
  join(folder, OLDEST_NODE[use], 'node_modules', NODE_PACKAGE, 'bin/node');

interface Manifest {
  readonly version: string;
  readonly dependencies: { readonly [name: string]: string };
}
const manifestIn = async (path: string): Promise<Manifest> =>
  JSON.parse(await readFile(join(path, 'package.json'), 'utf8')) as Manifest;

const mezzo = (...args: readonly string[]): Promise<ExecResult> =>
  tryExec(nodeFor('cluster'), [MEZZO, ...args], {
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
  saveGuideFiles(folder);
  for (const node of Object.values(OLDEST_NODE))
    await exec(
      'npm',
      ['install', '--prefix', join(folder, node), `${NODE_PACKAGE}@${node}`],
      packing,
    );
}, 6 * MINUTE);

afterAll(async () => {
  await mezzo('down', '--name', NAME);
  await rm(folder, { recursive: true, force: true });
}, 2 * MINUTE);

test('the README of the package has no dead link', () => {
  expect(deadLinksIn(join(folder, 'node_modules/mezzo/README.md'))).toEqual([]);
});

test("the programs of the guide to frameworks fit the package's types", async () => {
  const modules = join(REPOSITORY, 'node_modules');
  const types = ['--types', 'node', '--typeRoots', join(modules, '@types')];
  const flags = ['--noEmit', '--strict', '--target', 'es2023', '--module', 'nodenext', ...types];
  const checked = await tryExec(join(modules, '.bin/tsc'), [...flags, ...GUIDE_FILES.ts], {
    cwd: folder,
  });
  expect(checked).toMatchObject({ code: 0, stdout: '' });
});

test('"mezzo sandbox" runs the first program and the test of that guide', async () => {
  expect(await mezzo(...RUN_HELLO)).toMatchObject({ code: 0, stdout: HELLO_OUTPUT });
  expect(await mezzo(...RUN_TEST)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('pass 1'),
  });
});

test(`Node ${OLDEST_NODE.client} runs the command and the client`, async () => {
  const node = nodeFor('client');
  expect(await exec(node, [MEZZO, 'job', '--help'], { cwd: folder })).toContain('Usage: mezzo job');
  // This Node runs no TypeScript, and the program has no type annotations.
  await copyFile(join(folder, 'hello.ts'), join(folder, 'hello.mjs'));
  const hello = await mezzo('sandbox', '--run', `'${node}' hello.mjs $MEZZO_URL`);
  expect(hello).toMatchObject({ code: 0, stdout: HELLO_OUTPUT });
});

test('"mezzo framework why" asks the operator of a sandbox', async () => {
  const { kubectl } = await ensureAssets(['kubectl']);
  const script = `export PATH="${dirname(kubectl)}${delimiter}$PATH" KUBECACHEDIR=cache
    node render.ts &
    for try in $(seq 30); do
      node ${MEZZO} framework why render -n team | grep '^role' && break
      sleep 1
    done`;
  const { stdout } = await mezzo('sandbox', 'framework.yaml', '--nodes', '0', '--run', script);
  expect(stdout).toMatch(/^role render:/);
});

/** Runs the guide's programs on a cluster. Its nodes execute nothing, so they run on this machine. */
async function followGuide({ url, kubeconfig }: ReturnType<typeof clusterIn>): Promise<void> {
  const options = { cwd: folder, timeoutMs: 3 * MINUTE };
  expect(await exec(process.execPath, ['hello.ts', url], options)).toContain('hello TASK_FINISHED');
  const kubectl = await kubectlFor(kubeconfig);
  await kubectl(['create', 'namespace', 'team']);
  await kubectl(['apply', ...GUIDE_FILES.yaml.map((name) => `--filename=${join(folder, name)}`)]);
  const account = ['--as=system:serviceaccount:team:render', '--namespace=team'];
  await kubectl(['auth', 'can-i', 'offer', 'roles.mezzo.dev/render', ...account]);
  await kubectl(['auth', 'can-i', 'create', 'pods', ...account]);
  const token = await kubectl([
    'create',
    'token',
    'render',
    '--namespace=team',
    '--audience=mezzo',
  ]);
  await writeFile(join(folder, 'token'), token.trim());
  await exec(process.execPath, ['render.ts'], {
    ...options,
    env: { MEZZO_URL: url, TOKEN_FILE: 'token' },
  });
  expect(await readFile(join(folder, 'a'), 'utf8')).toMatch(/^TASK_FINISHED/);
}

test(
  '"mezzo up" creates a cluster that runs jobs and frameworks, "mezzo status" shows them, and "mezzo down" removes the cluster',
  async () => {
    const up = await mezzo('up', '--detach', '--nodes', 'fake:2', '--name', NAME);
    expect(up).toMatchObject({ code: 0 });
    expect(up.stdout).toContain(`mezzo down --name ${NAME} removes all of it`);
    const status = await mezzo('status', '--name', NAME);
    expect(status.stdout).toMatch(/^ServiceJob\/hello .* RUNNING /m);
    expect(status.code).toBe(0);
    await followGuide(clusterIn(up.stdout));
    expect((await mezzo('down', '--name', NAME)).stdout).toContain(`"${NAME}" is gone`);
    expect((await mezzo('status', '--name', NAME)).code).toBe(3);
  },
  12 * MINUTE,
);

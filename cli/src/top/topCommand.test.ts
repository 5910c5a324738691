import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { type ExecResult, tryExec } from '../../../local-cluster/support/exec.ts';

const MEZZO = join(import.meta.dirname, '../../mezzo.mjs');

const used = { cpus: '1', mem: '1Mi' };
const task = (namespace: string, name: string, kind = 'ServiceJob') => ({
  namespace,
  name: `${name}-1a2b3c-0-0`,
  job: `${kind}/${namespace}/${name}`,
  agent: 'node-1',
  used,
});
const VIEWS: { readonly [path: string]: object } = {
  '/api/jobs': {
    jobs: ['apps', 'data'].map((namespace) => ({ namespace, job: 'web', tasks: 1, used })),
  },
  '/api/jobs?namespace=data': { jobs: [{ namespace: 'data', job: 'web', tasks: 1, used }] },
  '/api/jobs?namespace=closed': { jobs: [], partial: true },
  '/api/jobs?namespace=shop': {
    jobs: [
      {
        namespace: 'shop',
        job: 'web',
        kind: 'Deployment',
        tasks: 1,
        gated: { pods: 2, why: 'no node fits' },
        sizing: { requested: used, peak: { cpus: '200m' }, suggested: { cpus: '230m' } },
      },
    ],
  },
  '/api/jobs?namespace=org': {
    jobs: ['o/b', 'o/a', 'o/a', 'o/a/x', 'other'].map((role, index) => ({
      namespace: 'org',
      job: `job${index}`,
      role,
      tasks: 1,
      used,
    })),
  },
  '/api/jobs?namespace=etl': {
    jobs: ['mezzo-1-0000', 'mezzo-1-0001'].map((framework) => ({
      namespace: 'etl',
      job: 'spark',
      kind: 'Framework',
      framework,
      tasks: 1,
      used,
    })),
  },
  '/api/agents': { agents: [], partial: true },
  '/api/tasks?namespace=apps': { tasks: [task('apps', 'web'), task('apps', 'web', 'AdhocJob')] },
  '/api/tasks': {
    tasks: [
      task('apps', 'web'),
      task('apps', 'web', 'AdhocJob'),
      task('data', 'web'),
      task('apps', 'webs', 'Deployment'),
    ],
  },
};

let folder: string;
let operator: Server;

/** Starts a local fake operator, and a fake kubectl that returns the operator's address. */
beforeAll(async () => {
  operator = createServer(({ url = '' }, response) => {
    response.end(JSON.stringify(VIEWS[url] ?? VIEWS[url.split('?')[0] ?? '']));
  });
  await new Promise<void>((resolve) => operator.listen(0, '127.0.0.1', resolve));
  const { port } = operator.address() as AddressInfo;
  const annotations = { 'mezzo.dev/leader-address': `127.0.0.1:${port}` };
  const lease = { metadata: { annotations }, spec: { holderIdentity: 'this_1' } };
  folder = await mkdtemp(join(tmpdir(), 'mezzo-top-'));
  const script = `#!/bin/sh\necho '${JSON.stringify(lease)}'\n`;
  await writeFile(join(folder, 'kubectl'), script, { mode: 0o755 });
});
afterAll(async () => {
  operator.close();
  await rm(folder, { recursive: true });
});

const top = (...args: readonly string[]): Promise<ExecResult> =>
  tryExec(process.execPath, [MEZZO, 'top', ...args], {
    env: { ...process.env, PATH: `${folder}${delimiter}${process.env['PATH']}` },
  });

test.each([
  ['jobs of all namespaces', [], 2],
  ['jobs of one', ['-n', 'data'], 1],
  ['tasks of all jobs', ['tasks'], 4],
  ['tasks of the jobs of a name', ['tasks', 'web'], 3],
  ['Pods of a Deployment', ['tasks', 'deploy/webs'], 1],
  ['tasks of one job', ['tasks', 'sj/web', '-n', 'apps'], 1],
])('%s', async (_what, args, count) => {
  const { stdout, stderr } = await top(...args, '--output', 'json');
  expect({ count: stderr || (JSON.parse(stdout) as object[]).length }).toEqual({ count });
});

test.each([
  [['-n', 'closed'], 'no job has tasks here'],
  [['agents', '-n', 'apps'], 'no nodes'],
])('%j reports that the service account can list only some of the objects', async (args, none) => {
  expect(await top(...args)).toMatchObject({
    code: 0,
    stdout: `${none}, as far as this service account may list them\n`,
    stderr: expect.stringContaining('are left out; choose another one with --service-account'),
  });
});

test.each([
  [['web'], 'the tasks of a job: mezzo top tasks web'],
  [['roles', 'web'], 'mezzo top roles takes no name'],
  [['--sort', 'name'], '--sort name is unknown; use cpu, mem, unused or unused-mem'],
  [['agents', '--role', 'web'], 'mezzo top agents takes no --role'],
])('rejects %j and suggests the correct command', async (args, said) => {
  expect(await top(...args)).toMatchObject({ code: 2, stderr: expect.stringContaining(said) });
});

test.each([
  ['jobs', /\n\nDeployment shop\/web: 2 Pods wait: no node fits\n$/],
  ['sizes', /web +Deployment +1 +1 +200m +230m /],
])('top %s shows a Deployment', async (view, text) => {
  expect((await top(view, '-n', 'shop')).stdout).toMatch(text);
});

test('tells frameworks of one name apart by their ids', async () => {
  expect((await top('-n', 'etl')).stdout).toMatch(
    /FRAMEWORK ID.*\netl +spark .*mezzo-1-0000 .*\netl +spark .*mezzo-1-0001 /,
  );
});

test.each([
  ['jobs', 'o', 'no job has tasks in role o', 'o/a, o/a/x, o/b'],
  ['sizes', 'o', 'no running job has been measured in role o', 'o/a, o/a/x, o/b'],
  ['jobs', 'o/a', 'job2', 'o/a/x'],
])(
  'top %s --role %s names the busy sub-roles that it leaves out',
  async (view, role, text, below) => {
    const { stdout } = await top(view, '-n', 'org', '--role', role);
    expect(stdout).toContain(text);
    expect(stdout).toContain(`sub-roles with tasks are not included: ${below}; use --role`);
    expect(stdout).not.toContain('job3');
  },
);

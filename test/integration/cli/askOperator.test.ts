import { readFile, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ROLES, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { type ExecResult, exec, tryExec } from '../../../local-cluster/support/exec.ts';
import type { ManagedProcess } from '../../../local-cluster/support/managedProcess.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import {
  eventually,
  NAMESPACE,
  OperatorCluster,
  type OperatorProcess,
  template,
} from '../operator/operatorCluster.ts';
import { makeOperatorPod } from './operatorPod.ts';

/** Tests the CLI commands that query the operator, on a real API server with simulated nodes. */

const MEZZO = join(REPOSITORY, 'cli/mezzo.mjs');
const CHART = join(REPOSITORY, 'charts/mezzo');
let all: OperatorCluster;
let operator: OperatorProcess;
/** Process that forwards the ports of the operator's Pod to the local operator. */
let front: ManagedProcess | undefined;
let path: string;

const start = (name: string): Promise<OperatorProcess> =>
  all.startOperator(name, ['--journal', join(all.cluster.dir, 'journal.db')]);

beforeAll(async () => {
  all = await OperatorCluster.start();
  const { kubectl } = await ensureAssets(['kubectl']);
  path = `${dirname(kubectl)}${delimiter}${process.env['PATH']}`;
  await all.make(ROLES, 'web', { path: 'web' });
  operator = await start('first');
}, 240_000);
afterAll(async () => {
  await front?.stop();
  await all?.stop();
}, 60_000);

const mezzo = (...args: readonly string[]): Promise<ExecResult> =>
  tryExec(process.execPath, [MEZZO, ...args], {
    env: { ...process.env, KUBECONFIG: all.cluster.kubeconfigPath, PATH: path },
    timeoutMs: 120_000,
  });
const run = (...args: readonly string[]): Promise<ExecResult> => mezzo(...args, '-n', NAMESPACE);

async function manifest(more: object = {}): Promise<string> {
  const file = join(all.cluster.dir, 'web.json');
  const spec = { role: 'web', instances: 2, update: { watchSeconds: 2 } };
  const object = {
    apiVersion: 'mezzo.dev/v1alpha1',
    kind: 'ServiceJob',
    metadata: { name: 'web' },
    spec: { ...spec, template: template('100m', more) },
  };
  await writeFile(file, JSON.stringify(object));
  return file;
}

/** Writes manifests for the same job in two namespaces. */
async function twoManifests(): Promise<string> {
  const job = JSON.parse(await readFile(await manifest(), 'utf8')) as object;
  const items = ['default', NAMESPACE].map((namespace) => ({
    ...job,
    metadata: { name: 'web', namespace },
  }));
  const file = join(all.cluster.dir, 'two.json');
  await writeFile(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  return file;
}

test('what-if predicts the placement of a job without creating it', async () => {
  // A new node first loses its taint, and then DaemonSets have a head start.
  const small = await eventually('the new nodes to be usable', async () => {
    const result = await run('what-if', '-f', await manifest());
    return /not-ready|just become usable/.test(result.stdout) ? undefined : result;
  });
  expect(small).toMatchObject({ code: 0, stderr: '' });
  expect(small.stdout).toMatch(/^web: 2 of 2 instances would start now\n {2}on mezzo-fake-/);
  const large = await run('what-if', '-f', await manifest({ resources: { cpus: '64' } }));
  expect(large.stdout).toContain('it waits: no node has 64 cpus even when empty');
  expect((await all.kube.list(SERVICE_JOBS, { namespace: NAMESPACE })).items).toEqual([]);
}, 120_000);

test('what-if refuses a malformed quantity in a namespace that the manifest creates', async () => {
  const askWith = async (cpu: string) => {
    const containers = [{ name: 'app', image: 'shop:1', resources: { requests: { cpu } } }];
    const metadata = { name: 'one', namespace: 'fresh' };
    const items = [
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'fresh' } },
      { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers } },
    ];
    const file = join(all.cluster.dir, 'fresh.json');
    await writeFile(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    return await mezzo('what-if', '-f', file);
  };
  expect(await askWith('100m')).toMatchObject({ code: 0 });
  expect(await askWith('lots')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('quantities must match'),
  });
}, 60_000);

test('update waits until all instances have the new template, and diff lists the instances that would restart', async () => {
  const first = await run('job', 'update', '-f', await manifest());
  expect(first).toMatchObject({ code: 0, stdout: 'web is done: 2 of 2 instances run\n' });
  const changed = await manifest({ env: [{ name: 'V', value: '2' }] });
  expect((await run('job', 'diff', '-f', changed)).stdout).toBe(
    'ServiceJob web: instances 0-1 will restart, 1 at a time\n' +
      '  spec.template.env: (none) → [{"name":"V","value":"2"}]\n',
  );
  const second = await run('job', 'update', '-f', changed);
  expect(second).toMatchObject({ code: 0 });
  expect(second.stderr).toContain('web: ROLLING_FORWARD to revision 2');
  const same = await run('job', 'diff', '-f', changed);
  expect(same.stdout).toBe('ServiceJob web: no instance restarts\n  nothing changes\n');
  const large = await manifest({ resources: { cpus: '64' } });
  const third = await run('job', 'update', '-f', large, '--timeout', '3s');
  expect(third).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/^web is still in progress: .* no node has 64 cpus/),
  });
  await all.remove(SERVICE_JOBS, 'web');
}, 180_000);

test('task history survives an operator restart and the deletion of the Pod and the job', async () => {
  await all.make(SERVICE_JOBS, 'gone', { role: 'web', template: template('100m') });
  const [pod] = await all.running('gone', 1);
  const { name = '' } = pod?.metadata ?? {};
  const terminated = {
    exitCode: 3,
    reason: 'Error',
    message: 'connecting\nno such table: users\n',
    startedAt: new Date(Date.now() - 1_000).toISOString(),
    finishedAt: new Date().toISOString(),
  };
  const status = {
    phase: 'Failed',
    containerStatuses: [
      {
        name: 'task',
        image: 'app',
        imageID: '',
        ready: false,
        restartCount: 0,
        state: { terminated },
      },
    ],
  };
  const patch = ['--subresource=status', '--type=merge', '-p', JSON.stringify({ status })];
  await all.cluster.kubectl(['patch', 'pod', name, '-n', NAMESPACE, ...patch]);
  const history = () => run('task', 'history', 'gone');
  await eventually('the journal to have the end', async () =>
    (await history()).stdout.includes('exited with 3') ? true : undefined,
  );
  await all.remove(SERVICE_JOBS, 'gone');
  await all.cluster.kubectl(['delete', 'pod', '-n', NAMESPACE, '--all', '--wait=false']);
  await operator.process.stop();
  operator = await start('second');
  await eventually('the next operator to lead', async () =>
    (await operator.isLeading()) ? true : undefined,
  );
  const { code, stdout } = await history();
  expect(code).toBe(0);
  expect(stdout).toMatch(/ 0 +FAILED +Error +mezzo-fake-\d +exited with 3/);
  expect(stdout).toContain('\n    connecting\n    no such table: users');
}, 180_000);

test('authorized users reach an operator in a Pod through a port forward', async () => {
  await operator.process.stop();
  await all.cluster.pki.issueTo('tls', { commonName: 'operator', hosts: ['mezzo.mezzo-system'] });
  // With a non-local advertised address, the CLI treats the operator as running in a Pod.
  const flags = ['--advertise-ip', '192.0.2.1', '--tls-dir', all.cluster.pki.dir];
  operator = await all.startOperator('third', flags, { checksCallers: true });
  await eventually('the next operator to lead', async () =>
    (await operator.isLeading()) ? true : undefined,
  );
  front = await makeOperatorPod(all.cluster, {
    port: Number(new URL(operator.url).port),
    args: flags,
  });
  const bind = (...words: readonly string[]): Promise<string> =>
    all.cluster.kubectl(['create', 'rolebinding', 'ann', '--user=ann', ...words]);
  await bind('-n', NAMESPACE, '--clusterrole=edit');
  const ask = () => run('task', 'history', 'gone', '--as=ann');
  expect((await ask()).stderr).toContain('can bind you to the Role mezzo-caller');
  await all.cluster.apply(await callerRole());
  await bind('-n', 'mezzo-system', '--role=mezzo-caller');
  expect(await ask()).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('start it with --journal'),
  });
  await bind('-n', 'default', '--clusterrole=edit');
  const { stdout } = await mezzo('what-if', '-f', await twoManifests(), '--as=ann');
  expect(stdout.match(/^web: 2 of 2 instances would start now$/gm)).toHaveLength(2);
}, 180_000);

test('through the port forward, an administrator sees all objects, and a user sees only the objects they may read', async () => {
  // Grant permissions to the service account that the operator's Pod uses here.
  const account = ['--serviceaccount=mezzo-system:default', '--clusterrole=cluster-admin'];
  await all.cluster.kubectl(['create', 'clusterrolebinding', 'operator', ...account]);
  expect(await run('top', 'agents')).toMatchObject({
    stdout: expect.stringContaining('mezzo-fake-'),
    stderr: '',
  });
  expect(await run('top', 'agents', '--as=ann')).toMatchObject({
    stdout: expect.stringContaining('no nodes, as far as this service account may list them'),
    stderr: expect.stringContaining('are left out'),
  });
}, 60_000);

async function callerRole(): Promise<string> {
  const { helm } = await ensureAssets(['helm']);
  const only = ['-n', 'mezzo-system', '--show-only', 'templates/rbac/users.yaml'];
  return await exec(helm, ['template', 'mezzo', CHART, ...only]);
}

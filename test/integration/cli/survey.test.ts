import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { tryExec } from '../../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { startTestCluster, type TestCluster } from '../../../local-cluster/testCluster.ts';

/** `mezzo survey` on a real API server, first without Mezzo. The tests build on each other. */

let cluster: TestCluster;
let folder: string;

const kubectl = (line: string) => cluster.kubectl(line.split(' '));

async function survey(...args: readonly string[]) {
  const programs = await ensureAssets(['kubectl']);
  const PATH = `${dirname(programs.kubectl)}${delimiter}${process.env['PATH']}`;
  const env = { ...process.env, KUBECONFIG: cluster.kubeconfigPath, PATH };
  return tryExec(process.execPath, [join(REPOSITORY, 'cli/mezzo.mjs'), 'survey', ...args], { env });
}

const object = (kind: string, metadata: object, more = {}) => ({
  apiVersion: 'v1',
  kind,
  metadata,
  ...more,
});
const container = (image: string) => ({
  name: image,
  image,
  resources: { requests: { cpu: '1' } },
});
const pod = (namespace: string, name: string, spec = {}) =>
  object(
    'Pod',
    { namespace, name },
    { spec: { nodeName: 'n1', containers: [container(name)], ...spec } },
  );

/** To kubectl's YAML, an unquoted `no` is false, and `1e3` is a number. */
const TEAMS = { shop: 'Shop_EU', no: '1e3' };
const OBJECTS = [
  object(
    'Node',
    { name: 'n1' },
    { status: { allocatable: { cpu: '4' }, conditions: [{ type: 'Ready', status: 'True' }] } },
  ),
  ...Object.entries(TEAMS).flatMap(([name, team]) => [
    object('Namespace', { name, labels: { team } }),
    object('ServiceAccount', { name: 'default', namespace: name }),
  ]),
  pod('shop', 'redis'),
  pod('shop', 'web', { initContainers: [{ ...container('proxy'), restartPolicy: 'Always' }] }),
  pod('shop', 'ended'),
  pod('no', 'waits', { nodeName: '' }),
  pod('no', 'stand-in', { nodeName: '', schedulingGates: [{ name: 'mezzo.dev/stand-in' }] }),
  object(
    'ResourceQuota',
    { namespace: 'shop', name: 'all' },
    { spec: { hard: { cpu: '2', memory: '1.5G', 'requests.example.com/fpga': '0' } } },
  ),
  object(
    'ResourceQuota',
    { namespace: 'shop', name: 'batch' },
    { spec: { hard: { cpu: '1' }, scopes: ['Terminating'] } },
  ),
];

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'mezzo-survey-'));
  cluster = await startTestCluster({ controllerManager: false });
  await cluster.apply(JSON.stringify(object('List', {}, { items: OBJECTS })));
  for (const line of [
    'create clusterrole lister --verb=list --resource=pods,nodes,namespaces,resourcequotas',
    'create clusterrole names --verb=list --resource=namespaces',
    'create clusterrolebinding reader --clusterrole=lister --user=reader',
    'create clusterrolebinding tenant --clusterrole=names --user=tenant',
    'create rolebinding tenant -n shop --clusterrole=lister --user=tenant',
    'patch pod ended -n shop --subresource=status -p {"status":{"phase":"Succeeded"}}',
  ])
    await kubectl(line);
}, 600_000);

afterAll(async () => {
  await cluster?.stop();
  await rm(folder, { recursive: true });
}, 60_000);

test('an account that may only list sees every team', async () => {
  expect(JSON.parse((await survey('--as=reader', '-o', 'json')).stdout)).toMatchObject({
    rows: [
      {
        name: 'shop',
        pods: 2,
        requested: { cpus: '3' },
        used: null,
        aboveEqualShare: { cpus: '1' },
      },
      { name: 'no', pods: 0, waitingPods: 1, longestWait: { pod: 'no/waits' } },
    ],
    hasMezzo: false,
    unread: [{ what: 'pods.metrics.k8s.io', reason: 'NoSuchApi' }],
  });
});

test('a tenant sees its namespace, and what is missing', async () => {
  const { stdout } = await survey('--as=tenant');
  expect(stdout).toMatch(
    /\nshop +2 +3 .*\n\n.*could not read pods outside shop.*\n.*could not read nodes/,
  );
});

test.each([
  ['--as=stranger', /could not read pods: .* use -n/],
  ['--group-by=constructor', /no namespace has the label constructor/],
  ['--namespace=shpo', /there is no namespace shpo/],
])('explains why %s has no answer', async (flag, message) => {
  expect(await survey(flag)).toMatchObject({
    code: 1,
    stdout: '',
    stderr: expect.stringMatching(message),
  });
});

test('the CRDs accept the plan, and its undo leaves the namespaces as they were', async () => {
  const { stdout: plan } = await survey('--as=reader', '--plan', '--group-by=team');
  const commands = plan.match(/(?<=^# {3}kubectl ).*/gm) ?? [];
  const file = join(folder, 'plan.yaml');
  await writeFile(file, plan);
  await cluster.kubectl(['create', '-f', join(REPOSITORY, 'crds')]);
  await kubectl('wait crd --all --for=condition=Established');
  await cluster.kubectl(['apply', '-f', file]);
  for (const admit of commands.slice(0, -1)) await kubectl(admit);
  expect(JSON.parse(await kubectl('get roles.mezzo.dev,quotas.mezzo.dev -o json'))).toMatchObject({
    items: [
      { spec: { path: '1e3', namespaces: ['no'] } },
      { spec: { path: 'Shop_EU', namespaces: ['shop'], tiers: ['production', 'preemptible'] } },
      { spec: { role: 'Shop_EU', limits: { cpus: '2', mem: '1500000000' }, force: true } },
    ],
  });
  const labelled = (labels: string) =>
    kubectl(`get namespaces -l ${labels} -o jsonpath={.items[*].status.phase}`);
  expect(await labelled('team,mezzo.dev/admit=true,mezzo.dev/protect-stateful=true')).toBe(
    'Active Active',
  );
  expect(await labelled('team=Shop_EU,mezzo.dev/role=Shop_EU')).toBe('Active');
  expect((await survey('--plan')).stderr).toContain('Left out (has a role already): no, shop');
  expect((await survey('--plan', '--as=reader')).stderr).toContain(
    'but could not read roles.mezzo.dev',
  );

  await kubectl(commands.at(-1) ?? '');
  await cluster.kubectl(['delete', '-f', file]);
  expect(await labelled('team,!mezzo.dev/admit,!mezzo.dev/role')).toBe('Active Active');
}, 300_000);

test('a list whose token expires starts again, and counts no Pod twice', async () => {
  // A real token lasts five minutes, so a scripted server lets it expire.
  const first = { metadata: { continue: 'a+b=' }, items: [pod('shop', 'one')] };
  const failure = (code: number, reason: string) =>
    object('Status', {}, { status: 'Failure', code, reason, message: reason });
  const second = [failure(410, 'Expired'), { items: [pod('shop', 'two')] }];
  const server = createServer(({ url = '' }, response) => {
    const page = url.includes('continue=a%2Bb%3D') ? second.shift() : first;
    const body = url.startsWith('/api/v1/pods') ? page : failure(503, 'ServiceUnavailable');
    response
      .writeHead((body as { code?: number }).code ?? 200, { 'content-type': 'application/json' })
      .end(JSON.stringify(body));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const file = join(folder, 'kubeconfig');
  const clusters = [{ name: 'a', cluster: { server: `http://127.0.0.1:${port}` } }];
  await writeFile(
    file,
    JSON.stringify({ clusters, contexts: [{ name: 'a', context: { cluster: 'a' } }] }),
  );
  const { stdout } = await survey(`--kubeconfig=${file}`, '--context=a', '-o', 'json').finally(() =>
    server.close(),
  );
  expect(JSON.parse(stdout)).toMatchObject({
    total: { pods: 2 },
    unread: [{ reason: 'Unavailable' }, { reason: 'Unavailable' }],
  });
});

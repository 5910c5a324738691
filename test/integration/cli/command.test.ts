import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { type ExecResult, tryExec } from '../../../local-cluster/support/exec.ts';
import { type CrdCluster, startCrdCluster } from '../crds/crdCluster.ts';

/** Tests the CLI against a real API server with the committed CRDs. No operator is running. */

const MEZZO = join(import.meta.dirname, '../../../cli/mezzo.mjs');
let cluster: CrdCluster;
let folder: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'mezzo-command-'));
  cluster = await startCrdCluster();
}, 600_000);

afterAll(async () => {
  await cluster?.stop();
  await rm(folder, { recursive: true });
}, 60_000);

function run(...args: readonly string[]): Promise<ExecResult> {
  const { kubeconfigPath, kubectlPath } = cluster;
  const PATH = `${dirname(kubectlPath)}${delimiter}${process.env['PATH']}`;
  return tryExec(process.execPath, [MEZZO, ...args], {
    env: { ...process.env, KUBECONFIG: kubeconfigPath, PATH },
  });
}

/** Runs a command that must succeed, and returns its output. */
async function mezzo(...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await run(...args);
  if (code !== 0) throw new Error(`mezzo ${args.join(' ')}: ${stderr}`);
  return stdout;
}

const JOBS = '/apis/mezzo.dev/v1alpha1/namespaces/default';
const AGENTS = '/apis/mezzo.dev/v1alpha1';

async function make(path: string, kind: string, name: string, spec: object, status?: object) {
  const { status: code, body } = await cluster.api.call('POST', path, {
    apiVersion: 'mezzo.dev/v1alpha1',
    kind,
    metadata: { name },
    spec,
  });
  expect({ code, message: body['message'] }).toEqual({ code: 201 });
  if (status !== undefined)
    await cluster.api.call('PUT', `${path}/${name}/status`, { ...body, status });
}
const specOf = async (path: string): Promise<unknown> =>
  (await cluster.api.call('GET', path)).body['spec'];

const template = { image: 'web:1', resources: { cpus: '1' } };

describe('jobs', () => {
  const WHY = '1 of 2 instances run, 1 waits: no node has 64 cpus even when empty';
  const condition = { type: 'Ready', status: 'False', reason: 'InstancesPending', message: WHY };
  const revisions = [
    { revision: 2, hash: 'b', image: 'web:2' },
    { revision: 1, hash: 'a', image: 'web:1', good: true },
  ];

  beforeAll(async () => {
    const status = {
      conditions: [{ ...condition, lastTransitionTime: '2026-01-01T00:00:00Z' }],
      counts: { running: 1, pending: 1 },
      templateHash: 'b',
      revisions,
    };
    const spec = { role: '*', instances: 2, template };
    await make(`${JOBS}/servicejobs`, 'ServiceJob', 'web', spec, status);
    await make(`${JOBS}/adhocjobs`, 'AdhocJob', 'load', { role: '*', template });
  });

  test('are listed as a table, as JSON and as YAML', async () => {
    const lines = (await mezzo('job', 'list', '-A')).trimEnd().split('\n');
    expect(lines[0]).toMatch(/^NAMESPACE +NAME +KIND +ROLE +TIER +RUNNING +PENDING +REASON +AGE$/);
    expect(lines.slice(1).toSorted()).toEqual([
      expect.stringMatching(/^default +load +AdhocJob +\* +preemptible +0\/1 +0 +- /),
      expect.stringMatching(
        /^default +web +ServiceJob +\* +preemptible +1\/2 +1 +InstancesPending /,
      ),
    ]);
    const json = JSON.parse(await mezzo('-o', 'json', 'job', 'list')) as { items: unknown[] };
    expect(json.items).toHaveLength(2);
    expect(await mezzo('job', 'status', 'sj/web', '-o', 'yaml')).toMatch(/^kind: ServiceJob$/m);
  });

  test('have the same reason in `job why` as in kubectl describe', async () => {
    const said = (await mezzo('job', 'why', 'web')).trimEnd();
    expect(said).toBe(WHY);
    const { stdout } = await cluster.kubectl(['describe', 'sj', 'web']);
    expect(stdout).toContain(said);
  });

  test.each([
    [['scale', 'web', '5'], { instances: 5 }],
    [['pause', 'web'], { update: { paused: true } }],
    [['resume', 'web'], { update: { paused: false } }],
    [['restart', 'web'], { update: { restart: expect.any(String) } }],
    [['rollback', 'web'], { update: { revision: 1 } }],
  ])('%j', async (args, expected) => {
    await mezzo('job', ...args);
    expect(await specOf(`${JOBS}/servicejobs/web`)).toMatchObject(expected);
  });

  test('keep their change-cause annotation until the next change', async () => {
    const causeOf = async (name: string): Promise<unknown> => {
      const { body } = await cluster.api.call('GET', `${JOBS}/servicejobs/${name}`);
      const { annotations = {} } = body['metadata'] as { readonly annotations?: object };
      return Object.entries(annotations).find(([key]) => key === 'kubernetes.io/change-cause')?.[1];
    };
    await mezzo('job', 'scale', 'web', '6', '--message', 'for the sale');
    expect(await causeOf('web')).toBe('for the sale');
    await mezzo('job', 'scale', 'web', '5');
    expect(await causeOf('web')).toBe(undefined);

    const file = join(folder, 'jobs.json');
    const items = ['one', 'two'].map((name) => ({
      apiVersion: 'mezzo.dev/v1alpha1',
      kind: 'ServiceJob',
      metadata: { name },
      spec: { role: '*', template },
    }));
    await writeFile(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    // No operator starts the instances, so the update times out.
    const update = ['job', 'update', '-f', file, '--timeout', '1s'];
    expect((await run(...update, '--message', 'a=b, and -n')).code).toBe(1);
    expect([await causeOf('one'), await causeOf('two')]).toEqual(['a=b, and -n', 'a=b, and -n']);
    expect((await run(...update)).code).toBe(1);
    expect(await causeOf('one')).toBe(undefined);
    for (const name of ['one', 'two']) await mezzo('job', 'kill', name);
  });

  test('return to the template in their spec after `rollback --undo`', async () => {
    await mezzo('job', 'rollback', 'web', '--undo');
    expect(await specOf(`${JOBS}/servicejobs/web`)).not.toHaveProperty('update.revision');
  });

  test.each([
    [['job', 'why', 'wbe'], 1, 'there is no job wbe'],
    [['job', 'scale', 'load', '3'], 1, 'load is an AdhocJob'],
    [['job', 'abort', 'web'], 1, 'no update is under way'],
    [['job', 'scale', 'web', 'many'], 2, 'whole number'],
    [['job', 'scale', 'web'], 2, "missing required argument 'instances'"],
    [['job', 'list', '-o', 'xml'], 2, 'json or yaml'],
    [['job', 'list', '--context', 'nosuch'], 1, 'kubectl config get-contexts'],
  ])('%j exits with code %i and explains the error', async (args, code, said) => {
    const result = await run(...args);
    expect(result.stderr).toContain(said);
    expect(result.code).toBe(code);
  });

  test('`task logs` fails if a log cannot be read', async () => {
    await cluster.kubectl(['create', 'serviceaccount', 'default']);
    const labels = { 'mezzo.dev/job': 'load', 'mezzo.dev/job-kind': 'AdhocJob' };
    const { status } = await cluster.api.call('POST', '/api/v1/namespaces/default/pods', {
      metadata: { name: 'load-0-0', labels },
      spec: { nodeName: 'gone', containers: [{ name: 'task', image: 'load:1' }] },
    });
    expect(status).toBe(201);
    expect(await run('task', 'logs', 'load')).toEqual({
      code: 1,
      stdout: '',
      stderr: 'error: pods "gone" not found\nmezzo: not all logs of load could be read\n',
    });
  });

  test('are deleted by `job kill`', async () => {
    await mezzo('job', 'kill', 'load');
    expect((await cluster.api.call('GET', `${JOBS}/adhocjobs/load`)).status).toBe(404);
  });
});

test('a cron job can be run immediately, suspended and resumed', async () => {
  const spec = { schedule: '0 5 * * *', jobTemplate: { spec: { role: '*', template } } };
  await make(`${JOBS}/cronjobs`, 'CronJob', 'tick', spec);
  const name = /^started (tick-\d{10})$/m.exec(await mezzo('cron', 'run', 'tick'))?.[1];
  const { body } = await cluster.api.call('GET', `${JOBS}/adhocjobs/${name}`);
  expect(body['metadata']).toMatchObject({
    labels: { 'mezzo.dev/cron-job': 'tick' },
    ownerReferences: [{ kind: 'CronJob', name: 'tick', controller: true }],
  });
  await mezzo('cron', 'suspend', 'tick');
  expect(await specOf(`${JOBS}/cronjobs/tick`)).toMatchObject({ suspend: true });
  expect(await mezzo('cron', 'next')).toMatch(/^tick +suspended /m);
  await mezzo('cron', 'resume', 'tick');
  expect(await specOf(`${JOBS}/cronjobs/tick`)).toMatchObject({ suspend: false });
});

describe('local cluster commands', () => {
  test('parse their own options and set the exit code', async () => {
    expect((await run('up', '--help')).stdout).toContain('--nodes real:N | fake:N');
    const { code, stdout } = await run('status', '--name', 'never-made');
    expect(stdout).toContain('nothing runs under the name "never-made"');
    expect(code).toBe(3);
  });

  test('reject --context', async () => {
    const { code, stderr } = await run('up', '--context', 'prod');
    expect(stderr).toContain('mezzo up takes no --context');
    expect(code).toBe(2);
  });
});

test('an agent is drained and activated', async () => {
  await make(`${AGENTS}/agents`, 'Agent', 'node-1', {});
  await mezzo('agent', 'drain', 'node-1');
  const window = `${AGENTS}/maintenancewindows/drain-node-1`;
  const drain = { agents: ['node-1'], mode: 'Drain' };
  expect(await specOf(window)).toMatchObject({ ...drain, slaPolicy: 'Honour' });
  await mezzo('agent', 'drain', 'node-1', '--force');
  expect(await specOf(window)).toMatchObject({ ...drain, slaPolicy: 'Ignore' });
  await mezzo('agent', 'activate', 'node-1');
  expect((await cluster.api.call('GET', window)).status).toBe(404);
});

/** Grants a user every permission that a take-over needs, except deleting the Deployment. */
async function letMove(user: string): Promise<void> {
  const kinds = ['services', 'pods', 'deployments.apps', 'horizontalpodautoscalers.autoscaling'];
  const resources = [...kinds, 'servicejobs.mezzo.dev'].join(',');
  const verbs = '--verb=get,list,create,patch';
  await cluster.kubectl(['create', 'role', user, verbs, `--resource=${resources}`]);
  await cluster.kubectl(['create', 'rolebinding', user, `--role=${user}`, `--user=${user}`]);
}

/** Installs a stand-in for KEDA's CRD, and returns the path of a ScaledObject for the Deployment. */
async function scaleWithKeda(name: string): Promise<string> {
  const openAPIV3Schema = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
  await cluster.api.call('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
    metadata: { name: 'scaledobjects.keda.sh' },
    spec: {
      group: 'keda.sh',
      scope: 'Namespaced',
      names: { kind: 'ScaledObject', plural: 'scaledobjects' },
      versions: [{ name: 'v1alpha1', served: true, storage: true, schema: { openAPIV3Schema } }],
    },
  });
  const path = '/apis/keda.sh/v1alpha1/namespaces/default/scaledobjects';
  const object = {
    apiVersion: 'keda.sh/v1alpha1',
    kind: 'ScaledObject',
    metadata: { name },
    spec: { scaleTargetRef: { name } },
  };
  const isServed = () =>
    cluster.kubectl(['get', 'scaledobjects']).then(
      () => true,
      () => false,
    );
  while (!(await isServed())) await sleep(100);
  expect((await cluster.api.call('POST', path, object)).status).toBe(201);
  return `${path}/${name}`;
}

test('a job takes over from a running Deployment once the job is ready', async () => {
  const { api } = cluster;
  const core = '/api/v1/namespaces/default/services';
  const apps = '/apis/apps/v1/namespaces/default/deployments';
  const labels = { app: 'shop' };
  const containers = [{ name: 'main', image: 'shop:1' }];
  const deployment = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'shop' },
    spec: {
      replicas: 3,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers } },
    },
  };
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'shop' },
    spec: { selector: labels, ports: [{ port: 80 }] },
  };
  expect((await api.call('POST', apps, deployment)).status).toBe(201);
  expect((await api.call('POST', core, service)).status).toBe(201);
  const file = join(folder, 'shop.json');
  await writeFile(file, JSON.stringify(deployment));

  const takeOver = (...more: readonly string[]) =>
    run('import', 'deployment', file, '--role', '*', '--take-over', ...more);
  const job = `${JOBS}/servicejobs/shop`;
  const found = () => api.call('GET', job);
  await make(`${JOBS}/servicejobs`, 'ServiceJob', 'shop', { role: '*', template });
  expect((await takeOver()).stderr).toContain(
    'the Deployment is kept: another ServiceJob is named shop',
  );
  expect(await specOf(job)).toMatchObject({ template });
  expect((await api.call('DELETE', job)).status).toBe(200);
  const scaledObject = await scaleWithKeda('shop');
  await letMove('mover');
  const { stderr: refusal } = await takeOver('--as', 'mover');
  expect(refusal).toContain('the Deployment is kept: you may not delete deployment/shop');
  expect((await found()).status).toBe(404);

  const moving = takeOver();
  while ((await found()).status !== 200) await sleep(100);
  const selected = async () => {
    const { body } = await api.call('GET', `${core}/shop`);
    return (body['spec'] as { readonly selector: object }).selector;
  };
  const setReady = async (status: 'True' | 'False') => {
    const condition = { type: 'Ready', status, reason: 'Test', message: 'the test says so' };
    const conditions = [{ ...condition, lastTransitionTime: '2026-01-01T00:00:00Z' }];
    const next = { ...(await found()).body, status: { observedGeneration: 1, conditions } };
    expect((await api.call('PUT', `${job}/status`, next)).status).toBe(200);
  };
  expect(await selected()).toEqual(labels);
  await setReady('True');
  while ('app' in (await selected())) await sleep(100);
  expect(await selected()).toEqual({ 'mezzo.dev/job': 'shop' });

  // An instance fails while the Deployment is finishing its last requests.
  await setReady('False');
  await sleep(12_000);
  expect((await api.call('GET', `${apps}/shop`)).status).toBe(200);
  await setReady('True');
  const { code, stdout, stderr } = await moving;
  expect({ code, stderr }).toEqual({
    code: 0,
    stderr: expect.stringContaining('deployment/shop: deleted'),
  });
  expect(stdout).toMatch(/^ {2}instances: 3$/m);
  expect(await specOf(scaledObject)).toMatchObject({ scaleTargetRef: { kind: 'ServiceJob' } });
  expect((await api.call('GET', `${apps}/shop`)).status).toBe(404);
  expect(await takeOver()).toMatchObject({ code: 0, stdout });
}, 120_000);

test('the API server accepts the output of an import', async () => {
  const [from, to] = [join(folder, 'app.json'), join(folder, 'job.yaml')];
  const app = {
    id: '/shop/web',
    cmd: 'serve $PORT0',
    container: { docker: { image: 'web:1', portMappings: [{ containerPort: 0 }] } },
    healthChecks: [{ protocol: 'HTTP', maxConsecutiveFailures: 0 }],
    constraints: [['hostname', 'UNIQUE']],
  };
  await writeFile(from, `\ufeff${JSON.stringify(app, null, '\t').replaceAll('\n', '\r\n')}`);
  await writeFile(to, await mezzo('import', 'marathon', from));
  const { code, stderr } = await cluster.kubectl(['apply', '-f', to]);
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
});

test('job update applies every -f as kubectl would, or nothing if a file has a mistake', async () => {
  const write = async (name: string, spec: string): Promise<string> => {
    const head = `apiVersion: mezzo.dev/v1alpha1\nkind: Role\nmetadata: {name: ${name}}\n`;
    await writeFile(join(folder, `${name}.yaml`), `${head}spec: {path: ${name}, ${spec}}`);
    return `--filename=${join(folder, `${name}.yaml`)}`;
  };
  const [one, two] = [await write('one', 'weight: 010'), await write('two', 'weight: 1_0')];
  const broken = await run('job', 'update', one, await write('broken', 'weight: *w'));
  expect(broken.stderr).toContain('broken.yaml:4: *w has no finished anchor');
  expect(await specOf(`${AGENTS}/roles/one`)).toBeUndefined();
  await mezzo('job', 'update', one, two, '--message=both');
  expect(await specOf(`${AGENTS}/roles/one`)).toMatchObject({ weight: 8 });
  expect((await cluster.api.call('GET', `${AGENTS}/roles/two`)).body).toMatchObject({
    metadata: { annotations: { 'kubernetes.io/change-cause': 'both' } },
    spec: { weight: 10 },
  });
  const unknown = await run('job', 'diff', await write('unknown', 'wait: 1'));
  expect(unknown.stderr).toContain('unknown.yaml');
});

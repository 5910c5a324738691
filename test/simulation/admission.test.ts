import { beforeEach, describe, expect, test } from '@jest/globals';
import { type KubeApi, KubeApiError, type KubeObject } from '../../common/ports/kubeApi.ts';
import { NODES, PODS, RESOURCE_QUOTAS } from '../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../common/schema/kubeObjects.ts';
import {
  API_VERSION,
  QUOTAS,
  ROLES,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../common/schema/mezzoKinds.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { BUILT_IN_KINDS } from '../support/fakeApi/kinds.ts';
import { MEZZO_KINDS } from '../support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../support/fakeApiServer.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { ALICE, callOf, launchOf, RecordingSink, taskInfo } from '../support/frameworkHarness.ts';
import { nodeOf } from '../support/operatorWorld.ts';
import { pretendKubelet } from '../support/pretendKubelet.ts';
import { type ConfigChanges, startOperatorIn } from '../support/testOperator.ts';
import { waitFor } from '../support/waitFor.ts';

/** Short templates and frameworks' tasks, in a cluster whose admission changes or refuses their Pods. */

let clock: FakeClock;
let api: FakeApiServer;
/** What admission does to each new Pod, in dry runs too. */
let admit: (pod: Pod) => Pod;
/** Called before each dry run. */
let onDryRun: () => Promise<void>;
let dryRuns: number;
let config: ConfigChanges;

beforeEach(() => {
  clock = new FakeClock();
  api = new FakeApiServer({ clock, kinds: MEZZO_KINDS });
  admit = (pod) => pod;
  onDryRun = () => Promise.resolve();
  dryRuns = 0;
  config = {};
  const ofPods = BUILT_IN_KINDS.find(({ ref }) => ref === PODS);
  if (ofPods === undefined) throw new Error('the API server in memory has no Pods');
  api.register({ ...ofPods, onCreate: (object) => admit(ofPods.onCreate?.(object) as Pod) });
  pretendKubelet({ api, startMs: 500 });
  for (const path of ['batch', 'web']) {
    const role = { apiVersion: API_VERSION, kind: 'Role', metadata: { name: path } };
    api.create(ROLES, { ...role, spec: { path } } as KubeObject);
  }
});

const addNode = (name: string, amounts: object, change = (node: Node): Node => node) =>
  api.create(NODES, change(nodeOf(name, { cpu: '2', memory: '8Gi', pods: '110', ...amounts })));

function start() {
  const plain = directClient(api, 'operator');
  const create: KubeApi['create'] = async (ref, object, options) => {
    if (options?.dryRun === true) {
      dryRuns += 1;
      await onDryRun();
    }
    return await plain.create(ref, object, options);
  };
  const kube = new Proxy(plain, {
    get: (target, name: keyof KubeApi) => (name === 'create' ? create : target[name].bind(target)),
  });
  const frameworks = { ...config.frameworks, recoveryGraceMs: 0 };
  return startOperatorIn(api, clock, { kube, config: { ...config, frameworks } });
}

const SIDECAR = { name: 'mesh', image: 'mesh:1', resources: { requests: { cpu: '300m' } } };
const withSidecar = (pod: Pod): Pod => ({
  ...pod,
  spec: { ...pod.spec, containers: [...pod.spec.containers, SIDECAR] },
});
const withSelector = (pod: Pod): Pod => ({
  ...pod,
  spec: { ...pod.spec, nodeSelector: { pool: 'blue' } },
});
const inBluePool = (node: Node): Node => ({
  ...node,
  metadata: { ...node.metadata, labels: { pool: 'blue' } },
});
const taintedWith =
  (key: string) =>
  (node: Node): Node => ({ ...node, spec: { taints: [{ key, effect: 'NoSchedule' }] } });

const onWindows = (node: Node): Node => ({
  ...node,
  metadata: { ...node.metadata, labels: { 'kubernetes.io/os': 'windows' } },
});

const FIRST_USER = 1_000_710_000;

/** Like OpenShift's `MustRunAsRange`: assigns the first user of a range, and refuses any outside. */
function playOpenShift(): void {
  config = { clusterPicksUser: true, frameworks: { runAsUser: undefined } };
  admit = (pod) => {
    const securityContext = { runAsUser: FIRST_USER, ...pod.spec.securityContext };
    if (securityContext.runAsUser < FIRST_USER)
      throw new KubeApiError('forbidden', 'runAsUser: must be in the ranges');
    return { ...pod, spec: { ...pod.spec, securityContext } };
  };
}

function limitCpus(cpus: string, pool?: string): void {
  const amounts = pool ? { pools: [{ name: pool, limits: { cpus } }] } : { limits: { cpus } };
  const quota = { apiVersion: API_VERSION, kind: 'Quota', metadata: { name: 'web' } };
  api.create(QUOTAS, { ...quota, spec: { role: 'web', ...amounts } } as KubeObject);
}

const livePods = (): readonly Pod[] =>
  ([...api.all(PODS)] as Pod[]).filter((pod) => pod.metadata.deletionTimestamp === undefined);
const nodesOfPods = () => livePods().map(({ spec }) => spec.nodeName);

/** Creates a job whose name is also its role and its namespace. */
function addJob(name: string, spec: object, resources: object = { cpus: '1' }): void {
  const template = { image: 'shop:1', resources: { mem: '64Mi', ...resources } };
  api.create(SERVICE_JOBS, {
    apiVersion: API_VERSION,
    kind: 'ServiceJob',
    metadata: { name, namespace: name },
    spec: { role: name, template, ...spec },
  } as ServiceJobObject);
}

const statusOf = (name: string) =>
  (api.get(SERVICE_JOBS, { name, namespace: name }) as ServiceJobObject).status;

describe('preemption', () => {
  /** Gives the namespace `web` a ResourceQuota of Pods. */
  function limitPods(hard: number): void {
    const metadata = { name: 'few', namespace: 'web' };
    api.create(RESOURCE_QUOTAS, { apiVersion: 'v1', kind: 'ResourceQuota', metadata });
    const report = (): number => {
      const used = [...api.all(PODS)].filter((pod) => pod.metadata.namespace === 'web').length;
      const status = { hard: { pods: String(hard) }, used: { pods: String(used) } };
      api.patch(RESOURCE_QUOTAS, metadata, 'merge', { status });
      return used;
    };
    report();
    admit = (pod) => {
      if (pod.metadata.namespace !== 'web' || report() < hard) return pod;
      throw new KubeApiError('quotaExceeded', 'exceeded quota: few');
    };
  }

  beforeEach(async () => {
    addNode('node-1', { cpu: '3' });
    await start();
    addJob('batch', { instances: 3 });
    await clock.advance(3_000);
  });

  test('no task is stopped for a refused Pod until the refusal ends', async () => {
    limitPods(0);
    addJob('web', { tier: 'production' });
    await clock.advance(20_000);
    expect(statusOf('batch')?.preempted ?? []).toEqual([]);
    expect(statusOf('web')?.conditions?.[0]).toMatchObject({ reason: 'PodQuotaExceeded' });
    admit = (pod) => pod;
    const isReady = (): boolean => statusOf('web')?.conditions?.[0]?.status === 'True';
    await waitFor(clock, isReady, 60_000);
  });

  test('tasks are stopped for only as many instances as the ResourceQuota admits', async () => {
    limitPods(2);
    addJob('web', { tier: 'production', instances: 3 });
    await clock.advance(45_000);
    expect(statusOf('web')?.counts?.running).toBe(2);
    expect(statusOf('batch')?.preempted).toHaveLength(2);
  });
});

describe('a short template', () => {
  test.each([
    [{}, FIRST_USER],
    [{ runAsUser: FIRST_USER + 1 }, FIRST_USER + 1],
  ])('with %j runs as %d on OpenShift, in what-if too', async (user, runAsUser) => {
    playOpenShift();
    addNode('node-1', {});
    const operator = await start();
    const template = { image: 'shop:1', resources: { cpus: '1' }, ...user };
    const job = { metadata: { name: 'web', namespace: 'web' }, spec: { role: 'web', template } };
    const { starts } = await operator.whatIf({
      kind: 'ServiceJob',
      job,
      mayReadClaims: true,
    });
    expect(starts).toHaveLength(1);
    addJob('web', { template });
    await clock.advance(3_000);
    expect(livePods()).toMatchObject([
      { spec: { securityContext: { runAsUser, runAsNonRoot: true } } },
    ]);
  });

  test('avoids a Windows node, which a podTemplate can use', async () => {
    addNode('node-1', {});
    addNode('windows', {}, onWindows);
    await start();
    addJob('web', { instances: 3 });
    await clock.advance(3_000);
    expect(nodesOfPods()).toEqual(['node-1', 'node-1']);
    expect(JSON.stringify(statusOf('web'))).toContain('does not run linux');
    addJob('batch', { template: undefined, podTemplate: { spec: { containers: [SIDECAR] } } });
    await clock.advance(3_000);
    expect(nodesOfPods()).toContain('windows');
  });

  test.each([
    { what: 'node', cpu: '2', limit: '8' },
    { what: 'limit', cpu: '8', limit: '2' },
  ])('counts with its sidecar against the $what, after one dry run', async ({ cpu, limit }) => {
    admit = withSidecar;
    addNode('node-1', { cpu });
    limitCpus(limit);
    await start();
    addJob('web', { instances: 8 }, { cpus: '250m' });
    await clock.advance(3_000);
    expect([livePods().length, dryRuns]).toEqual([3, 1]);
  });

  test("follows its namespace's node selector, in what-if too", async () => {
    admit = withSelector;
    addNode('node-1', {});
    addNode('node-2', {}, inBluePool);
    const operator = await start();
    const template = { image: 'shop:1', resources: { cpus: '1', mem: '64Mi' } };
    const metadata = { name: 'web', namespace: 'web' };
    const job = { metadata, spec: { role: 'web', instances: 3, template } } as ServiceJobObject;
    const { starts } = await operator.whatIf({ kind: 'ServiceJob', job, mayReadClaims: true });
    expect(starts).toEqual([{ agent: 'node-2', instances: 2 }]);
    addJob('web', { instances: 3 });
    await clock.advance(3_000);
    expect(nodesOfPods()).toEqual(['node-2', 'node-2']);
  });

  test.each([
    { what: 'fails', dryRun: () => Promise.reject(new KubeApiError('unavailable', 'no answer')) },
    { what: 'hangs', dryRun: () => new Promise<void>(() => undefined) },
  ])('counts as last admitted while its dry run $what', async ({ dryRun }) => {
    admit = withSidecar;
    addNode('node-1', {});
    await start();
    addJob('web', { instances: 1 }, { cpus: '250m' });
    await clock.advance(11 * 60_000);
    onDryRun = dryRun;
    api.patch(SERVICE_JOBS, { name: 'web', namespace: 'web' }, 'merge', { spec: { instances: 8 } });
    await clock.advance(5_000);
    expect([livePods().length, dryRuns]).toEqual([3, 2]);
  });

  test('gets a tainted node once a later dry run shows that admission adds a toleration', async () => {
    admit = (pod) => ({ ...pod, spec: { ...pod.spec, tolerations: [{ key: 'team' }] } });
    onDryRun = () => Promise.reject(new KubeApiError('unavailable', 'no answer'));
    addNode('node-1', {}, taintedWith('team'));
    await start();
    addJob('web', {});
    await clock.advance(2_000);
    onDryRun = () => Promise.resolve();
    await waitFor(clock, () => livePods().length === 1, 60_000);
  });

  test.each([
    { resource: 'gpus', device: 'nvidia.com/gpu' },
    { resource: 'example.com/fpga', device: 'example.com/fpga' },
  ])('may use a node tainted with $device only if it asks for it', async ({ resource, device }) => {
    addNode('node-1', { [device]: '4' }, taintedWith(device));
    await start();
    addJob('batch', {});
    addJob('web', {}, { cpus: '100m', [resource]: '1' });
    await clock.advance(3_000);
    expect(livePods()).toMatchObject([
      { metadata: { namespace: 'web' }, spec: { tolerations: [{ key: device }] } },
    ]);
  });
});

describe("a framework's task", () => {
  /** Subscribes a framework, which launches the tasks on its first offer. Returns the failures. */
  async function launch(tasks: readonly object[], capabilities: readonly string[] = []) {
    const hub = (await start()).hub();
    const types = ['MULTI_ROLE', 'PARTITION_AWARE', ...capabilities].map((type) => ({ type }));
    const framework_info = { user: 'root', name: 'example', roles: ['web'], capabilities: types };
    const subscribe = callOf({ type: 'SUBSCRIBE', subscribe: { framework_info } });
    const outcome = await hub?.subscribe(subscribe as never, ALICE);
    if (outcome?.kind !== 'accepted') throw new Error('the framework was not accepted');
    const sink = new RecordingSink();
    outcome.attach(sink);
    await clock.advance(1_000);
    const [offer] = sink.events.flatMap((event) =>
      event.type === 'OFFERS' ? (event.offers.offers ?? []) : [],
    );
    if (offer === undefined) return undefined;
    const infos = tasks.map((amounts, index) => {
      const resources = Object.entries({ mem: 32, ...amounts }).map(([name, value]) => ({
        name,
        type: 'SCALAR',
        scalar: { value },
      }));
      return taskInfo(`task-${index}`, { resources });
    });
    const accept = launchOf([offer.id.value], infos);
    const call = callOf({ type: 'ACCEPT', framework_id: offer.framework_id, accept });
    hub?.handleCall(call as never, { principal: ALICE.name, streamId: outcome.streamId });
    await clock.advance(1_000);
    return sink
      .updates()
      .filter(({ state }) => !['TASK_STARTING', 'TASK_RUNNING'].includes(state))
      .map(({ state, message }) => `${state}: ${message}`);
  }

  const EIGHT = Array.from({ length: 8 }, () => ({ cpus: 0.25 }));

  test.each([
    { what: 'node', cpu: '2', limit: '8', says: 'node-1 lacks 300m cpus' },
    { what: 'limit', cpu: '8', limit: '2', says: 'the limit of 2 cpus of role web' },
    { what: 'pool', cpu: '8', limit: '2', pool: 'default', says: 'of role web in pool default' },
  ])('is dropped if its sidecar exceeds the $what', async ({ cpu, limit, pool, says }) => {
    admit = withSidecar;
    addNode('node-1', { cpu });
    limitCpus(limit, pool);
    const failures = await launch(EIGHT);
    expect([livePods().length, failures?.length, dryRuns]).toEqual([3, 5, 1]);
    expect(failures?.[0]).toMatch(new RegExp(`^TASK_DROPPED: .* adds 300m cpus .*${says}`));
  });

  test("is dropped on a node that its namespace's node selector excludes", async () => {
    admit = withSelector;
    addNode('node-1', {});
    expect(await launch([{ cpus: 1 }])).toEqual([
      expect.stringMatching(/^TASK_DROPPED: admission adds the node selector pool=blue/),
    ]);
  });

  test('starts as written if a webhook does not support dry runs', async () => {
    const message = 'admission webhook "mesh" does not support dry run';
    onDryRun = () => Promise.reject(new KubeApiError('undecided', message));
    addNode('node-1', {});
    expect([await launch(EIGHT), livePods().length, dryRuns]).toEqual([[], 8, 1]);
  });

  test('runs on a node tainted with a device only if it uses the device', async () => {
    addNode('node-1', { 'nvidia.com/gpu': '4' }, taintedWith('nvidia.com/gpu'));
    expect(await launch([{ cpus: 1, gpus: 1 }, { cpus: 1 }], ['GPU_RESOURCES'])).toEqual([
      expect.stringMatching(/^TASK_DROPPED: node-1 has the taint nvidia.com.gpu:NoSchedule/),
    ]);
    expect(nodesOfPods()).toEqual(['node-1']);
  });

  test('runs as the user that OpenShift picks', async () => {
    playOpenShift();
    addNode('node-1', {});
    expect([await launch([{ cpus: 1 }]), nodesOfPods()]).toEqual([[], ['node-1']]);
  });

  test('is offered no Windows node', async () => {
    addNode('node-1', {}, onWindows);
    expect(await launch([])).toBeUndefined();
  });

  test('is offered no node whose taint names no device of that node', async () => {
    addNode('node-1', { 'nvidia.com/gpu': '4' }, taintedWith('example.com/team'));
    expect(await launch([], ['GPU_RESOURCES'])).toBeUndefined();
  });
});

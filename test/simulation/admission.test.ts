import { beforeEach, describe, expect, test } from '@jest/globals';
import { sleep } from '../../common/ports/clock.ts';
import { KubeApiError } from '../../common/ports/kubeApi.ts';
import { PODS, RESOURCE_QUOTAS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { SERVICE_JOBS, type ServiceJobObject } from '../../common/schema/mezzoKinds.ts';
import type { Operator } from '../../operator/src/manager/operator.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { ALICE, callOf, launchOf, RecordingSink, taskInfo } from '../support/frameworkHarness.ts';
import { pretendScheduler } from '../support/pretendScheduler.ts';
import type { ConfigChanges } from '../support/testOperator.ts';
import { waitFor } from '../support/waitFor.ts';
import { ExampleWorld, plainWorld } from './exampleWorld.ts';

/** Jobs and frameworks' tasks, in a cluster whose admission changes or refuses their Pods. */

let world: ExampleWorld;
/** What admission does to each new Pod, in dry runs too. */
let admit: (pod: Pod) => Pod;
/** Called before each dry run. */
let onDryRun: () => Promise<void>;
/** Called before each dry run while a plan is being stored. */
let onPlan: () => Promise<void>;
let dryRuns: number;
let config: ConfigChanges;

beforeEach(() => {
  world = plainWorld();
  admit = (pod) => pod;
  onDryRun = onPlan = () => Promise.resolve();
  dryRuns = 0;
  config = {};
  world.admitPods((pod) => admit(pod));
  for (const path of ['batch', 'web']) world.role(path);
});

const addNode = (name: string, amounts: object, fields?: object) =>
  world.addNode(name, { cpu: '2', ...amounts }, fields);

async function start() {
  const kube = directClient(world.api, 'operator');
  const create = kube.create.bind(kube);
  let leader: Operator | undefined;
  kube.create = async (ref, object, options) => {
    if (options?.dryRun === true) {
      dryRuns += 1;
      await onDryRun();
      if (leader?.parts().controllers.holds.assumed.list.length) await onPlan();
    }
    return await create(ref, object, options);
  };
  const frameworks = { ...config.frameworks, recoveryGraceMs: 0 };
  return (leader = await world.startLeader({ kube, config: { ...config, frameworks } }));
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
const taintedWith = (key: string) => ({ spec: { taints: [{ key, effect: 'NoSchedule' }] } });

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
  world.quota('web', amounts);
}

const livePods = (): readonly Pod[] =>
  world.pods.filter((pod) => pod.metadata.deletionTimestamp === undefined);
const nodesOfPods = () => livePods().map(({ spec }) => spec.nodeName);

/** Creates a job whose name is also its role and its namespace. */
function addJob(name: string, spec: object, resources: object = { cpus: '1' }): void {
  const template = { image: 'shop:1', resources: { mem: '64Mi', ...resources } };
  world.make(SERVICE_JOBS, `${name}/${name}`, { role: name, template, ...spec });
}

const statusOf = (name: string) => world.serviceStatus(`${name}/${name}`);

describe('preemption', () => {
  /** Gives the namespace `web` a ResourceQuota of Pods. */
  function limitPods(hard: number): void {
    const metadata = { name: 'few', namespace: 'web' };
    world.api.create(RESOURCE_QUOTAS, { apiVersion: 'v1', kind: 'ResourceQuota', metadata });
    const report = (): number => {
      const used = world.pods.filter((pod) => pod.metadata.namespace === 'web').length;
      const status = { hard: { pods: String(hard) }, used: { pods: String(used) } };
      world.api.patch(RESOURCE_QUOTAS, metadata, 'merge', { status });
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
    await world.clock.advance(3_000);
  });

  test('no task is stopped for a refused Pod until the refusal ends', async () => {
    limitPods(0);
    addJob('web', { tier: 'production' });
    await world.clock.advance(20_000);
    expect(statusOf('batch').preempted ?? []).toEqual([]);
    expect(statusOf('web').conditions?.[0]).toMatchObject({ reason: 'PodQuotaExceeded' });
    admit = (pod) => pod;
    const isReady = (): boolean => statusOf('web').conditions?.[0]?.status === 'True';
    await waitFor(world.clock, isReady, 60_000);
  });

  test('tasks are stopped for only as many instances as the ResourceQuota admits', async () => {
    limitPods(2);
    addJob('web', { tier: 'production', instances: 3 });
    await world.clock.advance(45_000);
    expect(statusOf('web').counts?.running).toBe(2);
    expect(statusOf('batch').preempted).toHaveLength(2);
  });

  const NAMES = ['web/one', 'web/two', 'web/three'];
  const template = { image: 'shop:1', resources: { cpus: '1', mem: '64Mi' } };
  const addThree = () => {
    for (const name of NAMES)
      world.make(SERVICE_JOBS, name, { role: 'web', tier: 'production', template });
  };
  const phasesOf = (name: string) =>
    world.serviceStatus(name).preemptions?.map(({ phase }) => phase) ?? [];

  test('the dry runs of several jobs overlap, and each job gets its own victim', async () => {
    addThree();
    let [open, most] = [0, 0];
    onPlan = async () => {
      most = Math.max(most, ++open);
      await sleep(world.clock, 300);
      open -= 1;
    };
    await world.clock.advance(45_000);
    expect([most, NAMES.flatMap(phasesOf)]).toEqual([3, Array(3).fill('Completed')]);
  });

  test('several jobs together stop tasks only for what the ResourceQuota admits', async () => {
    limitPods(2);
    addThree();
    await world.clock.advance(45_000);
    expect(NAMES.flatMap(phasesOf)).toEqual(['Completed', 'Completed']);
  });

  /** A Pod that requests `cpu`, and perhaps a port of its node. */
  const podOf = (cpu: string, hostPort?: number) => {
    const ports = hostPort === undefined ? [] : [{ containerPort: 80, hostPort }];
    const resources = { requests: { cpu, memory: '64Mi' } };
    return { spec: { containers: [{ name: 'main', image: 'shop:1', resources, ports }] } };
  };

  test.each([
    { what: 'stops nothing if a Pod takes the capacity', late: podOf('2'), victims: 0 },
    { what: 'stops nothing if a Pod takes the host port', late: podOf('1', 8080), victims: 0 },
    { what: 'stops nothing if a Pod takes the last slot', late: podOf('1'), pods: 1, victims: 0 },
    { what: 'goes on if a Pod starts on the node', late: podOf('1', 9090), victims: 3 },
  ])('a gang $what of a member during the dry runs', async ({ late, pods = 2, victims }) => {
    addNode('node-2', { cpu: '4', pods: String(pods) });
    const gang = { instances: 2, gang: { minCount: 2 }, podTemplate: podOf('3', 8080) };
    world.make(SERVICE_JOBS, 'web/web', { role: 'web', tier: 'production', ...gang });
    onPlan = async () => {
      onPlan = () => Promise.resolve();
      // No hold stops a Pod that its author has bound.
      const metadata = { name: 'late', namespace: 'plain' };
      world.api.create(PODS, { metadata, spec: { ...late.spec, nodeName: 'node-2' } } as Pod);
      await sleep(world.clock, 500);
    };
    await world.clock.advance(45_000);
    expect(statusOf('batch').preempted ?? []).toHaveLength(victims);
    expect(statusOf('web').counts?.running).toBe(victims === 0 ? 0 : 2);
  });

  test('a victim that ends during the dry runs leaves its quota to the plan', async () => {
    addNode('node-2', {});
    world.quota('batch', { limits: { cpus: '3' } });
    world.make(SERVICE_JOBS, 'batch/low', { role: 'batch', template });
    const large = { ...template, resources: { cpus: '3' } };
    world.make(SERVICE_JOBS, 'batch/high', { role: 'batch', priority: 5, template: large });
    onPlan = async () => {
      onPlan = () => Promise.resolve();
      world.api.patch(
        PODS,
        (world.pods[0] as Pod).metadata,
        'merge',
        { status: { phase: 'Failed' } },
        { subresource: 'status' },
      );
      await sleep(world.clock, 1_500);
    };
    await world.clock.advance(45_000);
    expect(phasesOf('batch/high')).toEqual(['Completed']);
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
    await world.clock.advance(3_000);
    expect(livePods()).toMatchObject([
      { spec: { securityContext: { runAsUser, runAsNonRoot: true } } },
    ]);
  });

  test('avoids a Windows node, which a podTemplate can use', async () => {
    addNode('node-1', {});
    addNode('windows', {});
    world.labelNode('windows', { 'kubernetes.io/os': 'windows' });
    await start();
    addJob('web', { instances: 3 });
    await world.clock.advance(3_000);
    expect(nodesOfPods()).toEqual(['node-1', 'node-1']);
    expect(JSON.stringify(statusOf('web'))).toContain('does not run linux');
    addJob('batch', { template: undefined, podTemplate: { spec: { containers: [SIDECAR] } } });
    await world.clock.advance(3_000);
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
    await world.clock.advance(3_000);
    expect([livePods().length, dryRuns]).toEqual([3, 1]);
  });

  test("follows its namespace's node selector, in what-if too", async () => {
    admit = withSelector;
    addNode('node-1', {});
    addNode('node-2', {});
    world.labelNode('node-2', { pool: 'blue' });
    const operator = await start();
    const template = { image: 'shop:1', resources: { cpus: '1', mem: '64Mi' } };
    const metadata = { name: 'web', namespace: 'web' };
    const job = { metadata, spec: { role: 'web', instances: 3, template } } as ServiceJobObject;
    const { starts } = await operator.whatIf({ kind: 'ServiceJob', job, mayReadClaims: true });
    expect(starts).toEqual([{ agent: 'node-2', instances: 2 }]);
    addJob('web', { instances: 3 });
    await world.clock.advance(3_000);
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
    await world.clock.advance(11 * 60_000);
    onDryRun = dryRun;
    world.editService('web/web', { instances: 8 });
    await world.clock.advance(5_000);
    expect([livePods().length, dryRuns]).toEqual([3, 2]);
  });

  test('gets a tainted node once a later dry run shows that admission adds a toleration', async () => {
    admit = (pod) => ({ ...pod, spec: { ...pod.spec, tolerations: [{ key: 'team' }] } });
    onDryRun = () => Promise.reject(new KubeApiError('unavailable', 'no answer'));
    addNode('node-1', {}, taintedWith('team'));
    await start();
    addJob('web', {});
    await world.clock.advance(2_000);
    onDryRun = () => Promise.resolve();
    await waitFor(world.clock, () => livePods().length === 1, 60_000);
  });

  test.each([
    { resource: 'gpus', device: 'nvidia.com/gpu' },
    { resource: 'example.com/fpga', device: 'example.com/fpga' },
  ])('may use a node tainted with $device only if it asks for it', async ({ resource, device }) => {
    addNode('node-1', { [device]: '4' }, taintedWith(device));
    await start();
    addJob('batch', {});
    addJob('web', {}, { cpus: '100m', [resource]: '1' });
    await world.clock.advance(3_000);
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
    await world.clock.advance(1_000);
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
    await world.clock.advance(1_000);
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
    addNode('node-1', {});
    world.labelNode('node-1', { 'kubernetes.io/os': 'windows' });
    expect(await launch([])).toBeUndefined();
  });

  test('is offered no node whose taint names no device of that node', async () => {
    addNode('node-1', { 'nvidia.com/gpu': '4' }, taintedWith('example.com/team'));
    expect(await launch([], ['GPU_RESOURCES'])).toBeUndefined();
  });
});

describe('a podTemplate', () => {
  async function startWith(change: typeof admit): Promise<void> {
    admit = change;
    addNode('node-1', {});
    pretendScheduler({ api: world.api });
    await start();
    const podTemplate = { spec: { containers: [{ name: 'web', image: 'shop:1' }] } };
    addJob('web', { template: undefined, podTemplate });
  }
  const runs = (): boolean => world.pods.some(({ status }) => status?.phase === 'Running');

  test('is bound by kube-scheduler, which counts its sidecar, if the webhook supports no dry runs', async () => {
    const message = 'admission webhook "mesh" does not support dry run';
    onDryRun = () => Promise.reject(new KubeApiError('undecided', message));
    await startWith(withSidecar);
    await waitFor(world.clock, runs, 60_000);
    expect(world.pods).toMatchObject([
      { spec: { nodeName: 'node-1' }, status: { nominatedNodeName: 'node-1' } },
    ]);
  });

  test('keeps a Pod to which a webhook has added a sidecar', async () => {
    await startWith(withSidecar);
    await waitFor(world.clock, runs, 60_000);
    const metadata = { uid: world.pods[0]?.metadata.uid };
    await world.clock.advance(600_000);
    const containers = [{ name: 'web' }, { name: 'mesh' }];
    expect(world.pods).toMatchObject([{ metadata, spec: { containers } }]);
    expect(statusOf('web').revisions).toHaveLength(1);
  });

  test("waits for another controller's scheduling gate, and its job reports the gate", async () => {
    const gate = { name: 'queue.example.com/admission' };
    await startWith((pod) => ({
      ...pod,
      spec: { ...pod.spec, schedulingGates: [...(pod.spec.schedulingGates ?? []), gate] },
    }));
    const isReported = () => world.reportOf('web/web').includes(`its scheduling gate ${gate.name}`);
    await waitFor(world.clock, isReported, 60_000);
    await world.clock.advance(60_000);
    expect(world.pods.map(({ spec }) => spec.nodeName)).toEqual([undefined]);
    world.edit(PODS, `web/${world.pods[0]?.metadata.name}`, { schedulingGates: null });
    await waitFor(world.clock, runs, 60_000);
  });
});

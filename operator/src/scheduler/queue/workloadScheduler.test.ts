import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { agentId, frameworkId, rolePath } from '../../../../common/model/ids.ts';
import type { PlacementConstraint, Tier } from '../../../../common/model/job.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import type { PodPlacement } from '../../../../common/model/podPlacement.ts';
import { NODES, PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { POOLS, QUOTAS, ROLES } from '../../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { silentLog } from '../../../../test/support/frameworkHarness.ts';
import { Member } from '../../../../test/support/loopFakes.ts';
import { OperatorWorld, taskPod } from '../../../../test/support/operatorWorld.ts';
import { booksOf } from '../../../../test/support/shareBooks.ts';
import { testLoop } from '../../../../test/support/testLoop.ts';
import { USABLE_HOLD } from '../../../../test/support/usableHold.ts';
import { type RoomSearch, Rooms } from '../../allocator/rooms.ts';
import type { Hold } from '../../capacity/hold.ts';
import type { AllocationLoop } from '../../offers/allocationLoop.ts';
import { Matcher } from '../../placement/matcher.ts';
import { readPlacement } from '../../placement/podRules/placementOf.ts';
import { TaskIndex } from '../../placement/preemption/taskIndex.ts';
import { createLauncher } from '../../tasks/launcher.ts';
import type { LaunchFailure } from '../../tasks/launchFailure.ts';
import type { Demand, Workload } from '../workload.ts';
import { StartTimes } from './startTimes.ts';
import { WorkloadScheduler, type WorkloadSchedulerOptions } from './workloadScheduler.ts';

const SHOP = 'Batch/apps/shop';
const WEB = rolePath('web');
const FORBIDDEN: LaunchFailure = { reason: 'Forbidden', message: 'exceeded quota: pods' };

let clock: FakeClock;
let all: OperatorWorld;
let loop: AllocationLoop;
/** Cycles run only during `cycle()`. */
let mayAct: boolean;
/** While set, every launch fails with this. */
let failure: LaunchFailure | undefined;
/** While set, each launch waits until its entry is called. */
let replies: (() => void)[] | undefined;
let scheduler: WorkloadScheduler;
let workloads: Map<string, Workload>;
let rejected: string[];
let holds: Hold[];
let waits: number[];
let starts: StartTimes;

beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  all.node('node-1', { cpu: '4', memory: '400Gi' });
  [mayAct, failure, replies] = [false, undefined, undefined];
  loop = newLoop();
  loop.start();
  rejected = [];
  holds = [];
  waits = [];
  const metrics = { taskAssigned: (_: string, ms: number) => waits.push(ms), taskRunning() {} };
  starts = new StartTimes({ clock, metrics });
  workloads = new Map();
  scheduler = newScheduler();
});

afterEach(() => void jest.restoreAllMocks());

function newLoop(): AllocationLoop {
  const { world, kube } = all;
  const shared = {
    world,
    kube,
    clock,
    log: silentLog,
    signal: new AbortController().signal,
    epoch: () => 1,
  };
  const launcher = createLauncher({
    ...shared,
    whyOverLimit: () => undefined,
    observe: () => undefined,
    cached: () => undefined,
    retentionMs: 60_000,
    prepare: (pod) => new Promise((done) => (replies ? replies.push(() => done(pod)) : done(pod))),
  });
  return testLoop(all, clock, {
    launcher: {
      ...launcher,
      launch: (launch, done) =>
        failure ? done({ kind: 'failed', failure }) : launcher.launch(launch, done),
    },
    mayAct: () => mayAct,
    holds: () => holds,
    batchMs: 0,
    sliceMs: 0,
  });
}

const newScheduler = (more: Partial<WorkloadSchedulerOptions> = {}): WorkloadScheduler =>
  new WorkloadScheduler({
    loop,
    world: all.world,
    kube: all.kube,
    workloads: {
      get: (key) => workloads.get(key),
      version: 0,
      preempting: () => [],
      accumulating: () => [],
      keepingRoom: () => [],
    },
    clock,
    log: silentLog,
    starts,
    jobUse: { held: () => ({}), average: () => ({}) },
    shareTree: () => ({ total: {}, nodesOf: () => [] }),
    precedence: {
      world: all.world,
      clock,
      workloads: { get: (key) => workloads.get(key) },
      roles: () => [],
      books: () => booksOf(new TaskIndex(), [], []),
      frameworks: () => [],
      offers: () => [],
    },
    ...more,
  });

function setPending(key: string, pending: readonly Demand[]): void {
  const { name, namespace } = parseJobKey(key);
  workloads.set(key, {
    key,
    uid: key,
    object: { metadata: { name, namespace } },
    role: pending[0]?.task.group.role ?? WEB,
    tier: 'preemptible',
    priority: 0,
    pending,
    buildPod({ task: { instance, group } }) {
      const { spec, ...pod } = taskPod({
        job: name,
        role: group.role,
        instance,
        cpus: `${group.resources['cpus']}m`,
      });
      const { nodeName: _chosenLater, ...rest } = spec;
      return { ...pod, spec: rest };
    },
    requestReport: () => rejected.push(key),
    needs: () => true,
    records: { preemptions: [], preempted: [] },
    saveRecords: () => Promise.reject(new Error('placement stores no records')),
  });
  scheduler.sync(key);
}

interface Wish {
  readonly job?: string;
  readonly role?: string;
  readonly cpus?: number;
  readonly tier?: Tier;
  readonly priority?: number;
  readonly notBeforeMs?: number;
  readonly hash?: string;
  readonly placement?: PodPlacement;
  readonly constraints?: PlacementConstraint[];
}

const demand = (instance: number, wish: Wish = {}): Demand => {
  const job = wish.job ?? 'shop';
  return {
    task: {
      group: {
        jobKey: `Batch/apps/${job}`,
        jobUid: `uid-${job}`,
        role: rolePath(wish.role ?? 'web'),
        tier: wish.tier ?? 'preemptible',
        priority: wish.priority ?? 0,
        resources: { cpus: wish.cpus ?? 1000 },
        revocable: {},
        constraints: wish.constraints ?? [],
        ...(wish.placement && { placement: wish.placement }),
      },
      instance,
      generation: 0,
      podName: `${job}-${instance}-0`,
      sinceMs: 0,
    },
    notBeforeMs: wish.notBeforeMs,
    templateHash: wish.hash ?? 'hash-1',
  };
};

const cycle = async (): Promise<void> => {
  mayAct = true;
  loop.trigger();
  await clock.advance(1);
  mayAct = false;
};
/** Returns tasks that share one group. */
function equals(length: number, wish: Wish): Demand[] {
  const { group } = demand(0, wish).task;
  return Array.from({ length }, (_, at) => demand(at, wish)).map((each) => ({
    ...each,
    task: { ...each.task, group },
  }));
}
/** Returns a rule about the Pods of a job in the same zone. */
function zoneRule(kind: 'podAffinity' | 'podAntiAffinity', job: string): PodPlacement {
  const term = { topologyKey: 'zone', labelSelector: { matchLabels: { 'mezzo.dev/job': job } } };
  const affinity = { [kind]: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
  return readPlacement({ spec: { affinity } }, 'apps');
}
const setZone = (name: string, zone: string) =>
  all.api.patch(NODES, { name }, 'merge', { metadata: { labels: { zone } } });
const pods = (): string[] => [...all.api.all(PODS)].map((pod) => pod.metadata.name);
const waiting = (): string[] => scheduler.waiting().map((task) => task.podName);

describe('pending tasks', () => {
  test('creates Pods for placed tasks and removes them from the waiting list', async () => {
    setPending(SHOP, [demand(0), demand(1)]);
    expect(waiting()).toEqual(['shop-0-0', 'shop-1-0']);
    await cycle();
    expect(pods()).toEqual(['shop-0-0', 'shop-1-0']);
    expect(waiting()).toEqual([]);
  });
  test('measures the wait from when a task could start until its Pod exists', async () => {
    setPending(SHOP, [demand(0)]);
    await clock.advance(3_000);
    setPending(SHOP, [demand(0)]);
    await cycle();
    expect(waiting()).toEqual([]);
    expect(waits).toEqual([3_001]);
  });

  test('does not evaluate the cluster when no task is waiting', async () => {
    let reads = 0;
    scheduler = newScheduler({
      guarantees: () => {
        reads += 1;
        return undefined;
      },
    });
    setPending(SHOP, [demand(0, { notBeforeMs: clock.nowMs() + 30_000 })]);
    await cycle();
    expect(reads).toBe(0);
    await clock.advance(30_000);
    await cycle();
    expect(reads).toBe(1);
  });
  test('drops the tasks of a workload that no longer exists', () => {
    setPending(SHOP, [demand(0)]);
    workloads.delete(SHOP);
    scheduler.sync(SHOP);
    expect(waiting()).toEqual([]);
  });
  test('launches a task again if its Pod was deleted before the job saw it', async () => {
    setPending(SHOP, [demand(0)]);
    await cycle();
    expect(pods()).toEqual(['shop-0-0']);
    const [pod] = all.api.all(PODS);
    const { finalizers: _held, ...metadata } = pod?.metadata ?? { name: '' };
    all.api.update(PODS, { ...pod, metadata });
    all.api.delete(PODS, { name: 'shop-0-0', namespace: 'apps' }, { gracePeriodSeconds: 0 });
    scheduler.sync(SHOP);
    await cycle();
    expect(pods()).toEqual(['shop-0-0']);
  });
  test('tries a delayed task when its back-off expires', async () => {
    setPending(SHOP, [demand(0, { notBeforeMs: clock.nowMs() + 30_000 })]);
    await cycle();
    expect(pods()).toEqual([]);
    expect(waiting()).toEqual([]);
    mayAct = true;
    await clock.advance(30_000);
    expect(pods()).toEqual(['shop-0-0']);
  });
});

describe('launches in flight', () => {
  test('are not repeated, and count towards a MaxPerValue constraint', async () => {
    replies = [];
    const constraints = [{ attribute: 'hostname', operator: 'MaxPerValue' as const, limit: 1 }];
    for (const length of [1, 2]) {
      setPending(SHOP, equals(length, { constraints }));
      await cycle();
    }
    expect([replies.length, waiting()]).toEqual([1, ['shop-1-0']]);
  });
  test('stop at 500 until half of the Pods exist, except for a higher rank', async () => {
    replies = [];
    const answer = async (some: number) => {
      for (const reply of replies?.splice(0, some) ?? []) reply();
      await clock.settle();
      await cycle();
      return replies?.length;
    };
    setPending(SHOP, equals(600, { cpus: 1 }));
    expect(await answer(0)).toBe(500);
    // These tasks are only queued, so nothing needs to be preempted for them.
    expect(waiting()).toEqual([]);
    setPending('Batch/apps/vip', [demand(0, { job: 'vip', priority: 1 })]);
    expect([await answer(249), await answer(2)]).toEqual([252, 350]);
  });
  test('do not grow in a namespace in which they hang, until one succeeds', async () => {
    replies = [];
    setPending(SHOP, equals(600, { cpus: 1 }));
    await cycle();
    await clock.advance(2_000);
    await cycle();
    expect([replies.length, waiting()]).toEqual([500, []]);
    replies[0]?.();
    await clock.settle();
    await cycle();
    expect(replies).toHaveLength(501);
  });
  test('keep other jobs waiting for only two seconds if more than half of them are slow', async () => {
    replies = [];
    setPending(SHOP, equals(500, { cpus: 1 }));
    await cycle();
    await clock.advance(1_000);
    replies[0]?.();
    replies = undefined;
    setPending('Batch/apps/other', [demand(0, { job: 'other', role: 'other' })]);
    await clock.advance(1_000);
    await cycle();
    expect(pods()).toContain('other-0-0');
  });
});

describe('a task without room', () => {
  test('is tried for all its equals, and again only when it changes or a minute has passed', async () => {
    const place = jest.spyOn(Matcher.prototype, 'place');
    for (const length of [50, 50, 49]) {
      setPending(SHOP, equals(length, { cpus: 9000 }));
      await cycle();
    }
    expect(place).toHaveBeenCalledTimes(1);
    await clock.advance(60_000);
    await cycle();
    expect(place).toHaveBeenCalledTimes(2);
    setPending(SHOP, equals(49, { cpus: 3000 }));
    await cycle();
    expect(pods()).toEqual(['shop-0-0']);
  });
  test('reads the changed agents without room once for all tasks of its size', async () => {
    for (let at = 0; at < 20; at++)
      setPending(`Batch/apps/j${at}`, [demand(0, { job: `j${at}`, role: `r${at}`, cpus: 8000 })]);
    await cycle();
    const search = jest.spyOn(Rooms.prototype, 'search');
    for (let at = 0; at < 50; at++) all.node(`small-${at}`, { cpu: '1', memory: '4Gi' });
    all.node('wide', { cpu: '8', memory: '4Gi' });
    await cycle();
    const scans = search.mock.results.map(({ value }) => (value as RoomSearch).scanned);
    expect(pods()).toEqual(['j0-0-0']);
    expect(scans.reduce((sum, scanned) => sum + scanned)).toBeLessThan(200);
  });
  test('takes its turn only in the pool in which an agent has changed', async () => {
    const addNode = (name: string, model: string, cpu: string) => {
      all.node(name, { cpu, memory: '4Gi' });
      all.api.patch(NODES, { name }, 'merge', { metadata: { labels: { model } } });
    };
    all.make(POOLS, 'gpu', { byLabel: 'model' });
    for (const model of ['a', 'b']) addNode(model, model, '1');
    for (let at = 0; at < 20; at++)
      setPending(`Batch/apps/j${at}`, [demand(0, { job: `j${at}`, role: `r${at}`, cpus: 8000 })]);
    await cycle();
    const place = jest.spyOn(Matcher.prototype, 'place');
    addNode('wide', 'b', '8');
    await cycle();
    expect([pods(), place.mock.calls.length]).toEqual([['j0-0-0'], 20]);
  });
  test('does not keep a round from pausing when all agents change together', async () => {
    for (let at = 0; at < 100; at++) {
      const constraints = [{ attribute: `rack-${at}`, operator: 'Exists' as const }];
      setPending(`Batch/apps/job-${at}`, [demand(0, { job: `job-${at}`, constraints })]);
    }
    await cycle();
    const place = jest.spyOn(Matcher.prototype, 'place');
    for (let at = 2; at <= 200; at++) all.node(`node-${at}`, { cpu: '4', memory: '4Gi' });
    await cycle();
    // Each round has its own matcher.
    expect([place.mock.calls.length, new Set(place.mock.contexts).size]).toEqual([100, 3]);
  });
  test('does not starve later tasks if its like are woken for every cycle, and fill its rounds', async () => {
    // Each search counts as one of a large cluster.
    const { place } = Object.getOwnPropertyDescriptors(Matcher.prototype);
    jest.spyOn(Matcher.prototype, 'place').mockImplementation(function (this: Matcher, ...args) {
      if (args[1].among === undefined) this.scanned += 8_000;
      return (place.value as Matcher['place']).apply(this, args);
    });
    const wish = { priority: 1, placement: zoneRule('podAffinity', 'absent') };
    for (let at = 0; at < 110; at++)
      setPending(`Batch/apps/job-${at}`, [demand(0, { job: `job-${at}`, ...wish })]);
    setPending(SHOP, [demand(0)]);
    for (const zone of ['a', 'b', 'c']) {
      setZone('node-1', zone);
      await cycle();
    }
    expect(pods()).toEqual(['shop-0-0']);
  });
  test.each([
    { how: 'is deleted', pending: [], heirs: [] },
    { how: 'loses its hold to another', pending: undefined, heirs: ['Batch/apps/heir'] },
  ])('starts when a waiting job that kept it from the zone $how', async ({ pending, heirs }) => {
    all.node('small', { cpu: '500m', memory: '4Gi' });
    for (const name of ['node-1', 'small']) setZone(name, 'z');
    const room = { agent: agentId('small'), role: WEB, instance: 0, resources: { cpus: 500 } };
    const holdFor = (jobKey: string): Hold => ({ ...USABLE_HOLD, ...room, jobKey });
    const placement = zoneRule('podAntiAffinity', 'shop');
    holds = [holdFor('Batch/apps/vip')];
    setPending('Batch/apps/vip', [demand(0, { job: 'vip', cpus: 9000, placement })]);
    setPending(SHOP, [demand(0)]);
    for (let times = 0; times < 2; times++) await cycle();
    expect(pods()).toEqual([]);
    if (pending) setPending('Batch/apps/vip', pending);
    holds = heirs.map(holdFor);
    await cycle();
    expect(pods()).toEqual(['shop-0-0']);
  });
  test('does not use capacity that is held for another instance', async () => {
    holds = [
      {
        ...USABLE_HOLD,
        agent: 'node-1' as never,
        role: WEB,
        jobKey: 'Batch/apps/vip',
        instance: 0,
        resources: { cpus: 3500 },
      },
    ];
    setPending(SHOP, [demand(0)]);
    await cycle();
    expect(pods()).toEqual([]);
  });
});

describe('the order of tasks', () => {
  const countOf = (job: string) => pods().filter((name) => name.startsWith(job)).length;
  const queue = (job: string, length: number, wish: Wish) =>
    setPending(`Batch/apps/${job}`, equals(length, { job, ...wish }));

  test('a lower tier waits for a production job that needs several rounds', async () => {
    queue('prod', 200, { role: 'a', tier: 'production', cpus: 20 });
    queue('low', 200, { role: 'b', cpus: 20 });
    await cycle();
    expect([countOf('prod'), countOf('low')]).toEqual([200, 0]);
  });

  test('room that a Pod rule opens between two rounds goes to the higher priority', async () => {
    setZone('node-1', 'z');
    const wish = { cpus: 3000, placement: zoneRule('podAffinity', 'many') };
    queue('low', 1, wish);
    await cycle();
    queue('high', 1, { ...wish, priority: 2 });
    queue('many', 100, { cpus: 1, priority: 1 });
    for (let times = 0; times < 2; times++) await cycle();
    expect([countOf('high'), countOf('low')]).toEqual([1, 0]);
  });

  test('quota that is freed between two rounds goes to the higher priority', async () => {
    all.make(QUOTAS, 'web', { role: 'web', limits: { cpus: '0' } });
    queue('low', 1, {});
    await cycle();
    queue('high', 1, { priority: 1 });
    queue('many', 100, { role: 'other', cpus: 1 });
    const stop = all.world.pods.subscribe(() => {
      stop();
      all.api.patch(QUOTAS, { name: 'web' }, 'merge', { spec: { limits: { cpus: '1' } } });
    });
    for (let times = 0; times < 2; times++) await cycle();
    expect([countOf('high'), countOf('low')]).toEqual([1, 0]);
  });
});

describe('a Pod that the API server refuses', () => {
  const refuseOnce = async (): Promise<void> => {
    failure = FORBIDDEN;
    await cycle();
    failure = undefined;
  };
  test('is reported to its job and retried with growing back-off', async () => {
    setPending(SHOP, [demand(0)]);
    await refuseOnce();
    expect(rejected).toEqual([SHOP]);
    expect(scheduler.rejectionOf(SHOP)).toMatchObject({
      reason: 'PodForbidden',
      message: 'exceeded quota: pods',
    });
    expect(waiting()).toEqual([]);
    await clock.advance(2_000);
    expect(waiting()).toEqual(['shop-0-0']);
    await refuseOnce();
    await clock.advance(3_900);
    expect(waiting()).toEqual([]);
    await clock.advance(200);
    expect(waiting()).toEqual(['shop-0-0']);
  });
  test("is retried every ten seconds indefinitely, and the job's other tasks are retried once that Pod is accepted", async () => {
    setPending(SHOP, [demand(0, { cpus: 3000 }), demand(1, { cpus: 3000 })]);
    for (let attempt = 0; attempt < 12; attempt += 1) {
      for (const _task of waiting()) await refuseOnce();
      await clock.advance(10_000);
    }
    expect(waiting()).toEqual(['shop-0-0']);
    await cycle();
    expect(pods()).toEqual(['shop-0-0']);
    expect(waiting()).toEqual(['shop-1-0']);
  });
  test('is no longer reported once a retry succeeds', async () => {
    setPending(SHOP, [demand(0)]);
    await refuseOnce();
    await clock.advance(2_000);
    await cycle();
    expect(pods()).toEqual(['shop-0-0']);
    expect(waiting()).toEqual([]);
    expect(scheduler.rejectionOf(SHOP)).toBeUndefined();
  });
  test.each<[string, readonly Demand[]]>([
    ['the job no longer needs that instance', [demand(1)]],
    ['the job has no pending instances left', []],
    [
      'its template is corrected, and it is retried immediately',
      [demand(0, { hash: 'hash-2' }), demand(1)],
    ],
  ])('is no longer reported when %s', async (_why, next) => {
    setPending(SHOP, [demand(0)]);
    await refuseOnce();
    setPending(SHOP, next);
    expect(scheduler.rejectionOf(SHOP)).toBeUndefined();
    expect(waiting()).toEqual(next.map((entry) => entry.task.podName));
  });
  test('is placed by kube-scheduler if nodeName caused the refusal, and for a while later Pods in its namespace are too', async () => {
    const gates = (): readonly number[] =>
      ([...all.api.all(PODS)] as Pod[]).map(({ spec }) => spec.schedulingGates?.length ?? 0);
    setPending(SHOP, [demand(0)]);
    failure = { ...FORBIDDEN, isForNode: true };
    await cycle();
    failure = undefined;
    await clock.advance(2_000);
    await cycle();
    setPending(SHOP, [demand(1)]);
    await cycle();
    expect(gates()).toEqual([1, 1]);
    await clock.advance(10 * 60_000);
    setPending(SHOP, [demand(2)]);
    await cycle();
    expect(gates()).toEqual([1, 1, 0]);
  });
  test('does not delay other jobs', async () => {
    setPending(SHOP, [demand(0)]);
    await refuseOnce();
    setPending('Batch/apps/other', [demand(0, { job: 'other' })]);
    await cycle();
    expect(pods()).toEqual(['other-0-0']);
    expect(scheduler.rejectionOf('Batch/apps/other')).toBeUndefined();
  });
});

describe('beside an external framework', () => {
  const id = frameworkId('f');
  const capabilities = { revocable: false, gpu: false };
  const join = (): Member => {
    const member = new Member();
    loop.scheduling.register(
      { id, roles: [rolePath('batch')], suppressedRoles: [], capabilities },
      member,
    );
    return member;
  };
  const decline = () =>
    loop.scheduling.decline(
      id,
      loop.state.offers().map((offer) => offer.id),
      60_000,
    );

  test.each([
    { weight: 1, guarantees: {}, tasks: 16 },
    { weight: 3, guarantees: {}, tasks: 24 },
    { weight: 1, guarantees: { cpus: '28' }, tasks: 28 },
  ])(
    'a role with weight $weight and guarantees $guarantees gets $tasks of 32 CPUs',
    async ({ weight, guarantees, tasks }) => {
      for (let at = 2; at <= 8; at++) all.node(`node-${at}`, { cpu: '4', memory: '400Gi' });
      all.make(ROLES, 'web', { path: 'web', weight });
      all.make(QUOTAS, 'web', { role: 'web', guarantees });
      const { offers } = join();
      setPending(SHOP, equals(40, {}));
      await cycle();
      const offered = offers.reduce((sum, { resources }) => sum + (resources['cpus'] ?? 0), 0);
      expect([pods().length, offered / 1000]).toEqual([tasks, 32 - tasks]);
    },
  );

  test('a sleeping task gets the room that is rescinded for the new weight of its role', async () => {
    const { offers } = join();
    all.pod(taskPod({ job: 'old' }));
    all.pod(taskPod({ job: 'rival', role: 'batch', cpus: '500m' }));
    setPending(SHOP, [demand(0)]);
    for (let times = 0; times < 2; times++) await cycle();
    expect([offers.length, waiting()]).toEqual([1, ['shop-0-0']]);
    all.make(ROLES, 'web', { path: 'web', weight: 10 });
    for (let times = 0; times < 2; times++) await cycle();
    expect(waiting()).toEqual([]);
  });

  test('a task waits for the answer of a framework with a lower share', async () => {
    all.pod(taskPod({ job: 'old' }));
    const { offers } = join();
    setPending(SHOP, [demand(0)]);
    await cycle();
    expect([offers.length, waiting()]).toEqual([1, ['shop-0-0']]);
    decline();
    await cycle();
    expect(waiting()).toEqual([]);
  });

  test.each([
    { answer: decline, agent: 'node-1' },
    { answer: () => undefined, agent: 'gpu' },
  ])(
    'a task keeps off a GPU for two seconds while another agent is on offer, and gets $agent',
    async ({ answer, agent }) => {
      all.node('gpu', { cpu: '4', memory: '4Gi', 'nvidia.com/gpu': '1' });
      join();
      await cycle();
      mayAct = true;
      setPending(SHOP, [demand(0)]);
      await clock.advance(1_500);
      answer();
      await clock.advance(600);
      expect([...all.api.all(PODS)]).toMatchObject([{ spec: { nodeName: agent } }]);
    },
  );
});

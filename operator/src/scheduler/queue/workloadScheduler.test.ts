import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { JOBS_FRAMEWORK, rolePath } from '../../../../common/model/ids.ts';
import type { PlacementConstraint } from '../../../../common/model/job.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import type { Toleration } from '../../../../common/model/taints.ts';
import type { KubeApi } from '../../../../common/ports/kubeApi.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { silentLog } from '../../../../test/support/frameworkHarness.ts';
import { HandScheduling } from '../../../../test/support/handScheduling.ts';
import { OperatorWorld, taskPod } from '../../../../test/support/operatorWorld.ts';
import { USABLE_HOLD } from '../../../../test/support/usableHold.ts';
import type { Hold } from '../../capacity/hold.ts';
import { readPlacement } from '../../placement/podRules/placementOf.ts';
import type { LaunchFailure } from '../../tasks/launchFailure.ts';
import type { Demand, Workload } from '../workload.ts';
import { StartTimes } from './startTimes.ts';
import {
  createWorkloadScheduler,
  type WorkloadScheduler,
  type WorkloadSchedulerOptions,
} from './workloadScheduler.ts';

const SHOP = 'Batch/apps/shop';
const WEB = rolePath('web');
const SIZE = { cpus: 4000, mem: 2 ** 32 };
const FORBIDDEN: LaunchFailure = { reason: 'Forbidden', message: 'exceeded quota: pods' };

let clock: FakeClock;
let all: OperatorWorld;
let scheduling: HandScheduling;
let scheduler: WorkloadScheduler;
let workloads: Map<string, Workload>;
let rejected: string[];
let holds: Hold[];
let waits: number[];
let starts: StartTimes;

beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  for (const name of ['node-1', 'node-2']) all.node(name, { cpu: '4', memory: '4Gi' });
  scheduling = new HandScheduling(all.kube, all.world);
  rejected = [];
  holds = [];
  waits = [];
  const metrics = { taskAssigned: (_: string, ms: number) => waits.push(ms), taskRunning() {} };
  starts = new StartTimes({ clock, metrics });
  workloads = new Map();
  scheduler = newScheduler();
});

const newScheduler = (more: Partial<WorkloadSchedulerOptions> = {}): WorkloadScheduler =>
  createWorkloadScheduler({
    scheduling,
    world: all.world,
    kube: all.kube,
    workloads: {
      get: (key) => workloads.get(key),
      version: 0,
      preempting: () => [],
      gathering: () => [],
    },
    clock,
    log: silentLog,
    starts,
    holds: () => holds,
    agents: () => [],
    isOffering: () => false,
    jobUse: { held: () => ({}), average: () => ({}) },
    shareTree: () => ({ total: {}, nodesOf: () => [] }),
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
    buildPod({ task: { instance } }) {
      const { spec, ...pod } = taskPod({ job: name, instance });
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
  readonly notBeforeMs?: number;
  readonly hash?: string;
  readonly tolerations?: readonly Toleration[];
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
        tier: 'preemptible',
        priority: 0,
        resources: { cpus: wish.cpus ?? 1000 },
        revocable: {},
        constraints: wish.constraints ?? [],
        ...(wish.tolerations === undefined
          ? {}
          : { placement: readPlacement({ spec: { tolerations: wish.tolerations } }, 'apps') }),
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

const offer = async (role = WEB): Promise<void> => {
  scheduling.offer(JOBS_FRAMEWORK, { role, resources: SIZE });
  await clock.settle();
};
const pods = (): string[] => [...all.api.all(PODS)].map((pod) => pod.metadata.name);
const waiting = (): string[] => scheduler.waiting().map((task) => task.podName);
const count = (text: string): number =>
  scheduling.log.filter((line) => line.startsWith(text)).length;

describe('pending tasks', () => {
  test('registers the framework with the first role and asks for offers', () => {
    setPending(SHOP, [demand(0)]);
    expect(scheduling.registrationOf(JOBS_FRAMEWORK)?.roles).toEqual(['web']);
    expect(scheduling.log.at(-1)).toBe('revive mezzo-jobs [web]');
  });
  test('creates Pods for placed tasks and removes them from the waiting list', async () => {
    setPending(SHOP, [demand(0), demand(1)]);
    expect(waiting()).toEqual(['shop-0-0', 'shop-1-0']);
    await offer();
    expect(pods()).toEqual(['shop-0-0', 'shop-1-0']);
    expect(waiting()).toEqual([]);
  });
  test('measures the wait from when a task could start until its Pod exists', async () => {
    setPending(SHOP, [demand(0)]);
    await clock.advance(3_000);
    setPending(SHOP, [demand(0)]);
    await offer();
    expect(waiting()).toEqual([]);
    expect(waits).toEqual([3_000]);
  });
  test('refuses an offer only briefly if it is large enough for one of the tasks', async () => {
    const constraints: PlacementConstraint[] = [{ attribute: 'zone', operator: 'Exists' }];
    setPending('Batch/apps/shop', [demand(0, { cpus: 9000 }), demand(1, { constraints })]);
    await offer();
    expect(scheduling.log.at(-1)).toBe('decline 1-1 5000');
  });

  test('asks for offers again when a task shrinks without a new template', () => {
    setPending('Batch/apps/shop', [demand(0, { cpus: 9000 })]);
    const calls = scheduling.log.length;
    setPending('Batch/apps/shop', [demand(0, { cpus: 9000 })]);
    expect(scheduling.log.slice(calls)).toEqual([]);
    setPending('Batch/apps/shop', [demand(0, { cpus: 1000 })]);
    expect(scheduling.log.slice(calls)).toEqual([expect.stringContaining('revive')]);
  });

  test('declines offers that are too small in one call, with a long filter', async () => {
    setPending(SHOP, [demand(0, { cpus: 9000 })]);
    for (const agent of ['node-1', 'node-2'])
      scheduling.offer(JOBS_FRAMEWORK, { agent, resources: SIZE });
    await clock.settle();
    expect(pods()).toEqual([]);
    expect(scheduling.log.at(-1)).toBe('decline 1-1,1-2 600000');
  });
  test('does not evaluate the cluster when no task is waiting', async () => {
    let reads = 0;
    scheduler = newScheduler({
      kept: () => {
        reads += 1;
        return undefined;
      },
    });
    setPending(SHOP, [demand(0, { notBeforeMs: clock.nowMs() + 30_000 })]);
    await offer();
    expect([reads, scheduling.log.at(-1)]).toEqual([0, 'decline 1-1 5000']);
    await clock.advance(30_000);
    await offer();
    expect(reads).toBe(1);
  });
  test('revives offers when the demand changes, but not when the same demand is submitted again', () => {
    setPending(SHOP, [demand(0)]);
    setPending(SHOP, [demand(0)]);
    expect(count('revive')).toBe(1);
    setPending(SHOP, [demand(0), demand(1)]);
    expect(count('revive')).toBe(2);
    setPending(SHOP, [demand(0), demand(1, { hash: 'hash-2' })]);
    expect(count('revive')).toBe(3);
  });
  test('does not revive offers when the demand shrinks', () => {
    setPending(SHOP, [demand(0), demand(1)]);
    setPending(SHOP, [demand(1)]);
    setPending(SHOP, []);
    expect(count('revive')).toBe(1);
  });
  test('drops the tasks of a workload that no longer exists', () => {
    setPending(SHOP, [demand(0)]);
    workloads.delete(SHOP);
    scheduler.sync(SHOP);
    expect(waiting()).toEqual([]);
  });
  test('suppresses offers for a role with no pending tasks after an offer goes unused', async () => {
    setPending(SHOP, [demand(0)]);
    setPending('Batch/apps/batch', [demand(0, { job: 'batch', role: 'batch', cpus: 9000 })]);
    setPending(SHOP, []);
    await offer();
    expect(scheduling.log).toContain('suppress mezzo-jobs [web]');
  });
  test('does not launch a task twice while its Pod is being created', async () => {
    const never = new Promise<never>(() => undefined);
    const slow = new HandScheduling({ ...all.kube, create: () => never }, all.world);
    scheduler = newScheduler({ scheduling: slow });
    setPending(SHOP, [demand(0)]);
    for (let round = 0; round < 2; round += 1) {
      slow.offer(JOBS_FRAMEWORK, { resources: SIZE });
      await clock.settle();
    }
    expect(slow.log.filter((line) => line.startsWith('accept'))).toHaveLength(1);
    expect(scheduler.waiting()).toEqual([]);
  });
  test('launches a large demand in batches, starting the next batch when half of the Pods exist', async () => {
    const replies: (() => void)[] = [];
    const create = (...asked: Parameters<KubeApi['create']>): Promise<never> =>
      new Promise((done) => replies.push(() => done(all.kube.create(...asked) as never)));
    const slow = new HandScheduling({ ...all.kube, create }, all.world);
    scheduler = newScheduler({ scheduling: slow });
    const revives = (): number => slow.log.filter((line) => line.startsWith('revive')).length;
    const answer = async (some: number): Promise<void> => {
      for (const reply of replies.splice(0, some)) reply();
      await clock.settle();
    };
    setPending(
      SHOP,
      Array.from({ length: 600 }, (_, instance) => demand(instance, { cpus: 1 })),
    );
    slow.offer(JOBS_FRAMEWORK, { resources: SIZE });
    await clock.settle();
    expect(replies).toHaveLength(500);
    // These tasks are only queued, so nothing needs to be preempted for them.
    expect(scheduler.waiting()).toEqual([]);
    await answer(249);
    expect(revives()).toBe(1);
    await answer(1);
    expect(revives()).toBe(2);
    slow.offer(JOBS_FRAMEWORK, { resources: SIZE });
    await clock.settle();
    expect(replies).toHaveLength(350);
  });
  test('a task counts towards a MaxPerValue constraint while its Pod is being created', async () => {
    const never = new Promise<never>(() => undefined);
    const slow = new HandScheduling({ ...all.kube, create: () => never }, all.world);
    scheduler = newScheduler({ scheduling: slow });
    const constraints = [{ attribute: 'hostname', operator: 'MaxPerValue' as const, limit: 1 }];
    setPending(SHOP, [demand(0, { constraints }), demand(1, { constraints })]);
    for (const agent of ['node-1', 'node-1', 'node-2']) {
      slow.offer(JOBS_FRAMEWORK, { agent, resources: SIZE });
      await clock.settle();
    }
    expect(slow.log.filter((line) => /^(accept|decline)/.test(line))).toEqual([
      expect.stringContaining('accept 1-1'),
      expect.stringContaining('decline 1-2'),
      expect.stringContaining('accept 1-3'),
    ]);
  });
  test('launches a task again if its Pod was deleted before the job saw it', async () => {
    setPending(SHOP, [demand(0)]);
    await offer();
    expect(pods()).toEqual(['shop-0-0']);
    const [pod] = all.api.all(PODS);
    const { finalizers: _held, ...metadata } = pod?.metadata ?? { name: '' };
    all.api.update(PODS, { ...pod, metadata });
    all.api.delete(PODS, { name: 'shop-0-0', namespace: 'apps' }, { gracePeriodSeconds: 0 });
    setPending(SHOP, [demand(0)]);
    expect(waiting()).toEqual(['shop-0-0']);
  });
  test('revives offers when the back-off of a delayed task expires', async () => {
    setPending(SHOP, [demand(0, { notBeforeMs: clock.nowMs() + 30_000 })]);
    await offer();
    expect(pods()).toEqual([]);
    expect(waiting()).toEqual([]);
    const revives = count('revive');
    await clock.advance(30_000);
    expect(count('revive')).toBe(revives + 1);
    expect(waiting()).toEqual(['shop-0-0']);
  });
});

describe('offers', () => {
  test('does not answer an offer that has already been rescinded', async () => {
    setPending(SHOP, [demand(0)]);
    const { id } = scheduling.offer(JOBS_FRAMEWORK, { resources: SIZE });
    scheduling.rescind(id);
    await clock.settle();
    expect(count('accept')).toBe(0);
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
    await offer();
    expect(pods()).toEqual([]);
  });
  test('reads only one task of a job that is too large for them', async () => {
    setPending(
      SHOP,
      Array.from({ length: 50 }, (_, at) => demand(at, { cpus: 8000 })),
    );
    const reads = jest.spyOn(all.world.pods, 'get');
    await offer();
    expect(reads).toHaveBeenCalledTimes(1);
  });
  test('are not requested for choice in a large cluster while every task has a hold', () => {
    for (let at = 3; at <= 101; at += 1) all.node(`node-${at}`, { cpu: '4' });
    holds = [
      {
        ...USABLE_HOLD,
        agent: 'node-1' as never,
        role: WEB,
        jobKey: SHOP,
        instance: 0,
        resources: SIZE,
      },
    ];
    const register = jest.spyOn(scheduling, 'register');
    const requested = [[demand(0)], [demand(0), demand(1)]].map((pending) => {
      setPending(SHOP, pending);
      return register.mock.lastCall?.[1].demands?.().get(WEB)?.only?.samples[0]?.count;
    });
    expect(requested).toEqual([1, 102]);
  });
  test('nudge() revives offers for a role only if the role is registered', () => {
    setPending(SHOP, [demand(0)]);
    const before = count('revive');
    scheduler.nudge(WEB);
    scheduler.nudge(rolePath('nowhere'));
    expect(count('revive')).toBe(before + 1);
  });
});

test('requests tainted agents only while a pending job tolerates their taints', () => {
  const AI = 'Batch/apps/ai';
  const gpu: Toleration = { key: 'gpu', operator: 'Exists' };
  const tolerated = () => scheduling.tolerations.get(JOBS_FRAMEWORK) ?? [];
  setPending(SHOP, [demand(0)]);
  expect(tolerated()).toEqual([]);
  setPending(
    AI,
    [0, 1].map((at) => demand(at, { job: 'ai', tolerations: [gpu] })),
  );
  expect(tolerated()).toEqual([{ ...gpu, role: 'web' }]);
  // A new role makes the framework register again.
  setPending('Batch/apps/db', [demand(0, { job: 'db', role: 'db' })]);
  expect(tolerated()).toEqual([{ ...gpu, role: 'web' }]);
  setPending(AI, []);
  expect(tolerated()).toEqual([]);
});

describe('a Pod that the API server refuses', () => {
  const refuseOnce = async (): Promise<void> => {
    scheduling.failNext = FORBIDDEN;
    await offer();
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
    await offer();
    expect(pods()).toEqual(['shop-0-0']);
    expect(waiting()).toEqual(['shop-1-0']);
  });
  test('is no longer reported once a retry succeeds', async () => {
    setPending(SHOP, [demand(0)]);
    await refuseOnce();
    await clock.advance(2_000);
    await offer();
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
    scheduling.failNext = { ...FORBIDDEN, isForNode: true };
    await offer();
    await clock.advance(2_000);
    await offer();
    setPending(SHOP, [demand(1)]);
    await offer();
    expect(gates()).toEqual([1, 1]);
    await clock.advance(10 * 60_000);
    setPending(SHOP, [demand(2)]);
    await offer();
    expect(gates()).toEqual([1, 1, 0]);
  });
  test('does not delay other jobs', async () => {
    setPending(SHOP, [demand(0)]);
    await refuseOnce();
    setPending('Batch/apps/other', [demand(0, { job: 'other' })]);
    await offer();
    expect(pods()).toEqual(['other-0-0']);
    expect(scheduler.rejectionOf('Batch/apps/other')).toBeUndefined();
  });
});

test('a delayed request for offers leaves out a role that has no tasks any more', async () => {
  setPending(SHOP, [demand(0, { cpus: 9000 })]);
  for (let made = 0; made < 200; made += 1) await offer();
  for (const job of ['brief', 'lasting'])
    setPending(`Batch/apps/${job}`, [demand(0, { job, role: job })]);
  setPending('Batch/apps/brief', []);
  await clock.advance(100);
  expect(scheduling.log.at(-1)).toBe('revive mezzo-jobs [lasting]');
});

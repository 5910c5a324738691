import { beforeEach, describe, expect, test } from '@jest/globals';
import type { KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';
import { NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import {
  ADHOC_JOBS,
  AGENTS,
  CRON_JOBS,
  MAINTENANCE_WINDOWS,
  QUOTAS,
  RESERVATIONS,
  ROLES,
  SERVICE_JOBS,
} from '../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../test/support/controllers.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { ended, OperatorWorld, RUNNING, taskPod } from '../../../test/support/operatorWorld.ts';
import { triggerOnChanges } from '../capacity/changes.ts';

const JOB = { role: 'web', template: { image: 'app:1', resources: { cpus: '1' } } };

let all: OperatorWorld;
let asked: string[];
let triggers: number;
let stop: () => void;
let operator: ControllersByHand;

beforeEach(() => {
  const clock = new FakeClock();
  all = new OperatorWorld(clock);
  operator = new ControllersByHand(all, clock);
  triggers = 0;
  stop = () => undefined;
});

function listen(): void {
  const watches = operator.watch();
  const stopTriggers = triggerOnChanges(all.world, () => {
    triggers += 1;
  });
  asked = watches.keys;
  stop = () => {
    watches.stop();
    stopTriggers();
  };
}
/** Returns the keys that a change enqueues, excluding keys from earlier changes. */
function after(change: () => unknown): string[] {
  listen();
  asked.length = 0;
  triggers = 0;
  change();
  return asked.toSorted();
}
const statusOf = (ref: ResourceRef, object: KubeObject, status: object): KubeObject =>
  all.api.update(ref, { ...object, status } as KubeObject, { subresource: 'status' });
const specOf = (ref: ResourceRef, object: KubeObject, spec: object): KubeObject =>
  all.api.update(ref, { ...object, spec } as KubeObject);

describe('the objects that a new leader finds', () => {
  test('are all enqueued immediately, including orphaned Pods', () => {
    all.make(SERVICE_JOBS, 'shop', JOB);
    all.make(ROLES, 'web', { path: 'web' });
    all.node('node-1', { cpu: '4' });
    all.pod(taskPod({ job: 'gone', kind: 'AdhocJob' }));
    listen();
    expect(asked).toEqual(
      expect.arrayContaining([
        'serviceJob apps/shop',
        'role web',
        'agent node-1',
        'adhocJob apps/gone',
      ]),
    );
    expect(triggers).toBeGreaterThan(0);
  });
});

describe('work enqueued by a change', () => {
  test("a Pod change enqueues the Pod's job and an allocation cycle", () => {
    const pod = all.pod(taskPod({ job: 'shop' }));
    expect(after(() => all.report(pod.metadata.name, RUNNING))).toEqual(['serviceJob apps/shop']);
    expect(triggers).toBe(1);
  });
  test('a Pod of a deleted job enqueues no job while the Pod is only waiting for its kubelet', () => {
    const free = all.pod(taskPod({ job: 'gone', status: RUNNING, metadata: { finalizers: [] } }));
    const held = all.pod(taskPod({ job: 'gone', instance: 1, status: RUNNING }));
    const remove = ({ metadata: { name } }: KubeObject, gracePeriodSeconds?: number): void =>
      all.api.delete(
        PODS,
        { name, namespace: 'apps' },
        gracePeriodSeconds === undefined ? {} : { gracePeriodSeconds },
      );
    const changes = [
      () => remove(held),
      () => remove(free),
      () => all.report(free.metadata.name, ended(143)),
      () => remove(free, 0),
    ];
    const keys = changes.map((change) => {
      stop();
      return after(change);
    });
    expect(keys).toEqual([['serviceJob apps/gone'], [], [], []]);
    expect(triggers).toBe(1);
  });
  test('deleting a Pod after its task ended enqueues the task-end recorder', () => {
    const pod = all.pod(taskPod({ status: ended(0) }));
    const remove = () => all.api.delete(PODS, { name: pod.metadata.name, namespace: 'apps' });
    expect(after(remove)).toEqual(['serviceJob apps/shop', 'taskEnd apps/shop-0-0']);
  });
  test('a change to a Pod that does not belong to Mezzo enqueues only an allocation cycle', () => {
    const change = () =>
      all.pod({
        metadata: { name: 'dns', namespace: 'kube-system' },
        spec: { containers: [{ name: 'c', image: 'x' }] },
      });
    expect(after(change)).toEqual([]);
    expect(triggers).toBe(1);
  });
  test("a node change enqueues the node's agent", () => {
    const node = all.node('node-1', { cpu: '4' });
    expect(
      after(() => all.api.update(NODES, { ...node, spec: { unschedulable: true } } as KubeObject)),
    ).toEqual(['agent node-1']);
    expect(triggers).toBe(1);
  });
  test("a change to a CronJob's run enqueues the CronJob", () => {
    const run = all.api.create(ADHOC_JOBS, {
      metadata: { name: 'tick-1', namespace: 'apps', labels: { 'mezzo.dev/cron-job': 'tick' } },
      spec: JOB,
    } as KubeObject);
    expect(after(() => statusOf(ADHOC_JOBS, run, { result: 'Succeeded' }))).toEqual([
      'adhocJob apps/tick-1',
      'cronJob apps/tick',
    ]);
  });
  test('the preemption controller is enqueued while the job has an open preemption', () => {
    const job = all.make(SERVICE_JOBS, 'vip', JOB);
    const record = {
      id: 'r',
      phase: 'Intended',
      preemptor: 'x',
      instance: 0,
      rule: 'r',
      agent: 'n',
      victims: [],
      resources: {},
      graceDeadline: '2026-01-01T00:00:00Z',
      startedAt: '2026-01-01T00:00:00Z',
    };
    expect(after(() => statusOf(SERVICE_JOBS, job, { preemptions: [record] }))).toEqual([
      'preemption ServiceJob/apps/vip',
      'serviceJob apps/vip',
    ]);
  });
  test('a change to a role or a quota enqueues every job', () => {
    all.make(SERVICE_JOBS, 'shop', JOB);
    all.make(ADHOC_JOBS, 'crunch', JOB);
    const role = all.make(ROLES, 'web', { path: 'web' });
    const jobs = ['adhocJob apps/crunch', 'pastUse decide', 'role web', 'serviceJob apps/shop'];
    expect(after(() => specOf(ROLES, role, { path: 'web', weight: 5 }))).toEqual(jobs);
    stop();
    expect(after(() => all.make(QUOTAS, 'web', { role: 'web', limits: { cpus: '1' } }))).toEqual([
      'adhocJob apps/crunch',
      'quota web',
      'serviceJob apps/shop',
    ]);
  });
  test("a change to a quota's effective amounts enqueues every job", () => {
    all.make(SERVICE_JOBS, 'shop', JOB);
    const quota = all.make(QUOTAS, 'web', { role: 'web', limits: { cpus: '2' } });
    const status = (cpus: string, consumed: string) => ({
      inEffect: { generation: 1, limits: { cpus } },
      consumed: { cpus: consumed },
    });
    const verdict = statusOf(QUOTAS, quota, status('20m', '0'));
    let taken = verdict;
    expect(
      after(() => {
        taken = statusOf(QUOTAS, verdict, status('2', '0'));
      }),
    ).toEqual(['serviceJob apps/shop']);
    stop();
    expect(after(() => statusOf(QUOTAS, taken, status('2', '1')))).toEqual([]);
  });
  test('the service jobs on an agent are enqueued when a maintenance window starts or stops draining the agent', () => {
    all.pod(taskPod({ job: 'shop', agent: 'node-1' }));
    all.pod(taskPod({ job: 'batch', kind: 'AdhocJob', agent: 'node-1' }));
    all.pod(taskPod({ job: 'blog', agent: 'node-2' }));
    const spec = {
      agents: ['node-1', 'node-2'],
      start: '2026-01-01T00:00:00Z',
      durationSeconds: 60,
      mode: 'Drain',
    };
    let made = all.make(MAINTENANCE_WINDOWS, 'w', spec);
    const turn = (first: string, tasksLeft: number): string[] =>
      after(() => {
        const agents = [
          { name: 'node-1', state: first, tasksLeft },
          { name: 'node-2', state: 'Frozen', tasksLeft: 1 },
        ];
        made = statusOf(MAINTENANCE_WINDOWS, made, { phase: 'Active', agents });
        stop();
      });
    expect(turn('Draining', 2)).toEqual(['maintenance w', 'serviceJob apps/shop']);
    expect(turn('Draining', 1)).toEqual(['maintenance w']);
    expect(turn('Drained', 0)).toEqual(['maintenance w', 'serviceJob apps/shop']);
  });
  test("a change to an object of any other kind enqueues that kind's controller", () => {
    const spec = { role: 'ops', agent: 'a', resources: { cpus: '1' } };
    expect(after(() => all.make(RESERVATIONS, 'kept', spec))).toEqual(['reservation *']);
    stop();
    const cron = { schedule: '@daily', jobTemplate: { spec: JOB } };
    expect(after(() => all.make(CRON_JOBS, 'tick', cron))).toEqual(['cronJob apps/tick']);
  });
});

describe("the operator's own status updates enqueue nothing", () => {
  test('for a role: no role reconcile, allocation cycle or job reconcile', () => {
    all.make(SERVICE_JOBS, 'shop', JOB);
    const role = all.make(ROLES, 'web', { path: 'web' });
    expect(after(() => statusOf(ROLES, role, { tasks: 4 }))).toEqual([]);
    expect(triggers).toBe(0);
  });
  test('for a job, unless a field that decisions depend on has changed', () => {
    const counts = { desired: 2, running: 1 };
    let job = statusOf(SERVICE_JOBS, all.make(SERVICE_JOBS, 'shop', JOB), { counts });
    const write = (status: object) => (): void => {
      job = statusOf(SERVICE_JOBS, job, status);
    };
    expect(after(write({ counts: { ...counts, running: 2 } }))).toEqual([]);
    stop();
    const scaled = write({ counts: { ...counts, desired: 3 } });
    expect(after(scaled)).toEqual(['serviceJob apps/shop']);
    stop();
    expect(after(() => specOf(SERVICE_JOBS, job, { ...JOB, instances: 3 }))).toEqual([
      'serviceJob apps/shop',
    ]);
  });
  test('for an agent, unless its revocable estimate has changed', () => {
    const agent = all.make(AGENTS, 'node-1', {});
    let changed = agent;
    const figures = (): void => {
      changed = statusOf(AGENTS, agent, { tasks: 4 });
    };
    expect(after(figures)).toEqual([]);
    expect(triggers).toBe(0);
    stop();
    const revocable = { cpuMillis: 500, memoryBytes: 0, observedAt: '2026-01-01T00:00:00Z' };
    expect(after(() => statusOf(AGENTS, changed, { tasks: 4, revocable }))).toEqual([
      'agent node-1',
    ]);
    expect(triggers).toBe(1);
  });
});

test('enqueues nothing after the watches are stopped', () => {
  listen();
  stop();
  asked.length = 0;
  all.make(SERVICE_JOBS, 'shop', JOB);
  expect(asked).toEqual([]);
});

test('the queues keep the names that metrics and dashboards use', () => {
  expect(operator.set.controllers.map(({ name }) => name).toSorted()).toEqual([
    'adhocJob',
    'agent',
    'allowance',
    'cronJob',
    'daemons',
    'guestSizing',
    'interruptedEviction',
    'jobDeadline',
    'jobInstances',
    'keptPods',
    'maintenance',
    'notice',
    'pastUse',
    'podSet',
    'pool',
    'preemption',
    'quota',
    'reservation',
    'retries',
    'role',
    'runLimit',
    'schedulerVictim',
    'serviceJob',
    'serviceJobUpdate',
    'stage',
    'standIn',
    'takeBack',
    'taskEnd',
    'taskSize',
    'unheeded',
    'unplaced',
    'volume',
  ]);
});

import { describe, expect, test } from '@jest/globals';
import { ANNOTATION, TASK_FINALIZER } from '../../../../common/model/labels.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { NOW_MS, serviceFactsOf } from '../../../../test/support/jobFacts.ts';
import {
  ended,
  PULL_FAILS,
  RUNNING,
  type TaskShape,
} from '../../../../test/support/operatorWorld.ts';
import { anyCause } from '../../../../test/support/waits.ts';
import { decideServiceJob } from './decideServiceJob.ts';
import type { ServiceJobFacts } from './types.ts';

type Spec = ServiceJobFacts['spec'];
type Status = ServiceJobFacts['status'];

const SPEC: Spec = {
  role: 'web',
  instances: 2,
  template: { image: 'app:1', resources: { cpus: '1' } },
};

const facts = (
  tasks: readonly TaskShape[],
  more: Partial<ServiceJobFacts> & { readonly change?: Partial<Spec> } = {},
): ServiceJobFacts => {
  const { change, ...rest } = more;
  return serviceFactsOf({ ...SPEC, ...change }, more.status ?? {}, tasks, rest);
};
const running = (instance: number, more: TaskShape = {}): TaskShape => ({
  instance,
  status: RUNNING,
  ...more,
});
const secondsAgo = (seconds: number): string => isoTime(NOW_MS - seconds * 1000);
const HELD = { deletionTimestamp: secondsAgo(1), finalizers: [TASK_FINALIZER, 'x.io/y'] };

interface Row {
  readonly sentence: string;
  readonly facts: ServiceJobFacts;
  readonly status: 'True' | 'False';
  readonly reason: string;
  readonly message: string;
}

const CONDITIONS: readonly Row[] = [
  {
    sentence: 'all instances run',
    facts: facts([running(0), running(1)]),
    status: 'True',
    reason: 'AllInstancesRunning',
    message: '2 of 2 instances run',
  },
  {
    sentence: 'scaled to nothing, nothing is missing',
    facts: facts([], { change: { instances: 0 } }),
    status: 'True',
    reason: 'AllInstancesRunning',
    message: '0 of 0 instances run',
  },
  {
    sentence: 'an instance waits, and the report says why',
    facts: facts([running(0)], {
      pendingReport: { fits: false, causes: [anyCause('all nodes are full')], heldBack: [] },
    }),
    status: 'False',
    reason: 'InstancesPending',
    message: '1 of 2 instances run, 1 waits: all nodes are full',
  },
  {
    sentence: 'a Pod exists and its container does not run yet',
    facts: facts([running(0), { instance: 1 }]),
    status: 'False',
    reason: 'InstancesStarting',
    message:
      '1 of 2 instances run, 1 not ready; instance 1 on node-1: Assigned: placed on the node, not started yet',
  },
  {
    sentence: 'an image that cannot be pulled is named, with the remedy',
    facts: facts([running(0), { instance: 1, agent: 'node-7', status: PULL_FAILS }]),
    status: 'False',
    reason: 'ImagePullBackOff',
    message:
      '1 of 2 instances run; instance 1 on node-7: ImagePullBackOff: Back-off pulling image "app:1"; check spec.template.image and whether the nodes can pull it',
  },
  {
    sentence: 'an instance that failed and has no newer task is reported with its exit code',
    facts: facts([running(0), { instance: 1, agent: 'node-7', status: ended(3, secondsAgo(1)) }]),
    status: 'False',
    reason: 'InstancesFailing',
    message:
      '1 of 2 instances run, 1 waits: waiting for its turn; instance 1 on node-7: Error: exited with 3',
  },
  {
    sentence: 'an old failure of an instance that runs again does not hide why another waits',
    facts: facts([
      { instance: 0, generation: 0, status: ended(3, secondsAgo(90)) },
      running(0, { generation: 1 }),
    ]),
    status: 'False',
    reason: 'InstancesPending',
    message: '1 of 2 instances run, 1 waits: waiting for its turn',
  },
  {
    sentence: 'a service that exits well again and again is held back',
    facts: facts([running(0), { instance: 1, status: ended(0, secondsAgo(1), secondsAgo(3)) }]),
    status: 'False',
    reason: 'InstancesThrottled',
    message: '1 of 2 instances run, 1 waits: backing off after failed or short-lived runs',
  },
  {
    sentence: 'an instance that somebody deleted is no update',
    facts: facts([
      running(0),
      {
        instance: 1,
        status: ended(137, secondsAgo(1)),
        metadata: { deletionTimestamp: secondsAgo(1) },
      },
    ]),
    status: 'False',
    reason: 'InstancesStopping',
    message: '1 of 2 instances run, 1 waits: the Pod of the ended task is being deleted',
  },
  {
    sentence: 'a preempted instance is not starting',
    facts: facts([
      running(0),
      running(1, {
        annotations: { [ANNOTATION.intent]: 'preempt', [ANNOTATION.killReason]: 'preempted' },
        metadata: { deletionTimestamp: secondsAgo(1) },
      }),
    ]),
    status: 'False',
    reason: 'InstancesStopping',
    message: '1 of 2 instances run, 1 not ready; instance 1 on node-1: preempted: being stopped',
  },
  {
    sentence: 'not every instance has the newest template',
    facts: facts([running(0), running(1, { hash: 'hash-0' })]),
    status: 'False',
    reason: 'Updating',
    message: '2 of 2 instances run, 1 of them with the newest template',
  },
  {
    sentence: 'not every instance has read its config since that changed',
    facts: facts([running(0, { hash: 'hash-1.new' }), running(1)], {
      templateHash: 'hash-1.new',
      status: {
        config: [
          { kind: 'ConfigMap', name: 'web', first: 'a', hash: 'b', changedAt: secondsAgo(9) },
        ],
      },
    }),
    status: 'False',
    reason: 'Updating',
    message: `2 of 2 instances run, 1 of them since ConfigMap web changed at ${secondsAgo(9)}`,
  },
  {
    sentence:
      'a new instance that does not run yet is none of those that run, and says what it is about',
    facts: facts([running(0, { hash: 'hash-0' }), { instance: 1 }]),
    status: 'False',
    reason: 'Updating',
    message:
      '1 of 2 instances run, 0 of them with the newest template, 1 not ready; instance 1 on node-1: Assigned: placed on the node, not started yet',
  },
  {
    sentence: 'a job that is wrong says so before anything else',
    facts: facts([running(0), { instance: 1, status: PULL_FAILS }], {
      fault: { reason: 'RoleNotFound', message: 'spec.role `x` does not exist' },
    }),
    status: 'False',
    reason: 'RoleNotFound',
    message: 'spec.role `x` does not exist',
  },
  {
    sentence: 'a Pod that the API server refused is reported with its answer',
    facts: facts([running(0)], {
      rejection: { reason: 'PodForbidden', message: 'exceeded quota: pods' },
    }),
    status: 'False',
    reason: 'PodForbidden',
    message: '1 of 2 instances run, 1 waits: exceeded quota: pods',
  },
  {
    sentence: 'an instance waits for its successor although another finalizer holds its Pod',
    facts: facts([running(0), { instance: 1, status: ended(137, secondsAgo(1)), metadata: HELD }]),
    status: 'False',
    reason: 'InstancesPending',
    message: '1 of 2 instances run, 1 waits: waiting for its turn',
  },
  {
    sentence: 'an instance that is being stopped is reported beside those that wait',
    facts: facts([running(1, { metadata: HELD })]),
    status: 'False',
    reason: 'InstancesPending',
    message:
      '0 of 2 instances run, 1 waits: waiting for its turn; 1 not ready; instance 1 on node-1: Killed: being stopped; Pod shop-1-0 has the finalizer x.io/y, and its node has not reported its end yet',
  },
];

describe('(describe) the Ready condition', () => {
  test.each(CONDITIONS)('$sentence', ({ facts: given, status, reason, message }) => {
    const { condition, status: written } = decideServiceJob(given);
    expect(condition).toEqual({ type: 'Ready', status, reason, message });
    const stored = { reason, message, observedGeneration: 3, lastTransitionTime: isoTime(NOW_MS) };
    const progress = {
      ...stored,
      type: expect.stringMatching(/^(Reconciling|Stalled)$/),
      status: 'True',
    };
    expect(written.conditions).toEqual([
      { ...stored, type: 'Ready', status },
      ...(status === 'True' ? [] : [progress]),
    ]);
  });
});

describe('status', () => {
  test('counts instances by state', () => {
    const { status } = decideServiceJob(
      facts(
        [
          running(0),
          running(1, { hash: 'hash-0' }),
          { instance: 2 },
          { instance: 3, status: PULL_FAILS },
          running(4, { metadata: { deletionTimestamp: secondsAgo(1) } }),
          { instance: 5, status: ended(0, secondsAgo(1), secondsAgo(3)) },
        ],
        { change: { instances: 7 } },
      ),
    );
    expect(status).toMatchObject({
      observedGeneration: 3,
      selector: 'mezzo.dev/job-uid=uid-shop',
      replicas: 5,
      templateHash: 'hash-1',
      counts: {
        desired: 7,
        running: 2,
        assigned: 2,
        starting: 0,
        killing: 1,
        pending: 1,
        throttled: 1,
        updated: 4,
      },
      pending: {
        instances: 2,
        since: '2026-01-01T00:28:30Z',
        summary:
          '1 of them: waiting for its turn; ' +
          '1 of them: backing off after failed or short-lived runs; next try at 2026-01-01T00:30:29Z',
      },
    });
  });
  test('clears status.pending when no instance is pending', () => {
    const before: Status = { pending: { instances: 1, summary: 'full' } };
    expect(
      decideServiceJob(facts([running(0), running(1)], { status: before })).status.pending,
    ).toBeUndefined();
  });
  test('preserves status fields written by other controllers', () => {
    const record = { id: 'r', pod: 'apps/p', by: 'x', rule: 'y', at: secondsAgo(9) };
    const { status } = decideServiceJob(
      facts([running(0), running(1)], { status: { preempted: [record] } }),
    );
    expect(status.preempted).toEqual([record]);
  });
});

describe('instances', () => {
  test('requests a task for a missing instance, named after its slot', () => {
    const { demand } = decideServiceJob(facts([running(0), { instance: 1, status: ended(1) }]));
    expect(demand.map(({ task, notBeforeMs }) => [task.podName, notBeforeMs])).toEqual([
      ['shop-abcde-1-1', undefined],
    ]);
  });
  test('an invalid job starts no tasks and keeps its running tasks', () => {
    const fault = { reason: 'RoleNotFound', message: '' } as const;
    const plan = decideServiceJob(facts([running(0)], { fault }));
    expect(plan).toMatchObject({ demand: [], kills: [] });
  });
  test('scaling down kills the highest-numbered instance and records the reason', () => {
    const plan = decideServiceJob(facts([running(0), running(1), running(2)]));
    expect(plan.kills.map(({ task, intent, why }) => [task.instance, intent, why])).toEqual([
      [2, 'kill', 'the job was scaled down, or no longer needs this extra instance'],
    ]);
  });
  test('scaling down stops unready instances first, and records the remaining instance numbers', () => {
    const change = { instances: 1 };
    const starts: TaskShape = { instance: 0, status: { phase: 'Pending' } };
    const first = decideServiceJob(facts([starts, running(1)], { change }));
    expect(first.kills.map(({ task }) => task.instance)).toEqual([0]);
    expect(first.status.numbers).toBe('1');
    const gone = decideServiceJob(facts([], { change, status: first.status }));
    expect(gone.demand.map(({ task }) => task.instance)).toEqual([1]);
  });
  test('scaling down keeps the lowest-numbered instances if spec.strictNumbers is set', () => {
    const change = { instances: 1, strictNumbers: true };
    const plan = decideServiceJob(facts([{ instance: 0 }, running(1)], { change }));
    expect(plan.kills.map(({ task }) => task.instance)).toEqual([1]);
  });
  test.each([
    { does: 'repeats a restart', more: {}, kills: [[1, 'restart', 'a reason']], spared: [] },
    {
      does: 'takes back the restart of an update',
      more: { [ANNOTATION.successor]: '{}' },
      kills: [],
      spared: [1],
    },
    {
      does: 'takes back a move or drain',
      more: { [ANNOTATION.intent]: 'drain' },
      kills: [],
      spared: [1],
    },
  ])('$does that was left unfinished for five seconds', ({ more, kills, spared }) => {
    const begun = (seconds: number): TaskShape =>
      running(1, {
        annotations: {
          [ANNOTATION.intent]: 'restart',
          ...more,
          [ANNOTATION.killReason]: 'a reason',
          [ANNOTATION.killedAt]: secondsAgo(seconds),
        },
      });
    const fresh = decideServiceJob(facts([running(0), begun(1)]));
    expect(fresh).toMatchObject({ kills: [], spared: [], wakeAtMs: NOW_MS + 4_000 });
    const old = decideServiceJob(facts([running(0), begun(6)]));
    expect(old.kills.map((kill) => [kill.task.instance, kill.intent, kill.why])).toEqual(kills);
    expect(old.spared?.map(({ instance }) => instance)).toEqual(spared);
  });
});

describe('back-off', () => {
  const crashed: TaskShape = { status: ended(1, secondsAgo(1), secondsAgo(3)) };
  const change = { instances: 1 };
  const startsAt = (more: Parameters<typeof facts>[1]): number | undefined =>
    decideServiceJob(facts([crashed], { change, ...more })).demand[0]?.notBeforeMs;

  test('applies both to a program that cannot start and to a program that exits immediately', () => {
    const terminated = {
      exitCode: 128,
      reason: 'StartError',
      startedAt: '1970-01-01T00:00:00Z',
      finishedAt: secondsAgo(1),
    };
    const status = {
      phase: 'Failed' as const,
      containerStatuses: [{ name: 'task', state: { terminated } }],
    };
    const plan = decideServiceJob(facts([{ status }], { change }));
    expect(plan.demand[0]?.notBeforeMs).toBe(NOW_MS + 29_000);
  });
  test('ends when the template changes', () => {
    expect(startsAt({})).toBe(NOW_MS + 29_000);
    expect(startsAt({ templateHash: 'hash-2' })).toBeUndefined();
  });
  test('ends when the job is scaled to 0 and up again', () => {
    const { status } = decideServiceJob(facts([crashed], { change: { instances: 0 } }));
    expect(status.restedAt).toBe(isoTime(NOW_MS));
    expect(startsAt({ status })).toBeUndefined();
    const later = { status, nowMs: NOW_MS + 60_000, change: { instances: 0 } };
    expect(decideServiceJob(facts([], later)).status.restedAt).toBe(isoTime(NOW_MS));
  });
});

describe('(describe) the rollout of a changed template', () => {
  const old = (instance: number): TaskShape => running(instance, { hash: 'hash-0' });

  test('replaces one instance at a time, starting with the lowest instance number', () => {
    const plan = decideServiceJob(facts([old(0), old(1)]));
    expect(plan.kills.map(({ task, intent, why }) => [task.instance, intent, why])).toEqual([
      [0, 'restart', 'its template changed'],
    ]);
    expect(plan.status.update).toEqual({
      state: 'ROLLING_FORWARD',
      numbers: '0-1',
      targetHash: 'hash-1',
      previousHash: 'hash-0',
      updatedInstances: 0,
      replaced: '0',
      held: { cpus: '2', mem: '128Mi' },
      startedAt: isoTime(NOW_MS),
      events: [{ at: isoTime(NOW_MS), state: 'ROLLING_FORWARD' }],
    });
  });
  test.each([
    [true, 'Updating', ''],
    [false, 'InstancesPending', '; the update has reached 0 of 2 instances'],
  ])('while a successor waits, and that it fits is %s, the reason is %s', (fits, reason, more) => {
    const { status } = decideServiceJob(facts([old(0), old(1)]));
    const pendingReport = { fits, causes: [anyCause('why')], heldBack: [] };
    expect(decideServiceJob(facts([old(1)], { status, pendingReport })).condition).toMatchObject({
      reason,
      message: `1 of 2 instances run, 1 waits: why${more}`,
    });
  });
  test('starts the next batch only when the whole previous batch is ready, if spec.update.waitForBatch is set', () => {
    const stopped = (waitForBatch: boolean) =>
      decideServiceJob(
        facts([running(0), { instance: 1 }, old(2), old(3)], {
          change: { instances: 4, update: { batchSize: 2, waitForBatch } },
        }),
      ).kills.map(({ task }) => task.instance);
    expect([stopped(false), stopped(true)]).toEqual([[2], []]);
  });
  test('records which instances the update stopped, until their replacements exist', () => {
    const first = decideServiceJob(facts([old(0), old(1)]));
    const second = decideServiceJob(facts([old(1)], { status: first.status }));
    expect(second.kills).toEqual([]);
    expect(second.status.update).toMatchObject({ replaced: '0' });
    const third = decideServiceJob(facts([running(0), old(1)], { status: second.status }));
    expect(third.kills.map(({ task }) => task.instance)).toEqual([1]);
  });
  test('replaces running instances while another instance waits for capacity', () => {
    const plan = decideServiceJob(facts([old(0)]));
    expect(plan.kills.map(({ task }) => task.instance)).toEqual([0]);
    expect(plan.status.update).toMatchObject({ replaced: '0', waiting: '1' });
  });
  test('does not wait for unschedulable instances that the previous update stopped', () => {
    const first = decideServiceJob(facts([old(0), old(1)]));
    const next = (waitedMs: number) =>
      decideServiceJob(
        facts([old(1)], {
          status: first.status,
          templateHash: 'hash-2',
          pendingSinceMs: NOW_MS - waitedMs,
        }),
      );
    expect(next(1_000).kills).toEqual([]);
    expect(next(30_000).kills.map(({ task }) => task.instance)).toEqual([1]);
  });
  test('stops no instance whose replacement would not fit, and reports why', () => {
    const held = 'no node has 3 cpus even when empty; the largest has 2';
    const replaceable = () => ({ tasks: [], held });
    const plan = decideServiceJob(facts([old(0), old(1)], { replaceable }));
    const noRoom = `no more instances are stopped, since their replacements would find no capacity: ${held}`;
    expect(plan).toMatchObject({ kills: [], wakeAtMs: NOW_MS + 10_000 });
    expect(plan.status.update).toMatchObject({ state: 'ROLLING_FORWARD', message: noRoom });
    expect(plan.condition).toMatchObject({
      reason: 'UpdateHeld',
      message: `2 of 2 instances run, 0 of them with the newest template; ${noRoom}`,
    });
  });
  test.each<[string, Partial<Spec>, string]>([
    [
      'spec.update.maxSurge forbids extra instances',
      { sla: { minAvailable: 2 }, update: { maxSurge: 0 } },
      'spec.update.maxSurge 0 allows too few extra instances; set it to 1, or lower minAvailable',
    ],
    [
      'minAvailable exceeds the number of instances',
      { sla: { minAvailable: 4 } },
      'spec.update.maxSurge 1 allows too few extra instances; set it to 3, or lower minAvailable',
    ],
    [
      'spec.strictNumbers is set',
      { sla: { minAvailable: 2 }, strictNumbers: true },
      'spec.strictNumbers allows no extra instance; lower minAvailable, or remove strictNumbers',
    ],
    [
      'another instance cannot be placed',
      { sla: { minAvailable: 2 }, instances: 3 },
      'the other instances have found no capacity; lower minAvailable, or free capacity',
    ],
  ])('names the setting that prevents it from stopping any instance: %s', (_what, change, why) => {
    const extra = running(2);
    const tasks = change.sla?.minAvailable === 4 ? [old(0), old(1), extra] : [old(0), old(1)];
    const plan = decideServiceJob(facts(tasks, { change, status: { numbers: '0-2' } }));
    expect(plan.status.update?.message).toBe(
      `spec.sla.minAvailable ${change.sla?.minAvailable} allows no working instance to be stopped, and ${why}`,
    );
  });
  test('stops no further instance while a replaced instance is not running yet', () => {
    expect(decideServiceJob(facts([{ instance: 0 }, old(1)])).kills).toEqual([]);
  });
  test('waits until a new instance has been ready for spec.update.watchSeconds', () => {
    const ready = (seconds: number): TaskShape =>
      running(0, {
        status: {
          ...RUNNING,
          conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: secondsAgo(seconds) }],
        },
      });
    const early = decideServiceJob(facts([ready(4), old(1)]));
    expect(early).toMatchObject({ kills: [], wakeAtMs: NOW_MS + 6_000 });
    expect(decideServiceJob(facts([ready(10), old(1)])).kills).toHaveLength(1);
  });
  test('replaces spec.update.batchSize instances at a time', () => {
    const plan = decideServiceJob(
      facts([old(0), old(1)], { change: { update: { batchSize: 2 } } }),
    );
    expect(plan.kills.map(({ task }) => task.instance)).toEqual([0, 1]);
  });
  test('replaces no more instances while paused, and reports how to continue', () => {
    const plan = decideServiceJob(
      facts([running(0), old(1)], { change: { update: { paused: true } } }),
    );
    expect(plan.kills).toEqual([]);
    expect(plan.status.update).toMatchObject({
      state: 'ROLL_FORWARD_PAUSED',
      updatedInstances: 1,
      message: `spec.update.paused is true; to continue: kubectl patch sj shop -n apps --type=merge -p '{"spec":{"update":{"paused":false}}}'`,
    });
  });
  const update = {
    state: 'ROLLING_FORWARD' as const,
    targetHash: 'hash-1',
    previousHash: 'hash-0',
    updatedInstances: 1,
    startedAt: secondsAgo(60),
  };
  test('is complete once every instance runs the new template and has passed the watch period', () => {
    const plan = decideServiceJob(facts([running(0), running(1)], { status: { update } }));
    expect(plan.status.update).toMatchObject({
      state: 'ROLLED_FORWARD',
      previousHash: 'hash-0',
      updatedInstances: 2,
      startedAt: secondsAgo(60),
      finishedAt: isoTime(NOW_MS),
    });
  });
  test('fails when the first new instance fails, even if clock skew makes that Pod seem older than the update', () => {
    const began = { ...update, startedAt: '2026-01-01T00:00:02Z' };
    const extra: TaskShape = { instance: 2, status: PULL_FAILS };
    const plan = decideServiceJob(
      facts([old(0), old(1), extra], {
        change: { update: { maxSurge: 1 } },
        status: { update: began },
        readinessOf: () => ({ sinceMs: NOW_MS - 600_000, hasPassed: false, lapses: 0 }),
      }),
    );
    expect(plan.status.update).toMatchObject({ state: 'FAILED', failed: '2' });
  });
  test('is aborted if the template is reverted before any instance runs the new version', () => {
    const status = { update: { ...update, targetHash: 'hash-2' } };
    expect(
      decideServiceJob(facts([running(0), running(1)], { status })).status.update,
    ).toMatchObject({
      state: 'ABORTED',
      finishedAt: isoTime(NOW_MS),
      message: 'the template was changed back',
    });
  });
  test('leaves the status of a finished update unchanged', () => {
    const finished = { ...update, state: 'ROLLED_FORWARD' as const, finishedAt: secondsAgo(5) };
    const plan = decideServiceJob(
      facts([running(0), running(1)], { status: { update: finished } }),
    );
    expect(plan.status.update).toBe(finished);
  });
  test('does not proceed while the job is invalid', () => {
    const fault = { reason: 'RoleNotFound', message: '' } as const;
    expect(decideServiceJob(facts([old(0), old(1)], { fault })).kills).toEqual([]);
  });
});

test.each([
  { instances: 2, killing: 1 },
  { instances: 1, killing: 0 },
])('counts $killing of $instances as stopping while an ended Pod is deleted', (row) => {
  const metadata = { deletionTimestamp: secondsAgo(1) };
  const tasks = [running(0), { instance: 1, status: ended(137, secondsAgo(1)), metadata }];
  const { status } = decideServiceJob(facts(tasks, { change: { instances: row.instances } }));
  expect(status.counts).toMatchObject({ running: 1, pending: 0, killing: row.killing });
});

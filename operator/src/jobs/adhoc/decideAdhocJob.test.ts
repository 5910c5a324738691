import { describe, expect, test } from '@jest/globals';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { factsOf, NOW_MS } from '../../../../test/support/jobFacts.ts';
import {
  ended,
  PULL_FAILS,
  RUNNING,
  type TaskShape,
} from '../../../../test/support/operatorWorld.ts';
import { anyCause } from '../../../../test/support/waits.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { type AdhocJobFacts, decideAdhocJob, expiryOf } from './decideAdhocJob.ts';

type Spec = AdhocJobFacts['spec'];
type Status = AdhocJobFacts['status'];

const SPEC: Spec = {
  role: 'web',
  instances: 2,
  template: { image: 'app:1', resources: { cpus: '1' } },
};

const facts = (
  tasks: readonly TaskShape[],
  more: Partial<AdhocJobFacts> & {
    readonly change?: Partial<Spec>;
    readonly startedAtMs?: number;
  } = {},
): AdhocJobFacts => {
  const { change, startedAtMs, status, ...rest } = more;
  const started = startedAtMs === undefined ? {} : { startedAt: isoTime(startedAtMs) };
  return factsOf<Spec, Status>({ ...SPEC, ...change }, { ...started, ...status }, tasks, {
    ...rest,
    kind: 'AdhocJob',
  });
};
const secondsAgo = (seconds: number): string => isoTime(NOW_MS - seconds * 1000);
const done = (instance: number): TaskShape => ({ instance, status: ended(0, secondsAgo(5)) });
const failed = (instance: number, failures = 0, more: TaskShape = {}): TaskShape => ({
  instance,
  generation: failures,
  status: ended(2, secondsAgo(5)),
  annotations: { [ANNOTATION.failures]: String(failures) },
  ...more,
});
const runs = (instance: number): TaskShape => ({ instance, status: RUNNING });

const OUTGREW_DISK: TaskShape['status'] = {
  phase: 'Failed',
  reason: 'Evicted',
  message: 'Container task exceeded its local ephemeral storage limit "5Mi". ',
};
const REFUSED: TaskShape['status'] = {
  phase: 'Failed',
  reason: 'SysctlForbidden',
  message: 'Pod was rejected: forbidden sysctl',
};

const PULLS: TaskShape['status'] = {
  phase: 'Pending',
  containerStatuses: [{ name: 'task', state: { waiting: { reason: 'ContainerCreating' } } }],
};

interface Row {
  readonly sentence: string;
  readonly facts: AdhocJobFacts;
  readonly status: 'True' | 'False' | 'Unknown';
  readonly reason: string;
  readonly message: string;
}

const CONDITIONS: readonly Row[] = [
  {
    sentence: 'every instance finished',
    facts: facts([done(0), done(1)]),
    status: 'True',
    reason: 'AllInstancesFinished',
    message: '2 of 2 instances finished',
  },
  {
    sentence: 'some run',
    facts: facts([done(0), runs(1)]),
    status: 'Unknown',
    reason: 'Running',
    message: '1 of 2 instances finished, 1 runs',
  },
  {
    sentence: 'gives the reason when all instances are pending',
    facts: facts([], {
      pendingReport: { fits: false, causes: [anyCause('all nodes are full')], heldBack: [] },
    }),
    status: 'Unknown',
    reason: 'InstancesPending',
    message: '0 of 2 instances finished, 2 wait: all nodes are full',
  },
  {
    sentence: 'an image that cannot be pulled is named',
    facts: facts([runs(0), { instance: 1, status: PULL_FAILS }]),
    status: 'Unknown',
    reason: 'ImagePullBackOff',
    message:
      '0 of 2 instances finished; instance 1 on node-1: ImagePullBackOff: Back-off pulling image "app:1"; check spec.template.image and whether the nodes can pull it',
  },
  {
    sentence: 'a failure is reported while its retry is pending',
    facts: facts([done(0), failed(1)], { change: { maxRetries: 2 } }),
    status: 'Unknown',
    reason: 'InstancesRetrying',
    message:
      '1 of 2 instances finished, 1 waits: backing off after failed or short-lived runs; each instance is retried up to 2 time(s) (spec.maxRetries); instance 1 on node-1: Error: exited with 2',
  },
  {
    sentence: 'instances queued by spec.parallelism report that limit, not placement',
    facts: facts([runs(0)], {
      change: { instances: 3, parallelism: 1 },
      pendingReport: { fits: true, causes: [{ code: 'WaitsForTurn' }], heldBack: [] },
    }),
    status: 'Unknown',
    reason: 'Running',
    message: '0 of 3 instances finished, 1 runs, 2 wait: spec.parallelism lets 1 run at once',
  },
  {
    sentence: 'a Pod whose container has not started does not count as running',
    facts: facts([{ instance: 0, status: PULLS }], { change: { instances: 1 } }),
    status: 'Unknown',
    reason: 'InstancesStarting',
    message:
      '0 of 1 instances finished, 1 not ready; instance 0 on node-1: ContainerCreating: the node is fetching the image and creating the container',
  },
  {
    sentence: 'a permanently failed instance is not reported as retrying while another is pending',
    facts: facts([failed(0)]),
    status: 'Unknown',
    reason: 'InstancesPending',
    message:
      '0 of 2 instances finished, 1 waits: waiting for its turn; instance 0 on node-1: Error: exited with 2',
  },
  {
    sentence: 'a permanently failed instance fails the job once the others have ended',
    facts: facts([done(0), failed(1)]),
    status: 'False',
    reason: 'InstancesFailed',
    message:
      '1 of 2 instances finished, 1 failed for good; instance 1 on node-1: Error: exited with 2',
  },
  {
    sentence:
      'an instance that exceeds its disk fails, and the message names the limit and the fix',
    facts: facts([done(0), { instance: 1, status: OUTGREW_DISK }]),
    status: 'False',
    reason: 'InstancesFailed',
    message:
      '1 of 2 instances finished, 1 failed for good; instance 1 on node-1: DiskLimitExceeded: Container task exceeded its local ephemeral storage limit "5Mi"; reduce disk usage (logs count too), or raise the limit: spec.template.resources.disk, or sizeLimit of an emptyDir',
  },
  {
    sentence: 'an instance rejected by its kubelet is retried, and the rejection is reported',
    facts: facts([done(0), { instance: 1, status: REFUSED }]),
    status: 'Unknown',
    reason: 'InstancesPending',
    message:
      '1 of 2 instances finished, 1 waits: waiting for its turn; instance 1 on node-1: SysctlForbidden: Pod was rejected: forbidden sysctl; correct the template: the task is not retried after three refusals',
  },
  {
    sentence: 'the job has not failed while other instances are running',
    facts: facts([runs(0), failed(1)]),
    status: 'Unknown',
    reason: 'Running',
    message: '0 of 2 instances finished, 1 runs',
  },
  {
    sentence: 'an invalid job reports its error',
    facts: facts([], { fault: { reason: 'RoleNotFound', message: 'no such role' } }),
    status: 'Unknown',
    reason: 'RoleNotFound',
    message: 'no such role',
  },
  {
    sentence: 'a job that took too long has failed',
    facts: facts([done(0), runs(1)], {
      change: { maxRunSeconds: 60 },
      startedAtMs: NOW_MS - 60_000,
    }),
    status: 'False',
    reason: 'RanTooLong',
    message: '1 of 2 instances finished within spec.maxRunSeconds (60)',
  },
  {
    sentence: 'a job whose program never starts also times out',
    facts: facts([{ instance: 0, status: PULL_FAILS }], {
      change: { maxRunSeconds: 60, instances: 1 },
      status: { placedAt: secondsAgo(60) },
    }),
    status: 'False',
    reason: 'RanTooLong',
    message:
      '0 of 1 instances finished within spec.maxRunSeconds (60); instance 0 on node-1: ImagePullBackOff: Back-off pulling image "app:1"; check spec.template.image and whether the nodes can pull it',
  },
];

describe('the Succeeded condition', () => {
  test.each(CONDITIONS)('$sentence', ({ facts: given, status, reason, message }) => {
    expect(decideAdhocJob(given).condition).toEqual({ type: 'Succeeded', status, reason, message });
  });
  test('does not change after the job has ended and its Pods are deleted', () => {
    const first = decideAdhocJob(facts([done(0), failed(1)]));
    const later = decideAdhocJob(facts([], { status: first.status }));
    expect(later.condition).toEqual(first.condition);
    expect(later.status).toEqual(first.status);
  });
});

describe('completion', () => {
  test('is recorded before a finished Pod may be deleted', () => {
    const first = decideAdhocJob(facts([{ instance: 0, status: ended(0, secondsAgo(500)) }]));
    expect(first.releases).toEqual([]);
    expect(first.status).toMatchObject({ finished: '0', failed: '' });
    const next = decideAdhocJob(
      facts([{ instance: 0, status: ended(0, secondsAgo(500)) }], { status: first.status }),
    );
    expect(next.releases.map((task) => task.instance)).toEqual([0]);
  });
  test('writes the result and finish time only once', () => {
    const { status } = decideAdhocJob(facts([done(0), done(1)]));
    expect(status).toMatchObject({
      result: 'Succeeded',
      finishedAt: secondsAgo(5),
      finished: '0-1',
      counts: { desired: 2, finished: 2, failed: 0, pending: 0, running: 0 },
    });
    const later = decideAdhocJob(facts([done(0), done(1)], { status, nowMs: NOW_MS + 60_000 }));
    expect(later.status.finishedAt).toBe(secondsAgo(5));
  });
  test('requests tasks only for unfinished instances', () => {
    expect(decideAdhocJob(facts([done(0)])).demand.map((request) => request.task.podName)).toEqual([
      'shop-abcde-1-0',
    ]);
  });
  test('never runs more instances concurrently than spec.parallelism', () => {
    const change = { instances: 5, parallelism: 2 };
    expect(decideAdhocJob(facts([], { change })).demand).toHaveLength(2);
    const oneFinished = decideAdhocJob(facts([done(0), runs(1)], { change }));
    expect(oneFinished.demand.map(({ task }) => task.instance)).toEqual([2]);
    expect(oneFinished.status.counts).toMatchObject({ pending: 3, running: 1 });
  });
});

describe('the reason that instances are pending', () => {
  test('is reported for each cause, and is a placement problem only for instances that are allowed to start', () => {
    const pendingReport = {
      fits: false,
      causes: [anyCause('no node fits')],
      heldBack: [{ check: 'X', agents: 2 }],
    };
    const change = { instances: 4, parallelism: 1, maxRetries: 1 };
    const all = decideAdhocJob(facts([failed(0)], { change, pendingReport }));
    expect(all.status.pending).toMatchObject({
      instances: 4,
      summary:
        '1 of them: no node fits; ' +
        '1 of them: backing off after failed or short-lived runs; ' +
        '2 of them: spec.parallelism lets 1 run at once; next try at 2026-01-01T00:30:25Z',
      heldBack: pendingReport.heldBack,
    });
    const queued = decideAdhocJob(facts([runs(0)], { change, pendingReport }));
    expect(queued.status.pending?.heldBack).toBeUndefined();
  });
  test.each(['fault', 'rejection'])("repeats the condition's message for a %s", (kind) => {
    const cause = { reason: 'X', message: 'spec.role `x` does not exist' };
    const { status } = decideAdhocJob(facts([], { [kind]: cause }));
    expect(status.pending?.summary).toBe(cause.message);
  });
  test('includes the retry time after a Pod was rejected', () => {
    const rejection = { reason: 'PodForbidden' as const, message: 'no', retryAtMs: NOW_MS + 4_000 };
    const { status, condition } = decideAdhocJob(facts([], { rejection }));
    expect(status.pending?.summary).toBe('no; next try at 2026-01-01T00:30:04Z');
    expect(condition).toEqual({
      type: 'Succeeded',
      status: 'Unknown',
      reason: 'PodForbidden',
      message: '0 of 2 instances finished, 2 wait: no',
    });
  });
});

describe('retries', () => {
  test('a failed instance is retried after a delay with the next Pod name, and keeps its failure count', () => {
    const plan = decideAdhocJob(facts([done(0), failed(1)], { change: { maxRetries: 1 } }));
    expect(plan.demand).toMatchObject([
      { task: { podName: 'shop-abcde-1-1' }, failures: 1, notBeforeMs: NOW_MS + 25_000 },
    ]);
    expect(plan.wakeAtMs).toBe(NOW_MS + 25_000);
    expect(plan.status).toMatchObject({ failures: 1, failed: '' });
  });
  test('an instance fails permanently after its last retry', () => {
    const plan = decideAdhocJob(facts([done(0), failed(1, 1)], { change: { maxRetries: 1 } }));
    expect(plan.demand).toEqual([]);
    expect(plan.status).toMatchObject({ failures: 2, failed: '1', result: 'Failed' });
  });
  test('failures are summed over all instances, including instances whose Pods are deleted', () => {
    const change = { maxRetries: 5 };
    const finishedAfter = (instance: number, failures: number): TaskShape => ({
      ...done(instance),
      generation: failures,
      annotations: { [ANNOTATION.failures]: String(failures) },
    });
    const first = decideAdhocJob(facts([finishedAfter(0, 3), runs(1)], { change }));
    expect(first.status).toMatchObject({ failures: 3, settledFailures: 3, finished: '0' });
    const again = decideAdhocJob(
      facts([finishedAfter(0, 3), failed(1, 0)], { change, status: first.status }),
    );
    expect(again.status).toMatchObject({ failures: 4, settledFailures: 3 });
    const later = decideAdhocJob(facts([failed(1, 1)], { change, status: again.status }));
    expect(later.status).toMatchObject({ failures: 5, settledFailures: 3 });
    const over = decideAdhocJob(facts([finishedAfter(1, 2)], { change, status: later.status }));
    expect(over.status).toMatchObject({ failures: 5, settledFailures: 5, result: 'Succeeded' });
  });
  test.each([{}, { gang: { minCount: 2 } }])('a failure counts without its Pod: %j', (more) => {
    const change = { maxRetries: 2, ...more };
    const { status } = decideAdhocJob(facts([failed(0, 1), failed(1)], { change }));
    const drained = decideAdhocJob(facts([], { change, status }));
    expect(drained.demand.map(({ failures }) => failures)).toEqual([2, 1]);
    const next = decideAdhocJob(facts([failed(0, 2)], { change, status: drained.status }));
    expect(next.status).toMatchObject({ failed: '0', failures: 4, settledFailures: 3 });
    expect(next.status.retrying).toEqual([{ failures: 1, instances: '1' }]);
  });
  test('a lowered maxRetries fails an instance without its Pod, and stops no running retry', () => {
    const { status } = decideAdhocJob(facts([failed(0), failed(1)], { change: { maxRetries: 1 } }));
    const plan = decideAdhocJob(facts([failed(1, 1, { status: RUNNING })], { status }));
    expect([plan.status.failed, plan.demand, plan.kills]).toEqual(['0', [], []]);
  });
  test('the failure count does not decrease when failed Pods disappear', () => {
    const status: Status = { failures: 4 };
    expect(decideAdhocJob(facts([runs(0), runs(1)], { status })).status.failures).toBe(4);
  });
});

describe('spec.maxRunSeconds', () => {
  const late = { change: { maxRunSeconds: 60 }, startedAtMs: NOW_MS - 61_000 };
  const why = 'the job ran longer than spec.maxRunSeconds (60)';

  test('kills running tasks and starts no new ones', () => {
    const plan = decideAdhocJob(facts([runs(0)], late));
    expect(plan.demand).toEqual([]);
    expect(plan.kills.map((kill) => [kill.task.instance, kill.why])).toEqual([[0, why]]);
    expect(plan.status.result).toBe('Failed');
  });
  test('repeats the kill in every later reconcile until the task is gone', () => {
    const { status } = decideAdhocJob(facts([runs(0)], late));
    const next = decideAdhocJob(facts([runs(0)], { ...late, status }));
    expect(next.kills.map((kill) => [kill.task.instance, kill.why])).toEqual([[0, why]]);
    expect(next.condition.reason).toBe('RanTooLong');
  });
  test('preserves the logs of stopped tasks, and deletes only tasks that outlive their grace period', () => {
    const first = decideAdhocJob(facts([runs(0)], late));
    expect(first.kills).toMatchObject([{ keepsLogs: true }]);
    const { status } = first;
    const stopped = (seconds: number) =>
      facts([runs(0)], late).tasks.map(({ pod }) =>
        taskViewOf({
          ...pod,
          metadata: {
            ...pod.metadata,
            annotations: {
              ...pod.metadata.annotations,
              [ANNOTATION.intent]: 'kill',
              [ANNOTATION.killedAt]: secondsAgo(seconds),
            },
          },
          spec: { ...pod.spec, activeDeadlineSeconds: 1 },
        }),
      );
    const ending = decideAdhocJob(facts([], { ...late, status, tasks: stopped(10) }));
    expect(ending).toMatchObject({ kills: [], wakeAtMs: NOW_MS + 25_000 });
    const [order] = decideAdhocJob(facts([], { ...late, status, tasks: stopped(36) })).kills;
    expect(order).toMatchObject({ intent: 'kill' });
    expect(order?.keepsLogs).toBeUndefined();
  });
  test('releases the Pods that were stopped at the deadline like any other ended Pod', () => {
    const { status } = decideAdhocJob(facts([runs(0)], late));
    const stopped: TaskShape = {
      instance: 0,
      status: ended(143, secondsAgo(300)),
      annotations: { [ANNOTATION.killedAt]: secondsAgo(301) },
      metadata: { deletionTimestamp: secondsAgo(301) },
    };
    const plan = decideAdhocJob(facts([stopped], { ...late, status }));
    expect(plan.releases.map((task) => task.instance)).toEqual([0]);
  });
  test('does not fail a job that finished in time', () => {
    const plan = decideAdhocJob(facts([done(0), done(1)], late));
    expect(plan.status.result).toBe('Succeeded');
  });
  test('requeues the job at its deadline', () => {
    const change = { maxRunSeconds: 60 };
    const plan = decideAdhocJob(
      facts([runs(0), runs(1)], { change, startedAtMs: NOW_MS - 20_000 }),
    );
    expect(plan).toMatchObject({ kills: [], wakeAtMs: NOW_MS + 40_000 });
  });
});

describe('waiting time and spec.maxRunSeconds', () => {
  const change = { maxRunSeconds: 60, instances: 1, maxRetries: 3 };
  const began = { placedAt: secondsAgo(500), startedAt: secondsAgo(500) };
  const created = (ago: number) => ({ creationTimestamp: secondsAgo(ago) });
  const stopped = (intent: string, ago: number): TaskShape => ({
    status: ended(143, secondsAgo(ago), secondsAgo(500)),
    annotations: { [ANNOTATION.intent]: intent, [ANNOTATION.killedAt]: secondsAgo(ago + 1) },
    metadata: { ...created(500), deletionTimestamp: secondsAgo(ago + 1) },
  });
  const lost: TaskShape = {
    status: RUNNING,
    annotations: { [ANNOTATION.lost]: secondsAgo(480) },
    metadata: created(500),
  };
  const successor = (ago: number, status = RUNNING): TaskShape => ({
    generation: 1,
    status,
    metadata: created(ago),
  });
  const decide = (tasks: readonly TaskShape[], status: Status) =>
    decideAdhocJob(facts(tasks, { change, status }));

  test.each<[string, TaskShape]>([
    ['a preemption', stopped('preempt', 480)],
    ['a drain', stopped('drain', 480)],
    ['the loss of its node', lost],
    ['a failure', { status: ended(2, secondsAgo(480), secondsAgo(500)), metadata: created(500) }],
  ])('a job keeps its remaining run time while it waits after %s', (_cause, task) => {
    const waiting = decide([task], began).status;
    expect(waiting.result).toBeUndefined();
    const { status: withoutPod } = decide([], waiting);
    expect(withoutPod.waitingSince).toBe(secondsAgo(480));
    // The job ran 20 s before it waited and 10 s since.
    const resumed = decide([successor(10)], withoutPod);
    expect(resumed).toMatchObject({ kills: [], wakeAtMs: NOW_MS + 30_000 });
    expect(decide([successor(10)], resumed.status).status).toEqual(resumed.status);
  });
  test('the run times before and after waiting add up to the limit', () => {
    const waiting = { ...began, waitingSince: secondsAgo(480) };
    expect(decide([successor(40)], waiting).condition.reason).toBe('RanTooLong');
  });
  test('a run that began and ended during an outage of the operator counts once', () => {
    const tasks = [successor(300, ended(2, secondsAgo(290), secondsAgo(300)))];
    const { status } = decide(tasks, { ...began, waitingSince: secondsAgo(480) });
    expect(status).toMatchObject({ waitedSeconds: 180, waitingSince: secondsAgo(290) });
    expect(decide(tasks, status).status).toEqual(status);
  });
  test.each([
    [0, 450, 'Succeeded', /finished$/],
    [0, 400, 'Succeeded', /finished, 40 s beyond spec.maxRunSeconds \(60\), before Mezzo could/],
    [2, 400, 'Failed', /within spec.maxRunSeconds/],
  ])(
    'a job that exited with %d during an outage, %d s ago, ended then',
    (code, ago, result, text) => {
      const task = {
        status: ended(code, secondsAgo(ago), secondsAgo(500)),
        metadata: created(500),
      };
      const { status, condition } = decide([task], began);
      expect(status).toMatchObject({ result, finishedAt: secondsAgo(ago) });
      expect(condition.message).toMatch(text);
      const ttl = { ttlSecondsAfterFinished: 30 };
      expect(expiryOf(facts([], { change: ttl, status }))).toBe(NOW_MS + 30_000);
    },
  );
  test('a retry ends later than the attempt before it, whose end names the request', () => {
    const task = { status: ended(0, secondsAgo(500), secondsAgo(500)), metadata: created(500) };
    const retry = { count: 1, at: secondsAgo(500), of: secondsAgo(500) };
    expect(decide([task], { ...began, retry }).status.finishedAt).toBe(secondsAgo(499));
  });
  test.each([67, -67])('the wait begins on time if the clock of the node is %d s off', (offset) => {
    const status = ended(2, secondsAgo(480 - offset), secondsAgo(500 - offset));
    const plan = decide([{ status, metadata: created(500) }], began);
    expect(plan.status.waitingSince).toBe(secondsAgo(480));
  });
  test('a slow clock of the node does not turn the pull of an image into run time', () => {
    const status = { ...ended(2, secondsAgo(520), secondsAgo(530)), startTime: secondsAgo(560) };
    const plan = decide([{ status, metadata: created(500) }], { placedAt: secondsAgo(500) });
    expect(plan.status.startedAt).toBe(secondsAgo(470));
  });
  test('a job that exceeded the limit before it began to wait fails', () => {
    expect(decide([stopped('preempt', 430)], began).condition.reason).toBe('RanTooLong');
  });
  test('waiting before the program started does not extend the limit', () => {
    const status = { placedAt: secondsAgo(500), waitedSeconds: 400 };
    expect(decide([successor(10)], status).status).not.toHaveProperty('waitedSeconds');
  });
});

describe('spec.ttlSecondsAfterFinished', () => {
  test.each<[string, Partial<Spec>, Status, number | undefined]>([
    [
      'counts from the finish time',
      { ttlSecondsAfterFinished: 30 },
      { finishedAt: secondsAgo(10) },
      NOW_MS + 20_000,
    ],
    [
      'may be zero',
      { ttlSecondsAfterFinished: 0 },
      { finishedAt: secondsAgo(10) },
      NOW_MS - 10_000,
    ],
    ['does not apply while the job runs', { ttlSecondsAfterFinished: 30 }, {}, undefined],
    ['keeps the job forever when unset', {}, { finishedAt: secondsAgo(10) }, undefined],
  ])('%s', (_sentence, change, status, expected) => {
    expect(expiryOf(facts([], { change, status }))).toBe(expected);
  });
});

test.each([
  [RUNNING, 'InstancesStopping', /^0 of 1 instances finished, 1 not ready; instance 0/],
  [ended(137, secondsAgo(1)), 'InstancesPending', /1 waits: the Pod of the ended task is being/],
])('says what a preempted instance waits for (%#)', (status, reason, message) => {
  const annotations = { [ANNOTATION.intent]: 'preempt' };
  const task = { instance: 0, status, annotations, metadata: { deletionTimestamp: secondsAgo(2) } };
  expect(decideAdhocJob(facts([task], { change: { instances: 1 } })).condition).toMatchObject({
    reason,
    message: expect.stringMatching(message),
  });
});

test.each([
  [true, 'the Pod of the ended task is being deleted', undefined],
  [false, 'no capacity', []],
])('an evicted instance that would fit (%s) waits because: %s', (fits, summary, heldBack) => {
  const metadata = { deletionTimestamp: secondsAgo(2) };
  const annotations = { [ANNOTATION.intent]: 'preempt' };
  const task = { instance: 0, status: ended(137, secondsAgo(1)), annotations, metadata };
  const pendingReport = { fits, causes: [anyCause('no capacity')], heldBack: [] };
  const { pending } = decideAdhocJob(
    facts([task], { change: { instances: 1 }, pendingReport }),
  ).status;
  expect([pending?.instances, pending?.summary, pending?.heldBack]).toEqual([1, summary, heldBack]);
});

import { beforeEach, describe, expect, test } from '@jest/globals';
import { ANNOTATION, LABEL } from '../../../common/model/labels.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import { type KubeApi, KubeApiError, type KubeObject } from '../../../common/ports/kubeApi.ts';
import { DISRUPTION_BUDGETS, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { API_VERSION } from '../../../common/schema/mezzoKinds.ts';
import { FakeClock, SIMULATION_START_MS } from '../../../test/support/fakeClock.ts';
import { ended, OperatorWorld, RUNNING, taskPod } from '../../../test/support/operatorWorld.ts';
import { isUnexplainedDeletion } from './endCause.ts';
import { type KillTaskOrder, type KillTools, killTask } from './killTask.ts';
import { isEndingSlowerThan, type TaskView, taskViewOf } from './taskView.ts';
import {
  explainDeletion,
  releaseTask,
  removeTaskFinalizer,
  shortenGracePeriod,
} from './taskWrites.ts';

const NOW_MS = SIMULATION_START_MS + 600_000;
const ORDER = { cause: 'preemption', why: 'frees capacity', nowMs: NOW_MS } as const;

let clock: FakeClock;
let all: OperatorWorld;
beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
});

const kill = (kube: KillTools['kube'], task: TaskView, order: KillTaskOrder) =>
  killTask({ kube, world: all.world, recorder: { event: () => undefined } }, task, order);
const runs = (job = 'shop'): Pod => all.pod(taskPod({ job, status: RUNNING }));
const stored = (pod: Pod): Pod =>
  all.api.get(PODS, { name: pod.metadata.name, namespace: 'apps' }) as Pod;
const stateOf = (pod: Pod): string => taskViewOf(stored(pod)).state.state;

describe('a task that is stopped', () => {
  test.each([
    ['exits 0, with a slow node clock', 0, -3000],
    ['exits 0, with an accurate node clock', 0, 1000],
    ['exits 0, with a fast node clock', 0, 60_000],
    ['dies of the signal, with a slow node clock', 143, -3000],
    ['dies of the signal, with a fast node clock', 143, 60_000],
  ])('counts as killed when it %s', async (_how, exitCode, offByMs) => {
    const pod = runs();
    await kill(all.kube, taskViewOf(pod), ORDER);
    expect(stateOf(pod)).toBe('PREEMPTING');
    all.report(pod.metadata.name, ended(exitCode, isoTime(NOW_MS + offByMs)));
    const task = taskViewOf(stored(pod));
    expect(task).toMatchObject({
      state: { state: 'KILLED', reason: 'frees capacity' },
      terminalAtMs: NOW_MS + offByMs,
    });
    all.api.delete(PODS, { name: pod.metadata.name, namespace: 'apps' }, { gracePeriodSeconds: 0 });
    expect(stateOf(pod)).toBe('KILLED');
  });

  test('keeps its Pod and logs if keepsLogs is set', async () => {
    const pod = runs();
    await kill(all.kube, taskViewOf(pod), { ...ORDER, cause: 'kill', keepsLogs: true });
    expect(stored(pod).metadata.deletionTimestamp).toBeUndefined();
    expect(stored(pod).spec.activeDeadlineSeconds).toBe(1);
    expect(stateOf(pod)).toBe('KILLING');
    const status = ended(143, isoTime(NOW_MS + 2000));
    all.report(pod.metadata.name, { ...status, reason: 'DeadlineExceeded' });
    expect(stateOf(pod)).toBe('KILLED');
    await releaseTask(all.kube, stored(pod));
    expect(all.api.peek(PODS, { name: pod.metadata.name, namespace: 'apps' })).toBeUndefined();
  });

  test('counts as finished if it exited before the kubelet could stop it', async () => {
    const pod = runs();
    await kill(all.kube, taskViewOf(pod), { ...ORDER, cause: 'kill', keepsLogs: true });
    all.report(pod.metadata.name, ended(0, isoTime(NOW_MS + 100)));
    expect(stateOf(pod)).toBe('FINISHED');
  });

  test('is deleted despite keepsLogs if it never started, because it has no logs', async () => {
    const pod = all.pod(taskPod({}));
    await kill(all.kube, taskViewOf(pod), { ...ORDER, cause: 'kill', keepsLogs: true });
    expect(stored(pod).metadata.deletionTimestamp).toBeDefined();
  });

  test('is left alone if it has ended in the meantime: the stale kill fails with a conflict', async () => {
    const pod = runs();
    all.report(pod.metadata.name, ended(0));
    await expect(kill(all.kube, taskViewOf(pod), ORDER)).rejects.toMatchObject({
      code: 'conflict',
    });
    expect(stateOf(pod)).toBe('FINISHED');
    expect(stored(pod).metadata.annotations?.[ANNOTATION.intent]).toBeUndefined();
  });

  test.each(['kill', 'preemption'] as const)(
    'does not count as killed if it exits after the kill reason is written but before its Pod is deleted (%s)',
    async (cause) => {
      const pod = runs();
      const kube: KillTools['kube'] = {
        get: all.kube.get.bind(all.kube),
        patch: (...call) => all.kube.patch(...call),
        delete: (...call) => {
          all.report(pod.metadata.name, ended(0, isoTime(SIMULATION_START_MS)));
          return all.kube.delete(...call);
        },
        evict: (key, options) => {
          if (options?.dryRun !== true)
            all.report(pod.metadata.name, ended(0, isoTime(SIMULATION_START_MS)));
          return all.kube.evict(key, options);
        },
      };
      await expect(kill(kube, taskViewOf(pod), { ...ORDER, cause })).rejects.toMatchObject({
        code: 'conflict',
      });
      expect(stored(pod).metadata.deletionTimestamp).toBeUndefined();
      expect(stateOf(pod)).toBe('FINISHED');
      let whileItGoes = '';
      const release: Parameters<typeof releaseTask>[0] = {
        patch: (...call) => all.kube.patch(...call),
        delete: async (...call) => {
          await all.kube.delete(...call);
          whileItGoes = stateOf(pod);
        },
      };
      await clock.advance(120_000);
      await releaseTask(release, stored(pod));
      expect(whileItGoes).toBe('FINISHED');
    },
  );

  test('still fails with a conflict on a stale kill if its Pod\'s name contains "uid" (not mistaken for a UID mismatch)', async () => {
    const pod = runs('guid');
    all.report(pod.metadata.name, { ...RUNNING, message: 'all is well' });
    await expect(kill(all.kube, taskViewOf(pod), ORDER)).rejects.toMatchObject({
      code: 'conflict',
    });
  });

  test('does not affect a new Pod with the same name if its own Pod is gone', async () => {
    const pod = runs();
    all.api.patch(
      PODS,
      { name: pod.metadata.name, namespace: 'apps' },
      'merge',
      { metadata: { finalizers: [] } },
      {},
    );
    all.api.delete(PODS, { name: pod.metadata.name, namespace: 'apps' }, { gracePeriodSeconds: 0 });
    await kill(all.kube, taskViewOf(pod), ORDER);
    const successor = runs();
    await kill(all.kube, taskViewOf(pod), ORDER);
    const byOwner = kill(all.kube, taskViewOf(pod), { ...ORDER, cause: 'kill' });
    await expect(byOwner).rejects.toMatchObject({ code: 'conflict' });
    expect(stored(successor).metadata.deletionTimestamp).toBeUndefined();
  });
});

test.each([
  ['is stopped', (kube: KubeApi, pod: Pod) => kill(kube, taskViewOf(pod), ORDER)],
  ['has lost its job', removeTaskFinalizer],
])('clears managedFields on a Pod whose task %s', async (_how, stop) => {
  const patches: string[] = [];
  const kube = new Proxy(all.kube, {
    get: (target, name: keyof KubeApi) => {
      if (name !== 'patch') return target[name].bind(target);
      return (...call: Parameters<KubeApi['patch']>) => {
        patches.push(JSON.stringify(call[3]));
        return target.patch(...call);
      };
    },
  });
  await stop(kube, runs());
  expect(patches).toEqual([expect.stringMatching(/managedFields.*\[\{\}\]/)]);
});

test('a dead Pod is released only once, even before the watch reports the release', async () => {
  const none = () => Promise.reject(new Error('one write too many'));
  const key = { name: runs().metadata.name, namespace: 'apps' };
  all.api.delete(PODS, key);
  all.report(key.name, ended(143));
  all.api.delete(PODS, key, { gracePeriodSeconds: 0 });
  const pod = all.api.get(PODS, key) as Pod;
  await releaseTask(all.kube, pod);
  expect(all.api.peek(PODS, key)).toBeUndefined();
  await releaseTask({ delete: none, patch: none }, pod);
});

describe('a stopping task whose job has since shortened its grace period', () => {
  const dying = (ownSeconds: number, givenSeconds: number): Pod => {
    const pod = taskPod({ status: RUNNING });
    const metadata = {
      ...pod.metadata,
      deletionTimestamp: isoTime(NOW_MS),
      deletionGracePeriodSeconds: givenSeconds,
    };
    return { ...pod, metadata, spec: { ...pod.spec, terminationGracePeriodSeconds: ownSeconds } };
  };

  test.each([
    ['its own is longer', dying(600, 600), true],
    ['its own is the same', dying(1, 1), false],
    ['its own is shorter', dying(0, 0), false],
    ['whoever deleted it asked for another one', dying(600, 60), false],
    ['it has ended', { ...dying(600, 600), status: ended(0, isoTime(NOW_MS)) }, false],
    ['nobody deletes it', taskPod({ status: RUNNING }), false],
  ])('%s', (_which, pod, isSlower) => {
    expect(isEndingSlowerThan(pod, 1)).toBe(isSlower);
  });

  test('gets the shorter grace period', async () => {
    const pod = runs();
    await kill(all.kube, taskViewOf(pod), { ...ORDER, graceSeconds: 600 });
    await shortenGracePeriod(all.kube, stored(pod), 1);
    expect(stored(pod).metadata.deletionGracePeriodSeconds).toBe(1);
  });
});

describe('a task whose Pod is deleted by another client', () => {
  const key = { name: 'shop-0-0', namespace: 'apps' };
  const SLOW = isoTime(SIMULATION_START_MS - 120_000);

  test.each([
    ['if it is still running', []],
    ['even if it has ended since', [() => all.report(key.name, ended(0, SLOW))]],
  ])('is recorded as alive at the time of the deletion, %s', async (_when, steps) => {
    const pod = runs();
    all.api.delete(PODS, key);
    for (const step of steps) step();
    expect(isUnexplainedDeletion(stored(pod))).toBe(true);
    await explainDeletion(all.kube, stored(pod), NOW_MS);
    all.report(key.name, ended(0, SLOW));
    // The kubelet's final deletion. After it, the Pod no longer shows that it was alive when
    // deleted.
    all.api.delete(PODS, key, { gracePeriodSeconds: 0 });
    expect(isUnexplainedDeletion(stored(pod))).toBe(false);
    expect(stateOf(pod)).toBe('KILLED');
  });

  test('counts as finished if it had already ended', async () => {
    const pod = runs();
    all.report(key.name, ended(0, SLOW));
    all.api.delete(PODS, key);
    expect(isUnexplainedDeletion(stored(pod))).toBe(false);
    expect(stateOf(pod)).toBe('FINISHED');
  });

  test('is not marked as killed if the Pod changed in the meantime', async () => {
    const pod = runs();
    all.api.delete(PODS, key);
    const seen = stored(pod);
    all.report(key.name, ended(0, SLOW));
    await explainDeletion(all.kube, seen, NOW_MS);
    expect(stored(pod).metadata.annotations?.[ANNOTATION.killedAt]).toBeUndefined();
  });

  test.each([
    ['PreemptionByScheduler', 'kube-scheduler preempted it'],
    ['DeletionByTaintManager', 'it does not tolerate a NoExecute taint of its node'],
    ['EvictionByEvictionAPI', 'its Pod was evicted, for example by kubectl drain'],
    ['SomethingNew', 'its Pod was deleted by somebody else'],
  ])('is killed with a reason that describes the disruption %s', async (disruption, reason) => {
    const pod = runs();
    const conditions = [{ type: 'DisruptionTarget', status: 'True', reason: disruption }];
    all.report(key.name, { ...RUNNING, conditions });
    all.api.delete(PODS, key);
    await explainDeletion(all.kube, stored(pod), NOW_MS);
    all.report(key.name, { ...ended(143), conditions });
    expect(taskViewOf(stored(pod)).state).toMatchObject({ state: 'KILLED', reason });
  });

  test('keeps an existing kill reason', async () => {
    const pod = runs();
    all.api.patch(PODS, key, 'merge', {
      metadata: { annotations: { [ANNOTATION.killReason]: 'its node is drained' } },
    });
    all.api.delete(PODS, key);
    await explainDeletion(all.kube, stored(pod), NOW_MS);
    expect(stored(pod).metadata.annotations?.[ANNOTATION.killReason]).toBe('its node is drained');
  });
});

describe('a task that a PodDisruptionBudget protects', () => {
  const BUDGET = { name: 'shop', namespace: 'apps' };
  const allow = (disruptionsAllowed: number): void => {
    all.api.patch(
      DISRUPTION_BUDGETS,
      BUDGET,
      'merge',
      { status: { observedGeneration: 1, disruptionsAllowed } },
      { subresource: 'status' },
    );
  };
  const intentOf = (pod: Pod): string | undefined =>
    stored(pod).metadata.annotations?.[ANNOTATION.intent];
  beforeEach(() => {
    const selector = { matchLabels: { [LABEL.job]: 'shop' } };
    all.api.create(DISRUPTION_BUDGETS, { metadata: BUDGET, spec: { selector } } as KubeObject);
    allow(0);
  });

  test.each(['preemption', 'drain'] as const)(
    'is not evicted (%s), and nothing is recorded or changed',
    async (cause) => {
      const pod = runs();
      const calls: string[] = [];
      const onAllowed = async (): Promise<void> => void calls.push('allowed');
      const outcome = await kill(all.kube, taskViewOf(pod), { ...ORDER, cause, onAllowed });
      expect(outcome).toMatchObject({
        kind: 'blocked',
        message: expect.stringContaining('disruption budget'),
      });
      expect(stored(pod)).toEqual(pod);
      expect(calls).toEqual([]);
      allow(1);
      expect(await kill(all.kube, taskViewOf(pod), { ...ORDER, cause, onAllowed })).toEqual({
        kind: 'stopped',
      });
      expect(calls).toEqual(['allowed']);
      expect(stored(pod).metadata.deletionTimestamp).toBeDefined();
      expect(stateOf(pod)).toBe(cause === 'drain' ? 'DRAINING' : 'PREEMPTING');
    },
  );

  test.each([
    ['forbidden', 'admission webhook "a" denied the request: not now'],
    ['undecided', 'failed calling webhook "a"'],
  ] as const)('reports an eviction that a webhook blocks (%s)', async (code, message) => {
    const pod = runs();
    const evict = () => Promise.reject(new KubeApiError(code, message));
    const kube = new Proxy(all.kube, {
      get: (target, name: keyof KubeApi) => (name === 'evict' ? evict : target[name].bind(target)),
    });
    expect(await kill(kube, taskViewOf(pod), ORDER)).toEqual({ kind: 'blocked', message });
    expect(stored(pod)).toEqual(pod);
  });

  const addJobBudget = (jobUid = 'uid-shop'): void => {
    const metadata = { ...BUDGET, name: 'shop-mezzo-sla', labels: { [LABEL.job]: 'shop' } };
    const selector = { matchLabels: { [LABEL.jobUid]: jobUid } };
    all.api.create(DISRUPTION_BUDGETS, { metadata, spec: { selector } } as KubeObject);
  };

  test.each([
    ['a preemption', 'stopped', { cause: 'preemption' }],
    ['a drain', 'blocked', { cause: 'drain' }],
    ['a drain that overrides the SLA', 'stopped', { cause: 'drain', overridesSla: true }],
  ] as const)("under only its job's own budget, %s is %s", async (_what, kind, order) => {
    all.api.delete(DISRUPTION_BUDGETS, BUDGET);
    addJobBudget();
    const pod = runs();
    expect(await kill(all.kube, taskViewOf(pod), { ...ORDER, ...order })).toMatchObject({
      kind,
    });
    expect(taskViewOf(stored(pod)).deleting).toBe(kind === 'stopped');
  });

  test.each([
    ['also selects it', 'uid-shop'],
    ['selects other Pods', 'uid-earlier'],
  ])("is not preempted if its job's own budget %s", async (_what, jobUid) => {
    addJobBudget(jobUid);
    expect(await kill(all.kube, taskViewOf(runs()), ORDER)).toMatchObject({ kind: 'blocked' });
  });

  test('can still be stopped by its own job', async () => {
    const pod = runs();
    await kill(all.kube, taskViewOf(pod), { ...ORDER, cause: 'restart' });
    expect(stored(pod).metadata.deletionTimestamp).toBeDefined();
  });

  test('has its kill reason cleared if the budget blocks the eviction after the dry run', async () => {
    const pod = runs();
    allow(1);
    const kube: KillTools['kube'] = {
      get: all.kube.get.bind(all.kube),
      patch: (...call) => all.kube.patch(...call),
      delete: (...call) => all.kube.delete(...call),
      evict: (key, options) => {
        if (options?.dryRun !== true) allow(0);
        return all.kube.evict(key, options);
      },
    };
    const order = { ...ORDER, annotations: { [ANNOTATION.preemptedBy]: 'x.1' } };
    expect(await kill(kube, taskViewOf(pod), order)).toMatchObject({ kind: 'blocked' });
    expect(stored(pod).metadata.annotations).toEqual(pod.metadata.annotations);
    expect(stateOf(pod)).toBe('RUNNING');
  });

  test("is added back to its job's Services if the eviction is blocked after it was removed from them", async () => {
    const owner = { apiVersion: API_VERSION, kind: 'ServiceJob', name: 'shop', uid: 'uid-shop' };
    const pod = all.pod(taskPod({ status: RUNNING, metadata: { ownerReferences: [owner] } }));
    const order = { ...ORDER, cause: 'drain' } as const;
    allow(1);
    await kill(all.kube, taskViewOf(pod), { ...order, leavesFirst: true });
    expect(stored(pod).metadata.deletionTimestamp).toBeUndefined();
    expect(stored(pod).metadata.labels?.[LABEL.jobUid]).toBeUndefined();
    allow(0);
    const outcome = await kill(all.kube, taskViewOf(stored(pod)), order);
    expect(outcome).toMatchObject({ kind: 'blocked' });
    expect(stored(pod).metadata.labels?.[LABEL.jobUid]).toBe('uid-shop');
  });

  test('loses the intent annotation left by an earlier operator process when its eviction is blocked', async () => {
    const pod = runs();
    all.api.patch(PODS, { name: pod.metadata.name, namespace: 'apps' }, 'merge', {
      metadata: { annotations: { [ANNOTATION.intent]: 'drain' } },
    });
    await kill(all.kube, taskViewOf(stored(pod)), { ...ORDER, cause: 'drain' });
    expect(intentOf(pod)).toBeUndefined();
  });
});

test('a guest stays, tracked by its Job, if the order is withdrawn just before the eviction', async () => {
  const finalizers = ['batch.kubernetes.io/job-tracking'];
  const ownerReferences = [
    { apiVersion: 'batch/v1', kind: 'Job', name: 'sum', uid: 'sum', controller: true },
  ];
  const metadata = { name: 'sum-1', namespace: 'apps', finalizers, ownerReferences };
  const pod = all.pod({ ...taskPod({ status: RUNNING }), metadata });
  const task = { ...taskViewOf(pod), pod: { ...pod, guest: {} } as Pod };
  const isWithdrawn = () => !stored(pod).metadata.finalizers?.length;
  const outcome = await kill(all.kube, task, { ...ORDER, hasPassedDryRun: true, isWithdrawn });
  expect(stored(pod).metadata.deletionTimestamp).toBeUndefined();
  expect(stored(pod).metadata.finalizers).toEqual(finalizers);
  expect(outcome.kind).toBe('withdrawn');
});

test.each([
  { arrives: true, events: ['TaskPreempted'] },
  { arrives: false, events: [] },
])(
  'an eviction without a reply has the events $events if its arrival is $arrives',
  async ({ arrives, events }) => {
    const pod = runs();
    const kube: KillTools['kube'] = {
      get: all.kube.get.bind(all.kube),
      patch: (...call) => all.kube.patch(...call),
      delete: (...call) => all.kube.delete(...call),
      async evict(key, options) {
        if (arrives) await all.kube.evict(key, options);
        throw new KubeApiError('unknownOutcome', 'no reply');
      },
    };
    const recorded: string[] = [];
    const recorder: KillTools['recorder'] = {
      event: (_about, _type, reason) => void recorded.push(reason),
    };
    const order = { ...ORDER, hasPassedDryRun: true };
    const killing = killTask({ kube, world: all.world, recorder }, taskViewOf(pod), order);
    await expect(killing).rejects.toThrow('no reply');
    expect(recorded).toEqual(events);
  },
);

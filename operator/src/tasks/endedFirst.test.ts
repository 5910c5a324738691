import { beforeEach, describe, expect, test } from '@jest/globals';
import { isoTime } from '../../../common/model/timestamps.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { ended, OperatorWorld, RUNNING, taskPod } from '../../../test/support/operatorWorld.ts';
import { hasEndedFirst, withEarlierEnds } from './endedFirst.ts';
import { createEndRecorder } from './endRecorder.ts';
import { taskViewOf } from './taskView.ts';

const KEY = { name: 'shop-0-0', namespace: 'apps' };

let clock: FakeClock;
let all: OperatorWorld;
beforeEach(async () => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  all.pod(taskPod({ status: RUNNING }));
  await clock.advance(600_000);
});

const stateOf = (pod: unknown): string => taskViewOf(pod as Pod).state.state;

describe('a task that exited on its own', () => {
  test.each([
    ['FINISHED', 0],
    ['FAILED', 3],
  ])(
    'stays %s when its Pod is deleted immediately, even after a leader change',
    async (state, exitCode) => {
      all.report(KEY.name, ended(exitCode, isoTime(clock.nowMs())));
      await clock.advance(1_000);
      all.api.delete(PODS, KEY);
      expect(stateOf(all.world.pods.get(KEY))).toBe(state);
      const recorder = createEndRecorder(all);
      expect(await recorder.reconcile('apps/shop-0-0')).toMatchObject({ kind: 'requeueAfter' });
      expect(await recorder.reconcile('apps/shop-0-0')).toEqual({ kind: 'awaitChange' });
      // A new leader has none of the in-memory state, only the Pod stored in the API server.
      expect(stateOf(all.api.get(PODS, KEY))).toBe(state);
    },
  );

  test('causes no extra write when Mezzo releases its Pod', async () => {
    const patch = () => Promise.reject(new Error('one write too many'));
    const recorder = createEndRecorder({ world: all.world, kube: { patch } });
    all.report(KEY.name, ended(0, isoTime(clock.nowMs())));
    all.api.delete(PODS, KEY);
    await recorder.reconcile('apps/shop-0-0');
    all.api.patch(PODS, KEY, 'merge', { metadata: { finalizers: null } }, {});
    expect(await recorder.reconcile('apps/shop-0-0')).toEqual({ kind: 'awaitChange' });
  });
});

test('a task that exits after its Pod was deleted counts as killed', () => {
  all.api.delete(PODS, KEY);
  all.report(KEY.name, ended(0, isoTime(clock.nowMs())));
  all.api.delete(PODS, KEY, { gracePeriodSeconds: 0 });
  expect(stateOf(all.world.pods.get(KEY))).toBe('KILLED');
});

test.each([
  ['Never', true],
  ['Always', false],
])(
  'decides whether one of several containers ended before the deletion, with restart policy %s',
  (restartPolicy, isEnd) => {
    const terminated = { exitCode: 1, finishedAt: '2026-01-01T00:05:00Z' };
    const running = { startedAt: '2026-01-01T00:00:01Z' };
    const pod: Pod = {
      metadata: { name: 'g' },
      spec: { restartPolicy, containers: [{ name: 'a' }, { name: 'b' }] as never },
      status: {
        phase: 'Running',
        containerStatuses: [
          { name: 'a', state: { terminated } },
          { name: 'b', state: { running } },
        ],
      },
    };
    const metadata = { name: 'g', deletionTimestamp: '2026-01-01T00:05:31Z' };
    const deleted = withEarlierEnds({ ...pod, metadata }, pod);
    const later = withEarlierEnds({ ...pod, metadata }, deleted);
    expect(['a', 'b'].map((name) => hasEndedFirst(later, name))).toEqual([isEnd, false]);
  },
);

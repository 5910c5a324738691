import { beforeEach, expect, test } from '@jest/globals';
import { viewedTask, viewOf } from '../../../../../test/support/clusterViews.ts';
import { FakeClock } from '../../../../../test/support/fakeClock.ts';
import type { ClusterListener, ViewedTask } from '../../../mesosAdmin/state/types.ts';
import { ClusterWatch } from './clusterWatch.ts';

let clock: FakeClock;
let watch: ClusterWatch;
let tasks: readonly ViewedTask[];
let changed: ClusterListener;
/** Runs between two steps of the next view. */
let meanwhile: (() => void)[];
let seen: string[];

beforeEach(async () => {
  [clock, tasks, meanwhile, seen] = [new FakeClock(), [], [], []];
  watch = new ClusterWatch({
    clock,
    *cluster() {
      const view = viewOf(...tasks);
      yield;
      meanwhile.shift()?.();
      return view;
    },
    onChange(listener) {
      changed = listener;
      return () => undefined;
    },
    onView: ({ events }) =>
      seen.push(events.map((event) => 'task' in event && event.task.state).join()),
    onFault: (error) => seen.push(String(error)),
  });
  await watch.started;
  [tasks, seen] = [[viewedTask('a')], []];
  changed();
});

test('the end of a task that leaves during a view is reported with the next, which is the last', async () => {
  meanwhile.push(() => {
    tasks = [];
    changed([viewedTask('a', { state: 'TASK_FINISHED' })]);
  });
  await clock.advance(10_000);
  expect(seen).toEqual(['TASK_RUNNING', 'TASK_FINISHED']);
});

test('a watch that stops during a view does not report it', async () => {
  meanwhile.push(() => watch.stop());
  await clock.advance(10_000);
  expect({ seen, meanwhile }).toEqual({ seen: [], meanwhile: [] });
});

test('a view that fails is reported, and the next change brings another', async () => {
  meanwhile.push(() => {
    throw new Error('no view');
  });
  await clock.advance(10_000);
  changed();
  await clock.advance(10_000);
  expect(seen).toEqual(['Error: no view', 'TASK_RUNNING']);
});

import { expect, test } from '@jest/globals';
import { viewOf as view, viewedTask } from '../../../../../test/support/clusterViews.ts';
import type { ClusterView, ViewedTask } from '../../../mesosAdmin/state/types.ts';
import { atOnce } from '../../../runtime/inSlices.ts';
import { diffEvents } from './diffEvents.ts';

const RUNNING = viewedTask('t');
const FINISHED = viewedTask('t', { state: 'TASK_FINISHED' });
const SUCCESSOR = { ...RUNNING, podUid: 'uid-next' };
test.each<[string, ClusterView, ClusterView, ViewedTask[], string[]]>([
  [
    'ended and was removed between two views gets TASK_UPDATED',
    view(RUNNING),
    view(),
    [FINISHED],
    ['TASK_UPDATED TASK_FINISHED'],
  ],
  ['was already reported as ended gets no event', view(FINISHED), view(), [FINISHED], []],
  [
    'started and ended between two views gets TASK_ADDED and TASK_UPDATED',
    view(),
    view(),
    [FINISHED],
    ['TASK_ADDED TASK_STAGING', 'TASK_UPDATED TASK_FINISHED'],
  ],
  [
    'has ended does not end again',
    view(FINISHED),
    view({ ...FINISHED, state: 'TASK_KILLED' }),
    [],
    [],
  ],
  ['is still there', view(RUNNING), view(FINISHED), [], ['TASK_UPDATED TASK_FINISHED']],
  ['is there again', view(RUNNING), view(RUNNING), [FINISHED], []],
  [
    'was removed ends before a successor with its id is added',
    view(RUNNING),
    view(SUCCESSOR),
    [FINISHED],
    ['TASK_UPDATED TASK_FINISHED', 'TASK_ADDED TASK_RUNNING'],
  ],
  [
    'is still listed ends before a successor with its id is added',
    view(RUNNING),
    view(SUCCESSOR, FINISHED),
    [],
    ['TASK_UPDATED TASK_FINISHED', 'TASK_ADDED TASK_RUNNING'],
  ],
  [
    'is first seen ended comes before a successor with its id',
    view(),
    view(SUCCESSOR, FINISHED),
    [],
    ['TASK_ADDED TASK_FINISHED', 'TASK_ADDED TASK_RUNNING'],
  ],
])('a task that %s', (_what, before, after, departed, events) => {
  const found = atOnce(diffEvents(before, after, departed)).map((event) =>
    'task' in event ? `${event.kind} ${event.task.state}` : event.kind,
  );
  expect(found).toEqual(events);
});

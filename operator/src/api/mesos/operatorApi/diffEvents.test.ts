import { expect, test } from '@jest/globals';
import type { ClusterView, ViewedTask } from '../../../mesos/state/types.ts';
import { diffEvents } from './diffEvents.ts';

const task = (id: string, state: ViewedTask['state']): ViewedTask => ({
  podUid: `uid-${id}`,
  podName: id,
  namespace: 'apps',
  container: 'task',
  labels: undefined,
  discovery: undefined,
  id,
  name: id,
  framework: 'f',
  executor: undefined,
  agent: 'node-1',
  role: 'web',
  resources: {},
  revocable: {},
  reserved: {},
  volumes: [],
  state,
  message: '',
  statuses: [],
  image: undefined,
  podIp: undefined,
  used: undefined,
});
const view = (...tasks: ViewedTask[]): ClusterView => ({
  agents: [],
  reservations: new Map(),
  frameworks: [],
  tasks,
  roles: [],
  windows: [],
  inverseAnswers: [],
});

const RUNNING = task('t', 'TASK_RUNNING');
const FINISHED = task('t', 'TASK_FINISHED');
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
  const found = diffEvents(before, after, departed).map((event) =>
    'task' in event ? `${event.kind} ${event.task.state}` : event.kind,
  );
  expect(found).toEqual(events);
});

import { expect, test } from '@jest/globals';
import type { FeedRows } from '../../../common/schema/http/feed.ts';
import type { ActivityEntry } from '../../wire.ts';
import { decideTaskDetails } from './taskDetails.ts';

const JOB = 'ServiceJob/shop/web';
const MINUTE = 60_000;

const row = (pod: string, more: object = {}): FeedRows['tasks'] => ({
  task: `shop/${pod}`,
  framework: 'mezzo-jobs',
  role: 'eng',
  job: JOB,
  instance: 0,
  generation: Number(pod.at(-1)),
  agent: 'node-1',
  tier: 'production',
  priority: 0,
  state: 'RUNNING',
  reason: '',
  message: '',
  created: 10 * MINUTE,
  resources: {},
  revocable: {},
  ...more,
});

const entry = (
  pod: string,
  minute: number,
  status: string,
  {
    job = JOB,
    message = '',
    uid = pod,
    ...details
  }: { readonly [field: string]: string | number } = {},
): ActivityEntry => ({
  id: `task/${uid}/${status}`,
  timestamp: new Date(minute * MINUTE).toISOString(),
  kind: 'task',
  namespace: 'shop',
  subject: pod,
  job: String(job),
  role: 'eng',
  status,
  message: String(message),
  details: { pod, agent: 'node-1', instance: 0, ...details },
});

const ENTRIES = [
  entry('web-0-2', 11, 'RUNNING'),
  entry('web-1-0', 9, 'FAILED', { instance: 1 }),
  entry('web-0-1', 8, 'FAILED', { lastLines: 'no such table\ngiving up', message: 'exit code 3' }),
  entry('other-0-0', 7, 'FAILED', { job: 'ServiceJob/shop/other' }),
  entry('web-0-1', 6, 'RUNNING'),
  entry('web-0-0', 5, 'LOST'),
];

test("lists an instance's attempts from both existing Pods and the journal", () => {
  const live = row('web-0-2');
  const facts = { task: 'shop/web-0-2', row: live, siblings: [live], entries: ENTRIES };
  const details = decideTaskDetails(facts);
  expect(details?.attempts.map(({ task, state }) => [task, state])).toEqual([
    ['shop/web-0-2', 'RUNNING'],
    ['shop/web-0-1', 'FAILED'],
    ['shop/web-0-0', 'LOST'],
  ]);
  expect(details?.lastWords).toBeNull();
});

test('takes the last log lines from the journal when the Pod was deleted', () => {
  const facts = { task: 'shop/web-0-1', row: undefined, siblings: [], entries: ENTRIES };
  expect(decideTaskDetails(facts)).toMatchObject({
    row: null,
    lastWords: 'no such table\ngiving up',
    attempts: [{ generation: 2 }, { generation: 1, message: 'exit code 3' }, { generation: 0 }],
    steps: [
      { state: 'RUNNING', time: 6 * MINUTE },
      { state: 'FAILED', time: 8 * MINUTE },
    ],
  });
});

test('treats a terminal state as the latest state, even if the node gave it an earlier timestamp', () => {
  const end = entry('web-0-1', 8, 'FAILED', { lastLines: 'giving up', message: 'exit code 3' });
  const before = entry('web-0-1', 8.01, 'STARTING', { message: 'no longer ready' });
  const facts = { task: 'shop/web-0-1', row: undefined, siblings: [], entries: [before, end] };
  expect(decideTaskDetails(facts)).toMatchObject({
    lastWords: 'giving up',
    attempts: [{ state: 'FAILED', message: 'exit code 3' }],
  });
});

const EARLIER_POD = [
  entry('web-0-0', 10.01, 'KILLED', { uid: 'earlier', lastLines: 'shutting down' }),
  entry('web-0-0', 2, 'RUNNING', { uid: 'earlier' }),
];

test.each([
  ['exists', row('web-0-0')],
  ['was deleted', undefined],
])(
  'omits journal entries of an earlier Pod with the same name when the latest Pod %s',
  (_when, live) => {
    const entries = [entry('web-0-0', 10, 'RUNNING'), ...EARLIER_POD];
    const facts = { task: 'shop/web-0-0', row: live, siblings: [], entries };
    expect(decideTaskDetails(facts)).toMatchObject({
      steps: [{ state: 'RUNNING', time: 10 * MINUTE }],
      attempts: [{ state: 'RUNNING' }],
      lastWords: null,
    });
  },
);

test('omits journal entries of an earlier Pod with the same name, even if the new Pod has no entries yet', () => {
  const facts = { task: 'shop/web-0-0', row: row('web-0-0'), siblings: [], entries: EARLIER_POD };
  expect(decideTaskDetails(facts)).toMatchObject({ steps: [], lastWords: null });
});

test('a framework task has no other attempts, and is matched by Pod name rather than task id', () => {
  const own = { ...entry('t-77', 9, 'FAILED', { job: '', message: 'gone' }), subject: 'my task' };
  const others = entry('t-78', 9, 'FAILED', { job: '' });
  const details = decideTaskDetails({
    task: 'shop/t-77',
    row: row('t-77', { job: undefined, state: 'FAILED' }),
    siblings: [],
    entries: [others, own],
  });
  expect(details?.attempts).toHaveLength(1);
  expect(details?.steps).toEqual([{ state: 'FAILED', time: 9 * MINUTE }]);
});

test.each([
  ['exists', row('web-0-1', { state: 'FAILED', message: 'exit code 3' })],
  ['was deleted', undefined],
])('a task without output has no last output, if its Pod %s', (_when, live) => {
  const entries = [entry('web-0-1', 8, 'FAILED', { message: 'exit code 3' })];
  const details = decideTaskDetails({ task: 'shop/web-0-1', row: live, siblings: [], entries });
  expect(details).toMatchObject({ lastWords: null, attempts: [{ message: 'exit code 3' }] });
});

test('returns undefined for an unknown task', () => {
  const facts = { task: 'shop/x', row: undefined, siblings: [], entries: ENTRIES };
  expect(decideTaskDetails(facts)).toBeUndefined();
});

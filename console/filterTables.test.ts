import { expect, test } from '@jest/globals';
import { TASK_STATES } from '../common/model/taskState.ts';
import { InstanceCounts } from '../common/schema/crd/serviceJob.ts';
import type { FeedRows, FeedTable } from '../common/schema/http/feed.ts';
import { type FilterTable, matcherOf, parseFilter } from './filter.ts';
import { FILTER_TABLES } from './filterTables.ts';
import {
  agentShown,
  frameworkShown,
  JOB_STATE_NAMES,
  jobShown,
  taskShown,
} from './words/states.ts';

/** Returns the faults of a filter, or else whether it finds the row. */
function finds(table: FeedTable, text: string, row: object) {
  const filter = parseFilter(text, FILTER_TABLES[table]);
  const isFound = matcherOf(filter, FILTER_TABLES[table] as FilterTable<object>, 0)(row);
  return filter.faults.length > 0 ? filter.faults : isFound;
}

function expectFoundBy(table: FeedTable, label: string, row: object): void {
  for (const term of [`state:"${label}"`, `state:${label.toLowerCase().replaceAll(' ', '-')}`])
    expect([term, finds(table, term, row), finds(table, `-${term}`, row)]).toEqual([
      term,
      true,
      false,
    ]);
}

const job = (more: object) =>
  ({
    job: 'ServiceJob/a/b',
    paused: false,
    counts: { desired: 1 },
    ...more,
  }) as object as FeedRows['jobs'];
const cron = (more: object) => job({ job: 'CronJob/a/b', ...more });
const having = (name: string) => job({ problems: [{ name, message: '' }] });
const guests = { isAdmitted: true, sets: [] };

const JOBS: { readonly [state: string]: FeedRows['jobs'] } = {
  'Update failed': job({ update: 'ERROR' }),
  Stopped: job({ result: 'Failed', stopped: true }),
  Failed: job({ result: 'Failed' }),
  'Rolling back': job({ update: 'ROLLING_BACK' }),
  Skipped: job({ result: 'Failed', after: 'Skipped' }),
  Stalled: job({ stalled: { reason: 'Invalid', message: '' } }),
  'Pods refused': job({ guests: { ...guests, fault: { gated: 1 } } }),
  'Waits for approval': job({ approval: 'x' }),
  Throttled: job({ counts: { throttled: 2 } }),
  'Gang stuck': having('GangStuck'),
  'Tasks failing': having('InstancesFailing'),
  'Process failing': having('ProcessFailing'),
  Refused: having('WorkRefused'),
  'Cannot start': having('CannotStart'),
  Waits: job({ waitingSince: 1, counts: { pending: 7 } }),
  'Waits for jobs': job({ after: 'Waiting' }),
  'Not scheduled': job({ guests, counts: { unscheduled: 1 } }),
  'Rolled back': job({ update: 'ROLLED_BACK' }),
  'Update waits': job({ updateHeld: true }),
  Updating: job({ update: 'ROLLING_FORWARD' }),
  'Update paused': job({ update: 'ROLL_BACK_PAUSED' }),
  Suspended: cron({ paused: true }),
  'Run waits': cron({ counts: { waiting: 1 } }),
  Succeeded: job({ result: 'Succeeded' }),
  Starting: job({}),
  Running: job({ counts: { running: 1 } }),
  'On demand': cron({ trigger: 'onDemand' }),
  'Follows jobs': cron({ trigger: 'after' }),
  Scheduled: cron({}),
  Stopping: job({ guests, counts: { killing: 1 } }),
  Ended: job({ guests }),
  'Scaled to 0': job({ counts: { desired: 0 } }),
};

test.each(Object.entries(JOBS))('a job that is shown as %s is found by that word', (state, row) => {
  expect(jobShown(row).label).toMatch(new RegExp(`${state}?$`, 'i'));
  expectFoundBy('jobs', state, row);
});

test('these examples cover every state of a job', () => {
  expect(new Set(Object.keys(JOBS))).toEqual(new Set(JOB_STATE_NAMES.labels));
});

test.each([...TASK_STATES, 'STAGING', 'UNREACHABLE', 'ERROR', 'DROPPED', 'GONE'])(
  'a task that is %s is found by its label and by its code',
  (state) => {
    for (const name of [taskShown(state).label, state]) expectFoundBy('tasks', name, { state });
  },
);

test.each([
  undefined,
  'NodeNotReady',
  'AgentSuspect',
  'AwaitingDaemonSets',
  'NodeDeleting',
  'InMaintenance',
  'AgentFrozen',
  'NodeCordoned',
  'NodeTainted',
  'PodLimitReached',
])('a node that is closed by %s is found by its label and by its code', (closed) => {
  const row = { closed, capacity: {}, allocated: {} };
  for (const name of [agentShown(row).label, closed ?? 'open', closed ? 'closed' : 'open'])
    expectFoundBy('agents', name, row);
});

test.each([
  ['connected', { connected: true, completed: false }],
  ['disconnected', { connected: false, completed: false }],
  ['completed', { connected: false, completed: true }],
])('a %s framework is found by its label and by that word', (code, row) => {
  for (const name of [frameworkShown(row).label, code]) expectFoundBy('frameworks', name, row);
});

const COUNTED = [...Object.keys(InstanceCounts.shape), 'missed', 'unscheduled', 'ended'];

test.each<[string, object]>([
  ...COUNTED.filter((state) => state !== 'desired' && state !== 'updated').map(
    (state): [string, object] => [state, { counts: { [state]: 1 } }],
  ),
  ['rolled_forward', { update: 'ROLLED_FORWARD' }],
  ['aborted', { update: 'ABORTED' }],
  ['paused', { paused: true }],
])('state:%s finds a job by its instances or its update', (state, more) => {
  expectFoundBy('jobs', state, job(more));
});

test('a state finds no job in another state', () => {
  const found = Object.entries(JOBS).filter(([, row]) => finds('jobs', 'state:suspended', row));
  expect(found.map(([state]) => state)).toEqual(['Suspended']);
});

import type { ProblemName } from '../../common/model/problems/problemTable.ts';
import type { TaskState } from '../../common/model/taskState.ts';
import type { FeedRows } from '../../common/schema/http/feed.ts';
import type { Mark } from '../wire.ts';
import { isCronJob } from './jobKey.ts';
import { countText } from './numbers.ts';
import { problemTitle } from './problems.ts';
import { reasonText } from './reasons.ts';

/** A mark (shape and colour), and the label that is always shown beside it. */
export interface Shown {
  readonly mark: Mark;
  readonly label: string;
}

const TASKS: { readonly [State in TaskState]: Shown } = {
  FAILED: { mark: 'failed', label: 'Failed' },
  LOST: { mark: 'lost', label: 'Lost' },
  PARTITIONED: { mark: 'lost', label: 'Node silent' },
  THROTTLED: { mark: 'throttled', label: 'Throttled' },
  INIT: { mark: 'pending', label: 'Pending' },
  PENDING: { mark: 'pending', label: 'Pending' },
  PREEMPTING: { mark: 'stopping', label: 'Preempted' },
  DRAINING: { mark: 'stopping', label: 'Draining' },
  RESTARTING: { mark: 'stopping', label: 'Restarting' },
  KILLING: { mark: 'stopping', label: 'Stopping' },
  ASSIGNED: { mark: 'starting', label: 'Assigned' },
  STARTING: { mark: 'starting', label: 'Starting' },
  RUNNING: { mark: 'running', label: 'Running' },
  KILLED: { mark: 'finished', label: 'Stopped' },
  FINISHED: { mark: 'finished', label: 'Finished' },
};
const RANKS = Object.keys(TASKS);

/** States that only Mesos has. */
const MESOS: { readonly [state: string]: Shown } = {
  STAGING: { mark: 'starting', label: 'Staging' },
  UNREACHABLE: TASKS.PARTITIONED,
  ERROR: { mark: 'failed', label: 'Refused' },
  DROPPED: { mark: 'lost', label: 'Dropped' },
  GONE: { mark: 'lost', label: 'Gone' },
};

export const taskShown = (state: string): Shown =>
  TASKS[state as TaskState] ?? MESOS[state] ?? { mark: 'lost', label: reasonText(state) };

/** Sort rank of a state: problems first. */
export function taskRank(state: string): number {
  const rank = RANKS.indexOf(state);
  return rank < 0 ? RANKS.length : rank;
}

type JobRow = FeedRows['jobs'];

interface JobCase {
  readonly holds: (job: JobRow) => boolean;
  readonly show: (job: JobRow) => Shown;
}

const count = (job: JobRow, state: string): number => job.counts?.[state] ?? 0;
const shown = (mark: Mark, label: string) => (): Shown => ({ mark, label });

/** True if a fault keeps Pods of this owner gated. */
export const isRefused = ({ guests }: JobRow): boolean => (guests?.fault?.gated ?? 0) > 0;

/** The problems that the counts of a job hide, because its tasks count as starting or running. */
const HIDDEN: readonly ProblemName[] = [
  'GangStuck',
  'InstancesFailing',
  'ProcessFailing',
  'WorkRefused',
  'CannotStart',
];

const hiddenProblemOf = ({ problems }: JobRow) =>
  problems?.find(({ name, dueAt }) => HIDDEN.includes(name) && dueAt === undefined);

/** The reason that a list shows beside the state of a job. */
export const jobReason = (job: JobRow): string | undefined =>
  hiddenProblemOf(job)?.message ?? job.why ?? job.stalled?.message;

/** Job states, ordered by urgency. A row shows the first case that matches. */
const JOB_CASES: readonly JobCase[] = [
  {
    holds: ({ update }) => update === 'FAILED' || update === 'ERROR',
    show: shown('failed', 'Update failed'),
  },
  {
    holds: ({ result, after }) => result === 'Failed' && after !== 'Skipped',
    show: shown('failed', 'Failed'),
  },
  { holds: ({ update }) => update === 'ROLLING_BACK', show: shown('failed', 'Rolling back') },
  { holds: ({ after }) => after === 'Skipped', show: shown('stopping', 'Skipped') },
  {
    holds: ({ stalled }) => stalled !== undefined && stalled.reason !== 'RolledBack',
    show: shown('failed', 'Stalled'),
  },
  { holds: isRefused, show: shown('failed', 'Pods refused') },
  { holds: ({ approval }) => approval !== undefined, show: shown('pending', 'Waits for approval') },
  {
    holds: (job) => count(job, 'throttled') > 0,
    show: (job) => ({
      mark: 'throttled',
      label: `${countText(count(job, 'throttled'), 'instance')} throttled`,
    }),
  },
  {
    holds: (job) => hiddenProblemOf(job) !== undefined,
    show: (job) => ({
      mark: 'failed',
      label: problemTitle(hiddenProblemOf(job)?.name ?? 'Warning'),
    }),
  },
  {
    holds: (job) => job.waitingSince !== undefined && count(job, 'pending') > 0,
    show: (job) => ({
      mark: 'pending',
      label: countText(count(job, 'pending'), 'waits', 'wait'),
    }),
  },
  { holds: ({ after }) => after === 'Waiting', show: shown('pending', 'Waits for jobs') },
  { holds: (job) => count(job, 'unscheduled') > 0, show: shown('pending', 'Not scheduled') },
  { holds: ({ update }) => update === 'ROLLED_BACK', show: shown('failed', 'Rolled back') },
  { holds: ({ updateHeld }) => updateHeld === true, show: shown('pending', 'Update waits') },
  { holds: ({ update }) => update === 'ROLLING_FORWARD', show: shown('starting', 'Updating') },
  {
    holds: ({ update }) => update?.endsWith('_PAUSED') === true,
    show: shown('stopping', 'Update paused'),
  },
  { holds: ({ job, paused }) => paused && isCronJob(job), show: shown('stopping', 'Suspended') },
  { holds: ({ result }) => result === 'Succeeded', show: shown('finished', 'Succeeded') },
  { holds: (job) => count(job, 'starting') > 0, show: shown('starting', 'Starting') },
  { holds: (job) => count(job, 'running') > 0, show: shown('running', 'Running') },
  { holds: ({ trigger }) => trigger === 'onDemand', show: shown('finished', 'On demand') },
  { holds: ({ trigger }) => trigger === 'after', show: shown('finished', 'Follows jobs') },
  { holds: ({ job }) => isCronJob(job), show: shown('finished', 'Scheduled') },
  {
    holds: (job) => job.guests !== undefined && count(job, 'killing') > 0,
    show: shown('stopping', 'Stopping'),
  },
  { holds: ({ guests }) => guests !== undefined, show: shown('finished', 'Ended') },
  { holds: (job) => count(job, 'desired') === 0, show: shown('finished', 'Scaled to 0') },
];

export const jobShown = (job: JobRow): Shown =>
  JOB_CASES.find(({ holds }) => holds(job))?.show(job) ?? { mark: 'starting', label: 'Starting' };

export function jobRank(job: JobRow): number {
  const rank = JOB_CASES.findIndex(({ holds }) => holds(job));
  return rank < 0 ? JOB_CASES.length : rank;
}

const UPDATES: { readonly [state: string]: Shown } = {
  ROLLING_FORWARD: { mark: 'starting', label: 'rolling forward' },
  ROLLING_BACK: { mark: 'failed', label: 'rolling back' },
  ROLL_FORWARD_PAUSED: { mark: 'stopping', label: 'paused' },
  ROLL_BACK_PAUSED: { mark: 'stopping', label: 'rollback paused' },
  ROLLED_FORWARD: { mark: 'finished', label: 'done' },
  ROLLED_BACK: { mark: 'failed', label: 'rolled back' },
  ABORTED: { mark: 'stopping', label: 'aborted' },
  FAILED: { mark: 'failed', label: 'failed' },
  ERROR: { mark: 'failed', label: 'cannot continue' },
};
export const updateShown = (state: string): Shown =>
  UPDATES[state] ?? { mark: 'starting', label: reasonText(state).toLowerCase() };

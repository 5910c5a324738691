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

/** The names by which a filter finds the states of a list. */
export interface StateNames {
  readonly labels: readonly string[];
  /** The names that objects and links use. */
  readonly codes: readonly string[];
}

const namesIn = (table: { readonly [code: string]: Shown }, ...codes: string[]): StateNames => ({
  labels: Object.values(table).map(({ label }) => label),
  codes: [...Object.keys(table), ...codes],
});

export const TASK_STATE_NAMES = namesIn({ ...TASKS, ...MESOS });

/** Sort rank of a state: problems first. */
export function taskRank(state: string): number {
  const rank = RANKS.indexOf(state);
  return rank < 0 ? RANKS.length : rank;
}

type JobRow = FeedRows['jobs'];

interface JobCase extends Shown {
  readonly holds: (job: JobRow) => boolean;
  /** Returns a text with figures that is shown in place of the label. */
  readonly counted?: ((job: JobRow) => string) | undefined;
}

const count = (job: JobRow, state: string): number => job.counts?.[state] ?? 0;
const when = (
  mark: Mark,
  label: string,
  holds: JobCase['holds'],
  counted?: JobCase['counted'],
): JobCase => ({ mark, label, holds, counted });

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
  when('failed', 'Update failed', ({ update }) => update === 'FAILED' || update === 'ERROR'),
  when(
    'failed',
    'Failed',
    (job) => job.result === 'Failed' && job.after !== 'Skipped' && !job.stopped,
  ),
  when('failed', 'Rolling back', ({ update }) => update === 'ROLLING_BACK'),
  when('stopping', 'Stopped', ({ stopped }) => stopped === true),
  when('stopping', 'Skipped', ({ after }) => after === 'Skipped'),
  when('failed', 'Stalled', ({ stalled }) => !!stalled && stalled.reason !== 'RolledBack'),
  when('failed', 'Pods refused', isRefused),
  when('pending', 'Waits for approval', ({ approval }) => approval !== undefined),
  when(
    'throttled',
    'Throttled',
    (job) => count(job, 'throttled') > 0,
    (job) => `${countText(count(job, 'throttled'), 'instance')} throttled`,
  ),
  ...HIDDEN.map((name) =>
    when('failed', problemTitle(name), (job) => hiddenProblemOf(job)?.name === name),
  ),
  when(
    'pending',
    'Waits',
    (job) => job.waitingSince !== undefined && count(job, 'pending') > 0,
    (job) => countText(count(job, 'pending'), 'waits', 'wait'),
  ),
  when('pending', 'Waits for jobs', ({ after }) => after === 'Waiting'),
  when('pending', 'Not scheduled', (job) => count(job, 'unscheduled') > 0),
  when('failed', 'Rolled back', ({ update }) => update === 'ROLLED_BACK'),
  when('pending', 'Update waits', ({ updateHeld }) => updateHeld === true),
  when('starting', 'Updating', ({ update }) => update === 'ROLLING_FORWARD'),
  when('stopping', 'Update paused', ({ update }) => update?.endsWith('_PAUSED') === true),
  when('stopping', 'Suspended', ({ job, paused }) => paused && isCronJob(job)),
  when('pending', 'Run waits', (job) => count(job, 'waiting') > 0),
  when('finished', 'Succeeded', ({ result }) => result === 'Succeeded'),
  when('starting', 'Starting', (job) => count(job, 'starting') > 0),
  when('running', 'Running', (job) => count(job, 'running') > 0),
  when('finished', 'On demand', ({ trigger }) => trigger === 'onDemand'),
  when('finished', 'Follows jobs', ({ trigger }) => trigger === 'after'),
  when('finished', 'Scheduled', ({ job }) => isCronJob(job)),
  when('stopping', 'Stopping', (job) => job.guests !== undefined && count(job, 'killing') > 0),
  when('finished', 'Ended', ({ guests }) => guests !== undefined),
  when('finished', 'Scaled to 0', (job) => count(job, 'desired') === 0),
];

/** The state of a job, without figures. */
export const jobState = (job: JobRow): Omit<JobCase, 'holds'> =>
  JOB_CASES.find(({ holds }) => holds(job)) ?? TASKS.STARTING;

export function jobShown(job: JobRow): Shown {
  const { mark, label, counted } = jobState(job);
  return { mark, label: counted?.(job) ?? label };
}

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

/** The keys of a job's `counts` that are states. */
export const COUNTED_STATES =
  'pending assigned starting running killing throttled failed finished missed waiting unscheduled ended'.split(
    ' ',
  );

export const JOB_STATE_NAMES: StateNames = {
  labels: JOB_CASES.map(({ label }) => label),
  codes: [...COUNTED_STATES, ...Object.keys(UPDATES), 'paused'],
};

const AGENTS: { readonly [reason: string]: Shown } = {
  open: { mark: 'running', label: 'Takes tasks' },
  NodeNotReady: { mark: 'lost', label: 'Does not answer' },
  AgentSuspect: { mark: 'pending', label: 'May be down' },
  AwaitingDaemonSets: { mark: 'pending', label: 'Starting' },
  NodeDeleting: { mark: 'stopping', label: 'Being deleted' },
  InMaintenance: { mark: 'stopping', label: 'In maintenance' },
  AgentFrozen: { mark: 'stopping', label: 'Frozen' },
  NodeCordoned: { mark: 'stopping', label: 'Cordoned' },
  NodeTainted: { mark: 'stopping', label: 'Tainted' },
  PodLimitReached: { mark: 'pending', label: 'Pod limit reached' },
};

export const agentShown = ({ closed = 'open' }: Pick<FeedRows['agents'], 'closed'>): Shown =>
  AGENTS[closed] ?? { mark: 'pending', label: reasonText(closed) };
export const AGENT_STATE_NAMES = namesIn(AGENTS, 'closed', 'over-allocated');

const FRAMEWORKS = {
  connected: { mark: 'running', label: 'Connected' },
  disconnected: { mark: 'lost', label: 'Disconnected' },
  completed: { mark: 'finished', label: 'Torn down' },
} as const;
type FrameworkRow = Pick<FeedRows['frameworks'], 'connected' | 'completed'>;

export const frameworkState = ({ connected, completed }: FrameworkRow): keyof typeof FRAMEWORKS =>
  completed ? 'completed' : connected ? 'connected' : 'disconnected';
export const frameworkShown = (row: FrameworkRow): Shown => FRAMEWORKS[frameworkState(row)];
export const FRAMEWORK_STATE_NAMES = namesIn(FRAMEWORKS);

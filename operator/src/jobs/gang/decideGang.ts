import { backOffMs } from '../../../../common/model/backOff.ts';
import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import type { JobFault } from '../../../../common/model/job.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { isoTime, parseTime } from '../../../../common/model/timestamps.ts';
import { DEFAULT_GANG_TIMEOUT_SECONDS } from '../../../../common/schema/crd/gang.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import { decideGangLoss } from '../../scheduler/records/decideGangLoss.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { isLeaving, type TaskView } from '../../tasks/taskView.ts';
import { isStuckTerminating } from '../../tasks/terminating.ts';
import { GANG_BACK_OFF } from '../../workloads/gangBackOff.ts';
import { describeUnready } from '../shared/describeTask.ts';

type Status = NonNullable<JobObject['status']>;
type GangStatus = NonNullable<Status['gang']>;

export interface GangFacts {
  readonly spec: JobObject['spec'];
  readonly status: Status;
  readonly generation: number;
  /** Every Pod of the job, including dead ones and those that are being created. */
  readonly tasks: readonly TaskView[];
  readonly nowMs: number;
}

export interface GangPlan {
  /** The next `status.gang`. It must be stored before any task is stopped. */
  readonly status?: GangStatus;
  /** Why no instance may start now. */
  readonly fault?: JobFault;
  /** Set if all tasks must stop: their kill reason. */
  readonly stop?: string;
  readonly wakeAtMs?: number;
  /** A sentence for the job's condition while the time-out runs. */
  readonly warning?: string;
}

/** A failed create or a stuck Pod causes no Pod event, so a gang also polls while members stop. */
const STOP_CHECK_MS = 5_000;
const MAX_MESSAGE = 600;

const KILL_SENTENCES = {
  TimedOut: 'its gang was below spec.gang.minCount for spec.gang.timeoutSeconds',
  Preempted: 'a preemption took its gang below spec.gang.minCount',
} as const satisfies Record<NonNullable<GangStatus['stopping']>, string>;

/**
 * Decides whether a gang keeps its tasks, is stopped, or backs off.
 * Guarantees: a stop that the status records continues until every task has ended. The exception is
 * a Pod that is stuck in Terminating, if the gang can reach its minimum without that instance.
 */
export function decideGang(facts: GangFacts): GangPlan {
  const { spec, status, tasks, nowMs } = facts;
  if (spec.gang === undefined || spec.instances === 0 || 'result' in status) return {};
  const { minCount, timeoutSeconds = DEFAULT_GANG_TIMEOUT_SECONDS } = spec.gang;
  const { incompleteSince = isoTime(nowMs), retryAt: _retryAt, ...kept } = status.gang ?? {};
  const live = tasks.filter((task) => !task.terminal);
  const stuck = live.filter(({ pod }) => isStuckTerminating(pod, nowMs));
  const awaited = canStartWithout(facts, stuck) ? [] : stuck;
  if (live.length === stuck.length && awaited.length === 0) return withoutTasks(facts);
  if (kept.stopping !== undefined) return stop(kept.stopping, kept, nowMs, awaited);
  const staying = live.filter((task) => !isLeaving(task));
  const running = staying.filter(({ state }) => state.state === 'RUNNING');
  if (countMembers(facts, running) >= minCount) return {};
  const victim = countMembers(facts, staying) < minCount ? nameVictim(facts, staying) : undefined;
  if (victim !== undefined) {
    const message = `${victim} was preempted, which left fewer than spec.gang.minCount (${minCount}) members`;
    return stop('Preempted', { ...kept, message }, nowMs);
  }
  // The replacement of a member that Mezzo moves or drains cannot start before that member has ended.
  const moving = live.filter((task) => task.state.state === 'DRAINING' && !stuck.includes(task));
  if (!status.gang?.incompleteSince && countMembers(facts, [...running, ...moving]) >= minCount)
    return { wakeAtMs: nowMs + STOP_CHECK_MS };
  const dueMs = parseTime(incompleteSince) + timeoutSeconds * 1000;
  const warning = `all tasks are stopped unless spec.gang.minCount (${minCount}) members run by ${isoTime(dueMs)}`;
  if (nowMs < dueMs) return { status: { ...kept, incompleteSince }, wakeAtMs: dueMs, warning };
  const message = `fewer than spec.gang.minCount (${minCount}) members ran for spec.gang.timeoutSeconds (${timeoutSeconds})${describeUnready(staying, '; at the time-out')}`;
  const timeouts = (kept.timeouts ?? 0) + 1;
  return stop('TimedOut', { timeouts, message: message.slice(0, MAX_MESSAGE) }, nowMs);
}

const stop = (
  stopping: keyof typeof KILL_SENTENCES,
  status: GangStatus,
  nowMs: number,
  stuck: readonly TaskView[] = [],
): GangPlan => ({
  status: { ...status, stopping },
  fault: {
    reason: 'GangStopping',
    message: `all tasks are being stopped, and the gang then waits again: ${status.message}${describeStuck(stuck)}`,
  },
  stop: KILL_SENTENCES[stopping],
  wakeAtMs: nowMs + STOP_CHECK_MS,
});

/** Names a stuck Pod that keeps the gang from starting again, and the remedy. */
function describeStuck(stuck: readonly TaskView[]): string {
  const [first] = stuck.toSorted((left, right) => left.instance - right.instance);
  if (first === undefined) return '';
  const { pod, agent, instance } = first;
  const more = stuck.length > 1 ? ` (and ${stuck.length - 1} more)` : '';
  return `; Pod ${pod.metadata.name} on ${agent} is stuck in Terminating${more}, and instance ${instance} cannot start again while it may still run; the gang waits until the node reports the end of the Pod or is declared lost, so repair the node or shut it down`;
}

/** Whether `minCount` instances could run or have finished while the stuck Pods keep their instances. */
function canStartWithout({ spec, status }: GangFacts, stuck: readonly TaskView[]): boolean {
  if (stuck.length === 0) return true;
  const { instances = 1, gang } = spec;
  const finished = decodeIndexRanges(('finished' in status && status.finished) || '').size;
  const failed = decodeIndexRanges(('failed' in status && status.failed) || '').size;
  const parallelism = ('parallelism' in spec && spec.parallelism) || instances;
  const blocked = stuck.filter(({ instance }) => instance < instances).length;
  const free = Math.min(instances - finished - failed, parallelism) - blocked;
  return free + finished >= (gang?.minCount ?? 0);
}

/** The back-off begins when the last task has ended. An edit of the spec ends it. */
function withoutTasks({ status, generation, nowMs }: GangFacts): GangPlan {
  const { incompleteSince: _since, stopping, retryAt: stored, ...kept } = status.gang ?? {};
  if (kept.message === undefined) return {};
  const retryAt =
    stopping === 'TimedOut'
      ? isoTime(nowMs + backOffMs(GANG_BACK_OFF, kept.timeouts ?? 1))
      : stored;
  if (retryAt === undefined || status.observedGeneration !== generation) return { status: kept };
  const retryAtMs = parseTime(retryAt);
  if (retryAtMs <= nowMs) return { status: kept };
  const message = `the gang was stopped and is backing off: ${kept.message}`;
  return { status: { ...kept, retryAt }, fault: { reason: 'GangBackOff', message, retryAtMs } };
}

/** Counts the instances that have one of `present`, have finished, or are being updated. */
const countMembers = (facts: GangFacts, present: readonly TaskView[]): number =>
  new Set([...present.map(({ instance }) => instance), ...finishedIn(facts), ...updatingIn(facts)])
    .size;

/** Only the status of an AdhocJob has `finished`: a service replaces a task that exits. */
function finishedIn({ status, tasks }: GangFacts): readonly number[] {
  if (!('finished' in status)) return [];
  const seen = tasks.filter(({ state }) => state.state === 'FINISHED');
  return [...decodeIndexRanges(status.finished ?? ''), ...seen.map(({ instance }) => instance)];
}

/**
 * Returns the instances that an open update has stopped, or has started since it began. The update
 * judges them, and rolls back if they fail.
 */
function updatingIn({ status, tasks }: GangFacts): readonly number[] {
  const update = 'update' in status ? status.update : undefined;
  if (update === undefined || update.finishedAt !== undefined) return [];
  const sinceMs = timeOf(update.startedAt) ?? 0;
  const isUpdating = (task: TaskView): boolean =>
    task.state.state === 'RESTARTING' ||
    (!task.terminal && !isLeaving(task) && task.createdAtMs >= sinceMs);
  const preempted = new Set(tasks.filter(isPreempted).map(({ instance }) => instance));
  return [
    ...[...decodeIndexRanges(update.replaced ?? '')].filter((instance) => !preempted.has(instance)),
    ...tasks.filter(isUpdating).map(({ instance }) => instance),
  ];
}

const isPreempted = ({ state }: TaskView): boolean =>
  state.state === 'PREEMPTING' || state.reason === 'Preempted';

/** The Pod of a victim may be gone before a new leader sees it. */
function nameVictim(facts: GangFacts, staying: readonly TaskView[]): string | undefined {
  const task = findVictim(facts, staying);
  if (task !== undefined) return `instance ${task.instance}`;
  const loss = decideGangLoss(facts.status.preempted, staying);
  return loss && `Pod ${loss.pod}`;
}

/**
 * Returns a preempted task without a successor. Dead or stuck Pods of an earlier start of the gang
 * do not count.
 */
function findVictim(
  { tasks, nowMs }: GangFacts,
  staying: readonly TaskView[],
): TaskView | undefined {
  const startMs = staying.reduce(
    (first, task) => Math.min(first, task.createdAtMs || first),
    Number.POSITIVE_INFINITY,
  );
  const newest = new Map<number, number>();
  for (const { instance, generation } of tasks)
    newest.set(instance, Math.max(generation, newest.get(instance) ?? 0));
  const stoppedMs = ({ pod, terminalAtMs = 0 }: TaskView): number =>
    timeOf(pod.metadata.annotations?.[ANNOTATION.killedAt]) ?? terminalAtMs;
  return tasks.find(
    (task) =>
      isPreempted(task) &&
      newest.get(task.instance) === task.generation &&
      (!(task.terminal || isStuckTerminating(task.pod, nowMs)) || stoppedMs(task) > startMs),
  );
}

/** Returns the job's status with the `gang` of the plan. */
export function withGangStatus<S extends Status>(status: S, plan: GangPlan | undefined): S {
  const { gang: _gang, ...others } = status;
  return (plan?.status === undefined ? others : { ...others, gang: plan.status }) as S;
}

/**
 * Says how urgent a change of a workload's status is. `StatusPace` turns that into a time.
 *
 * A write for each state would cost a job of two seconds four writes: pending, starting, running and
 * its result. When hundreds of jobs start together, those writes delay their Pods. So a busy cluster
 * stores only the result of such a job, and the other states only if they last.
 */
import { hasCode, type StoredWaitCause } from '../../../../common/model/causes/storedWaitCause.ts';
import { equalJson } from '../../../../common/model/hash.ts';
import { RECONCILING } from '../../../../common/model/progress.ts';
import type {
  AdhocJobObject,
  PodSetObject,
  ServiceJobObject,
} from '../../../../common/schema/mezzoKinds.ts';

/** How long each kind of change may stay unwritten in a busy cluster. */
export const MAX_DELAY_MS = {
  /** What a new leader or a deployment needs, such as a result or an eviction. */
  record: 0,
  /** A finished instance, and any reason that is no step of an ordinary start. */
  news: 1_000,
  /** A step of an ordinary start, the counts, or the cause of a wait. */
  state: 10_000,
  /** The progress of an update, and the list of recent failures. */
  progress: 30_000,
  /** What a Role or a Quota uses. */
  usage: 60_000,
  /** What follows the cause in the reason for a wait. */
  remarks: 300_000,
  /** The numbers in the reason for a wait. */
  figures: 300_000,
} as const;

export interface StatusChange {
  readonly kind: keyof typeof MAX_DELAY_MS;
  /** Identifies the state that has not been written. Another state begins its delay anew. */
  readonly state?: string;
}

type PodSetStatus = NonNullable<PodSetObject['status']>;
/** The fields of either kind of job, of which a PodSet has some. Any other field is a record. */
type Status = Omit<
  NonNullable<AdhocJobObject['status']> & NonNullable<ServiceJobObject['status']>,
  'gang' | 'drained'
>;

interface Report {
  readonly status: Status;
  /** True if a new leader needs no stored end of the wait, as for instances that await their turn. */
  readonly isQueued: boolean;
}

/**
 * Returns the most urgent change between two statuses, or undefined if they are equal.
 * Input: with `mergesStart`, the first report, the times of the run and the end of a wait are no records.
 */
export function decideStatusDelay(
  stored: Report,
  next: Report,
  mergesStart = false,
): StatusChange | undefined {
  const before = stored.status;
  const after = next.status;
  if (equalJson(before, after)) return undefined;
  if (isRecord(stored, after, mergesStart)) return { kind: 'record' };
  // The Pod of a finished task stays until the status has its result. The children of a job that has
  // ended wait until its counts show no task.
  const hasResult =
    after.result !== undefined || (before.finished ?? '') !== (after.finished ?? '');
  if (hasResult || stateOf(before, ORDINARY) !== stateOf(after, ORDINARY)) return { kind: 'news' };
  const state = stateOf(after, IN_TRANSIT);
  if (stateOf(before, IN_TRANSIT) !== state || isStuck(stored) !== isStuck(next))
    return { kind: 'state', state };
  if (after.update?.state.startsWith('ROLLING_')) return { kind: 'progress' };
  if (!equalJson(causeOf(before), causeOf(after))) return { kind: 'state', state };
  const said = withoutReportFigures(before);
  const says = withoutReportFigures(after);
  if (!equalJson({ ...said, pending: says.pending }, says)) return { kind: 'progress' };
  return { kind: equalJson(said.pending, says.pending) ? 'figures' : 'remarks' };
}

/**
 * The same for a PodSet, whose Pods show a new leader since when they wait. It reports at most once a
 * second anyway, so news need not wait.
 */
export function decideWaitDelay(
  stored: PodSetStatus,
  next: PodSetStatus,
): StatusChange | undefined {
  const change = decideStatusDelay(
    { status: stored, isQueued: true },
    { status: next, isQueued: true },
  );
  return change?.kind === 'news' ? { kind: 'record' } : change;
}

function isRecord(stored: Report, after: Status, mergesStart: boolean): boolean {
  const before = stored.status;
  // Deployments wait for Ready.
  if (isReady(after) && !isReady(before)) return true;
  const known = { ...before, finished: after.finished };
  if (mergesStart) return !isFiguresOnly(withStartOf(after, known), withStartOf(after, after));
  // A new leader reads `pending.since`.
  const endsWait = isStuck(stored) && before.pending?.since !== after.pending?.since;
  return endsWait || !isFiguresOnly(known, after);
}

const NO_FAILURES = { failed: '', failures: 0, settledFailures: 0 };

/** Returns `status` as if it had recorded the start that `next` shows. */
function withStartOf(next: Status, status: Status): Status {
  const { placedAt, startedAt, waitingSince, waitedSeconds } = next;
  const { observedGeneration, conditions, counts } = status.conditions ? status : next;
  const times = { placedAt, startedAt, waitingSince, waitedSeconds };
  return { ...NO_FAILURES, ...status, observedGeneration, conditions, counts, ...times };
}

/** True if two statuses differ only in fields that can be derived from the job's Pods again. */
export const isFiguresOnly = (before: Status, next: Status): boolean =>
  equalJson(withoutFigures(before), withoutFigures(next));

const withoutFigures = ({ conditions = [], counts, update, ...rest }: Status): object => ({
  ...rest,
  cause: undefined,
  replicas: undefined,
  agents: rest.agents?.list,
  pending: undefined,
  recentFailures: undefined,
  // Reconciling comes and goes with the reason of the main condition.
  conditions: conditions.map(({ type }) => type).filter((type) => type !== RECONCILING),
  counts: counts?.desired,
  update: update && { ...update, updatedInstances: 0, replaced: '', unproven: '' },
});

const isStuck = ({ status, isQueued }: Report): boolean =>
  status.pending !== undefined && !isQueued;

const isReady = ({ conditions = [] }: Status): boolean =>
  conditions.some(({ type, status }) => type === 'Ready' && status === 'True');

/** Every replacement passes through these reasons, so they count as one state. */
const IN_TRANSIT = ['InstancesStopping', 'InstancesPending', 'InstancesStarting', 'Updating'];
/** The reasons of a job or a PodSet while its Pods start and run without trouble. */
const ORDINARY = [...IN_TRANSIT, 'Running', 'AllInstancesRunning', 'Pending', 'NoPodHeldBack'];

const stateOf = ({ conditions = [] }: Status, ignored: readonly string[]): string =>
  conditions
    .flatMap(({ status, reason }) => (ignored.includes(reason) ? [] : status + reason))
    .join();

/** Leaves out what changes in a cause whenever a Pod starts or ends: its counts, amounts and time. */
const subjectsOf = ({ code, role, pool, tier, nodes, detail, excesses }: StoredWaitCause) => ({
  code,
  role,
  pool,
  tier,
  nodes,
  detail,
  resources: excesses?.map(({ resource }) => resource),
});

/** Returns the status without the figures of its pending report. Other messages stay whole. */
function withoutReportFigures(status: Status) {
  const { pending, conditions } = status;
  if (pending?.heldBack === undefined) return status;
  return {
    ...status,
    // A condition repeats the summary.
    conditions: conditions?.map((each) => ({
      ...each,
      message: each.message.replace(pending.summary, ''),
    })),
    pending: {
      instances: pending.instances,
      causes: pending.causes?.filter((cause) => !hasCode(cause, 'NodesCountedAt')).map(subjectsOf),
      heldBack: pending.heldBack.map(({ check, cause }) => `${check} ${cause}`).sort(),
    },
  };
}

/**
 * Returns the main cause of a wait, with the counts and the conditions. The checks that the agents fail
 * are a part of that cause, unless it is a limit: an agent with room would then not help.
 */
function causeOf(status: Status): object {
  const { counts, conditions, pending } = withoutReportFigures(status);
  const main = status.pending?.causes?.[0];
  const checks = hasCode(main, 'RoleLimit') ? undefined : pending?.heldBack;
  return {
    counts,
    conditions,
    cause: main && subjectsOf(main),
    instances: pending?.instances,
    checks,
  };
}

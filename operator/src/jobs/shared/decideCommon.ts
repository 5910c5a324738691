import { KILL_WORDS } from '../../../../common/explain/stops.ts';
import { countedVerb } from '../../../../common/model/countedVerb.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { lazy } from '../../../../common/model/memo.ts';
import type { Reason } from '../../../../common/model/reason.ts';
import { parseTime } from '../../../../common/model/timestamps.ts';
import { withoutHopeless } from '../../placement/refusals.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import { isStoppedByDeadline } from '../../tasks/containerFacts.ts';
import { hasLeft } from '../../tasks/discovery.ts';
import { killCauseOf } from '../../tasks/killCause.ts';
import { podFailureOf } from '../../tasks/rules/podFailure.ts';
import { INTENT_STATES, type Intent, STUCK_REASONS } from '../../tasks/rules/podState.ts';
import { isLeaving, type TaskView } from '../../tasks/taskView.ts';
import { decideGangBlocked } from '../gang/decideGangBlocked.ts';
import { demandOf, newestTasks, slotPodOf } from './decideSlotPlan.ts';
import { earliest } from './rules/earliest.ts';
import { DEFAULT_BACKOFF } from './rules/flapping.ts';
import { decideSlots, type KillWhy, type SlotsDecision } from './rules/jobSlots.ts';
import type { RestartPolicy, SlotsInput } from './rules/slots.ts';
import type { DemandSlot, JobFacts, KillOrder } from './types.ts';

/** The part of the plan that ServiceJobs and AdhocJobs share. */
export interface CommonPlan {
  readonly slots: SlotsDecision;
  readonly kills: readonly KillOrder[];
  readonly spared: readonly TaskView[];
  readonly releases: readonly TaskView[];
  readonly demand: readonly DemandSlot[];
  /** Why a gang cannot start, whatever room there is. */
  readonly blocked: string | undefined;
  readonly live: readonly TaskView[];
  /** Time at which to reconcile again if no event arrives. */
  readonly wakeAtMs: number | undefined;
}

const KILL_SENTENCES = {
  OtherJob: 'it belongs to an earlier job of the same name',
  Duplicate: 'another task runs the same instance',
  JobStopping: 'the job has ended or is being deleted',
  Lost: 'its node was lost',
  InstanceDone: 'the instance has already finished',
} as const satisfies Record<Exclude<KillWhy, 'Surplus'>, string>;

/** `over` says why the job has ended, if it has. */
function reasonFor(why: KillWhy, over: string | undefined): Pick<KillOrder, 'why' | 'killCause'> {
  if (why === 'Surplus') return { why: KILL_WORDS.ScaledDown(), killCause: 'ScaledDown' };
  return { why: (why === 'JobStopping' ? over : undefined) ?? KILL_SENTENCES[why] };
}

/**
 * Decides which Pods of a job to create, kill and release. A job with a fault starts nothing and
 * keeps its running tasks.
 */
export function decideCommon<Spec, Status>(
  facts: JobFacts<Spec, Status>,
  options: {
    readonly replicas: SlotsInput['replicas'];
    readonly restart: RestartPolicy;
    readonly restedAtMs?: number | undefined;
    /** Instances that start from `facts.former`. */
    readonly behind?: ReadonlySet<number>;
    /** Why the job has ended: all live tasks are killed for this reason. */
    readonly over?: string | undefined;
  },
): CommonPlan {
  const byUid = lazy(() => new Map(facts.tasks.map((task) => [task.pod.metadata.uid ?? '', task])));
  const { former } = facts;
  const behind = former === undefined ? [] : [...(options.behind ?? [])];
  const otherTemplates = new Map(behind.map((instance) => [instance, former?.hash ?? '']));
  const slots = decideSlots({
    replicas: options.replicas,
    jobUidHash: facts.uidHash,
    pods: facts.tasks.map((task) => slotPodOf(task, facts.uidHash)),
    others: facts.part?.others,
    nowMs: facts.nowMs,
    retentionMs: facts.retentionMs,
    keptInstances: facts.keptInstances,
    coming: facts.coming,
    previousLeaderWritesUntilMs: facts.previousLeaderWritesUntilMs,
    restart: options.restart,
    backoff: DEFAULT_BACKOFF,
    templateHash: facts.templateHash,
    otherTemplates,
    restedAtMs: options.restedAtMs,
    stopping: options.over !== undefined,
    jobDeleted: facts.stopping,
  });
  const viewOf = (pod: { readonly uid: string }): readonly TaskView[] => {
    const task = byUid().get(pod.uid);
    return task === undefined ? [] : [task];
  };
  const { name, uidHash, group, pendingSinceMs: sinceMs } = facts;
  const job = { name, uidHash, group, sinceMs };
  const reprieved = interruptedScaling(facts);
  const kills = slots.kill.flatMap(({ pod, why }) =>
    viewOf(pod)
      .filter((task) => isNotStopping(task) && !(why === 'Surplus' && reprieved.has(task)))
      .map((task) => ({
        task,
        intent: 'kill' as const,
        ...reasonFor(why, options.over),
        // Keep the logs, which show why the job ended.
        keepsLogs: why === 'JobStopping' && !facts.stopping,
      })),
  );
  const begun = begunKills(facts).filter((kill) => !kills.some(({ task }) => task === kill.task));
  const demand =
    facts.fault === undefined
      ? withoutHopeless(slots.pending, facts.tasks).map((slot) =>
          demandOf(slot, job, otherTemplates.has(slot.instance) ? former : undefined),
        )
      : [];
  const { startable, blocked } = startableOf(facts, demand, slots.pending.length);
  const claimsCheckMs =
    startable.length === 0 && demand.length > 0 ? facts.nowMs + CLAIMS_CHECK_MS : undefined;
  const wakes = [
    slots.nextWakeMs,
    facts.gang?.wakeAtMs,
    claimsCheckMs,
    ...begun.map((kill) => kill.dueMs),
  ].filter((ms) => ms !== undefined && ms > facts.nowMs);
  const due = begun.filter((kill) => kill.dueMs <= facts.nowMs);
  return {
    slots,
    kills: [...kills, ...gangKills(facts, kills), ...due.filter((kill) => !canBeTakenBack(kill))],
    spared: due.filter(canBeTakenBack).map(({ task }) => task),
    releases: slots.release.flatMap(viewOf),
    demand: startable,
    blocked,
    live: facts.tasks.filter((task) => !task.terminal),
    wakeAtMs: earliest(wakes),
  };
}

/** Stops the remaining tasks of a gang that is being stopped. A kill counts as no failure. */
function gangKills<Spec, Status>(
  { gang, tasks }: JobFacts<Spec, Status>,
  others: readonly KillOrder[],
): readonly KillOrder[] {
  const why = gang?.stop;
  if (why === undefined) return [];
  const killed = new Set(others.map(({ task }) => task));
  return tasks
    .filter((task) => !task.terminal && !isLeaving(task) && !killed.has(task))
    .map((task) => ({ task, intent: 'kill', why }));
}

/** Returns the demand that can start now. A gang that cannot start as a whole has none. */
function startableOf<Spec, Status>(
  facts: JobFacts<Spec, Status>,
  demand: readonly DemandSlot[],
  pending: number,
): { readonly startable: readonly DemandSlot[]; readonly blocked?: string } {
  const startable = withinClaims(withinAllowance(demand, facts), facts);
  const { gang } = facts.group;
  if (gang === undefined || facts.fault !== undefined) return { startable };
  if (facts.coming.length > 0 || facts.tasks.some((task) => !task.terminal)) return { startable };
  const blocked = decideGangBlocked(gang.minCount, {
    pending,
    retried: demand.length,
    startable: startable.length,
  });
  return blocked === undefined ? { startable } : { startable: [], blocked };
}

/** The lowest instances fill the allowance. Once it is full, the others get the namespace's role, or wait. */
function withinAllowance(
  demand: readonly DemandSlot[],
  { allowedStarts: starts, growthFault, roleReport }: JobFacts<unknown, unknown>,
): readonly DemandSlot[] {
  if (growthFault !== undefined) return [];
  if (starts === undefined) return demand;
  const surplus = new Set(
    demand
      .filter(({ task }) => task.group.role === roleReport?.closed)
      .toSorted((left, right) => left.task.instance - right.task.instance)
      .slice(starts),
  );
  return demand.filter((slot) => !surplus.has(slot));
}

/** Claims are not watched, so the job checks them at this interval. */
const CLAIMS_CHECK_MS = 3_000;

/**
 * Limits the demand to the number of tasks that can start now, given the state of their claims.
 * Tasks with the shortest back-off come first.
 */
function withinClaims<Spec, Status>(
  demand: readonly DemandSlot[],
  { starts, former }: JobFacts<Spec, Status>,
): readonly DemandSlot[] {
  if (starts === undefined && former?.starts === undefined) return demand;
  const byDue = demand.toSorted(
    (left, right) => (left.notBeforeMs ?? 0) - (right.notBeforeMs ?? 0),
  );
  return [
    ...byDue.filter((slot) => slot.former === undefined).slice(0, starts),
    ...byDue.filter((slot) => slot.former !== undefined).slice(0, former?.starts),
  ];
}

/**
 * A task is deleted right after its kill reason is written. If the task still exists after this
 * time, the kill was interrupted.
 */
const INTERRUPTED_KILL_MS = 5_000;
/** The members of a gang stop together, and an eviction that is repeated too early does no harm. */
const INTERRUPTED_GANG_EVICTION_MS = 2_000;

/**
 * Returns tasks that have a kill reason but were not deleted, because the operator stopped between
 * the two writes. A preemption may no longer be needed, so it is completed here only for a gang that
 * is being stopped. Its last member would otherwise run alone, and keep the gang from starting again.
 */
function begunKills<Spec, Status>(
  facts: JobFacts<Spec, Status>,
): readonly (KillOrder & { readonly dueMs: number })[] {
  return facts.tasks.flatMap((task) => {
    const annotations = task.pod.metadata.annotations ?? {};
    const intent = annotations[ANNOTATION.intent];
    const isBegun = intent !== undefined && !task.terminal && !task.deleting;
    if (!isBegun || !Object.hasOwn(INTENT_STATES, intent)) return [];
    if (intent === 'preempt' && facts.gang?.stop === undefined) return [];
    const sinceMs = parseTime(annotations[ANNOTATION.killedAt] ?? '') || 0;
    const why = annotations[ANNOTATION.killReason] ?? 'an earlier stop request was not completed';
    const graceSeconds = isStoppedByDeadline(task.pod)
      ? (task.pod.spec.terminationGracePeriodSeconds ?? 30)
      : 0;
    const waitMs = intent === 'preempt' ? INTERRUPTED_GANG_EVICTION_MS : INTERRUPTED_KILL_MS;
    const dueMs = sinceMs + graceSeconds * 1000 + waitMs;
    return [{ task, intent: intent as Intent, why, killCause: killCauseOf(task.pod), dueMs }];
  });
}

/** Returns the surplus tasks whose stop was interrupted, and is taken back. */
const interruptedScaling = <Spec, Status>(facts: JobFacts<Spec, Status>): ReadonlySet<TaskView> =>
  new Set(
    begunKills(facts)
      .filter((kill) => kill.intent === 'kill' && kill.dueMs <= facts.nowMs && canBeTakenBack(kill))
      .map(({ task }) => task),
  );

/**
 * A stop for an update, a move, a drain or scaling is taken back if the task still serves. It is then
 * decided again, because the other instances, the template or the new place may have changed.
 */
const canBeTakenBack = ({ intent, task, killCause }: KillOrder): boolean =>
  isNotStopping(task) &&
  (intent === 'restart'
    ? task.pod.metadata.annotations?.[ANNOTATION.successor] !== undefined
    : intent === 'drain' || (killCause === 'ScaledDown' && task.readySinceMs !== undefined));

/**
 * False if the kubelet is stopping the task, or if the task is being removed from its Services
 * before it stops. `begunKills` deletes such a task later.
 */
const isNotStopping = ({ pod }: TaskView): boolean => !isStoppedByDeadline(pod) && !hasLeft(pod);

/** Live instances by state, for `status.counts`. `vacating` more count as being stopped. */
export function countStates(
  live: readonly TaskView[],
  vacating = 0,
): {
  readonly assigned: number;
  readonly starting: number;
  readonly running: number;
  readonly killing: number;
} {
  const count = (...states: readonly string[]): number =>
    live.filter((task) => states.includes(task.state.state)).length;
  return {
    assigned: count('ASSIGNED'),
    starting: count('STARTING'),
    running: count('RUNNING'),
    killing: count('KILLING', 'RESTARTING', 'PREEMPTING', 'DRAINING') + vacating,
  };
}

/** The reason of a job whose missing instances all have a Pod. */
export function unreadyReason(live: readonly TaskView[], vacating = 0): Reason {
  const { assigned, starting, killing } = countStates(live, vacating);
  return killing > 0 && assigned + starting === 0 ? 'InstancesStopping' : 'InstancesStarting';
}

/**
 * Returns a task that needs attention: a stuck task, or else the latest failed task that has no
 * successor.
 */
export function findProblemTask(tasks: readonly TaskView[]): TaskView | undefined {
  const stuck = tasks.find((task) => !task.terminal && STUCK_REASONS.has(task.state.reason));
  if (stuck !== undefined) return stuck;
  return [...newestTasks(tasks).values()]
    .filter((task) => task.state.state === 'FAILED' || wasRefused(task))
    .toSorted(byEnd)
    .at(-1);
}

/**
 * True if an agent refused the task because of the task's template, so the agent would refuse the
 * next task too. Lack of resources is temporary and does not count.
 */
const wasRefused = ({ pod }: TaskView): boolean =>
  podFailureOf(pod.status?.reason, pod.status?.message) === 'refused' &&
  pod.status?.reason?.startsWith('OutOf') !== true;

const byEnd = (left: TaskView, right: TaskView): number =>
  (left.terminalAtMs ?? 0) - (right.terminalAtMs ?? 0);

/**
 * Returns the condition for a job with a fault or a rejected Pod, preferring the fault. Undefined
 * if the job has neither. The API server may refuse some Pods and admit others, so the message of
 * a refusal starts with `figures` and the number of waiting instances.
 */
export function faultCondition<Spec, Status>(
  type: 'Ready' | 'Succeeded',
  facts: JobFacts<Spec, Status>,
  { figures, waiting }: { readonly figures: string; readonly waiting: number },
): ConditionValue | undefined {
  const status = type === 'Ready' ? ('False' as const) : ('Unknown' as const);
  const cause = facts.fault ?? facts.rejection;
  if (cause === undefined) return undefined;
  const { reason, message } = cause;
  const counted = waiting === 0 ? `${figures}; ` : `${figures}, ${countedVerb(waiting, 'wait')}: `;
  return { type, status, reason, message: reason.startsWith('Pod') ? counted + message : message };
}

import type { Gang } from '../../../common/model/gang.ts';
import type { GuestGang } from '../../../common/model/guest.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { parseTime } from '../../../common/model/timestamps.ts';
import { DEFAULT_GANG_TIMEOUT_SECONDS } from '../../../common/schema/crd/gang.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { Budgets } from '../placement/preemption/budgets.ts';
import { decideGangLoss } from '../scheduler/records/decideGangLoss.ts';
import type { Preempted } from '../scheduler/workload.ts';
import { disruptionTargetOf } from '../tasks/endCause.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import { isStuckTerminating } from '../tasks/terminating.ts';
import { isUnschedulable } from '../tasks/unschedulable.ts';
import { countIn, decideParts, type GuestPart } from './rules/gangParts.ts';
import type { GuestPod, Members } from './rules/members.ts';

/** How long too few members may run while others wait, unless the Pods name a time-out. */
export const INCOMPLETE_MS = 60_000;
/** Replaces `INCOMPLETE_MS` while evicting the gang would help nobody. A drained node may come back. */
export const UNCONTESTED_MS = 1_800_000;
/** How long a new leader tries to start the waiting members before it evicts the others. */
const NEW_LEADER_MS = 15_000;
/** How long the evictions are tried. A gang is stopped only once until it is whole or gone. */
export const STOPPING_MS = 30_000;
/** How long room is held for a declared part that starts later. A leader may load a model first. */
export const LATER_PART_MS = 1_800_000;

export interface GuestGangFacts {
  /** By state: `gated` ones wait, `staying` ones are admitted, `leaving` ones terminate. */
  readonly members: Members;
  readonly incompleteSinceMs: number | undefined;
  /** When the time-out passed, if it has. It then stays fixed, so a stop that has begun goes on. */
  readonly timedOutAtMs?: number | undefined;
  /** Whether the eviction of these members would let other work start, or the whole gang. */
  readonly wouldLetStart: (placed: readonly GuestPod[]) => boolean;
  readonly preempted: readonly Preempted[] | undefined;
  /** The number of members without an admitted Pod whose room is held or being made. */
  readonly promised: number;
  /** The old Pods whose room is held for their successors. */
  readonly vacated: readonly Pick<Pod, 'metadata'>[];
  /** Returns the uids of the victims of all unfinished preemptions. */
  readonly victims: () => ReadonlySet<string | undefined>;
  readonly budgets: () => Pick<Budgets, 'limitOf'>;
  readonly leadsSinceMs: number;
  readonly nowMs: number;
}

export interface GuestGangPlan {
  /** The member whose settings apply. */
  readonly head: GuestPod;
  /** The gang as the scheduler sees it; unset if the Pods need not start together any more. */
  readonly gang: TaskGroup['gang'];
  /** Its kinds of members, such as a leader and workers, each with its minimum. */
  readonly parts: readonly GuestPart[];
  /** True while no member is admitted. */
  readonly isForming: boolean;
  /** The number of members that do not exist yet. */
  readonly expected: number;
  /** When the room for these members is given up. */
  readonly holdUntilMs: number;
  /** An admitted member for which kube-scheduler finds no node. */
  readonly unbound?: GuestPod | undefined;
  /** True if preemptions are about to take the gang below its minimum. */
  readonly isPreempted?: boolean;
  readonly incomplete?: Incomplete | undefined;
}

/** A gang of which too few members have a place, after a preemption or while others wait in vain. */
interface Incomplete {
  /** Set if a preemption has left these members behind. They get no time-out. */
  readonly loss: Preempted | undefined;
  readonly sinceMs: number;
  readonly untilMs: number;
  /** True while `UNCONTESTED_MS` applies. `untilMs` moves closer once the eviction would help. */
  readonly isExtended: boolean;
  /** The members to evict at `untilMs`. Empty if any of them is protected, or after `STOPPING_MS`. */
  readonly victims: readonly GuestPod[];
  readonly isStopping: boolean;
}

/**
 * Derives the gang of a PodSet from its Pods: how many members it needs, and how many do not exist yet.
 * If it has started with too few, the plan says when to evict them, because they hold room without
 * working. Returns undefined if the Pods are no gang.
 */
export function decideGuestGang(facts: GuestGangFacts): GuestGangPlan | undefined {
  const { members, nowMs } = facts;
  const { gated, staying } = members;
  const head = [...gated, ...staying].find(({ guest }) => guest.gang !== undefined);
  if (head?.guest.gang === undefined) return undefined;
  const { childResources, timeoutMs, parts: declaredParts } = head.guest.gang;
  const parts = decideParts(head, head.guest.gang, members);
  const gang = schedulerGang(head.guest.gang, parts);
  // A leader whose workers are all optional is a gang too, because they end with it.
  const startsTogether = gang.minCount >= (gang.needsEachPart ? 1 : 2);
  const isForming = staying.length === 0;
  // Once enough members have finished, further Pods start alone, but in the domain of those that run.
  const followsDomain = !isForming && gang.topologyKey !== undefined;
  if (!startsTogether && !followsDomain) return undefined;
  const startMs = staying.reduce(
    (first, { guest }) => Math.min(first, guest.admittedAtMs ?? 0),
    nowMs,
  );
  // A parent that creates the other members itself forms a gang with them only until it starts.
  const hasStartedParent = !isForming && childResources !== undefined;
  const holdMs = timeoutMs ?? (declaredParts ? LATER_PART_MS : DEFAULT_GANG_TIMEOUT_SECONDS * 1000);
  const plan = {
    head,
    gang: startsTogether && !hasStartedParent ? gang : undefined,
    parts,
    isForming,
    expected: parts.reduce((sum, part) => sum + part.expected, 0),
    holdUntilMs: startMs + holdMs,
  };
  return isForming || plan.gang === undefined ? plan : decideStarted(facts, plan);
}

function schedulerGang(settings: GuestGang, parts: readonly GuestPart[]): Gang {
  const { topologyKey, preferredTopologyKey } = settings;
  return {
    minCount: parts.reduce((sum, part) => sum + part.minCount, 0),
    ...(topologyKey && { topologyKey }),
    ...(preferredTopologyKey && { preferredTopologyKey }),
    ...(parts.length > 1 && {
      parts: parts.map(({ name, minCount, resources }) => ({ name, minCount, resources })),
      ...(settings.parts && { needsEachPart: true }),
    }),
  };
}

export const countLacking = ({ gang, parts }: GuestGangPlan, pods: readonly Pod[]): number =>
  gang?.needsEachPart
    ? parts.reduce((sum, part) => sum + Math.max(0, part.minCount - countIn(pods, part.name)), 0)
    : Math.max(0, (gang?.minCount ?? 0) - pods.length);

/** Checks whether a gang that has started still has its minimum, or will soon have it again. */
function decideStarted(facts: GuestGangFacts, plan: GuestGangPlan): GuestGangPlan {
  const { members, nowMs } = facts;
  const { gated, staying } = members;
  const placed = staying.filter((pod) => !isUnschedulable(pod));
  const victims = facts.victims();
  const spared = placed.filter(({ metadata }) => !victims.has(metadata.uid));
  const lacking = countLacking(plan, placed);
  const isPreempted = countLacking(plan, spared) > lacking;
  if (isPreempted) return { ...plan, isPreempted };
  if (lacking === 0) return plan;
  const unbound = staying.find(isUnschedulable);
  // A member that its controller deletes, unlike an evicted one, leaves its room to a successor.
  const replaced = members.leaving.filter((pod) => !disruptionTargetOf(pod));
  const namesThatLeaveRoom = new Set(
    [...replaced, ...facts.vacated].map(({ metadata }) => metadata.name),
  );
  for (const pod of members.leaving)
    if (isStuckTerminating(pod, nowMs)) namesThatLeaveRoom.delete(pod.metadata.name);
  const hasRoomForLacking = facts.promised + namesThatLeaveRoom.size >= lacking;
  const hasWaitingMembers = countLacking(plan, [...staying, ...gated]) < lacking;
  const loss = decideGangLoss(facts.preempted, staying.map(taskViewOf));
  const isStranded = !hasRoomForLacking && (hasWaitingMembers || loss !== undefined);
  if (!isStranded) return { ...plan, unbound };
  return { ...plan, unbound, incomplete: decideIncomplete(facts, plan, { placed, loss }) };
}

/** True if no member is protected, and the budgets allow the eviction of all. */
export const mayEvictAll = (
  members: readonly GuestPod[],
  budgets: Pick<Budgets, 'limitOf'>,
): boolean =>
  [...Map.groupBy(members, (pod) => budgets.limitOf(pod))].every(
    ([limit, pods]) =>
      (limit?.left ?? pods.length) >= pods.length && pods.every((pod) => pod.guest.isEvictable),
  );

function decideIncomplete(
  facts: GuestGangFacts,
  plan: GuestGangPlan,
  { placed, loss }: Pick<Incomplete, 'loss'> & { readonly placed: readonly GuestPod[] },
): Incomplete {
  const { nowMs, leadsSinceMs, timedOutAtMs, incompleteSinceMs: sinceMs = nowMs } = facts;
  const { timeoutMs } = plan.head.guest.gang ?? {};
  const hasFixedTime = loss !== undefined || timeoutMs !== undefined || timedOutAtMs !== undefined;
  const isExtended = !hasFixedTime && !facts.wouldLetStart(placed);
  const allowedMs = isExtended ? UNCONTESTED_MS : (timeoutMs ?? INCOMPLETE_MS);
  // `allowedMs` drops from 30 minutes to 1 when other work begins to wait. The time-out must not move
  // into the past then, or the evictions would not get their `STOPPING_MS`.
  const earliestMs = Math.max(leadsSinceMs + NEW_LEADER_MS, nowMs);
  const timeoutAtMs = timedOutAtMs ?? Math.max(sinceMs + allowedMs, earliestMs);
  const untilMs = loss ? Math.max(sinceMs, parseTime(loss.at), leadsSinceMs) : timeoutAtMs;
  const mayEvict = mayEvictAll(placed, facts.budgets()) && nowMs < untilMs + STOPPING_MS;
  const victims = mayEvict ? placed : [];
  const isStopping = victims.length > 0 && nowMs >= untilMs;
  return { loss, sinceMs, untilMs, isExtended, victims, isStopping };
}

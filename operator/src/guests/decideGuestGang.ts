import type { TaskGroup } from '../../../common/model/job.ts';
import { DEFAULT_GANG_TIMEOUT_SECONDS } from '../../../common/schema/crd/gang.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { Budgets } from '../placement/preemption/budgets.ts';
import { disruptionTargetOf } from '../tasks/endCause.ts';
import { timeOf } from '../tasks/podTimes.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import { isStuckTerminating } from '../tasks/terminating.ts';
import { isUnschedulable } from '../tasks/unschedulable.ts';
import type { GuestPod, Members } from './rules/members.ts';

/** How long a part of a gang may run while members wait, unless the Pods name a time-out. */
const INCOMPLETE_MS = 60_000;
/** How long a new leader tries to start the waiting members before it evicts the others. */
const NEW_LEADER_MS = 15_000;
/** How long the evictions are tried. A gang is stopped only once until it is whole or gone. */
const STOPPING_MS = 30_000;

export interface GuestGangFacts {
  readonly members: Members;
  readonly incompleteSinceMs: number | undefined;
  /** The number of members without a released Pod whose room is held or being made. */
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
  /** The gang as the scheduler sees it. A parent and its children are one only until it starts. */
  readonly gang: TaskGroup['gang'];
  /** True while no member is released. Later, only room that is already held waits for a member. */
  readonly isForming: boolean;
  /** The number of members that do not exist yet. */
  readonly expected: number;
  /** When the room for these members is given up. */
  readonly holdUntilMs: number;
  /** A released member for which kube-scheduler finds no node. */
  readonly unbound?: GuestPod | undefined;
  /** True if preemptions are about to take the gang below its minimum. */
  readonly isPreempted?: boolean;
  readonly incomplete?: Incomplete | undefined;
}

/** A gang of which too few members have a place, while others wait without a prospect. */
interface Incomplete {
  readonly sinceMs: number;
  readonly untilMs: number;
  /** The members to evict at `untilMs`. Empty if any of them is protected. */
  readonly victims: readonly GuestPod[];
  readonly isStopping: boolean;
}

/** Decides what the gang of a PodSet waits for. Returns undefined if the Pods are no gang. */
export function decideGuestGang(facts: GuestGangFacts): GuestGangPlan | undefined {
  const { members, nowMs } = facts;
  const { gated, staying } = members;
  const head = [...gated, ...staying].find(({ guest }) => guest.gang !== undefined);
  if (head?.guest.gang === undefined) return undefined;
  const { size, childResources, timeoutMs } = head.guest.gang;
  const minCount = size - (childResources === undefined ? countFinished(members) : 0);
  if (minCount <= 1) return undefined;
  const isForming = staying.length === 0;
  const startMs = staying.reduce(
    (first, { guest }) => Math.min(first, guest.releasedAtMs ?? 0),
    nowMs,
  );
  const plan = {
    head,
    gang: isForming || childResources === undefined ? { minCount } : undefined,
    isForming,
    expected: Math.max(0, minCount - staying.length - gated.length),
    holdUntilMs: startMs + (timeoutMs ?? DEFAULT_GANG_TIMEOUT_SECONDS * 1000),
  };
  if (isForming || plan.gang === undefined) return plan;
  const placed = staying.filter((pod) => !isUnschedulable(pod));
  const victims = facts.victims();
  const spared = placed.filter(({ metadata }) => !victims.has(metadata.uid));
  if (spared.length >= minCount) return plan;
  if (spared.length < placed.length) return { ...plan, isPreempted: true };
  const unbound = staying.find(isUnschedulable);
  // A member that its controller replaces leaves its room to the successor.
  const replaced = members.leaving.filter((pod) => !disruptionTargetOf(pod));
  const coming = new Set([...replaced, ...facts.vacated].map(({ metadata }) => metadata.name));
  for (const pod of members.leaving)
    if (isStuckTerminating(pod, nowMs)) coming.delete(pod.metadata.name);
  const isCovered = placed.length + facts.promised + coming.size >= minCount;
  if (isCovered || (gated.length === 0 && unbound === undefined)) return { ...plan, unbound };
  return { ...plan, unbound, incomplete: decideIncomplete(facts, placed, timeoutMs) };
}

function decideIncomplete(
  facts: GuestGangFacts,
  placed: readonly GuestPod[],
  timeoutMs = INCOMPLETE_MS,
): Incomplete {
  const { nowMs, incompleteSinceMs: sinceMs = nowMs } = facts;
  const untilMs = Math.max(sinceMs + timeoutMs, facts.leadsSinceMs + NEW_LEADER_MS);
  const budgets = facts.budgets();
  const mayEvictAll = [...Map.groupBy(placed, (pod) => budgets.limitOf(pod))].every(
    ([limit, pods]) =>
      (limit?.left ?? pods.length) >= pods.length && pods.every((pod) => pod.guest.isEvictable),
  );
  const victims = mayEvictAll && nowMs < untilMs + STOPPING_MS ? placed : [];
  return { sinceMs, untilMs, victims, isStopping: victims.length > 0 && nowMs >= untilMs };
}

/** Pods of an earlier run may have the gang's name. They ended before this run had a Pod. */
function countFinished({ gated, staying, ended }: Members): number {
  const live = [...gated, ...staying];
  const controllers = new Set(live.flatMap((pod) => controllerOf(pod)?.uid ?? []));
  const firstMs = live.reduce(
    (ms, pod) => Math.min(ms, timeOf(pod.metadata.creationTimestamp) ?? 0),
    Number.POSITIVE_INFINITY,
  );
  return ended.filter((pod) => {
    const { state, deleting, terminalAtMs = 0 } = taskViewOf(pod);
    const isOfRun = controllers.has(controllerOf(pod)?.uid ?? '') || terminalAtMs > firstMs;
    return state.state === 'FINISHED' && !deleting && isOfRun;
  }).length;
}

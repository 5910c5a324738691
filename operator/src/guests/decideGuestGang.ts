import type { TaskGroup } from '../../../common/model/job.ts';
import { DEFAULT_GANG_TIMEOUT_SECONDS } from '../../../common/schema/crd/gang.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import type { GuestPod, Members } from './rules/members.ts';

/** How long a part of a gang may run while members wait, unless the Pods name a time-out. */
const INCOMPLETE_MS = 60_000;

export interface GuestGangFacts {
  readonly members: Members;
  readonly incompleteSinceMs: number | undefined;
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
  /** Set while too few members are released and others wait. At `untilMs`, the former are evicted. */
  readonly incomplete?: { readonly sinceMs: number; readonly untilMs: number };
}

/** Decides what the gang of a PodSet waits for. Returns undefined if the Pods are no gang. */
export function decideGuestGang({
  members,
  incompleteSinceMs,
  nowMs,
}: GuestGangFacts): GuestGangPlan | undefined {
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
  if (isForming || plan.gang === undefined || staying.length >= minCount || gated.length === 0)
    return plan;
  const sinceMs = incompleteSinceMs ?? nowMs;
  return { ...plan, incomplete: { sinceMs, untilMs: sinceMs + (timeoutMs ?? INCOMPLETE_MS) } };
}

/** Pods of an earlier run may have the gang's name. They ended before this run had a Pod. */
function countFinished({ gated, staying, ended }: Members): number {
  const live = [...gated, ...staying];
  const controllers = new Set(live.flatMap((pod) => controllerOf(pod)?.uid ?? []));
  const firstMs = live.reduce(
    (ms, pod) => Math.min(ms, taskViewOf(pod).createdAtMs),
    Number.POSITIVE_INFINITY,
  );
  return ended.filter((pod) => {
    const { state, deleting, terminalAtMs = 0 } = taskViewOf(pod);
    const isOfRun = controllers.has(controllerOf(pod)?.uid ?? '') || terminalAtMs > firstMs;
    return state.state === 'FINISHED' && !deleting && isOfRun;
  }).length;
}

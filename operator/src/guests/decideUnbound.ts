import { NO_AGENT } from '../../../common/model/guest.ts';
import { ANNOTATION } from '../../../common/model/labels.ts';
import { hasOtherScheduler } from '../../../common/schema/guestTier.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { isUnbound } from '../tasks/agentOfPod.ts';
import { isStuckTerminating } from '../tasks/terminating.ts';
import { isUnschedulable } from '../tasks/unschedulable.ts';
import type { GuestPod } from './rules/members.ts';
import { isIrreplaceable, isSchedulersVictim } from './rules/nominations.ts';

/** The state of the node on which an admitted Pod is charged. */
export interface NodeFacts {
  readonly pods: readonly Pod[];
  /**
   * True if the node has one of the Pods by which Mezzo keeps kube-scheduler out of held room. The
   * node then looks fuller to kube-scheduler than it will be.
   */
  readonly hasBlockingPod: boolean;
  /** False if the node is gone or closed to the Pod, or other Pods have taken the room. */
  readonly hasRoom: boolean;
}

export interface UnboundFacts {
  readonly node: () => NodeFacts;
  /** True if a limit applies to the Pod's role. */
  readonly isLimited: () => boolean;
  readonly nowMs: number;
}

/**
 * - `keep`: the Pod keeps its room, and is examined again at `untilMs`.
 * - `waitAgain`: the Pod is charged nowhere, and waits for room like a gated Pod.
 * - `leaveNode`: the Pod counts in its role but on no node, until it is bound.
 */
export type UnboundStep =
  | { readonly kind: 'keep'; readonly untilMs: number }
  | { readonly kind: 'waitAgain' | 'leaveNode' };

/** kube-scheduler may first have to see a claim, or the end of another Pod. */
export const BIND_PATIENCE_MS = 30_000;
const CHECK_MS = 2_000;

/**
 * Mezzo has admitted a guest and keeps room for it on one node, but the Pod is not bound yet.
 * Decides what becomes of that room. Returns undefined if the Pod is bound, has left its node
 * already (`NO_AGENT`), or is not marked as unschedulable by kube-scheduler.
 */
export function decideUnbound(pod: GuestPod, facts: UnboundFacts): UnboundStep | undefined {
  const { nowMs } = facts;
  if (!isUnbound(pod) || pod.metadata.annotations?.[ANNOTATION.agent] === NO_AGENT)
    return undefined;
  if (hasOtherScheduler(pod)) return { kind: 'leaveNode' };
  if (!isUnschedulable(pod)) return undefined;
  const { pods, hasBlockingPod, hasRoom } = facts.node();
  const keep = { kind: 'keep', untilMs: nowMs + CHECK_MS } as const;
  // kube-scheduler is preempting on the node, so the Pod may fit soon.
  if (pods.some((other) => isSchedulersVictim(other) && !isStuckTerminating(other, nowMs)))
    return keep;
  // kube-scheduler may bind a waiting Pod above a limit, and only an eviction could undo that. So a
  // Pod that must not be evicted keeps its quota.
  if (!hasRoom)
    return { kind: isIrreplaceable(pod) && facts.isLimited() ? 'leaveNode' : 'waitAgain' };
  if (hasBlockingPod || nowMs < (pod.guest.admittedAtMs ?? 0) + BIND_PATIENCE_MS) return keep;
  // Mezzo does not know the obstacle, so it would only choose the same node or victims again.
  return { kind: 'leaveNode' };
}

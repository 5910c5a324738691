/**
 * The state machine of a `Replacement`, the record by which a stopped task's room and quota are kept
 * for its successor. The record ends if no successor comes in time.
 *
 *   ┌──────────┐ 1 ┌────────┐ 2 ┌─────────┐ 4 ┌──────────┐
 *   │ stopping │──►│ vacant │──►│ pending │──►│ unusable │◄── 5, from every state
 *   └──────────┘   │        │◄──│         │   └──────────┘
 *                  └────────┘ 3 └─────────┘
 *   1. The old task has ended.
 *   2. The successor is pending.
 *   3. A member of a gang with several parts is no longer pending. It will be again once its Pod exists.
 *   4. The successor has not started within its time limit.
 *   5. It has failed to start in a rollout. The room stays held, because a rollback may need it.
 *
 * In every state, a replacement may lose its room (`hasLeftRoom`) or its quota (`hasLapsed`) for
 * good, and it may end. It usually ends because the instance has a Pod again (`Replacements`).
 */

import { isLostWithNode } from '../../tasks/endCause.ts';
import { ownerKindOf } from '../../tasks/ownerKinds.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { stuckAfterMs } from '../../tasks/terminating.ts';
import type { Demand, Workload } from '../workload.ts';
import {
  awaitsNode,
  CAUSES,
  isOfService,
  mayKeepOnlyQuota,
  type Replacement,
  type ReplacementState,
  type RoomCheck,
} from './replacement.ts';

/** What the cluster shows of a replacement. */
export interface Observation {
  readonly kind: 'observed';
  readonly monotonicMs: number;
  readonly wallMs: number;
  /** The old task, unless it counts as ended. */
  readonly live: TaskView | undefined;
  readonly workload: Workload | undefined;
  readonly pending: Demand | undefined;
  /** True if Mezzo takes the old task's room and quota for other work. */
  readonly isVictim: boolean;
  /** True if the gang has no tasks and looks for room as a whole. Its members keep only quota. */
  readonly isGangIdle: boolean;
  /** True if the old node does not suit the pending successor, or the Pod that a rollback would bring back. */
  readonly isClosedTo: (pod: 'successor' | 'former') => boolean;
}

export type ReplacementEvent =
  | Observation
  /** `isEmpty` is true if the old task has ended, and no resources are held in its place. */
  | { readonly kind: 'roomChecked'; readonly check: RoomCheck; readonly isEmpty: boolean }
  /** The successor could not start in the held room. */
  | { readonly kind: 'startFailed' }
  /** The guest's owner is in a rollout. Its room is then kept longer, in case of a rollback. */
  | { readonly kind: 'rolloutSeen' }
  /** Another member has observed `isGangIdle`. */
  | { readonly kind: 'gangIdle' };

export const TIME_LIMITS = {
  /** For a step that needs no other task's room: the eviction of a guest, or a successor's start. */
  stepMs: 10_000,
  /** For a successor that must preempt. It needs a preemption pass, and that pass may run late. */
  preemptionMs: 40_000,
  /** For the old task to stop. After that, only its own room is held until it has ended. */
  stoppingMs: 60_000,
  /** For a rollout to use a vacancy, and for a drained task to find a node: the default `progressDeadlineSeconds`. */
  rolloutMs: 600_000,
} as const;

interface Deadline {
  readonly clock: 'monotonicMs' | 'wallMs';
  /** Returns infinity if the deadline does not apply. `live` is the old task, until it has ended. */
  readonly at: (replacement: Replacement, live?: TaskView) => number;
}

/** Decisions read the time only through these rows, so `nextDeadlines` cannot miss one. */
const DEADLINES = {
  /** If the guest is not terminating by then, the eviction that Mezzo announced has failed. */
  eviction: {
    clock: 'monotonicMs',
    at: ({ old, stoppedMs }, live) =>
      old.pod.guest && live?.deleting === false ? stoppedMs + TIME_LIMITS.stepMs : Infinity,
  },
  /** A larger successor gives up its extra room, because the old task is still stopping. */
  extraRoom: {
    clock: 'monotonicMs',
    at: ({ stoppedMs }, live) => (live ? stoppedMs + TIME_LIMITS.stoppingMs : Infinity),
  },
  /** The pending successor should have started. */
  pending: {
    clock: 'monotonicMs',
    at: ({ state }) => (state.kind === 'pending' ? state.pendingMs + TIME_LIMITS.stepMs : Infinity),
  },
  /** The old task's room has been empty for too long. */
  vacancy: {
    clock: 'monotonicMs',
    at: (replacement) => vacantSinceMs(replacement) + maxVacantMs(replacement),
  },
  /** A failed task's successor has had time to start after its back-off. Otherwise always past. */
  backOff: {
    clock: 'wallMs',
    at: ({ cause, dueMs = 0 }) => (cause === 'failure' ? dueMs + TIME_LIMITS.stepMs : -Infinity),
  },
  /** The old Pod counts as stuck terminating. */
  stuck: { clock: 'wallMs', at: (_, live) => (live ? stuckAfterMs(live.pod) + 1 : Infinity) },
} as const satisfies Record<string, Deadline>;

export function isPast(name: keyof typeof DEADLINES, of: Replacement, seen: Observation): boolean {
  const { clock, at }: Deadline = DEADLINES[name];
  return seen[clock] >= at(of, seen.live);
}

/** Returns the next time on each clock at which a decision may change without an event. */
export function nextDeadlines(of: Replacement, seen: Observation) {
  const next = { monotonicMs: Infinity, wallMs: Infinity };
  for (const { clock, at } of Object.values<Deadline>(DEADLINES)) {
    const atMs = at(of, seen.live);
    if (atMs > seen[clock]) next[clock] = Math.min(next[clock], atMs);
  }
  return next;
}

/** Returns when the old task ended, or a drained task got room back. Infinity while it runs. */
function vacantSinceMs(replacement: Replacement): number {
  const { state, awaitedMs = -Infinity } = replacement;
  return Math.max(state.endedMs ?? Infinity, awaitsNode(replacement) ? -Infinity : awaitedMs);
}

function maxVacantMs(replacement: Replacement): number {
  const { old, cause, successor, state, isForRollout } = replacement;
  const { stepMs, preemptionMs, rolloutMs } = TIME_LIMITS;
  // `awaitsNode` is true while a drain has left the successor without room on any node.
  if (old.pod.guest === undefined) {
    if (awaitsNode(replacement)) return rolloutMs;
    return successor.needsVictims && cause !== 'failure' ? preemptionMs : stepMs;
  }
  const { ref, holdMs } = ownerKindOf(old.pod.guest.owner).succession;
  const canReadOwner = ref !== undefined;
  // If Mezzo cannot read the owner, only a pending Pod shows that a successor comes.
  const isWanted = canReadOwner || state.kind !== 'vacant';
  if (isWanted && awaitsNode(replacement)) return Math.max(holdMs, rolloutMs);
  return isForRollout ? rolloutMs : holdMs;
}

/** Returns the replacement after an event, or undefined if it is over. */
export function decideReplacement(
  replacement: Replacement,
  event: ReplacementEvent,
): Replacement | undefined {
  const { old, state, isForRollout, hasLeftRoom, hasLapsed } = replacement;
  switch (event.kind) {
    case 'observed': {
      const next = afterObservation(replacement, event);
      const isOver = old.pod.guest ? isOverForGuest(next, event) : isOverForJob(next, event);
      return isOver ? undefined : next;
    }
    case 'roomChecked': {
      const isRoomGone = old.pod.guest && state.endedMs !== undefined && event.check.isRoomless;
      const next = {
        ...replacement,
        lastCheck: event.check,
        hasLapsed: hasLapsed || event.isEmpty,
      };
      return isRoomGone && !mayKeepOnlyQuota(next) ? undefined : next;
    }
    case 'startFailed':
      // While other tasks are still charged for the room, a failure does not prove it useless.
      if (replacement.lastCheck?.isCrowded) return replacement;
      if (isForRollout)
        return { ...replacement, state: { kind: 'unusable', endedMs: state.endedMs } };
      return keepsQuotaAfterFailure(replacement)
        ? { ...replacement, hasLeftRoom: true }
        : undefined;
    case 'rolloutSeen':
      return isForRollout ? replacement : { ...replacement, isForRollout: true };
    case 'gangIdle':
      return hasLeftRoom ? replacement : { ...replacement, hasLeftRoom: true };
  }
}

const keepsQuotaAfterFailure = (of: Replacement): boolean =>
  !of.old.pod.guest || isOfService(of) || CAUSES[of.cause].isDrained;

function afterObservation(replacement: Replacement, seen: Observation): Replacement {
  const { cause, hasLeftRoom, hasLapsed, dueMs } = replacement;
  // An autoscaler taints the node that it drains. A hold there would keep the successor from preempting.
  const isClosed = CAUSES[cause].isEvicted && seen.isClosedTo('successor');
  // A task that is lost with its node counts in no quota, so any other task may get that quota.
  const isLost = seen.live !== undefined && isLostWithNode(seen.live.pod);
  return {
    ...replacement,
    state: nextState(replacement, seen),
    awaitedMs: awaitsNode(replacement) ? seen.monotonicMs : replacement.awaitedMs,
    dueMs: seen.pending?.notBeforeMs ?? dueMs,
    hasLeftRoom: hasLeftRoom || isClosed || seen.isGangIdle,
    hasLapsed: hasLapsed || isLost || seen.isVictim,
  };
}

/** The numbers are those of the diagram at the top. Step 5 is the event `startFailed`. */
function nextState(replacement: Replacement, seen: Observation): ReplacementState {
  const { old, state } = replacement;
  const { live, pending, monotonicMs } = seen;
  const endedMs = state.endedMs ?? (live ? undefined : monotonicMs);
  if (state.kind === 'unusable') return { kind: 'unusable', endedMs };
  if (endedMs === undefined) return state;
  const vacant = { kind: 'vacant', endedMs } as const;
  if (state.kind !== 'pending')
    return pending ? { kind: 'pending', endedMs, pendingMs: monotonicMs } : vacant; // 2 or 1
  const isOfGangPart = old.pod.guest?.gang?.part !== undefined;
  if (!pending) return isOfGangPart ? vacant : state; // 3
  return isPast('pending', replacement, seen) ? { kind: 'unusable', endedMs } : state; // 4
}

/**
 * True if the successor of an evicted task gets no hold, and waits like new work: Mezzo has taken
 * the room for other work, or the old task's role was above a limit.
 */
const mustQueue = ({ cause, wasOverCommitted }: Replacement, seen: Observation): boolean =>
  CAUSES[cause].isEvicted && (seen.isVictim || wasOverCommitted);

function isOverForJob(replacement: Replacement, seen: Observation): boolean {
  const { old, cause, state } = replacement;
  const { workload, pending } = seen;
  if (!workload || workload.uid !== old.jobUid || mustQueue(replacement, seen)) return true;
  // An extra instance may have replaced an evicted task already.
  const mayBeUnneeded = CAUSES[cause].isEvicted || (state.endedMs !== undefined && !pending);
  if (mayBeUnneeded && !workload.needs(old.instance)) return true;
  if (cause === 'failure' && state.endedMs !== undefined && !workload.isUpdating) return true;
  return isPast('vacancy', replacement, seen) && isPast('backOff', replacement, seen);
}

function isOverForGuest(replacement: Replacement, seen: Observation): boolean {
  const { isService, succession } = ownerKindOf(replacement.old.pod.guest?.owner);
  if (seen.isVictim || mustQueue(replacement, seen)) return true;
  if (isPast('eviction', replacement, seen) || isPast('vacancy', replacement, seen)) return true;
  // A successor with a new name need not wait for a stuck Pod, and can start on another agent.
  if (!succession.isNumbered && isPast('stuck', replacement, seen)) return true;
  if (replacement.state.kind !== 'unusable' || awaitsNode(replacement)) return false;
  // A service keeps unusable room while the new Pod or a rollback could still run on that node. A
  // Kubernetes Job gives it up at once: its gang must learn soon whether it will stay incomplete.
  return !isService || (seen.isClosedTo('successor') && seen.isClosedTo('former'));
}

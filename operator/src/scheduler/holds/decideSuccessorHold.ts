/**
 * Decides what is kept for the successor of a stopped task, from best to worst:
 * 1. A *whole* hold, for all that the successor needs.
 * 2. A *partial* hold, on no more than the old task's room. The successor must find the rest.
 * 3. No room.
 *
 * Without a whole hold, the successor may still get a promise of quota. `replacement` is what Mezzo
 * has recorded since the stop. `facts.live` is the old task until it counts as ended.
 * Example: an update replaces a task of 2 CPUs by one of 3, and must preempt for the third. The
 * successor has a partial hold of 2 CPUs meanwhile.
 */

import { fits, isEmpty, max, min, NO_RESOURCES } from '../../../../common/model/resources.ts';
import { type Hold, isWhole, PURPOSES } from '../../capacity/hold.ts';
import type { PromisedStart } from '../../capacity/quotaLedger.ts';
import { taskAllocation } from '../../capacity/snapshot.ts';
import { replacedBy } from '../../placement/quotaChecks.ts';
import { isLostWithNode } from '../../tasks/endCause.ts';
import { isPast, type Observation } from './decideReplacement.ts';
import type { HoldRequest } from './holdBook.ts';
import { CAUSES, mayKeepOnlyQuota, type Replacement } from './replacement.ts';

export interface SuccessorFacts extends Observation {
  /** The pool of the old task's agent. */
  readonly pool: string;
  /** True if a guest's successor runs another revision of its owner. */
  readonly hasOtherRevision: boolean;
  /**
   * Says whether the request fits on its agent, and whether other tasks are charged for that room
   * (`isCrowded`). Returns undefined if the agent is closed to the request.
   */
  readonly roomFor: (request: HoldRequest) => Record<'fits' | 'isCrowded', boolean> | undefined;
}

type Whole = HoldRequest & Pick<PromisedStart, 'tier' | 'revocable'>;

/** Returns the event for `decideReplacement`. Its `request` is the successor's present hold. */
export function decideSuccessorHold(replacement: Replacement, facts: SuccessorFacts) {
  const { jobKey, old, successor } = replacement;
  // Prefer the size of the pending task. The job's template may have changed again since the
  // update stopped the old task.
  const { resources, revocable } = facts.pending?.task.group ?? successor;
  const { role, tier, priority = 0 } = facts.workload ?? old;
  const target = { purpose: PURPOSES.successor, agent: successor.agent, role, tier, jobKey };
  const task = { instance: old.instance, resources, revocable, ...evictedPodOf(replacement) };
  // The hold waits for the end of the old task, as a preemption waits for its victims.
  const victims = facts.live ? [facts.live] : [];
  const whole = { ...target, ...task, ...quotaFrom(replacement, target, facts), victims };

  // `isCrowded` keeps the last answer that an open agent has given.
  let isCrowded = replacement.lastCheck?.isCrowded ?? false;
  const checkRoom = (candidate: HoldRequest): boolean => {
    const room = replacement.hasLeftRoom ? undefined : facts.roomFor(candidate);
    if (room) isCrowded = room.isCrowded;
    return room?.fits === true;
  };
  const request = bestRequest(whole, replacement, facts, checkRoom);

  const isRoomless = request === undefined;
  const needsPromise = !facts.isVictim && (isRoomless || !isWhole(request));
  const afterCheck = { ...replacement, lastCheck: { isRoomless, isCrowded } };
  const promise = needsPromise ? promiseOf(afterCheck, { ...whole, priority }) : undefined;
  const check = { isRoomless, isCrowded, promise };
  const holdsNothing = isRoomless || (isEmpty(request.resources) && isEmpty(revocable));
  return { kind: 'roomChecked', request, check, isEmpty: !facts.live && holdsNothing } as const;
}

/**
 * A hold ends when its instance has a Pod. An evicted Pod may have its successor's number, and no
 * annotation tells them apart. So the hold names it in `movedPod`, as a Pod that does not count.
 */
export const evictedPodOf = ({ old, cause }: Replacement): Pick<Hold, 'movedPod'> =>
  CAUSES[cause].isEvicted || old.stored ? { movedPod: old.pod.metadata.uid ?? '' } : {};

function bestRequest(
  whole: Whole,
  replacement: Replacement,
  facts: SuccessorFacts,
  checkRoom: (request: HoldRequest) => boolean,
): HoldRequest | undefined {
  const { old, successor, cause, state } = replacement;
  const isGuest = old.pod.guest !== undefined;
  // A whole hold needs an update that has checked the quota. That check does not cover a successor
  // that has grown since, one that needs victims, or a guest that changes its role or tier.
  const hasGrown = !fits(whole.resources, max(successor.resources, old.resources));
  const hasOtherRank = isGuest && (whole.role !== old.role || whole.tier !== old.tier);
  const isQuotaChecked = !hasGrown && !successor.needsVictims && !hasOtherRank;
  const isUnusableForGuest = isGuest && state.kind === 'unusable';
  if (isQuotaChecked && !isUnusableForGuest && checkRoom(whole)) {
    // If the old task is slow to stop, hold only its own room. If it is stuck, hold nothing.
    const isSlowToStop = isPast('extraRoom', replacement, facts);
    if (!isSlowToStop) return whole;
    if (isPast('stuck', replacement, facts)) return undefined;
  }

  // `presumed`: a new leader has only guessed that the old task existed.
  const isGuess = cause === 'presumed' && !hasGrown && !replacement.isForRollout;
  if (whole.tier === 'revocable' || isGuess) return undefined;
  const resources = min(whole.resources, old.resources);
  // The successor may start in a `predecessor` hold. `keptRoom` only keeps others out.
  const losesQuota = hasOtherRank || (isGuest && !keepsQuota(replacement, facts));
  const terms = losesQuota
    ? { purpose: PURPOSES.keptRoom, role: old.role, tier: old.tier }
    : { purpose: PURPOSES.predecessor };
  const part = { ...whole, ...terms, agent: old.agent, resources };
  if (checkRoom(part)) return part;
  if (facts.live || isGuest || CAUSES[cause].isEvicted) return undefined;
  // There is no room to hold, so request an empty hold. With this hold, the successor may preempt
  // on another agent without waiting for the reclaim delay again.
  return { ...part, resources: NO_RESOURCES };
}

/** A rollback counts as an update too, although its Pod has the old Pod's revision. */
const isUpdate = ({ old, cause, isForRollout = false }: Replacement, facts: SuccessorFacts) =>
  old.pod.guest ? facts.hasOtherRevision || isForRollout : !CAUSES[cause].isEvicted;

/** The old task's quota lapses once others may have taken it. Above a limit, only updates keep it. */
const keepsQuota = (replacement: Replacement, facts: SuccessorFacts): boolean =>
  !replacement.hasLapsed && (!replacement.wasOverCommitted || isUpdate(replacement, facts));

/** Returns the quota that the successor `replaces`, and the charge it `inherits` once the task has ended. */
function quotaFrom(
  replacement: Replacement,
  rank: Pick<PromisedStart, 'role' | 'tier'>,
  facts: SuccessorFacts,
): Pick<HoldRequest, 'replaces' | 'inherits'> {
  const { old, cause, state, hasLapsed, wasOverCommitted } = replacement;
  // `replacedBy` is undefined if the successor has another role or a higher tier.
  const quota = cause === 'presumed' ? undefined : replacedBy(rank, old);
  if (quota === undefined) return {};
  const { agent, role, tier, resources, revocable, reserved } = old;
  const replaces = keepsQuota(replacement, facts) ? quota : { agent, unreserved: quota.unreserved };
  if (hasLapsed || state.endedMs === undefined) return { replaces };
  const charge = { role, tier, pool: facts.pool, resources, revocable, reserved };
  const mayPassLimit = isUpdate(replacement, facts);
  return { replaces, inherits: { ...charge, mayPassLimit, wasOverCommitted } };
}

/**
 * Returns the quota to set aside for a successor without a whole hold. There are two reasons: Mezzo
 * has planned the replacement, or the successor has lost its room but may keep the quota. The
 * amount is at most what the update has checked, or what the old task had if victims are needed.
 * If Mezzo has evicted a guest for the Pods of a new ReplicaSet (`heir`), it is their full size.
 */
function promiseOf(
  replacement: Replacement,
  whole: Whole & Pick<PromisedStart, 'priority'>,
): PromisedStart | undefined {
  const { old, successor, heir, cause, state, lastCheck } = replacement;
  const isEvictedForRollout = heir !== undefined;
  const isPlanned = old.pod.guest
    ? isEvictedForRollout && state.kind !== 'unusable'
    : cause !== 'failure';
  const hasOldRank = whole.role === old.role && whole.tier === old.tier;
  const keepsOnlyQuota = lastCheck?.isRoomless && hasOldRank && mayKeepOnlyQuota(replacement);
  if (!(isPlanned || keepsOnlyQuota) || whole.victims.some(({ pod }) => isLostWithNode(pod)))
    return undefined;
  const checked = successor.needsVictims ? old : successor;
  const resources = isEvictedForRollout ? whole.resources : min(whole.resources, checked.resources);
  const { jobKey, role, tier, priority, revocable, instance, agent } = whole;
  const replaces = whole.victims.map(taskAllocation);
  return { jobKey, role, tier, priority, resources, revocable, instance, agent, replaces };
}

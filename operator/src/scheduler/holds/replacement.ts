/**
 * A `Replacement` is the leader's record of the room and quota that it keeps for a successor, from the
 * stop of the *old task* until the successor has a Pod. `decideReplacement.ts` changes the record, and
 * `decideSuccessorHold.ts` derives the hold.
 */

import type { PromisedStart } from '../../capacity/quotaLedger.ts';
import { inGangService, ownerKindOf } from '../../tasks/ownerKinds.ts';
import type { Successor } from '../../tasks/successor.ts';
import type { OldTask } from './storedReplacements.ts';

/**
 * Why the old task left.
 * - `isEvicted`: something other than its owner took it, and not to make room for Mezzo's work.
 * - `isDrained`: its node was drained. A successor without room may then reclaim at once.
 * - `isLost`: its node is down. The task counts as ended, because no role pays for it.
 */
// biome-ignore format: one row per cause
export const CAUSES = {
  /** An update or a restart has stopped the task, or a guest has left without an eviction. */
  update:      { isEvicted: false, isDrained: false, isLost: false },
  /**
   * It failed while its role was over-committed. Such a role could not get the quota back once it
   * is freed. So a hold keeps the quota, and an update can still retry or roll back.
   */
  failure:     { isEvicted: false, isDrained: false, isLost: false },
  /** A new leader has only inferred that the old Pod existed. The successor inherits no quota. */
  presumed:    { isEvicted: false, isDrained: false, isLost: false },
  eviction:    { isEvicted: true,  isDrained: false, isLost: false },
  drain:       { isEvicted: true,  isDrained: true,  isLost: false },
  lostNode:    { isEvicted: true,  isDrained: false, isLost: true },
  lostInDrain: { isEvicted: true,  isDrained: true,  isLost: true },
} as const;

export const isCause = (name: string): name is keyof typeof CAUSES => Object.hasOwn(CAUSES, name);

/**
 * - `stopping`: the old task still runs.
 * - `vacant`: it has ended, and no successor is pending yet.
 * - `pending`: the successor waits to start.
 * - `unusable`: the successor has failed to start in the held room.
 *
 * The times say when this leader first saw each step.
 */
export type ReplacementState =
  | { readonly kind: 'stopping'; readonly endedMs?: undefined }
  | { readonly kind: 'vacant'; readonly endedMs: number }
  | { readonly kind: 'pending'; readonly endedMs: number; readonly pendingMs: number }
  | { readonly kind: 'unusable'; readonly endedMs: number | undefined };

/** What the search for a successor's hold has found. */
export interface RoomCheck {
  /** True if no room could be held. */
  readonly isRoomless: boolean;
  /** True while other tasks are charged for the successor's room. */
  readonly isCrowded: boolean;
  /** The quota that the successor keeps while it has no whole hold. */
  readonly promise?: PromisedStart | undefined;
}

/** The replacement of one old task by a successor. Times are monotonic, except for `stoppedAtMs` and `dueMs`. */
export interface Replacement {
  readonly jobKey: string;
  /** The old task, as it was when it was first seen stopping, at `stoppedMs`. */
  readonly old: OldTask;
  readonly stoppedMs: number;
  readonly stoppedAtMs: number;
  /** True if the old task exceeded a limit, with the other tasks, at that time. */
  readonly wasOverCommitted: boolean;
  readonly cause: keyof typeof CAUSES;
  readonly successor: Successor;
  /** The ReplicaSet for whose Pods Mezzo evicted the guest. A new leader does not know it. */
  readonly heir?: string | undefined;
  readonly state: ReplacementState;
  /** True once Mezzo has seen the guest's owner in a rollout. */
  readonly isForRollout?: boolean;
  /** True once the successor has given up its held room. It keeps its quota. */
  readonly hasLeftRoom?: boolean;
  /** True once other tasks may have taken the quota of the old task. */
  readonly hasLapsed?: boolean;
  /** The time at which the back-off of the successor ends, if it has one. */
  readonly dueMs?: number | undefined;
  /** When the successor was last seen to await a node. Room that returns is held from then on. */
  readonly awaitedMs?: number | undefined;
  readonly lastCheck?: RoomCheck;
}

/** True if the old task is a guest that serves, as opposed to a member of a batch job's gang. */
export const isOfService = ({ old: { pod } }: Replacement): boolean =>
  (pod.guest !== undefined && !ownerKindOf(pod.guest.owner).succession.isMember) ||
  inGangService(pod) !== undefined;

/**
 * True while a drain has left the successor without room. It then keeps its quota, because another
 * node may join, or the old one return.
 */
export const awaitsNode = ({ cause, lastCheck }: Replacement): boolean =>
  lastCheck?.isRoomless === true && CAUSES[cause].isDrained;

/**
 * True if a successor without room keeps the old task's quota. It does after a drain, and a guest
 * of a service does until it has failed to start.
 */
export const mayKeepOnlyQuota = (replacement: Replacement): boolean =>
  awaitsNode(replacement) ||
  (isOfService(replacement) &&
    replacement.state.kind !== 'unusable' &&
    replacement.cause !== 'presumed');

/** Gives a replacement to another instance. */
export const renumbered = (
  replacement: Replacement,
  { jobKey, instance }: Pick<PromisedStart, 'jobKey' | 'instance'>,
): Replacement => ({ ...replacement, jobKey, old: { ...replacement.old, instance } });

/**
 * Limits how often Mezzo evicts tasks for a framework that then leaves the room unused. Mezzo cannot
 * make a framework launch, so it pauses: it *backs off*. One record per role is stored in
 * `status.reclaim.backOffs`, so neither a new leader nor a new subscription starts over.
 *
 * A framework that has asked for the room, with the call REQUEST, gets further attempts for ever,
 * after back-offs that grow (`decideBackOff`).
 *
 * Any other framework may simply have no work, so Mezzo gives up (`afterUnrequestedRoom`):
 * 1. The first unused room starts one back-off, and a `search` for a pool that the framework wants.
 * 2. After the back-off, each pool gets one attempt, because the framework may decline one kind of
 *    node and need another. `search.unused` lists the pools in which Mezzo has given up.
 * 3. A launch, or the call REVIVE ("I have work again"), ends the search (`afterSignOfWork`). If Mezzo
 *    had given up in a pool, the next back-off is five times as long.
 *
 * Example: Spark has reached `spark.cores.max`, and still asks for offers. In a cluster of one pool,
 * it costs the victims of two executors, five minutes apart, and no more.
 */

import type { z } from 'zod';
import type { Resources } from '../../../../common/model/resources.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import {
  MAX_SEARCHED_POOLS,
  type ReclaimBackOff,
} from '../../../../common/schema/crd/frameworkReclaim.ts';
import { formatResources } from '../../../../common/schema/quantity.ts';
import { shareOf } from '../../placement/userShares.ts';
import { timeOf } from '../../tasks/podTimes.ts';

/**
 * While a record has a pause from `since` to `until`, `attempts` is the number of that pause: the
 * first lasts 5 minutes, the second 25. A record *without a pause* has equal times. Its `attempts` is
 * the number of the pause that the next search starts with.
 */
export type RoomBackOff = z.infer<typeof ReclaimBackOff>;

/** The framework's id and `spec.taskSize`. A search no longer counts when either of them changes. */
export type SearchSubject = Omit<NonNullable<RoomBackOff['search']>, 'unused'>;

/** The back-off grows fast, because each unused offer may have cost a task. */
const BACK_OFF = { firstMs: 300_000, factor: 5, maxMs: 86_400_000 };
/** A REVIVE only shortens a back-off by this factor, because some idle frameworks send it regularly. */
const REVIVED_DIVISOR = 16;

interface Attempt {
  readonly role: string;
  /** The room that was held for one task, and what the framework launched on its offer. */
  readonly held: Resources;
  readonly used: Resources;
  readonly nowMs: number;
}

/** Whether a launch was worth the room: it uses at least half of one resource. */
export const justifies = (used: Resources, held: Resources): boolean => shareOf(used, held) >= 0.5;

/**
 * Returns the back-off after an offer of room that the framework asked for. It depends on how much
 * the framework used:
 * - At least half of one resource: there is no back-off.
 * - Some, but less than half of every resource: the back-off restarts at its shortest duration.
 * - Nothing: the back-off grows.
 */
export function decideBackOff(
  before: RoomBackOff | undefined,
  { role, held, used, nowMs }: Attempt,
): RoomBackOff | undefined {
  if (justifies(used, held)) return undefined;
  const isPartlyUsed = shareOf(used, held) > 0;
  return withPause(nowMs, role, isPartlyUsed ? 1 : (before?.attempts ?? 0) + 1);
}

function withPause(nowMs: number, role: string, attempts: number): RoomBackOff {
  const forMs = Math.min(BACK_OFF.firstMs * BACK_OFF.factor ** (attempts - 1), BACK_OFF.maxMs);
  return { role, attempts, since: isoTime(nowMs), until: isoTime(nowMs + forMs) };
}

export interface UnrequestedRoom {
  readonly role: string;
  readonly subject: SearchSubject;
  readonly pool: string;
  readonly offered: Resources;
  readonly nowMs: number;
}

/** Returns the record after room that no REQUEST asked for has stayed unused. */
export function afterUnrequestedRoom(
  before: RoomBackOff | undefined,
  { role, subject, pool, offered, nowMs }: UnrequestedRoom,
): RoomBackOff {
  if (before?.search === undefined)
    return {
      ...withPause(nowMs, role, nextPauseNumber(before)),
      search: { ...subject, unused: [] },
    };
  const { search } = before;
  const room = { pool, resources: formatResources(offered) };
  const unused = [...search.unused.filter((other) => other.pool !== pool), room];
  // The pause is over. With the first pool that is given up, the record begins to count the next one.
  const attempts = hasGivenUpAnywhere(before) ? before.attempts : before.attempts + 1;
  return {
    ...withoutPause({ role, attempts }, nowMs),
    search: { ...search, unused: unused.slice(-MAX_SEARCHED_POOLS) },
  };
}

/**
 * A record has a pause but no search after the call SUPPRESS ("I have no work"). That pause counts too,
 * or an idle framework would cost a victim with each REVIVE.
 */
function nextPauseNumber(before: RoomBackOff | undefined): number {
  if (before === undefined) return 1;
  const hasPause = before.since !== before.until;
  return hasPause ? before.attempts + 1 : before.attempts;
}

/** Ends the pause and the search. A record stays only to remember more than one attempt. */
export const afterSignOfWork = (
  before: RoomBackOff | undefined,
  nowMs: number,
): RoomBackOff | undefined =>
  before && before.attempts > 1 ? withoutPause(before, nowMs) : undefined;

const withoutPause = (
  { role, attempts }: Pick<RoomBackOff, 'role' | 'attempts'>,
  nowMs: number,
) => ({
  role,
  attempts,
  since: isoTime(nowMs),
  until: isoTime(nowMs),
});

/** True once the framework has left room unused again after its back-off, in any pool. */
export const hasGivenUpAnywhere = (backOff: RoomBackOff | undefined): boolean =>
  (backOff?.search?.unused.length ?? 0) > 0;

export const hasGivenUpIn = (backOff: RoomBackOff | undefined, pool: string): boolean =>
  backOff?.search?.unused.some((room) => room.pool === pool) === true;

export function backOffEndMs(backOff: RoomBackOff | undefined, revivedAtMs = 0): number {
  const sinceMs = timeOf(backOff?.since) ?? 0;
  const untilMs = timeOf(backOff?.until) ?? 0;
  return revivedAtMs > sinceMs ? sinceMs + (untilMs - sinceMs) / REVIVED_DIVISOR : untilMs;
}

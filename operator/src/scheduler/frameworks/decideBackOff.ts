/**
 * Room that is made for a framework may cost tasks, and Mezzo cannot make the framework use it. One
 * record per role says what follows from unused room. It is stored in `status.reclaim.backOffs`, so
 * neither a new leader nor a new subscription starts over.
 *
 * A framework that sends REQUEST has said that it wants the room. So Mezzo tries again for ever,
 * after back-offs that grow (`decideBackOff`).
 *
 * Any other framework may simply have no work, so Mezzo gives up. After the first unused room there
 * is one back-off. Then each pool gets one more attempt, because the framework may decline one kind of
 * node and need another. The status calls these attempts the `search`. A launch or a REVIVE starts
 * over, with a back-off that is five times as long.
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

export type RoomBackOff = z.infer<typeof ReclaimBackOff>;

/** A search says nothing about a framework with another id or another `spec.taskSize`. */
export type SearchSubject = Omit<NonNullable<RoomBackOff['search']>, 'unused'>;

/** The back-off grows fast, because each unused offer may have cost a task. */
const BACK_OFF = { firstMs: 300_000, factor: 5, maxMs: 86_400_000 };
/** REVIVE only divides the back-off, because some idle frameworks send it regularly. */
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
  return backOffFrom(nowMs, role, shareOf(used, held) > 0 ? 1 : (before?.attempts ?? 0) + 1);
}

function backOffFrom(nowMs: number, role: string, attempts: number): RoomBackOff {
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
  if (before?.search === undefined) {
    // SUPPRESS ends a search and leaves its back-off. That attempt counts too, or an idle framework
    // would cost a victim with each REVIVE. A record without a duration has been counted.
    const attempts = before ? before.attempts + Number(before.since !== before.until) : 1;
    return { ...backOffFrom(nowMs, role, attempts), search: { ...subject, unused: [] } };
  }
  const { search, attempts } = before;
  const room = { pool, resources: formatResources(offered) };
  const unused = [...search.unused.filter((other) => other.pool !== pool), room];
  return {
    ...ended({ role, attempts: attempts + (search.unused.length === 0 ? 1 : 0) }, nowMs),
    search: { ...search, unused: unused.slice(-MAX_SEARCHED_POOLS) },
  };
}

/** Returns the record without its wait and its search. It keeps only the number of attempts. */
export const afterSignOfWork = (
  before: RoomBackOff | undefined,
  nowMs: number,
): RoomBackOff | undefined => (before && before.attempts > 1 ? ended(before, nowMs) : undefined);

const ended = ({ role, attempts }: Pick<RoomBackOff, 'role' | 'attempts'>, nowMs: number) => ({
  role,
  attempts,
  since: isoTime(nowMs),
  until: isoTime(nowMs),
});

/** True once the search has had an unused room. */
export const hasSearched = (backOff: RoomBackOff | undefined): boolean =>
  (backOff?.search?.unused.length ?? 0) > 0;

export const hasGivenUpIn = (backOff: RoomBackOff | undefined, pool: string): boolean =>
  backOff?.search?.unused.some((room) => room.pool === pool) === true;

export function backOffEndMs(backOff: RoomBackOff | undefined, revivedAtMs = 0): number {
  const [sinceMs = 0, untilMs = 0] = [timeOf(backOff?.since), timeOf(backOff?.until)];
  return revivedAtMs > sinceMs ? sinceMs + (untilMs - sinceMs) / REVIVED_DIVISOR : untilMs;
}

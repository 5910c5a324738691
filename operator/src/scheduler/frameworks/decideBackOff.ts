import type { z } from 'zod';
import type { Resources } from '../../../../common/model/resources.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { ReclaimBackOff } from '../../../../common/schema/crd/frameworkReclaim.ts';
import { shareOf } from '../../placement/userShares.ts';
import { timeOf } from '../../tasks/podTimes.ts';

/** The time during which Mezzo makes no room for a framework in one role. */
export type RoomBackOff = z.infer<typeof ReclaimBackOff>;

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

/**
 * Returns the back-off after an offer of held room. It depends on how much the framework used:
 * - At least half of one resource: there is no back-off.
 * - Some, but less than half of every resource: the back-off restarts at its shortest duration.
 * - Nothing: the back-off grows.
 */
export function decideBackOff(
  before: RoomBackOff | undefined,
  { role, held, used, nowMs }: Attempt,
): RoomBackOff | undefined {
  const usedPart = shareOf(used, held);
  if (usedPart >= 0.5) return undefined;
  const attempts = usedPart > 0 ? 1 : (before?.attempts ?? 0) + 1;
  const forMs = Math.min(BACK_OFF.firstMs * BACK_OFF.factor ** (attempts - 1), BACK_OFF.maxMs);
  return { role, attempts, since: isoTime(nowMs), until: isoTime(nowMs + forMs) };
}

export function backOffEndMs(backOff: RoomBackOff | undefined, revivedAtMs = 0): number {
  const [sinceMs = 0, untilMs = 0] = [timeOf(backOff?.since), timeOf(backOff?.until)];
  return revivedAtMs > sinceMs ? sinceMs + (untilMs - sinceMs) / REVIVED_DIVISOR : untilMs;
}

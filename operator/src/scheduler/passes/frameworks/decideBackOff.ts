import type { z } from 'zod';
import { amountOf, type Resources } from '../../../../../common/model/resources.ts';
import { isoTime } from '../../../../../common/model/timestamps.ts';
import type { ReclaimBackOff } from '../../../../../common/schema/crd/frameworkReclaim.ts';
import { parseResources } from '../../../../../common/schema/quantity.ts';
import { timeOf } from '../../../tasks/podTimes.ts';
import type { Preemption } from '../../workload.ts';

type BackOff = z.infer<typeof ReclaimBackOff>;

/**
 * The back-off is the time during which Mezzo makes no room for a framework. It grows fast, because
 * each unused offer may have cost the tasks of a whole agent.
 */
const BACK_OFF = { firstMs: 300_000, factor: 4, maxMs: 86_400_000 };
/**
 * If the framework asks for offers again (a Mesos REVIVE call), its back-off is divided by this
 * number. REVIVE does not end the back-off, because some idle frameworks send it regularly.
 */
const REVIVED_DIVISOR = 16;

interface Attempt {
  readonly role: string;
  /** The preemption record as it was stored just before the attempt ended. */
  readonly record: Pick<Preemption, 'phase' | 'resources'>;
  /** How much of the freed room the framework used. Undefined if the room was never offered. */
  readonly used: Resources | undefined;
  readonly nowMs: number;
}

/**
 * Returns a framework's new back-off in a role, after an attempt to make room has ended. During the
 * back-off, Mezzo makes no room for the framework. The result depends on how much of the offered
 * room the framework used:
 * - At least half of one resource: there is no back-off.
 * - Some, but less than half of every resource: the back-off restarts at its shortest duration.
 * - Nothing: the back-off grows.
 *
 * If the attempt ended before any eviction or offer, the back-off stays as it was.
 */
export function decideBackOff(
  before: BackOff | undefined,
  { role, record, used, nowMs }: Attempt,
): BackOff | undefined {
  if (used === undefined && record.phase === 'Intended') return before;
  const parts = Object.entries(parseResources(record.resources)).map(
    ([name, held]) => amountOf(used ?? {}, name) / held,
  );
  const usedPart = Math.max(0, ...parts);
  if (usedPart >= 0.5) return undefined;
  const attempts = usedPart > 0 ? 1 : (before?.attempts ?? 0) + 1;
  const forMs = Math.min(BACK_OFF.firstMs * BACK_OFF.factor ** (attempts - 1), BACK_OFF.maxMs);
  return { role, attempts, since: isoTime(nowMs), until: isoTime(nowMs + forMs) };
}

export function backOffEndMs(backOff: BackOff | undefined, revivedAtMs = 0): number {
  const [sinceMs = 0, untilMs = 0] = [timeOf(backOff?.since), timeOf(backOff?.until)];
  return revivedAtMs > sinceMs ? sinceMs + (untilMs - sinceMs) / REVIVED_DIVISOR : untilMs;
}

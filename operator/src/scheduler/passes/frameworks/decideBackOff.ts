import type { z } from 'zod';
import { amountOf, type Resources } from '../../../../../common/model/resources.ts';
import { isoTime } from '../../../../../common/model/timestamps.ts';
import type { ReclaimBackOff } from '../../../../../common/schema/crd/frameworkReclaim.ts';
import { parseResources } from '../../../../../common/schema/quantity.ts';
import { timeOf } from '../../../tasks/podTimes.ts';
import type { Preemption } from '../../workload.ts';

type BackOff = z.infer<typeof ReclaimBackOff>;

/** Each attempt may stop an agent's tasks for nothing, so the back-off grows fast. */
const BACK_OFF = { firstMs: 300_000, factor: 4, maxMs: 86_400_000 };
/** A REVIVE only shortens the back-off, because some idle frameworks send it regularly. */
const REVIVED_DIVISOR = 16;

interface Attempt {
  readonly role: string;
  /** The record as it was stored before it ended. */
  readonly record: Pick<Preemption, 'phase' | 'resources'>;
  /** The resources that the framework used of the offer; undefined if it got none. */
  readonly used: Resources | undefined;
  readonly nowMs: number;
}

/** Returns the back-off of a role after an attempt to give a framework room has ended. */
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

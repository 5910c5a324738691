import type { PendingSlot } from '../../../../common/model/job.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { MAX_SUMMARY, WAITING_FOR_TURN } from '../../placement/decidePendingReport.ts';
import type { JobFacts } from './types.ts';

/** Pending instances of a job, grouped by the reason they wait. */
export interface WaitingInstances {
  /** Instances that may start now, or after their back-off. */
  readonly slots: readonly PendingSlot[];
  /** Why the next instance cannot start, whatever room there is. Overrides the pending report. */
  readonly blocked?: string | undefined;
  /** Further instances that wait until their ended Pod is gone. */
  readonly vacating?: number;
  /** Further instances that wait until others end, since spec.parallelism limits how many run. */
  readonly queue?: { readonly instances: number; readonly parallelism: number | undefined };
}

export const VACATING = 'the Pod of the ended task is being deleted';

type Facts = Pick<
  JobFacts<unknown, unknown>,
  'fault' | 'rejection' | 'pendingReport' | 'pendingSinceMs'
>;

/**
 * Counts the instances that would find no room even if their ended Pods were gone. They name that
 * cause at once, so that the status of an evicted job need not be written again a moment later.
 */
const vacatingWithoutRoom = (facts: Facts, { vacating = 0, blocked }: WaitingInstances): number =>
  blocked === undefined && facts.pendingReport?.fits === false ? vacating : 0;

/**
 * Explains why instances are pending and what would help. The text is also used in the job's
 * condition, and repeated events about that condition are merged.
 */
export function whyWaiting(facts: Facts, waiting: WaitingInstances): string {
  const { slots, vacating = 0, queue, blocked } = waiting;
  const cause = facts.fault ?? facts.rejection;
  if (cause !== undefined) return cause.message;
  const backingOff = slots.filter((slot) => slot.notBeforeMs !== undefined).length;
  const lingering = slots.filter((slot) => slot.waitsForSidecars === true).length;
  const roomless = vacatingWithoutRoom(facts, waiting);
  const reasons = [
    {
      instances: slots.length - backingOff + roomless,
      why: blocked ?? facts.pendingReport?.summary ?? WAITING_FOR_TURN,
    },
    { instances: backingOff - lingering, why: 'backing off after failed or short-lived runs' },
    { instances: lingering, why: 'the other containers of the ended task are being stopped' },
    { instances: vacating - roomless, why: VACATING },
    {
      instances: queue?.instances ?? 0,
      why: `spec.parallelism lets ${queue?.parallelism} run at once`,
    },
  ].filter(({ instances }) => instances > 0);
  return reasons
    .map(({ instances, why }) => (reasons.length === 1 ? why : `${instances} of them: ${why}`))
    .join('; ');
}

/**
 * True if some instance may start now and passes all checks, so that it only waits for its turn.
 */
export const isQueued = (facts: Facts, { slots, blocked }: WaitingInstances): boolean =>
  (facts.fault ?? facts.rejection ?? blocked) === undefined &&
  facts.pendingReport?.fits !== false &&
  slots.some((slot) => slot.notBeforeMs === undefined);

/** `status.pending` of a job with pending instances. */
export function pendingStatus(
  facts: Facts,
  waiting: WaitingInstances,
): { instances: number; since: string; summary: string; heldBack?: PendingStatusRow[] } {
  const { pendingReport: report } = facts;
  const cause = facts.fault ?? facts.rejection;
  const backingOffMs = waiting.slots
    .flatMap((slot) => slot.notBeforeMs ?? [])
    .toSorted((left, right) => left - right);
  const nextMs = cause === undefined ? backingOffMs[0] : cause.retryAtMs;
  const next = nextMs === undefined ? '' : `; next try at ${isoTime(nextMs)}`;
  // The per-agent checks apply only if some instance waits for room.
  const seeking = waiting.slots.length - backingOffMs.length + vacatingWithoutRoom(facts, waiting);
  const isUpToAgents = (cause ?? waiting.blocked) === undefined && seeking > 0;
  return {
    instances: waiting.slots.length + (waiting.vacating ?? 0) + (waiting.queue?.instances ?? 0),
    since: isoTime(facts.pendingSinceMs),
    summary: `${whyWaiting(facts, waiting)}${next}`.slice(0, MAX_SUMMARY),
    ...(report === undefined || !isUpToAgents
      ? {}
      : { heldBack: report.heldBack.map((row) => ({ ...row })) }),
  };
}

interface PendingStatusRow {
  check: string;
  cause?: string;
  agents: number;
  nearestAgent?: string;
  shortfall?: { readonly [name: string]: string };
}

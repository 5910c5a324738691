import { CLAUSE_SEPARATOR } from '../../../../common/explain/phrases.ts';
import {
  describeParts,
  describeWait,
  MAX_SUMMARY,
  type WaitingPart,
} from '../../../../common/explain/waits/describeWait.ts';
import { storeCauses } from '../../../../common/explain/waits/storeCauses.ts';
import type { WaitCause } from '../../../../common/model/causes/waitCause.ts';
import type { PendingSlot } from '../../../../common/model/job.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { WAITS_FOR_TURN } from '../../placement/countAgents.ts';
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
export const whyWaiting = (facts: Facts, waiting: WaitingInstances): string =>
  describeParts(waitingParts(facts, waiting));

/** Divides the pending instances by the cause of their wait. A fault stops them all. */
function waitingParts(facts: Facts, waiting: WaitingInstances): readonly WaitingPart[] {
  const { slots, vacating = 0, queue, blocked } = waiting;
  const fault = facts.fault ?? facts.rejection;
  if (fault !== undefined)
    return [{ instances: slots.length, causes: [{ code: 'Fault', message: fault.message }] }];
  const backingOff = slots.filter((slot) => slot.notBeforeMs !== undefined).length;
  const lingering = slots.filter((slot) => slot.waitsForSidecars === true).length;
  const roomless = vacatingWithoutRoom(facts, waiting);
  const ofDue: readonly WaitCause[] =
    blocked === undefined
      ? (facts.pendingReport?.causes ?? [WAITS_FOR_TURN])
      : [{ code: 'Blocked', message: blocked }];
  const parts: readonly WaitingPart[] = [
    { instances: slots.length - backingOff + roomless, causes: ofDue },
    { instances: backingOff - lingering, causes: [{ code: 'BackingOff' }] },
    { instances: lingering, causes: [{ code: 'SidecarsStopping' }] },
    { instances: vacating - roomless, causes: [{ code: 'PodBeingDeleted' }] },
    {
      instances: queue?.instances ?? 0,
      causes: [{ code: 'Parallelism', count: queue?.parallelism }],
    },
  ];
  return parts.filter(({ instances }) => instances > 0);
}

/**
 * True if some instance may start now and passes all checks, so that it only waits for its turn.
 */
export const isQueued = (facts: Facts, { slots, blocked }: WaitingInstances): boolean =>
  (facts.fault ?? facts.rejection ?? blocked) === undefined &&
  facts.pendingReport?.fits !== false &&
  slots.some((slot) => slot.notBeforeMs === undefined);

/** `status.pending` of a job with pending instances. */
export function pendingStatus(facts: Facts, waiting: WaitingInstances) {
  const { slots, vacating = 0, queue, blocked } = waiting;
  const { pendingReport: report } = facts;
  const fault = facts.fault ?? facts.rejection;
  const backingOffMs = slots
    .flatMap((slot) => slot.notBeforeMs ?? [])
    .toSorted((left, right) => left - right);
  const untilMs = fault === undefined ? backingOffMs[0] : fault.retryAtMs;
  const nextTry: WaitCause[] = untilMs === undefined ? [] : [{ code: 'NextTry', untilMs }];
  const parts = waitingParts(facts, waiting);
  const texts = [describeParts(parts), ...nextTry.map((cause) => describeWait([cause]))];
  // The per-agent checks apply only if some instance waits for room.
  const seeking = slots.length - backingOffMs.length + vacatingWithoutRoom(facts, waiting);
  const isUpToAgents = fault === undefined && blocked === undefined && seeking > 0;
  return {
    instances: slots.length + vacating + (queue?.instances ?? 0),
    since: isoTime(facts.pendingSinceMs),
    summary: texts.join(CLAUSE_SEPARATOR).slice(0, MAX_SUMMARY),
    causes: storeCauses([...parts.flatMap(({ causes }) => causes), ...nextTry]),
    ...(report && isUpToAgents && { heldBack: [...report.heldBack] }),
  };
}

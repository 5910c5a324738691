import { describeWait } from '../../../../common/explain/waits/describeWait.ts';
import { isoTime, parseTime } from '../../../../common/model/timestamps.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { ownUpdate } from './currentUpdate.ts';
import { describePreempting } from './preemptFirst.ts';
import type { ServiceJobFacts, Stall } from './types.ts';
import type { UpdateProgress } from './updateProgress.ts';

export type StallVerdict =
  | { readonly kind: 'Waits'; readonly stalledAt?: string; readonly dueMs?: number }
  | { readonly kind: 'Failed'; readonly cause: string };

export const DEFAULT_MAX_WAIT_SECONDS = 3600;
/** An instance that has room stalls its update only after waiting this long for its turn. */
const MAX_OFFER_WAIT_MS = 10_000;

/**
 * Decides whether an update has waited too long. The timer restarts whenever the update makes
 * progress or is paused.
 */
export function judgeStall(facts: ServiceJobFacts, stall: Stall | undefined): StallVerdict {
  if (stall?.maxWaitSeconds === undefined) return { kind: 'Waits' };
  const { maxWaitSeconds, lack, detail } = stall;
  const stalledAt = ownUpdate(facts)?.stalledAt ?? isoTime(facts.nowMs);
  const dueMs = parseTime(stalledAt) + maxWaitSeconds * 1000;
  return facts.nowMs < dueMs
    ? { kind: 'Waits', stalledAt, dueMs }
    : { kind: 'Failed', cause: `${lack} within ${maxWaitSeconds} s (maxWaitSeconds): ${detail}` };
}

/**
 * Returns the stall of an update that is waiting only for capacity; undefined while an instance is
 * stopping, starting or being watched. Instances still pending after all others are updated are not
 * a stall, because a rollback would not give them capacity either.
 */
export function roomStall(
  facts: ServiceJobFacts,
  live: readonly TaskView[],
  { decision, held: noRoom, successors }: UpdateProgress,
): Stall | undefined {
  const held = noRoom ?? describePreempting(facts, successors);
  if (decision.kind !== 'Rolling') return undefined;
  const { restart, catchUp, waitingFor, absences, arrived } = decision;
  const withPod = new Set(live.map((task) => task.instance));
  const isUnplaced = (instance: number): boolean =>
    absences.replaced.has(instance) && !withPod.has(instance);
  if (restart.length + catchUp.length > 0 || !waitingFor.every(isUnplaced)) return undefined;
  if (held === undefined && waitingFor.length === 0) return undefined;
  if (arrived > 0 && live.every((task) => task.templateHash === facts.templateHash))
    return undefined;
  const { maxWaitSeconds = DEFAULT_MAX_WAIT_SECONDS } = facts.spec.update ?? {};
  const { pendingReport: report, nowMs, pendingSinceMs } = facts;
  const awaitsOffer = report?.fits === true && nowMs - pendingSinceMs < MAX_OFFER_WAIT_MS;
  const summary = report && !awaitsOffer ? describeWait(report.causes) : undefined;
  const detail = held ?? facts.rejection?.message ?? summary;
  // Every replaced instance waits briefly for its turn, which is not worth a status write.
  if (detail === undefined) return undefined;
  return {
    maxWaitSeconds: maxWaitSeconds === 0 ? undefined : maxWaitSeconds,
    lack: 'no capacity',
    detail,
  };
}

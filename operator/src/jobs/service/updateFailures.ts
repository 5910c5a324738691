import { newestTasks } from '../shared/decideSlotPlan.ts';
import { decodeRetrying, encodeRetrying } from '../shared/rules/retrying.ts';
import { isUnderWay, ownUpdate } from './currentUpdate.ts';
import type { ServiceJobFacts, UpdateStatus } from './types.ts';
import { attemptOf, startedBy } from './updateAttempts.ts';

const countsFailures = (update: UpdateStatus): boolean =>
  isUnderWay(update) && update.failedAt === undefined;

/**
 * Returns how often each instance that waits for its next task has failed in this update. The
 * status stores these numbers, so that deleting a Pod does not renew `maxPerInstanceFailures`.
 */
export function updateFailures(facts: ServiceJobFacts): ReadonlyMap<number, number> {
  const own = ownUpdate(facts);
  if (!facts.spec.update?.maxPerInstanceFailures || own === undefined || !countsFailures(own))
    return new Map();
  const counts = decodeRetrying(own.retrying);
  for (const task of startedBy(facts, own, newestTasks(facts.tasks).values())) {
    const { instance, flaps } = task;
    if (task.terminal && attemptOf(facts, task, undefined).failed)
      counts.set(instance, Math.max(flaps + 1, counts.get(instance) ?? 0));
    else counts.delete(instance);
  }
  return counts;
}

/** Stores `updateFailures` in the status of an update, until that update ends or fails. */
export function withRetrying(facts: ServiceJobFacts, update: UpdateStatus): UpdateStatus {
  const retrying = countsFailures(update) ? encodeRetrying(updateFailures(facts)) : [];
  if (retrying.length > 0) return { ...update, retrying };
  const { retrying: stored, ...rest } = update;
  return stored === undefined ? update : rest;
}

// Finds the update that the spec asks for, and says whether it is paused, aborted, pinned to a
// revision or rolling back.

import { updateCausesInMessage } from '../../../../common/explain/storedPhrases.ts';
import type {
  StoredUpdateCause,
  UpdateCause,
} from '../../../../common/model/causes/updateCause.ts';
import { isSameRevision } from '../../../../common/model/templateHash.ts';
import { isPausedForAgents } from './rules/lostAgents.ts';
import { isUpdateTo } from './rules/requests.ts';
import type { SharedFacts, UpdateFacts, UpdateStatus } from './types.ts';

/**
 * Hash of the template that the spec requests. While a failed update rolls back, instances start
 * from a different template.
 */
export const askedHashOf = ({ templates, templateHash }: UpdateFacts): string =>
  templates?.asked.hash ?? templateHash;

/**
 * Returns the status of the update to the requested template, or undefined if that update has not
 * begun.
 */
export function ownUpdate(facts: UpdateFacts): UpdateStatus | undefined {
  const { update } = facts.status;
  return isUpdateTo(update, askedHashOf(facts)) ? update : undefined;
}

/** Returns the first stored cause of an update that has one of these codes. */
export function findUpdateCause(
  update: UpdateStatus | undefined,
  ...codes: readonly UpdateCause['code'][]
): StoredUpdateCause | undefined {
  const causes = update?.causes ?? updateCausesInMessage(update?.message ?? '');
  return causes.find((cause) => codes.some((code) => code === cause.code));
}

/** True if the update to the requested template has failed and is being rolled back. */
export const isReturning = (facts: UpdateFacts): boolean =>
  askedHashOf(facts) !== facts.templateHash;

/** Whether spec.update.revision names an earlier revision, or another template than the spec's. */
export function isPinned({ spec, templates }: UpdateFacts): boolean {
  const { revision } = spec.update ?? {};
  return (
    revision !== undefined &&
    templates?.asked.revision === revision &&
    (templates.isSpecIgnored === true ||
      templates.revisions?.some((entry) => entry.revision > revision) === true)
  );
}

/**
 * Whether the job is rolling back, either automatically or because spec.update.revision requests
 * it.
 */
export const isRollback = (facts: UpdateFacts): boolean => isReturning(facts) || isPinned(facts);

/**
 * Whether the update is paused or aborted. Always false for a rollback, which cannot be stopped.
 */
export const isStopped = (facts: UpdateFacts): boolean =>
  !isRollback(facts) &&
  (facts.spec.update?.paused === true || isAborted(facts) || isStoppedByAgents(facts));

/** Whether the update may change instances: it is not refused, stopped or failed. */
export const mayAdvance = (facts: UpdateFacts): boolean =>
  !facts.stopping &&
  (facts.fault ?? facts.refusal) === undefined &&
  !isStopped(facts) &&
  ownUpdate(facts)?.state !== 'FAILED';

/** Whether the update waits for a person because agents died where its instances started. */
export const isStoppedByAgents = (facts: UpdateFacts): boolean =>
  !isRollback(facts) && isPausedForAgents(ownUpdate(facts), facts.spec.update?.approved);

/** Whether spec.update.abort names the requested revision. */
export const isAborted = ({ spec, templates }: UpdateFacts): boolean =>
  spec.update?.abort !== undefined && templates?.asked.revision === spec.update.abort;

/** Whether the revision with this hash is the good one, or once was. */
export const hasWorked = ({ status }: Pick<UpdateFacts, 'status'>, hash: string): boolean =>
  status.revisions?.some(
    (entry) => (entry.worked ?? entry.good) === true && isSameRevision(entry.hash, hash),
  ) === true;

/** Whether the job is a gang without a live task, whose members must all start together. */
export const isIdleGang = ({ group, tasks }: Pick<SharedFacts, 'group' | 'tasks'>): boolean =>
  group.gang !== undefined && tasks.every((task) => task.terminal);

export const watchMsOf = ({ spec }: Pick<UpdateFacts, 'spec'>): number =>
  (spec.update?.watchSeconds ?? 10) * 1000;

/** Whether an update or a rollback is running or paused. */
export const isUnderWay = (update: UpdateStatus | undefined): boolean =>
  update?.state === 'ROLLING_FORWARD' ||
  update?.state === 'ROLLING_BACK' ||
  update?.state === 'ROLL_FORWARD_PAUSED';

/** The new template has this long to preempt before a lost instance gets the former template. */
const PREEMPTION_WAIT_MS = 10_000;

/** Returns when instances that find no room with the new template may get the former one. */
export function fallsBackAtMs(facts: SharedFacts): number | undefined {
  const { former, pendingReport, pendingSinceMs, status } = facts;
  const isOpen = status.update !== undefined && status.update.finishedAt === undefined;
  return isOpen && former !== undefined && pendingReport?.fits === false
    ? pendingSinceMs + PREEMPTION_WAIT_MS
    : undefined;
}

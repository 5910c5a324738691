import type { ServiceJobFacts, UpdateStatus } from './types.ts';

/**
 * Hash of the template that the spec requests. While a failed update rolls back, instances start
 * from a different template.
 */
export const askedHashOf = ({ templates, templateHash }: ServiceJobFacts): string =>
  templates?.asked.hash ?? templateHash;

/**
 * Returns the status of the update to the requested template, or undefined if that update has not
 * begun.
 */
export function ownUpdate(facts: ServiceJobFacts): UpdateStatus | undefined {
  const { update } = facts.status;
  return update?.targetHash === askedHashOf(facts) ? update : undefined;
}

/** True if the update to the requested template has failed and is being rolled back. */
export const isReturning = (facts: ServiceJobFacts): boolean =>
  askedHashOf(facts) !== facts.templateHash;

/** Whether spec.update.revision names a revision that is older than the newest revision. */
export function isPinned({ spec, templates }: ServiceJobFacts): boolean {
  const { revision } = spec.update ?? {};
  return (
    revision !== undefined &&
    templates?.asked.revision === revision &&
    templates.revisions?.some((entry) => entry.revision > revision) === true
  );
}

/**
 * Whether the job is rolling back, either automatically or because spec.update.revision requests
 * it.
 */
export const isRollback = (facts: ServiceJobFacts): boolean =>
  isReturning(facts) || isPinned(facts);

/**
 * Whether the update is paused or aborted. Always false for a rollback, which cannot be stopped.
 */
export const isStopped = (facts: ServiceJobFacts): boolean =>
  !isRollback(facts) && (facts.spec.update?.paused === true || isAborted(facts));

/** Whether spec.update.abort names the requested revision. */
export const isAborted = ({ spec, templates }: ServiceJobFacts): boolean =>
  spec.update?.abort !== undefined && templates?.asked.revision === spec.update.abort;

import type { ServiceJobFacts, UpdateStatus } from './types.ts';

/**
 * Hash of the template that the spec requests. While a failed update rolls back, instances start
 * from a different template.
 */
export const askedHashOf = ({ templates, templateHash }: ServiceJobFacts): string =>
  templates?.asked.hash ?? templateHash;

/** The update to the requested template; undefined before it has begun. */
export function ownUpdate(facts: ServiceJobFacts): UpdateStatus | undefined {
  const { update } = facts.status;
  return update?.targetHash === askedHashOf(facts) ? update : undefined;
}

/** True if the update to the requested template has failed and is being rolled back. */
export const isReturning = (facts: ServiceJobFacts): boolean =>
  askedHashOf(facts) !== facts.templateHash;

/** spec.update.revision names an earlier revision than the newest. */
export function isPinned({ spec, templates }: ServiceJobFacts): boolean {
  const { revision } = spec.update ?? {};
  return (
    revision !== undefined &&
    templates?.asked.revision === revision &&
    templates.revisions?.some((entry) => entry.revision > revision) === true
  );
}

/** The job rolls back, automatically or because spec.update.revision asks for it. */
export const isRollback = (facts: ServiceJobFacts): boolean =>
  isReturning(facts) || isPinned(facts);

/** The update is paused or aborted; a rollback cannot be stopped. */
export const isStopped = (facts: ServiceJobFacts): boolean =>
  !isRollback(facts) && (facts.spec.update?.paused === true || isAborted(facts));

/** spec.update.abort names the requested revision. */
export const isAborted = ({ spec, templates }: ServiceJobFacts): boolean =>
  spec.update?.abort !== undefined && templates?.asked.revision === spec.update.abort;

import { isSameButConfig } from './templateHash.ts';

/** An entry of a job's `status.revisions`, which are ordered newest first. */
interface Revision {
  readonly hash: string;
  /** Whether the revision has run successfully on all instances. */
  readonly good?: boolean | undefined;
}

/**
 * Returns the rollback target for a revision: the latest earlier good revision, or else the
 * previous revision.
 */
export function revisionBefore<One extends Revision>(
  revisions: readonly One[],
  hash: string | undefined,
): One | undefined {
  const current = revisions.findIndex((revision) => revision.hash === hash);
  // Skip revisions that differ only in config, because a rollback cannot restore earlier config.
  const earlier = revisions
    .slice(current + 1)
    .filter((revision) => !isSameButConfig(hash, revision.hash));
  return earlier.find(({ good }) => good) ?? earlier[0];
}

/** Whether `state`, from `status.update`, means that an update is running or paused. */
export const isUnderWay = (state: string | undefined): boolean =>
  state !== undefined && /^ROLL(ING|_FORWARD_P|_BACK_P)/.test(state);

import type { FollowedConfig } from '../shared/followedConfig.ts';
import type { NamedConfig } from '../shared/namedConfig.ts';

/** The current state of a ConfigMap or Secret. */
export interface ConfigSnapshot extends NamedConfig {
  /**
   * Hash of the content; absent if the object does not exist or Mezzo lacks permission to read it.
   */
  readonly hash?: string;
  /** The API server's error message if Mezzo lacks permission to read the object. */
  readonly forbidden?: string;
}

/** Placeholder hash for an optional object that does not exist. */
const NONE = 'none';

/**
 * Returns the config that a job records in its status. When a ConfigMap or Secret is first seen,
 * running instances are assumed to have read its current content. A deleted object keeps its last
 * hash, because a replacement instance could not start without the object.
 */
export const decideFollowed = (
  before: FollowedConfig,
  snapshots: readonly ConfigSnapshot[],
  nowIso: string,
): FollowedConfig =>
  snapshots.flatMap(({ kind, name, isOptional, hash, forbidden }) => {
    const known = before.find((entry) => entry.kind === kind && entry.name === name);
    if (known !== undefined)
      return hash === undefined || hash === known.hash
        ? [known]
        : [{ ...known, hash, changedAt: nowIso }];
    const first = hash ?? (isOptional && forbidden === undefined ? NONE : undefined);
    return first === undefined ? [] : [{ kind, name, first, hash: first }];
  });

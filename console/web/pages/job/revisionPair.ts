import { equalJson } from '../../../../common/model/hash.ts';
import type { KeptRevision } from '../../parts/yaml/keptRevision.ts';

/**
 * Why there is no difference to show: the revision is the first one, a template was deleted, or
 * only config has changed.
 */
export type NoComparison = 'first' | 'forgotten' | 'config';

/** The templates of the previous revision and of this one. */
export function revisionPair(
  kept: readonly KeptRevision[],
  revision: number,
): readonly [before: object, after: object] | NoComparison {
  if (revision === 1) return 'first';
  const upTo = kept
    .filter((entry) => entry.revision <= revision)
    .toSorted((left, right) => right.revision - left.revision);
  const [after, before] = upTo;
  if (after?.revision !== revision || after.data === undefined || before?.data === undefined)
    return 'forgotten';
  return equalJson(before.data, after.data) ? 'config' : [before.data, after.data];
}

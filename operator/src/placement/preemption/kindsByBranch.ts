import { entryOf, memoize } from '../../../../common/model/memo.ts';
import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import type { TaskKind } from './taskIndex.ts';

/** Maps each role to the kinds of tasks in that role and in its sub-roles. */
export const kindsByBranch = memoize((kinds: readonly TaskKind[]) => {
  const byPath = new Map<string, TaskKind[]>();
  for (const kind of kinds)
    for (const path of pathAndAncestors(kind.rank.role)) entryOf(byPath, path, () => []).push(kind);
  return byPath;
});

import { memoize } from './memo.ts';
import { pathAndAncestors } from './rolePaths.ts';

interface Row {
  readonly role: string;
}

const byBranch = memoize((rows: readonly Row[]) => {
  const branches = new Map<string, Row[]>();
  for (const row of rows)
    for (const path of pathAndAncestors(row.role))
      if (branches.get(path)?.push(row) === undefined) branches.set(path, [row]);
  return branches;
});

/** Returns the rows of a role and its sub-roles. Each role's status asks, so the list is indexed. */
export const rowsWithin = <T extends Row>(rows: readonly T[], path: string): readonly T[] =>
  (byBranch(rows).get(path) ?? []) as T[];

/** Like `rowsWithin`, for a list that `toSorted` has ordered by path. It needs no index. */
export function sortedWithin<T extends { readonly path: string }>(
  sorted: readonly T[],
  root: string,
): readonly T[] {
  const firstFrom = (path: string): number => {
    let [low, high] = [0, sorted.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((sorted[middle] as T).path < path) low = middle + 1;
      else high = middle;
    }
    return low;
  };
  const own = sorted[firstFrom(root)];
  // `a-b` sorts between `a` and `a/b`, and `0` is the character after the slash.
  const below = sorted.slice(firstFrom(`${root}/`), firstFrom(`${root}0`));
  return own?.path === root ? [own, ...below] : below;
}

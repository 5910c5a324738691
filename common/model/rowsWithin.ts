import { countWhile } from './countWhile.ts';
import { memoize } from './memo.ts';
import { pathAndAncestors } from './rolePaths.ts';

interface Row {
  readonly role: string;
}

/** Returns a cached function that maps each role to the rows of that role and its sub-roles. */
export const indexByBranch = <T>(roleOf: (row: T) => string) =>
  memoize((rows: readonly T[]): ReadonlyMap<string, readonly T[]> => {
    const branches = new Map<string, T[]>();
    for (const row of rows)
      for (const path of pathAndAncestors(roleOf(row)))
        if (branches.get(path)?.push(row) === undefined) branches.set(path, [row]);
    return branches;
  });

const byBranch = indexByBranch(({ role }: Row) => role);

/** Returns the rows of a role and its sub-roles. Each role's status asks, so the list is indexed. */
export const rowsWithin = <T extends Row>(rows: readonly T[], path: string): readonly T[] =>
  (byBranch(rows).get(path) ?? []) as T[];

/** Like `rowsWithin`, for a list that `toSorted` has ordered by path. It needs no index. */
export function sortedWithin<T extends { readonly path: string }>(
  sorted: readonly T[],
  root: string,
): readonly T[] {
  const firstFrom = (path: string): number => countWhile(sorted, (row) => row.path < path);
  const own = sorted[firstFrom(root)];
  // `a-b` sorts between `a` and `a/b`, and `0` is the character after the slash.
  const below = sorted.slice(firstFrom(`${root}/`), firstFrom(`${root}0`));
  return own?.path === root ? [own, ...below] : below;
}

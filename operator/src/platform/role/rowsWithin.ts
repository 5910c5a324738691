import { memoize } from '../../../../common/model/memo.ts';
import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';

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

import { pathAndAncestors } from '../common/model/rolePaths.ts';
import type { FeedRows } from '../common/schema/http/feed.ts';

/** Splits the row of an owner whose Pods count in several roles. Other rows stay whole. */
export const byRole = <Row extends Pick<FeedRows['jobs'], 'guests'>>(row: Row): readonly Row[] =>
  row.guests?.roles?.map((part) => ({ ...row, ...part })) ?? [row];

/** Counts pending instances per role. A parent's count includes its children. */
export function waitsByRole(
  jobs: Iterable<Pick<FeedRows['jobs'], 'role' | 'counts' | 'guests'>>,
): ReadonlyMap<string, number> {
  const waits = new Map<string, number>();
  for (const { role, counts } of [...jobs].flatMap(byRole)) {
    const count = counts?.['pending'] ?? 0;
    if (count > 0)
      for (const path of pathAndAncestors(role)) waits.set(path, (waits.get(path) ?? 0) + count);
  }
  return waits;
}

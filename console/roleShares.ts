import { amountOf, type Resources } from '../common/model/resources.ts';
import { pathAndAncestors } from '../common/model/rolePaths.ts';
import type { FeedRows } from '../common/schema/http/feed.ts';
import { orderedResources } from './words/amounts.ts';

/** Returns the dominant resource: the resource with the largest allocated fraction. */
export function dominantOf(
  allocated: Resources,
  total: Resources,
): { readonly resource: string; readonly share: number } {
  let dominant = { resource: 'cpus', share: 0 };
  for (const resource of orderedResources(allocated)) {
    const all = amountOf(total, resource);
    const share = all === 0 ? 0 : amountOf(allocated, resource) / all;
    if (share > dominant.share) dominant = { resource, share };
  }
  return dominant;
}

/** Counts pending instances per role. A parent's count includes its children. */
export function waitsByRole(
  jobs: Iterable<Pick<FeedRows['jobs'], 'role' | 'counts'>>,
): ReadonlyMap<string, number> {
  const waits = new Map<string, number>();
  for (const { role, counts } of jobs) {
    const count = counts?.['pending'] ?? 0;
    if (count > 0)
      for (const path of pathAndAncestors(role)) waits.set(path, (waits.get(path) ?? 0) + count);
  }
  return waits;
}

/**
 * Returns each role's weighted fair share among its siblings. Roles with no tasks and no pending
 * instances are omitted.
 */
export function fairSharesOf(
  siblings: readonly FeedRows['roles'][],
  waits: ReadonlyMap<string, number>,
): ReadonlyMap<string, number> {
  const active = siblings.filter(({ role, tasks }) => tasks > 0 || (waits.get(role) ?? 0) > 0);
  const weights = active.reduce((sum, { weight }) => sum + weight, 0);
  return new Map(active.map(({ role, weight }) => [role, weight / weights]));
}

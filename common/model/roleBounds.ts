import { amountOf, type Resources } from './resources.ts';
import { pathAndAncestors } from './rolePaths.ts';

/** An amount, and the role whose limit causes it. */
export interface Bound {
  readonly amount: number;
  readonly role: string;
}

/** The bounds of each limited resource. Limit and headroom may come from different roles. */
export interface RoleBounds {
  readonly [resource: string]: { readonly limit: Bound; readonly headroom: Bound };
}

/**
 * Returns the lowest limit and the least headroom among a role and its ancestors, since a task must
 * stay within all of their limits. The nearest role wins a tie.
 */
export function roleBounds(
  path: string,
  quotaOf: (role: string) => { readonly limit: Resources; readonly consumed: Resources },
): RoleBounds {
  const bounds = new Map<string, RoleBounds[string]>();
  for (const role of pathAndAncestors(path)) {
    const { limit, consumed } = quotaOf(role);
    const lower = (nearer: Bound | undefined, amount: number): Bound =>
      nearer !== undefined && nearer.amount <= amount ? nearer : { amount, role };
    for (const [resource, amount] of Object.entries(limit)) {
      const nearer = bounds.get(resource);
      bounds.set(resource, {
        limit: lower(nearer?.limit, amount),
        headroom: lower(nearer?.headroom, Math.max(0, amount - amountOf(consumed, resource))),
      });
    }
  }
  return Object.fromEntries(bounds);
}

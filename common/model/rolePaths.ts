/** The path one level up: `eng` for `eng/web`, undefined for a top-level role. */
export function parentPath(path: string): string | undefined {
  const slash = path.lastIndexOf('/');
  return slash < 0 ? undefined : path.slice(0, slash);
}

/** The path and all above it, nearest first: `a/b/c`, `a/b`, `a`. */
export function pathAndAncestors(path: string): readonly string[] {
  const chain: string[] = [];
  for (let at: string | undefined = path; at !== undefined; at = parentPath(at)) chain.push(at);
  return chain;
}

/** True for the role itself and for every role below it. */
export function isWithin(role: string, ancestor: string): boolean {
  return role === ancestor || (role[ancestor.length] === '/' && role.startsWith(ancestor));
}

/**
 * True if resources reserved for `owner` may be offered to `role`, that is, if `role` is the owner
 * or one of its sub-roles. A parent role cannot use a sub-role's reservation.
 * Source: Mesos `docs/reservation.md`.
 */
export function isAllocatableTo(owner: string, role: string): boolean {
  return isWithin(role, owner);
}

/** Order of paths and ids everywhere: by code unit, never by locale. */
export function comparePaths(left: string, right: string): number {
  if (left === right) return 0;
  return left < right ? -1 : 1;
}

/** Returns the lowest role that contains both roles, or undefined if only the top level does. */
export const commonAncestor = (left: string, right: string): string | undefined =>
  pathAndAncestors(left).find((path) => isWithin(right, path));

/**
 * Converts a role path to a label value: `eng/web` → `eng.web`, `*` → `default`. A label value must
 * begin and end with a letter or digit.
 */
export function roleLabel(role: string): string {
  return role === '*'
    ? 'default'
    : role
        .replaceAll('/', '.')
        .replace(/^[^A-Za-z0-9]+/, '')
        .slice(0, 63)
        .replace(/[^A-Za-z0-9]+$/, '');
}

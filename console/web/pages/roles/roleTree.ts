import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { waitsByRole } from '../../../roleShares.ts';

type RoleRow = FeedRows['roles'];

export interface RoleNode {
  readonly role: RoleRow;
  /** Path relative to the parent row. */
  readonly name: string;
  readonly depth: number;
  readonly hasChildren: boolean;
  readonly isOpen: boolean;
  /** Pending instances of the role and its sub-roles. */
  readonly waits: number;
  /**
   * Amount that a full bar represents. Siblings use the same scale, so that their bars are
   * comparable.
   */
  readonly scale: number;
}

export interface RoleTreeInput {
  readonly roles: Iterable<RoleRow>;
  readonly jobs: Iterable<Pick<FeedRows['jobs'], 'role' | 'counts'>>;
  readonly resource: string;
  /** Paths of roles whose children are shown. */
  readonly open: ReadonlySet<string>;
  /**
   * Roles that match a filter. Only these and their ancestors are shown. If absent, all roles are
   * shown.
   */
  readonly found?: Iterable<Pick<RoleRow, 'role'>> | undefined;
}

/**
 * Limits above this multiple of the largest allocation are ignored for the scale, because they
 * would make the bars too short.
 */
const MAX_LIMIT_FACTOR = 1.6;

function scaleOf(siblings: readonly RoleRow[], resource: string): number {
  const held = siblings.map(({ allocated, offered, guaranteed }) =>
    Math.max((allocated[resource] ?? 0) + (offered[resource] ?? 0), guaranteed[resource] ?? 0),
  );
  const most = Math.max(1, ...held);
  const limits = siblings
    .map(({ bounds }) => bounds[resource]?.limit.amount ?? 0)
    .filter((limit) => limit <= most * MAX_LIMIT_FACTOR);
  return Math.max(most, ...limits) * 1.02;
}

/**
 * Returns the visible rows of the tree from top to bottom. Siblings are sorted by share, largest
 * first.
 */
export function roleTree(input: RoleTreeInput): readonly RoleNode[] {
  const waits = waitsByRole(input.jobs);
  const roles = new Map([...input.roles].map((row) => [row.role, row]));
  // Find the nearest existing ancestor: a role's direct parent may have neither an object nor
  // tasks.
  const aboveOf = (path: string): string =>
    pathAndAncestors(path).find((ancestor) => ancestor !== path && roles.has(ancestor)) ?? '';
  const children = Map.groupBy(roles.values(), ({ role }) => aboveOf(role));
  const found =
    input.found && new Set([...input.found].flatMap(({ role }) => [...pathAndAncestors(role)]));
  const isShown = (role: string): boolean => found === undefined || found.has(role);
  const nodes: RoleNode[] = [];
  const add = (parent: string, depth: number): void => {
    const siblings = children.get(parent) ?? [];
    const scale = scaleOf(siblings, input.resource);
    const sorted = siblings.toSorted(
      (left, right) =>
        (right.shares?.held ?? 0) - (left.shares?.held ?? 0) || (left.role < right.role ? -1 : 1),
    );
    for (const role of sorted) {
      const path = role.role;
      if (!isShown(path)) continue;
      const isOpen =
        input.open.has(path) ||
        (found !== undefined && children.get(path)?.some((child) => isShown(child.role)) === true);
      nodes.push({
        role,
        name: parent === '' ? path : path.slice(parent.length + 1),
        depth,
        hasChildren: children.has(path),
        isOpen,
        waits: waits.get(path) ?? 0,
        scale,
      });
      if (isOpen) add(path, depth + 1);
    }
  };
  add('', 0);
  return nodes;
}

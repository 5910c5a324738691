import type { JobFault, Tier } from '../../../common/model/job.ts';
import { allowsNamespace } from '../../../common/model/stages/names.ts';
import type { RoleObject } from '../../../common/schema/mezzoKinds.ts';

/** Maximum number of roles or namespaces that a message lists. */
const MAX_LISTED = 8;

/** Joins the first names for a message, and counts the others. */
export function shortList(names: readonly string[], most = MAX_LISTED): string {
  const others = names.length - most;
  return names.slice(0, most).join(', ') + (others > 0 ? ` and ${others} more` : '');
}

/** Returns why work of a namespace may not use the role. */
export function namespaceFault(
  role: RoleObject | undefined,
  namespace: string,
): JobFault | undefined {
  const { path, namespaces: allowed = [] } = role?.spec ?? {};
  if (allowsNamespace(allowed, namespace)) return undefined;
  return {
    reason: 'NamespaceNotAllowed',
    message: `role \`${path}\` may not be used from namespace ${namespace}; its spec.namespaces allows: ${shortList(allowed)}`,
  };
}

export const allowsTier = (role: RoleObject | undefined, tier: Tier): boolean =>
  !role?.spec.tiers?.length || role.spec.tiers.includes(tier);

/** Returns why work of the role may not have the tier. `source` names where the tier comes from. */
export function tierFault(
  role: RoleObject | undefined,
  tier: Tier,
  source: string,
): JobFault | undefined {
  const { path, tiers: allowed = [] } = role?.spec ?? {};
  if (allowsTier(role, tier)) return undefined;
  return {
    reason: 'TierNotAllowed',
    message: `${source} \`${tier}\` is not allowed in role \`${path}\`; its spec.tiers allows: ${allowed.join(', ')}`,
  };
}

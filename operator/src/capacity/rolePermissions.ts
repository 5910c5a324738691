import { shortList } from '../../../common/explain/phrases.ts';
import { rolePath } from '../../../common/model/ids.ts';
import type { JobFault, Tier } from '../../../common/model/job.ts';
import type { RoleObject } from '../../../common/schema/mezzoKinds.ts';
import { decideAccess, roleOfNamespace, type Tenancy } from '../../../common/schema/roleAccess.ts';
import { DEFAULT_ROLE } from './roleTable.ts';

/** Returns why new work of a namespace may not use the role. */
export function namespaceFault(
  tenancy: Tenancy,
  namespace: string,
  role: string,
): JobFault | undefined {
  const access = decideAccess(tenancy, namespace, role);
  if (access === 'open') return undefined;
  const refusal = `role \`${role}\` may not be used from namespace ${namespace}`;
  const { roles, named } = tenancy;
  const allowed = roles.get(rolePath(role))?.spec.namespaces ?? [];
  const reason = 'NamespaceNotAllowed';
  if (access === 'excluded')
    return { reason, message: `${refusal}; its spec.namespaces allows: ${shortList(allowed)}` };
  const own = roleOfNamespace(roles, namespace, named.get(namespace));
  const why = own === DEFAULT_ROLE ? 'because it belongs to others' : 'which has its own role';
  const message = `${refusal}, ${why}; use role \`${own}\`, or have an administrator list the namespace in spec.namespaces of the Role`;
  return { reason, message };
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

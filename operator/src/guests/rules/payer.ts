import { type RolePath } from '../../../../common/model/ids.ts';
import { givenRoles } from '../../../../common/schema/givenRoles.ts';
import { decideAccess, type Tenancy } from '../../../../common/schema/roleAccess.ts';
import { DEFAULT_ROLE } from '../../capacity/roleTable.ts';

/** The objects that decide which roles may pay for the Pods of a namespace. */
export interface PayerFacts {
  readonly tenancy: Tenancy;
  readonly namespace: string;
}

/** Returns the role that pays for a Pod which has no valid role of its own. */
export const defaultPayer = ({ tenancy: { roles, named }, namespace }: PayerFacts): RolePath =>
  givenRoles(roles, namespace, named.get(namespace))[0] ?? DEFAULT_ROLE;

/**
 * Returns the role that pays for a Pod on which `recorded` is written.
 * Guarantees: a role never pays for a namespace that it excludes, even if the record is forged.
 */
export const decidePayer = (recorded: RolePath, facts: PayerFacts): RolePath =>
  decideAccess(facts.tenancy, facts.namespace, recorded) === 'excluded'
    ? defaultPayer(facts)
    : recorded;

/**
 * True if the role takes no new work of the namespace, but still pays for the guests that ran there
 * before, up to their allowance. Guests get no allowance in `*`.
 */
export const isClosed = (role: RolePath, { tenancy, namespace }: PayerFacts): boolean =>
  role !== DEFAULT_ROLE &&
  tenancy.roles.has(role) &&
  decideAccess(tenancy, namespace, role) === 'closed';

import { type RolePath } from '../../../../common/model/ids.ts';
import { givenRoles } from '../../../../common/schema/givenRoles.ts';
import { namespaceFault } from '../../capacity/rolePermissions.ts';
import { DEFAULT_ROLE, type RoleTable } from '../../capacity/roleTable.ts';

/** The objects that decide which roles may pay for the Pods of a namespace. */
export interface PayerFacts {
  readonly roles: RoleTable['roleOf'];
  readonly namespace: string;
  /** The role that the Namespace names. */
  readonly namespaceRole: string | undefined;
}

/** Returns the role that pays for a Pod which has no valid role of its own. */
export const defaultPayer = ({ roles, namespace, namespaceRole }: PayerFacts): RolePath =>
  givenRoles(roles, namespace, namespaceRole)[0] ?? DEFAULT_ROLE;

/**
 * Returns the role that pays for a Pod on which `recorded` is written.
 * Guarantees: a role never pays for a namespace that it excludes, even if the record is forged.
 */
export const decidePayer = (recorded: RolePath, facts: PayerFacts): RolePath =>
  namespaceFault(facts.roles.get(recorded), facts.namespace) === undefined
    ? recorded
    : defaultPayer(facts);

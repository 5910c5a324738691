import { PRIVILEGE_RESOURCE, type Privilege } from '../../../../../common/model/privileges.ts';

export interface Privileges {
  has(privilege: Privilege): boolean;
}

/** Why the field is refused; undefined when the privilege is granted. */
export function privilegeFault(
  held: Privileges | undefined,
  privilege: Privilege,
  namespace: string,
  field: string,
): string | undefined {
  if (held?.has(privilege) === true) return undefined;
  return `${field}: refused; the framework's principal lacks the RBAC verb "use" on ${PRIVILEGE_RESOURCE}.mezzo.dev "${privilege}" in namespace "${namespace}"`;
}

/** Grants all privileges and records the requests. */
export class AskedPrivileges implements Privileges {
  readonly asked = new Set<Privilege>();
  has(privilege: Privilege): boolean {
    this.asked.add(privilege);
    return true;
  }
}

/** Capabilities that the restricted Pod Security level allows. */
const UNPRIVILEGED_CAPABILITIES: ReadonlySet<string> = new Set(['NET_BIND_SERVICE']);

/**
 * Returns why a capability is refused. Returns undefined if the capability needs no privilege, or
 * if the principal has that privilege.
 */
export function capabilityFault(
  capability: string,
  {
    privileges,
    place,
  }: { readonly privileges?: Privileges; readonly place: { readonly namespace: string } },
  field: string,
): string | undefined {
  if (UNPRIVILEGED_CAPABILITIES.has(capability)) return undefined;
  if (!/^[A-Z_]{1,64}$/.test(capability)) return `${field}: '${capability}' is not a capability`;
  const named = `${field}: capability ${capability}`;
  return privilegeFault(privileges, 'capabilities', place.namespace, named);
}

const RBAC =
  /User "(?<user>[^"]+)" cannot (?<verb>\w+) resource "(?<resource>[^"]+)" in API group "[^"]*"(?: in the namespace "(?<namespace>[^"]+)")?/;
const POLICY = /denied request: (?<reason>.+)$/;

/**
 * Rewrites an RBAC error to name the operator's missing permission and how it is granted. A policy
 * denial is reduced to its reason; other messages are unchanged.
 */
export function missingRight(message: string): string {
  const { user, verb, resource, namespace } = RBAC.exec(message)?.groups ?? {};
  if (user === undefined) return POLICY.exec(message)?.groups?.['reason'] ?? message;
  const where = namespace === undefined ? 'in this cluster' : `in namespace ${namespace}`;
  return (
    `Mezzo may not ${verb} ${resource} ${where}: the chart value operator.watchNamespaces leaves it out, ` +
    `or ${user} has lost the permission`
  );
}

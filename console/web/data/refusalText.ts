const FORBIDDEN =
  /cannot (\w+) resource "([^"]+)" in API group "([^"]*)"(?: in the namespace "([^"]+)")?/;

/**
 * Rewrites an API server Forbidden message as the missing permission, in the console's format:
 * `list roles.mezzo.dev`. Other messages are returned unchanged.
 */
export function refusalText(message: string): string {
  const [, verb, resource, group = '', namespace] = FORBIDDEN.exec(message) ?? [];
  if (verb === undefined || resource === undefined) return message;
  const what = group === '' ? resource : `${resource}.${group}`;
  return `You may not: ${verb} ${what}${namespace === undefined ? '' : ` in namespace "${namespace}"`}`;
}

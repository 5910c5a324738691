const FORBIDDEN =
  /cannot (\w+) resource "([^"]+)" in API group "([^"]*)"(?: in the namespace "([^"]+)")?/;
const NAME_RULE = /a lowercase RFC 1123 \w+ must consist of .{0,200}? validation is '[^']*'\)/g;

const withoutJargon = (message: string): string =>
  message
    .replace(NAME_RULE, 'use lower-case letters and digits, with "-" between them')
    .replaceAll('Invalid value: "object": ', '');

/**
 * Rewrites an API server Forbidden message as the missing permission, in the console's format:
 * `list roles.mezzo.dev`. Validation errors are shortened.
 */
export function refusalText(message: string): string {
  const [, verb, resource, group = '', namespace] = FORBIDDEN.exec(message) ?? [];
  if (verb === undefined || resource === undefined) return withoutJargon(message);
  const what = group === '' ? resource : `${resource}.${group}`;
  return `You may not: ${verb} ${what}${namespace === undefined ? '' : ` in namespace "${namespace}"`}`;
}

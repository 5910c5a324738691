const LIMIT = /^role (\S+) is at its limit: (\S+) /;

/** Returns the limit that the scheduler names as the cause in the summary of a pending job. */
export function reachedLimit(
  summary = '',
): { readonly role: string; readonly resource: string } | undefined {
  const [, role, resource] = LIMIT.exec(summary) ?? [];
  return role === undefined || resource === undefined ? undefined : { role, resource };
}

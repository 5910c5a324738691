const LIMIT = /^role (\S+) is at its limit(?: in pool (\S+))?: (\S+) /;

/** Returns the limit that the scheduler names as the cause in the summary of a pending job. */
export function reachedLimit(
  summary = '',
): { readonly role: string; readonly resource: string; readonly pool?: string } | undefined {
  const [, role, pool, resource] = LIMIT.exec(summary) ?? [];
  return role === undefined || resource === undefined
    ? undefined
    : { role, resource, ...(pool && { pool }) };
}

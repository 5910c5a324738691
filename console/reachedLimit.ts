import { parseResources } from '../common/schema/quantity.ts';

const LIMIT = /^role (\S+) is at its limit(?: in pool (\S+))?: (\S+) /;

const CONSUMED = /^[^;]*, consumed ([^\s,]+),/;

/** Returns how much of its first limit such a summary counts as consumed. */
export function statedConsumption(summary: string, resource: string): number | undefined {
  const [, quantity] = CONSUMED.exec(summary) ?? [];
  return quantity === undefined
    ? undefined
    : (parseResources({ [resource]: quantity })[resource] ?? 0);
}

/** Returns the limit that the scheduler names as the cause in the summary of a pending job. */
export function reachedLimit(
  summary = '',
): { readonly role: string; readonly resource: string; readonly pool?: string } | undefined {
  const [, role, pool, resource] = LIMIT.exec(summary) ?? [];
  return role === undefined || resource === undefined
    ? undefined
    : { role, resource, ...(pool && { pool }) };
}

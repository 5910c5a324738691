import type { Resources } from '../model/resources.ts';
import { comparePaths } from '../model/rolePaths.ts';
import { formatQuantity, formatResources } from '../schema/quantity.ts';

/** What waits: the instances of a job or the Pods of another controller, or the tasks of a framework. */
export type Subject = 'job' | 'framework';

/** What one of the waiting tasks is called. */
export const TASK_WORD = { job: 'instance', framework: 'task' } as const;

/** Stands between the clauses of a message. The command and the console break lines there. */
export const CLAUSE_SEPARATOR = '; ';

const MAX_LISTED = 8;
/** A sentence names at most this many roles, nodes, pools or Reservations. */
export const MAX_NAMED = 3;

/** Joins the first names for a message, and counts the others. */
export function shortList(names: readonly string[], most = MAX_LISTED): string {
  const others = names.length - most;
  return names.slice(0, most).join(', ') + (others > 0 ? ` and ${others} more` : '');
}

/** Returns `role a`, or `roles a, b, c and 2 more`. */
export function nameRoles(roles: readonly string[]): string {
  const names = shortList(roles.toSorted(comparePaths), MAX_NAMED);
  return `${roles.length === 1 ? 'role' : 'roles'} ${names}`;
}

/** Returns `1 task` or `2 tasks`. */
export const countOf = (count: number, thing: string): string =>
  `${count} ${thing}${count === 1 ? '' : 's'}`;

export const countNodes = (count: number): string => countOf(count, 'node');

/** Returns the words that follow a limit or a guarantee of a pool in a message. */
export const inPool = (pool: string | undefined): string =>
  pool === undefined ? '' : ` in pool ${pool}`;

/** The beginning of the sentence of `RoleLimit`, which the console shows as a heading. */
export const limitHeadline = (limit: { role: string; pool?: string | undefined }): string =>
  `role ${limit.role} is at its limit${inPool(limit.pool)}`;

/** Returns an amount such as `500m cpus`. */
export const amountText = (resource: string, amount: number): string =>
  `${formatQuantity(resource, amount)} ${resource}`;

/** Returns amounts such as `500m cpus, 1Gi mem`. */
export const amountsText = (amounts: Resources): string =>
  Object.entries(formatResources(amounts))
    .map(([name, amount]) => `${amount} ${name}`)
    .join(', ');

/** The end of the reason of work that cannot start until a setting changes. */
export const WAITING_IS_FUTILE = 'so waiting does not help';

export const LIMIT_PRODUCTION = 'limit the tier production in spec.tierLimits of the Quotas';

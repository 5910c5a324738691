import type { ServerResponse } from 'node:http';
import type { VisibleScopes } from '../../../../common/access/visibility.ts';
import { ReviewUnavailable } from '../../../../common/access/visibility.ts';
import { markPartial } from '../../../../common/http/markPartial.ts';
import type { AccessScope, Principal } from '../../../../common/ports/access.ts';
import type { RouteContext } from '../context.ts';
import { sendError } from '../errors.ts';
import { feedVisibilityFor } from './feedVisibility.ts';

export interface Caller {
  readonly principal: Principal;
  readonly response: ServerResponse;
}

export interface View<T> {
  readonly rows: readonly T[];
  /** Returns the row's access rule, or undefined if all callers may see the row. */
  readonly accessOf: (row: T) => AccessScope | undefined;
}

export interface SeenRows<T> {
  readonly seen: readonly T[];
  /** Added to the response when rows are omitted, so that clients know it is incomplete. */
  readonly note: { readonly partial?: true };
}

/**
 * Filters a view to the rows that the caller may see, using the feed's rules. If permissions cannot
 * be checked, sends an error and returns undefined.
 */
export async function seenRows<T>(
  context: Pick<RouteContext, 'operatorApi'>,
  caller: Caller,
  { rows, accessOf }: View<T>,
): Promise<SeenRows<T> | undefined> {
  const all = rows.map((row) => ({ row, access: accessOf(row) }));
  const accesses = all.flatMap(({ access }) => access ?? []);
  const visibility = await reviewVisibility(context, caller, accesses);
  if (visibility === undefined) return undefined;
  const seen = all.filter(({ access }) => access === undefined || visibility.sees(access));
  const isPartial = seen.length < all.length;
  if (isPartial) markPartial(caller.response);
  return { seen: seen.map(({ row }) => row), note: isPartial ? { partial: true } : {} };
}

/**
 * Checks the caller's permissions for these access rules. If permissions cannot be checked, sends
 * an error and returns undefined.
 */
export async function reviewVisibility(
  { operatorApi }: Pick<RouteContext, 'operatorApi'>,
  { principal, response }: Caller,
  accesses: readonly AccessScope[],
): Promise<VisibleScopes | undefined> {
  try {
    return await feedVisibilityFor(accesses, principal, operatorApi.access);
  } catch (error) {
    if (!(error instanceof ReviewUnavailable)) throw error;
    sendError(response, 503, error.message);
    return undefined;
  }
}

import { amountOf, max, type Resources, subtract } from '../../../common/model/resources.ts';
import type { QuotaScope } from '../allocator/types.ts';
import { scopeKey } from './limits.ts';
import { entriesUnder, promisedIn, type QuotaLedger } from './quotaLedger.ts';

/**
 * Returns the consumption that users see, given what the allocator has `charged` to a role.
 * Held room counts only with quota that it has already: not with what its victims still use, and
 * above a limit only with what a successor has taken over from its ended task.
 */
export function shownConsumed(
  ledger: QuotaLedger,
  scope: QuotaScope & { readonly limits: Resources },
  charged: Resources,
): Resources {
  if (ledger.length === 0 || scope.tier !== undefined) return charged;
  const limit = { key: scopeKey(scope) };
  const withHoldsUpTo = (part: 'promised' | 'inherited') =>
    subtract(
      charged,
      promisedIn(entriesUnder(ledger, limit), limit, (entry) => subtract(entry.held, entry[part])),
    );
  const once = withHoldsUpTo('promised');
  const excess = Object.entries(scope.limits)
    .map(([name, most]) => [name, amountOf(once, name) - most] as const)
    .filter(([, amount]) => amount > 0);
  return max(withHoldsUpTo('inherited'), subtract(once, Object.fromEntries(excess)));
}

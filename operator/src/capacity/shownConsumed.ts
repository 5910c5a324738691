import { amountOf, max, type Resources, subtract } from '../../../common/model/resources.ts';
import type { QuotaScope } from '../allocator/types.ts';
import { scopeKey } from './limits.ts';
import { entriesUnder, promisedIn, type QuotaLedger } from './quotaLedger.ts';

/**
 * Returns the consumption of a role that users see. The allocator's figure, `charged`, counts holds
 * like tasks, and could show a role above a limit that its Pods keep. So held room is left out in
 * two cases:
 * 1. The tasks that the hold's instance replaces still count in the limit, so only the rest, which
 * is `promised`, is shown. A hold of 3 CPUs that replaces a running task of 2 shows as 1.
 * 2. The held room would exceed the limit. With a limit of 10 CPUs, tasks of 9 and a hold of 3,
 * users see 10. The quota that a successor has `inherited` from its ended task is always shown.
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
  const withPromises = withHoldsUpTo('promised');
  const excess = Object.entries(scope.limits)
    .map(([name, most]) => [name, amountOf(withPromises, name) - most] as const)
    .filter(([, amount]) => amount > 0);
  const withinLimits = subtract(withPromises, Object.fromEntries(excess));
  return max(withHoldsUpTo('inherited'), withinLimits);
}

import { memoize } from '../../../common/model/memo.ts';
import { subtract, sumOf } from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { beyondConsumed, type LedgerEntry, type QuotaLedger } from './quotaLedger.ts';

/** A sum belongs to no job, and has only what the consumption lacks of its entries. */
const SUM = { jobKey: '*', held: {} };

const totalOf = (entries: QuotaLedger = []) => sumOf(entries.map(beyondConsumed));

const byRole = memoize((all: QuotaLedger) => Map.groupBy(all, ({ limit }): string => limit.role));

const sumsOf = memoize((ofRole: QuotaLedger) => {
  const alike = Map.groupBy(
    ofRole.filter(({ kind }) => kind !== 'rollback'),
    ({ limit, rank }) => `${limit.key} ${rank?.role} ${rank?.tier} ${rank?.priority}`,
  );
  const sums = Array.from(alike.values(), (entries) => ({
    sum: { ...(entries[0] as LedgerEntry), ...SUM, promised: totalOf(entries) },
    byJob: Map.groupBy(entries, ({ jobKey }): string | undefined => jobKey),
  }));
  return { rollbacks: ofRole.filter(({ kind }) => kind === 'rollback'), sums };
});

/**
 * Returns the entries under the limits of a task's role and its ancestors, the topmost first. Holds
 * and starts of other workloads become one entry per limit and rank: a lost zone leaves thousands.
 */
export function withSummedPromises(
  ledger: QuotaLedger,
  { role, jobKey }: { readonly role: string; readonly jobKey?: string | undefined },
): QuotaLedger {
  const levels = pathAndAncestors(role).map((path) => sumsOf(byRole(ledger).get(path) ?? []));
  return levels.toReversed().flatMap(({ rollbacks, sums }) => [
    ...rollbacks,
    ...sums.map(({ sum, byJob }) => ({
      ...sum,
      promised: subtract(sum.promised, totalOf(byJob.get(jobKey))),
    })),
  ]);
}

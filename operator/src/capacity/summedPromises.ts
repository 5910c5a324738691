import { memoize } from '../../../common/model/memo.ts';
import { subtract, sumOf } from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import type { LedgerEntry, QuotaLedger } from './quotaLedger.ts';

const SEVERAL_JOBS = '*';

const totalOf = (entries: QuotaLedger = []) => sumOf(entries.map(({ promised }) => promised));

const byRole = memoize((all: QuotaLedger) => Map.groupBy(all, ({ limit }): string => limit.role));

const sumsOf = memoize((ofRole: QuotaLedger) => {
  const alike = Map.groupBy(
    ofRole.filter(({ kind }) => kind === 'start'),
    ({ limit, rank }) => `${limit.key} ${rank?.role} ${rank?.tier} ${rank?.priority}`,
  );
  const sums = Array.from(alike.values(), (entries) => ({
    sum: { ...(entries[0] as LedgerEntry), jobKey: SEVERAL_JOBS, promised: totalOf(entries) },
    byJob: Map.groupBy(entries, ({ jobKey }) => jobKey),
  }));
  return { others: ofRole.filter(({ kind }) => kind !== 'start'), sums };
});

/**
 * Returns the entries under the limits of a task's role and its ancestors, the topmost first. The
 * starts of other workloads become one entry per limit and rank, because a lost zone leaves thousands.
 */
export function withSummedPromises(
  ledger: QuotaLedger,
  { role, jobKey = '' }: { readonly role: string; readonly jobKey?: string | undefined },
): QuotaLedger {
  const paths = pathAndAncestors(role).toReversed();
  const levels = paths.map((path) => sumsOf(byRole(ledger).get(path) ?? []));
  return levels.flatMap(({ others, sums }) => [
    ...others,
    ...sums.map(({ sum, byJob }) => ({
      ...sum,
      promised: subtract(sum.promised, totalOf(byJob.get(jobKey))),
    })),
  ]);
}

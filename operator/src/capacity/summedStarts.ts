import { entryOf, memoize } from '../../../common/model/memo.ts';
import { subtract, sumOf } from '../../../common/model/resources.ts';
import { isWithin } from '../../../common/model/rolePaths.ts';
import type { LedgerEntry, QuotaLedger } from './quotaLedger.ts';

const SEVERAL_JOBS = '*';

const totalOf = (entries: QuotaLedger = []) => sumOf(entries.map(({ promised }) => promised));

function sumsOf(starts: QuotaLedger) {
  const alike = Map.groupBy(
    starts,
    ({ limit, rank }) => `${limit.key} ${rank?.role} ${rank?.tier} ${rank?.priority}`,
  );
  return Array.from(alike.values(), (entries) => ({
    sum: { ...(entries[0] as LedgerEntry), jobKey: SEVERAL_JOBS, promised: totalOf(entries) },
    byJob: Map.groupBy(entries, ({ jobKey }) => jobKey),
  }));
}

const indexOf = memoize((ledger: QuotaLedger) => ({
  others: ledger.filter(({ kind }) => kind !== 'start'),
  startsByRole: new Map<string, ReturnType<typeof sumsOf>>(),
}));

/**
 * Returns the ledger for the checks of one task. The starts of other workloads under its limits become
 * one entry per limit and rank, and all other starts are left out. A lost zone leaves thousands.
 */
export function withSummedStarts(
  ledger: QuotaLedger,
  { role, jobKey = '' }: { readonly role: string; readonly jobKey?: string | undefined },
): QuotaLedger {
  const { others, startsByRole } = indexOf(ledger);
  if (others.length === ledger.length) return ledger;
  const sums = entryOf(startsByRole, role, () =>
    sumsOf(ledger.filter(({ kind, limit }) => kind === 'start' && isWithin(role, limit.role))),
  );
  return others.concat(
    sums.map(({ sum, byJob }) => ({
      ...sum,
      promised: subtract(sum.promised, totalOf(byJob.get(jobKey))),
    })),
  );
}

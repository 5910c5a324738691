// A *promise* is quota that is set aside for a waiting task. After the loss of a zone there are
// thousands, and each waiting task is checked against them. So similar ones are added up once.

import { memoize } from '../../../common/model/memo.ts';
import { subtract, sumOf } from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { beyondConsumed, type LedgerEntry, type QuotaLedger } from './quotaLedger.ts';

/** A sum belongs to no job. Its `promised` leaves out the held room, which is consumed already. */
const SUM = { jobKey: '*', held: {} };

const totalOf = (entries: QuotaLedger = []) => sumOf(entries.map(beyondConsumed));

const byRole = memoize((all: QuotaLedger) => Map.groupBy(all, ({ limit }): string => limit.role));

/** Adds up the entries of one role by limit and rank. `byJob` lets a task subtract its own job's. */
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
 * Returns the entries under the limits of a task's role and its ancestors, the topmost role first.
 * Quota for rollbacks stays as it is. The other promises become one entry for each limit and rank,
 * without those to the task's own job.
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

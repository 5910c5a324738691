import { parseJobKey } from '../../../../common/model/keys.ts';
import { entryOf } from '../../../../common/model/memo.ts';
import { roundHours } from '../../../../common/model/usageRows.ts';

/** The figures of `Hours`, in their order, by their names in a `use` entry. Stored rows rely on it. */
export const STORED_FIGURES = [
  'heldCpuHours',
  'usedCpuHours',
  'unmeasuredCpuHours',
  'heldMemoryGibHours',
  'usedMemoryGibHours',
  'unmeasuredMemoryGibHours',
  'heldGpuHours',
] as const;

export type Hours = readonly number[];
export type HourRow = readonly [role: string, key: string, hours: Hours];

export const NO_HOURS: Hours = STORED_FIGURES.map(() => 0);
/** The key of hours that are known only by their role. */
export const UNDIVIDED = '';

/** Hours by role, and within a role by job or by pool. */
export class HourTable {
  readonly #roles = new Map<string, Map<string, number[]>>();

  constructor(rows: readonly HourRow[] = []) {
    for (const row of rows) this.add(row);
  }

  add([role, key, hours]: HourRow, times = 1): void {
    const keys = entryOf(this.#roles, role, () => new Map<string, number[]>());
    const sum = entryOf(keys, key, () => [...NO_HOURS]);
    for (let at = 0; at < sum.length; at += 1) sum[at] = (sum[at] ?? 0) + times * (hours[at] ?? 0);
  }

  get(role: string, key: string): Hours {
    return this.#roles.get(role)?.get(key) ?? NO_HOURS;
  }

  get size(): number {
    return [...this.#roles.values()].reduce((sum, { size }) => sum + size, 0);
  }

  rows(): HourRow[] {
    return [...this.#roles].flatMap(([role, keys]) =>
      Array.from(keys, ([key, hours]): HourRow => [role, key, hours]),
    );
  }
}

/** Rounds the rows, and leaves out those of which nothing remains. */
export const rounded = (rows: readonly HourRow[]): HourRow[] =>
  rows
    .map(([role, key, hours]): HourRow => [role, key, hours.map(roundHours)])
    .filter(([, , hours]) => hours.some((figure) => figure > 0));

/** Returns a table with each role's sum under `UNDIVIDED`. */
export function roleTotals(rows: readonly HourRow[]): HourTable {
  const totals = new HourTable();
  for (const [role, , hours] of rows) totals.add([role, UNDIVIDED, hours]);
  return totals;
}

/** Ranks rows. One CPU counts as much as 4 GiB of memory, and one GPU as much as 8 CPUs. */
const sizeOf = ([cpu = 0, usedCpu = 0, , memory = 0, usedMemory = 0, , gpu = 0]: Hours): number =>
  Math.max(cpu, usedCpu) + Math.max(memory, usedMemory) / 4 + gpu * 8;

const largestFirst = (rows: readonly HourRow[]) =>
  rows
    .map((row) => ({ row, size: sizeOf(row[2]), job: parseJobKey(row[1]) }))
    .sort((left, right) => right.size - left.size);

/**
 * Bounds the rows of jobs without changing the total of any role. It keeps `limit` jobs: the
 * namespaces share half of these places equally, so that one tenant's many jobs do not displace all
 * of another's, and the largest jobs get the rest. The other jobs are summed by role and namespace,
 * under the key `/NAMESPACE/`. Of those sums the `limit` largest stay, and the rest is `UNDIVIDED`.
 */
export function folded(rows: readonly HourRow[], limit: number): readonly HourRow[] {
  if (rows.length <= limit) return rows;
  const all = largestFirst(rows);
  const jobs = all.filter(({ job }) => job.name !== '');
  const namespaces = Map.groupBy(jobs, ({ job }) => job.namespace);
  const share = Math.floor(limit / 2 / namespaces.size);
  const kept = new Set([...namespaces.values()].flatMap((own) => own.slice(0, share)));
  for (const job of jobs) if (kept.size < limit) kept.add(job);
  const [others, undivided] = [new HourTable(), new HourTable()];
  for (const ranked of all) {
    const [role, key, hours] = ranked.row;
    if (key === UNDIVIDED) undivided.add(ranked.row);
    else if (!kept.has(ranked)) others.add([role, `/${ranked.job.namespace}/`, hours]);
  }
  const sums = largestFirst(others.rows()).map(({ row }) => row);
  for (const [role, , hours] of sums.slice(limit)) undivided.add([role, UNDIVIDED, hours]);
  return [...Array.from(kept, ({ row }) => row), ...sums.slice(0, limit), ...undivided.rows()];
}

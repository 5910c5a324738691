import { parseJobKey } from '../../../../common/model/keys.ts';
import {
  type PoolUsage,
  roundHours,
  type UsagePeriod,
  type UsageRow,
  type UsageSums,
} from '../../../../common/model/usageRows.ts';
import type { JournalEntry, JournalKind, UsageQuery } from '../../../../common/ports/journal.ts';
import { findHoles } from './findHoles.ts';
import { folded, type HourRow, HourTable, roleTotals, rounded, UNDIVIDED } from './hourTable.ts';
import { countedEntries, listIn, timeCoveredBy } from './jobEntries.ts';
import {
  type Dated,
  dayOf,
  entriesIn,
  lastUseBefore,
  partIn,
  sumRoles,
  type UsageStore,
} from './usageDays.ts';

/** An entry is dated at the end of its hour, so entries after the period may cover a part of it. */
const LOOK_AHEAD_MS = 2 * 3_600_000;
/** The number of jobs that keep a row of their own in a report. */
const MAX_REPORTED_JOBS = 10_000;
/** The number of rows above which the sum is folded before the next day is added. */
const MAX_ROWS = 5 * MAX_REPORTED_JOBS;
/** Hours below this are an error of floating point. */
const NOISE = 1e-6;

/** The stored entries together with those that the leader has not written yet. */
function sourceOf(store: UsageStore, unwritten: readonly JournalEntry[]) {
  const waiting = (kind: JournalKind, { sinceMs, untilMs }: Dated) =>
    unwritten.filter(
      (entry) => entry.kind === kind && entry.timestampMs >= sinceMs && entry.timestampMs < untilMs,
    );
  return {
    countUse: async (day: Dated) => (await store.countUse(day)) + waiting('use', day).length,
    lastUseBefore: async (untilMs: number) =>
      waiting('use', { sinceMs: -Infinity, untilMs }).reduce(
        (lastMs, { timestampMs }) => Math.max(lastMs, timestampMs),
        await lastUseBefore(store, untilMs),
      ),
    /** An entry can be in both, because the journal may have stored it without saying so yet. */
    async entries(kind: JournalKind, dated: Dated): Promise<JournalEntry[]> {
      const all = [...waiting(kind, dated), ...(await entriesIn(store, kind, dated))];
      return [...new Map(all.map((entry) => [entry.id, entry])).values()];
    },
  };
}
type Source = ReturnType<typeof sourceOf>;

/** Adds up the usage of a period, one day at a time. It runs in the process that has the database. */
export async function sumUsage(store: UsageStore, query: UsageQuery): Promise<UsageSums> {
  const { unwritten, withoutJobs = false, ...period } = query;
  const source = sourceOf(store, unwritten);
  const readUntilMs = period.toMs + LOOK_AHEAD_MS;
  const [pools, times]: [HourTable, UsagePeriod[]] = [new HourTable(), []];
  let jobs = new HourTable();
  let lastMs = await source.lastUseBefore(readUntilMs);
  while (lastMs >= period.fromMs) {
    const day = await readDay(source, dayOf(lastMs), period);
    divide({ roles: day.roles, jobs: withoutJobs ? [] : day.jobs() }, jobs);
    if (jobs.size > MAX_ROWS) jobs = new HourTable(folded(jobs.rows(), MAX_REPORTED_JOBS));
    for (const row of day.roles) if (row[1] !== UNDIVIDED) pools.add(row);
    times.push(...day.covered);
    lastMs = await source.lastUseBefore(dayOf(lastMs).sinceMs);
  }
  // A gap is dated at its end, which may be long after the period.
  const since = { sinceMs: period.fromMs, untilMs: Number.MAX_SAFE_INTEGER };
  const gaps = (await source.entries('gap', since))
    .filter(({ details }) => details['usage'] !== 'kept')
    .map(timeCoveredBy);
  const beginsEarlier = (await source.lastUseBefore(period.fromMs + 1)) > -Infinity;
  const covered = times.filter(({ fromMs }) => fromMs < readUntilMs);
  return {
    rows: rounded(folded(jobs.rows(), MAX_REPORTED_JOBS)).map(usageRow),
    pools: rounded(pools.rows()).map(poolUsage),
    recorded: recordedPart(period, covered),
    missing: findHoles(period, { covered, gaps, beginsEarlier, readUntilMs }),
  };
}

interface Day {
  readonly roles: readonly HourRow[];
  /** The rows of each entry, and the fraction of its time that lies in the period. */
  readonly jobs: readonly { readonly rows: readonly HourRow[]; readonly part: number }[];
}

/**
 * Returns the hours of one day that lie in the period. The sum of a day does not say when its jobs
 * ran, so they count only if all of it lies in the period.
 */
async function readDay(source: Source, day: Dated, period: UsagePeriod) {
  const { sum, hours } = countedEntries(await source.entries('jobUse', day));
  const isWithin = ({ fromMs, toMs }: UsagePeriod) =>
    fromMs >= period.fromMs && toMs <= period.toMs;
  const jobs = hours.map((entry) => ({ entry, part: partIn(period, timeCoveredBy(entry)) }));
  if (sum !== undefined && isWithin(timeCoveredBy(sum))) jobs.push({ entry: sum, part: 1 });
  const covered = listIn(sum, 'covered');
  // The copy of the roles' hours is outdated if a backup has been restored since.
  const hasRoles =
    sum !== undefined &&
    covered.every(isWithin) &&
    sum.details['useEntries'] === (await source.countUse(day));
  return {
    ...(hasRoles
      ? { roles: listIn(sum, 'roles'), covered }
      : sumRoles(await source.entries('use', day), period)),
    jobs: (): Day['jobs'] =>
      jobs
        .filter(({ part }) => part > 0)
        .map(({ entry, part }) => ({ rows: listIn(entry, 'jobs'), part })),
  };
}

/**
 * Adds a day to `into` so that the rows of each role add up to its `use` entries. Whatever these
 * exceed the jobs by is undivided, as are all hours of release 0.6.0. If a role's entry was lost,
 * its jobs shrink by one factor for all figures, which turns no unmeasured hour into an unused one.
 */
function divide({ roles, jobs }: Day, into: HourTable): void {
  const ofJobs = new HourTable();
  for (const { rows, part } of jobs)
    for (const row of roleTotals(rows).rows()) ofJobs.add(row, part);
  const factors = new Map<string, number>();
  for (const [role, key, total] of roles) {
    if (key !== UNDIVIDED) continue;
    const divided = ofJobs.get(role, UNDIVIDED);
    const ratios = total.map((hours, at) => {
      const part = divided[at] ?? 0;
      return part > hours + NOISE ? hours / part : 1;
    });
    const factor = Math.min(...ratios);
    factors.set(role, factor);
    into.add([role, UNDIVIDED, total]);
    into.add([role, UNDIVIDED, divided], -factor);
  }
  for (const { rows, part } of jobs)
    for (const row of rows) into.add(row, part * (factors.get(row[0]) ?? 0));
}

function recordedPart(period: UsagePeriod, covered: readonly UsagePeriod[]) {
  const times = covered.filter((time) => partIn(period, time) > 0);
  if (times.length === 0) return undefined;
  const fromMs = times.reduce((first, time) => Math.min(first, time.fromMs), Infinity);
  const toMs = times.reduce((last, time) => Math.max(last, time.toMs), -Infinity);
  return { fromMs: Math.max(fromMs, period.fromMs), toMs: Math.min(toMs, period.toMs) };
}

const unused = (allocated: number, used: number, unmeasured: number): number =>
  Math.max(0, roundHours(allocated - unmeasured - used));

function usageRow([role, key, hours]: HourRow): UsageRow {
  const { kind, namespace, name } = parseJobKey(key);
  const [cpu = 0, usedCpu = 0, unmeasuredCpu = 0] = hours;
  const [memory = 0, usedMemory = 0, unmeasuredMemory = 0, gpu = 0] = hours.slice(3);
  return {
    job: name,
    namespace,
    kind,
    role,
    allocatedCpuHours: cpu,
    usedCpuHours: usedCpu,
    unmeasuredCpuHours: unmeasuredCpu,
    allocatedMemoryGibHours: memory,
    usedMemoryGibHours: usedMemory,
    unmeasuredMemoryGibHours: unmeasuredMemory,
    allocatedGpuHours: gpu,
    unusedCpuHours: unused(cpu, usedCpu, unmeasuredCpu),
    unusedMemoryGibHours: unused(memory, usedMemory, unmeasuredMemory),
  };
}

function poolUsage(row: HourRow): PoolUsage {
  const { role, allocatedCpuHours, allocatedMemoryGibHours, allocatedGpuHours } = usageRow(row);
  return { role, pool: row[1], allocatedCpuHours, allocatedMemoryGibHours, allocatedGpuHours };
}

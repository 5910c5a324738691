import { poolDetail } from '../../../common/model/poolHours.ts';
import { DEFAULT_POOL } from '../../../common/model/pools.ts';
import { amountOf, type Resources } from '../../../common/model/resources.ts';
import { roundHours } from '../../../common/model/usageRows.ts';
import type { JournalEntry } from '../../../common/ports/journal.ts';
import { folded, type HourRow, type Hours, HourTable, roleTotals } from './usage/hourTable.ts';
import { jobsEntry, MAX_JOBS, storedRows } from './usage/jobEntries.ts';

export const HOUR_MS = 3_600_000;

export interface Period {
  readonly sinceMs: number;
  readonly untilMs: number;
}

/** What the tasks of a job hold and use at one moment. */
export interface Sample {
  readonly allocated: Resources;
  readonly used?: Resources | undefined;
  readonly unmeasured?: Resources | undefined;
}

/** The number of rows above which the jobs that have ended are folded. */
const MAX_ROWS = 10 * MAX_JOBS;

/** What each job held and used in one period, and what each role held in each pool. */
export class UseSums {
  readonly #pools = new HourTable();
  #jobs = new HourTable();

  holdInPools(role: string, byPool: Iterable<readonly [string, Resources]>, forMs: number): void {
    for (const [pool, allocated] of byPool)
      this.#pools.add([role, pool, hourly({ allocated })], forMs / HOUR_MS);
  }

  charge(of: { readonly role: string; readonly job: string }, sample: Sample, forMs: number): void {
    this.#jobs.add([of.role, of.job, hourly(sample)], forMs / HOUR_MS);
  }

  /** Bounds the memory. A job that still runs keeps its row, because it may become large. */
  foldEnded(running: Iterable<{ readonly role: string; readonly job: string }>): void {
    if (this.#jobs.size <= MAX_ROWS) return;
    const live = new Set(Array.from(running, ({ role, job }) => `${role} ${job}`));
    const rows = Map.groupBy(this.#jobs.rows(), ([role, job]) => live.has(`${role} ${job}`));
    const ended = folded(rows.get(false) ?? [], MAX_JOBS);
    this.#jobs = new HourTable([...(rows.get(true) ?? []), ...ended]);
  }

  /**
   * Returns an entry for each role that held anything, and one with their jobs. A role's figures are
   * the sum of its stored rows. The ids name only the start of the period, so the journal stores one
   * version of a period, however often it was saved while it grew.
   */
  entries(period: Period, scheduler: string): JournalEntry[] {
    const { sinceMs: fromMs, untilMs: toMs } = period;
    const jobs = storedRows(this.#jobs.rows());
    const pools = Map.groupBy(this.#pools.rows(), ([role]) => role);
    const uses = roleTotals(jobs)
      .rows()
      .filter(([, , hours]) => Object.values(heldDetails(hours)).some((held) => held > 0))
      .map(
        ([role, , hours]): JournalEntry => ({
          id: `use/${role}/${fromMs}/${scheduler}`,
          timestampMs: toMs,
          kind: 'use',
          namespace: '',
          subject: role,
          job: '',
          role,
          status: 'MEASURED',
          scheduler,
          ...figuresOf(hours, pools.get(role) ?? [], period),
        }),
      );
    const id = `jobUse/${fromMs}/${scheduler}`;
    return uses.length === 0 ? [] : [...uses, jobsEntry({ id, scheduler, fromMs, toMs }, jobs)];
  }
}

const cpuIn = (amounts: Resources = {}): number => amountOf(amounts, 'cpus') / 1000;
const memoryIn = (amounts: Resources = {}): number => amountOf(amounts, 'mem') / 2 ** 30;

/** Returns the hours that a sample makes in one hour. GPU usage is not measured. */
const hourly = ({ allocated, used, unmeasured }: Sample): Hours => [
  cpuIn(allocated),
  cpuIn(used),
  cpuIn(unmeasured),
  memoryIn(allocated),
  memoryIn(used),
  memoryIn(unmeasured),
  amountOf(allocated, 'gpus') / 1000,
];

function figuresOf(
  hours: Hours,
  pools: readonly HourRow[],
  period: Period,
): Pick<JournalEntry, 'message' | 'details'> {
  const [cpu = 0, usedCpu = 0, unmeasuredCpu = 0, ...more] = hours.map(roundHours);
  const [memory = 0, usedMemory = 0, unmeasuredMemory = 0, gpu = 0] = more;
  const isWhole = unmeasuredCpu === 0 && unmeasuredMemory === 0;
  const gap = `; the use of ${shown(unmeasuredCpu, unmeasuredMemory)} was not measured`;
  return {
    message: `held ${shown(cpu, memory, gpu)}; used ${shown(usedCpu, usedMemory)}${isWhole ? '' : gap}`,
    details: {
      sinceMs: period.sinceMs,
      untilMs: period.untilMs,
      ...heldDetails(hours),
      ...poolDetails(pools),
      usedCpuHours: usedCpu,
      usedMemoryGibHours: usedMemory,
      ...(isWhole
        ? {}
        : { unmeasuredCpuHours: unmeasuredCpu, unmeasuredMemoryGibHours: unmeasuredMemory }),
    },
  };
}

const heldDetails = ([cpu = 0, , , memory = 0, , , gpu = 0]: Hours): Record<string, number> => ({
  heldCpuHours: roundHours(cpu),
  heldMemoryGibHours: roundHours(memory),
  ...(gpu === 0 ? {} : { heldGpuHours: roundHours(gpu) }),
});

function poolDetails(pools: readonly HourRow[]): Record<string, number> {
  if (pools.every(([, pool]) => pool === DEFAULT_POOL.name)) return {};
  return Object.fromEntries(
    pools.flatMap(([, pool, held]) =>
      Object.entries(heldDetails(held)).map(([figure, hours]) => [poolDetail(figure, pool), hours]),
    ),
  );
}

const shown = (cpu: number, memoryGib: number, gpu = 0): string =>
  `${cpu} CPU hours${gpu === 0 ? '' : `, ${gpu} GPU hours`} and ${memoryGib} GiB hours of memory`;

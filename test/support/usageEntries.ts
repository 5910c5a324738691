import type { JournalEntry } from '../../common/ports/journal.ts';
import { HOUR_MS, UseSums } from '../../operator/src/journal/useEntries.ts';

/** A job's CPUs throughout a period, each with 2 GiB of memory. Without `used`, it is not measured. */
export interface JobUse {
  readonly role: string;
  /** `kind/namespace/name`. */
  readonly job: string;
  readonly cpus: number;
  readonly used?: number | undefined;
}

const amountsOf = (cpus: number) => ({ cpus: cpus * 1000, mem: cpus * 2 ** 31 });

/** Returns the entries that a leader records for these jobs. */
export function usageEntries(
  sinceMs: number,
  jobs: readonly JobUse[],
  forMs = HOUR_MS,
): JournalEntry[] {
  const sums = new UseSums();
  for (const { cpus, used, ...of } of jobs) {
    const allocated = amountsOf(cpus);
    const measured = used === undefined ? { unmeasured: allocated } : { used: amountsOf(used) };
    sums.charge(of, { allocated, ...measured }, forMs);
  }
  return sums.entries({ sinceMs, untilMs: sinceMs + forMs }, 'one');
}

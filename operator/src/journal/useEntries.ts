import { entryOf } from '../../../common/model/memo.ts';
import { poolDetail } from '../../../common/model/poolHours.ts';
import { DEFAULT_POOL } from '../../../common/model/pools.ts';
import { amountOf, type Resources } from '../../../common/model/resources.ts';
import type { JournalEntry } from '../../../common/ports/journal.ts';

export const HOUR_MS = 3_600_000;

export interface Period {
  readonly sinceMs: number;
  readonly untilMs: number;
}

interface Hours {
  readonly cpu: number;
  readonly memoryGib: number;
  readonly gpu: number;
}

interface RoleHours {
  held: Hours;
  readonly heldByPool: Map<string, Hours>;
  /** Held according to the samples, which miss short tasks. */
  sampled: Hours;
  used: Hours;
  /** Held by sampled tasks whose usage is unknown. */
  unmeasured: Hours;
}

interface Sample {
  readonly allocated: Resources;
  readonly used?: Resources | undefined;
  readonly unmeasured?: Resources | undefined;
}

const NO_HOURS: Hours = { cpu: 0, memoryGib: 0, gpu: 0 };

/** What each role held and used in one period. */
export class UseSums {
  readonly #sums = new Map<string, RoleHours>();

  hold(role: string, byPool: Iterable<readonly [string, Resources]>, forMs: number): void {
    const [sum, hours] = [this.#sumOf(role), forMs / HOUR_MS];
    for (const [pool, resources] of byPool) {
      sum.held = plus(sum.held, resources, hours);
      sum.heldByPool.set(pool, plus(sum.heldByPool.get(pool) ?? NO_HOURS, resources, hours));
    }
  }

  sample(role: string, { allocated, used, unmeasured }: Sample, forMs: number): void {
    const [sum, hours] = [this.#sumOf(role), forMs / HOUR_MS];
    sum.sampled = plus(sum.sampled, allocated, hours);
    sum.used = plus(sum.used, used ?? {}, hours);
    sum.unmeasured = plus(sum.unmeasured, unmeasured ?? {}, hours);
  }

  /**
   * Returns an entry for each role that held anything. The id names only the start of the period,
   * so the journal stores one version of a period, however often it was saved while it grew.
   */
  entries(period: Period, scheduler: string): JournalEntry[] {
    return [...this.#sums]
      .filter(([, { held }]) => held.cpu > 0 || held.memoryGib > 0 || held.gpu > 0)
      .map(([role, sum]) => ({
        id: `use/${role}/${period.sinceMs}/${scheduler}`,
        timestampMs: period.untilMs,
        kind: 'use',
        namespace: '',
        subject: role,
        job: '',
        role,
        status: 'MEASURED',
        scheduler,
        ...figuresOf(sum, period),
      }));
  }

  #sumOf(role: string): RoleHours {
    return entryOf(this.#sums, role, () => ({
      held: NO_HOURS,
      heldByPool: new Map<string, Hours>(),
      sampled: NO_HOURS,
      used: NO_HOURS,
      unmeasured: NO_HOURS,
    }));
  }
}

function figuresOf(sum: RoleHours, period: Period): Pick<JournalEntry, 'message' | 'details'> {
  const { held, used } = sum;
  const unmeasured = unmeasuredIn(sum);
  const isWhole = unmeasured.cpu === 0 && unmeasured.memoryGib === 0;
  const gap = isWhole ? '' : `; the use of ${shown(unmeasured)} was not measured`;
  return {
    message: `held ${shown(held)}; used ${shown(used)}${gap}`,
    details: {
      sinceMs: period.sinceMs,
      untilMs: period.untilMs,
      ...heldDetails(held),
      ...poolDetails(sum),
      usedCpuHours: round(used.cpu),
      usedMemoryGibHours: round(used.memoryGib),
      ...(isWhole
        ? {}
        : {
            unmeasuredCpuHours: round(unmeasured.cpu),
            unmeasuredMemoryGibHours: round(unmeasured.memoryGib),
          }),
    },
  };
}

const heldDetails = (held: Hours): Record<string, number> => ({
  heldCpuHours: round(held.cpu),
  heldMemoryGibHours: round(held.memoryGib),
  ...(held.gpu === 0 ? {} : { heldGpuHours: round(held.gpu) }),
});

function poolDetails({ heldByPool }: RoleHours): Record<string, number> {
  if (heldByPool.size === 1 && heldByPool.has(DEFAULT_POOL.name)) return {};
  return Object.fromEntries(
    [...heldByPool].flatMap(([pool, held]) =>
      Object.entries(heldDetails(held)).map(([figure, hours]) => [poolDetail(figure, pool), hours]),
    ),
  );
}

/**
 * Corrects the sampled figure with the exact held time. Time that the samples missed was not
 * measured, and a sample must not count a short task for a whole minute.
 */
function unmeasuredIn({ held, sampled, unmeasured }: RoleHours): Hours {
  const corrected = (name: keyof Hours): number =>
    round(Math.max(0, unmeasured[name] + held[name] - sampled[name]));
  return { cpu: corrected('cpu'), memoryGib: corrected('memoryGib'), gpu: 0 };
}

const plus = (sum: Hours, amounts: Resources, hours: number): Hours => ({
  cpu: sum.cpu + (amountOf(amounts, 'cpus') / 1000) * hours,
  memoryGib: sum.memoryGib + (amountOf(amounts, 'mem') / 2 ** 30) * hours,
  gpu: sum.gpu + (amountOf(amounts, 'gpus') / 1000) * hours,
});

const shown = ({ cpu, memoryGib, gpu }: Hours): string => {
  const gpus = gpu === 0 ? '' : `, ${round(gpu)} GPU hours`;
  return `${round(cpu)} CPU hours${gpus} and ${round(memoryGib)} GiB hours of memory`;
};

/** Five decimals keep a task that holds a tenth of a CPU for one second. */
const round = (hours: number): number => Math.round(hours * 1e5) / 1e5;

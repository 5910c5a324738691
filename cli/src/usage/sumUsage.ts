import { poolDetail, poolsInDetails } from '../../../common/model/poolHours.ts';
import { DEFAULT_POOL } from '../../../common/model/pools.ts';

/** A journal entry of the kind `use`. */
export interface UseEntry {
  readonly role: string;
  /** Set by `splitByPool`. */
  readonly pool?: string;
  readonly details: { readonly [name: string]: string | number };
}

/** The end is exclusive. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The figures of a report: their names in CSV and JSON, in the journal, and in the table. */
export const FIGURES = [
  { name: 'allocatedCpuHours', stored: 'heldCpuHours', title: 'CPU' },
  { name: 'usedCpuHours', stored: 'usedCpuHours', title: 'CPU USED' },
  { name: 'unmeasuredCpuHours', stored: 'unmeasuredCpuHours', title: 'CPU UNMEASURED' },
  { name: 'allocatedMemoryGibHours', stored: 'heldMemoryGibHours', title: 'MEM' },
  { name: 'usedMemoryGibHours', stored: 'usedMemoryGibHours', title: 'MEM USED' },
  { name: 'unmeasuredMemoryGibHours', stored: 'unmeasuredMemoryGibHours', title: 'MEM UNMEASURED' },
  { name: 'allocatedGpuHours', stored: 'heldGpuHours', title: 'GPU' },
] as const;

/** The journal has only the allocation by pool. */
export const POOL_FIGURES = FIGURES.filter(({ name }) => name.startsWith('allocated'));

type Figures = Readonly<Record<(typeof FIGURES)[number]['name'], number>>;
export type RoleUsage = Partial<Figures> & Pick<UseEntry, 'role' | 'pool'>;

export interface Usage {
  /** Sorted by role and pool. */
  readonly roles: readonly RoleUsage[];
  /** The part of the period between the first and the last entry; undefined without entries. */
  readonly recorded: Period | undefined;
}

/** Replaces each entry with one for each pool in which the role held resources. */
export async function* splitByPool(entries: AsyncIterable<UseEntry>): AsyncGenerator<UseEntry> {
  for await (const { role, details } of entries) {
    const pools = poolsInDetails(details);
    if (pools.size === 0) yield { role, pool: DEFAULT_POOL.name, details };
    for (const pool of pools) {
      const held = POOL_FIGURES.map(
        ({ stored }) => [stored, details[poolDetail(stored, pool)] ?? 0] as const,
      );
      yield { role, pool, details: { ...details, ...Object.fromEntries(held) } };
    }
  }
}

/**
 * Adds up entries by role and pool.
 * An entry that lies partly outside the period counts in proportion, so
 * that adjacent periods charge every hour exactly once.
 */
export async function sumUsage(entries: AsyncIterable<UseEntry>, period: Period): Promise<Usage> {
  const sums = new Map<string, RoleUsage>();
  const recorded = { fromMs: period.toMs, toMs: period.fromMs };
  for await (const { role, pool, details } of entries) {
    const [sinceMs, untilMs] = [Number(details['sinceMs']), Number(details['untilMs'])];
    const [fromMs, toMs] = [Math.max(sinceMs, period.fromMs), Math.min(untilMs, period.toMs)];
    if (!(fromMs < toMs)) continue;
    const part = (toMs - fromMs) / (untilMs - sinceMs);
    const key = `${role} ${pool}`;
    const sum = sums.get(key) ?? { role, ...(pool && { pool }) };
    sums.set(
      key,
      mapFigures(sum, (hours, stored) => hours + part * Number(details[stored] ?? 0)),
    );
    recorded.fromMs = Math.min(recorded.fromMs, fromMs);
    recorded.toMs = Math.max(recorded.toMs, toMs);
  }
  const roles = [...sums]
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map(([, sum]) => mapFigures(sum, (hours) => Number(hours.toFixed(5))));
  return { roles, recorded: roles.length === 0 ? undefined : recorded };
}

function mapFigures(usage: RoleUsage, next: (hours: number, stored: string) => number): RoleUsage {
  const figures = usage.pool === undefined ? FIGURES : POOL_FIGURES;
  return {
    ...usage,
    ...Object.fromEntries(
      figures.map(({ name, stored }) => [name, next(usage[name] ?? 0, stored)]),
    ),
  };
}

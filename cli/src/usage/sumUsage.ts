/** A journal entry of the kind `use`. */
export interface UseEntry {
  readonly role: string;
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

type Figures = Readonly<Record<(typeof FIGURES)[number]['name'], number>>;
export type RoleUsage = Figures & { readonly role: string };

export interface Usage {
  /** Sorted by role. */
  readonly roles: readonly RoleUsage[];
  /** The part of the period between the first and the last entry; undefined without entries. */
  readonly recorded: Period | undefined;
}

/**
 * Adds up entries by role. An entry that lies partly outside the period counts in proportion, so
 * that adjacent periods charge every hour exactly once.
 */
export async function sumUsage(entries: AsyncIterable<UseEntry>, period: Period): Promise<Usage> {
  const sums = new Map<string, readonly number[]>();
  const recorded = { fromMs: period.toMs, toMs: period.fromMs };
  for await (const { role, details } of entries) {
    const [sinceMs, untilMs] = [Number(details['sinceMs']), Number(details['untilMs'])];
    const [fromMs, toMs] = [Math.max(sinceMs, period.fromMs), Math.min(untilMs, period.toMs)];
    if (!(fromMs < toMs)) continue;
    const part = (toMs - fromMs) / (untilMs - sinceMs);
    const sum = sums.get(role) ?? [];
    sums.set(
      role,
      FIGURES.map(({ stored }, index) => (sum[index] ?? 0) + part * Number(details[stored] ?? 0)),
    );
    recorded.fromMs = Math.min(recorded.fromMs, fromMs);
    recorded.toMs = Math.max(recorded.toMs, toMs);
  }
  const roles = [...sums.keys()]
    .sort()
    .map((role) => ({ role, ...figuresOf(sums.get(role) ?? []) }));
  return { roles, recorded: roles.length === 0 ? undefined : recorded };
}

const figuresOf = (sum: readonly number[]): Figures =>
  Object.fromEntries(
    FIGURES.map(({ name }, index) => [name, Number(sum[index]?.toFixed(5))]),
  ) as Figures;

import { z } from 'zod';
import type { Resources } from '../../../../common/model/resources.ts';
import { parseJson } from '../../../../common/schema/parseJson.ts';

export const USAGE_HISTORY_MAP = 'mezzo-past-use';
/** A ConfigMap holds 1 MiB. */
const MAX_BYTES = 900_000;

const Amount = z.number().min(0);
const Points = z.array(Amount.nullable()).max(1000).readonly();

const Child = z.object({
  path: z.string(),
  used: Amount,
  due: Amount.max(1),
  factor: Amount.min(1 / 16).max(16),
  basis: z.object({ used: Amount, demand: Amount, falls: Amount }),
  /** When it last had demand. */
  wantedMs: z.number().optional(),
  series: z
    .object({ endMs: z.number(), stepMs: Amount.min(1), used: Points, due: Points })
    .optional(),
});

const Level = z.object({
  pool: z.string(),
  /** Absent for the top level. */
  parent: z.string().optional(),
  halfLifeMs: Amount.min(1),
  decidedMs: z.number(),
  children: z.array(Child),
});

const Saved = z.object({
  savedMs: z.number(),
  levels: z.array(
    Level.extend({ children: z.array(Child.extend({ average: z.record(z.string(), Amount) })) }),
  ),
});

/** The children of one role, or the top-level roles, in one pool. */
export type LevelRecord = z.infer<typeof Level>;

/** Returns undefined if the text is damaged. */
export const parseLevels = (text: string) => parseJson(Saved, text);

/** Guarantees: the text fits in a ConfigMap. Series are left out first, then the lightest users. */
export function formatLevels(
  levels: readonly LevelRecord[],
  averageOf: (path: string, pool: string) => Resources,
  savedMs: number,
): string {
  const rows = levels
    .flatMap((level) =>
      level.children.map(({ series, ...child }) => {
        const saved = { ...child, average: shortened(averageOf(child.path, level.pool)) };
        return { level, series, saved };
      }),
    )
    .sort((left, right) => right.saved.used - left.saved.used);
  let bytes = 0;
  const fits = (part: object): boolean => (bytes += JSON.stringify(part).length + 1) <= MAX_BYTES;
  const counted = new Set<LevelRecord>();
  const kept = rows
    .filter(({ level, saved }) => {
      const isFirst = !counted.has(level);
      counted.add(level);
      return fits(isFirst ? { ...level, children: [saved] } : saved);
    })
    .map(({ level, saved, series }) => ({
      level,
      child: fits({ series }) ? { ...saved, series } : saved,
    }));
  return JSON.stringify({
    savedMs,
    levels: Array.from(
      Map.groupBy(kept, ({ level }) => level),
      ([level, own]) => ({ ...level, children: own.map(({ child }) => child) }),
    ),
  });
}

const shortened = (amounts: Resources): Resources =>
  Object.fromEntries(
    Object.entries(amounts).map(([name, amount]) => [name, Number(amount.toPrecision(6))]),
  );

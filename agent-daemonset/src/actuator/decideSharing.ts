import { measure } from './measure.ts';
import { type Borrowers, NO_SHARING, type NodeReading, type Sharing } from './types.ts';

/** The share of the machine that stays idle while borrowers are held to their shares. */
const IDLE_PERCENT = 5;
/** Borrowers whose use per size differs by less than this factor count as equally served. */
const EVEN = 1.25;
/** The most by which one step lowers the use of the best-served borrower. */
const STEP_DOWN = 0.75;

interface Use {
  readonly usedMillis: number;
  readonly sizeMillis: number;
}

/**
 * Lets borrowers share the CPU that the owners leave by their size.
 *
 * The kernel would share it equally, because every borrower has the lowest weight. Higher weights
 * would take CPU from small owners, so limits do it: each borrower may use the same multiple of its
 * size. That factor is lowered while the machine is full, and raised while more than 5 % is idle.
 * Some CPU stays idle, and so a borrower that is below its limit has all that it wants.
 *
 * For example, borrowers of 200m and 600m both spin, and the owners leave 1,700m of two CPUs. At
 * first each gets 850m. After three steps the factor is 2, and they get 400m and 1,200m.
 */
export function decideSharing(
  sharing: Sharing,
  reading: NodeReading,
  borrowers: Borrowers,
  stepMs: number,
): Sharing {
  const { since, factor } = sharing;
  if (borrowers.size < 2) return NO_SHARING;
  if (since === undefined) return { since: reading, factor };
  const interval =
    reading.monotonicMs - since.monotonicMs < stepMs
      ? undefined
      : measure(since, reading, borrowers);
  if (interval === undefined) return sharing;
  if (interval.idle === undefined) return { since: reading, factor };
  const uses = [...interval.loads].map(([uid, { usedMillis }]) => ({
    usedMillis,
    sizeMillis: sizeOf(borrowers, uid),
  }));
  const { millis: idleMillis, ofMillis } = interval.idle;
  const marginMillis = (ofMillis * IDLE_PERCENT) / 100;
  return {
    since: reading,
    factor: nextFactor(factor, uses, idleMillis - marginMillis, marginMillis),
  };
}

/** A borrower that the operator no longer lists is the smallest. */
export const sizeOf = (borrowers: Borrowers, uid: string): number =>
  Math.max(1, borrowers.get(uid)?.cpuMillis ?? 1);

/** `spareMillis` is the idle CPU beyond the margin; it is negative if less is idle. */
function nextFactor(
  factor: number | undefined,
  uses: readonly Use[],
  spareMillis: number,
  marginMillis: number,
): number | undefined {
  if (uses.length < 2) return undefined;
  if (spareMillis < -marginMillis / 2) {
    const factors = uses.map(({ usedMillis, sizeMillis }) => usedMillis / sizeMillis);
    const highest = Math.max(...factors);
    if (factor === undefined && highest <= Math.min(...factors) * EVEN) return undefined;
    const ifAllWantMore = (sumOf(uses, 'usedMillis') + spareMillis) / sumOf(uses, 'sizeMillis');
    return Math.max(ifAllWantMore, highest * STEP_DOWN);
  }
  if (factor === undefined) return undefined;
  const held = uses.filter(
    ({ usedMillis, sizeMillis }) => usedMillis * EVEN >= sizeMillis * factor,
  );
  if (held.length === 0) return undefined;
  return spareMillis > marginMillis / 2 ? factor + spareMillis / sumOf(held, 'sizeMillis') : factor;
}

const sumOf = (uses: readonly Use[], figure: keyof Use): number =>
  uses.reduce((sum, use) => sum + use[figure], 0);

import { amountOf, type Resources } from '../../../common/model/resources.ts';
import { type Bound, mapBound } from './taskClasses.ts';

/** One of the siblings among which capacity is divided. */
export interface Sibling {
  readonly weightMilli: number;
  /** Amounts that are served before any share, in this order. Each includes the ones before it. */
  readonly floors: readonly Resources[];
  readonly demand: Resources;
}

interface Part extends Sibling {
  readonly got: { [name: string]: number };
}

/** An amount that grows with a common level, as `level × rate` between two bounds. */
interface Growth {
  readonly from: number;
  readonly to: number;
  readonly rate: number;
}

/** Absorbs the rounding of floating-point numbers, so that half of 12 is not 5.999. */
const ROUNDING = 1 + 1e-12;

/**
 * Divides a budget among siblings: their floors first, then equal weighted dominant shares up to
 * their demands, then what is left of each resource by weight. A floor counts towards the share, as
 * in the allocator. `total` has the cluster's amounts of the resources that count in shares.
 * Output: for each sibling, an amount of every resource that `budget` names.
 * Source: Ghodsi et al., "Dominant Resource Fairness", section 5.2 (progressive filling).
 */
export function divide(
  budget: Bound,
  siblings: readonly Sibling[],
  total: Resources,
): readonly Bound[] {
  const [only] = siblings.length === 1 ? siblings : [];
  if (only) return [mapBound(budget, (all, name) => Math.min(all, amountOf(only.demand, name)))];
  const names = Object.keys(budget);
  const parts = siblings.map(
    ({ weightMilli, floors, demand }): Part => ({ weightMilli, floors, demand, got: {} }),
  );
  const raise = (name: string, growthOf: (part: Part, from: number) => Growth): void => {
    const growths = parts.map((part) => growthOf(part, amountOf(part.got, name)));
    const level = levelWithin(amountOf(budget, name), growths);
    for (const [at, { got }] of parts.entries()) got[name] = amountAt(level, growths[at] as Growth);
  };
  for (const step of siblings[0]?.floors.keys() ?? [])
    for (const name of names)
      raise(name, ({ floors }, from) => {
        const floor = amountOf(floors[step] ?? {}, name);
        return { from, to: floor, rate: floor };
      });
  fillDominantShares(budget, parts, total);
  for (const name of names)
    raise(name, ({ demand, weightMilli }, from) => ({
      from,
      to: amountOf(demand, name),
      rate: weightMilli,
    }));
  return parts.map(({ got }) =>
    mapBound(budget, (_all, name) => Math.floor(amountOf(got, name) * ROUNDING)),
  );
}

/** Raises all shares together. A part stops when a resource that it needs is used up. */
function fillDominantShares(budget: Bound, parts: readonly Part[], total: Resources): void {
  const names = Object.keys(budget).filter((name) => name in total);
  const speeds = new Map<Part, number>();
  for (const part of parts) {
    const shares = names.map((name) => amountOf(part.demand, name) / amountOf(total, name));
    if (shares.some((share) => share > 0)) speeds.set(part, part.weightMilli / Math.max(...shares));
  }
  const growthOf = (part: Part, name: string): Growth => {
    const to = amountOf(part.demand, name);
    return { from: amountOf(part.got, name), to, rate: to * (speeds.get(part) ?? 0) };
  };
  while (speeds.size > 0) {
    const levels = names.map((name) =>
      levelWithin(
        amountOf(budget, name),
        parts.map((part) => growthOf(part, name)),
      ),
    );
    const level = Math.min(...levels);
    const usedUp = names.filter((_name, at) => levels[at] === level);
    for (const part of speeds.keys()) {
      for (const name of names) part.got[name] = amountAt(level, growthOf(part, name));
      if (usedUp.some((name) => amountOf(part.demand, name) > 0)) speeds.delete(part);
    }
  }
}

const amountAt = (level: number, { from, to, rate }: Growth): number =>
  rate === 0 ? from : Math.max(from, Math.min(to, level * rate));

/** Returns the highest level at which the amounts stay within the budget, which may be infinite. */
function levelWithin(budget: number, growths: readonly Growth[]): number {
  const sumAt = (level: number) =>
    growths.reduce((sum, growth) => sum + amountAt(level, growth), 0);
  if (sumAt(Number.POSITIVE_INFINITY) <= budget) return Number.POSITIVE_INFINITY;
  const bends: number[] = [];
  for (const { from, to, rate } of growths)
    if (rate > 0 && to > from) bends.push(from / rate, to / rate);
  bends.sort((left, right) => left - right);
  let [low, high] = [0, bends.length - 1];
  if (high < 0) return Number.POSITIVE_INFINITY;
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (sumAt(bends[middle] as number) <= budget) low = middle;
    else high = middle;
  }
  // The sum is linear between two bends.
  const [from, to] = [bends[low] as number, bends[high] as number];
  const [left, rise] = [budget - sumAt(from), sumAt(to) - sumAt(from)];
  return left > 0 && rise > 0 ? from + ((to - from) * left) / rise : from;
}

import type { PastShare } from '../../../common/model/usageHistory.ts';

/** One child of a level with a half-life. Amounts are fractions of what the parent divides. */
export interface Sibling {
  readonly weightMilli: number;
  readonly used: number;
  /** True if it has had demand within the last half-life. */
  readonly isActive: boolean;
  readonly demand: number;
  /** Its largest preemptible task or gang, running or waiting. */
  readonly largestTask: number;
  readonly former: Factor | undefined;
}

export interface Factor extends PastShare {
  /** The figures when factors last could fall, and how often they have fallen at this demand. */
  readonly basis: Readonly<Record<'used' | 'demand' | 'falls', number>>;
}

/** Usage history halves a weight at most this often, so that no role starves. */
const MAX_HALVINGS = 4;
const PRECISION = 1000;

const rounded = (value: number): number => Math.round(value * PRECISION) / PRECISION;
const precise = (value: number): number => Number(value.toFixed(6));
const sum = (values: readonly number[]): number => values.reduce((all, value) => all + value, 0);

/**
 * Returns the factor of each sibling: 2^(−used ÷ due), relative to the active sibling that has used
 * least for its weight. An inactive sibling is judged as if it joined, so its factor can exceed 1.
 * Input: `mayEvict` is true if a change of weights could make one sibling reclaim from another.
 * Guarantees: the factors of active siblings then come to rest while the demand is fixed.
 * "Why" in operator/src/sharing/README.md has the argument.
 */
export function decideFactors(siblings: readonly Sibling[], mayEvict: boolean): readonly Factor[] {
  const active = siblings.filter(({ isActive }) => isActive);
  const weights = sum(active.map(({ weightMilli }) => weightMilli));
  const least = Math.min(...active.map(({ used, weightMilli }) => used / weightMilli));
  const dueOf = ({ isActive, weightMilli }: Sibling): number =>
    isActive ? Math.max(rounded(weightMilli / weights), 1 / PRECISION) : 0;
  const isFree = !mayEvict || siblings.some((it) => dueOf(it) !== (it.former?.due ?? 0));
  const falls = isFree ? 0 : nextFall(active);
  return siblings.map((sibling) => {
    const { used, demand, weightMilli, isActive, former } = sibling;
    const all = isActive ? weights : weights + weightMilli;
    const halvings = (perWeight: number): number => Math.min(MAX_HALVINGS, perWeight * all);
    const factor = weights === 0 ? 1 : 2 ** (halvings(least) - halvings(used / weightMilli));
    const kept = falls === undefined && isActive ? former : undefined;
    return {
      used: rounded(used),
      due: dueOf(sibling),
      factor: Math.max(rounded(factor), kept?.factor ?? 0),
      basis: kept?.basis ?? { used: precise(used), demand: precise(demand), falls: falls ?? 0 },
    };
  });
}

/**
 * Returns the number of the fall that is due, if some use has moved by more than one reclaim. Each
 * further fall at the same demand needs twice the distance.
 */
function nextFall(active: readonly Sibling[]): number | undefined {
  const task = largestReclaim(active);
  if (task <= 0) return 0;
  const hasMoved = (figure: 'used' | 'demand', distance: number): boolean =>
    active.some((it) => Math.abs(it[figure] - (it.former?.basis[figure] ?? 0)) > distance + 1e-6);
  const falls = hasMoved('demand', task) ? 0 : (active[0]?.former?.basis.falls ?? 0);
  return hasMoved('used', task * 2 ** falls) ? falls + 1 : undefined;
}

/** Returns the most that one reclaim can give to other siblings: a task, as far as they want it. */
function largestReclaim(siblings: readonly Sibling[]): number {
  const all = sum(siblings.map(({ demand }) => demand));
  return Math.max(
    ...siblings.map(({ largestTask, demand }) => Math.min(largestTask, all - demand)),
  );
}

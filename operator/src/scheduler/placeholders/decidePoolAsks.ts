import type { TaskGroup } from '../../../../common/model/job.ts';
import {
  fallbackMsOf,
  type PoolChoice,
  type PoolChoices,
  possibleIn,
} from '../queue/decidePoolWait.ts';

/** A gang asks one pool for this long, and then the next. Most nodes start sooner. */
export const GANG_TRY_MS = 300_000;

/** So many placeholders ask for a node in any of these pools, the first if possible. */
export interface PoolAsk {
  readonly pools: readonly PoolChoice[];
  readonly count: number;
}

interface AskFacts {
  /** The pools that are open to the tasks, in *steps* of equally good pools. The best step is first. */
  readonly choices: PoolChoices;
  readonly count: number;
  /** Returns how many of the tasks the limits of a pool allow. */
  readonly allowedIn: (pool: PoolChoice) => number;
  /** The oldest task began to wait at `sinceMs`. */
  readonly sinceMs: number;
  readonly nowMs: number;
}

/**
 * Decides in which pools the placeholders of equal tasks ask an autoscaler for nodes. They ask in all
 * open pools, because any one may be sold out. A pool that has brought no node within its
 * `fallbackSeconds` comes last. A gang that must run in one pool asks one pool after the other.
 * Guarantees: no more placeholders name a pool than its limits allow.
 *
 * Example: 10 tasks may use `h100`, where the limit leaves 4, and then `t4`. Four placeholders ask
 * for `h100` or else `t4`, and six for `t4` only.
 */
export function decidePoolAsks({ gang }: TaskGroup, facts: AskFacts): readonly PoolAsk[] {
  const allowed = new Map(facts.choices.flat().map((pool) => [pool, facts.allowedIn(pool)]));
  const allowedIn = (pool: PoolChoice): number => allowed.get(pool) ?? 0;
  const open = facts.choices
    .map((step) => step.filter((pool) => allowedIn(pool) > 0))
    .filter((step) => step.length > 0);
  if (open.length === 0) return [];
  const { steps, fromMs } = afterFallback(open, facts);
  if (!gang?.choosesPool) return dealPools(steps.flat(), facts.count, allowedIn);
  const tries = gangTries(steps, facts.sinceMs);
  const pastTries = Math.floor(Math.max(0, facts.nowMs - fromMs) / GANG_TRY_MS);
  const pools = tries[pastTries % tries.length];
  return pools ? [{ pools, count: Math.min(...pools.map(allowedIn)) }] : [];
}

/** Moves the steps that have had their time to the end. `fromMs` is when the order last changed. */
function afterFallback(steps: PoolChoices, { sinceMs, nowMs }: AskFacts) {
  let expired = 0;
  let fromMs = sinceMs;
  for (const [at, step] of steps.slice(0, -1).entries()) {
    const fallbackMs = fallbackMsOf(step);
    if (nowMs < fromMs + fallbackMs) break;
    // A step without `fallbackSeconds` moves only together with a later step that expires.
    if (fallbackMs > 0) expired = at + 1;
    fromMs += fallbackMs;
  }
  return { steps: [...steps.slice(expired), ...steps.slice(0, expired)], fromMs };
}

/** Deals each pool to as many placeholders as its limits allow. Each gets one before any gets two. */
function dealPools(
  pools: readonly PoolChoice[],
  wanted: number,
  allowedIn: AskFacts['allowedIn'],
): readonly PoolAsk[] {
  if (pools.every((pool) => allowedIn(pool) >= wanted)) return [{ pools, count: wanted }];
  const poolsByPlaceholder: PoolChoice[][] = [];
  let dealt = 0;
  for (const pool of pools)
    for (let left = allowedIn(pool); left > 0; left--) {
      const placeholder = dealt % wanted;
      poolsByPlaceholder[placeholder] ??= [];
      poolsByPlaceholder[placeholder].push(pool);
      dealt += 1;
    }
  const alike = Map.groupBy(poolsByPlaceholder, (list) => list.map(({ name }) => name).join());
  return Array.from(alike.values(), (same) => ({ pools: same[0] ?? [], count: same.length }));
}

/**
 * Returns the pools that a gang asks, one try after the other. An autoscaler would divide the gang
 * among several pools, so each try has one. Pools whose nodes cannot run a member come last. If no
 * node shows that the first pool can (`hasFit`), an extra first try lets the autoscaler choose.
 */
function gangTries(steps: PoolChoices, sinceMs: number): PoolChoices {
  const all = steps.flat();
  const possible = steps.flatMap((step) =>
    possibleIn(step, sinceMs).toSorted((left, right) => Number(right.hasFit) - Number(left.hasFit)),
  );
  const singles = Array.from(new Set([...possible, ...all]), (pool) => [pool]);
  return possible[0]?.hasFit ? singles : [all, ...singles];
}

import type { Ledger } from './ledger.ts';

/** Number of agents whose rows are loaded together. Their rows fit in the first-level cache. */
export const PREFETCH_BATCH = 32;

const WORDS_PER_CACHE_LINE = 16;

/** Receives the sum of the loaded values, so that the compiler keeps the loads. */
const sink = new Float64Array(1);

/**
 * Loads the rows of the next agents of a run into the processor's cache. It changes no decision.
 *
 * A run visits agents in random order, so in a large cluster a visit would wait for one cache miss
 * after another. In a short loop, the processor waits for many misses concurrently.
 */
export function prefetch(ledger: Ledger, order: Int32Array, from: number): void {
  const { agents, buckets, filters, holdings, space } = ledger;
  const { data: blocked, words } = filters.blocked;
  const free = buckets.free.data;
  const end = Math.min(order.length, from + PREFETCH_BATCH);
  let sum = 0;
  for (let at = from; at < end; at++) {
    const first = (order[at] as number) * words;
    const last = first + words - 1;
    if (last >= blocked.length) continue;
    for (let word = first; word < last; word += WORDS_PER_CACHE_LINE)
      sum += blocked[word] as number;
    sum += blocked[last] as number;
  }
  for (let at = from; at < end; at++) {
    const agent = order[at] as number;
    const bucket = agents.firstBucket[agent] as number;
    sum +=
      (free[bucket * space.stride] as number) + (free[(bucket + 1) * space.stride - 1] as number);
    sum += (buckets.next[bucket] as number) + (buckets.owner[bucket] as number);
    sum += (agents.needs[agent] as number) + (agents.holds[agent] as number);
    const holding = Math.max(0, agents.firstHolding[agent] as number);
    sum += (holdings.client[holding] as number) + (holdings.next[holding] as number);
  }
  sink[0] = sum;
}

import { frameworkId } from '../../common/model/ids.ts';
import { median, round } from '../statistics.ts';
import { type BenchCluster, timed } from './cluster.ts';
import { type ExplainCost } from './result.ts';

/**
 * Measures the cost of `whyNot` explanations. Rounds with and without explanations alternate, so
 * that other load on the machine affects both equally.
 *
 * Before every second round, the meter requests explanations for a fraction (1 / `every`) of the
 * frameworks.
 */
export class ExplainMeter {
  readonly #every: number;
  readonly #off: number[] = [];
  readonly #on: number[] = [];
  readonly #asks: number[] = [];
  readonly #sums: number[] = [];

  constructor(every: number) {
    this.#every = every;
  }

  /** Performs one round. `run` executes an allocation run and returns its duration. */
  round(cluster: BenchCluster, frameworks: number, run: () => number): number {
    if (this.#off.length <= this.#on.length) {
      const tookMs = run();
      this.#off.push(tookMs);
      return tookMs;
    }
    let asks = 0;
    const askedMs = timed(() => {
      for (let at = 0; at < frameworks; at += this.#every, asks++)
        cluster.allocator.whyNot(frameworkId(`framework-${at}`));
    });
    const tookMs = run();
    this.#on.push(tookMs);
    this.#asks.push(askedMs / asks);
    this.#sums.push(askedMs + tookMs);
    return tookMs;
  }

  result(): ExplainCost {
    const off = median(this.#off);
    return {
      every: this.#every,
      runRatio: round(median(this.#on) / off),
      withAsksRatio: round(median(this.#sums) / off),
      askMs: round(median(this.#asks)),
    };
  }
}

import { frameworkId } from '../../common/model/ids.ts';
import { type BenchCluster, quantile, timed } from './cluster.ts';
import { type ExplainCost, round } from './result.ts';

/**
 * Measures the cost of `whyNot` explanations. Rounds with and without explanations alternate, so
 * that other load on the machine affects both equally.
 *
 * Before every second round, it requests an explanation for one in `every` frameworks.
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
    const off = quantile(this.#off, 0.5);
    return {
      every: this.#every,
      runRatio: round(quantile(this.#on, 0.5) / off),
      withAsksRatio: round(quantile(this.#sums, 0.5) / off),
      askMs: round(quantile(this.#asks, 0.5)),
    };
  }
}

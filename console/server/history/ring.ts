/**
 * Ring buffer that stores the mean of a few metrics for each time step. A metric without
 * measurements is NaN.
 */
export class Ring {
  readonly #stepMs: number;
  readonly #steps: number;
  readonly #width: number;
  /** Averages as 32-bit floats; seven digits are enough for a chart. */
  readonly #means: Float32Array;
  /** Number of measurements in each mean. */
  readonly #counts: Uint16Array;
  #newest: number | undefined;

  constructor({ stepMs, steps, width }: RingShape) {
    this.#stepMs = stepMs;
    this.#steps = steps;
    this.#width = width;
    this.#means = new Float32Array(steps * width).fill(Number.NaN);
    this.#counts = new Uint16Array(steps * width);
  }

  /**
   * Adds a measurement. Times must not decrease by more than one step. If the clock is set back by
   * more than the buffer's length, the buffer is cleared.
   */
  add(timeMs: number, figures: readonly number[]): void {
    const step = Math.floor(timeMs / this.#stepMs);
    if (this.#newest === undefined || step > this.#newest) this.#clear(this.#newest, step);
    else if (step <= this.#newest - this.#steps) this.#clear(undefined, step);
    for (const [index, figure] of figures.entries()) {
      if (Number.isNaN(figure)) continue;
      const at = (step % this.#steps) * this.#width + index;
      const count = (this.#counts[at] ?? 0) + 1;
      const mean = count === 1 ? 0 : (this.#means[at] ?? 0);
      this.#means[at] = mean + (figure - mean) / count;
      this.#counts[at] = count;
    }
  }

  /**
   * Returns the mean of one metric for each step from `fromMs` to `toMs`. A step without
   * measurements is null.
   */
  read(index: number, fromMs: number, toMs: number): readonly (number | null)[] {
    const values: (number | null)[] = [];
    for (let step = Math.floor(fromMs / this.#stepMs); step * this.#stepMs <= toMs; step += 1)
      values.push(this.#at(step, index));
    return values;
  }

  /**
   * Sums the metric at `index` over the range. Each step is weighted by how many measurements it
   * has for the metric at index `known`.
   */
  sum(index: number, known: number, fromMs: number, toMs: number): number {
    let sum = 0;
    for (let step = Math.floor(fromMs / this.#stepMs); step * this.#stepMs <= toMs; step += 1) {
      const count = this.#counts[(step % this.#steps) * this.#width + known] ?? 0;
      sum += (this.#at(step, index) ?? 0) * count;
    }
    return sum;
  }

  #at(step: number, index: number): number | null {
    const newest = this.#newest;
    if (newest === undefined || step > newest || step <= newest - this.#steps) return null;
    const value = this.#means[(step % this.#steps) * this.#width + index] ?? Number.NaN;
    return Number.isNaN(value) ? null : value;
  }

  /** Empties the steps after `before` up to `now`. */
  #clear(before: number | undefined, now: number): void {
    const first = Math.max(now - this.#steps + 1, (before ?? Number.NEGATIVE_INFINITY) + 1);
    for (let step = first; step <= now; step += 1) {
      const at = (step % this.#steps) * this.#width;
      this.#means.fill(Number.NaN, at, at + this.#width);
      this.#counts.fill(0, at, at + this.#width);
    }
    this.#newest = now;
  }
}

export interface RingShape {
  readonly stepMs: number;
  readonly steps: number;
  /** Number of metrics per step. */
  readonly width: number;
}

import { outputOf } from '../../../../../common/model/processes/runnerLog.ts';
import type { LogLine } from '../../../../wire.ts';

/**
 * Maximum number of buffered lines, which limits browser memory. The page shows how many were
 * dropped.
 */
export const MAX_LINES = 50_000;

interface OrderedLine extends LogLine {
  /** The latest time in its log so far. So the lines of one log never change their order. */
  readonly order: number;
}

/** The newest lines of one or more logs, in the order of time. */
export class LogBuffer {
  readonly #maxLines: number;
  readonly #latest = new Map<string, number>();
  #lines: readonly OrderedLine[] = [];
  #dropped = 0;

  constructor(maxLines: number = MAX_LINES) {
    this.#maxLines = maxLines;
  }

  get lines(): readonly LogLine[] {
    return this.#lines;
  }
  get dropped(): number {
    return this.#dropped;
  }

  /** Counts lines that the server has dropped. */
  skip(lines: number): void {
    this.#dropped += lines;
  }

  /** Merges lines in. `lines` becomes a new array, because a view with equal props is not drawn again. */
  add(lines: readonly LogLine[]): void {
    const added = lines.map((line) => this.#ordered(line));
    const first = added.reduce((least, { order }) => Math.min(least, order), Infinity);
    const from = this.#lines.findLastIndex(({ order }) => order <= first) + 1;
    const merged = [...this.#lines.slice(from), ...added].toSorted((a, b) => a.order - b.order);
    this.#lines = this.#lines.slice(0, from).concat(merged);
    if (this.#lines.length <= this.#maxLines * 1.1) return;
    const extra = this.#lines.length - this.#maxLines;
    this.#lines = this.#lines.slice(extra);
    this.#dropped += extra;
  }

  #ordered(line: LogLine): OrderedLine {
    const order = Math.max(line.time ?? 0, this.#latest.get(line.pod) ?? 0);
    this.#latest.set(line.pod, order);
    return { ...line, order };
  }
}

/** Lines that contain a text, ignoring case. */
export function linesWith(lines: readonly LogLine[], text: string): readonly LogLine[] {
  const wanted = text.trim().toLowerCase();
  return wanted === '' ? lines : lines.filter(({ line }) => line.toLowerCase().includes(wanted));
}

/** Lines of one process or run; all lines if `source` is empty. */
export const linesOf = (lines: readonly LogLine[], source: string): readonly LogLine[] =>
  source === '' ? lines : lines.filter(({ line }) => outputOf(line, source) !== undefined);

import { outputOf } from '../../../../../common/model/processes/runnerLog.ts';
import type { LogLine } from '../../../../wire.ts';

/**
 * Maximum number of buffered lines, which limits browser memory. The page shows how many were
 * dropped.
 */
export const MAX_LINES = 50_000;

/** The newest lines of one or more logs. */
export class LogBuffer {
  readonly #maxLines: number;
  #lines: LogLine[] = [];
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

  /** Appends lines. Old lines are dropped in batches, because each trim copies the array. */
  add(lines: readonly LogLine[]): void {
    for (const line of lines) this.#lines.push(line);
    if (this.#lines.length <= this.#maxLines * 1.1) return;
    const extra = this.#lines.length - this.#maxLines;
    this.#lines = this.#lines.slice(extra);
    this.#dropped += extra;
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

import type { LogLine } from '../../../../wire.ts';

/** Bounds the memory of the browser; the page shows how many lines were dropped. */
export const MAX_LINES = 50_000;

/** The newest lines of one or more logs. */
export class LogBuffer {
  readonly #most: number;
  #lines: LogLine[] = [];
  #dropped = 0;

  constructor(most: number = MAX_LINES) {
    this.#most = most;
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

  /** Drops many lines at once, since each cut copies the rest. */
  add(lines: readonly LogLine[]): void {
    for (const line of lines) this.#lines.push(line);
    if (this.#lines.length <= this.#most * 1.1) return;
    const extra = this.#lines.length - this.#most;
    this.#lines = this.#lines.slice(extra);
    this.#dropped += extra;
  }
}

/** Lines that contain a text, ignoring case. */
export function linesWith(lines: readonly LogLine[], text: string): readonly LogLine[] {
  const wanted = text.trim().toLowerCase();
  return wanted === '' ? lines : lines.filter(({ line }) => line.toLowerCase().includes(wanted));
}

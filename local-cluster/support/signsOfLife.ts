import type { Stats } from 'node:fs';
import { open } from 'node:fs/promises';

/** Maximum number of distinct messages to remember. No successful start logs this many. */
const MAX_TEXTS = 5_000;
const MAX_BYTES = 1_000_000;

/**
 * Detects whether a startup is making progress. Only new messages count, so a retry loop is not
 * progress.
 *
 * A retry loop logs the same lines with different times, counts and IDs, so words with digits are
 * ignored when log lines are compared. Readiness check results are compared differently: small
 * numbers are significant, so "2 of 3 Ready" is new after "1 of 3 Ready".
 */
export class SignsOfLife {
  readonly #seen = new Set<string>();
  readonly #offsets = new Map<string, number>();

  isNewAnswer(text: string): boolean {
    return this.#isNew(text.replaceAll(/\d+:\d+:[\d.]+|\w*\d{5,}\w*/g, '#'));
  }

  isNewLine(line: string): boolean {
    return this.#isNew(line.replaceAll(/[\w.:+-]*\d[\w.:+-]*/g, '#'));
  }

  /** Whether a log has gained previously unseen messages since the last call. */
  async hasNewLines(logPath: string): Promise<boolean> {
    const lines = (await this.#readAppended(logPath)).split('\n');
    return lines.filter((line) => this.isNewLine(line)).length > 0;
  }

  #isNew(text: string): boolean {
    if (text.trim() === '' || this.#seen.has(text) || this.#seen.size >= MAX_TEXTS) return false;
    this.#seen.add(text);
    return true;
  }

  async #readAppended(path: string): Promise<string> {
    const file = await open(path).catch(() => undefined);
    if (file === undefined) return '';
    try {
      const from = this.#offsets.get(path) ?? 0;
      const { size }: Stats = await file.stat();
      const length = Math.min(size - from, MAX_BYTES);
      if (length <= 0) return '';
      const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, from);
      this.#offsets.set(path, from + bytesRead);
      return buffer.toString('utf8', 0, bytesRead);
    } finally {
      await file.close();
    }
  }
}

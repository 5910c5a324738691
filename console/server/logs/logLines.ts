/** Longer lines are truncated. */
const MAX_BYTES = 16 * 1024;
const LINE_FEED = 0x0a;

export interface ReadLine {
  readonly time: number | null;
  readonly line: string;
  /** Bytes that were cut off. */
  readonly cut?: number;
}

/** Splits the log of one Pod into lines with timestamps. Buffers at most one line. */
export class LogLines {
  #parts: Buffer[] = [];
  #held = 0;
  #cut = 0;

  push(chunk: Buffer): readonly ReadLine[] {
    const lines: ReadLine[] = [];
    for (let at = 0; at < chunk.length; ) {
      const end = chunk.indexOf(LINE_FEED, at);
      this.#keep(chunk.subarray(at, end < 0 ? chunk.length : end));
      if (end < 0) break;
      lines.push(this.#take());
      at = end + 1;
    }
    return lines;
  }

  /** Returns the last line, if the log does not end with a newline. */
  end(): readonly ReadLine[] {
    return this.#held === 0 ? [] : [this.#take()];
  }

  #keep(bytes: Buffer): void {
    const kept = bytes.subarray(0, MAX_BYTES - this.#held);
    // Copy the bytes, so that a large chunk is not retained.
    if (kept.length > 0) this.#parts.push(Buffer.from(kept));
    this.#held += kept.length;
    this.#cut += bytes.length - kept.length;
  }

  #take(): ReadLine {
    const text = Buffer.concat(this.#parts).toString('utf8');
    const cut = this.#cut;
    this.#parts = [];
    this.#held = 0;
    this.#cut = 0;
    const [stamp = ''] = /^\d{4}-\d\d-\d\dT[0-9:.]+(?:Z|[+-]\d\d:\d\d) ?/.exec(text) ?? [];
    const time = stamp === '' ? null : Date.parse(stamp.trim());
    return { time, line: text.slice(stamp.length), ...(cut === 0 ? {} : { cut }) };
  }
}

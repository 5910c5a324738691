import { StringDecoder } from 'node:string_decoder';

/**
 * Splits a byte stream into lines as it arrives. Chunks may end anywhere, even inside a character.
 *
 * Guarantees: buffers at most `maxLineChars` characters, and throws on a longer line.
 */
export class LineSplitter {
  readonly #decoder = new StringDecoder('utf8');
  readonly #maxLineChars: number;
  readonly #onLine: (line: string) => void;
  #parts: string[] = [];
  #held = 0;

  constructor(maxLineChars: number, onLine: (line: string) => void) {
    this.#maxLineChars = maxLineChars;
    this.#onLine = onLine;
  }

  push(chunk: Buffer): void {
    const text = this.#decoder.write(chunk);
    let start = 0;
    for (;;) {
      const end = text.indexOf('\n', start);
      if (end < 0) break;
      this.#hold(text.slice(start, end));
      start = end + 1;
      const line = this.#parts.length === 1 ? (this.#parts[0] ?? '') : this.#parts.join('');
      this.#parts = [];
      this.#held = 0;
      if (line.length > 0) this.#onLine(line);
    }
    if (start < text.length) this.#hold(text.slice(start));
  }

  /**
   * Number of buffered characters in the unfinished line. If it is above zero when the stream ends,
   * the stream was cut off.
   */
  get pendingChars(): number {
    return this.#held;
  }

  #hold(part: string): void {
    this.#held += part.length;
    if (this.#held > this.#maxLineChars)
      throw new Error(`a line of the watch is longer than ${this.#maxLineChars} characters`);
    this.#parts.push(part);
  }
}

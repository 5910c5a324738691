/** A longer line is written in parts. */
export const MAX_LINE_BYTES = 64 * 1024;
/** The console shows only the start of a very long line, but a progress bar ends with its error. */
const MAX_REDRAWN_BYTES = 8 * 1024;

/** Breaks a long line after its last carriage return that is followed by text. */
function breakRedrawn(line: string): string | readonly string[] {
  const at = line.length > MAX_REDRAWN_BYTES ? line.trimEnd().lastIndexOf('\r') + 1 : 0;
  return at === 0 ? line : [line.slice(0, at), line.slice(at)];
}

/** Splits output into lines. Texts are in Latin-1, one character per byte, so no byte changes. */
export class LineSplitter {
  readonly #write: (lines: readonly string[]) => void;
  #rest = '';

  constructor(write: (lines: readonly string[]) => void) {
    this.#write = write;
  }

  push(text: string): void {
    const lines = (this.#rest + text).split('\n').flatMap(breakRedrawn);
    let rest = lines.pop() ?? '';
    if (rest.length > MAX_LINE_BYTES) {
      // The last UTF-8 character may be incomplete, so it begins the next part.
      const kept = /[\xc0-\xff][\x80-\xbf]{0,3}$/.exec(rest.slice(-4))?.[0].length ?? 1;
      lines.push(rest.slice(0, -kept));
      rest = rest.slice(-kept);
    }
    this.#rest = rest;
    if (lines.length > 0) this.#write(lines);
  }

  /** Writes a last line that has no line feed. */
  flush(): void {
    if (this.#rest !== '') this.#write([this.#rest]);
    this.#rest = '';
  }
}

/** Measures how late new Pods appear in the console's feed. It follows one Pod at a time. */
export class FeedDelay {
  /** True once a Pod has appeared. The first does not count, because it waits for the snapshot. */
  hasBegun = false;
  #awaited: { readonly name: string; readonly sinceMs: number } | undefined;
  #longestMs = 0;
  /** The end of the text so far, because a name may span two chunks. */
  #tail = '';

  /** Includes the wait that has not ended yet. */
  get longestMs(): number {
    return Math.max(this.#longestMs, this.#awaited ? performance.now() - this.#awaited.sinceMs : 0);
  }

  expect(pod: string): void {
    this.#awaited ??= { name: `${pod}"`, sinceMs: performance.now() };
  }

  read(chunk: Uint8Array): void {
    if (this.#awaited === undefined) return;
    const text = this.#tail + Buffer.from(chunk).toString('latin1');
    this.#tail = text.slice(-this.#awaited.name.length);
    if (!text.includes(this.#awaited.name)) return;
    if (this.hasBegun) this.#longestMs = this.longestMs;
    this.hasBegun = true;
    this.#awaited = undefined;
  }
}

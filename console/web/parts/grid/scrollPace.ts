/** Without a move for so long, scrolling has ended. */
export const RESTS_AFTER_MS = 120;
/** In screens for each frame: from here on no row is seen in more than four frames. */
const LEAP = 0.25;

/** Tells a scroll bar that is dragged through a long list from reading, and from a single jump. */
export class ScrollPace {
  #screens = 0;
  #atMs = Number.NEGATIVE_INFINITY;

  /** Called with each new position, in screens from the top. */
  isFlying(screens: number, nowMs: number): boolean {
    const isLeap = Math.abs(screens - this.#screens) >= LEAP;
    const wasMoving = nowMs - this.#atMs < RESTS_AFTER_MS;
    this.#screens = screens;
    this.#atMs = nowMs;
    return isLeap && wasMoving;
  }
}

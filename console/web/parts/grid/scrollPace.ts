/** Scrolling counts as ended after this long without movement. */
export const RESTS_AFTER_MS = 120;
/**
 * Threshold for fast scrolling, in screens per frame. At this speed no row is visible for more than
 * four frames.
 */
const LEAP = 0.25;

/**
 * Distinguishes dragging the scroll bar through a long list from normal scrolling and from a single
 * jump.
 */
export class ScrollPace {
  #screens = 0;
  #atMs = Number.NEGATIVE_INFINITY;

  /**
   * Whether the user is scrolling fast. Call it with each new scroll position, measured in screens
   * from the top.
   */
  isFlying(screens: number, nowMs: number): boolean {
    const isLeap = Math.abs(screens - this.#screens) >= LEAP;
    const wasMoving = nowMs - this.#atMs < RESTS_AFTER_MS;
    this.#screens = screens;
    this.#atMs = nowMs;
    return isLeap && wasMoving;
  }
}

/** Additional rows above and below the visible ones, so that fast scrolling shows no gap. */
const OVERSCAN = 12;

export interface View {
  /**
   * Position of the top of the screen, relative to the first row. It is negative while the screen
   * starts above that row.
   */
  readonly top: number;
  readonly height: number;
}

/**
 * The range of rows to draw, from `from` up to but not including `to`. All rows have the same
 * height.
 */
export function visibleRows(
  count: number,
  rowHeight: number,
  { top, height }: View,
): { readonly from: number; readonly to: number } {
  const from = Math.floor(top / rowHeight) - OVERSCAN;
  const to = Math.ceil((top + height) / rowHeight) + OVERSCAN;
  return { from: Math.max(0, Math.min(from, count - 1)), to: Math.max(0, Math.min(count, to)) };
}

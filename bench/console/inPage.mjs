// This script runs in each measured page, before the page's own scripts. The benchmark calls it
// with `evaluate('bench.…')`.

const CAPACITY = 'table.capacity tbody tr';
/** Minimum cell size that `layoutMap` produces. Smaller squares are marks inside cells. */
const MIN_CELL_SIZE = 5;

const nextFrame = () => new Promise((resolve) => requestAnimationFrame(resolve));

/**
 * Milliseconds from the page request until the cluster's capacity appeared on screen. Undefined
 * until it appears.
 */
let usefulMs;
const watcher = new MutationObserver(() => {
  if (document.querySelector(CAPACITY) === null) return;
  watcher.disconnect();
  const note = () => {
    usefulMs = performance.now();
  };
  // The browser draws a frame after it runs the frame's callbacks.
  void nextFrame().then(() => setTimeout(note));
});
watcher.observe(document, { childList: true, subtree: true });

/** Scrolls by two thirds of a screen per frame, and returns the milliseconds between frames. */
async function scrollThrough(frames) {
  const main = document.querySelector('main');
  const took = [];
  let before = await nextFrame();
  for (let index = 0; index < frames; index += 1) {
    main.scrollBy(0, 600);
    const now = await nextFrame();
    took.push(now - before);
    before = now;
  }
  return took;
}

/** Number of map cells drawn so far, and how many of them already had the same colour. */
const cells = { drawn: 0, same: 0 };
const colours = new Map();
const fillRect = Object.getOwnPropertyDescriptor(
  CanvasRenderingContext2D.prototype,
  'fillRect',
).value;
CanvasRenderingContext2D.prototype.fillRect = function (x, y, width, height) {
  if (width === height && width >= MIN_CELL_SIZE) {
    const place = `${x} ${y} ${width}`;
    cells.drawn += 1;
    if (colours.get(place) === this.fillStyle) cells.same += 1;
    colours.set(place, this.fillStyle);
  }
  fillRect.call(this, x, y, width, height);
};

/** Number of table rows, including rows that are not rendered. */
const rows = () => Number(document.querySelector('main table')?.ariaRowCount ?? 0);

globalThis.bench = { usefulMs: () => usefulMs, scrollThrough, cells, rows };

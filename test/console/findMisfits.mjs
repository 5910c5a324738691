// This file is JavaScript, because the types of the tests do not include the browser's.

/** Runs in the browser, so it can use nothing outside its own body. */
export function findMisfits(fontPx) {
  /** These shorten a text on purpose, and a click shows all of it. */
  const SHORTENS = '.cut, .found a, table.fixed:not(.whole) tr:not(.whole) > td';
  const SLACK = fontPx / 8;
  const found = new Map();
  const nameOf = ({ localName, classList }) => [localName, ...classList].join('.');

  /** Follows a box outwards, until a container scrolls it into view or it fits the window. */
  function misfitOf(box, parent, isFixed) {
    const isBeyond = ({ left, right }) => box.left < left - SLACK || box.right > right + SLACK;
    const isAboveOrBelow = ({ top, bottom }) =>
      box.top < top - SLACK || box.bottom > bottom + SLACK;
    if (isFixed || parent === null)
      return isBeyond({ left: 0, right: innerWidth }) ||
        (isFixed && isAboveOrBelow({ top: 0, bottom: innerHeight }))
        ? 'sticks out of the window'
        : undefined;
    const { display, overflowX, position } = getComputedStyle(parent);
    const frame = parent.getBoundingClientRect();
    if (parent.matches('.page')) return isBeyond(frame) ? 'sticks out of the page' : undefined;
    if (overflowX === 'auto' || parent.matches(`${SHORTENS}, .log .line`)) return undefined;
    if (display !== 'inline' && (isBeyond(frame) || isAboveOrBelow(frame)))
      return `sticks out of ${nameOf(parent)}`;
    // A positioned element may leave its parent.
    const next = position === 'absolute' ? parent.closest('.page, .graph') : parent.parentElement;
    return misfitOf(box, next, position === 'fixed');
  }

  function misfitOfText(text, element) {
    const range = new Range();
    range.selectNode(text);
    const box = range.getBoundingClientRect();
    const size = Number.parseFloat(getComputedStyle(element).fontSize);
    if (size < fontPx * 0.65) return 'ignores the font size';
    if (box.width < 3 * size && box.height > 4 * size) return 'is squeezed';
    // Spaces at the end of a preformatted line may hang over the edge.
    const hangs = getComputedStyle(element).whiteSpace === 'pre-wrap';
    return misfitOf(hangs ? element.getBoundingClientRect() : box, element, false);
  }

  for (const element of document.body.querySelectorAll(':not(.unseen, .unseen *, textarea *)')) {
    if (!element.checkVisibility({ visibilityProperty: true })) continue;
    const { position, overflowX } = getComputedStyle(element);
    const isBox = overflowX === 'auto' || element.matches('button, input, select, canvas, table');
    const parent = position === 'absolute' ? element.closest('.page') : element.parentElement;
    const misfits = [
      isBox ? misfitOf(element.getBoundingClientRect(), parent, position === 'fixed') : undefined,
      ...[...element.childNodes]
        .filter((node) => node instanceof Text)
        .filter(({ data }) => data.trim() !== '' && element.localName !== 'textarea')
        .map((text) => misfitOfText(text, element)),
    ];
    for (const misfit of misfits)
      if (misfit !== undefined)
        found.set(`${nameOf(element)} ${misfit}`, element.textContent.slice(0, 40));
  }
  return [...found].map(([misfit, text]) => `${misfit}: "${text}"`);
}

/**
 * Returns a function that resolves a style sheet colour for use on a canvas. A canvas does not
 * support `light-dark()`.
 */
export function colourReader(): (name: string) => string {
  const probe = document.createElement('i');
  document.body.append(probe);
  const known = new Map<string, string>();
  queueMicrotask(() => probe.remove());
  return (name) => {
    const former = known.get(name);
    if (former !== undefined) return former;
    probe.style.color = `var(--${name})`;
    const colour = getComputedStyle(probe).color;
    known.set(name, colour);
    return colour;
  };
}

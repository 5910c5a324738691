type Values = readonly (number | null)[];

const at = (value: number): string => String(Math.round(value * 10) / 10);

/**
 * Returns an SVG path of the given size for the area between zero and a line of values. Missing
 * values leave gaps.
 */
export function sparkPath(values: Values, most: number, width: number, height: number): string {
  if (most <= 0 || values.length < 2) return '';
  const step = width / (values.length - 1);
  const pieces: string[] = [];
  let open: string[] = [];
  const end = (): void => {
    if (open.length > 0) pieces.push(`${open.join('')}V${at(height)}Z`);
    open = [];
  };
  for (const [index, value] of values.entries()) {
    if (value === null) {
      end();
      continue;
    }
    const x = at(index * step);
    const y = at(height - (height * Math.min(value, most)) / most);
    open.push(open.length === 0 ? `M${x} ${at(height)}V${y}` : `L${x} ${y}`);
  }
  end();
  return pieces.join('');
}

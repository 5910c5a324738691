type Values = readonly (number | null)[];

/**
 * Splits the history of an allocation by whether its use is known. Charts fill only the measured
 * part, because a filled area without use would look unused. The unmeasured part includes its
 * neighbours, because a line needs two points.
 */
export function splitAllocation(allocated: Values = [], used: Values = []) {
  const isGap = (index: number): boolean =>
    typeof allocated[index] === 'number' && typeof used[index] !== 'number';
  return {
    measured: allocated.map((value, index) => (isGap(index) ? null : value)),
    unmeasured: allocated.map((value, index) =>
      [index - 1, index, index + 1].some(isGap) ? value : null,
    ),
  };
}

/** Returns the earliest of the times that are set. */
export const earliest = (times: readonly (number | undefined)[]): number | undefined =>
  times.reduce((first, ms) => (ms === undefined ? first : Math.min(first ?? ms, ms)), undefined);

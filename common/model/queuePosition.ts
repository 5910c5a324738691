/** Positions up to this one are exact. */
export const MAX_EXACT = 10;

/**
 * Rounds a position behind the tenth up to a power of ten, so that a long queue can advance without
 * changing the status of every job in it.
 */
export const roundedPosition = (position: number): number =>
  position <= MAX_EXACT ? position : 10 ** String(position - 1).length;

/** Describes `status.pending.position`. */
export const positionText = (position: number): string =>
  position <= MAX_EXACT
    ? `the job is number ${position} in the queue of its role`
    : `the job is among the first ${position.toLocaleString('en-US')} in the queue of its role`;

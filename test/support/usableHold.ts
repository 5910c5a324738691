import { type Hold, PURPOSES } from '../../operator/src/capacity/hold.ts';

/** The fields of a preemption's hold whose victims have ended. A test adds the owner and the room. */
export const USABLE_HOLD = {
  purpose: PURPOSES.preemption,
  state: 'usable',
  podSlots: 1,
} as const satisfies Partial<Hold>;

import { randomInt } from 'node:crypto';
import type { Rng } from '../ports/rng.ts';

/** Randomness of the machine, for jitter; reproducible decisions use a seeded generator instead. */
export function createSystemRng(): Rng {
  return {
    next: () => randomInt(2 ** 47) / 2 ** 47,
    int: (bound) => randomInt(bound),
  };
}

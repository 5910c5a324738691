import type { Steps } from './functionSteps.ts';

export const LOAD_NAMES = ['replacement', 'offers', 'backlog', 'promises', 'rest'] as const;
export type LoadName = (typeof LOAD_NAMES)[number];

export interface Scale {
  /** What the steps are divided by, such as `replaced task`. */
  readonly unit: string;
  readonly units: number;
  /** The steps per unit of the cheapest loop over the load's Quotas, holds or waiting tasks. */
  readonly loopSteps: number;
}

export interface Measurement extends Scale {
  readonly load: LoadName;
  /** The steps of all units together. */
  readonly steps: Steps;
  /** How the load has failed to do its work. If there are any, the steps mean nothing. */
  readonly faults: readonly string[];
}

import { join } from 'node:path';
import type { Steps } from '../functionSteps.ts';
import { runCounted } from '../measure.ts';
import type { PartName } from './largeParts.ts';

/** The large run has this many times the entries of the small one. */
export const GROWTH = 4;

export interface PartRun {
  /** The steps from the creation of the large objects to their removal. */
  readonly during: Steps;
  /** The steps of starting another team's Pod afterwards. */
  readonly after: Steps;
  /** The other team's running Pods. It creates one before, one beside and one after the objects. */
  readonly othersRunning: { readonly beside: number; readonly after: number };
}

export interface PartRuns {
  readonly small: PartRun;
  readonly large: PartRun;
}

/** Runs each large part with `size` entries and with `GROWTH` times as many, in a new process. */
export const measureParts = (size: number): Promise<Record<PartName, PartRuns>> =>
  runCounted(join(import.meta.dirname, 'worker.ts'), size);

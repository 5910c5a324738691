import { join } from 'node:path';
import type { Steps } from '../functionSteps.ts';
import { runCounted } from '../measure.ts';

export interface TeamsRun {
  /** The steps of an operator that finds all objects without a status, until it has written those. */
  readonly arrival: Steps;
  /** The steps afterwards, for the same time at each size. */
  readonly rest: Steps;
  /** The steps of a running operator, while the objects are created one after the other. */
  readonly creation: Steps;
  /** The number of objects by kind and by the reason of their Ready condition. */
  readonly reasons: { readonly [kindAndReason: string]: number };
  /** The writes to Roles, Quotas and Reservations during the rest. */
  readonly writesAtRest: number;
}

/** Runs each number of teams in one new process. A team has a Role, a Quota and a Reservation. */
export const measureTeams = (sizes: readonly number[]): Promise<readonly TeamsRun[]> =>
  runCounted(join(import.meta.dirname, 'teamsWorker.ts'), sizes);

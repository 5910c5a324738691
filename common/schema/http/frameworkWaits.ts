import type { StoredWaitCause } from '../../model/causes/storedWaitCause.ts';

type Quantities = { readonly [resource: string]: string };

/** Equal tasks of a REQUEST that have not been launched. */
export interface RequestedTasks {
  readonly tasks: number;
  /** What one task needs, in words. */
  readonly needs: string;
  readonly resources: Quantities;
  readonly revocable: Quantities;
  readonly since: string;
  /** This field and the next two are as in `status.pending` of a job. */
  readonly summary: string;
  readonly causes: readonly StoredWaitCause[];
  readonly heldBack: readonly {
    readonly check: string;
    readonly cause?: string;
    readonly agents: number;
    readonly nearestAgent?: string;
    readonly shortfall?: Quantities;
  }[];
}

/** What `GET /api/why-no-offers` says about the waiting tasks of a framework in one role. */
export interface FrameworkWaits {
  /** The number of requested tasks. `waiting` may explain only the oldest. */
  readonly waitingTasks: number;
  readonly waiting: readonly RequestedTasks[];
  /** Causes that apply to the whole role, and what Mezzo assumes without a REQUEST. */
  readonly notes: readonly string[];
}

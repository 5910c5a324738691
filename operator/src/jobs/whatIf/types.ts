import type { JobKind } from '../../../../common/model/job.ts';
import type { PredictedMoves } from '../../../../common/model/whatIfText.ts';
import type { AdhocJobObject, ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { PendingReport } from '../../placement/decidePendingReport.ts';

/** A hypothetical job: either a new job or a change to an existing job. */
export interface ImaginedJob {
  readonly kind: JobKind;
  readonly job: ServiceJobObject | AdhocJobObject;
  /**
   * Whether the caller may read claims in the job's namespace. Without this check, the answer would
   * reveal which claims exist. Only such a caller is shown why the namespace refuses a Pod.
   */
  readonly mayReadClaims: boolean;
  /**
   * True if the caller lacks permission to list jobs in all namespaces. `why` must then not name
   * other namespaces.
   */
  readonly hidesOtherNamespaces?: boolean;
}

/** What would happen if the job were applied now. */
export interface WhatIf {
  /** Instances that already exist. */
  readonly running: number;
  /** Number of additional instances that the job requests. */
  readonly wanted: number;
  /** Number of additional instances that were evaluated: at most 100, or 500 for a gang. */
  readonly asked: number;
  /** Explains which aspects were not evaluated, and why. */
  readonly unjudged?: string;
  /** The terms of guests, and what the answer assumes. */
  readonly notes?: readonly string[];
  /** Where instances would start now. */
  readonly starts: readonly { readonly agent: string; readonly instances: number }[];
  /**
   * Why the remaining instances would be pending, as the job would report it; absent if all would
   * start.
   */
  readonly why?: string;
  readonly heldBack?: PendingReport['heldBack'];
  readonly moves?: PredictedMoves;
  /** The preemption that would make room for the first pending instance. */
  readonly preempts?: {
    readonly agent: string;
    /** How long the job's role must wait before it may preempt. */
    readonly afterSeconds: number;
    readonly victims: readonly {
      readonly pod: string;
      readonly job: string;
      readonly role: string;
    }[];
    /** Offers to frameworks that would be rescinded. */
    readonly offers: number;
    /** How many of the pending instances would get room, and how many tasks that would stop. */
    readonly inAll: { readonly instances: number; readonly victims: number };
  };
}

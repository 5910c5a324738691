import type { JobKind } from '../../model/job.ts';
import type { AdhocJobObject, ServiceJobObject } from '../../schema/mezzoKinds.ts';
import type { PendingReport } from '../job/decidePendingReport.ts';

/** A job that does not exist yet, or a change of one. */
export interface ImaginedJob {
  readonly kind: JobKind;
  readonly job: ServiceJobObject | AdhocJobObject;
  /** The caller may read claims in its namespace. Without this check, the answer would show which claims exist. */
  readonly mayReadClaims: boolean;
  /** The caller may not list jobs in all namespaces, so `why` must not name other namespaces. */
  readonly hidesOtherNamespaces?: boolean;
}

/** What would happen if the job were applied now. */
export interface WhatIf {
  /** Instances that already exist. */
  readonly running: number;
  /** Additional instances that it asks for. */
  readonly wanted: number;
  /** How many of those were evaluated: at most a hundred. */
  readonly asked: number;
  /** What was not evaluated, and why. */
  readonly unjudged?: string;
  /** Where instances would start now. */
  readonly starts: readonly { readonly agent: string; readonly instances: number }[];
  /** Why the other instances would be pending, as the job would report it; absent: none would. */
  readonly why?: string;
  readonly heldBack?: PendingReport['heldBack'];
  /** What would be preempted for the first pending instance. */
  readonly preempts?: {
    readonly agent: string;
    /** How long its role has to wait before. */
    readonly afterSeconds: number;
    readonly victims: readonly {
      readonly pod: string;
      readonly job: string;
      readonly role: string;
    }[];
    /** Offers to frameworks that would be rescinded. */
    readonly offers: number;
  };
}

import type { PodSetObject } from '../mezzoKinds.ts';

/** Takes `namespace`, and either `kind` and `name` of a job, or `kind=Pod` and a `name` for each Pod. */
export const WHY_PATH = '/api/why';

/** The most names in one question. */
export const MAX_WHY_NAMES = 20;

/** What the status of a job or PodSet would say if the operator wrote it now. */
export interface PresentReport {
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string | undefined;
    readonly uid?: string | undefined;
  };
  /** Only for a PodSet, because it may not be stored yet. */
  readonly spec?: PodSetObject['spec'];
  readonly status: Pick<NonNullable<PodSetObject['status']>, 'conditions' | 'pending'>;
}

/** The answer leaves out a workload that the operator does not know. */
export interface PresentReports {
  readonly reports: readonly PresentReport[];
}

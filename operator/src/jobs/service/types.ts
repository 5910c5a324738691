import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { JobFacts } from '../shared/types.ts';

export type ServiceJobFacts = JobFacts<
  ServiceJobObject['spec'],
  NonNullable<ServiceJobObject['status']>
>;

export type UpdateStatus = NonNullable<ServiceJobFacts['status']['update']>;

/** Something outside the job that an update waits for. */
export interface Stall {
  /** Maximum wait; undefined means no limit. */
  readonly maxWaitSeconds: number | undefined;
  /** The thing that is missing, such as `no capacity`. */
  readonly lack: string;
  readonly detail: string;
}

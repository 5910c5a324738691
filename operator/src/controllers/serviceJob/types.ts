import type { ServiceJobObject } from '../../schema/mezzoKinds.ts';
import type { JobFacts } from '../job/types.ts';

export type ServiceJobFacts = JobFacts<
  ServiceJobObject['spec'],
  NonNullable<ServiceJobObject['status']>
>;

export type UpdateStatus = NonNullable<ServiceJobFacts['status']['update']>;

/** Something outside the job that an update waits for. */
export interface Stall {
  /** Undefined: it waits without a limit. */
  readonly maxWaitSeconds: number | undefined;
  /** What the update lacks, such as `no capacity`. */
  readonly lack: string;
  readonly detail: string;
}

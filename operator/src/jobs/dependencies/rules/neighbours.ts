import type { FindJob } from '../../../../../common/model/dependencies/linkedJob.ts';
import type {
  AdhocJobObject,
  CronJobObject,
  JobObject,
} from '../../../../../common/schema/mezzoKinds.ts';

/** Read access to the jobs of one namespace. */
export interface Neighbours {
  readonly nowMs: number;
  readonly find: FindJob;
  readonly cron: (name: string) => CronJobObject | undefined;
  readonly run: (name: string) => AdhocJobObject | undefined;
  readonly runsOf: (cron: string) => readonly AdhocJobObject[];
  /** True if an AdhocJob of this name, also a deleted one, has a task that has not ended. */
  readonly hasLiveTasks: (name: string) => boolean;
  /** Returns the CronJobs whose `spec.after` has this name. */
  readonly followersOf: (cron: string) => readonly CronJobObject[];
  /** Returns the ServiceJobs and AdhocJobs whose `spec.after` has this name. */
  readonly childrenOf: (name: string) => readonly JobObject[];
  /** Returns the AdhocJobs that have recorded this name among the jobs before a parent. */
  readonly laterSteps: (name: string) => readonly AdhocJobObject[];
  /** Returns the first time after `afterMs` in the CronJob's own schedule. */
  readonly nextTime: (cron: CronJobObject, afterMs: number) => number | undefined;
}

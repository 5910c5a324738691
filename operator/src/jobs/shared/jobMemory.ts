import type { JobFault } from '../../../../common/model/job.ts';
import type { NextTask } from './decideMobility.ts';
import type { expectedChanges } from './expectedChanges.ts';
import type { OpenSlots } from './openSlots.ts';

/** The state that one reconcile of a job leaves for the next. A new leader can do without it. */
export interface JobMemory {
  /** Undefined if the job was deleted. */
  readonly uid: string | undefined;
  /** Set if the last reconcile failed because a permission was missing. */
  forbidden?: JobFault | undefined;
  /** Set while moves are on, and the job could replace a task. */
  next?: NextTask | undefined;
  slots?: OpenSlots | undefined;
  isExpected?: ReturnType<typeof expectedChanges> | undefined;
  /** True if the stored status reports instances that only wait for their turn. */
  isQueued?: boolean;
  /** True if the stored status still shows a pending period that has ended. */
  isWaitOver?: boolean;
  /** The reason of the last plan, if it has had its event although its status is not written. */
  warned?: string | undefined;
}

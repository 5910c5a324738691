/** In `status.cause` of a ServiceJob: the new template cannot start, and the former one runs. */
export const TEMPLATE_REFUSED = 'TemplateRefused';

/** In `status.cause` of an AdhocJob that has ended: its repair waits for an exit handler. */
export const REPAIR_WAITS = 'RepairWaits';

/** Why a job was skipped, as in `status.after.causeCode`. The jobs after it inherit the code. */
export type SkipCode =
  /** A CronJob was suspended. Its user asked for the skip, so it is no failure. */
  | 'Suspended'
  | 'Stopped'
  /** A job gave up on parents that had not ended. */
  | 'WaitedTooLong'
  | 'ParentFailed'
  /** The named parent has failed, and the cause already says that it was deleted afterwards. */
  | `ParentDeleted:${string}`
  | 'Other';

/** The cause of a skip, with its sentence. */
export interface Skip {
  readonly code: SkipCode;
  readonly text: string;
}

import {
  findCause,
  reachedLimit,
  type StoredWaitCauses,
} from '../../../../common/model/causes/storedWaitCause.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import { amountText } from '../../../words/amounts.ts';

interface Figures {
  /** Why the job waits. */
  readonly causes: StoredWaitCauses;
  readonly resource: string;
  /** The sum of the jobs that the user may see. */
  readonly inJobs: number;
  /** What the role consumes now. */
  readonly consumed: number;
}

export interface LimitSum {
  /** With the jobs, these rows add up to `all`. */
  readonly rows: readonly { readonly text: string; readonly amount: number }[];
  readonly all: number;
  /** Set if the summary has another figure than `all`. */
  readonly note?: string;
}

/** Accounts for the difference between the jobs of a role and the consumption that a summary states. */
export function decideLimitSum({ causes, resource, inJobs, consumed }: Figures): LimitSum {
  const quantity = reachedLimit(causes)?.consumed;
  const stated =
    quantity === undefined ? consumed : (parseResources({ [resource]: quantity })[resource] ?? 0);
  const hasPromises = findCause(causes, 'HeldForOthers', 'KeptForRollback') !== undefined;
  const all = hasPromises ? Math.max(stated, consumed) : consumed;
  const rows = [
    {
      text:
        consumed > inJobs
          ? 'Unused reservations, reserved quota, frameworks, and jobs that you may not see'
          : 'Not counted, such as tasks in the reservations of a parent role',
      amount: consumed - inJobs,
    },
    {
      text: 'Reserved for tasks that are about to start, or for a rollback',
      amount: all - consumed,
    },
  ].filter(({ amount }) => amount !== 0);
  const note = `The table is current. The text above is from the scheduler's last attempt, which counted ${amountText(resource, stated)}.`;
  return { rows, all, ...(stated !== all && { note }) };
}

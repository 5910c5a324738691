import { HELD_FOR_OTHERS, KEPT_FOR_ROLLBACK } from '../../../../common/model/sharing.ts';
import { statedConsumption } from '../../../reachedLimit.ts';
import { amountText } from '../../../words/amounts.ts';

interface Figures {
  /** Why the job waits, as the operator wrote it. */
  readonly summary: string;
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
export function decideLimitSum({ summary, resource, inJobs, consumed }: Figures): LimitSum {
  const stated = statedConsumption(summary, resource) ?? consumed;
  const hasPromises = summary.includes(HELD_FOR_OTHERS) || summary.includes(KEPT_FOR_ROLLBACK);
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

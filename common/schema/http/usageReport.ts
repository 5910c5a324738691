import { z } from 'zod';
import type { UsageSums } from '../../model/usageRows.ts';
import { Moment } from './journalQuery.ts';

export const UsageParameters = z.strictObject({
  from: Moment,
  to: Moment,
  /** `charge` is `role` for a caller that needs no unused hours. */
  by: z.enum(['role', 'namespace', 'job', 'pool', 'charge']),
  role: z.string().min(1).max(512).optional(),
  namespace: z.string().min(1).max(63).optional(),
});
export type UsageQuestion = z.infer<typeof UsageParameters>;
export type UsageGrouping = UsageQuestion['by'];

/** The answer. Each row has the fields of its grouping, and only `job` has all of `UsageRow`. */
export interface UsageReport<Row> extends Pick<UsageSums, 'recorded' | 'missing'> {
  readonly rows: readonly Row[];
  /** Set if the caller may not see all that it has asked for. */
  readonly partial?: true;
}

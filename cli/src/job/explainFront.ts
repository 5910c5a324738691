import { findCause, type StoredWaitCauses } from '../../../common/model/causes/storedWaitCause.ts';
import { equalJson } from '../../../common/model/hash.ts';

export interface WaitingJob {
  /** Such as `Job report`. */
  readonly title: string;
  /** Its role, rank, size and placement rules. */
  readonly needs: unknown;
  readonly pending:
    | {
        readonly since?: string | undefined;
        readonly summary: string;
        readonly causes?: StoredWaitCauses;
      }
    | undefined;
}

/**
 * Returns the details for a job whose own reason only refers to the jobs ahead of it. No status
 * names those jobs, so this chooses the oldest one with equal needs. It is empty if there is none.
 */
export async function explainFront(
  job: WaitingJob,
  listOthers: () => Promise<readonly WaitingJob[]>,
): Promise<readonly string[]> {
  if (!isBehind(job)) return [];
  const [oldest] = (await listOthers().catch(() => []))
    .filter((other) => other.pending && !isBehind(other) && equalJson(other.needs, job.needs))
    .sort((left, right) => (left.pending?.since ?? '').localeCompare(right.pending?.since ?? ''));
  return oldest
    ? [`the oldest similar job, ${oldest.title}, waits: ${oldest.pending?.summary}`]
    : [];
}

const isBehind = ({ pending }: WaitingJob): boolean =>
  findCause(pending?.causes, 'BehindBacklog') !== undefined;

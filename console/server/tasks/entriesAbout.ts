import type { FeedRows } from '../../../common/schema/http/feed.ts';
import type { ActivityEntry } from '../../wire.ts';
import { type JournalRequest, readJournalIfThere } from '../activity/readJournal.ts';

export interface TaskAsked {
  readonly namespace: string;
  readonly pod: string;
  readonly row: FeedRows['tasks'] | undefined;
}

/** Most entries about the task itself: its states, and the starts of its container. */
const OWN_ENTRIES = '100';
/** Most entries that are searched for other attempts. */
const ENTRIES = '1000';

/**
 * Journal entries about a task and the other tasks of its job, each newest first; none without a journal. All are of its
 * namespace.
 */
export async function entriesAbout(
  operator: JournalRequest['operator'],
  { namespace, pod, row }: TaskAsked,
): Promise<readonly ActivityEntry[]> {
  const ask = async (more: { readonly [parameter: string]: string }) => {
    const query = new URLSearchParams({ kind: 'task', namespace, ...more });
    return (await readJournalIfThere({ operator, takes: () => true, query }))?.entries ?? [];
  };
  const ofTask = { subject: pod, limit: OWN_ENTRIES };
  // If the Pod was deleted, its entries name the job.
  const job = row === undefined ? (await ask(ofTask))[0]?.job : row.job;
  if (job) {
    // Read separately, as the newest entries of a large job may include none of this task.
    const [own, ofJob] = await Promise.all([ask(ofTask), ask({ job, limit: ENTRIES })]);
    const known = new Set(own.map(({ id }) => id));
    return [...own, ...ofJob.filter(({ id }) => !known.has(id))];
  }
  // The journal names tasks of frameworks by their task ids, not by their Pods.
  return await ask({
    limit: ENTRIES,
    ...(row === undefined ? {} : { since: new Date(row.created).toISOString() }),
  });
}

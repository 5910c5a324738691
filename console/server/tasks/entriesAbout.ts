import { isOwnerKey } from '../../../common/model/ownerKey.ts';
import type { FeedRows } from '../../../common/schema/http/feed.ts';
import type { ActivityEntry } from '../../wire.ts';
import { type JournalRequest, readJournalIfThere } from '../activity/readJournal.ts';

export interface TaskLookup {
  readonly namespace: string;
  readonly pod: string;
  readonly row: FeedRows['tasks'] | undefined;
}

/** Maximum number of entries read about the task itself: its state changes and container starts. */
const OWN_ENTRIES = '100';
/** Maximum number of entries searched for other attempts. */
const ENTRIES = '1000';

/**
 * Returns the journal entries about a task, followed by the entries about the other tasks of its
 * job. Each group is sorted newest first, and all entries are from the task's namespace. Returns an
 * empty list if there is no journal.
 */
export async function entriesAbout(
  operator: JournalRequest['operator'],
  { namespace, pod, row }: TaskLookup,
): Promise<readonly ActivityEntry[]> {
  const ask = async (more: { readonly [parameter: string]: string }) => {
    const query = new URLSearchParams({ kind: 'task', namespace, ...more });
    return (await readJournalIfThere({ operator, takes: () => true, query }))?.entries ?? [];
  };
  const ofTask = { subject: pod, limit: OWN_ENTRIES };
  // If the Pod was deleted, take the job's name from the task's journal entries.
  const job = row === undefined ? (await ask(ofTask))[0]?.job : row.job;
  // A guest has no instance, and so no other attempts.
  if (isOwnerKey(job)) return await ask(ofTask);
  if (job) {
    // Read the task's entries separately, because the newest entries of a large job may all be
    // about other tasks.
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

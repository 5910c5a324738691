import type { ActivityEntry } from '../../wire.ts';
import { activityShown } from '../../words/activity.ts';

/** True for entries that would crowd out the others: task states, usage, and runs that go well. */
export function isRoutine(
  entry: Pick<ActivityEntry, 'kind' | 'status' | 'job' | 'details'>,
): boolean {
  const { kind, job, details } = entry;
  if (kind === 'task' || kind === 'use') return true;
  if (kind === 'cron') return entry.status === 'RunStarted';
  const isOfRun = job.startsWith('AdhocJob/');
  const { mark } = activityShown(entry);
  return isOfRun && details['by'] === undefined && (mark === 'starting' || mark === 'finished');
}

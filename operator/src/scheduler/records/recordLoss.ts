import { memoize } from '../../../../common/model/memo.ts';
import { isoTime, parseTime } from '../../../../common/model/timestamps.ts';
import { ignoring } from '../../../../common/ports/kubeApi.ts';
import { gangOfMember, spareAmong } from '../../placement/gangParts.ts';
import { contestIn, isForFairShare } from '../../sharing/contest.ts';
import { arePeers } from '../../sharing/rank.ts';
import { isLeaving, type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { frameworkKeyOf, type Preempted, type Workloads } from '../workload.ts';
import { type RecordTools, type WorkloadSources, withPreempted } from './preemptionRecords.ts';

export interface Loss {
  readonly task: TaskView;
  /** The key of the workload that gets the room. Default: `record.by`, which is for users to read. */
  readonly preemptor?: string;
  readonly record: Omit<Preempted, 'pod'>;
}

/** The write that is under way for each workload. Concurrent ones would only conflict. */
const writesIn = memoize((_workloads: Workloads) => new Map<string, Promise<unknown>>());

/**
 * Records why victims of one workload are evicted, and which workload or Pod gets their room, in one
 * write. If the evictions are Mezzo's own, call this function before evicting.
 */
export async function recordLoss(
  { workloads }: Pick<RecordTools, 'workloads'>,
  ...losses: readonly Loss[]
): Promise<void> {
  const first = losses[0]?.task;
  if (first === undefined) return;
  const [writes, key] = [writesIn(workloads), first.jobKey ?? frameworkKeyOf(first.pod)];
  while (writes.has(key)) await writes.get(key);
  const write = writeLoss(workloads, key, losses).finally(() => writes.delete(key));
  writes.set(key, Promise.allSettled([write]));
  await write;
}

async function writeLoss(workloads: Workloads, jobKey: string, losses: readonly Loss[]) {
  const workload = workloads.get(jobKey);
  const stored = workload?.records.preempted ?? [];
  const added = losses.filter(
    ({ task, record }) => !stored.some(({ id, pod }) => id === record.id && pod === task.key),
  );
  // Only a higher tier or priority may use the quota that the victim's job keeps for a rollback.
  const reclaimed = added.flatMap(({ task, record, preemptor: key = record.by }) => {
    const preemptor = workloads.get(key);
    const isForPeer = preemptor && workload && arePeers(preemptor, workload);
    return record.rule.startsWith('Reclaim') || isForPeer ? task : [];
  });
  const contest = workload && contestIn(workload.records);
  const withContest = (record: Preempted): Preempted =>
    contest && isForFairShare(record) && parseTime(record.at) < contest.endsMs
      ? { ...record, contestSince: isoTime(contest.sinceMs) }
      : record;
  const preempted = added.reduce(
    (all, { task, record }) => withPreempted(all, withContest({ ...record, pod: task.key })),
    [...stored],
  );
  // Ignore these errors, or a workload with an unwritable status could never be preempted.
  const unwritable = ignoring('invalid', 'forbidden', 'notFound');
  if (added.length > 0) await workload?.saveRecords({ preempted }, reclaimed).catch(unwritable);
}

/** True if the unfinished preemptions take the gang of this victim below its minimum. */
export function stopsGang(
  { world, workloads }: WorkloadSources,
  { pod, jobKey = '', jobUid = '' }: TaskView,
  openVictims: () => ReadonlySet<string | undefined>,
): boolean {
  const gang = workloads.get(jobKey)?.gang;
  if ((gang ?? pod.guest?.gang) === undefined) return false;
  const victims = openVictims();
  const spared = (
    pod.guest ? world.pods.byIndex('podSet', jobKey) : world.pods.byIndex('jobUid', jobUid)
  )
    .filter(({ guest, metadata }) => !guest?.isWaiting && !victims.has(metadata.uid))
    .map(taskViewOf)
    .filter((task) => !task.terminal && !isLeaving(task));
  // A new leader may not know the minimum of guests yet.
  return (
    spared.length === 0 || (gang !== undefined && spareAmong(gangOfMember(gang, pod), spared) < 0)
  );
}

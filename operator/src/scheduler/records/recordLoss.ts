// A *loss* is an entry in the `status.preempted` of a victim's workload. It says which Pod was evicted,
// for whom, and by which rule.

import type { LossCause } from '../../../../common/model/causes/stopCause.ts';
import { memoize } from '../../../../common/model/memo.ts';
import { isoTime, parseTime } from '../../../../common/model/timestamps.ts';
import { ignoring } from '../../../../common/ports/kubeApi.ts';
import { gangOfMember, spareAmong } from '../../placement/gangParts.ts';
import { contestIn, isForFairShare } from '../../sharing/contest.ts';
import { arePeers } from '../../sharing/rank.ts';
import { isLeaving, type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import type { SchedulerTools } from '../schedulerTools.ts';
import { frameworkKeyOf, type Preempted, type Workload, type Workloads } from '../workload.ts';

/** The greatest length of `status.preempted`. */
export const MAX_LOSSES = 10;

export interface Loss {
  readonly task: TaskView;
  /** The key of the workload that gets the room. Default: `record.by`, which is for users to read. */
  readonly preemptor?: string;
  readonly record: Omit<Preempted, 'pod'> & { readonly cause: LossCause };
}

/** The write that is under way for each workload. Concurrent ones would only conflict. */
const writesIn = memoize((_workloads: Workloads) => new Map<string, Promise<unknown>>());

/**
 * Records why victims of one workload are evicted, and which workload or Pod gets their room, in one
 * write. If the evictions are Mezzo's own, call this function before evicting.
 */
export async function recordLoss(
  { workloads }: Pick<SchedulerTools, 'workloads'>,
  ...losses: readonly Loss[]
): Promise<void> {
  const first = losses[0]?.task;
  if (first)
    await afterEarlierWrites(workloads, first, (workload) =>
      writeLoss(workloads, workload, losses),
    );
}

/** Removes the loss that the preemption `id` has recorded for a task that it then did not evict. */
export const withdrawLoss = (workloads: Workloads, task: TaskView, id: string): Promise<void> =>
  afterEarlierWrites(workloads, task, async (workload) => {
    const stored = workload.records.preempted;
    const at = stored.findIndex((loss) => loss.id === id && loss.pod === task.key);
    if (at < 0) return;
    // Losses are numbered without gaps, so the later ones move up.
    const later = stored
      .slice(at + 1)
      .map((loss) => (loss.number ? { ...loss, number: loss.number - 1 } : loss));
    await workload.saveRecords({ preempted: [...stored.slice(0, at), ...later] });
  });

/** Calls `save` with the latest version of the task's workload, once no other loss is being written there. */
async function afterEarlierWrites(
  workloads: Workloads,
  task: TaskView,
  save: (of: Workload) => Promise<void>,
) {
  const writes = writesIn(workloads);
  const key = task.jobKey ?? frameworkKeyOf(task.pod);
  while (writes.has(key)) await writes.get(key);
  const workload = workloads.get(key);
  if (workload === undefined) return;
  const write = save(workload).finally(() => writes.delete(key));
  writes.set(key, Promise.allSettled([write]));
  // Ignore these errors, or a workload with an unwritable status could never be preempted.
  await write.catch(ignoring('invalid', 'forbidden', 'notFound'));
}

async function writeLoss(workloads: Workloads, workload: Workload, losses: readonly Loss[]) {
  const stored = workload.records.preempted;
  const added = losses.filter(
    ({ task, record }) => !stored.some(({ id, pod }) => id === record.id && pod === task.key),
  );
  // A job in an update keeps quota for a rollback, which only a higher tier or priority may use. For
  // any other preemptor, the same write gives up the victim's part of that quota.
  const reclaimed = added.flatMap(({ task, record, preemptor: key = record.by }) => {
    const preemptor = workloads.get(key);
    const isForPeer = preemptor && arePeers(preemptor, workload);
    return record.rule.startsWith('Reclaim') || isForPeer ? task : [];
  });
  // A workload that keeps losing Pods to fair shares and reclaiming them is in a *contest*, which
  // protects it for longer the longer it lasts. Each such loss carries the contest's start forward.
  const contest = contestIn(workload.records);
  const withContest = (record: Preempted): Preempted =>
    contest && isForFairShare(record) && parseTime(record.at) < contest.endsMs
      ? { ...record, contestSince: isoTime(contest.sinceMs) }
      : record;
  const preempted = added.reduce(
    (all, { task, record }) => withPreempted(all, withContest({ ...record, pod: task.key })),
    [...stored],
  );
  if (added.length > 0) await workload.saveRecords({ preempted }, reclaimed);
}

/** Appends a loss with the next number, unless it is already listed. The oldest losses drop out. */
export function withPreempted(records: readonly Preempted[], record: Preempted): Preempted[] {
  if (records.some(({ id, pod }) => id === record.id && pod === record.pod)) return [...records];
  const number = (records.at(-1)?.number ?? records.length) + 1;
  return [...records, { ...record, number }].slice(-MAX_LOSSES);
}

/** True if this victim's gang falls below its minimum without the `openVictims` (Pod uids). */
export function stopsGang(
  { world, workloads }: Pick<SchedulerTools, 'world' | 'workloads'>,
  { pod, jobKey = '', jobUid = '' }: TaskView,
  openVictims: () => ReadonlySet<string | undefined>,
): boolean {
  const gang = workloads.get(jobKey)?.gang;
  if ((gang ?? pod.guest?.gang) === undefined) return false;
  const victims = openVictims();
  const members = pod.guest
    ? world.pods.byIndex('podSet', jobKey)
    : world.pods.byIndex('jobUid', jobUid);
  const spared = members
    .filter(({ guest, metadata }) => !guest?.isWaiting && !victims.has(metadata.uid))
    .map(taskViewOf)
    .filter((task) => !task.terminal && !isLeaving(task));
  if (spared.length === 0) return true;
  // A new leader may not know the minimum of a gang of guests yet.
  return gang !== undefined && spareAmong(gangOfMember(gang, pod), spared) < 0;
}

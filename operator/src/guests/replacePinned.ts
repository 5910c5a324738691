import type { TaskGroup } from '../../../common/model/job.ts';
import { evictability } from '../../../common/schema/guestTier.ts';
import { guestRulesOf } from '../placement/guestRules.ts';
import { explainWaiting } from '../scheduler/answers/explainWaiting.ts';
import { admittedAsOf } from '../tasks/admittedAs.ts';
import { isRepeated } from '../tasks/essential.ts';
import { killTask } from '../tasks/killTask.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import { namespaceSettingsOf } from './guestBook.ts';
import type { GuestDemand } from './guestDemand.ts';
import type { PodSetQueue } from './podSetQueues.ts';
import type { RolloutOptions } from './stuckRollouts.ts';

/**
 * Kubernetes lets nobody change the pin of an admitted Pod, but the Pod has never run, and its
 * replacement gets a gate. So Mezzo evicts a waiting Pod that only its pin keeps from free room.
 */
export async function replacePinned(options: RolloutOptions, { pending }: PodSetQueue) {
  const { world, clock, coming } = options;
  const isReplaceable = ({ pod }: GuestDemand): boolean =>
    admittedAsOf(pod)?.pin !== undefined &&
    !pod.guest.gang &&
    isRepeated(pod) &&
    !coming().some(({ metadata }) => metadata.uid === pod.metadata.uid) &&
    evictability(pod, pod.guest.tier, { ...namespaceSettingsOf(world, pod), hasOwnNode: false })
      .isEvictable;
  const demand = pending.find(isReplaceable);
  if (demand === undefined) return;
  const { pod, task } = demand;
  const placement = { ...guestRulesOf(pod).placement, countsLostPods: true };
  const cluster = { ...options, nowMs: clock.nowMs() };
  const fits = (group: TaskGroup): boolean =>
    explainWaiting(cluster, { group, sinceMs: task.sinceMs, preemptions: [] }).fits;
  if (!fits({ ...task.group, placement }) || fits(task.group)) return;
  const why = 'only its pin keeps it from a node with free capacity, and a new Pod has no pin';
  await killTask(options, taskViewOf(pod), { cause: 'pinned', why, nowMs: cluster.nowMs });
}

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
 * An admission may add a node affinity to a Pod: its *pin*. If the Pod is then not bound, it waits
 * again, but Kubernetes lets nobody change the pin. So Mezzo evicts a waiting Pod that only its pin
 * keeps from free room. The Pod has never run, and its replacement gets a gate. It must not be
 * in the middle of an admission (`coming`), and its controller must be known to create it again.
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
  const withoutPin = { ...guestRulesOf(pod).placement, countsLostPods: true };
  const cluster = { ...options, nowMs: clock.nowMs() };
  const fits = (group: TaskGroup): boolean =>
    explainWaiting(cluster, { group, sinceMs: task.sinceMs, preemptions: [] }).fits;
  const isOnlyPinInWay = fits({ ...task.group, placement: withoutPin }) && !fits(task.group);
  if (!isOnlyPinInWay) return;
  const why = 'only its pin keeps it from a node with free capacity, and a new Pod has no pin';
  await killTask(options, taskViewOf(pod), { cause: 'pinned', why, nowMs: cluster.nowMs });
}

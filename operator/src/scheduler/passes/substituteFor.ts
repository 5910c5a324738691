import type { TaskGroup } from '../../../../common/model/job.ts';
import { NO_RESOURCES } from '../../../../common/model/resources.ts';
import { seenPodOf } from '../../placement/seenPod.ts';
import type { HoldRequest } from '../holds/holdBook.ts';
import type { Workloads } from '../workload.ts';

/**
 * Builds a task group by which a hold can be checked although its instance is not pending yet. That
 * happens during an update or after a change of leader.
 *
 * The group copies the labels and Pod rules of a pending instance of the same workload. If none is
 * pending, the group copies the Pod rules of the replaced task. The rules reveal which tasks cannot
 * share an agent with the instance. Mezzo must not evict victims there for such a task.
 */
export function substituteFor(
  workloads: Workloads,
  { jobKey, role, resources }: Pick<HoldRequest, 'jobKey' | 'role' | 'resources'>,
  victims: HoldRequest['victims'] = [],
): TaskGroup {
  const { uid = '', tier = 'preemptible', priority = 0, pending } = workloads.get(jobKey) ?? {};
  const old = victims.find((task) => task.jobKey === jobKey);
  const rules = old && { placement: seenPodOf(old.pod).placement };
  const template = pending?.[0]?.task.group ?? { jobUid: uid, constraints: [], ...rules };
  return { ...template, jobKey, role, tier, priority, resources, revocable: NO_RESOURCES };
}

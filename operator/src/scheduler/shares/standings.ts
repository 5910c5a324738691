import { isPodSetKey } from '../../../../common/model/guest.ts';
import { hasEnded } from '../../capacity/ledger.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { gangOfMember } from '../../placement/gangParts.ts';
import type { Standing, TaskIndex } from '../../placement/preemption/taskIndex.ts';
import type { World } from '../../runtime/world.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { SchedulerTools } from '../schedulerTools.ts';
import { ownerTermsOf } from '../workload.ts';
import { tierChangesOf } from './tierChanges.ts';

export interface IndexSources extends Pick<SchedulerTools, 'world' | 'clock' | 'workloads'> {
  readonly allocation: Pick<
    AllocationState,
    | 'snapshot'
    | 'offers'
    | 'cluster'
    | 'unspent'
    | 'tasksOn'
    | 'followAgents'
    | 'shareTree'
    | 'lastFigures'
    | 'usageHistory'
    | 'roles'
  >;
  readonly index: TaskIndex;
}

/**
 * Returns a function that gives a running task's *standing*: the role, tier, priority and gang by
 * which it is ranked for eviction. A job's task follows the job's present priority and gang at once,
 * but keeps its role. It follows a new tier only if `TierChanges` grants that, and never into or out
 * of the tier `revocable`.
 */
export function standingsIn({ world, workloads }: IndexSources): (task: TaskView) => Standing {
  const byJob = new Map<string, Standing | undefined>();
  const readJob = (jobKey: string, jobUid: string): Standing | undefined => {
    const workload = workloads.get(jobKey);
    if (workload?.uid !== jobUid) return undefined;
    // A new leader does not know whether a PodSet is a gang until it has read the PodSet's Pods.
    if (workload.isPendingKnown === false && isPodSetKey(jobKey)) return undefined;
    const { role, tier, priority } = workload;
    return { role, tier, priority, ...ownerTermsOf(workload) };
  };
  return (task) => {
    const { pod, key, jobKey, jobUid, role, tier, priority } = task;
    const isOfJob = jobKey !== undefined && jobUid !== undefined;
    if (isOfJob && !byJob.has(jobUid)) byJob.set(jobUid, readJob(jobKey, jobUid));
    const job = jobUid === undefined ? undefined : byJob.get(jobUid);
    if (job === undefined) {
      // The job is unknown, so the Pod's own terms apply. A guest states the size of its gang. That
      // is no minimum here if the guest creates the other members itself (`childResources`).
      const { size, childResources } = pod.guest?.gang ?? {};
      const gang = size && !childResources ? { gang: { minCount: size } } : {};
      return { role, tier, priority, ...gang };
    }
    // Each guest keeps its own role, tier and priority, because the members of a gang may differ.
    if (pod.guest !== undefined)
      return {
        ...job,
        ...(job.gang && { gang: gangOfMember(job.gang, pod) }),
        role,
        tier,
        priority,
        dependants: pod.guest.ownsPods ? dependantsOf(world, key) : 0,
      };
    const mayChangeTier = job.tier !== tier && tier !== 'revocable' && job.tier !== 'revocable';
    const changesTier = mayChangeTier && tierChangesOf({ world, workloads }).grants(task, job.tier);
    const presentTier = changesTier ? job.tier : tier;
    const isLikeJob = job.role === role && job.tier === presentTier;
    return isLikeJob ? job : { ...job, role, tier: presentTier };
  };
}

/** Counts the live Pods owned by one Pod. For example, a Spark driver owns its executors. */
function dependantsOf({ pods }: World, key: string): number {
  const children = pods.byIndex('dependsOn', `Pod/${key}`);
  return children.filter((pod) => !hasEnded(pod) && !pod.metadata.deletionTimestamp).length;
}

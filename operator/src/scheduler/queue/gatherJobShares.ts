import type { PendingTask } from '../../../../common/model/job.ts';
import { sumOf } from '../../../../common/model/resources.ts';
import type { ShareTree } from '../../allocator/shareTree.ts';
import type { PastUse } from '../../capacity/pastUse.ts';
import { roleTableOf } from '../../capacity/roleTable.ts';
import type { JobShares } from '../../placement/jobOrder.ts';
import type { World } from '../../runtime/world.ts';

export interface JobShareSources {
  readonly world: World;
  readonly shareTree: () => ShareTree;
  readonly jobUse: Pick<PastUse['jobs'], 'held' | 'average'>;
}

type Launch = { readonly task: PendingTask };

/**
 * Returns functions that look up how much of the cluster each job uses. Roles with `jobOrder: fair`
 * sort their jobs by this use. The use includes the job's tasks in `launching`, whose Pods are not
 * in the cache yet.
 */
export function gatherJobShares(
  { world, shareTree, jobUse }: JobShareSources,
  launching: ReadonlyMap<string, Launch>,
): JobShares {
  const { roleOf } = roleTableOf(world.roles.list(), world.quotas.list());
  let byJob: ReadonlyMap<string, readonly Launch[]> | undefined;
  return {
    total: shareTree().total,
    isFair: (role) => roleOf.get(role)?.spec.jobOrder === 'fair',
    heldBy(jobUid) {
      byJob ??= Map.groupBy(launching.values(), ({ task }) => task.group.jobUid);
      const coming = byJob.get(jobUid) ?? [];
      const amounts = coming.flatMap(({ task: { group } }) => [group.resources, group.revocable]);
      return sumOf([jobUse.held(jobUid), ...amounts]);
    },
    averageOf: (jobUid) => jobUse.average(jobUid),
  };
}

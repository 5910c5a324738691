import { equalJson } from '../../../../common/model/hash.ts';
import type { JobFault, PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { fits, max } from '../../../../common/model/resources.ts';
import { shortList } from '../../capacity/rolePermissions.ts';
import type { JobPolicy } from '../../jobs/shared/decideJobFault.ts';
import { inOneGroup } from '../../scheduler/passes/gangs.ts';
import type { Demand } from '../../scheduler/workload.ts';

/** What the pools of a cluster allow the members of one gang. */
export interface GangPools {
  /** Applies `withGangPools`. */
  readonly confine: (group: TaskGroup) => TaskGroup;
  readonly possibleFor: (group: TaskGroup) => readonly string[];
  /** True if the limits of the pool leave room for one more task. */
  readonly hasQuota: (group: TaskGroup, pool: string) => boolean;
}

interface Facts {
  readonly policy: Pick<JobPolicy, 'gangRoom'>;
  readonly pools?: GangPools | undefined;
}

/**
 * Gives all members the placement rules of the largest, because the places of a gang are planned as
 * one group. kube-scheduler moves a member whose own rules or volumes need another node.
 */
export function withSameRules<Member extends Demand>(
  members: readonly Member[],
  facts: Facts,
): readonly Member[] {
  const groups = [...new Set(members.map(({ task }) => task.group))];
  if (groups.length < (facts.pools ? 1 : 2)) return members;
  const most = groups.map(({ resources }) => resources).reduce(max);
  const largest = (groups.find(({ resources }) => fits(most, resources)) ?? groups[0]) as TaskGroup;
  const isShared = members.every(
    ({ task }) => task.isExpected || equalJson(task.group.constraints, largest.constraints),
  );
  const constraints = largest.constraints.filter(({ isPoolList }) => isShared || isPoolList);
  const { placement, gang } = inOnePool(
    { ...largest, constraints, resources: most },
    groups,
    facts,
  );
  const rules = { constraints, ...(placement && { placement }), ...(gang && { gang }) };
  const same = new Map(groups.map((group) => [group, { ...group, ...rules }]));
  return members.map((member) => ({
    ...member,
    task: {
      ...member.task,
      group: same.get(member.task.group) as TaskGroup,
      ownGroup: member.task.group,
    },
  }));
}

/**
 * A member that will run in another pool, such as a launcher without GPUs, still takes a place among
 * the planned ones. Such a gang may span pools if no single pool could hold all these places.
 */
function inOnePool(
  planned: TaskGroup,
  groups: readonly TaskGroup[],
  { pools, policy }: Facts,
): TaskGroup {
  if (pools === undefined) return planned;
  const confined = pools.confine(planned);
  if (groups.length < 2 || (policy.gangRoom(confined) ?? 0) >= (planned.gang?.minCount ?? 0))
    return confined;
  const wanted = pools.possibleFor(planned);
  const canFollow = (own: readonly string[]) => wanted.every((pool) => own.includes(pool));
  return groups.every((group) => canFollow(pools.possibleFor(group))) ? confined : planned;
}

/** Reports a member that needs other pools than the planned ones, whose limits leave it no room. */
export function memberWithoutQuota(
  members: readonly Demand[],
  { pools }: Facts,
): JobFault | undefined {
  const kinds = new Map(members.map(({ task }) => [task.ownGroup ?? task.group, task]));
  if (pools === undefined || kinds.size < 2) return undefined;
  const planned = pools.possibleFor((inOneGroup([...kinds.values()])[0] as PendingTask).group);
  for (const [group, { podName }] of kinds) {
    const own = pools.possibleFor(group);
    if (
      own.length > 0 &&
      own.every((pool) => !planned.includes(pool) && !pools.hasQuota(group, pool))
    )
      return {
        reason: 'Pending',
        message: `its gang waits for member ${podName}, which would take role \`${group.role}\` or a role above it past a limit in pool ${shortList(own)}; stop other work there, or raise the Quota`,
      };
  }
  return undefined;
}

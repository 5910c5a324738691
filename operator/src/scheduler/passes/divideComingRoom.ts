import type { PendingTask } from '../../../../common/model/job.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import { add, resourcesOf } from '../../../../common/model/resources.ts';
import type { ShareTree } from '../../allocator/shareTree.ts';
import { byUrgency } from '../../placement/jobOrder.ts';
import { decidePreemption } from '../../placement/preemption/decidePreemption.ts';
import { RoleOrder } from '../../placement/roleOrder.ts';
import type { UserShares } from '../../placement/userShares.ts';
import { compareRanks, preemptsByTier } from '../../sharing/rank.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { Contender } from './decideSearchOrder.ts';
import type { GatheredState } from './gatherPreemption.ts';
import type { PlannedTask } from './plan.ts';
import type { PlanTools } from './planTools.ts';

/** Bounds one call. Any room that is left is assigned later, when each group searches for itself. */
const MAX_VISITS = 50_000;

/**
 * Divides the room of terminating tasks among production roles by their shares in its pool. The
 * allocator cannot do this, because production tasks get holds on the room before it is free.
 * Output: the plans, which are already entered in the forecast. The caller must create a hold for
 * each plan that waits for tasks to end.
 */
export function divideComingRoom(
  state: GatheredState,
  rivals: readonly (readonly PendingTask[])[],
  { allocation, scheduler }: PlanTools,
): readonly PlannedTask[] {
  const { forecast } = state;
  const users = scheduler.userShares();
  const byPool = Map.groupBy(
    forecast.leaving(),
    ({ agent }) => poolOf(forecast.agents.get(agent)).name,
  );
  // Each list has the tasks of one of `productionRivals`, the next task last for `pop`.
  const waiting = rivals.map((tasks) => tasks.toReversed());
  const maxVisits = forecast.visits + MAX_VISITS;
  return forecast.pools.flatMap(({ name: pool }) => {
    const leaving = byPool.get(pool);
    if (leaving === undefined) return [];
    const shares = allocation.shareTree(pool);
    return divideIn(state, waiting, { pool, leaving, shares, users, maxVisits });
  });
}

/**
 * Returns the waiting production groups that compete for the room of terminating tasks. The list is
 * empty unless at least two roles compete.
 *
 * Gangs do not compete. Nor does a workload that has a partial hold or accumulates room
 * (`hasOwnRoom`). In both cases the whole role is left out. Otherwise the role's other groups would
 * overtake that gang or workload.
 */
export function productionRivals(
  contenders: readonly Contender[],
  hasOwnRoom: ReadonlySet<string>,
): readonly Contender[] {
  const production = contenders.filter(
    ({ tasks, stopsNothing }) => preemptsByTier(tasks[0].group) && !stopsNothing,
  );
  const roles = [...Map.groupBy(production, ({ tasks }) => tasks[0].group.role).values()].filter(
    (inRole) =>
      inRole.every(({ tasks: [{ group }] }) => !group.gang && !hasOwnRoom.has(group.jobKey)),
  );
  return roles.length > 1 ? roles.flat() : [];
}

interface PoolRoom {
  readonly pool: string;
  readonly leaving: readonly TaskView[];
  readonly shares: ShareTree;
  readonly users: UserShares;
  readonly maxVisits: number;
}

/**
 * Divides the room of one pool. In each round, the next task of the role with the lowest share gets
 * a plan without victims. Removes the tasks that get a plan from `waiting`.
 */
function divideIn(
  state: GatheredState,
  waiting: readonly PendingTask[][],
  { pool, leaving, shares, users, maxVisits }: PoolRoom,
): readonly PlannedTask[] {
  const { forecast, accumulated } = state;
  const inPool = () =>
    [...forecast.agents.values()]
      .filter((agent) => poolOf(agent).name === pool)
      .map(({ id }) => id);
  const wanted = {
    tasks: 1,
    stopsNothing: true,
    ...(forecast.pools.length > 1 && { agents: new Set(inPool()) }),
  };
  // Order the roles by what they will hold once the leaving tasks have ended.
  const order = new RoleOrder(shares, resourcesOf(leaving));
  for (const { role, resources, revocable } of leaving)
    order.credit(role, add(resources, revocable));
  const queues = new Set(waiting.filter(({ length }) => length > 0));
  const nextOf = (queue: readonly PendingTask[]) => queue.at(-1) as PendingTask;
  const inOrder = (left: PendingTask, right: PendingTask): number =>
    order.compare(left.group.role, right.group.role) ||
    compareRanks(forecast.rankOf(right.group), forecast.rankOf(left.group)) ||
    users.compare(left.group, right.group) ||
    byUrgency(left, right);
  const planned: PlannedTask[] = [];
  // The room that large tasks and gangs are accumulating counts as occupied meanwhile.
  accumulated.beside(accumulated.accumulations, () => {
    while (queues.size > 0 && forecast.visits < maxVisits) {
      const queue = [...queues].reduce((first, other) =>
        inOrder(nextOf(other), nextOf(first)) < 0 ? other : first,
      );
      forecast.visits += queues.size;
      const task = nextOf(queue);
      const [plan] = decidePreemption(state, task.group, wanted).plans;
      if (plan === undefined) {
        queues.delete(queue);
        continue;
      }
      queue.pop();
      if (queue.length === 0) queues.delete(queue);
      order.charge(task.group.role, task.group.resources);
      users.charge(task.group);
      planned.push({ task, plan });
    }
  });
  return planned;
}

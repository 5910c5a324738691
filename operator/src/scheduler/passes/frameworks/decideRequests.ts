/**
 * Mezzo does not evict a framework's production tasks to meet another role's guarantee. It can only
 * ask the framework to stop them. `decideRequests` chooses those tasks.
 */

import { JOBS_FRAMEWORK } from '../../../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../../../common/model/job.ts';
import { poolOf } from '../../../../../common/model/pools.ts';
import { fits, resourcesOf } from '../../../../../common/model/resources.ts';
import { isWithin, pathAndAncestors } from '../../../../../common/model/rolePaths.ts';
import type { InverseRequest } from '../../../allocator/inverseOfferBook.ts';
import { rolesIn } from '../../../allocator/poolRoles.ts';
import { sharingAt } from '../../../allocator/sharingAt.ts';
import type { AllocatorAgent } from '../../../allocator/types.ts';
import { obstacleOn } from '../../../placement/preemption/agentObstacle.ts';
import type { Forecast } from '../../../placement/preemption/forecast.ts';
import { guaranteesOf } from '../../../sharing/shareBook.ts';
import type { ShareBooks } from '../../../sharing/shareBooks.ts';
import { boundAfter, countCovered } from '../../../sharing/taskClasses.ts';
import type { TaskView } from '../../../tasks/taskView.ts';

/** Returns the roles with their guarantees, and the use of one role: in the cluster, and in a pool. */
const accountsOf = (books: ShareBooks, path: string, pool: string) => [
  { roles: books.roles, held: books.heldBy(path) },
  { roles: rolesIn(books.roles, pool), held: books.in(pool).heldBy(path) },
];

/** Returns the group's role and its ancestors, if their unused guarantee covers one more of its tasks. */
export const guarantorsOf = (
  books: ShareBooks,
  group: TaskGroup,
  pool: string,
): readonly string[] =>
  pathAndAncestors(group.role).filter((path) =>
    accountsOf(books, path, pool).some(({ roles, held }) => {
      const guarantee = books.in(pool).guaranteeFor(group, roles, path);
      return countCovered(group.resources, boundAfter(guarantee, held)) > 0;
    }),
  );

const MAX_AGENTS_EXAMINED = 64;

/**
 * Returns the inverse offers for one waiting task. An inverse offer is Mesos's request to give
 * resources back. Here it asks a framework to stop production tasks on one agent, so that the
 * waiting task fits. Mezzo does not evict these tasks, so the framework may refuse.
 *
 * A guarantee must cover the waiting task. The task must also have waited for the sum of the
 * sharing settings `afterMs` and `minRunMs`, because reclaim may make room within that time.
 * Guarantees: the forecast is unchanged afterwards.
 */
export function decideRequests(
  forecast: Forecast,
  task: PendingTask,
  nowMs: number,
): readonly InverseRequest[] {
  const { shares: books } = forecast;
  if (books === undefined) return [];
  for (const pool of books.poolsOf(task.group)) {
    const requests = requestsIn(forecast, task, { books, pool, nowMs });
    if (requests.length > 0) return requests;
  }
  return [];
}

/** Returns the requests for the first agent of the pool on which they would free enough room. */
function requestsIn(
  forecast: Forecast,
  { group, sinceMs }: PendingTask,
  { books, pool, nowMs }: { books: ShareBooks; pool: string; nowMs: number },
): readonly InverseRequest[] {
  const guarantors = guarantorsOf(books, group, pool);
  /** Returns the time from which tasks of this role may be asked to stop, or infinity if never. */
  const askedFromMs = ({ role }: Pick<TaskView, 'role'>): number => {
    const commonAncestor = pathAndAncestors(role).find((path) => isWithin(group.role, path));
    const { reclaim, afterMs, minRunMs } = sharingAt(books.roles, commonAncestor);
    // A guarantee gives no claim against the roles below it.
    const isOwed = reclaim !== 'Never' && guarantors.some((path) => !isWithin(role, path));
    return isOwed ? sinceMs + afterMs + minRunMs : Number.POSITIVE_INFINITY;
  };
  const mayBeAsked = (task: TaskView): boolean =>
    task.framework !== JOBS_FRAMEWORK && task.tier === 'production' && askedFromMs(task) <= nowMs;
  /** True if the role and its parents keep their guarantees. The task is already removed. */
  const keepsGuarantees = ({ role }: TaskView): boolean =>
    pathAndAncestors(role).every(
      (path) =>
        isWithin(group.role, path) ||
        accountsOf(books, path, pool).every(({ roles, held }) =>
          fits(guaranteesOf(roles, path), held),
        ),
    );
  const { index, agents } = forecast;
  // The index groups equal tasks into kinds, which gives a cheap test to skip most agents.
  const kinds = index
    .kinds()
    .filter(({ chargedTier, rank }) => chargedTier === 'production' && askedFromMs(rank) <= nowMs);
  const mayHaveAskedTasks = index.agentsWith(kinds, agents.size);
  let examined = 0;
  for (const agent of forecast.agentsFor(group)) {
    if (poolOf(agent).name !== pool) continue;
    if (!mayHaveAskedTasks(agent.id) || !forecast.tasksOn(agent.id).some(mayBeAsked)) continue;
    examined += 1;
    if (examined > MAX_AGENTS_EXAMINED) break;
    const tasks = blockingTasks(forecast, group, agent, { mayBeAsked, keepsGuarantees });
    if (tasks === undefined) continue;
    return Array.from(
      Map.groupBy(tasks, (task) => task.framework),
      ([framework, own]) => ({
        framework,
        agent: agent.id,
        resources: resourcesOf(own),
        unavailability: {
          startMs: Math.max(...own.map(askedFromMs)),
          durationMs: Number.POSITIVE_INFINITY,
        },
      }),
    );
  }
  return [];
}

/**
 * Returns the tasks that must end so that one task of `group` fits on the agent. Only tasks that
 * pass both `rules` may end. Returns undefined if that does not free enough room.
 */
function blockingTasks(
  forecast: Forecast,
  group: TaskGroup,
  agent: AllocatorAgent,
  rules: Record<'mayBeAsked' | 'keepsGuarantees', (task: TaskView) => boolean>,
): readonly TaskView[] | undefined {
  const gone: TaskView[] = [];
  const hasRoom = () => obstacleOn(forecast, group, agent) === undefined;
  for (const task of forecast.tasksOn(agent.id).filter(rules.mayBeAsked)) {
    if (hasRoom()) break;
    forecast.toggle(task); // Removes the task, until the matching `undo`.
    if (rules.keepsGuarantees(task)) gone.push(task);
    else forecast.undo();
  }
  const isEnough = hasRoom();
  for (const _task of gone) forecast.undo();
  return isEnough ? gone : undefined;
}

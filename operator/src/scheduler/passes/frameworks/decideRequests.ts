import { JOBS_FRAMEWORK } from '../../../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../../../common/model/job.ts';
import { fits, sumOf } from '../../../../../common/model/resources.ts';
import { isWithin, pathAndAncestors } from '../../../../../common/model/rolePaths.ts';
import type { InverseRequest } from '../../../allocator/inverseOfferBook.ts';
import { sharingAt } from '../../../allocator/sharingAt.ts';
import type { AllocatorAgent } from '../../../allocator/types.ts';
import { guaranteedRoles } from '../../../allocator/unmetGuarantees.ts';
import type { Forecast } from '../../../placement/preemption/forecast.ts';
import { obstacleOn } from '../../../placement/preemption/obstacle.ts';
import type { ShareBook } from '../../../sharing/shareBook.ts';
import { boundAfter, countCovered } from '../../../sharing/taskClasses.ts';
import type { TaskView } from '../../../tasks/taskView.ts';

const guaranteesOf = ({ roles }: ShareBook, path: string) =>
  guaranteedRoles(roles).specs.get(path)?.guarantees ?? {};

/**
 * Checks the task group's role and the ancestors of that role. Returns those with enough unused
 * guarantee for one more task of the group.
 */
export const guarantorsOf = (book: ShareBook, { role, resources }: TaskGroup): readonly string[] =>
  pathAndAncestors(role).filter(
    (path) => countCovered(resources, boundAfter(guaranteesOf(book, path), book.heldBy(path))) > 0,
  );

/** Maximum number of agents that are examined for one waiting task. */
const MAX_AGENTS = 64;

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
  { group, sinceMs }: PendingTask,
  nowMs: number,
): readonly InverseRequest[] {
  const { shares: book } = forecast;
  if (book === undefined) return [];
  const guarantors = guarantorsOf(book, group);
  const askedFromMs = ({ role }: Pick<TaskView, 'role'>): number => {
    const parent = pathAndAncestors(role).find((path) => isWithin(group.role, path));
    const { reclaim, afterMs, minRunMs } = sharingAt(book.roles, parent);
    const isOwed = reclaim !== 'Never' && guarantors.some((path) => !isWithin(role, path));
    return isOwed ? sinceMs + afterMs + minRunMs : Number.POSITIVE_INFINITY;
  };
  const isAsked = (task: TaskView): boolean =>
    task.framework !== JOBS_FRAMEWORK && task.tier === 'production' && askedFromMs(task) <= nowMs;
  const keepsGuarantees = ({ role }: TaskView): boolean =>
    pathAndAncestors(role).every(
      (path) => isWithin(group.role, path) || fits(guaranteesOf(book, path), book.heldBy(path)),
    );
  const { index, agents } = forecast;
  const kinds = index
    .kinds()
    .filter(({ chargedTier, rank }) => chargedTier === 'production' && askedFromMs(rank) <= nowMs);
  const hasKind = index.agentsWith(kinds, agents.size);
  let examined = 0;
  for (const agent of forecast.agentsFor(group)) {
    if (!hasKind(agent.id) || !forecast.tasksOn(agent.id).some(isAsked)) continue;
    if (++examined > MAX_AGENTS) break;
    const tasks = blockingTasks(forecast, group, agent, { isAsked, keepsGuarantees });
    if (tasks === undefined) continue;
    return Array.from(
      Map.groupBy(tasks, (task) => task.framework),
      ([framework, own]) => ({
        framework,
        agent: agent.id,
        resources: sumOf(own.map(({ resources }) => resources)),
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
  rules: Record<'isAsked' | 'keepsGuarantees', (task: TaskView) => boolean>,
): readonly TaskView[] | undefined {
  const gone: TaskView[] = [];
  const hasRoom = () => obstacleOn(forecast, group, agent) === undefined;
  for (const task of forecast.tasksOn(agent.id).filter(rules.isAsked)) {
    if (hasRoom()) break;
    forecast.toggle(task);
    if (rules.keepsGuarantees(task)) gone.push(task);
    else forecast.undo();
  }
  const isEnough = hasRoom();
  for (const _task of gone) forecast.undo();
  return isEnough ? gone : undefined;
}

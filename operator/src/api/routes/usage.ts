import { Router } from 'express';
import { formatResources } from '../../../../common/schema/quantity.ts';
import type { RouteContext } from '../context.ts';
import { methodNotAllowed, sendError } from '../errors.ts';
import { podAccess, podKeyOf } from '../feed/rowAccess.ts';
import { type Caller, seenRows } from '../feed/seenRows.ts';
import { answeredElsewhere, createGuard } from './guard.ts';

const PATH = '/api/usage';
/** Maximum tasks per request. No console page shows more rows than this. */
const MAX_TASKS = 200;

/**
 * Serves the current usage of one Pod (by uid) or several tasks (by name). The caller must be
 * allowed to see them. `GET /api/tasks` returns the usage of all tasks, but a console page needs
 * only the rows on screen.
 */
export function usageRoutes(context: RouteContext): Router {
  const router = Router({ strict: true, caseSensitive: true });
  if (context.usage === undefined) return router;
  const guard = createGuard(context);
  router.get(PATH, async (request, response) => {
    // Only the leader gets the reports of node agents.
    if (answeredElsewhere(context.leadership(), request, response)) return;
    const principal = await guard(request, response);
    if (principal === undefined) return;
    const { pod, task } = request.query;
    const tasks = [task ?? []].flat().map(String);
    if (tasks.length > MAX_TASKS)
      return sendError(
        response,
        400,
        `At most ${MAX_TASKS} tasks are allowed per request, but got ${tasks.length}`,
      );
    const uid = typeof pod === 'string' ? pod : '';
    if (tasks.length === 0 && uid === '')
      return sendError(response, 400, 'pod must be the uid of a Pod');
    const caller = { principal, response };
    const reply = await (tasks.length === 0
      ? podUsage(context, caller, uid)
      : taskUsage(context, caller, tasks));
    if (reply !== undefined) response.json(reply);
  });
  router.all(PATH, methodNotAllowed('GET', 'HEAD'));
  return router;
}

/** The reply includes the namespace, which the console needs to check its user's permission. */
async function podUsage(
  context: RouteContext,
  caller: Caller,
  uid: string,
): Promise<object | undefined> {
  const { views, usage } = context;
  const pod = views.podScope({ uid });
  const accessOf = () => podAccess(pod, views.frameworkAccesses());
  const found = await seenRows(context, caller, { rows: [uid], accessOf });
  const used = found?.seen.length === 1 ? usage?.usedBy(uid) : undefined;
  if (used === undefined) return found?.note;
  return { used: formatResources(used), namespace: pod?.namespace };
}

/** Tasks that are not measured are left out. */
async function taskUsage(
  context: RouteContext,
  caller: Caller,
  tasks: readonly string[],
): Promise<object | undefined> {
  const { views } = context;
  const frameworks = views.frameworkAccesses();
  const accessOf = (task: string) => podAccess(views.podScope(podKeyOf(task)), frameworks);
  const found = await seenRows(context, caller, { rows: tasks, accessOf });
  if (found === undefined) return undefined;
  const used = found.seen.flatMap((task) => {
    const usage = views.usageOf(podKeyOf(task));
    return usage === undefined ? [] : [[task, formatResources(usage)] as const];
  });
  return { tasks: Object.fromEntries(used), ...found.note };
}

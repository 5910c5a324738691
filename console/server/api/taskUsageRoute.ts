import { markPartial } from '../../../common/http/markPartial.ts';
import type { TaskUsage } from '../../wire.ts';
import { Refused, sendJson } from '../http/reply.ts';
import { OBJECT_NAME as NAME } from '../kube/cluster.ts';
import type { ApiContext, Handler } from './context.ts';

const MAX_TASKS = 200;
const TASK = new RegExp(`^${NAME}/${NAME}$`);

/**
 * Serves the usage of the tasks on a page with a single operator call. Tasks that the user may not
 * see are omitted.
 */
export const taskUsageHandler =
  ({ operator, visibilities, feed }: ApiContext): Handler =>
  async ({ session, query, request, response }) => {
    const asked = query.getAll('task');
    if (asked.length === 0 || asked.length > MAX_TASKS)
      throw new Refused(400, `choose 1 to ${MAX_TASKS} tasks, not ${asked.length}`);
    const visibility = await visibilities.of(session);
    const tasks = asked.filter((task) => {
      const row = TASK.test(task) ? feed.tables.tasks.get(task) : undefined;
      return row !== undefined && visibility.sees('tasks', row);
    });
    if (tasks.length < asked.length && visibility.missing.tasks !== undefined)
      markPartial(response);
    if (tasks.length === 0) return sendJson(request, response, {});
    const wanted = new URLSearchParams(tasks.map((task): [string, string] => ['task', task]));
    const path = `/api/usage?${wanted.toString()}`;
    const read = JSON.parse(await operator.text(path)) as { readonly tasks?: TaskUsage };
    return sendJson(request, response, read.tasks ?? {});
  };

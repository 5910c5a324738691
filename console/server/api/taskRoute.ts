import { logUrlOf } from '../../../common/model/logUrl.ts';
import type { ActivityEntry } from '../../wire.ts';
import { SharedReads } from '../activity/sharedReads.ts';
import { Refused, sendJson } from '../http/reply.ts';
import { entriesAbout } from '../tasks/entriesAbout.ts';
import { loggedTask } from '../tasks/loggedTask.ts';
import { decideTaskDetails } from '../tasks/taskDetails.ts';
import type { ApiContext, Handler } from './context.ts';

const MAX_READ = 8;

/** One task, with the previous tasks of its instance. */
export function taskHandler(context: ApiContext): Handler {
  const { visibilities, feed, clock } = context;
  const reads = new SharedReads<readonly ActivityEntry[]>(clock, MAX_READ);
  return async ({ session, request, response }) => {
    const visibility = await visibilities.of(session);
    const { namespace, pod } = request.params as {
      readonly namespace: string;
      readonly pod: string;
    };
    const task = `${namespace}/${pod}`;
    const known = feed.tables.tasks.get(task);
    const row = known !== undefined && visibility.sees('tasks', known) ? known : undefined;
    const maySee = await visibilities.seesEntry(session, { kind: 'task', namespace, job: '' });
    const ask = () => entriesAbout(context.operator, { namespace, pod, row });
    // If the Pod was deleted, only the journal has the task.
    const read = () => (row === undefined ? reads.read(task, ask) : reads.readSoon(task, ask));
    const [entries, health] = await Promise.all([maySee ? read() : undefined, context.health()]);
    const details = decideTaskDetails({
      task,
      row,
      siblings:
        row?.job === undefined || row.instance === undefined
          ? []
          : [...feed.tables.tasks.values()].filter(
              (other) => other.job === row.job && other.instance === row.instance,
            ),
      entries: entries ?? [],
    });
    if (details === undefined)
      throw new Refused(404, `there is no task ${task}, or you may not list Pods in ${namespace}`);
    const logUrl = logUrlOf(health?.logUrl, loggedTask(task, details, clock.nowMs()));
    await sendJson(request, response, { ...details, logUrl });
  };
}

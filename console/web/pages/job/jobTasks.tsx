import { parseJobKey } from '../../../../common/model/keys.ts';
import type { OwnTasks } from '../../data/ownTasks.ts';
import type { TaskRow } from '../../data/taskList.ts';
import { Empty, Loading } from '../../parts/states.tsx';
import type { Part } from '../../parts/tabs.tsx';
import { hrefOf } from '../../route/route.ts';
import { MAX_LOGS } from '../task/log/mostLogs.ts';
import { INSTANCE_COLUMNS, usualTaskOrder } from '../tasks/taskColumns.tsx';
import { TaskGrid } from '../tasks/taskGrid.tsx';
import { type Failure, Failures } from './failures.tsx';

/** Link to a task page that shows the logs of several tasks, failing ones first. */
function logsHref(tasks: Iterable<TaskRow>): string {
  const { value } = usualTaskOrder;
  const [first, ...others] = [...tasks]
    .toSorted((left, right) => value(left) - value(right))
    .slice(0, MAX_LOGS)
    .map(({ task }) => task);
  return hrefOf(`tasks/${first ?? ''}`, { with: others.join(',') });
}

export const LogsLink = ({ tasks }: Pick<OwnTasks, 'tasks'>) =>
  tasks === undefined || tasks.size === 0 ? null : (
    <a data-key="log" href={logsHref(tasks.values())}>
      {tasks.size === 1 ? 'Log' : tasks.size > MAX_LOGS ? `Logs of ${MAX_LOGS} tasks` : 'All logs'}
    </a>
  );

function Tasks({ job, own }: { readonly job: string; readonly own: OwnTasks }) {
  const { tasks, revision } = own;
  if (tasks === undefined) return <Loading what="Loading tasks" />;
  if (tasks.size === 0)
    return (
      <Empty title="No task runs">
        Ended tasks are in the{' '}
        <a class="link" href={hrefOf(`jobs/${job}`, { tab: 'timeline' })}>
          timeline
        </a>
        .
      </Empty>
    );
  return <TaskGrid rows={tasks} revision={revision} columns={INSTANCE_COLUMNS} />;
}

/** The first tab of a job: its tasks and recent failures. */
export const tasksPart = (
  job: string,
  own: OwnTasks,
  failures: readonly Failure[] | undefined,
): Part => ({
  name: 'tasks',
  title: 'Tasks',
  show: () => (
    <>
      <Tasks job={job} own={own} />
      <Failures of={failures} namespace={parseJobKey(job).namespace} />
    </>
  ),
});

import { parseJobKey } from '../../../../common/model/keys.ts';
import { isOwnerKey } from '../../../../common/model/ownerKey.ts';
import type { OwnTasks } from '../../data/ownTasks.ts';
import type { TaskRow } from '../../data/taskList.ts';
import { Empty, Loading } from '../../parts/states.tsx';
import type { Part } from '../../parts/tabs.tsx';
import { drawnText } from '../../parts/text/drawnText.tsx';
import { messageText } from '../../parts/text/messageText.tsx';
import { Clock } from '../../parts/time.tsx';
import { hrefOf } from '../../route/route.ts';
import { MAX_LOGS } from '../task/log/mostLogs.ts';
import { GUEST_COLUMNS, INSTANCE_COLUMNS, usualTaskOrder } from '../tasks/taskColumns.tsx';
import { TaskGrid } from '../tasks/taskGrid.tsx';

/**
 * Returns a link to a task page that shows the logs of several tasks. Failing tasks are chosen
 * first.
 */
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
  if (tasks.size === 0 && isOwnerKey(job)) return <Empty title="No Pod runs" />;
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
  return (
    <TaskGrid
      rows={tasks}
      revision={revision}
      columns={isOwnerKey(job) ? GUEST_COLUMNS : INSTANCE_COLUMNS}
    />
  );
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

export interface Failure {
  readonly pod: string;
  readonly agent: string;
  readonly at: string;
  readonly message: string;
  readonly lastWords?: string | undefined;
}

/** Recently failed tasks, whose Pods may be deleted already. */
const Failures = (props: {
  readonly of: readonly Failure[] | undefined;
  readonly namespace: string;
}) =>
  props.of === undefined || props.of.length === 0 ? null : (
    <div class="failures">
      <h2>Recent failures</h2>
      {props.of.map(({ pod, agent, at, message, lastWords }) => (
        <details key={`${pod} ${at}`}>
          <summary>
            <Clock at={Date.parse(at)} /> <span class="mono">{pod}</span> on {agent}:{' '}
            {messageText(message)}
          </summary>
          <pre class="words">{drawnText(lastWords ?? 'It wrote no output.')}</pre>
          <a class="link" href={hrefOf(`tasks/${props.namespace}/${pod}`)}>
            Log and other attempts
          </a>
        </details>
      ))}
    </div>
  );

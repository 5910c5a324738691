import { amountText, partText } from '../../../words/amounts.ts';
import { jobName } from '../../../words/jobKey.ts';
import { withRuleTexts } from '../../../words/reasons.ts';
import { taskRank, taskShown } from '../../../words/states.ts';
import type { TaskRow } from '../../data/taskList.ts';
import { useTaskUsage } from '../../data/taskUsage.ts';
import type { Column } from '../../parts/grid/grid.tsx';
import { State } from '../../parts/mark.tsx';
import { RowLink } from '../../parts/rowLink.tsx';
import { messageText } from '../../parts/text/messageText.tsx';
import { Age } from '../../parts/time.tsx';
import { hrefOf } from '../../route/route.ts';

/** Estimates when a task entered its current state, from the timestamps in its row. */
export const sinceOf = ({ ended, started, created }: TaskRow): number =>
  ended ?? started ?? created;

/** Tasks with problems first, then the newest. */
export const usualTaskOrder = {
  value: (task: TaskRow): number => taskRank(task.state) * 1e14 - sinceOf(task),
};

const STATE: Column<TaskRow> = {
  name: 'state',
  title: 'State',
  width: 130,
  narrow: 110,
  sort: ({ state }) => taskRank(state),
  cell: ({ state }) => <State {...taskShown(state)} />,
};
const SINCE: Column<TaskRow> = {
  name: 'since',
  title: 'Since',
  width: 80,
  narrow: 60,
  sort: sinceOf,
  down: true,
  // A row does not say when a stop began.
  cell: (task) => (taskShown(task.state).mark === 'stopping' ? '–' : <Age at={sinceOf(task)} />),
};
const AGENT: Column<TaskRow> = {
  name: 'agent',
  title: 'Node',
  width: 150,
  from: 600,
  sort: ({ agent }) => agent,
  cell: ({ agent }) => (
    <a class="mono" href={hrefOf(`agents/${agent}`)}>
      {agent}
    </a>
  ),
};
/** Column with a task's usage and allocation, sorted by allocation. */
const amount = (resource: string, title: string, width: number): Column<TaskRow> => ({
  name: resource,
  title,
  width,
  right: true,
  from: 1100,
  down: true,
  sort: (task) => heldOf(task, resource),
  cell: (task) => <UsedCell task={task} resource={resource} />,
});
const MESSAGE: Column<TaskRow> = {
  name: 'message',
  title: 'Message',
  cell: ({ message }) => (
    <span class="muted reason" title={withRuleTexts(message)}>
      {messageText(message)}
    </span>
  ),
};

/** Columns of the table on a job's page, which lists the job's instances by number. */
export const INSTANCE_COLUMNS: readonly Column<TaskRow>[] = [
  {
    name: 'instance',
    title: 'Instance',
    width: 80,
    narrow: 64,
    sort: ({ instance }) => instance,
    cell: ({ instance, task }) => (
      <RowLink mono href={hrefOf(`tasks/${task}`)}>
        {instance}
      </RowLink>
    ),
  },
  STATE,
  SINCE,
  AGENT,
  amount('cpus', 'CPU used', 96),
  amount('mem', 'Memory used', 124),
  MESSAGE,
];

/** Columns for tasks of many jobs. */
export const TASK_COLUMNS: readonly Column<TaskRow>[] = [
  {
    name: 'task',
    title: 'Task',
    width: 260,
    narrow: 240,
    sort: ({ task }) => task,
    cell: ({ task }) => (
      <RowLink mono href={hrefOf(`tasks/${task}`)}>
        {task.slice(task.indexOf('/') + 1)}
      </RowLink>
    ),
  },
  STATE,
  { ...SINCE, from: 600 },
  {
    name: 'job',
    title: 'Job',
    width: 190,
    from: 1500,
    sort: ({ job }) => job,
    cell: ({ job }) =>
      job === undefined ? '' : <a href={hrefOf(`jobs/${job}`)}>{jobName(job)}</a>,
  },
  { ...AGENT, from: 1100 },
  { ...amount('cpus', 'CPU used', 96), from: 1280 },
  { ...amount('mem', 'Memory used', 124), from: 1280 },
  { ...MESSAGE, from: 600 },
];

/** Columns for the guests of one owner, which have names instead of numbers. */
export const GUEST_COLUMNS = TASK_COLUMNS.filter(({ name }) => name !== 'job');

interface CellProps {
  readonly task: TaskRow;
  readonly resource: string;
}

const heldOf = ({ resources, revocable }: TaskRow, resource: string): number =>
  (resources[resource] ?? 0) + (revocable[resource] ?? 0);

function Running({ task, resource }: CellProps) {
  const used = useTaskUsage(task.task);
  const held = heldOf(task, resource);
  return used === undefined ? (
    <span title="not measured">– of {amountText(resource, held)}</span>
  ) : (
    <>{partText(resource, used[resource] ?? 0, held)}</>
  );
}

/** Shows `0.41 of 2` while the task runs, and `– of 2` otherwise. */
const UsedCell = ({ task, resource }: CellProps) =>
  task.started !== undefined && task.ended === undefined && heldOf(task, resource) > 0 ? (
    <Running task={task} resource={resource} />
  ) : (
    <span class="muted">– of {amountText(resource, heldOf(task, resource))}</span>
  );

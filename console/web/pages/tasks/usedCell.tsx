import { amountText, partText } from '../../../words/amounts.ts';
import type { TaskRow } from '../../data/taskList.ts';
import { useTaskUsage } from '../../data/taskUsage.ts';

interface CellProps {
  readonly task: TaskRow;
  readonly resource: string;
}

export const heldOf = ({ resources, revocable }: TaskRow, resource: string): number =>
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
export const UsedCell = ({ task, resource }: CellProps) =>
  task.started !== undefined && task.ended === undefined && heldOf(task, resource) > 0 ? (
    <Running task={task} resource={resource} />
  ) : (
    <span class="muted">– of {amountText(resource, heldOf(task, resource))}</span>
  );

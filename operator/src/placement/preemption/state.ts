import type { TaskGroup } from '../../../../common/model/job.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { Budgets } from './budgets.ts';
import type { Forecast } from './forecast.ts';
import type { VictimOrder } from './victimOrder.ts';

/** The state that all decisions of one preemption pass share and update. */
export interface PreemptionState {
  readonly forecast: Forecast;
  readonly order: VictimOrder;
  readonly budgets: Budgets;
  /**
   * Maps a task's key to the successor for which an update plans to preempt the task. Only that job,
   * or a task that could preempt the successor, may choose the task as a victim.
   */
  readonly plannedVictims?: ReadonlyMap<string, TaskGroup>;
}

/** Records in the state that a task will end (1), or that it will stay after all (-1). */
export function expectEnd(
  { forecast, order, budgets }: PreemptionState,
  task: TaskView,
  by: 1 | -1 = 1,
): void {
  if (forecast.isGone(task) === (by === 1)) return;
  forecast.toggle(task);
  order.noteLoss(task, by);
  const limit = budgets.limitOf(task.pod);
  if (limit !== undefined) limit.left = Math.max(0, limit.left - by);
}

import type { TaskView } from '../../tasks/taskView.ts';
import type { Budgets } from './budgets.ts';
import type { Forecast } from './forecast.ts';
import type { VictimOrder } from './victimOrder.ts';

/** The state that all decisions of one preemption pass share and update. */
export interface PreemptionState {
  readonly forecast: Forecast;
  readonly order: VictimOrder;
  readonly budgets: Budgets;
}

/** Records that a task will end (`by` = 1), or that it will keep running after all (`by` = -1). */
export function expectEnd(
  { forecast, order, budgets }: PreemptionState,
  task: TaskView,
  by: 1 | -1 = 1,
): void {
  const willEnd = by === 1;
  if (forecast.isGone(task) === willEnd) return;
  forecast.toggle(task);
  order.noteLoss(task, by);
  const limit = budgets.limitOf(task.pod);
  if (limit !== undefined) limit.left = Math.max(0, limit.left - by);
}

import type { TaskView } from '../../tasks/taskView.ts';
import { isOpen } from '../records/preemptionRecords.ts';
import { successorIn, type Workload } from '../workload.ts';
import { commitPlan } from './commitPlan.ts';
import type { Pass } from './pass.ts';
import type { PlanTools } from './planTools.ts';
import { proposeVictims, searchForUpdate } from './proposeVictims.ts';

/** True if an update asks for preemptions, and none of them has begun. */
export const asksToPreempt = ({ scheduler, clock }: PlanTools, workload: Workload): boolean =>
  !workload.records.preemptions.some((open) => isOpen(open) && successorIn(workload, open)) &&
  (scheduler.rejectionOf(workload.key)?.retryAtMs ?? 0) <= clock.nowMs();

/** Stores a preemption for each successor of an update's next batch. */
export async function preemptForUpdate(
  tools: PlanTools,
  pass: Pass,
  workload: Workload,
): Promise<void> {
  const tasks = new Map(workload.successors?.map(({ old, task }) => [old, task]));
  const [first] = tasks.values();
  if (first === undefined) return;
  const taskOf = (old: TaskView) => tasks.get(old) ?? first;
  const groupOf = (old: TaskView) => taskOf(old).group;
  const question = { ...first, groupOf, candidates: [...tasks.keys()], count: tasks.size };
  const search = searchForUpdate(tools, question);
  const { plans } = proposeVictims(tools, question, search);
  const planned = Array.from(plans, ([old, plan]) => ({ task: taskOf(old), plan, old }));
  const { stored } = await commitPlan(tools, pass, { planned, state: search.state });
  if (stored.length === 0) workload.requestReport();
  else if (search.displace)
    await pass.call(search.displace(stored.map(({ plan }) => plan.agent.id)));
}

import type { TaskView } from '../../tasks/taskView.ts';
import { isOpen } from '../records/preemptionRecords.ts';
import { successorIn, type Workload } from '../workload.ts';
import { askServer, type PlanTools, record } from './applyPlans.ts';
import { proposeVictims, searchForUpdate } from './proposeVictims.ts';

/** True if an update asks for preemptions, and none of them has begun. */
export const asksToPreempt = ({ scheduler, clock }: PlanTools, workload: Workload): boolean =>
  !workload.records.preemptions.some((open) => isOpen(open) && successorIn(workload, open)) &&
  (scheduler.rejectionOf(workload.key)?.retryAtMs ?? 0) <= clock.nowMs();

/**
 * Stores a preemption for each successor of an update's next batch. A successor that needs only tasks
 * that end anyway gets a record too, because nothing else would hold its room.
 */
export async function preemptForUpdate(tools: PlanTools, workload: Workload): Promise<void> {
  const tasks = new Map(workload.successors?.map(({ old, task }) => [old, task]));
  const [first] = tasks.values();
  if (first === undefined) return;
  const groupOf = (old: TaskView) => (tasks.get(old) ?? first).group;
  const question = { ...first, groupOf, candidates: [...tasks.keys()], count: tasks.size };
  const search = searchForUpdate(tools, question);
  const { plans } = proposeVictims(tools, question, search);
  const planned = Array.from(plans, ([old, plan]) => ({ task: tasks.get(old) ?? first, plan }));
  await tools.holds.decided.during(planned, async () => {
    const { agreed } = await askServer(tools, workload.key, planned);
    const current = tools.workloads.get(workload.key);
    if (current === undefined || agreed.length === 0) return workload.requestReport();
    await record(tools, current, { planned: agreed }, search.state.forecast);
    tools.rescind(agreed.flatMap(({ plan }) => plan.rescind));
    await search.displace?.(agreed.map(({ plan }) => plan.agent.id));
  });
}

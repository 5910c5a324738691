import type { PendingTask } from '../../../../common/model/job.ts';
import { fits, sumOf } from '../../../../common/model/resources.ts';
import type { PreemptionPlan } from '../../placement/preemption/decidePreemption.ts';
import type { Forecast } from '../../placement/preemption/forecast.ts';
import type { PreemptionSources } from './gatherPreemption.ts';

/**
 * Returns a test of whether tasks that start from now on have taken room that the plans need.
 * Tasks that fit beside the plans do not count, or a wide gang would never start on a busy cluster.
 * Assumes: the forecast contains the planned tasks.
 */
export function watchRoom(
  { allocation, index }: Pick<PreemptionSources, 'allocation' | 'index'>,
  planned: readonly { readonly task: PendingTask; readonly plan: PreemptionPlan }[],
  forecast: Forecast,
): () => boolean {
  const groups = new Map(planned.map(({ task, plan }) => [plan.agent, task.group]));
  const rooms = Array.from(groups, ([agent, group]) => ({
    agent: agent.id,
    known: new Set(index.stockOn(agent.id).tasks.map(({ key }) => key)),
    spare: forecast.hostFor(agent, group).resources,
  }));
  return () => {
    // `tasksOn` answers from the last snapshot, which may lack the latest launches.
    allocation.snapshot();
    return rooms.some(({ agent, known, spare }) => {
      const started = allocation.tasksOn(agent).filter(({ key }) => !known.has(key));
      return !fits(sumOf(started.map(({ resources }) => resources)), spare);
    });
  };
}

import type { PendingTask } from '../../../../common/model/job.ts';
import { fits, sumOf } from '../../../../common/model/resources.ts';
import { groupPlacement } from '../../placement/groupPlacement.ts';
import { PlacementRules } from '../../placement/podRules/placementRules.ts';
import type { PreemptionPlan } from '../../placement/preemption/decidePreemption.ts';
import type { Forecast } from '../../placement/preemption/forecast.ts';
import { seenPodOf } from '../../placement/seenPod.ts';
import type { PreemptionSources } from './gatherPreemption.ts';

/**
 * Returns a test of whether tasks that start from now on have taken what the plans need on their
 * agents: resources, a Pod slot, a host port, or a place under the rules about other Pods.
 * Tasks that fit beside the plans do not count, or a wide gang would never start on a busy cluster.
 * Assumes: the forecast contains the planned tasks.
 */
export function watchRoom(
  { allocation, index }: Pick<PreemptionSources, 'allocation' | 'index'>,
  planned: readonly { readonly task: PendingTask; readonly plan: PreemptionPlan }[],
  forecast: Forecast,
): () => boolean {
  const byAgent = Map.groupBy(planned, ({ plan }) => plan.agent);
  const rooms = Array.from(byAgent, ([agent, members]) => {
    const groups = [...new Set(members.map(({ task }) => task.group))];
    return {
      agent: agent.id,
      known: new Set(index.stockOn(agent.id).tasks.map(({ key }) => key)),
      needs: groups.map((group) => ({
        group,
        spare: forecast.hostFor(agent, group).resources,
        slots: forecast.contextOf(group).podsLeft(agent),
      })),
    };
  });
  return () => {
    // `tasksOn` answers from the last snapshot, which may lack the latest launches.
    allocation.snapshot();
    return rooms.some(({ agent, known, needs }) => {
      const started = allocation.tasksOn(agent).filter(({ key }) => !known.has(key));
      if (started.length === 0) return false;
      const taken = sumOf(started.map(({ resources }) => resources));
      return needs.some(({ group, spare, slots }) => {
        if (!fits(taken, spare) || started.length > slots) return true;
        const rules = new PlacementRules(groupPlacement(group), allocation.cluster());
        return started.some(({ pod }) => rules.conflictsWith(seenPodOf(pod)));
      });
    });
  };
}

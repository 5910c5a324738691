import type { TaskGroup } from '../../../../common/model/job.ts';
import { entryOf, memoize } from '../../../../common/model/memo.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { AllocatorAgent, AllocatorSnapshot } from '../../allocator/types.ts';
import type { GatheredSnapshot } from '../../capacity/snapshot.ts';
import { quotaLedgerAt } from '../../placement/clusterFigures.ts';
import {
  gatherSimulation,
  type SimulationSources,
} from '../../placement/gather/gatherSimulation.ts';
import { CachedCluster } from '../../placement/gather/seenCluster.ts';
import type { Simulation } from '../../placement/simulation.ts';
import type { World } from '../../runtime/world.ts';
import { topOf } from '../../sharing/decideEntitlements.ts';
import { taskViewOf } from '../../tasks/taskView.ts';

export interface ClusterSources {
  readonly world: World;
  readonly snapshot: () => GatheredSnapshot;
  /** Returns the Pods that are being created and are not in the cache yet. */
  readonly coming: () => readonly Pod[];
  readonly nowMs: number;
}

/** Models `snapshot`, the current one or an edited copy, to try out where the group's tasks fit. */
export function simulate(
  { world, snapshot: current, coming, nowMs }: ClusterSources,
  { role, jobUid }: TaskGroup,
  snapshot: AllocatorSnapshot,
  only: Pick<SimulationSources, 'agents' | 'podSlots' | 'holder' | 'gone'> = {},
): Simulation {
  const gathered = current();
  return gatherSimulation({
    world,
    snapshot,
    ...only,
    kept: quotaLedgerAt(snapshot === gathered.snapshot ? gathered : { ...gathered, snapshot }),
    role,
    tasks: world.pods.byIndex('jobUid', jobUid).map(taskViewOf),
    nowMs,
    cluster: new CachedCluster(world, coming),
  });
}

/** Models all agents. As the `holder`, the group's workload may use the room held for it. */
export const simulateAll = (sources: ClusterSources, group: TaskGroup): Simulation =>
  simulate(sources, group, sources.snapshot().snapshot, { holder: group.jobKey });

/** Models only the agents that matter for a task's quota: those with reservations in its top-level role. */
export function simulateQuota(sources: ClusterSources, group: TaskGroup): Simulation {
  const { snapshot } = sources.snapshot();
  const agents = reservingAmong(snapshot.agents).get(topOf(group.role)) ?? [];
  return simulate(sources, group, snapshot, { holder: group.jobKey, agents });
}

const reservingAmong = memoize((agents: readonly AllocatorAgent[]) => {
  const byRole = new Map<string, AllocatorAgent[]>();
  for (const agent of agents.filter((each) => each.reservations.length > 0 || each.withheld)) {
    const all = agent.reservations.concat(agent.withheld ?? []);
    for (const top of new Set(all.map(({ role }) => topOf(role))))
      entryOf(byRole, top, () => []).push(agent);
  }
  return byRole;
});

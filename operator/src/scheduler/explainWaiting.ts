import type { TaskGroup } from '../../../common/model/job.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { AllocatorSnapshot } from '../allocator/types.ts';
import { roleTableOf } from '../capacity/roleTable.ts';
import { allocationsOn, type GatheredSnapshot } from '../capacity/snapshot.ts';
import { keptAt, kindsOf, type TaskKind } from '../placement/clusterFigures.ts';
import { decidePendingReport, type PendingReport } from '../placement/decidePendingReport.ts';
import { gatherSimulation } from '../placement/gather/gatherSimulation.ts';
import { CachedCluster } from '../placement/gather/seenCluster.ts';
import { ruleFor } from '../placement/preemption/rules.ts';
import type { Simulation } from '../placement/simulation.ts';
import type { World } from '../runtime/world.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import { whyNotPreempting } from './mayPreempt.ts';
import type { PreemptionController } from './preemption/preemptionController.ts';
import { roomBeingMade } from './roomBeingMade.ts';
import type { Preemption } from './workload.ts';

export interface ClusterSources {
  readonly world: World;
  readonly snapshot: () => GatheredSnapshot;
  /** Pods that are being created, which the cache does not show yet. */
  readonly coming: () => readonly Pod[];
  readonly nowMs: number;
}

/** Pending tasks of one workload that have the same requirements. */
export interface WaitingGroup {
  readonly group: TaskGroup;
  readonly sinceMs: number;
  /** The workload's preemption records. */
  readonly preemptions: readonly Preemption[];
  readonly preemption?: Pick<PreemptionController, 'whyNot' | 'propose'> | undefined;
}

/**
 * Explains why a workload's tasks wait: which checks the agents fail, and whether preemption is
 * making room. This evaluates every agent, so a workload calls it only when it is about to write a
 * report.
 */
export function explainWaiting(
  sources: ClusterSources,
  { group, sinceMs, preemptions, preemption }: WaitingGroup,
): PendingReport {
  const { world, nowMs } = sources;
  return decidePendingReport(simulate(sources, group, sources.snapshot().snapshot), group, {
    roomBeingMade: roomBeingMade(preemptions),
    whyNotPreempting: () => {
      const role = roleTableOf(world.roles.list(), world.quotas.list()).roleOf.get(group.role);
      const why = whyNotPreempting(role, { sinceMs, nowMs });
      if (why === undefined) return preemption?.whyNot(group.jobKey);
      return preemption?.propose(group, []).plans[0]?.victims.length ? why : undefined;
    },
  });
}

/** Simulates the cluster without the tasks that the group may preempt. */
export const simulateWithoutVictims = (sources: ClusterSources, group: TaskGroup): Simulation =>
  simulate(sources, group, withoutVictims(group, sources.snapshot()));

function simulate(
  { world, snapshot: current, coming, nowMs }: ClusterSources,
  { role, jobUid }: TaskGroup,
  snapshot: AllocatorSnapshot,
): Simulation {
  return gatherSimulation({
    world,
    snapshot,
    kept: keptAt(current(), world),
    role,
    tasks: world.pods.byIndex('jobUid', jobUid).map(taskViewOf),
    nowMs,
    cluster: new CachedCluster(world, coming),
  });
}

/** The snapshot without the tasks that the group may preempt. */
function withoutVictims(
  group: TaskGroup,
  { snapshot, ledger }: GatheredSnapshot,
): AllocatorSnapshot {
  const isVictim = (kind: TaskKind): boolean => ruleFor(group, kind) !== undefined;
  if (!kindsOf(ledger.tasks).some(isVictim)) return snapshot;
  const tasks = ledger.tasks.filter((task) => task.jobKey === group.jobKey || !isVictim(task));
  const staying = allocationsOn({ tasks, offers: [], holds: [], reservations: new Map() });
  const holds = snapshot.allocations.filter((allocation) => allocation.kind === 'hold');
  return { ...snapshot, allocations: [...staying, ...holds] };
}

import type { TaskGroup } from '../../../../common/model/job.ts';
import { lazy } from '../../../../common/model/memo.ts';
import { fits } from '../../../../common/model/resources.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { AllocatorSnapshot } from '../../allocator/types.ts';
import { liveTaskOf } from '../../capacity/ledger.ts';
import { roleTableOf } from '../../capacity/roleTable.ts';
import { withoutCharged } from '../../capacity/rollbackQuota.ts';
import { type GatheredSnapshot } from '../../capacity/snapshot.ts';
import { clusterFigures, rollbackQuotasAt } from '../../placement/clusterFigures.ts';
import {
  decidePendingReport,
  exceedsAllowedAgents,
  MAX_SUMMARY,
  type PendingReport,
} from '../../placement/decidePendingReport.ts';
import { failedCheck } from '../../placement/fitChecks.ts';
import {
  gatherSimulation,
  type SimulationSources,
} from '../../placement/gather/gatherSimulation.ts';
import { CachedCluster } from '../../placement/gather/seenCluster.ts';
import type { NoPlan } from '../../placement/preemption/searchAgents.ts';
import { quotaVeto, requestOn } from '../../placement/quotaChecks.ts';
import { fitsWhenEmpty } from '../../placement/roomWhenEmpty.ts';
import type { Simulation } from '../../placement/simulation.ts';
import type { World } from '../../runtime/world.ts';
import { describeShare } from '../../sharing/describeShare.ts';
import { classOf } from '../../sharing/taskClasses.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { whyNotPreempting } from '../mayPreempt.ts';
import type { PreemptionAnswers } from '../passes/preemptionController.ts';
import { describeGathering } from '../records/gatheringRecords.ts';
import { roomBeingMade } from '../records/roomBeingMade.ts';
import type { Gathering, Preemption } from '../workload.ts';

export interface ClusterSources {
  readonly world: World;
  readonly snapshot: () => GatheredSnapshot;
  /** Returns the Pods that are being created and are not in the cache yet. */
  readonly coming: () => readonly Pod[];
  readonly nowMs: number;
  /** True while the operator is behind with its work. */
  readonly isOverloaded?: boolean | undefined;
}

/** Pending tasks of one workload that have the same requirements. */
export interface WaitingGroup {
  readonly group: TaskGroup;
  readonly sinceMs: number;
  /** The workload's preemption records. */
  readonly preemptions: readonly Preemption[];
  readonly gathering?: Gathering | undefined;
  readonly preemption?: PreemptionAnswers | undefined;
  /**
   * True if the workload has running tasks and is not being updated. An overloaded operator may
   * postpone the pending report of such a workload.
   */
  readonly isRoutine?: boolean;
}

/**
 * Explains why a workload's tasks wait: which checks the agents fail, and whether preemption is
 * making room. This evaluates every agent, so a workload calls it only when it is about to write a
 * report.
 */
export function explainWaiting(
  sources: ClusterSources,
  { group, sinceMs, preemptions, gathering, preemption }: WaitingGroup,
): PendingReport {
  const { world, nowMs } = sources;
  const beingMade = roomBeingMade(preemptions);
  const simulation = simulate(sources, group, sources.snapshot().snapshot, {
    holder: group.jobKey,
  });
  const role = roleTableOf(world.roles.list(), world.quotas.list()).roleOf.get(group.role);
  const why =
    group.neverPreempts === undefined
      ? whyNotPreempting(role, { sinceMs, nowMs })
      : `other tasks could make room, but ${group.neverPreempts}`;
  const noPlan = preemption?.whyNot(group.jobKey);
  const report = decidePendingReport(simulation, group, {
    roomBeingMade: beingMade,
    whyNotPreempting: () => {
      if (why === undefined) return sentenceOf(noPlan, { fits: false });
      return preemption?.propose(group, []).plans[0]?.victims.length ? why : undefined;
    },
  });
  const held = gathering && describeGathering(gathering);
  // A gang needs room for several members, so it can be blocked although one member fits.
  const ofGang = group.gang && (sentenceOf(noPlan, report) ?? beingMade);
  if (report.fits && held === undefined && ofGang === undefined) return report;
  const isServed = beingMade !== undefined || gathering?.phase === 'Starting';
  // The summary mentions the role's fair share only if reclaiming tasks from other roles could let
  // the task start. Each condition below means that reclaiming would not help.
  const isHindered =
    why !== undefined ||
    noPlan?.kind === 'noVictims' ||
    noPlan?.kind === 'noAgent' ||
    quotaVeto(simulation.quota, group)?.limitOf === group.role ||
    exceedsAllowedAgents(simulation, group);
  const shares = isServed || isHindered ? undefined : preemption?.shares();
  const owed =
    shares &&
    describeShare(shares, classOf(group, group), canHelp(world, simulation, group), {
      isBlocked: noPlan?.kind === 'blocked',
    });
  const first = report.fits ? undefined : report.summary;
  const sentences = [first, ofGang && first?.includes(ofGang) ? undefined : ofGang, held, owed];
  const summary = sentences.filter((sentence) => sentence !== undefined).join('; ');
  return { ...report, fits: false, summary: summary.slice(0, MAX_SUMMARY) };
}

/**
 * Says why preemption has no plan. If no instance fits, it prefers the short text (`briefly`),
 * because the pending report already names the obstacles on the agents.
 */
const sentenceOf = (noPlan: NoPlan | undefined, report: Pick<PendingReport, 'fits'>) =>
  report.fits ? noPlan?.why : (noPlan?.briefly ?? noPlan?.why);

/**
 * Returns a function that tests whether stopping a role's preemptible tasks could help the task
 * group to start. If the group lacks quota, the stopped tasks may be on any agent. If the group
 * lacks room, they must be on agents that the group may use.
 */
function canHelp({ pods }: World, simulation: Simulation, group: TaskGroup) {
  const gatherTest = lazy(() => {
    const { hosts, quota } = simulation;
    const context = simulation.contextOf(group);
    const usable = hosts.filter(({ agent }) => fitsWhenEmpty(agent, context));
    const lacksQuota = usable.some(
      (host) => !failedCheck(host, context) && quotaVeto(quota, requestOn(host, group)),
    );
    if (lacksQuota || usable.length === hosts.length) return () => true;
    const tasks = usable.flatMap(({ agent }) => pods.byIndex('node', agent.id).map(liveTaskOf));
    const roles = new Set<string>(
      tasks.flatMap((task) => (task?.tier === 'preemptible' ? task.role : [])),
    );
    return (role: string) => roles.has(role);
  });
  return (role: string): boolean => gatherTest()(role);
}

const SAMPLED_AGENTS = 8;

/**
 * Examines a small sample of agents, and returns true if the task fits on one of them. The task
 * then only waits for an offer, and needs no full report.
 */
export function hasEvidentRoom(sources: ClusterSources, waiting: WaitingGroup): boolean {
  const { group, gathering, preemptions } = waiting;
  if ((group.gang ?? gathering ?? roomBeingMade(preemptions)) !== undefined) return false;
  const { snapshot } = sources.snapshot();
  const { roomOn } = clusterFigures(snapshot);
  const sample = [];
  for (const agent of snapshot.agents) {
    if (fits(group.resources, roomOn(agent).resources)) sample.push(agent);
    if (sample.length === SAMPLED_AGENTS) break;
  }
  return decidePendingReport(simulate(sources, group, snapshot, { agents: sample }), group).fits;
}

/** Builds a model of the cluster from the snapshot, for trying out where the group's tasks fit. */
export function simulate(
  { world, snapshot: current, coming, nowMs }: ClusterSources,
  { role, jobUid }: TaskGroup,
  snapshot: AllocatorSnapshot,
  only: Pick<SimulationSources, 'agents' | 'podSlots' | 'holder'> = {},
): Simulation {
  const gathered = current();
  return gatherSimulation({
    world,
    snapshot,
    ...only,
    kept: withoutCharged(rollbackQuotasAt(gathered, world), gathered),
    role,
    tasks: world.pods.byIndex('jobUid', jobUid).map(taskViewOf),
    nowMs,
    cluster: new CachedCluster(world, coming),
  });
}

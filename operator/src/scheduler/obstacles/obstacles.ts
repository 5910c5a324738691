/**
 * Says why tasks wait, without examining every agent for every task. An *obstacle* is what must
 * change before a task can start, such as a limit or too little room; `obstacleTable.ts` lists them.
 *
 * Tasks that all checks treat alike have one *shape*, and share their findings. A finding is checked
 * again only on the agents that have changed since. There are three uses:
 * - A workload that writes why it waits calls `read`, and so becomes a *reader*.
 * - Each pass calls `wake`, which asks the readers whose obstacle has changed for a new report.
 * - A pass calls `whyHopeless` to skip a search that cannot succeed.
 *
 * The *figures* of a report are its counts of agents, such as how many have too little memory.
 */

import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { entryOf, memoize } from '../../../../common/model/memo.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import { triggerOnChanges } from '../../capacity/changes.ts';
import type { GatheredSnapshot } from '../../capacity/snapshot.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { holdsIn, quotaLedgerAt } from '../../placement/clusterFigures.ts';
import type { AgentCount } from '../../placement/countAgents.ts';
import { countAgents } from '../../placement/countAgents.ts';
import { reportIntervalMs } from '../../placement/decidePendingReport.ts';
import { CachedCluster } from '../../placement/gather/seenCluster.ts';
import { groupPlacement } from '../../placement/groupPlacement.ts';
import type { TaskIndex } from '../../placement/preemption/taskIndex.ts';
import { refusalsOf } from '../../placement/refusals.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { isAvoided, needsOf } from '../queue/groupNeeds.ts';
import type { SchedulerTools } from '../schedulerTools.ts';
import { AgentChanges } from './agentChanges.ts';
import { AgentSearch } from './changeLog.ts';
import type { FixedTasks } from './fixedTasks.ts';
import { GETS_PAST, OBSTACLES, type Obstacle, type Subject } from './obstacleTable.ts';
import { type ClusterSources, simulateAll, simulateQuota } from './simulate.ts';

/** The findings of a shape start afresh after this time, in case a change was missed. */
const SAFETY_MS = 300_000;
/**
 * Every task that starts or ends changes the figures, so they are counted again at a limited pace.
 * These are the agents counted per second, over all shapes: `rooms` if only free room has changed,
 * and `agents` if an agent itself has. So with 10 blocked shapes and 1,000 agents, figures last 5 s
 * or 0.5 s. Outdated figures never last longer than `reportIntervalMs`.
 */
const RECOUNT_RATE = { rooms: 2_000, agents: 20_000 } as const;
const MAX_SHAPES = 20_000;
/** The most readers of one workload. A PodSet reports on no more groups; a job's old templates drop out. */
const MAX_GROUPS = 20;

interface Options
  extends Pick<ClusterSources, 'world' | 'coming'>,
    Pick<SchedulerTools, 'clock' | 'workloads'> {
  readonly allocation: Pick<AllocationState, 'snapshot' | 'followAgents' | 'cycles'>;
}

/** The parts of a pending report that need all agents. */
export interface Figures extends AgentCount {
  readonly atMs: number;
  readonly versions: { readonly agents: number; readonly rooms: number };
  readonly roles: readonly RoleSpec[];
  /** `explainWaiting` caches its advice in these two fields when it first needs it. */
  canHelp?: (role: string, pool: string) => boolean;
  /** Empty if no Pool would help. */
  helpfulLabel?: string;
}

/** The ways in which a pass makes room. */
type Remedy = 'preemption' | 'accumulation';

/** The results of the searches and counts for one shape. */
interface Findings {
  readonly sinceMs: number;
  /** Each remembers which agents have failed its question, and tests only changed ones again. */
  readonly searches: Map<Obstacle | Remedy, AgentSearch>;
  /** An obstacle may come and go every second, so each keeps its figures. */
  readonly figures: Map<Obstacle | undefined, Figures>;
}

interface Reader {
  readonly group: TaskGroup;
  /** The obstacle that the group's workload has reported. */
  readonly shown: Obstacle | undefined;
  /** The obstacle that the last `wake` has found. */
  found: Obstacle | undefined;
  countedAtMs?: number;
}

/** Guarantees: an obstacle is exact for the snapshot of the last `refresh`. Only figures may be older. */
export class Obstacles {
  readonly #options: Options;
  readonly #changes: AgentChanges;
  readonly #byShape = new BoundedMap<string, Findings>(MAX_SHAPES);
  readonly #readers = new Map<string, BoundedMap<string, Reader>>();
  #sources: ClusterSources | undefined;
  #refreshedInCycle: number | undefined;
  /** The number of shapes that had an obstacle in the last `wake`. */
  #blockedShapes = 0;
  /** The version at which `wake` found no obstacle changed. It has no work while that lasts. */
  #settledAt: string | undefined;

  constructor(options: Options) {
    this.#options = options;
    this.#changes = new AgentChanges(options.world, options.allocation);
    triggerOnChanges(options.world, (isOfPod) => {
      if (!isOfPod) this.#refreshedInCycle = undefined;
    });
  }

  /** The cluster as of the last `refresh`. */
  get sources(): ClusterSources {
    return this.#sources ?? this.refresh();
  }

  /** Reads the changes of the cluster. Before `whyHopeless`, pass the current index of tasks. */
  refresh(index?: TaskIndex): ClusterSources {
    const { world, coming, clock, allocation } = this.#options;
    const gathered = allocation.snapshot();
    this.#refreshedInCycle = allocation.cycles();
    this.#changes.read(gathered.snapshot);
    if (index !== undefined) this.#changes.readTasks(gathered.snapshot, index);
    this.#sources = { world, coming, nowMs: clock.nowMs(), snapshot: () => gathered };
    return this.#sources;
  }

  /** Returns the first obstacle that the group cannot get past; undefined if a task can start. */
  obstacleOf(group: TaskGroup): Obstacle | undefined {
    const findings = this.#findingsOf(group);
    const subject = this.#subjectOf(group);
    return OBSTACLES.find(
      (obstacle) => !GETS_PAST[obstacle](subject, searchIn(findings, obstacle)),
    );
  }

  /** Returns an obstacle that the remedy cannot remove, because the `fixed` tasks stay anyway. */
  whyHopeless(group: TaskGroup, remedy: Remedy, fixed: FixedTasks): Obstacle | undefined {
    const findings = this.#findingsOf(group);
    const subject = this.#subjectOf(group);
    if (!GETS_PAST.agents(subject, searchIn(findings, 'agents'))) return 'agents';
    if (fixed.fillLimit(subject)) return 'limit';
    return fixed.fillAgents(subject, searchIn(findings, remedy)) ? 'room' : undefined;
  }

  /**
   * Returns the obstacle for a report. The workload is asked for another when the obstacle changes.
   * All reports between two cycles share one snapshot, as long as only Pods change.
   */
  read(group: TaskGroup) {
    const { allocation, clock } = this.#options;
    // Ports are read from the present Pods, which an older snapshot would contradict.
    const hasPorts = groupPlacement(group).hostPorts.length > 0;
    const needsNewSnapshot = hasPorts || this.#refreshedInCycle !== allocation.cycles();
    if (needsNewSnapshot) this.refresh();
    else this.#sources = { ...this.sources, nowMs: clock.nowMs() };
    const obstacle = this.obstacleOf(group);
    const reader: Reader = { group, shown: obstacle, found: obstacle };
    const readers = entryOf(this.#readers, group.jobKey, () => new BoundedMap(MAX_GROUPS));
    const { needs, labels } = needsOf(group);
    readers.set(`${labels} ${needs}`, reader);
    const figures = (): Figures => {
      const counted = this.#figuresOf(group, obstacle);
      reader.countedAtMs = counted.atMs;
      return counted;
    };
    return { obstacle, figures };
  }

  /** Stops following the obstacles of a workload, until its next `read`. */
  forget(key: string): void {
    this.#readers.delete(key);
  }

  /** True if no agent, Pod or quota has changed since the figures were counted. */
  areCurrent({ versions, roles }: Figures): boolean {
    const { snapshot } = this.sources.snapshot();
    return versions.rooms === this.#changes.rooms.version && roles === snapshot.roles;
  }

  /** Returns when the newest figures in the workload's reports were counted. */
  countedAtMs(key: string): number {
    const readers = [...(this.#readers.get(key)?.values() ?? [])];
    return Math.max(0, ...readers.map(({ countedAtMs = 0 }) => countedAtMs));
  }

  /** Forgets the workloads that no longer wait, and the expired findings, which come first in `#byShape`. */
  prune(): void {
    for (const [shape, findings] of this.#byShape) {
      if (this.#isValid(findings)) break;
      this.#byShape.delete(shape);
    }
    for (const key of this.#readers.keys())
      if (!this.#options.workloads.get(key)?.pending.length) this.#readers.delete(key);
  }

  /**
   * Asks the workloads whose obstacle has changed for a report. The new obstacle must last for two
   * passes, or each task that ends would rewrite the statuses of a whole backlog.
   */
  *wake(clusterVersion: number): Generator<void, void> {
    const version = `${clusterVersion} ${this.#changes.rooms.version}`;
    if (version === this.#settledAt) return;
    this.#settledAt = version;
    const byShape = new Map<string, { readonly obstacle: Obstacle | undefined }>();
    for (const reader of [...this.#readers.values()].flatMap((own) => [...own.values()])) {
      const { group, shown, found: foundBefore } = reader;
      const { obstacle } = entryOf(byShape, shapeOf(this.sources, group), () => ({
        obstacle: this.obstacleOf(group),
      }));
      reader.found = obstacle;
      const hasLasted = obstacle === foundBefore;
      const isUnreported = obstacle !== undefined && obstacle !== shown;
      // An obstacle that has just changed makes the next pass look again, even at the same version.
      if (!hasLasted) this.#settledAt = undefined;
      else if (isUnreported) this.#requestReport(group);
      yield;
    }
    this.#blockedShapes = [...byShape.values()].filter(({ obstacle }) => obstacle).length;
  }

  #requestReport({ jobKey }: TaskGroup): void {
    if (this.#readers.delete(jobKey)) this.#options.workloads.get(jobKey)?.requestReport();
  }

  #figuresOf(group: TaskGroup, obstacle: Obstacle | undefined): Figures {
    const { figures } = this.#findingsOf(group);
    const { agents, rooms } = this.#changes;
    const { nowMs } = this.sources;
    const known = figures.get(obstacle);
    if (known && Math.abs(nowMs - known.atMs) < this.#maxAgeMs(known)) return known;
    const counted = {
      ...countAgents(simulateAll(this.sources, group), group),
      atMs: nowMs,
      roles: this.sources.snapshot().snapshot.roles,
      versions: { agents: agents.version, rooms: rooms.version },
    };
    figures.set(obstacle, counted);
    return counted;
  }

  #maxAgeMs(figures: Figures): number {
    const agents = this.#options.world.nodes.size;
    const haveAgentsChanged = figures.versions.agents !== this.#changes.agents.version;
    const perSecond = haveAgentsChanged ? RECOUNT_RATE.agents : RECOUNT_RATE.rooms;
    const agentsToCount = Math.max(1, this.#blockedShapes) * agents;
    const pacedMs = (1000 * agentsToCount) / perSecond;
    return this.areCurrent(figures) ? pacedMs : Math.min(pacedMs, reportIntervalMs(agents));
  }

  #findingsOf(group: TaskGroup): Findings {
    const shape = shapeOf(this.sources, group);
    const nowMs = this.#options.clock.monotonicMs();
    const known = this.#byShape.get(shape);
    if (known && this.#isValid(known)) return known;
    const findings = { sinceMs: nowMs, searches: new Map(), figures: new Map() };
    this.#byShape.set(shape, findings);
    return findings;
  }

  #isValid({ sinceMs }: Findings): boolean {
    return this.#options.clock.monotonicMs() - sinceMs < SAFETY_MS;
  }

  #subjectOf(group: TaskGroup): Subject {
    const { sources } = this;
    const simulation = simulateQuota(sources, group);
    const context = simulation.contextOf(group);
    return { group, context, sources, simulation, changes: this.#changes };
  }
}

const searchIn = ({ searches }: Findings, question: Obstacle | Remedy): AgentSearch =>
  entryOf(searches, question, () => new AgentSearch());

/**
 * Two workloads with equal needs share a shape unless a check reads something that only
 * one of them has: its own Pods, labels or holds, or quota that is set aside for it.
 */
function shapeOf(sources: ClusterSources, group: TaskGroup): string {
  const { world, coming, nowMs } = sources;
  const { jobKey, jobUid } = group;
  const { needs, labels, countsPods } = needsOf(group);
  const gathered = sources.snapshot();
  const cluster = new CachedCluster(world, coming);
  const refusals = refusalsOf(world.pods.byIndex('jobUid', jobUid).map(taskViewOf), nowMs);
  const refusedBy = [...refusals].flatMap(([agent, { isFresh }]) => (isFresh ? agent : []));
  const hasOwnShape =
    countsPods ||
    refusedBy.length > 0 ||
    holdersIn(gathered).has(jobKey) ||
    isAvoided(group, cluster);
  return hasOwnShape ? `${jobUid} ${refusedBy.join()} ${labels} ${needs}` : needs;
}

/** Returns the keys of the workloads for which room or quota is set aside. */
const holdersIn = memoize(
  (gathered: GatheredSnapshot) =>
    new Set([
      ...holdsIn(gathered.snapshot).map(({ heldFor }) => heldFor),
      ...quotaLedgerAt(gathered).map(({ jobKey }) => jobKey),
    ]),
);

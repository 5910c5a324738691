import type { AgentId } from '../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../common/model/job.ts';
import { amountOf, subtract } from '../../../common/model/resources.ts';
import { type Hold, isUsable } from '../capacity/hold.ts';
import { checksReading, type FitContext, failedCheck, type Host } from './fitChecks.ts';
import { unusedDevices } from './scarceDevices.ts';
import type { Simulation } from './simulation.ts';

export const ZONE = 'topology.kubernetes.io/zone';

/**
 * These checks select the candidate hosts once per group. A host that fails one of them would fail
 * it for every later task of the group too. The cheapest checks come first.
 */
const ONCE_PER_GROUP = checksReading('resources', 'agent');
/** These checks run for each task. They skip a host unless it ranks above the best host so far. */
const PER_TASK = checksReading('podCount', 'otherPods', 'resources');
const RESOURCES = checksReading('resources');

/** A host that may take a task of the group. Most fields serve to rank the host. */
interface Candidate<H> {
  readonly host: H;
  holds: readonly Hold[] | undefined;
  /**
   * `onAgent` counts the job's tasks on this agent, and `inZone` counts them in the agent's zone.
   * Candidates on one agent share `onAgent`, and candidates in one zone share `inZone`. Both counts
   * are 0 unless `group.spread` is set.
   */
  readonly onAgent: Count;
  readonly inZone: Count;
  /**
   * The best-fit score: how much room the host would have left after one more task. See `leftOver`.
   */
  left: number;
  /** True if the agent has refused a task of the job before, which makes it the last choice. */
  readonly hasRefused: boolean;
  /**
   * `nodePoints` is the score from node affinity and taints. `points` is the total: `nodePoints`
   * plus the score that depends on other Pods.
   */
  readonly nodePoints: number;
  points: number;
  /** Counts the kinds of scarce devices that the agent has and the group does not use. */
  readonly unusedDevices: number;
}

interface Count {
  instances: number;
}

type Counts = Pick<Candidate<unknown>, 'onAgent' | 'inZone'>;

const bySpread = (left: Counts, right: Counts): number =>
  left.onAgent.instances - right.onAgent.instances ||
  left.inZone.instances - right.inZone.instances;

const UNCOUNTED: Count = { instances: 0 };

/**
 * Returns a function that maps a name to its counter. A counter is created on first use, and starts
 * at `initialCount(name)`.
 */
function countsBy<Name>(initialCount: (name: Name) => number): (name: Name) => Count {
  const made = new Map<Name, Count>();
  return (name) => {
    const count = made.get(name) ?? { instances: initialCount(name) };
    made.set(name, count);
    return count;
  };
}

/**
 * Ranks the hosts for the tasks of one group, and places each task on the best host. Two hosts are
 * compared by these criteria, in order, until one host wins:
 *
 * 1. The agent has not refused a task of the job.
 * 2. The agent has the higher score from the Pod template's preferences.
 * 3. The agent has fewer kinds of scarce devices that the task does not use.
 * 4. Only if `group.spread` is set: the agent has fewer tasks of the job, or else its zone has
 *    fewer. In a tie, a host that is on offer wins.
 * 5. The host has less room left after the task is placed (best fit).
 */
export class JobPlaces<H extends Host> {
  readonly group: TaskGroup;
  readonly #simulation: Simulation<H>;
  readonly #context: FitContext;
  readonly #candidates: Candidate<H>[] = [];
  readonly #countsOn: (agent: AgentId) => Counts;

  constructor(simulation: Simulation<H>, group: TaskGroup, holds: readonly Hold[]) {
    this.group = group;
    this.#simulation = simulation;
    this.#context = simulation.contextOf(group);
    const { rules, refusals, attributesOf } = this.#context;
    const spread = simulation.spreadOf(group.jobUid);
    const onAgent = countsBy((agent: AgentId) => spread.on(agent));
    const inZone = countsBy((zone: string) => spread.perValue(ZONE, zone));
    this.#countsOn = (agent) => {
      if (group.spread !== true) return { onAgent: UNCOUNTED, inZone: UNCOUNTED };
      const zone = attributesOf(agent)[ZONE];
      return { onAgent: onAgent(agent), inZone: zone === undefined ? UNCOUNTED : inZone(zone) };
    };
    const held = Map.groupBy(
      holds.filter(({ role }) => role === group.role),
      ({ agent }) => agent,
    );
    for (const host of simulation.hosts) {
      if (host.role !== group.role || failedCheck(host, this.#context, ONCE_PER_GROUP)) continue;
      const agent = host.agent.id;
      const counts = this.#countsOn(agent);
      const nodePoints = rules?.nodePoints(agent) ?? 0;
      this.#candidates.push({
        host,
        holds: held.get(agent),
        onAgent: counts.onAgent,
        inZone: counts.inZone,
        left: leftOver(host, group),
        hasRefused: refusals?.has(agent) === true,
        nodePoints,
        unusedDevices: unusedDevices(simulation.scarceDevices, agent, group),
        points: nodePoints + (rules?.podPoints(agent) ?? 0),
      });
    }
  }

  /** True if no host can take another task of the group. */
  get isEmpty(): boolean {
    return this.#candidates.length === 0;
  }

  /**
   * Adds (`by` = 1) or removes (`by` = -1) a nominated task. Such a task has a hold on the agent
   * but is not placed yet. Updates the simulation and the job's counts per agent and zone.
   */
  nominate(agent: AgentId, by: 1 | -1): void {
    for (const count of Object.values(this.#countsOn(agent)))
      if (count !== UNCOUNTED) count.instances += by;
    this.#simulation.nominate(this.group, agent, by);
  }

  /**
   * Compares two agents for the job's next task. True if the first agent would spread the job less
   * evenly than the second. Always false if the Pod template's preferences give the first agent the
   * higher score.
   */
  spreadsLess(agent: AgentId, other: AgentId): boolean {
    const { rules } = this.#context;
    const pointsOf = (id: AgentId): number =>
      rules ? rules.nodePoints(id) + rules.podPoints(id) : 0;
    return (
      bySpread(this.#countsOn(agent), this.#countsOn(other)) > 0 &&
      pointsOf(agent) <= pointsOf(other)
    );
  }

  /** Places the task on the best host that `isAllowed` accepts, and returns that host. */
  take(task: PendingTask, isAllowed?: (host: H) => boolean): H | undefined {
    const { rules } = this.#context;
    if (rules?.hasMovingPreferences === true)
      for (const candidate of this.#candidates)
        candidate.points = candidate.nodePoints + rules.podPoints(candidate.host.agent.id);
    let best: Candidate<H> | undefined;
    for (const candidate of this.#candidates) {
      if (best !== undefined && !this.#isBetter(candidate, best)) continue;
      const host = candidate.holds
        ? withoutHolds(candidate.host, candidate.holds, task)
        : candidate.host;
      const fits = failedCheck(host, this.#context, PER_TASK) === undefined;
      if (fits && isAllowed?.(candidate.host) !== false) best = candidate;
    }
    if (best === undefined) return undefined;
    this.#simulation.place(this.group, best.host);
    best.holds = best.holds?.filter((hold) => !isHeldFor(hold, task));
    best.left = leftOver(best.host, this.group);
    for (const count of [best.onAgent, best.inZone]) if (count !== UNCOUNTED) count.instances++;
    if (failedCheck(best.host, this.#context, RESOURCES))
      this.#candidates.splice(this.#candidates.indexOf(best), 1);
    return best.host;
  }

  #isBetter(candidate: Candidate<H>, other: Candidate<H>): boolean {
    if (candidate.hasRefused !== other.hasRefused) return other.hasRefused;
    if (candidate.points !== other.points) return candidate.points > other.points;
    if (candidate.unusedDevices !== other.unusedDevices)
      return candidate.unusedDevices < other.unusedDevices;
    if (this.group.spread !== true) return candidate.left < other.left;
    return (
      (bySpread(candidate, other) ||
        Number(candidate.host.isUnoffered === true) - Number(other.host.isUnoffered === true) ||
        candidate.left - other.left) < 0
    );
  }
}

const isHeldFor = ({ jobKey, instance }: Hold, task: PendingTask): boolean =>
  jobKey === task.group.jobKey && instance === task.instance;

/**
 * Returns the host without the room that this task may not use: the holds of other tasks, and the
 * task's own hold if it is not usable yet.
 */
function withoutHolds(host: Host, holds: readonly Hold[], task: PendingTask): Host {
  return holds
    .filter((hold) => !isUsable(hold) || !isHeldFor(hold, task))
    .reduce(
      (rest, hold) => ({
        ...rest,
        resources: subtract(rest.resources, hold.resources),
        revocable: subtract(rest.revocable, hold.revocable ?? {}),
      }),
      host,
    );
}

/**
 * Returns the best-fit score: the CPU and memory that the host has left after one task of the
 * group. Lower is better. One core counts about as much as 4 GiB, the ratio of common machines.
 */
export function leftOver({ resources }: Host, group: TaskGroup): number {
  const cpus = amountOf(resources, 'cpus') - amountOf(group.resources, 'cpus');
  const mem = amountOf(resources, 'mem') - amountOf(group.resources, 'mem');
  return cpus * 4 + mem / 2 ** 20;
}

import type { AgentId } from '../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../common/model/job.ts';
import { amountOf, subtract } from '../../../common/model/resources.ts';
import { type Hold, isUsable } from '../capacity/hold.ts';
import { checksReading, type FitContext, failedCheck, type Host } from './fitChecks.ts';
import { unusedDevices } from './scarceDevices.ts';
import type { Simulation } from './simulation.ts';

export const ZONE = 'topology.kubernetes.io/zone';

/**
 * If a host fails one of these checks, it also fails for all further tasks of the group. The
 * cheapest checks come first.
 */
const ONCE_PER_GROUP = checksReading('resources', 'agent');
/** These checks run only for a host that ranks above the best host so far. */
const PER_TASK = checksReading('podCount', 'otherPods', 'resources');
const RESOURCES = checksReading('resources');

interface Place<H> {
  readonly host: H;
  holds: readonly Hold[] | undefined;
  /**
   * The job's tasks on this agent and in its zone, if the group spreads. Places on the same agent
   * or in the same zone share the counter.
   */
  readonly onAgent: Count;
  readonly inZone: Count;
  /** Size of the free resources that the host would have left after one more task. */
  left: number;
  /** True if the agent refused a task of the job some time ago. */
  readonly isDoubted: boolean;
  /** Score from node affinity and taints. `points` adds the score from other Pods. */
  readonly nodePoints: number;
  points: number;
  /** Number of kinds of scarce devices on the agent that the group does not use. */
  readonly unusedDevices: number;
}

interface Count {
  instances: number;
}

type Counts = Pick<Place<unknown>, 'onAgent' | 'inZone'>;

const bySpread = (left: Counts, right: Counts): number =>
  left.onAgent.instances - right.onAgent.instances ||
  left.inZone.instances - right.inZone.instances;

const UNCOUNTED: Count = { instances: 0 };

/**
 * Returns a lookup function with one shared counter per name. Each counter is created on first use.
 */
function countsBy<Name>(known: (name: Name) => number): (name: Name) => Count {
  const made = new Map<Name, Count>();
  return (name) => {
    const count = made.get(name) ?? { instances: known(name) };
    made.set(name, count);
    return count;
  };
}

/** Ranks the hosts on which the tasks of one group may start. */
export class JobPlaces<H extends Host> {
  readonly group: TaskGroup;
  readonly #simulation: Simulation<H>;
  readonly #context: FitContext;
  readonly #places: Place<H>[] = [];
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
      this.#places.push({
        host,
        holds: held.get(agent),
        onAgent: counts.onAgent,
        inZone: counts.inZone,
        left: leftOver(host, group),
        isDoubted: refusals?.has(agent) === true,
        nodePoints,
        unusedDevices: unusedDevices(simulation.scarceDevices, agent, group),
        points: nodePoints + (rules?.podPoints(agent) ?? 0),
      });
    }
  }

  /** True if no host can take another task of the group. */
  get isEmpty(): boolean {
    return this.#places.length === 0;
  }

  /** Like `Simulation.nominate`, and keeps the ranking up to date. */
  nominate(agent: AgentId, by: 1 | -1): void {
    for (const count of Object.values(this.#countsOn(agent)))
      if (count !== UNCOUNTED) count.instances += by;
    this.#simulation.nominate(this.group, agent, by);
  }

  /** True if `agent` spreads the job less than `other` does, and the task does not prefer it. */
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
      for (const place of this.#places)
        place.points = place.nodePoints + rules.podPoints(place.host.agent.id);
    let best: Place<H> | undefined;
    for (const place of this.#places) {
      if (best !== undefined && !this.#isBetter(place, best)) continue;
      const host = place.holds ? withoutHolds(place.host, place.holds, task) : place.host;
      const fits = failedCheck(host, this.#context, PER_TASK) === undefined;
      if (fits && isAllowed?.(place.host) !== false) best = place;
    }
    if (best === undefined) return undefined;
    this.#simulation.place(this.group, best.host);
    best.holds = best.holds?.filter((hold) => !isHeldFor(hold, task));
    best.left = leftOver(best.host, this.group);
    for (const count of [best.onAgent, best.inZone]) if (count !== UNCOUNTED) count.instances++;
    if (failedCheck(best.host, this.#context, RESOURCES))
      this.#places.splice(this.#places.indexOf(best), 1);
    return best.host;
  }

  #isBetter(place: Place<H>, other: Place<H>): boolean {
    if (place.isDoubted !== other.isDoubted) return other.isDoubted;
    if (place.points !== other.points) return place.points > other.points;
    if (place.unusedDevices !== other.unusedDevices)
      return place.unusedDevices < other.unusedDevices;
    if (this.group.spread !== true) return place.left < other.left;
    return (
      (bySpread(place, other) ||
        Number(place.host.isUnoffered === true) - Number(other.host.isUnoffered === true) ||
        place.left - other.left) < 0
    );
  }
}

const isHeldFor = ({ jobKey, instance }: Hold, task: PendingTask): boolean =>
  jobKey === task.group.jobKey && instance === task.instance;

/** Returns the host without the capacity that is held for other tasks, or for later. */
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
 * Best-fit score: the milli-CPU and MiB left over, weighted to a similar scale for common machines
 * (4 GiB per core).
 */
export function leftOver({ resources }: Host, group: TaskGroup): number {
  const cpus = amountOf(resources, 'cpus') - amountOf(group.resources, 'cpus');
  const mem = amountOf(resources, 'mem') - amountOf(group.resources, 'mem');
  return cpus * 4 + mem / 2 ** 20;
}

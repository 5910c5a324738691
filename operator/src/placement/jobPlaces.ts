import type { AgentId } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { entryOf } from '../../../common/model/memo.ts';
import { byOrder, poolOf } from '../../../common/model/pools.ts';
import { amountOf, NO_RESOURCES } from '../../../common/model/resources.ts';
import { type DeviceFit, isPackedService } from './deviceFit.ts';
import { blameOn, failuresOn } from './failures.ts';
import { checksReading, type FitContext, failedCheck, type Host } from './fitChecks.ts';
import { mustBeJoined } from './joinedPods.ts';
import { stepRank } from './poolSteps.ts';
import { compareDamage } from './preemption/damage.ts';
import { unusedDevices } from './scarceDevices.ts';
import type { Simulation } from './simulation.ts';

export const ZONE = 'topology.kubernetes.io/zone';

/** The checks whose result changes as tasks are placed, so that `best` repeats them. */
const PER_TASK = checksReading('podCount', 'otherPods', 'resources');
const RESOURCES = checksReading('resources');

/** A host that may take a task of the group. Most fields serve to rank the host. */
interface Candidate<H> {
  host: H;
  /**
   * `onAgent` counts the job's tasks on this agent, and `inZone` counts them in the agent's zone.
   * Candidates on one agent share `onAgent`, and candidates in one zone share `inZone`. Both counts
   * are 0 unless `group.spread` is set, and for a packed service.
   */
  readonly onAgent: Count;
  readonly inZone: Count;
  /** The best-fit score. See `leftOver`. */
  left: number;
  devices: DeviceFit;
  /** How much of the task the host's Reservations cover. */
  reserved: number;
  /** True if the agent has refused a task of the job before, which makes it the last choice. */
  readonly hasRefused: boolean;
  /** The job's recent failures on the agent, or 0 if a service fails on other agents too. */
  readonly blame: number;
  /** The same failures, whether or not the job fails on other agents. */
  readonly failures: number;
  /** The position of the agent's pool in the task's order of pools. Equally good pools share a step. */
  readonly step: number;
  readonly nodePoints: number;
  /** `nodePoints`, from node affinity and taints, plus the score that depends on other Pods. */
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

/** `compareDamage` compares two lists of numbers by their first difference. */
const byFit = (candidate: Candidate<unknown>, other: Candidate<unknown>): number =>
  compareDamage(candidate.devices, other.devices) || candidate.left - other.left;

const UNCOUNTED: Count = { instances: 0 };

function countsBy<Name>(initialCount: (name: Name) => number): (name: Name) => Count {
  const made = new Map<Name, Count>();
  return (name) => entryOf(made, name, () => ({ instances: initialCount(name) }));
}

/**
 * Ranks the hosts for the tasks of one group. Two hosts are compared by these criteria, in order,
 * until one host wins:
 *
 * 1. The agent has not refused a task of the job.
 * 2. The agent's pool is in an earlier step of the task's order of pools.
 * 3. The agent has the higher score from the Pod template's preferences.
 * 4. The agent is to blame for fewer failures of the job.
 * 5. The agent has fewer kinds of scarce devices that the task does not use.
 * 6. Only for a service (`group.spread`): the agent has fewer tasks of the job, or else its zone has
 *    fewer. A *packed* service, which needs scarce devices, spreads only while it is on one agent.
 * 7. The job has failed less often on the agent.
 * 8. The task's room is held on the agent.
 * 9. Reservations cover more of the task.
 * 10. The agent's pool comes first within its step.
 * 11. The host loses fewer usable devices (`DeviceFit`).
 * 12. The host has less room left after the task is placed (best fit).
 */
export class JobPlaces<H extends Host> {
  readonly group: TaskGroup;
  readonly #simulation: Simulation<H>;
  readonly #context: FitContext;
  readonly #isPacked: boolean;
  /** Set while a packed service has only this agent. */
  #onlyAgent: AgentId | undefined;
  readonly #candidates: Candidate<H>[] = [];
  readonly #countsOn: (agent: AgentId) => Counts;

  /** Assumes: the hosts pass the checks that read only the agent. */
  constructor(simulation: Simulation<H>, group: TaskGroup, hosts: readonly H[]) {
    this.group = group;
    this.#simulation = simulation;
    this.#isPacked = isPackedService(group, simulation.scarceDevices);
    this.#context = simulation.contextOf(group);
    const { rules, refusals, attributesOf } = this.#context;
    const spread = simulation.spreadOf(group.jobUid);
    const onAgent = countsBy((agent: AgentId) => spread.on(agent));
    const inZone = countsBy((zone: string) => spread.perValue(ZONE, zone));
    this.#countsOn = (agent) => {
      if (group.spread !== true || this.#isPacked) return { onAgent: UNCOUNTED, inZone: UNCOUNTED };
      const zone = attributesOf(agent)[ZONE];
      return { onAgent: onAgent(agent), inZone: zone === undefined ? UNCOUNTED : inZone(zone) };
    };
    const { scarceDevices } = simulation;
    for (const host of hosts) {
      const agent = host.agent.id;
      const counts = this.#countsOn(agent);
      const nodePoints = rules?.nodePoints(agent) ?? 0;
      this.#candidates.push({
        host,
        onAgent: counts.onAgent,
        inZone: counts.inZone,
        left: leftOver(host, group),
        reserved: reservedPart(host, group),
        devices: simulation.deviceFitOn(host, group),
        hasRefused: refusals?.has(agent) === true,
        blame: blameOn(this.#context, agent),
        failures: failuresOn(this.#context, agent),
        step: stepRank(poolOf(host.agent), group),
        nodePoints,
        unusedDevices: unusedDevices(scarceDevices, agent, group),
        points: nodePoints + (rules?.podPoints(agent) ?? 0),
      });
    }
  }

  /** Counts one more task of the job on the agent and in its zone. */
  notePlaced(agent: AgentId): void {
    for (const count of Object.values(this.#countsOn(agent)))
      if (count !== UNCOUNTED) count.instances++;
  }

  /** Reads a candidate again after a task was placed there. `read` may return nothing if it is full. */
  update(agent: AgentId, read: () => H | undefined): void {
    const at = this.#candidates.findIndex(({ host }) => host.agent.id === agent);
    const candidate = this.#candidates[at];
    if (candidate === undefined) return;
    const host = read();
    if (host === undefined || failedCheck(host, this.#context, RESOURCES))
      this.#candidates.splice(at, 1);
    else
      Object.assign(candidate, {
        host,
        left: leftOver(host, this.group),
        reserved: reservedPart(host, this.group),
        devices: this.#simulation.deviceFitOn(host, this.group),
      });
  }

  /** Returns the best allowed host for one more task. `held` is the agent that holds its room. */
  best(isAllowed: (host: H) => boolean, held?: AgentId): H | undefined {
    const { rules } = this.#context;
    if (rules?.hasMovingPreferences === true)
      for (const candidate of this.#candidates)
        candidate.points = candidate.nodePoints + rules.podPoints(candidate.host.agent.id);
    if (this.#isPacked) this.#onlyAgent = this.#simulation.onlyAgentOf(this.group);
    let best: Candidate<H> | undefined;
    for (const candidate of this.#candidates) {
      if (best !== undefined && !this.#isBetter(candidate, best, held)) continue;
      const fits = failedCheck(candidate.host, this.#context, PER_TASK) === undefined;
      if (fits && isAllowed(candidate.host)) best = candidate;
    }
    return best?.host;
  }

  #isBetter(candidate: Candidate<H>, other: Candidate<H>, held: AgentId | undefined): boolean {
    if (candidate.hasRefused !== other.hasRefused) return other.hasRefused;
    if (candidate.step !== other.step) return candidate.step < other.step;
    if (candidate.points !== other.points) return candidate.points > other.points;
    if (candidate.blame !== other.blame) return candidate.blame < other.blame;
    if (candidate.unusedDevices !== other.unusedDevices)
      return candidate.unusedDevices < other.unusedDevices;
    const pool = poolOf(candidate.host.agent);
    const otherPool = poolOf(other.host.agent);
    // Each of these is negative if `candidate` is better.
    const apart = bySpread(candidate, other) || this.#nearness(candidate) - this.#nearness(other);
    const byFailures = candidate.failures - other.failures;
    const byHold = Number(other.host.agent.id === held) - Number(candidate.host.agent.id === held);
    const byReserved = other.reserved - candidate.reserved;
    const byPool = pool.name === otherPool.name ? 0 : byOrder(pool, otherPool);
    return (apart || byFailures || byHold || byReserved || byPool || byFit(candidate, other)) < 0;
  }

  /** Returns 2 for the only agent of a packed service, 1 for the rest of its zone, and else 0. */
  #nearness({ host: { agent } }: Candidate<H>): number {
    if (this.#onlyAgent === undefined) return 0;
    if (this.#onlyAgent === agent.id) return 2;
    const zone = this.#context.attributesOf(this.#onlyAgent)[ZONE];
    const isInZone = zone !== undefined && zone === this.#context.attributesOf(agent.id)[ZONE];
    return isInZone ? 1 : 0;
  }
}

/**
 * Returns the fraction of each request that the host's Reservations cover, summed over the resources.
 * Higher is better, because the role pays for that room anyway, and no other role can use it.
 */
export function reservedPart({ reserved = NO_RESOURCES }: Host, { resources }: TaskGroup): number {
  let part = 0;
  for (const name in reserved)
    if (amountOf(resources, name) > 0)
      part += Math.min(1, amountOf(reserved, name) / amountOf(resources, name));
  return part;
}

/**
 * Returns the best-fit score: the CPU and memory that the host has left after one task of the
 * group. Lower is better. One core counts about as much as 4 GiB, the ratio of common machines.
 * The score is negated if later Pods must start on the same node, so that the emptiest host wins.
 */
export function leftOver({ resources }: Host, group: TaskGroup): number {
  const cpuMillis = amountOf(resources, 'cpus') - amountOf(group.resources, 'cpus');
  const memMiB = (amountOf(resources, 'mem') - amountOf(group.resources, 'mem')) / 2 ** 20;
  return (cpuMillis * 4 + memMiB) * (mustBeJoined(group) ? -1 : 1);
}

import type { AgentId } from '../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../common/model/job.ts';
import { amountOf, fits, type Resources, subtract } from '../../../common/model/resources.ts';
import type { CapacityHold } from '../capacity/capacityHold.ts';
import { brokenConstraint } from './constraints.ts';
import type { MatchInput, MatchOffer, Remainder } from './matchInput.ts';
import type { PlacementRules } from './podRules/placementRules.ts';

export const ZONE = 'topology.kubernetes.io/zone';

/** Counts the live instances of a job per agent and per attribute value. */
export class JobSpread {
  readonly #attributesOf: MatchInput['attributesOf'];
  readonly #byAgent = new Map<AgentId, number>();
  readonly #byValue = new Map<string, Map<string, number>>();

  constructor(agents: readonly AgentId[], attributesOf: MatchInput['attributesOf']) {
    this.#attributesOf = attributesOf;
    for (const agent of agents) this.add(agent);
  }

  add(agent: AgentId): void {
    this.#byAgent.set(agent, this.on(agent) + 1);
    for (const [attribute, counts] of this.#byValue) {
      const value = this.#attributesOf(agent)[attribute];
      if (value !== undefined) counts.set(value, (counts.get(value) ?? 0) + 1);
    }
  }

  on(agent: AgentId): number {
    return this.#byAgent.get(agent) ?? 0;
  }

  perValue(attribute: string, value: string): number {
    const known = this.#byValue.get(attribute) ?? this.#count(attribute);
    return known.get(value) ?? 0;
  }

  #count(attribute: string): Map<string, number> {
    const counts = new Map<string, number>();
    for (const [agent, instances] of this.#byAgent) {
      const value = this.#attributesOf(agent)[attribute];
      if (value !== undefined) counts.set(value, (counts.get(value) ?? 0) + instances);
    }
    this.#byValue.set(attribute, counts);
    return counts;
  }
}

interface Place {
  readonly remainder: Remainder;
  readonly attributes: Readonly<Record<string, string>>;
  readonly holds: readonly CapacityHold[];
  /**
   * Number of the job's instances on this agent and in its zone. The counters are shared with other
   * places on the same agent or zone.
   */
  readonly onAgent: Count;
  readonly inZone: Count;
  /** Size of the offer's remainder if one more instance were placed on it. */
  left: number;
  /** True if the agent refused a task of the job some time ago. */
  readonly isDoubted: boolean;
  /** Score from node affinity and taints. `points` adds the score from other Pods. */
  readonly nodePoints: number;
  points: number;
}

interface Count {
  instances: number;
}

/** One shared count for each name, created on first use. */
function countsBy(known: (name: string) => number): (name: string) => Count {
  const made = new Map<string, Count>();
  return (name) => {
    const count = made.get(name) ?? { instances: known(name) };
    made.set(name, count);
    return count;
  };
}

interface JobPlacesOptions {
  readonly group: TaskGroup;
  readonly remainders: readonly Remainder[];
  readonly spread: JobSpread;
  readonly input: MatchInput;
  readonly rules: PlacementRules | undefined;
}

/** The offers on which the instances of one job may start. */
export class JobPlaces {
  readonly group: TaskGroup;
  readonly #spread: JobSpread;
  readonly #input: MatchInput;
  readonly #places: Set<Place>;
  readonly #rules: PlacementRules | undefined;

  constructor({ group, remainders, spread, input, rules }: JobPlacesOptions) {
    this.group = group;
    this.#spread = spread;
    this.#input = input;
    this.#rules = rules;
    const refusedBy = input.refusedBy?.(group.jobUid);
    const fitting = remainders.filter(
      (remainder) =>
        remainder.offer.role === group.role &&
        hasRoom(remainder.resources, remainder, group) &&
        refusedBy?.get(remainder.offer.agent)?.isFresh !== true &&
        rules?.nodeFault(remainder.offer.agent) === undefined,
    );
    const onAgent = countsBy((agent) => spread.on(agent as AgentId));
    const inZone = countsBy((zone) => (zone === '' ? 0 : spread.perValue(ZONE, zone)));
    const held = Map.groupBy(
      input.holds.filter(({ role }) => role === group.role),
      ({ agent }) => agent,
    );
    this.#places = new Set(
      fitting.map((remainder) => {
        const { agent } = remainder.offer;
        const attributes = input.attributesOf(agent);
        const nodePoints = rules?.nodePoints(agent) ?? 0;
        return {
          remainder,
          attributes,
          holds: held.get(agent) ?? NO_HOLDS,
          onAgent: onAgent(agent),
          inZone: inZone(attributes[ZONE] ?? ''),
          left: leftOver(remainder, group),
          isDoubted: refusedBy?.has(agent) === true,
          nodePoints,
          points: nodePoints + (rules?.podPoints(agent) ?? 0),
        };
      }),
    );
  }

  /** Assigns the best place to the task. */
  take(task: PendingTask): MatchOffer | undefined {
    if (this.#rules?.hasMovingPreferences === true)
      for (const place of this.#places)
        place.points = place.nodePoints + this.#rules.podPoints(place.remainder.offer.agent);
    let best: Place | undefined;
    for (const place of this.#places)
      if ((best === undefined || this.#isBetter(place, best)) && this.#isOpen(place, task))
        best = place;
    if (best === undefined) return undefined;
    const { remainder } = best;
    remainder.resources = subtract(remainder.resources, this.group.resources);
    remainder.revocable = subtract(remainder.revocable, this.group.revocable);
    best.left = leftOver(remainder, this.group);
    this.#spread.add(remainder.offer.agent);
    best.onAgent.instances++;
    if (best.attributes[ZONE] !== undefined) best.inZone.instances++;
    if (!hasRoom(remainder.resources, remainder, this.group)) this.#places.delete(best);
    return remainder.offer;
  }

  #isOpen({ remainder, attributes, holds }: Place, { group, instance }: PendingTask): boolean {
    const { agent } = remainder.offer;
    if (this.#input.places !== undefined && this.#input.places.left(agent) <= 0) return false;
    if (this.#rules?.podFault(agent) !== undefined) return false;
    const free = holds
      .filter((hold) => hold.jobKey !== group.jobKey || hold.instance !== instance)
      .reduce((rest, hold) => subtract(rest, hold.resources), remainder.resources);
    if (holds.length > 0 && !hasRoom(free, remainder, group)) return false;
    const perValue = (attribute: string, value: string): number =>
      this.#spread.perValue(attribute, value);
    return brokenConstraint(group.constraints, attributes, perValue) === undefined;
  }

  #isBetter(place: Place, other: Place): boolean {
    if (place.isDoubted !== other.isDoubted) return other.isDoubted;
    if (place.points !== other.points) return place.points > other.points;
    if (this.group.spread !== true) return place.left < other.left;
    return (
      (place.onAgent.instances - other.onAgent.instances ||
        place.inZone.instances - other.inZone.instances ||
        place.left - other.left) < 0
    );
  }
}

const NO_HOLDS: readonly CapacityHold[] = [];

const hasRoom = (free: Resources, { revocable }: Remainder, group: TaskGroup): boolean =>
  fits(group.resources, free) && fits(group.revocable, revocable);

/**
 * Best-fit score: the milli-CPU and MiB left over, weighted to a similar scale for common machines
 * (4 GiB per core).
 */
function leftOver({ resources }: Remainder, group: TaskGroup): number {
  const rest = subtract(resources, group.resources);
  return amountOf(rest, 'cpus') * 4 + amountOf(rest, 'mem') / 2 ** 20;
}

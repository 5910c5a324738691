import type { AgentId, OfferId } from '../../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../../common/model/job.ts';
import { poolOf } from '../../../../../common/model/pools.ts';
import { fits, min, type Resources, sumOf } from '../../../../../common/model/resources.ts';
import { inRounds } from '../../../placement/accumulation/inRounds.ts';
import { obstacleOn } from '../../../placement/preemption/agentObstacle.ts';
import { delayOn } from '../../../placement/preemption/delay.ts';
import type { Forecast, Placed } from '../../../placement/preemption/forecast.ts';
import type { Accumulation } from '../../holds/accumulatedHolds.ts';
import type { HoldRequest } from '../../holds/holdBook.ts';
import type { Handovers } from '../handovers.ts';

/** A *place* is the room that is accumulated for one instance on one agent. `hold` reserves it. */
export interface JudgedPlace {
  readonly hold: HoldRequest;
  /** The instance's group, or undefined if the instance is not pending. */
  readonly group: TaskGroup | undefined;
  /**
   * - `free`: the instance fits now.
   * - `coming`: it fits once the terminating tasks have ended.
   * - `short`: it does not fit yet.
   */
  readonly state: 'free' | 'coming' | 'short';
  /**
   * True if a member of a started gang has enough room, but its owner has yet to create its Pod.
   */
  readonly isIdle?: boolean;
  /** What `Forecast.place` returned. If the place is `lacking`, that has been undone again. */
  readonly placed?: Placed;
  /** The offers that still have a part of the room. */
  readonly rescind?: readonly OfferId[];
}

export interface JudgedAccumulation extends Omit<Accumulation, 'places'> {
  /** What the first instance needs. If no instance is pending, `status.gathering` gives the size. */
  readonly group: TaskGroup;
  readonly places: readonly JudgedPlace[];
  /** The pool of the first place. */
  readonly pool: string;
  /**
   * The places that lack room (`short`) or a Pod (`isIdle`), so that the instance cannot start yet.
   * The members of a gang start only together. So until a gang has started, one `short` place puts
   * all its places in this list.
   */
  readonly lacking: readonly JudgedPlace[];
}

/**
 * Adds accumulated room to the forecast of a pass. The constructor tries each instance at its
 * place. Those that can start stay in the forecast, and count as running tasks. The other places
 * (`lacking`) appear free, except during a call of `beside`. If they appeared occupied, two
 * accumulating workloads could block each other.
 */
export class AccumulatedPlaces {
  readonly accumulations: readonly JudgedAccumulation[];
  readonly #forecast: Forecast;
  readonly #handovers: Handovers;

  constructor(
    { forecast, handovers }: { readonly forecast: Forecast; readonly handovers: Handovers },
    accumulations: readonly Accumulation[],
    fallbackGroup: (accumulation: Accumulation) => TaskGroup,
  ) {
    this.#forecast = forecast;
    this.#handovers = handovers;
    this.accumulations = accumulations.map((accumulation) =>
      this.#judge(accumulation, fallbackGroup(accumulation)),
    );
  }

  of(jobKey: string): JudgedAccumulation | undefined {
    return this.accumulations.find(({ workload }) => workload.key === jobKey);
  }

  /**
   * Calls `decide` while the `lacking` places of these accumulations are occupied, so that it
   * cannot give them to other work. `held` is the room that they have so far. A workload with a
   * burst occupies its full size, so that it also gets the room that victims would leave.
   */
  beside<T>(accumulations: readonly JudgedAccumulation[], decide: (held: Resources) => T): T {
    const forecast = this.#forecast;
    const held: Resources[] = [];
    const placed: Placed[] = [];
    for (const { group: first, lacking } of accumulations)
      for (const { hold, group = first } of lacking) {
        const agent = forecast.agents.get(hold.agent);
        if (agent === undefined) continue;
        const free = min(hold.resources, forecast.hostFor(agent, group).resources);
        held.push(free);
        const resources = forecast.bursts.keepsRoomFor(group) ? hold.resources : free;
        // With `isWhole: false`, the task takes room but does not count in its role's share.
        placed.push(forecast.place({ ...group, resources }, agent, { isWhole: false }));
      }
    forecast.visits += PLACE_VISITS * placed.length;
    const decision = decide(sumOf(held));
    for (const task of placed) forecast.unplace(task);
    return decision;
  }

  /** Returns the offers that would keep some members of a gang from starting with the others. */
  offersInTheWay(): readonly OfferId[] {
    const starting = this.accumulations.filter(
      ({ group, lacking, places }) => group.gang && lacking.length < places.length,
    );
    return [
      ...new Set(starting.flatMap(({ places }) => places.flatMap(({ rescind = [] }) => rescind))),
    ];
  }

  /**
   * The room of a member without a Pod (`isIdle`) appears free, so the pass may have given it to
   * other work. Returns the holds on these agents whose member no longer fits for that reason.
   */
  takenOn(agents: ReadonlySet<AgentId>): readonly HoldRequest[] {
    const forecast = this.#forecast;
    const stillFitting: Placed[] = [];
    const taken: HoldRequest[] = [];
    for (const { hold, group, isIdle } of this.accumulations.flatMap(({ lacking }) => lacking)) {
      const agent = forecast.agents.get(hold.agent);
      if (!isIdle || !group || !agent || !agents.has(agent.id)) continue;
      if (fits(group.resources, forecast.hostFor(agent, group).resources))
        stillFitting.push(forecast.place(group, agent, { isWhole: false }));
      else taken.push(hold);
    }
    for (const task of stillFitting) forecast.unplace(task);
    return taken;
  }

  /** Finds the state of each place, and leaves the instances that can start in the forecast. */
  #judge(accumulation: Accumulation, fallbackGroup: TaskGroup): JudgedAccumulation {
    const forecast = this.#forecast;
    const {
      places,
      placed: startable,
      hasStarted,
    } = this.#placeInstances(accumulation, fallbackGroup);
    const [first] = places;
    const group = first?.group ?? fallbackGroup;
    const { name: pool } = poolOf(first && forecast.agents.get(first.hold.agent));
    const lacking = places.filter(({ state, isIdle }) => state === 'short' || isIdle);
    const isIncompleteGang = group.gang !== undefined && !hasStarted && lacking.length > 0;
    // A gang starts whole or not at all. The `[]` says that an accumulation has no victims.
    for (const task of startable)
      if (isIncompleteGang) forecast.unplace(task);
      else this.#handovers.add(task, []);
    return { ...accumulation, group, pool, places, lacking: isIncompleteGang ? places : lacking };
  }

  /**
   * Tries each instance at its place, and leaves those that fit and are not idle in the forecast.
   */
  #placeInstances(accumulation: Accumulation, fallbackGroup: TaskGroup) {
    const { workload, places: holds } = accumulation;
    const forecast = this.#forecast;
    const groups = new Map(workload.pending.map(({ task }) => [task.instance, task.group]));
    const members = forecast.stayingOf(workload.uid).length;
    const hasStarted = members > 0;
    // Starting a gang takes several writes, so some members may run while others still wait. The
    // waiting members may then use room that is guaranteed to other roles (`HeldForGuarantee`).
    // Otherwise the running members would be evicted for nothing. Quota limits still apply.
    const isHalfStarted =
      hasStarted &&
      accumulation.record.phase === 'Starting' &&
      members < (workload.gang?.minCount ?? 0);
    const instancesWithoutPod = new Set(
      workload.pending.flatMap(({ task }) => (task.isExpected ? task.instance : [])),
    );
    const startable: Placed[] = [];
    const idle: Placed[] = [];
    const places = holds.map(
      (hold): JudgedPlace => ({ hold, group: groups.get(hold.instance), state: 'short' }),
    );
    // While an instance waits for a terminating task, both are charged for the same room. `add`
    // notes that, and `allows` is true if nothing but this double count delays an instance. Work on
    // a copy, because the places of a gang count only if all of them have room.
    const handovers = this.#handovers.copy();
    // The callback returns whether the instance fits. If the rules of one instance can depend on
    // the others, `inRounds` tries those that failed again, until a round places none.
    inRounds(
      { ...fallbackGroup, ...(workload.gang && { gang: workload.gang }) },
      [...holds.entries()],
      ([at, hold]) => {
        const group = groups.get(hold.instance);
        const agent = forecast.agents.get(hold.agent);
        if (!group || !agent) return false;
        const code = obstacleOn(forecast, group, agent)?.veto.code;
        if (code !== undefined && !(isHalfStarted && code === 'HeldForGuarantee')) return false;
        const { awaitsTasks, rescind } = delayOn(forecast, group, agent, () =>
          handovers.allows(group, agent, hold.purpose),
        );
        const isIdle = hasStarted && instancesWithoutPod.has(hold.instance);
        const task = forecast.place(group, agent);
        handovers.add(task, []);
        if (isIdle) idle.push(task);
        else startable.push(task);
        const state = awaitsTasks ? 'coming' : 'free';
        places[at] = { hold, group, state, isIdle, placed: task, rescind };
        return true;
      },
    );
    // Show the room of the `idle` members as free, so that more important work can take it. Such
    // work could not get the room by preemption, because these members have no Pod to evict yet.
    for (const task of idle) forecast.unplace(task);
    // Drop the cached fit checks of these groups, which every later step would have to update.
    for (const group of new Set(groups.values())) forecast.forget(group);
    return { places, placed: startable, hasStarted };
  }
}

/** The visits that it costs to place and remove one hold. */
const PLACE_VISITS = 10;

import type { TaskGroup } from '../../../../../common/model/job.ts';
import { min, type Resources, sumOf } from '../../../../../common/model/resources.ts';
import { inRounds } from '../../../placement/gathering/inRounds.ts';
import { delayOn } from '../../../placement/preemption/delay.ts';
import type { Forecast, Placed } from '../../../placement/preemption/forecast.ts';
import { obstacleOn } from '../../../placement/preemption/obstacle.ts';
import type { Gatherer } from '../../holds/gatheredHolds.ts';
import type { HoldRequest } from '../../holds/holdBook.ts';

/** One place of a gatherer, as a pass sees it. */
export interface JudgedPlace {
  readonly hold: HoldRequest;
  /** Undefined if the instance is not pending. */
  readonly group: TaskGroup | undefined;
  /** `coming`: the instance fits once the tasks that are being stopped have ended. */
  readonly state: 'free' | 'coming' | 'short';
  /** True if the room suffices for an expected member of a started gang. The place stays open. */
  readonly isIdle?: boolean;
}

export interface JudgedGatherer extends Omit<Gatherer, 'places'> {
  /** The group of its pending instances, or a stand-in. */
  readonly group: TaskGroup;
  readonly places: readonly JudgedPlace[];
  /** The places that do not suffice yet. Those of a gang suffice only together. Idle places are open too. */
  readonly open: readonly JudgedPlace[];
}

/**
 * The gathered room in the forecast of a pass. Places that suffice count as running tasks. Open
 * places are judged without those of all other gatherers, so no two holds wait for each other, and
 * they are in the forecast only while a decision must leave them alone.
 */
export class GatheredPlaces {
  readonly gatherers: readonly JudgedGatherer[];
  readonly #forecast: Forecast;

  constructor(
    forecast: Forecast,
    gatherers: readonly Gatherer[],
    standIn: (gatherer: Gatherer) => TaskGroup,
  ) {
    this.#forecast = forecast;
    this.gatherers = gatherers.map((gatherer) => this.#judge(gatherer, standIn(gatherer)));
  }

  of(jobKey: string): JudgedGatherer | undefined {
    return this.gatherers.find(({ workload }) => workload.key === jobKey);
  }

  /** Calls `decide` while the room that these gatherers hold is in the forecast. */
  beside<T>(gatherers: readonly JudgedGatherer[], decide: (held: Resources) => T): T {
    const forecast = this.#forecast;
    const placed = gatherers.flatMap(({ group, open }) =>
      open.flatMap(({ hold }) => {
        const agent = forecast.agents.get(hold.agent);
        if (agent === undefined) return [];
        const resources = min(hold.resources, forecast.hostFor(agent, group).resources);
        return forecast.place({ ...group, resources }, agent, { isWhole: false });
      }),
    );
    forecast.visits += PLACE_VISITS * placed.length;
    const decision = decide(sumOf(placed.map(({ group }) => group.resources)));
    for (const one of placed) forecast.unplace(one);
    return decision;
  }

  #judge(gatherer: Gatherer, standIn: TaskGroup): JudgedGatherer {
    const { workload, places: holds } = gatherer;
    const forecast = this.#forecast;
    const groups = new Map(workload.pending.map(({ task }) => [task.instance, task.group]));
    const hasStarted = forecast.stayingOf(workload.uid).length > 0;
    const expected = new Set(
      workload.pending.flatMap(({ task }) => (task.isExpected ? task.instance : [])),
    );
    const [placed, idle]: [Placed[], Placed[]] = [[], []];
    const places = holds.map(
      (hold): JudgedPlace => ({ hold, group: groups.get(hold.instance), state: 'short' }),
    );
    inRounds(standIn, [...holds.entries()], ([at, hold]) => {
      const [group, agent] = [groups.get(hold.instance), forecast.agents.get(hold.agent)];
      if (!group || !agent || obstacleOn(forecast, group, agent) !== undefined) return false;
      const { awaitsTasks } = delayOn(forecast, group, agent);
      const isIdle = hasStarted && expected.has(hold.instance);
      (isIdle ? idle : placed).push(forecast.place(group, agent));
      places[at] = { hold, group, state: awaitsTasks ? 'coming' : 'free', isIdle };
      return true;
    });
    // No task could be preempted in an idle place, so more important work must be able to take it.
    for (const one of idle) forecast.unplace(one);
    for (const group of new Set(groups.values())) forecast.forget(group);
    const group = places[0]?.group ?? standIn;
    const short = places.filter(({ state, isIdle }) => state === 'short' || isIdle);
    const isForming = group.gang !== undefined && !hasStarted;
    if (!isForming || short.length === 0) return { ...gatherer, group, places, open: short };
    for (const one of placed) forecast.unplace(one);
    return { ...gatherer, group, places, open: places };
  }
}

/** The cost of placing and removing a hold, in visits of a task. */
const PLACE_VISITS = 10;

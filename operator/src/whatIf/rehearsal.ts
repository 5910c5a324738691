import type { AgentId } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { parseJobKey } from '../../../common/model/keys.ts';
import { entryOf } from '../../../common/model/memo.ts';
import type { LedgerEntry, QuotaLedger } from '../capacity/quotaLedger.ts';
import type { GatheredSnapshot } from '../capacity/snapshot.ts';
import { quotaLedgerAt } from '../placement/clusterFigures.ts';
import { gatherSimulation } from '../placement/gather/gatherSimulation.ts';
import type { Decision } from '../placement/preemption/decidePreemption.ts';
import type { Simulation } from '../placement/simulation.ts';
import { byTierAndPriority } from '../sharing/rank.ts';
import type { TaskView } from '../tasks/taskView.ts';
import { headOf } from './lines.ts';
import { type Batch, placeLine, tiedTo } from './placeLine.ts';
import type { SupposedCluster } from './supposeCluster.ts';
import { preemptionDelayMs, TurnOrder } from './turnOrder.ts';
import type { Line } from './types.ts';

/** What all rehearsals of one question share. */
export interface Setting {
  readonly cluster: SupposedCluster;
  /** The snapshot at the time of the question, with the roles of the manifest. */
  readonly gathered: GatheredSnapshot;
  readonly lines: readonly Line[];
  readonly hidesOtherNamespaces: boolean;
}

/** What becomes of a line. */
export interface Outcome {
  /** The tries in free room. A gang that is not `isServed` leaves that room to others. */
  readonly batches: Batch[];
  /** The searches for victims, one for each batch that lacks room. */
  readonly decisions: Decision[];
  /** False for a gang that gets no room for its minimum, not even by preemption. */
  isServed: boolean;
}

type Step = { readonly line: Line } & (
  | { readonly kind: 'start'; readonly group: TaskGroup; readonly agent: AgentId }
  | { readonly kind: 'stop'; readonly task: TaskView }
);

const MAX_SEARCHES = 8;

export const roomOf = ({ batches }: { readonly batches: readonly Batch[] }): number =>
  batches.reduce((sum, { agents }) => sum + agents.length, 0);

export const plansOf = ({ decisions }: Outcome) => decisions.flatMap(({ plans }) => plans);

/**
 * Plays the lines of a manifest in one order of arrival. Lines that arrive together first take turns
 * in the free room, and then search for victims, as the scheduler and its passes would have them do.
 *
 * Every start and eviction is a step in one list. The simulation of each role catches up with that
 * list before it is used, and each search for victims is given it. So no two lines count on the same
 * room, quota or victim.
 */
export class Rehearsal {
  readonly outcomes = new Map<Line, Outcome>();
  readonly #setting: Setting;
  readonly #order: TurnOrder;
  readonly #steps: Step[] = [];
  readonly #simulations = new Map<string, { readonly simulation: Simulation; steps: number }>();

  constructor(setting: Setting) {
    this.#setting = setting;
    this.#order = new TurnOrder(setting.cluster);
  }

  *arrive(lines: readonly Line[]): Generator<void, void> {
    for (const line of lines)
      this.outcomes.set(line, { batches: [], decisions: [], isServed: line.together === 0 });
    // A gang gets its room from the next pass, and so after the tasks that need only a turn.
    yield* this.#takeTurns(lines.filter(({ together }) => together === 0));
    yield* this.#takeTurns(lines.filter(({ together }) => together > 0));
    let short = lines.filter((line) => this.outcomeOf(line).batches.some(({ next }) => next));
    for (; short.length > 0; yield) {
      const [top] = short.map(headOf).sort(byTierAndPriority) as [TaskGroup];
      const line = this.#order.first(short.filter((each) => headOf(each).tier === top.tier));
      yield* this.#preempt(line);
      short = short.filter((each) => each !== line);
    }
  }

  /** Plays lines that start later, beside all that has started. They leave no step behind. */
  *tryLater(lines: readonly Line[]): Generator<void, void> {
    const { length } = this.#steps;
    yield* this.arrive(lines);
    this.#steps.length = length;
    for (const entry of this.#simulations.values())
      for (; entry.steps > length; entry.steps -= 1) entry.simulation.undo();
  }

  outcomeOf(line: Line): Outcome {
    return this.outcomes.get(line) as Outcome;
  }

  /** Returns how many tasks of a line would run once its victims have ended. */
  servedOf(line: Line): number {
    const outcome = this.outcomeOf(line);
    return outcome.isServed ? roomOf(outcome) + plansOf(outcome).length : 0;
  }

  victimsOf(line: Line): readonly TaskView[] {
    const outcome = this.outcomeOf(line);
    return outcome.isServed ? plansOf(outcome).flatMap(({ victims }) => victims) : [];
  }

  /** True if one more task of the line would start. */
  hasSpareRoom(line: Line): boolean {
    const single = { ...line, together: 0 };
    const tasks = [line.tasks[0]];
    const batches = placeLine(this.#setting.cluster, this.#simulationFor(line), single, tasks);
    return roomOf({ batches }) > 0;
  }

  /** True if a line that is short of room would find some in what the victims leave. */
  fitsAfterEvictions(line: Line): boolean {
    const rest = line.tasks.slice(this.servedOf(line));
    if (rest.length === 0 || this.#steps.every(({ kind }) => kind === 'start')) return false;
    if (line.together > 0 && this.outcomeOf(line).isServed) return false;
    const tasks = rest.slice(0, 1);
    const batches = placeLine(this.#setting.cluster, this.#simulationFor(line), line, tasks);
    return roomOf({ batches }) >= Math.max(1, line.together);
  }

  *#takeTurns(lines: readonly Line[]): Generator<void, void> {
    for (let open = lines; open.length > 0; yield) {
      const line = this.#order.first(open);
      if (!this.#takeTurn(line, open.length === 1)) open = open.filter((each) => each !== line);
    }
  }

  /** Starts one task, or all if nothing comes between them. Returns true if the line has more to try. */
  #takeTurn(line: Line, isAlone: boolean): boolean {
    const outcome = this.outcomeOf(line);
    const rest = line.tasks.slice(roomOf(outcome));
    const isAtOnce = isAlone || line.together > 0 || line.claims !== undefined;
    const tasks = isAtOnce ? rest : rest.slice(0, 1);
    const batches = placeLine(this.#setting.cluster, this.#simulationFor(line), line, tasks);
    outcome.batches.push(...batches);
    outcome.isServed = roomOf(outcome) >= line.together;
    if (outcome.isServed) this.#record(startsOf(line, batches));
    return tasks.length < rest.length && batches.every(({ next }) => next === undefined);
  }

  *#preempt(line: Line): Generator<void, void> {
    const outcome = this.outcomeOf(line);
    if (preemptionDelayMs(this.#setting.cluster, headOf(line)) === undefined) return;
    const own = outcome.isServed ? [] : startsOf(line, outcome.batches);
    for (const { next, tasks, agents } of outcome.batches) {
      if (next === undefined) continue;
      let { group } = next;
      // If no task has free room, the first plan ties the claim to its agent.
      let untied =
        roomOf(outcome) === 0 && line.claims?.oneByOne ? line.claims.exclusive : undefined;
      let missing =
        line.together > 0 ? tasks.length - agents.length : line.tasks.length - roomOf(outcome);
      // A search may stop after the tasks that one rule serves. The next pass then continues.
      for (let search = 0; missing > 0 && search < MAX_SEARCHES; search += 1) {
        yield;
        const decision = this.#search(line, group, untied ? 1 : missing, [...this.#steps, ...own]);
        outcome.decisions.push(decision);
        for (const { agent, victims } of decision.plans) {
          own.push(...victims.map((task): Step => ({ line, kind: 'stop', task })));
          own.push({ line, kind: 'start', group, agent: agent.id });
        }
        const [first] = decision.plans;
        if (first === undefined || decision.noPlan !== undefined || line.claims?.onePod) break;
        if (untied) group = tiedTo(this.#setting.cluster.world, group, untied, first.agent.id);
        untied = undefined;
        missing -= decision.plans.length;
      }
    }
    outcome.isServed = roomOf(outcome) + plansOf(outcome).length >= line.together;
    if (outcome.isServed) this.#record(own);
  }

  #search(line: Line, group: TaskGroup, tasks: number, steps: readonly Step[]): Decision {
    const { cluster, lines } = this.#setting;
    const starts = steps.filter((step) => step.kind === 'start');
    const isAlike = (step: (typeof starts)[number]): boolean =>
      step.line === line && step.group.resources === group.resources;
    const besides = starts.filter(isAlike).map(({ agent }) => agent);
    return cluster.preemption.propose(group, besides, tasks, {
      roles: cluster.roles,
      others: demandOf(lines.filter((each) => each !== line && !each.subjects[0].isDeferred)),
      started: starts.filter((step) => !isAlike(step)),
      stopped: steps.flatMap((step) => (step.kind === 'stop' ? step.task : [])),
    });
  }

  #record(steps: readonly Step[]): void {
    this.#steps.push(...steps);
    for (const step of steps) if (step.kind === 'start') this.#order.charge(step.group);
  }

  /** Returns a simulation with all steps so far, whose reports name only what the caller may see. */
  #simulationFor(line: Line): Simulation {
    const { cluster, gathered, lines, hidesOtherNamespaces } = this.#setting;
    const [{ role }, { namespace }] = [headOf(line), line.subjects[0]];
    const entry = entryOf(
      this.#simulations,
      hidesOtherNamespaces ? `${role} ${namespace}` : role,
      () => {
        const kept = quotaLedgerAt(gathered);
        const simulation = gatherSimulation({
          world: cluster.world,
          snapshot: gathered.snapshot,
          kept: hidesOtherNamespaces ? hideOtherNamespaces(kept, namespace) : kept,
          role,
          tasks: [],
          tasksOf: (uid) =>
            lines.find((each) => headOf(each).jobUid === uid)?.subjects[0].tasks ?? [],
          nowMs: cluster.clock.nowMs(),
          cluster: cluster.allocation.cluster(),
          podSlots: cluster.allocation.podSlots(),
        });
        return { simulation, steps: 0 };
      },
    );
    for (; entry.steps < this.#steps.length; entry.steps += 1)
      replay(entry.simulation, this.#steps[entry.steps] as Step);
    return entry.simulation;
  }
}

/** Makes exactly one step of the simulation, even on an agent that has joined since its snapshot. */
function replay(simulation: Simulation, step: Step): void {
  if (step.kind === 'stop') return simulation.remove(step.task);
  const host = simulation.hostOn(step.agent);
  if (host === undefined) simulation.nominate(step.group, step.agent, 1);
  else simulation.place(step.group, host);
}

const startsOf = (line: Line, batches: readonly Batch[]): Step[] =>
  batches.flatMap(({ group, agents }) =>
    agents.map((agent): Step => ({ line, kind: 'start', group, agent })),
  );

const demandOf = (lines: readonly Line[]) =>
  Array.from(
    Map.groupBy(
      lines.flatMap(({ tasks }) => tasks),
      ({ group }) => group,
    ),
    ([group, { length }]) => ({ group, tasks: length }),
  );

/** Gives all jobs outside the namespace one common name, and lists them first. */
function hideOtherNamespaces(kept: QuotaLedger, namespace: string): QuotaLedger {
  const isOwn = ({ jobKey }: LedgerEntry): boolean => parseJobKey(jobKey).namespace === namespace;
  const others = kept.filter((room) => !isOwn(room));
  return [
    ...others.map((room) => ({ ...room, jobKey: 'jobs of other namespaces' })),
    ...kept.filter(isOwn),
  ];
}

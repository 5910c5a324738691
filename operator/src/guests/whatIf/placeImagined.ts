import { isAuxiliary } from '../../../../common/model/gang.ts';
import type { AgentId } from '../../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { fits } from '../../../../common/model/resources.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { withDomain } from '../../jobs/gang/gangDomain.ts';
import { withGangPools } from '../../jobs/gang/gangPools.ts';
import type { WhatIf } from '../../jobs/whatIf/types.ts';
import {
  countStarts,
  preemptFor,
  simulationFor,
  startIn,
  type WhatIfOptions,
} from '../../jobs/whatIf/whatIf.ts';
import { allOrNone, inBestPlace } from '../../jobs/whatIf/whatIfGang.ts';
import { withMoves } from '../../jobs/whatIf/whatIfMoves.ts';
import { poolOfAgent } from '../../placement/gather/possibleNodes.ts';
import type { Simulation } from '../../placement/simulation.ts';
import { inSlices } from '../../runtime/inSlices.ts';
import { withPoolWait } from '../../scheduler/queue/poolWaits.ts';
import { taskViewOf } from '../../tasks/taskView.ts';

interface Question {
  /** The pending tasks of each PodSet. */
  readonly sets: readonly (readonly PendingTask[])[];
  readonly namespace: string;
  readonly running: readonly Pod[];
  readonly hidesOtherNamespaces: boolean;
}

type Placement = Omit<WhatIf, 'running' | 'wanted' | 'asked'>;

/** Equal tasks, and the agents of those that have room. */
type Batch = ReturnType<typeof startIn> & {
  readonly group: TaskGroup;
  readonly tasks: readonly PendingTask[];
};

const agentsOf = (batches: readonly Batch[]): AgentId[] => batches.flatMap(({ agents }) => agents);

/** Places the Pods of one owner, each gang whole or not at all, and looks for room for the rest. */
export async function placeImagined(
  options: WhatIfOptions,
  question: Question,
): Promise<Placement> {
  const { clock, sliceMs = Infinity } = options;
  const tasks = question.sets.flat();
  const first = tasks[0]?.group;
  if (first === undefined) return { starts: [] };
  const answer = await inSlices(placeSets(options, question), { clock, sliceMs });
  if (tasks.some(({ group }) => group !== first)) return answer;
  const counts = { running: 0, wanted: tasks.length, asked: tasks.length };
  const asked = { group: first, together: first.gang?.minCount ?? 0 };
  return withoutCounts(await withMoves(options, { ...counts, ...answer }, asked));
}

const withoutCounts = ({
  running: _running,
  wanted: _wanted,
  asked: _asked,
  ...rest
}: WhatIf): Placement => rest;

function* placeSets(options: WhatIfOptions, question: Question): Generator<void, Placement> {
  const started: Batch[] = [];
  let waiting: Placement | undefined;
  const sets = question.sets.filter((set) => set.length > 0);
  for (const [role, ofRole] of Map.groupBy(sets, (set) => (set[0] as PendingTask).group.role)) {
    const simulation = simulationFor(options, {
      ...question,
      role,
      tasks: question.running.map(taskViewOf),
    });
    for (const { group, agents } of started)
      for (const host of agents.flatMap((id) => simulation.hostOn(id) ?? []))
        simulation.place(group, host);
    for (const set of ofRole) {
      const batches = placeSet(options, simulation, set);
      const minCount = set[0]?.group.gang?.minCount ?? 0;
      waiting ??= yield* explainRest(options, { ...question, started, batches, minCount });
      // The further gangs of an owner are copies of this one.
      if (agentsOf(batches).length < minCount) break;
      started.push(...batches);
      yield;
    }
  }
  return { ...waiting, starts: countStarts(agentsOf(started)) };
}

/** The main part of a gang chooses its pool and domain. Elastic members follow a whole minimum. */
function placeSet(
  { world, clock, preemption }: WhatIfOptions,
  simulation: Simulation,
  set: readonly PendingTask[],
): Batch[] {
  const rankOf = ({ group: { gang } }: PendingTask) =>
    gang?.parts?.findIndex(({ name }) => name === gang.part) ?? 0;
  const sorted = set.toSorted((left, right) => rankOf(left) - rankOf(right));
  const batches: Batch[] = [];
  const confine = (group: TaskGroup): TaskGroup => {
    const [main] = batches;
    if (main === undefined || !group.gang)
      return inBestPlace(
        simulation,
        group,
        set.filter((task) => !isAuxiliary(task.group.gang)),
      );
    const domain = main.group.constraints.find(
      ({ ofGang, attribute }) => ofGang && attribute === group.gang?.topologyKey,
    );
    const pools = isAuxiliary(group.gang)
      ? []
      : main.agents.slice(0, 1).flatMap((id) => poolOfAgent(world, id) ?? []);
    return withDomain(withGangPools(world, group, pools), domain);
  };
  for (const isElastic of [false, true]) {
    if (batches.some(({ next }) => next !== undefined)) break;
    const due = sorted.filter((task) => (task.isElastic ?? false) === isElastic);
    for (const [own, alike] of Map.groupBy(due, ({ group }) => group)) {
      const { gang: _gang, ...group } = confine(
        withPoolWait(own, preemption.poolWaits.waitOf(own, clock.nowMs())),
      );
      const tasks = alike.map((task) => ({ ...task, group }));
      batches.push({ group, tasks, ...startIn(simulation, tasks) });
    }
  }
  return batches;
}

interface Rest extends Pick<Question, 'hidesOtherNamespaces'> {
  readonly started: readonly Batch[];
  readonly batches: readonly Batch[];
  readonly minCount: number;
}

/** Explains why tasks of one PodSet would wait, and whom they would preempt. */
function* explainRest(
  options: WhatIfOptions,
  { started, batches, minCount, hidesOtherNamespaces }: Rest,
): Generator<void, Placement | undefined> {
  const short = batches.find(({ next }) => next !== undefined);
  if (short === undefined) return undefined;
  const { group, whyNot } = short;
  const asked = batches.reduce((sum, { tasks }) => sum + tasks.length, 0);
  const agents = agentsOf(batches);
  const all = [...started, ...batches];
  const large = all.filter((batch) => fits(group.resources, batch.group.resources));
  const reasons = yield* preemptFor(options, {
    group,
    whyNot,
    hidesOtherNamespaces,
    besides: agentsOf(large),
    tasks: asked - agents.length,
  });
  const answer = allOrNone(
    { running: 0, wanted: asked, asked, starts: countStarts(agents), ...reasons },
    minCount,
  );
  const isExact =
    large.length === all.length &&
    all.every((batch) => fits(batch.group.resources, group.resources));
  return {
    ...withoutCounts(answer),
    ...(answer.preempts &&
      !isExact && { unjudged: 'the exact victims, because its Pods differ in size' }),
  };
}

import { describeWait } from '../../../common/explain/waits/describeWait.ts';
import { isAuxiliary } from '../../../common/model/gang.ts';
import type { AgentId } from '../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../common/model/job.ts';
import { decidePendingReport } from '../placement/decidePendingReport.ts';
import { decideStarts } from '../placement/decideStarts.ts';
import { poolOfAgent } from '../placement/gather/possibleNodes.ts';
import type { Simulation } from '../placement/simulation.ts';
import type { World } from '../runtime/world.ts';
import { withPoolWait } from '../scheduler/queue/poolWaits.ts';
import type { ClaimsVerdict } from '../workloads/claims/decideClaims.ts';
import { withDomain } from '../workloads/gangDomain.ts';
import { withGangPools } from '../workloads/gangPools.ts';
import { hostnameOf } from '../workloads/hostnameOf.ts';
import type { Line, WhatIf, WhatIfOptions } from './types.ts';
import { inBestPlace } from './whatIfGang.ts';

interface StartResult {
  /** The agent of each task that would start. */
  readonly agents: readonly AgentId[];
  /** The first task without room. Unset if the others wait only for a claim. */
  readonly next: PendingTask | undefined;
  /** Why the remaining tasks would wait, for capacity or for a claim. */
  readonly whyNot: Pick<WhatIf, 'why' | 'heldBack'>;
}

/** Equal tasks of a line, and the agents of the first ones, which have room. */
export interface Batch extends StartResult {
  readonly group: TaskGroup;
  readonly tasks: readonly PendingTask[];
}

/** Tries `tasks` of a line in free room, or all members of a gang. The simulation stays as it was. */
export function placeLine(
  options: WhatIfOptions,
  simulation: Simulation,
  line: Line,
  tasks: readonly PendingTask[],
): readonly Batch[] {
  const { world, clock, preemption } = options;
  const own = line.tasks[0].group;
  const { gang: _gang, ...group } = withPoolWait(
    own,
    preemption.poolWaits.waitOf(own, clock.nowMs())?.pools,
  );
  const batches =
    line.together > 0
      ? placeGang(options, simulation, line)
      : [startBatch(simulation, { world, group, tasks, claims: line.claims })];
  for (const batch of batches) simulation.forget(batch.group);
  for (const _agent of batches.flatMap(({ agents }) => agents)) simulation.undo();
  return batches;
}

/** The main part of a gang chooses its pool and domain. Elastic members follow a whole minimum. */
function placeGang(
  { world, clock, preemption }: WhatIfOptions,
  simulation: Simulation,
  { tasks: set, claims }: Line,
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
        withPoolWait(own, preemption.poolWaits.waitOf(own, clock.nowMs())?.pools),
      );
      batches.push(startBatch(simulation, { world, group, tasks: alike, claims }));
    }
  }
  return batches;
}

function startBatch(
  simulation: Simulation,
  { tasks, ...request }: Omit<StartRequest, 'pending'> & Pick<Batch, 'tasks'>,
): Batch {
  const { group } = request;
  const pending = tasks.map((task) => ({ ...task, group }));
  return { group, tasks, ...startClaimed(simulation, { ...request, pending }) };
}

interface StartRequest {
  readonly world: World;
  readonly group: TaskGroup;
  readonly pending: readonly PendingTask[];
  readonly claims: ClaimsVerdict | undefined;
}

/** Places instances, but only as many as can get free devices. */
function startClaimed(simulation: Simulation, request: StartRequest): StartResult {
  const { pending, claims } = request;
  const most = claims?.most ?? pending.length;
  const started = startAll(simulation, { ...request, pending: pending.slice(0, most) });
  if (most >= pending.length || started.next !== undefined) return started;
  return {
    ...started,
    whyNot: { why: `there are free devices for only ${most} of the instances` },
  };
}

/**
 * If a claim can be mounted on only one agent, the first instance determines that agent, and the
 * other instances must fit there too.
 */
function startAll(
  simulation: Simulation,
  { world, group, pending, claims }: StartRequest,
): StartResult {
  const volume = claims?.oneByOne === true ? claims.exclusive : undefined;
  const [first] = volume === undefined ? [] : decideStarts(simulation, pending.slice(0, 1));
  if (volume === undefined || first === undefined) return startIn(simulation, pending);
  if (claims?.onePod !== undefined) {
    const why = `PersistentVolumeClaim ${claims.onePod} is ReadWriteOncePod, so only one Pod can mount it`;
    return { agents: [first], next: undefined, whyNot: pending.length > 1 ? { why } : {} };
  }
  const pinned = tiedTo(world, group, volume, first);
  const followers = pending.slice(1).map((task) => ({ ...task, group: pinned }));
  const others = startIn(simulation, followers);
  return { ...others, agents: [first, ...others.agents] };
}

/** Confines a group to the agent to which its first task has tied a claim. */
export function tiedTo(world: World, group: TaskGroup, claim: string, agent: AgentId): TaskGroup {
  const values = [hostnameOf(world, agent)];
  const here = { attribute: 'hostname', operator: 'In', values, claim } as const;
  return { ...group, constraints: [...group.constraints, here] };
}

function startIn(simulation: Simulation, pending: readonly PendingTask[]): StartResult {
  const agents = decideStarts(simulation, pending);
  const next = pending[agents.length];
  if (next === undefined) return { agents, next, whyNot: {} };
  const { causes, heldBack } = decidePendingReport(simulation, next.group);
  return { agents, next, whyNot: { why: describeWait(causes), heldBack } };
}

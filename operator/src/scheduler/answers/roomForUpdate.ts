import type { AgentId } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { lazy } from '../../../../common/model/memo.ts';
import { fits } from '../../../../common/model/resources.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { hasReclaim } from '../../allocator/sharingAt.ts';
import { slotsLeft } from '../../capacity/podSlots.ts';
import { roleTableOf } from '../../capacity/roleTable.ts';
import { allocationsOn } from '../../capacity/snapshot.ts';
import { agentsById, clusterFigures, kindsOf } from '../../placement/clusterFigures.ts';
import type { Replaceable } from '../../placement/decideReplaceable.ts';
import { Budgets } from '../../placement/preemption/budgets.ts';
import { ruleFor } from '../../placement/preemption/rules.ts';
import type { RoomOnAgent, Simulation } from '../../placement/simulation.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { isStuckTerminating } from '../../tasks/terminating.ts';
import { whyNotPreempting } from '../mayPreempt.ts';
import type { PreemptionAnswers } from '../passes/preemptionController.ts';
import { type ClusterSources, simulate } from './explainWaiting.ts';

/** The tasks of a workload that an update wants to replace. */
export interface Replacement {
  readonly group: TaskGroup;
  /** When the update began. The delays of preemption and reclaim count from then. */
  readonly sinceMs: number;
  /** The tasks that are next in turn. */
  readonly tasks: readonly TaskView[];
  /** True if the successors of tasks that were stopped earlier still need room. */
  readonly owesRoom: boolean;
  readonly preemption?: PreemptionAnswers | undefined;
}

interface UpdateSources extends ClusterSources {
  readonly currentSnapshot: ClusterSources['snapshot'];
  /** The free room that the updates of other jobs count on. */
  readonly planned: () => readonly RoomOnAgent[];
}

type Decide = (simulation: Simulation) => Replaceable<TaskView>;

interface Victims {
  readonly tasks: readonly TaskView[];
  /** What protects the other tasks that rank below the group. */
  readonly whyNotMore?: string | undefined;
}

/**
 * Calls `decide` with the cluster as it is without the tasks that the successors may stop now.
 * The shared snapshot may lack the latest successors, so free room is confirmed in a current one.
 */
export function roomForUpdate(
  sources: UpdateSources,
  replacement: Replacement,
  decide: Decide,
): Replaceable<TaskView> {
  const found = findRoom(sources, replacement, decide);
  const takesFreeRoom = (task: TaskView): boolean =>
    found.agents?.get(task) !== task.agent || needsMore(replacement.group, task);
  if (!found.tasks.some(takesFreeRoom)) return found;
  const current = { ...sources, snapshot: lazy(sources.currentSnapshot) };
  return findRoom(current, replacement, (simulation) => {
    for (const room of sources.planned()) simulation.setAside(room);
    return decide(simulation);
  });
}

function findRoom(
  sources: ClusterSources,
  replacement: Replacement,
  decide: Decide,
): Replaceable<TaskView> {
  const inPlace = roomInPlace(sources, replacement, decide);
  if (inPlace !== undefined) return inPlace;
  const { world, nowMs } = sources;
  const { group, sinceMs, tasks, preemption } = replacement;
  const { snapshot, ledger } = sources.snapshot();
  const role = roleTableOf(world.roles.list(), world.quotas.list()).roleOf.get(group.role);
  const forbidden = whyNotPreempting(role, { sinceMs, nowMs });
  const without = (victims: Victims): Replaceable<TaskView> => {
    const found = decide(simulateWithout(sources, group, victims.tasks));
    const { whyNotMore } = victims;
    return found.held && whyNotMore ? { ...found, held: `${found.held}; ${whyNotMore}` } : found;
  };
  if (preemption === undefined || group.tier !== 'preemptible' || !hasReclaim(snapshot.roles)) {
    if (!kindsOf(ledger.tasks).some((kind) => ruleFor(group, kind))) return without({ tasks: [] });
    return without(
      forbidden ? { tasks: [], whyNotMore: forbidden } : lowerTasks(sources, replacement),
    );
  }
  // Under reclaim each victim changes which others are borrowed, so only a plan can name them.
  const asItIs = without({ tasks: [] });
  if (asItIs.held === undefined) return asItIs;
  const { plans, noPlan, changesAtMs } = preemption.propose(group, [], tasks.length, {
    tasks,
    sinceMs,
  });
  const victims = plans.flatMap((plan) => plan.victims);
  if (forbidden && victims.length > 0) return without({ tasks: [], whyNotMore: forbidden });
  const later = Number.isFinite(changesAtMs)
    ? `further tasks of other roles cannot be reclaimed before ${isoTime(changesAtMs)}`
    : undefined;
  return without({ tasks: victims, whyNotMore: noPlan?.isBlocked ? noPlan.why : later });
}

/** Tries the usual case, which reads no other agent: each successor fits where its old task runs. */
function roomInPlace(
  sources: ClusterSources,
  { group, tasks, owesRoom }: Replacement,
  decide: Decide,
) {
  // A successor that needs no more than its old task takes nothing from the earlier successors.
  if (owesRoom && tasks.some((task) => needsMore(group, task))) return undefined;
  const { snapshot } = sources.snapshot();
  const own = new Set(tasks.flatMap(({ agent }) => agentsById(snapshot.agents).get(agent) ?? []));
  const podSlots = slotsWithout(sources, []);
  const found = decide(simulate(sources, group, snapshot, { agents: [...own], podSlots }));
  return tasks.every((task) => found.agents?.get(task) === task.agent) ? found : undefined;
}

const needsMore = ({ tier, resources, revocable }: TaskGroup, old: TaskView): boolean =>
  tier !== old.tier || !fits(resources, old.resources) || !fits(revocable, old.revocable);

/** Returns the tasks of a lower tier or priority, as far as their budgets allow. */
function lowerTasks({ world, snapshot, nowMs }: ClusterSources, replacement: Replacement): Victims {
  const { group } = replacement;
  const budgets = new Budgets(world.budgets.list(), new Map());
  const lower = snapshot().ledger.tasks.filter(
    (task) =>
      task.jobKey !== group.jobKey && ruleFor(group, task) && !isStuckTerminating(task.pod, nowMs),
  );
  // A budget is best spent where the old tasks leave room.
  const near = replacement.tasks.flatMap((old) => lower.filter(({ agent }) => agent === old.agent));
  const tasks: TaskView[] = [];
  let whyNotMore: string | undefined;
  for (const task of new Set([...near, ...lower])) {
    const limit = budgets.limitOf(task.pod);
    if (limit === undefined || limit.left-- > 0) tasks.push(task);
    else whyNotMore ??= `preemption is limited ${limit.cause}`;
  }
  return { tasks, whyNotMore };
}

function simulateWithout(sources: ClusterSources, group: TaskGroup, victims: readonly TaskView[]) {
  const { snapshot, ledger } = sources.snapshot();
  const podSlots = slotsWithout(sources, victims);
  if (victims.length === 0 && !snapshot.allocations.some(({ yieldsToHolds }) => yieldsToHolds))
    return simulate(sources, group, snapshot, { podSlots });
  const gone = new Set(victims);
  const tasks = ledger.tasks.filter((task) => !gone.has(task));
  const staying = allocationsOn({ tasks, offers: [], holds: [], reservations: new Map() });
  const holds = snapshot.allocations.filter(
    ({ kind, yieldsToHolds }) => kind === 'hold' && !yieldsToHolds,
  );
  return simulate(
    sources,
    group,
    { ...snapshot, allocations: [...staying, ...holds] },
    { podSlots },
  );
}

/** The Pod slots that are free after the victims have ended, unless they are held. */
function slotsWithout(sources: ClusterSources, victims: readonly TaskView[]) {
  const { snapshot, ledger } = sources.snapshot();
  const victimsOn = Map.groupBy(victims, ({ agent }) => agent);
  const left = (id: AgentId): number => {
    const agent = agentsById(snapshot.agents).get(id);
    const free = slotsLeft(sources.world, id, ledger) + (victimsOn.get(id)?.length ?? 0);
    if (free <= 0 || agent === undefined) return free;
    const { taken } = clusterFigures(snapshot).roomOn(agent);
    const held = taken.filter((it) => it.kind === 'hold' && !it.yieldsToHolds);
    return Math.max(0, free - held.length);
  };
  return { left };
}

import type { TaskGroup } from '../../../common/model/job.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import { hasReclaim } from '../allocator/sharingAt.ts';
import { roleTableOf } from '../capacity/roleTable.ts';
import { allocationsOn } from '../capacity/snapshot.ts';
import { agentsById, kindsOf } from '../placement/clusterFigures.ts';
import type { Replaceable } from '../placement/decideReplaceable.ts';
import { Budgets } from '../placement/preemption/budgets.ts';
import { ruleFor } from '../placement/preemption/rules.ts';
import type { Simulation } from '../placement/simulation.ts';
import type { TaskView } from '../tasks/taskView.ts';
import { isStuckTerminating } from '../tasks/terminating.ts';
import { type ClusterSources, simulate } from './explainWaiting.ts';
import { whyNotPreempting } from './mayPreempt.ts';
import type { PreemptionAnswers } from './preemption/preemptionController.ts';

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

type Decide = (simulation: Simulation) => Replaceable<TaskView>;

interface Victims {
  readonly tasks: readonly TaskView[];
  /** What protects the other tasks that rank below the group. */
  readonly whyNotMore?: string | undefined;
}

/** Calls `decide` with the cluster as it is without the tasks that the successors may stop now. */
export function roomForUpdate(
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
  if (owesRoom) return undefined;
  const { snapshot } = sources.snapshot();
  const own = new Set(tasks.flatMap(({ agent }) => agentsById(snapshot.agents).get(agent) ?? []));
  const found = decide(simulate(sources, group, snapshot, [...own]));
  return tasks.every((task) => found.agents?.get(task) === task.agent) ? found : undefined;
}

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
  if (victims.length === 0 && !snapshot.allocations.some(({ isGathered }) => isGathered))
    return simulate(sources, group, snapshot);
  const gone = new Set(victims);
  const tasks = ledger.tasks.filter((task) => !gone.has(task));
  const staying = allocationsOn({ tasks, offers: [], holds: [], reservations: new Map() });
  const holds = snapshot.allocations.filter(
    ({ kind, isGathered }) => kind === 'hold' && !isGathered,
  );
  return simulate(sources, group, { ...snapshot, allocations: [...staying, ...holds] });
}

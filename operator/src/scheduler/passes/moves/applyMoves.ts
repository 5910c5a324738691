import type { PendingTask } from '../../../../../common/model/job.ts';
import { isEmpty } from '../../../../../common/model/resources.ts';
import { isoTime } from '../../../../../common/model/timestamps.ts';
import { formatResources } from '../../../../../common/schema/quantity.ts';
import { occupy } from '../../../placement/preemption/delay.ts';
import { taskViewOf } from '../../../tasks/taskView.ts';
import { graceMsOf } from '../../goneByMs.ts';
import { FIRST_SUCCESSOR } from '../../holds/replacements.ts';
import { subjectOf } from '../../records/decideStep.ts';
import type { TaskMove } from '../../workload.ts';
import { commitPlan } from '../commitPlan.ts';
import type { GatheredState } from '../gatherPreemption.ts';
import type { Pass } from '../pass.ts';
import type { Committed, PlannedTask } from '../plan.ts';
import type { PlanTools } from '../planTools.ts';
import { earnsEviction } from './decideDestination.ts';
import type { MovePlan, PlannedMove } from './decideMoves.ts';

/** The replacements of guests get numbers from here on, which no other Pod of a PodSet reaches. */
const FIRST_MOVED_GUEST = Math.floor(FIRST_SUCCESSOR / 2);

interface Moves {
  readonly state: GatheredState;
  /** The waiting tasks, and the plan for each, in the same order. */
  readonly tasks: readonly PendingTask[];
  readonly plans: readonly MovePlan[];
  /** True for a gang, whose plans are stored together or not at all. */
  readonly isWhole: boolean;
  /** The moves are abandoned if their tasks cannot be stopped by this time. */
  readonly readyByMs: number;
}

/** Enters the chosen moves in the forecast, and stores them like preemptions. It changes no Pod. */
export async function applyMoves(
  tools: PlanTools,
  pass: Pass,
  { state, tasks, plans, isWhole, readyByMs }: Moves,
): Promise<Committed> {
  const { forecast } = state;
  const numberOf = numbering(tools);
  const planned = plans.map(({ group, agent, moves }, at): PlannedTask => {
    const task = tasks[at] as PendingTask;
    const victims = moves.map((move) => move.task);
    // Remove the moving tasks from the forecast. `occupy` then places their replacements and the
    // waiting task, and returns the offers that must be rescinded for each.
    for (const victim of victims) forecast.toggle(victim);
    const rescind = moves.flatMap((move) => occupy(forecast, move.group, move.to).rescind);
    rescind.push(...occupy(forecast, group, agent).rescind);
    const stored = moves.map((move) => storedMove(move, numberOf(move)));
    const routes = stored.map(({ pod, to }) => `${pod} to ${to}`).join(', ');
    const message = `moves ${routes} to free capacity on ${agent.id} for ${subjectOf(group.jobKey, task.instance)}`;
    const delay = { rescind, awaitsTasks: true, awaitsQuota: true };
    return {
      task,
      // No dry run yet for a task whose budget allows the eviction only once its replacement runs.
      askedLater: moves.flatMap((move) => (earnsEviction(state.budgets, move) ? move.task : [])),
      plan: { ...delay, agent, victims, rules: [], rule: undefined, quotaRole: undefined },
      move: {
        rule: 'Move',
        victims: [], // An older release, which knows no moves, must evict none of these tasks.
        moves: stored,
        readyBy: isoTime(readyByMs),
        graceDeadline: isoTime(
          readyByMs + Math.max(0, ...victims.map(({ pod }) => graceMsOf(pod))),
        ),
        message: message.slice(0, 1024),
      },
    };
  });
  return await commitPlan(tools, pass, { planned, state, isWhole });
}

/**
 * Returns a function that gives each replacement its instance number. An extra instance gets a number
 * above all others of its job, because the job stops its highest instance if the move is abandoned.
 */
function numbering({ world, workloads }: PlanTools): (move: PlannedMove) => number {
  const last = new Map<string, number>();
  return ({ task, keepsNumber, group: { jobKey } }) => {
    if (keepsNumber) return task.instance;
    const isGuest = task.pod.guest !== undefined;
    // The numbers from `FIRST_SUCCESSOR` on belong to the successors of guests.
    const used = [
      ...world.pods.byIndex('job', jobKey).map(taskViewOf),
      ...(workloads.get(jobKey)?.records.moves ?? []),
    ].filter(({ instance }) => !isGuest || instance < FIRST_SUCCESSOR);
    const least = last.get(jobKey) ?? (isGuest ? FIRST_MOVED_GUEST : 0);
    const next = used.reduce((highest, { instance }) => Math.max(highest, instance), least) + 1;
    last.set(jobKey, next);
    return next;
  };
}

const storedMove = (
  { task, group, to, order, keepsNumber }: PlannedMove,
  instance: number,
): TaskMove => ({
  pod: task.key,
  uid: task.pod.metadata.uid ?? '',
  job: group.jobKey,
  role: group.role,
  from: task.agent,
  to: to.id,
  instance,
  generation: keepsNumber ? task.generation + 1 : 0,
  resources: formatResources(group.resources),
  ...(!isEmpty(task.revocable) && { revocable: formatResources(task.revocable) }),
  order,
});

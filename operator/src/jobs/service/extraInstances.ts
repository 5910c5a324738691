import { needsExtraToDrain } from '../../tasks/rules/jobBudget.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import type { ServiceJobFacts } from './types.ts';

/**
 * Maximum number of temporary extra instances, which let new instances become ready before old
 * instances stop. The default is 1 for a podTemplate (as in a Deployment) or if `sla.minAvailable`
 * allows no instance to be stopped; otherwise 0. Always 0 while a volume ties instances to an
 * agent, because the new instance would wait for the old.
 */
export function maxExtraInstances(facts: ServiceJobFacts): number {
  const { instances = 1, strictNumbers, update, podTemplate } = facts.spec;
  const isHeld =
    facts.stopping ||
    facts.fault !== undefined ||
    strictNumbers === true ||
    facts.perAgent !== undefined ||
    facts.exclusiveClaim !== undefined;
  if (isHeld || instances === 0) return 0;
  const isNewFirst = podTemplate !== undefined || !mayStopFirst(facts);
  return update?.maxSurge ?? (isNewFirst ? 1 : 0);
}

/** Whether `sla.minAvailable` lets an update stop an instance without an extra instance. */
export const mayStopFirst = ({ spec }: ServiceJobFacts): boolean =>
  (spec.sla?.minAvailable ?? 0) < (spec.instances ?? 1);

/**
 * Number of extra instances during a drain. If `sla.minAvailable` allows no instance to be stopped,
 * the drain can stop an instance once an extra instance is ready elsewhere. A task on a draining
 * agent counts until its Pod is being deleted, so the extra instances stay until the last task has
 * moved.
 */
export const extraForDrain = (facts: ServiceJobFacts): number =>
  needsExtraToDrain(facts) ? Math.min(maxExtraInstances(facts), tasksToMove(facts).length) : 0;

/** Returns the numbers of the extra instances of moves. Each is extra until its old Pod is deleted. */
export const extraForMoves = ({ moves = [], tasks, spec }: ServiceJobFacts): readonly number[] =>
  moves
    .filter(({ order }) => order === 'StartFirst' && spec.instances !== 0)
    .filter(({ uid }) =>
      tasks.some((task) => task.pod.metadata.uid === uid && !task.terminal && !task.deleting),
    )
    .map(({ instance }) => instance);

/** Whether the task counts towards `sla.minAvailable` when a Pod is evicted. */
export const isServing = ({ terminal, deleting, readySinceMs }: TaskView): boolean =>
  !terminal && !deleting && readySinceMs !== undefined;

export const tasksToMove = ({ tasks, drainingAgents }: ServiceJobFacts): readonly TaskView[] =>
  tasks.filter((task) => drainingAgents.has(task.agent) && isServing(task));

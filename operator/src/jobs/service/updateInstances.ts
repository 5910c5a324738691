import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { isStopped, ownUpdate } from './currentUpdate.ts';
import { maxExtraInstances } from './extraInstances.ts';
import { givenUp } from './slowStops.ts';
import type { ServiceJobFacts } from './types.ts';
import { stepLimit } from './updateSteps.ts';

/**
 * Number of extra instances during an update, which let new instances become ready before old
 * instances stop.
 */
export function surgeOf(facts: ServiceJobFacts): number {
  const surge = facts.refusal === undefined ? maxExtraInstances(facts) : 0;
  if (surge === 0 || ownUpdate(facts)?.state === 'FAILED' || isStopped(facts)) return 0;
  const replaced = givenUp(facts);
  const outdated = facts.tasks.filter(
    (task) =>
      !task.terminal && task.templateHash !== facts.templateHash && !replaced.has(task.instance),
  ).length;
  return Math.min(surge, outdated, stepLimit(facts) ?? surge);
}

/**
 * Returns the instances without a task that restart with their old template because the update has
 * not reached them yet. Instances that already had the new template, or were stopped by the update,
 * start with the new template.
 */
export function behindOf(
  facts: ServiceJobFacts,
  instances: readonly number[],
): ReadonlySet<number> {
  const own = ownUpdate(facts);
  if (facts.former === undefined || own?.finishedAt !== undefined) return new Set();
  const newest = newestTasks(facts.tasks);
  const replaced = decodeIndexRanges(facts.status.update?.replaced ?? '');
  const waiting = decodeIndexRanges(own?.waiting ?? '');
  const behind = decodeIndexRanges(own?.behind ?? '');
  const isNew = (instance: number): boolean =>
    replaced.has(instance) ||
    newest.get(instance)?.templateHash === facts.templateHash ||
    (waiting.has(instance) && !behind.has(instance));
  // Extra instances get the new template, and so do replacements of old instances that were never
  // ready.
  const known = decodeIndexRanges(facts.status.numbers ?? '');
  const room = (stepLimit(facts) ?? instances.length) - instances.filter(isNew).length;
  const extra = new Set(
    (surgeOf(facts) === 0 && givenUp(facts).size === 0) || room <= 0
      ? []
      : instances.filter((instance) => !known.has(instance) && !isNew(instance)).slice(0, room),
  );
  return new Set(
    instances.filter((instance) => {
      const last = newest.get(instance);
      const hasTask = last !== undefined && !last.terminal;
      return !hasTask && !isNew(instance) && !extra.has(instance);
    }),
  );
}

/** The newest task of each instance. */
export function newestTasks(tasks: readonly TaskView[]): ReadonlyMap<number, TaskView> {
  const newest = new Map<number, TaskView>();
  for (const task of tasks) {
    const known = newest.get(task.instance);
    if (known === undefined || task.generation > known.generation) newest.set(task.instance, task);
  }
  return newest;
}

import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { newestTasks } from '../shared/decideSlotPlan.ts';
import { hasWorked, isIdleGang, isStopped, isStoppedByAgents, ownUpdate } from './currentUpdate.ts';
import { maxExtraInstances, mayStopFirst } from './extraInstances.ts';
import { givenUp } from './slowStops.ts';
import type { JobNumbers, ServiceJobFacts } from './types.ts';
import { stepLimit } from './updateSteps.ts';

/**
 * Number of extra instances during an update, which let new instances become ready before old
 * instances stop. `own` holds the numbers of the other instances.
 */
export function surgeOf(facts: ServiceJobFacts, own: ReadonlySet<number>): number {
  const surge = facts.refusal === undefined ? maxExtraInstances(facts) : 0;
  if (surge === 0 || ownUpdate(facts)?.state === 'FAILED' || isStopped(facts)) return 0;
  if (ownUpdate(facts)?.noSurgeFor === facts.templateHash && mayStopFirst(facts)) return 0;
  const stuck = givenUp(facts);
  const newest = newestTasks(facts.tasks);
  const isNew = startsNew(facts, own, newest);
  const known = decodeIndexRanges(facts.status.numbers ?? '');
  const outdated = [...own].filter((instance) => {
    const task = newest.get(instance);
    if (task === undefined || task.terminal)
      return hasFormer(facts) && known.has(instance) && !isNew(instance);
    return task.templateHash !== facts.templateHash && !stuck.has(instance);
  });
  return Math.min(surge, outdated.length, stepLimit(facts) ?? surge);
}

/**
 * Returns the instances without a task that restart with their old template because the update has
 * not reached them yet. All do so while the new template is suspected of killing agents, and if a
 * gang has room only with its old template.
 */
export function behindOf(
  facts: ServiceJobFacts,
  { instances, surge, own }: JobNumbers,
): ReadonlySet<number> {
  if (!hasFormer(facts)) return new Set();
  const newest = newestTasks(facts.tasks);
  const vacant = instances.filter((instance) => newest.get(instance)?.terminal !== false);
  if (isStoppedByAgents(facts) || facts.isGangRestored === true) return new Set(vacant);
  const isNew = startsNew(facts, own, newest);
  // Extra instances get the new template, and so do replacements of old instances that were never
  // ready, and instances that are added together with the template.
  const isFirst = ownUpdate(facts) === undefined;
  const known = decodeIndexRanges(facts.status.numbers ?? '');
  const room = (stepLimit(facts) ?? instances.length) - instances.filter(isNew).length;
  const extra = new Set(
    (surge === 0 && givenUp(facts).size === 0) || room <= 0
      ? []
      : instances
          .filter(
            (instance) =>
              !known.has(instance) && !isNew(instance) && (isFirst || !own.has(instance)),
          )
          .slice(0, room),
  );
  return new Set(vacant.filter((instance) => !isNew(instance) && !extra.has(instance)));
}

/**
 * Whether instances without a task may get the former template. A gang without tasks does not mix
 * in a template that never worked, because one member that cannot start holds back all the others.
 */
function hasFormer(facts: ServiceJobFacts): boolean {
  if (facts.former === undefined || ownUpdate(facts)?.finishedAt !== undefined) return false;
  return !isIdleGang(facts) || isStopped(facts) || hasWorked(facts, facts.former.hash);
}

/**
 * Returns a test for the instances that start with the new template: those that had it, those that
 * the update stopped, and those whose turn came while they had no task. The last kind falls back to
 * the former template while the new one cannot start, and the second kind if it finds no room.
 */
function startsNew(
  facts: ServiceJobFacts,
  own: ReadonlySet<number>,
  newest: ReadonlyMap<number, TaskView>,
): (instance: number) => boolean {
  const update = ownUpdate(facts);
  const replaced = decodeIndexRanges(facts.status.update?.replaced ?? '');
  const waiting = decodeIndexRanges(update?.waiting ?? '');
  const behind = decodeIndexRanges(update?.behind ?? '');
  const fallsBack = (instance: number): boolean =>
    facts.isTargetBlocked === true && own.has(instance);
  return (instance) =>
    (replaced.has(instance) && facts.withoutRoom?.has(instance) !== true) ||
    newest.get(instance)?.templateHash === facts.templateHash ||
    (waiting.has(instance) && !behind.has(instance) && !fallsBack(instance));
}

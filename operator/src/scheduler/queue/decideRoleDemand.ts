import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { add, min } from '../../../../common/model/resources.ts';
import type { RoleDemand } from '../../allocator/types.ts';

/**
 * A role's demand lists at most this many attribute values and task sizes in total. The list must
 * be short, because the allocator compares every free agent with every entry.
 */
const MAX_VALUES = 32;

/**
 * Tells the allocator which offers the unplaced tasks of one role can use, so that it does not
 * offer every agent of a large cluster.
 *
 * 1. `smallest` is the minimum of each resource over all tasks. No task fits in less room.
 * 2. A task with an `In` constraint asks for the agents with those attribute values (`anyOf`).
 * 3. A task that may run anywhere asks for a *sample*: a number of arbitrary agents that have room
 *    for it. That number is the count of all `tasks`, plus `choices` spare agents. If `choices` is
 *    undefined, there is no sample.
 * 4. If steps 2 and 3 cover every task and need at most `MAX_VALUES` entries, the role asks only
 *    for those agents. Otherwise it asks for every agent that has `smallest` free.
 *
 * Example: one task needs 4 CPUs and `rack In [r1]`, two tasks need 1 CPU anywhere, and `choices`
 * is 10. The role asks for the agents of rack r1 that have 1 CPU free, and for 13 agents anywhere
 * that have 1 CPU free.
 *
 * Guarantees: every agent on which a task fits either matches the demand or can be in a sample.
 */
export function decideRoleDemand(
  tasks: readonly PendingTask[],
  choices: number | undefined,
): RoleDemand {
  const groups = [...new Set(tasks.map(({ group }) => group))];
  const [first = {}, ...others] = groups.map(sizeOf);
  const smallest = others.reduce((left, right) => min(left, right), first);
  const anyOf = groups.flatMap(({ constraints }) => {
    const rule = constraints.find(({ operator }) => operator === 'In');
    return rule === undefined ? [] : { attribute: rule.attribute, values: rule.values ?? [] };
  });
  const sampled = choices === undefined ? [] : groups.filter(mayRunAnywhere);
  // Each task size gets its own sample of agents. A shared sample could fill up with agents that
  // are too small for the large tasks.
  const sizes = new Map(sampled.map(sizeOf).map((size) => [JSON.stringify(size), size]));
  const isDescribed =
    anyOf.length + sampled.length === groups.length &&
    anyOf.flatMap(({ values }) => values).length + sizes.size <= MAX_VALUES;
  if (!isDescribed) return { smallest };
  const count = tasks.length + (choices ?? 0);
  return {
    smallest,
    only: { anyOf, samples: Array.from(sizes.values(), (size) => ({ size, count })) },
  };
}

const sizeOf = ({ resources, revocable }: TaskGroup) => add(resources, revocable);

/** True if the group has no rule or preference about agents, so any agent with room will do. */
function mayRunAnywhere({ constraints, placement }: TaskGroup): boolean {
  if (placement === undefined) return constraints.length === 0;
  const { nodeSelector, nodeAffinity = [], podAffinity, podAntiAffinity, spread } = placement;
  const required = [Object.keys(nodeSelector), nodeAffinity, podAffinity, podAntiAffinity, spread];
  return [constraints, ...required, ...Object.values(placement.preferred)].every(
    (rules) => rules.length === 0,
  );
}

import type { PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { add, min } from '../../../../common/model/resources.ts';
import type { RoleDemand } from '../../allocator/types.ts';

/** The allocator compares every free agent with the rules of a role, so they must be short. */
const MAX_VALUES = 32;

/**
 * Describes the offers that the unplaced tasks of one role can use. Tasks that may run anywhere
 * choose among `choices` more agents than they need; without `choices`, among all.
 * Guarantees: the description excludes no agent on which one of the tasks fits.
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
  // Each size has its own sample, or a small task that cannot start would hide a large task's agents.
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

/** True if no rule or preference distinguishes between agents, so that a sample is as good as all. */
function mayRunAnywhere({ constraints, placement }: TaskGroup): boolean {
  if (placement === undefined) return constraints.length === 0;
  const { nodeSelector, nodeAffinity = [], podAffinity, podAntiAffinity, spread } = placement;
  const required = [Object.keys(nodeSelector), nodeAffinity, podAffinity, podAntiAffinity, spread];
  return [constraints, ...required, ...Object.values(placement.preferred)].every(
    (rules) => rules.length === 0,
  );
}

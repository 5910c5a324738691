import type { PendingTask, TaskGroup } from '../../../common/model/job.ts';
import { add, min } from '../../../common/model/resources.ts';
import type { RoleDemand } from '../allocator/types.ts';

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
  if (tasks.length === 0) return { smallest: {}, maxOffers: 0 };
  const groups = [...new Set(tasks.map(({ group }) => group))];
  const sizes = groups.map(({ resources, revocable }) => add(resources, revocable));
  const anyOf = groups.flatMap(({ constraints }) => {
    const rule = constraints.find(({ operator }) => operator === 'In');
    return rule === undefined ? [] : { attribute: rule.attribute, values: rule.values ?? [] };
  });
  const smallest = sizes.reduce((left, right) => min(left, right));
  const sampled = choices === undefined ? [] : groups.filter(mayRunAnywhere);
  const isDescribed =
    anyOf.length + sampled.length === groups.length &&
    anyOf.flatMap(({ values }) => values).length <= MAX_VALUES;
  if (!isDescribed) return { smallest };
  return {
    smallest,
    ...(anyOf.length > 0 && { anyOf }),
    ...(sampled.length > 0 && { maxOffers: tasks.length + (choices ?? 0) }),
  };
}

/** True if no rule or preference distinguishes between agents, so that a sample is as good as all. */
function mayRunAnywhere({ constraints, placement }: TaskGroup): boolean {
  if (placement === undefined) return constraints.length === 0;
  const { nodeSelector, nodeAffinity = [], podAffinity, podAntiAffinity, spread } = placement;
  const required = [Object.keys(nodeSelector), nodeAffinity, podAffinity, podAntiAffinity, spread];
  return [constraints, ...required, ...Object.values(placement.preferred)].every(
    (rules) => rules.length === 0,
  );
}

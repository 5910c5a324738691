import type { TaskGroup } from '../../../common/model/job.ts';
import { memoizePair } from '../../../common/model/memo.ts';
import { POOL_ATTRIBUTE, type Pool, poolsToTry } from '../../../common/model/pools.ts';
import { brokenConstraint } from './constraints.ts';
import { holds } from './podRules/nodeSelector.ts';

/**
 * A task tries its pools in steps, and likes the pools of one step equally. If the task lists its pools,
 * each entry is a step. Otherwise all pools with the same `order` form one.
 */
export type PoolStep = readonly Pool[];

/** Returns a number that is equal within a step, and lower for an earlier step. */
export const stepRank = (pool: Pool, { constraints }: TaskGroup): number =>
  constraints.find(({ isPoolList }) => isPoolList)?.values?.indexOf(pool.name) ?? pool.order;

/** Returns the steps in which a task tries the pools that its constraints allow by name. */
export const poolSteps = memoizePair(
  (pools: readonly Pool[], group: TaskGroup): readonly PoolStep[] => {
    const allowed = [...new Set(poolsToTry(pools, group.constraints))].filter(({ name }) =>
      mayHave(group, { [POOL_ATTRIBUTE]: name }),
    );
    return [...Map.groupBy(allowed, (pool) => stepRank(pool, group)).values()];
  },
);

/**
 * False if the task's rules exclude the labels that all nodes of the pool have.
 * Does not: know the attributes with which an Agent object overrides these labels.
 */
export function maySelect(group: TaskGroup, { selector }: Pool): boolean {
  const { nodeSelector = {}, nodeAffinity } = group.placement ?? {};
  const isKnown = (key: string): boolean => Object.hasOwn(selector, key);
  // A rule on any other label may be met by some node of the pool.
  const mayMeetAffinity =
    nodeAffinity === undefined ||
    nodeAffinity.some(({ matchExpressions }) =>
      (matchExpressions ?? []).every(
        (rule) => !isKnown(rule.key) || holds(rule, selector[rule.key]),
      ),
    );
  return (
    mayMeetAffinity &&
    mayHave(group, selector) &&
    Object.entries(nodeSelector).every(([key, value]) => !isKnown(key) || selector[key] === value)
  );
}

/** Checks only the constraints on the given attributes. */
function mayHave({ constraints }: TaskGroup, attributes: Pool['selector']): boolean {
  const rules = constraints.filter(({ attribute }) => Object.hasOwn(attributes, attribute));
  return brokenConstraint(rules, attributes) === undefined;
}

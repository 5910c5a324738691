import type { PlacementConstraint, TaskGroup } from './job.ts';
import { memoize } from './memo.ts';
import { comparePaths } from './rolePaths.ts';

/** A kind of node that roles share on its own. Each agent is in exactly one pool. */
export interface Pool {
  /** The name of the Pool object, followed by `/` and the label's value if it has `byLabel`. */
  readonly name: string;
  readonly order: number;
  /** How long a task waits for this pool before it may use a later one. */
  readonly fallbackMs: number;
  /** The labels that every node of the pool has. Another Pool may take a node that has them. */
  readonly selector: Labels;
}

type Labels = Readonly<Record<string, string>>;

/** The pool of the nodes that no Pool selects. */
export const DEFAULT_POOL: Pool = { name: 'default', order: 0, fallbackMs: 0, selector: {} };

/** The attribute with the name of an agent's pool. The agents of the default pool lack it. */
export const POOL_ATTRIBUTE = 'mezzo.dev/pool';

/** The most pools that may have nodes, besides the default pool. */
export const MAX_POOLS = 64;

export const poolOf = (agent: { readonly pool?: Pool | undefined } | undefined): Pool =>
  agent?.pool ?? DEFAULT_POOL;

/** The order in which work without a list of its own tries the pools. */
export const byOrder = (left: Pool, right: Pool): number =>
  left.order - right.order ||
  Number(right.name === DEFAULT_POOL.name) - Number(left.name === DEFAULT_POOL.name) ||
  comparePaths(left.name, right.name);

/** Returns the constraint that stands for a job's or guest's own list of pools. */
export const inPools = (names: readonly string[]): PlacementConstraint => ({
  attribute: POOL_ATTRIBUTE,
  operator: 'In',
  values: names,
  isPoolList: true,
});

/** Returns the names in a job's or guest's own list of pools, if it has one. */
export const listedPools = ({ constraints }: Pick<TaskGroup, 'constraints'>) =>
  constraints.find(({ isPoolList }) => isPoolList)?.values;

/**
 * Returns the pools in the order in which a task tries them, without those that its list leaves out.
 * Does not: apply its other placement rules.
 */
export function poolsToTry(
  pools: readonly Pool[],
  constraints: readonly PlacementConstraint[],
): readonly Pool[] {
  const names = listedPools({ constraints });
  if (names === undefined) return pools.toSorted(byOrder);
  return names.flatMap((name) => pools.find((pool) => pool.name === name) ?? []);
}

/** Returns the group as its workload defines it, whichever pools `fallbackSeconds` closes now. */
export const withoutPoolWait = memoize((group: TaskGroup): TaskGroup => {
  const constraints = group.constraints.filter(({ isPoolWait }) => !isPoolWait);
  return constraints.length === group.constraints.length ? group : { ...group, constraints };
});

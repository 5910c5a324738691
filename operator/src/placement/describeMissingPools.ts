import type { TaskGroup } from '../../../common/model/job.ts';
import { nearestNames } from '../../../common/model/nearestNames.ts';
import { DEFAULT_POOL, type Pool } from '../../../common/model/pools.ts';
import type { PoolObject } from '../../../common/schema/mezzoKinds.ts';
import { inPrecedence, poolNamed } from '../../../common/schema/poolTable.ts';

export interface KnownPools {
  readonly objects: readonly PoolObject[];
  readonly withAgents: readonly Pool[];
}

/** Names the pools in a task's own list that have no nodes, or that do not exist. */
export function describeMissingPools(
  cluster: { readonly knownPools: KnownPools | undefined },
  { constraints }: TaskGroup,
): string | undefined {
  const listed = constraints.find(({ isPoolList }) => isPoolList)?.values;
  const known = listed && cluster.knownPools;
  if (listed === undefined || known === undefined) return undefined;
  const missing = listed.filter((name) => !known.withAgents.some((pool) => pool.name === name));
  return missing.length === 0
    ? undefined
    : missing.map((name) => whyMissing(name, known)).join('; ');
}

function whyMissing(name: string, { objects, withAgents }: KnownPools): string {
  const plain = inPrecedence(objects).filter(({ spec }) => spec.byLabel === undefined);
  const others = [...withAgents, ...plain.map(({ metadata }) => metadata), DEFAULT_POOL]
    .map((pool) => pool.name)
    .filter((other) => other !== name);
  const ofSameObject = others.filter((other) => other.split('/')[0] === name.split('/')[0]);
  const [nearest = ''] = nearestNames(name, ofSameObject.length > 0 ? ofSameObject : others);
  const hint = ` (the nearest name is ${nearest})`;
  if (poolNamed(objects, name) === undefined) return `pool ${name} does not exist${hint}`;
  // Every value of a label stands for a pool, so a misspelt value gives a pool without nodes.
  return `pool ${name} has no nodes${ofSameObject.length > 0 ? hint : ''}`;
}

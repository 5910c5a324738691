import type { WaitCause } from '../../../common/model/causes/waitCause.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { listedPools, type Pool } from '../../../common/model/pools.ts';
import type { PoolObject } from '../../../common/schema/mezzoKinds.ts';
import { correctionOf, siblingsOf } from '../capacity/poolNames.ts';

export interface KnownPools {
  readonly objects: readonly PoolObject[];
  readonly withAgents: readonly Pool[];
}

/** Returns a cause for each of the pools in a task's own list that have no nodes, or that do not exist. */
export function missingPools(
  cluster: { readonly knownPools: (() => KnownPools) | undefined },
  group: TaskGroup,
): readonly WaitCause[] {
  const listed = listedPools(group);
  const known = listed && cluster.knownPools?.();
  if (listed === undefined || known === undefined) return [];
  const missing = listed.filter((name) => !known.withAgents.some((pool) => pool.name === name));
  return missing.map((name) => whyMissing(name, known));
}

function whyMissing(name: string, { objects, withAgents }: KnownPools): WaitCause {
  const live = withAgents.map((pool) => pool.name);
  const correction = correctionOf(name, objects, live);
  if (correction !== undefined) return { code: 'UnknownPool', pool: name, correction };
  // A Pool with `byLabel` defines a pool for every value of that label. So a misspelt value names a
  // pool that exists, but has no nodes.
  const [nearestName] = siblingsOf(name, live);
  return { code: 'PoolWithoutNodes', pool: name, nearestName };
}

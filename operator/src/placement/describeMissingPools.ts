import type { TaskGroup } from '../../../common/model/job.ts';
import { listedPools, type Pool } from '../../../common/model/pools.ts';
import type { PoolObject } from '../../../common/schema/mezzoKinds.ts';
import { correctionOf, siblingsOf } from '../capacity/poolNames.ts';

export interface KnownPools {
  readonly objects: readonly PoolObject[];
  readonly withAgents: readonly Pool[];
}

/** Names the pools in a task's own list that have no nodes, or that do not exist. */
export function describeMissingPools(
  cluster: { readonly knownPools: (() => KnownPools) | undefined },
  group: TaskGroup,
): string | undefined {
  const listed = listedPools(group);
  const known = listed && cluster.knownPools?.();
  if (listed === undefined || known === undefined) return undefined;
  const missing = listed.filter((name) => !known.withAgents.some((pool) => pool.name === name));
  return missing.map((name) => whyMissing(name, known)).join('; ') || undefined;
}

function whyMissing(name: string, { objects, withAgents }: KnownPools): string {
  const live = withAgents.map((pool) => pool.name);
  const correction = correctionOf(name, objects, live);
  if (correction !== undefined) return `pool ${name} does not exist: ${correction}`;
  // Every value of a label stands for a pool, so a misspelt value gives a pool without nodes.
  const [nearest] = siblingsOf(name, live);
  return `pool ${name} has no nodes${nearest ? ` (the nearest name is ${nearest})` : ''}`;
}

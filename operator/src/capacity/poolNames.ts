import { nearestNames } from '../../../common/model/nearestNames.ts';
import { DEFAULT_POOL } from '../../../common/model/pools.ts';
import type { PoolObject } from '../../../common/schema/mezzoKinds.ts';
import { inPrecedence, poolForLabels, poolNamed } from '../../../common/schema/poolTable.ts';

/**
 * Returns advice for a user who has named a pool that no node can be in, as by a typo. Returns
 * undefined for a pool that can have nodes. `live` has the names of the pools with agents.
 * A Pool object defines one pool of its own name, or with `spec.byLabel` one pool `NAME/VALUE` for
 * each value of that label.
 */
export function correctionOf(
  name: string,
  objects: readonly PoolObject[],
  live: readonly string[],
): string | undefined {
  const pool = poolNamed(objects, name);
  if (pool === undefined) return adviceOnUnknownPool(name, objects, live);
  // A Pool of higher precedence may select the same nodes.
  const winner = poolForLabels(objects, pool.selector)?.name ?? name;
  return winner === name ? undefined : `pool ${winner} takes all its nodes, so write ${winner}`;
}

function adviceOnUnknownPool(
  name: string,
  objects: readonly PoolObject[],
  live: readonly string[],
): string {
  const [objectName] = name.split('/');
  const object = inPrecedence(objects).find(({ metadata }) => metadata.name === objectName);
  if (object === undefined) {
    const plain = inPrecedence(objects).flatMap(({ metadata, spec }) =>
      spec.byLabel ? [] : metadata.name,
    );
    const known = [...new Set([...plain, ...live, DEFAULT_POOL.name])];
    return `create the Pool ${objectName}, or correct the name (nearest: ${nearestNames(name, known).join(', ')})`;
  }
  const { byLabel } = object.spec;
  if (byLabel === undefined)
    return `Pool ${objectName} has no spec.byLabel, so write ${objectName}`;
  const values = siblingsOf(name, live).join(' or ') || `${objectName}/VALUE`;
  return `Pool ${objectName} has one pool for each value of ${byLabel}, so write a name such as ${values}`;
}

/** Returns the nearest names among the live pools of the same Pool. */
export const siblingsOf = (name: string, live: readonly string[]): readonly string[] =>
  nearestNames(
    name,
    live.filter((pool) => pool.startsWith(`${name.split('/')[0]}/`)),
  );

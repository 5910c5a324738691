import { nearestNames } from '../../../../common/model/nearestNames.ts';
import { DEFAULT_POOL } from '../../../../common/model/pools.ts';
import type { PoolObject } from '../../../../common/schema/mezzoKinds.ts';
import { inPrecedence, poolNamed } from '../../../../common/schema/poolTable.ts';
import type { QuotaValues } from '../../capacity/roleTable.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';

/**
 * Returns the Ready condition of an accepted Quota that names a missing or empty pool.
 * An empty pool may be scaled to zero, so its Quota is ready, and tools do not wait for it.
 */
export function decidePoolNames(
  { pools = [] }: QuotaValues,
  objects: readonly PoolObject[],
  live: readonly string[],
): ConditionValue | undefined {
  const names = pools.map(({ name }) => name).filter((name) => name !== DEFAULT_POOL.name);
  const missing = names.filter((name) => poolNamed(objects, name) === undefined);
  const empty = names.filter((name) => !live.includes(name));
  if (missing[0] !== undefined) {
    const message = `spec.pools: there is no pool ${missing.join(' or ')}, so only the rest of the quota is in effect; ${remedy(missing[0], objects, live)}`;
    return { type: 'Ready', status: 'False', reason: 'PoolNotFound', message };
  }
  if (empty.length === 0) return undefined;
  const others = [...new Set(empty.flatMap((name) => siblingsOf(name, live)))];
  const hint =
    others.length === 0
      ? ''
      : `; if that is misspelt, the nearest with agents: ${others.join(', ')}`;
  const message = `the quota is in effect, but no live agent is in pool ${empty.join(' or ')}${hint}`;
  return { type: 'Ready', status: 'True', reason: 'PoolEmpty', message };
}

function remedy(name: string, objects: readonly PoolObject[], live: readonly string[]): string {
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
const siblingsOf = (name: string, live: readonly string[]): readonly string[] =>
  nearestNames(
    name,
    live.filter((pool) => pool.startsWith(`${name.split('/')[0]}/`)),
  );

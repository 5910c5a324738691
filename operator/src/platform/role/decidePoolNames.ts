import { DEFAULT_POOL } from '../../../../common/model/pools.ts';
import type { PoolObject } from '../../../../common/schema/mezzoKinds.ts';
import { correctionOf, siblingsOf } from '../../capacity/poolNames.ts';
import type { QuotaValues } from '../../capacity/quotaValues.ts';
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
  const missing = names.filter((name) => correctionOf(name, objects, live) !== undefined);
  const empty = names.filter((name) => !live.includes(name));
  if (missing[0] !== undefined) {
    const message = `spec.pools: there is no pool ${missing.join(' or ')}, so only the rest of the quota is in effect; ${correctionOf(missing[0], objects, live)}`;
    return { type: 'Ready', status: 'False', reason: 'PoolNotFound', message };
  }
  if (empty.length === 0) return undefined;
  const others = [...new Set(empty.flatMap((name) => siblingsOf(name, live)))];
  const hint =
    others.length === 0
      ? ''
      : `; if that is misspelt, the nearest with nodes: ${others.join(', ')}`;
  const message = `the quota is in effect, but no live node is in pool ${empty.join(' or ')}${hint}`;
  return { type: 'Ready', status: 'True', reason: 'PoolEmpty', message };
}

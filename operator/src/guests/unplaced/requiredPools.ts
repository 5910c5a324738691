import { DEFAULT_POOL } from '../../../../common/model/pools.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { PoolObject } from '../../../../common/schema/mezzoKinds.ts';
import { poolForLabels } from '../../../../common/schema/poolTable.ts';
import { requiredLabelsOf } from '../../placement/requiredLabels.ts';

/**
 * Returns the pools that a released Pod's node selector, node affinity and pin name, or else the
 * default pool. It reads no node, because the Pod may wait for a pool that has none.
 */
export function requiredPools(objects: readonly PoolObject[], pod: Pod): readonly string[] {
  const pools = requiredLabelsOf(pod).map((each) => poolForLabels(objects, each) ?? DEFAULT_POOL);
  return [...new Set(pools.map(({ name }) => name))];
}

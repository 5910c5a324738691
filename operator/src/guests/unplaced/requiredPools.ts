import { memoize } from '../../../../common/model/memo.ts';
import { DEFAULT_POOL } from '../../../../common/model/pools.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { PoolObject } from '../../../../common/schema/mezzoKinds.ts';
import { poolForLabels } from '../../../../common/schema/poolTable.ts';
import { holds } from '../../placement/podRules/nodeSelector.ts';
import { admittedAsOf } from '../../tasks/admittedAs.ts';
import { pinnedAffinity } from '../../tasks/pin.ts';

/** Returns the labels of nodes that have only what the Pod requires. Each allowed value is on one of them. */
const requiredLabelsOf = memoize((pod: Pod) => {
  // While its release is in flight, a Pod has its pin only in the record.
  const affinity = pinnedAffinity(pod, admittedAsOf(pod)?.pin ?? []);
  const { nodeSelectorTerms } = affinity.requiredDuringSchedulingIgnoredDuringExecution;
  return nodeSelectorTerms.flatMap(({ matchExpressions: rules = [] }) => {
    const allowed = rules
      .flatMap(({ key, operator, values = [] }) =>
        operator === 'In' ? values.map((value) => [key, value] as const) : [],
      )
      .filter(([key, value]) => rules.every((rule) => rule.key !== key || holds(rule, value)));
    const one = Object.fromEntries(allowed);
    return [one, ...allowed.map(([key, value]) => ({ ...one, [key]: value }))].map((labels) => ({
      ...labels,
      ...pod.spec.nodeSelector,
    }));
  });
});

/**
 * Returns the pools that a released Pod's node selector, node affinity and pin name, or else the
 * default pool. It reads no node, because the Pod may wait for a pool that has none.
 */
export function requiredPools(objects: readonly PoolObject[], pod: Pod): readonly string[] {
  const pools = requiredLabelsOf(pod).map((each) => poolForLabels(objects, each) ?? DEFAULT_POOL);
  return [...new Set(pools.map(({ name }) => name))];
}

import { memoize, memoizePair } from '../../../common/model/memo.ts';
import type { NodeRequirement } from '../../../common/model/podPlacement.ts';
import { MAX_POOLS, type Pool } from '../../../common/model/pools.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { PoolObject } from '../../../common/schema/mezzoKinds.ts';
import { admittedAsOf } from '../tasks/admittedAs.ts';
import { type Pin, pinnedAffinity } from '../tasks/pin.ts';
import { holds } from './podRules/nodeSelector.ts';

type Labels = Pool['selector'];

/** While its admission is in flight, a Pod has its pin only in the record. */
const termsOf = (pod: Pod) =>
  pinnedAffinity(pod, admittedAsOf(pod)?.pin ?? []).requiredDuringSchedulingIgnoredDuringExecution
    .nodeSelectorTerms;

/** Each value that is tried is tested against all rules, and a cluster has no more pools than this. */
const MAX_TRIED = MAX_POOLS;

/** Returns the labels on which the pool of a node depends. */
const poolKeysOf = memoize(
  (objects: readonly PoolObject[]) =>
    new Set(
      objects.flatMap(({ spec }) =>
        [...Object.keys(spec.selector ?? {}), spec.byLabel ?? []].flat(),
      ),
    ),
);

const selectedBy = ({ spec }: Pod, keys: ReadonlySet<string>): Labels =>
  Object.fromEntries(Object.entries(spec.nodeSelector ?? {}).filter(([key]) => keys.has(key)));

/** Returns the listed values that meet all rules on one label. */
const allowedValues = (rules: readonly NodeRequirement[]): readonly string[] =>
  (rules.findLast(({ operator }) => operator === 'In')?.values ?? [])
    .slice(0, MAX_TRIED)
    .filter((value) => rules.every((rule) => holds(rule, value)));

const requiredAmong = memoizePair((keys: ReadonlySet<string>, pod: Pod): readonly Labels[] => {
  const selected = selectedBy(pod, keys);
  return termsOf(pod)
    .flatMap(({ matchExpressions: rules = [] }) => {
      const allowed = [...Map.groupBy(rules, ({ key }) => key)].flatMap(([key, ofKey]) =>
        keys.has(key) ? allowedValues(ofKey).map((value) => [key, value] as const) : [],
      );
      const one = Object.fromEntries(allowed);
      return [one, ...allowed.map(([key, value]) => ({ ...one, [key]: value }))];
    })
    .slice(0, 2 * MAX_TRIED)
    .map((labels) => ({ ...labels, ...selected }));
});

/**
 * Returns the labels of nodes that have only what the Pod requires, as far as the pools read them.
 * Each allowed value is on one of them.
 */
export const requiredLabelsOf = (pod: Pod, objects: readonly PoolObject[]): readonly Labels[] =>
  requiredAmong(poolKeysOf(objects), pod);

/** Returns the labels of nodes, present or not, that have those of `selector` and that the Pod may use. */
export function labelsWithin(
  pod: Pod,
  objects: readonly PoolObject[],
  selector: Labels,
): readonly Labels[] {
  const [terms, selected] = [termsOf(pod), selectedBy(pod, poolKeysOf(objects))];
  const isAllowed = (labels: Labels): boolean =>
    terms.some(({ matchExpressions: rules = [] }) =>
      rules.every((rule) => !Object.hasOwn(labels, rule.key) || holds(rule, labels[rule.key])),
    );
  return requiredLabelsOf(pod, objects)
    .map((required) => ({ ...required, ...selector, ...selected }))
    .filter(isAllowed);
}

/** True if no node, present or not, could meet both the pin and the Pod's node affinity. */
export const contradicts = (pod: Pod, pin: Pin): boolean =>
  !termsOf(pod).some(({ matchExpressions: rules = [] }) =>
    pin.every(({ key }) => canAllHold([...pin, ...rules].filter((rule) => rule.key === key))),
  );

/** No rule can name this value, because it is not valid for a label. */
const OTHER_VALUE = '*';

/** Tries a missing label, an unnamed value, each named value and the neighbours of each number. */
function canAllHold(rules: readonly NodeRequirement[]): boolean {
  const named = rules.flatMap(({ values }) => values ?? []).slice(0, 4 * MAX_TRIED);
  const neighbours = named
    .filter((value) => /^\d+$/.test(value))
    .flatMap((value) => [BigInt(value) - 1n, BigInt(value) + 1n].map(String));
  return [undefined, OTHER_VALUE, ...named, ...neighbours].some((value) =>
    rules.every((rule) => holds(rule, value)),
  );
}

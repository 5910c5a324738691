// A node's labels decide its pool. To learn which pools a Pod could use even if their nodes do not exist
// yet, this file derives the label sets of imagined nodes from the Pod's selector and node affinity.
// A *pin* is a list of requirements that Mezzo adds to that affinity, to keep the Pod in some pools.

import { memoize, memoizePair } from '../../../common/model/memo.ts';
import type { NodeRequirement } from '../../../common/model/podPlacement.ts';
import { MAX_POOLS, type Pool } from '../../../common/model/pools.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { PoolObject } from '../../../common/schema/mezzoKinds.ts';
import { admittedAsOf } from '../tasks/admittedAs.ts';
import { type Pin, pinnedAffinity } from '../tasks/pin.ts';
import { holds } from './podRules/nodeSelector.ts';

type Labels = Pool['selector'];

/** Returns the terms of the node affinity, with a pin that admission has recorded but may not have applied. */
const termsOf = (pod: Pod) =>
  pinnedAffinity(pod, admittedAsOf(pod)?.pin ?? []).requiredDuringSchedulingIgnoredDuringExecution
    .nodeSelectorTerms;

/** Limits the work for a Pod that lists very many values. A cluster has no more pools than this. */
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

const nodeSelectorAmong = ({ spec }: Pod, keys: ReadonlySet<string>): Labels =>
  Object.fromEntries(Object.entries(spec.nodeSelector ?? {}).filter(([key]) => keys.has(key)));

/** Returns the listed values that meet all rules on one label. */
const allowedValues = (rules: readonly NodeRequirement[]): readonly string[] =>
  (rules.findLast(({ operator }) => operator === 'In')?.values ?? [])
    .slice(0, MAX_TRIED)
    .filter((value) => rules.every((rule) => holds(rule, value)));

const labelSetsOf = memoizePair((keys: ReadonlySet<string>, pod: Pod): readonly Labels[] => {
  const selected = nodeSelectorAmong(pod, keys);
  return termsOf(pod)
    .flatMap(({ matchExpressions: rules = [] }) => {
      const allowedPairs = [...Map.groupBy(rules, ({ key }) => key)].flatMap(([key, ofKey]) =>
        keys.has(key) ? allowedValues(ofKey).map((value) => [key, value] as const) : [],
      );
      // Vary one label at a time: zones a, b and disks x, y give b-y (the base), a-y and b-x.
      const base = Object.fromEntries(allowedPairs);
      return [base, ...allowedPairs.map(([key, value]) => ({ ...base, [key]: value }))];
    })
    .slice(0, 2 * MAX_TRIED)
    .map((labels) => ({ ...labels, ...selected }));
});

/**
 * Returns label sets that have only what the Pod requires of the labels that pools read. Each allowed
 * value appears in a set: `zone In [a, b]` gives `{ zone: a }` and `{ zone: b }`.
 */
export const requiredLabelsOf = (pod: Pod, objects: readonly PoolObject[]): readonly Labels[] =>
  labelSetsOf(poolKeysOf(objects), pod);

/** Returns the label sets of imagined nodes that match a pool's `selector`, and that the Pod may use. */
export function labelsWithin(
  pod: Pod,
  objects: readonly PoolObject[],
  selector: Labels,
): readonly Labels[] {
  const terms = termsOf(pod);
  const selected = nodeSelectorAmong(pod, poolKeysOf(objects));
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

/**
 * True if some value of one label meets all rules. It tries a missing label, an unnamed value, each
 * named value, and for `Gt` and `Lt` the neighbours of each number.
 */
function canAllHold(rules: readonly NodeRequirement[]): boolean {
  const named = rules.flatMap(({ values }) => values ?? []).slice(0, 4 * MAX_TRIED);
  const neighbours = named
    .filter((value) => /^\d+$/.test(value))
    .flatMap((value) => [BigInt(value) - 1n, BigInt(value) + 1n].map(String));
  return [undefined, OTHER_VALUE, ...named, ...neighbours].some((value) =>
    rules.every((rule) => holds(rule, value)),
  );
}

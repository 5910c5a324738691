import { memoize } from '../../../common/model/memo.ts';
import type { NodeRequirement } from '../../../common/model/podPlacement.ts';
import type { Pool } from '../../../common/model/pools.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { admittedAsOf } from '../tasks/admittedAs.ts';
import { type Pin, pinnedAffinity } from '../tasks/pin.ts';
import { holds } from './podRules/nodeSelector.ts';

type Labels = Pool['selector'];

/** While its release is in flight, a Pod has its pin only in the record. */
const termsOf = (pod: Pod) =>
  pinnedAffinity(pod, admittedAsOf(pod)?.pin ?? []).requiredDuringSchedulingIgnoredDuringExecution
    .nodeSelectorTerms;

/** Returns the labels of nodes that have only what the Pod requires. Each allowed value is on one of them. */
export const requiredLabelsOf = memoize((pod: Pod) =>
  termsOf(pod).flatMap(({ matchExpressions: rules = [] }) => {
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
  }),
);

/** Returns the labels of nodes, present or not, that have those of `selector` and that the Pod may use. */
export function labelsWithin(pod: Pod, selector: Labels): readonly Labels[] {
  const isAllowed = (labels: Labels): boolean =>
    termsOf(pod).some(({ matchExpressions: rules = [] }) =>
      rules.every((rule) => !Object.hasOwn(labels, rule.key) || holds(rule, labels[rule.key])),
    );
  return requiredLabelsOf(pod)
    .map((required) => ({ ...required, ...selector, ...pod.spec.nodeSelector }))
    .filter(isAllowed);
}

/** True if no node, present or not, could meet both the pin and the Pod's node affinity. */
export const contradicts = (pod: Pod, pin: Pin): boolean =>
  !termsOf(pod).some(({ matchExpressions: rules = [] }) =>
    pin.every(({ key }) => canAllHold([...rules, ...pin].filter((rule) => rule.key === key))),
  );

/** No rule can name this value, because it is not valid for a label. */
const OTHER_VALUE = '*';

/** Tries a missing label, an unnamed value, each named value and the neighbours of each number. */
function canAllHold(rules: readonly NodeRequirement[]): boolean {
  const named = rules.flatMap(({ values }) => values ?? []);
  const neighbours = named
    .filter((value) => /^\d+$/.test(value))
    .flatMap((value) => [BigInt(value) - 1n, BigInt(value) + 1n].map(String));
  return [undefined, OTHER_VALUE, ...named, ...neighbours].some((value) =>
    rules.every((rule) => holds(rule, value)),
  );
}

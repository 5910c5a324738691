import { memoize } from '../../../common/model/memo.ts';
import type { Pool } from '../../../common/model/pools.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { admittedAsOf } from '../tasks/admittedAs.ts';
import { pinnedAffinity } from '../tasks/pin.ts';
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
      rules.every((rule) => labels[rule.key] === undefined || holds(rule, labels[rule.key])),
    );
  return requiredLabelsOf(pod)
    .map((required) => ({ ...required, ...selector, ...pod.spec.nodeSelector }))
    .filter(isAllowed);
}

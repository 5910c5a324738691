import { equalJson } from '../../common/model/hash.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';

type Spec = Pod['spec'];

const termsOf = ({ affinity }: Spec) =>
  affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];

/**
 * Returns `spec` with the required node affinity of `before`, if `before` is gated and the change
 * only adds requirements. Otherwise returns `spec`.
 * Source: Kubernetes `validateNodeAffinityMutation`.
 */
export function withoutNarrowing(spec: Spec, before: Spec): Spec {
  const [terms, old] = [termsOf(spec), termsOf(before)];
  const keepsOld = old.every((term, at) =>
    (['matchExpressions', 'matchFields'] as const).every((part) => {
      const [had = [], has = []] = [term[part], terms[at]?.[part]];
      const wasEmpty = !term.matchExpressions?.length && !term.matchFields?.length;
      return equalJson(had, wasEmpty ? has : has.slice(0, had.length));
    }),
  );
  const isNarrowed = keepsOld && (old.length === 0 || old.length === terms.length);
  if (
    !before.schedulingGates?.length ||
    !isNarrowed ||
    !equalJson(otherRules(spec), otherRules(before))
  )
    return spec;
  const { affinity: _narrowed, ...rest } = spec;
  return { ...rest, ...(before.affinity && { affinity: before.affinity }) };
}

const otherRules = ({ affinity: { nodeAffinity, ...ofPods } = {} }: Spec) => [
  ofPods,
  nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [],
];

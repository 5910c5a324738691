import { ADMITTED_AS } from '../../../common/model/guest.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { type AdmittedAs, hasAdmissionGate } from './admittedAs.ts';

/** Requirements on node labels that keep kube-scheduler from binding a Pod in the wrong pool. */
export type Pin = NonNullable<AdmittedAs['pin']>;

/**
 * Returns the node affinity of a Pod with the pin at the end of each term, which is the only change
 * that Kubernetes allows to the terms of a gated Pod. An empty term selects no node, and stays empty.
 */
export function pinnedAffinity({ spec }: Pod, pin: Pin) {
  const { nodeAffinity } = spec.affinity ?? {};
  const own = nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  const nodeSelectorTerms = own?.map((term) =>
    term.matchExpressions?.length || term.matchFields?.length
      ? { ...term, matchExpressions: [...(term.matchExpressions ?? []), ...pin] }
      : term,
  ) ?? [{ matchExpressions: pin }];
  return { ...nodeAffinity, requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } };
}

const termsOf = ({ metadata }: Pod) =>
  JSON.parse(metadata.annotations?.[ADMITTED_AS] ?? '{}') as Partial<AdmittedAs>;

/**
 * Pins a Pod that is about to be launched. For a guest it records the pin, and its admission
 * applies it.
 */
export function withPin(pod: Pod, pin: Pin): Pod {
  const { metadata, spec, guest } = pod;
  if (guest === undefined) {
    const affinity = { ...spec.affinity, nodeAffinity: pinnedAffinity(pod, pin) };
    return { ...pod, spec: { ...spec, affinity } };
  }
  const annotations = {
    ...metadata.annotations,
    [ADMITTED_AS]: JSON.stringify({ ...termsOf(pod), pin }),
  };
  return { ...pod, metadata: { ...metadata, annotations } };
}

/** Returns the patch of a guest's spec that applies the pin of `placed`. A Pod without a gate gets none. */
export function pinPatch(current: Pod, placed: Pod): object | undefined {
  const pin = hasAdmissionGate(current) ? termsOf(placed).pin : undefined;
  return pin && { affinity: { nodeAffinity: pinnedAffinity(current, pin) } };
}

/**
 * The Pod of a revocable `template` or Mesos task is built BestEffort, because that shape is safe on
 * every node. Its memory is then only in an annotation, so no limit binds it, and kube-scheduler can
 * give it away a second time. On a node whose actuator can limit any borrower, the launch therefore
 * prefers the ordinary shape. The ledger counts both shapes alike.
 */

import { ANNOTATION } from '../../../common/model/labels.ts';
import { amountOf, isEmpty, subtract } from '../../../common/model/resources.ts';
import type { Container, Pod } from '../../../common/schema/kubeObjects.ts';
import { formatQuantity, formatResources, parseCount } from '../../../common/schema/quantity.ts';
import { annotatedResources, REVOCABLE_MEMORY } from './taskView.ts';

/** The bytes that each container of a Pod owns, in their order. */
export type OwnedMemory = readonly number[];

/**
 * Returns the Pod with its own memory requested, and with a limit of its own and its borrowed memory.
 * Returns undefined if that changes nothing. By default the first container owns all.
 */
export function withBoundMemory(pod: Pod, ownedMemory?: OwnedMemory): Pod | undefined {
  const annotated = annotatedResources(pod);
  const mem = amountOf(annotated, 'mem');
  const owned = ownedMemory ?? [mem];
  const containers = pod.spec.containers.map((each, index) => bound(each, owned[index] ?? 0));
  if (containers.every((each, index) => each === pod.spec.containers[index])) return undefined;
  const { [ANNOTATION.resources]: _former, ...others } = pod.metadata.annotations ?? {};
  const rest = subtract(annotated, { mem });
  const annotations = isEmpty(rest)
    ? others
    : { ...others, [ANNOTATION.resources]: JSON.stringify(formatResources(rest)) };
  return { ...pod, metadata: { ...pod.metadata, annotations }, spec: { ...pod.spec, containers } };
}

function bound(container: Container, ownedBytes: number): Container {
  const { requests, limits } = container.resources ?? {};
  const limitBytes = ownedBytes + (parseCount(limits?.[REVOCABLE_MEMORY]) ?? 0);
  if (limitBytes === 0) return container;
  const resources = {
    requests: { ...requests, memory: formatQuantity('mem', ownedBytes) },
    limits: { ...limits, memory: formatQuantity('mem', limitBytes) },
  };
  return { ...container, resources };
}

import type { Taint } from '../../../common/model/taints.ts';
import type { Node } from '../../../common/schema/kubeObjects.ts';
import { isExtendedResource } from '../tasks/deviceTolerations.ts';

/** The taint that Kubernetes adds to a node shortly after the node is cordoned. */
export const CORDONED: Taint = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' };

/**
 * Returns a node's taints, including the cordon taint, which tasks may tolerate.
 * Source: kube-scheduler, `NodeUnschedulable`.
 */
export function taintsOf({ spec = {}, status }: Node): readonly Taint[] {
  const { unschedulable } = spec;
  // A taint whose key is an extended resource of the node, such as `nvidia.com/gpu`, keeps the node
  // for the Pods that use that device.
  const isOfDevice = ({ key, effect }: Taint): boolean =>
    effect === 'NoSchedule' && isExtendedResource(key) && status?.allocatable?.[key] !== undefined;
  const taints = (spec.taints ?? []).map(
    (taint): Taint => (isOfDevice(taint) ? { ...taint, isDevice: true } : taint),
  );
  const isListed = unschedulable !== true || taints.some((taint) => taint.key === CORDONED.key);
  return isListed ? taints : [...taints, CORDONED];
}

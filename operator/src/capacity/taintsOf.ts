import type { Taint } from '../../../common/model/taints.ts';
import type { Node } from '../../../common/schema/kubeObjects.ts';

/** The taint that Kubernetes adds to a node shortly after the node is cordoned. */
const CORDONED: Taint = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' };

/**
 * Returns a node's taints, including the cordon taint, which tasks may tolerate.
 * Source: kube-scheduler, `NodeUnschedulable`.
 */
export function taintsOf({ spec: { taints = [], unschedulable } = {} }: Node): readonly Taint[] {
  const isListed = unschedulable !== true || taints.some((taint) => taint.key === CORDONED.key);
  return isListed ? taints : [...taints, CORDONED];
}

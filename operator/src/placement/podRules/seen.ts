import type { PodPlacement } from '../../../../common/model/podPlacement.ts';
import type { Taint } from '../../../../common/model/taints.ts';
import type { ScarceDevices } from '../scarceDevices.ts';

/** The fields of a node that the placement rules need. */
export interface SeenNode {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly Taint[];
  /** The maximum number of Pods that the kubelet accepts. Unset means no limit. */
  readonly podLimit?: number;
}

/** The fields of a Pod that the placement rules need. The Pod may belong to any controller. */
export interface SeenPod {
  readonly node: string;
  /**
   * True if the Pod is being deleted. Such a Pod still counts for host ports and affinity, but not
   * for topology spread.
   */
  readonly leaving: boolean;
  /**
   * True if the Pod does not exist yet, but has held or planned room on the node. Such a Pod
   * satisfies required Pod affinity only for tasks of its own task group.
   */
  readonly isNominated?: boolean;
  readonly placement: PodPlacement;
}

/** The view of the cluster that the placement rules need. */
export interface SeenCluster {
  node(name: string): SeenNode | undefined;
  nodes(): readonly SeenNode[];
  /** Returns all Pods that are assigned to a node and have not ended. */
  pods(): readonly SeenPod[];
  podsOn(node: string): readonly SeenPod[];
  /** Returns the Pods that have required anti-affinity. */
  podsThatAvoid(): readonly SeenPod[];
  /** Returns the Pods whose node was lost. The other methods do not return these Pods. */
  lostPods?(): readonly SeenPod[];
  /** Returns each node's scarce devices, such as GPUs. Default: no device is scarce. */
  scarceDevices?(): ScarceDevices;
  labelsOfNamespace(name: string): Readonly<Record<string, string>>;
}

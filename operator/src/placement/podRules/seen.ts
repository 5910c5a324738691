import type { PodPlacement } from '../../../../common/model/podPlacement.ts';
import type { Taint } from '../../../../common/model/taints.ts';
import type { ScarceDevices } from '../scarceDevices.ts';

/** The fields of a node that the placement rules need. */
export interface SeenNode {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly Taint[];
  /** The number of Pods that the kubelet accepts. Default: any number. */
  readonly podLimit?: number;
}

/** A Pod on a node, whether Mezzo's or not. */
export interface SeenPod {
  readonly node: string;
  /** True if the Pod is being deleted. It still counts until it is gone. */
  readonly leaving: boolean;
  /** True if room is only held for the Pod. It then satisfies the affinity only of its own group. */
  readonly isNominated?: boolean;
  readonly placement: PodPlacement;
}

/** The view of the cluster that the placement rules need. */
export interface SeenCluster {
  node(name: string): SeenNode | undefined;
  nodes(): readonly SeenNode[];
  /** All Pods that are assigned to a node and have not ended. */
  pods(): readonly SeenPod[];
  podsOn(node: string): readonly SeenPod[];
  /** The Pods that have required anti-affinity. */
  podsThatAvoid(): readonly SeenPod[];
  /** If unset, no device is scarce. */
  scarceDevices?(): ScarceDevices;
  labelsOfNamespace(name: string): Readonly<Record<string, string>>;
}

import type { PodPlacement } from '../../../../common/model/podPlacement.ts';
import type { Taint } from '../../../../common/model/taints.ts';

/** A node, as the placement rules need it. */
export interface SeenNode {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly Taint[];
}

/** A Pod on a node, whether Mezzo's or not. */
export interface SeenPod {
  readonly node: string;
  /** It is being deleted, but counts until it is gone. */
  readonly leaving: boolean;
  readonly placement: PodPlacement;
}

/** The cluster, as the placement rules need it. */
export interface SeenCluster {
  node(name: string): SeenNode | undefined;
  nodes(): readonly SeenNode[];
  /** All Pods on nodes that have not ended. */
  pods(): readonly SeenPod[];
  podsOn(node: string): readonly SeenPod[];
  /** Those with required anti-affinity. */
  podsThatAvoid(): readonly SeenPod[];
  labelsOfNamespace(name: string): Readonly<Record<string, string>>;
}

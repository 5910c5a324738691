// The types through which the placement rules of a Pod's spec, such as affinity and topology spread,
// see the cluster. A *domain* is one value of a topology key, such as one zone.

import type { PodPlacement, PodTerm } from '../../../../common/model/podPlacement.ts';
import type { Taint } from '../../../../common/model/taints.ts';
import type { CommonSize } from '../commonSizes.ts';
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
  /** True if the Pod is being deleted. It counts for host ports and affinity, but not for spread. */
  readonly leaving: boolean;
  /**
   * True if the Pod does not exist yet, but has held or planned room on the node. Such a Pod
   * satisfies required Pod affinity only for tasks with the same labels and affinity.
   */
  readonly isNominated?: boolean;
  /** True if it counts only on its node, as a long-lived hold does, lest it keep a zone idle. */
  readonly isLocal?: boolean;
  readonly placement: PodPlacement;
}

/** Finds the Pods that an index lists under one of the values. `avoids` is for anti-affinity. */
export interface PodLookup {
  readonly index: 'all' | 'namespace' | 'avoids' | `label ${string}`;
  readonly values: readonly string[];
}

/** Defines which Pods a rule counts, and in which topologies. */
export interface PodCounter {
  /** Counters whose shapes have the same JSON must count alike, because they share their counts. */
  readonly shape: unknown;
  /** Each lookup alone finds all Pods that count. There is at least one. */
  readonly lookups: readonly PodLookup[];
  /** True if the Pods that were lost with their nodes count too. */
  readonly countsLostPods?: boolean;
  /** Returns the topology keys under which a Pod on this node counts. */
  topologyKeysOf(pod: SeenPod, node: SeenNode, cluster: Namespaces): readonly string[];
}

/** Numbers of Pods by topology key and domain. It has no zeros and no empty maps. */
export type DomainCounts = Map<string, Map<string, number>>;

/** The nodes over whose domains a spread constraint balances Pods. */
export interface Topology {
  readonly topologyKey: string;
  /** The labels that a node must have: the topology keys of all of the Pod's constraints. */
  readonly neededKeys: readonly string[];
  /** Unset if the constraint ignores node selectors and node affinity. */
  readonly selection: Pick<PodPlacement, 'nodeSelector' | 'nodeAffinity'> | undefined;
  /** Unset if the constraint ignores taints. */
  readonly tolerations: PodPlacement['tolerations'] | undefined;
}

export type Namespaces = Pick<SeenCluster, 'labelsOfNamespace'>;

/**
 * The view of the cluster that the placement rules need. Its Pods are those that are assigned to a
 * node and have not ended. It offers no list of all Pods or nodes, which no task can afford to read.
 */
export interface SeenCluster {
  node(name: string): SeenNode | undefined;
  countDomains(topology: Topology): number;
  /** The result belongs to the caller, and does not follow later changes of the cluster. */
  countPods(counter: PodCounter): DomainCounts;
  hasPodMatching(term: PodTerm): boolean;
  podsOn(node: string): readonly SeenPod[];
  /** True if any Pod has required anti-affinity, even one that was lost with its node. */
  hasPodThatAvoids(): boolean;
  /** Returns each node's scarce devices, such as GPUs. Default: no device is scarce. */
  scarceDevices?(): ScarceDevices;
  /** Returns the sizes of the running tasks with devices. Default: none. */
  commonSizes?(): readonly CommonSize[];
  /** Counts the recent failures of a workload's tasks, by node. Default: none. */
  failuresOf?(jobUid: string): ReadonlyMap<string, number> | undefined;
  /** Ranks a node by the free devices of its topology domains, the narrowest first. Lower is fuller. */
  domainRank?(node: string, device: string): readonly number[];
  labelsOfNamespace(name: string): Readonly<Record<string, string>>;
}

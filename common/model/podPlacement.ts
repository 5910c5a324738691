import type { Toleration } from './taints.ts';

/**
 * The most terms that Mezzo reads from each list of a Pod's rules about other Pods. Each term is
 * counted over the Pods of the cluster, so its cost does not depend on its own size alone.
 */
export const MAX_POD_TERMS = 32;

/** One condition on labels. Source: Kubernetes `LabelSelectorRequirement`. */
export interface LabelRequirement {
  readonly key: string;
  readonly operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
  readonly values?: readonly string[] | undefined;
}

/** All conditions must hold. A selector without conditions selects everything. */
export interface LabelSelector {
  readonly matchLabels?: Readonly<Record<string, string>> | undefined;
  readonly matchExpressions?: readonly LabelRequirement[] | undefined;
}

/** One condition on labels or fields of a node. Source: Kubernetes `NodeSelectorRequirement`. */
export interface NodeRequirement {
  readonly key: string;
  readonly operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist' | 'Gt' | 'Lt';
  readonly values?: readonly string[] | undefined;
}

/** All conditions must hold. A term without conditions selects no node. */
export interface NodeSelectorTerm {
  readonly matchExpressions?: readonly NodeRequirement[] | undefined;
  readonly matchFields?: readonly NodeRequirement[] | undefined;
}

/** A Pod affinity or anti-affinity term: selects Pods within one topology domain. */
export interface PodTerm {
  /** The label that names the domain of a node. */
  readonly topologyKey: string;
  /** If absent, no Pod is selected. */
  readonly selector?: LabelSelector | undefined;
  readonly namespaces: readonly string[];
  /** Selects additional namespaces by their labels. */
  readonly namespaceSelector?: LabelSelector | undefined;
}

/**
 * Spreads Pods over the domains of a topology. It applies to the Pods in one namespace that match
 * `selector`.
 */
export interface SpreadRule {
  readonly topologyKey: string;
  /** Maximum difference between a domain's Pod count and the lowest count. */
  readonly maxSkew: number;
  /** With fewer domains than this, the lowest Pod count is taken to be zero. */
  readonly minDomains: number;
  /** If absent, no Pod is selected. */
  readonly selector?: LabelSelector | undefined;
  /** If true, nodes that the Pod does not select are excluded from the topology. */
  readonly honorsAffinity: boolean;
  /** If true, nodes with taints that the Pod does not tolerate are excluded from the topology. */
  readonly honorsTaints: boolean;
}

export interface HostPort {
  readonly port: number;
  readonly protocol: string;
  /** `0.0.0.0` is every address. */
  readonly address: string;
}

export interface Weighted<T> {
  /** Weight from 1 to 100; negated for anti-affinity. */
  readonly weight: number;
  readonly term: T;
}

/**
 * A Pod's placement requirements, and the labels by which other Pods can select it. Excludes
 * resources and claims.
 */
export interface PodPlacement {
  readonly namespace: string;
  /** Labels of the Pod itself. */
  readonly labels: Readonly<Record<string, string>>;
  readonly nodeSelector: Readonly<Record<string, string>>;
  /** At least one term must match. If absent, any node matches. */
  readonly nodeAffinity?: readonly NodeSelectorTerm[];
  readonly tolerations: readonly Toleration[];
  /** True if kube-scheduler must agree. It counts the Pods of dead nodes for affinity too. */
  readonly countsLostPods?: boolean;
  readonly podAffinity: readonly PodTerm[];
  readonly podAntiAffinity: readonly PodTerm[];
  readonly spread: readonly SpreadRule[];
  /** A field of the Pod that has more required terms than the three lists above hold. */
  readonly overfullField?: string;
  readonly hostPorts: readonly HostPort[];
  readonly os?: string;
  readonly preferred: {
    readonly nodes: readonly Weighted<NodeSelectorTerm>[];
    readonly pods: readonly Weighted<PodTerm>[];
    readonly spread: readonly SpreadRule[];
  };
}

import type { PodPlacement, PodTerm } from '../../../../common/model/podPlacement.ts';
import type { Veto } from '../vetoes.ts';
import { selects } from './labelSelector.ts';
import type { SeenCluster, SeenNode, SeenPod } from './seen.ts';
import { TopologyCounts } from './topologyCounts.ts';

type Neighbour = Pick<PodPlacement, 'namespace' | 'labels'>;
type Namespaces = Pick<SeenCluster, 'labelsOfNamespace'>;

/**
 * True if the affinity term selects the Pod.
 * Source: Kubernetes `AffinityTerm.Matches`.
 */
export function termMatchesPod(term: PodTerm, pod: Neighbour, cluster: Namespaces): boolean {
  const isInNamespaces =
    term.namespaces.includes(pod.namespace) ||
    (term.namespaceSelector !== undefined &&
      selects(term.namespaceSelector, cluster.labelsOfNamespace(pod.namespace)));
  return isInNamespaces && selects(term.selector, pod.labels);
}

export const lostPodsFor = (placement: PodPlacement, cluster: SeenCluster): readonly SeenPod[] =>
  placement.countsLostPods === true ? (cluster.lostPods?.() ?? []) : [];

/**
 * Checks the required Pod affinity and anti-affinity for a Pod that is to be placed. It checks both
 * the Pod's own terms and the anti-affinity terms of the existing Pods.
 * Source: Kubernetes `plugins/interpodaffinity/filtering.go`.
 */
export class PodAffinity {
  readonly #placement: PodPlacement;
  readonly #cluster: SeenCluster;
  /** Counts the Pods that match all of this Pod's affinity terms. */
  readonly #affinityCounts = new TopologyCounts();
  /** Counts the Pods that match one of this Pod's anti-affinity terms. */
  readonly #antiAffinityCounts = new TopologyCounts();
  /** Counts the existing Pods whose anti-affinity selects this Pod. */
  readonly #existingAntiAffinityCounts = new TopologyCounts();

  constructor(placement: PodPlacement, cluster: SeenCluster) {
    this.#placement = placement;
    this.#cluster = cluster;
    const hasTerms = placement.podAffinity.length + placement.podAntiAffinity.length > 0;
    for (const pod of hasTerms ? cluster.pods() : []) this.#countForOwnTerms(pod, 1);
    for (const pod of cluster.podsThatAvoid()) this.#countForTheirTerms(pod, 1);
    for (const pod of lostPodsFor(placement, cluster)) this.change(pod, 1);
  }

  /** Updates the counts after another Pod was added (`by` = 1) or removed (`by` = -1). */
  change(pod: SeenPod, by: 1 | -1): void {
    this.#countForOwnTerms(pod, by);
    this.#countForTheirTerms(pod, by);
  }

  #countForOwnTerms(
    { node: name, placement: pod, isNominated = false }: SeenPod,
    by: 1 | -1,
  ): void {
    const { podAffinity, podAntiAffinity } = this.#placement;
    if (podAffinity.length + podAntiAffinity.length === 0) return;
    const node = this.#cluster.node(name);
    if (node === undefined) return;
    if ((!isNominated || pod === this.#placement) && this.#matchesAll(podAffinity, pod))
      for (const term of podAffinity) this.#affinityCounts.change(term.topologyKey, node, by);
    for (const term of podAntiAffinity)
      if (this.#matches(term, pod)) this.#antiAffinityCounts.change(term.topologyKey, node, by);
  }

  #countForTheirTerms({ node: name, placement: pod }: SeenPod, by: 1 | -1): void {
    if (pod.podAntiAffinity.length === 0) return;
    const node = this.#cluster.node(name);
    if (node === undefined) return;
    for (const term of pod.podAntiAffinity)
      if (this.#matches(term, this.#placement))
        this.#existingAntiAffinityCounts.change(term.topologyKey, node, by);
  }

  /** True if the anti-affinity of either Pod selects the other Pod. */
  conflictsWith({ placement: other }: SeenPod): boolean {
    return (
      this.#placement.podAntiAffinity.some((term) => this.#matches(term, other)) ||
      other.podAntiAffinity.some((term) => this.#matches(term, this.#placement))
    );
  }

  /** Returns why the Pod cannot run on a node; undefined if it can. */
  faultOn(node: SeenNode): Veto | undefined {
    const { podAffinity, podAntiAffinity } = this.#placement;
    for (const { topologyKey } of podAffinity)
      if (this.#affinityCounts.at(topologyKey, node) === 0 && !this.#mayBeFirst(node))
        return { code: 'PodAffinity', detail: topologyKey };
    for (const { topologyKey } of podAntiAffinity)
      if (this.#antiAffinityCounts.at(topologyKey, node) > 0)
        return { code: 'PodAntiAffinity', detail: topologyKey };
    const shared = this.#existingAntiAffinityCounts.sharedWith(node);
    return shared === undefined ? undefined : { code: 'AvoidedByPods', detail: shared };
  }

  /**
   * True if the Pod may start although no existing Pod matches its affinity terms. Kubernetes
   * allows this if the Pod matches its own terms. Without this exception, a set of Pods with
   * affinity to each other could never start its first Pod.
   */
  #mayBeFirst(node: SeenNode): boolean {
    const { podAffinity } = this.#placement;
    return (
      podAffinity.every(({ topologyKey }) => node.labels[topologyKey] !== undefined) &&
      this.#affinityCounts.isEmpty() &&
      this.#matchesAll(podAffinity, this.#placement)
    );
  }

  #matchesAll(terms: readonly PodTerm[], pod: Neighbour): boolean {
    return terms.length > 0 && terms.every((term) => this.#matches(term, pod));
  }

  #matches(term: PodTerm, pod: Neighbour): boolean {
    return termMatchesPod(term, pod, this.#cluster);
  }
}

import type { PodPlacement, PodTerm } from '../../../../common/model/podPlacement.ts';
import { selects } from './labelSelector.ts';
import type { SeenCluster, SeenNode, SeenPod } from './seen.ts';
import { TopologyCounts } from './topologyCounts.ts';

type Neighbour = Pick<PodPlacement, 'namespace' | 'labels'>;
type Namespaces = Pick<SeenCluster, 'labelsOfNamespace'>;

/** Whether a term selects this Pod. Source: Kubernetes `AffinityTerm.Matches`. */
export function termMatchesPod(term: PodTerm, pod: Neighbour, cluster: Namespaces): boolean {
  const isInReach =
    term.namespaces.includes(pod.namespace) ||
    (term.namespaceSelector !== undefined &&
      selects(term.namespaceSelector, cluster.labelsOfNamespace(pod.namespace)));
  return isInReach && selects(term.selector, pod.labels);
}

/**
 * Required affinity and anti-affinity between a Pod and others, in both directions.
 * Source: Kubernetes `plugins/interpodaffinity/filtering.go`.
 */
export class PodAffinity {
  readonly #placement: PodPlacement;
  readonly #cluster: SeenCluster;
  /** Counts the Pods that match all of this Pod's affinity terms. */
  readonly #wanted = new TopologyCounts();
  /** Counts the Pods that match one of this Pod's anti-affinity terms. */
  readonly #shunned = new TopologyCounts();
  /** Counts the Pods whose anti-affinity excludes this Pod. */
  readonly #averse = new TopologyCounts();

  constructor(placement: PodPlacement, cluster: SeenCluster) {
    this.#placement = placement;
    this.#cluster = cluster;
    const hasTerms = placement.podAffinity.length + placement.podAntiAffinity.length > 0;
    for (const pod of hasTerms ? cluster.pods() : []) this.#changeMeant(pod, 1);
    for (const pod of cluster.podsThatAvoid()) this.#changeAverse(pod, 1);
  }

  /** Adds a Pod (1), or removes it (-1). */
  change(pod: SeenPod, by: 1 | -1): void {
    this.#changeMeant(pod, by);
    this.#changeAverse(pod, by);
  }

  #changeMeant({ node: name, placement: pod, isNominated = false }: SeenPod, by: 1 | -1): void {
    const { podAffinity, podAntiAffinity } = this.#placement;
    if (podAffinity.length + podAntiAffinity.length === 0) return;
    const node = this.#cluster.node(name);
    if (node === undefined) return;
    if ((!isNominated || pod === this.#placement) && this.#meansAll(podAffinity, pod))
      for (const term of podAffinity) this.#wanted.change(term.topologyKey, node, by);
    for (const term of podAntiAffinity)
      if (this.#means(term, pod)) this.#shunned.change(term.topologyKey, node, by);
  }

  #changeAverse({ node: name, placement: pod }: SeenPod, by: 1 | -1): void {
    if (pod.podAntiAffinity.length === 0) return;
    const node = this.#cluster.node(name);
    if (node === undefined) return;
    for (const term of pod.podAntiAffinity)
      if (this.#means(term, this.#placement)) this.#averse.change(term.topologyKey, node, by);
  }

  /** Whether the anti-affinity of either Pod selects the other. */
  conflictsWith({ placement: other }: SeenPod): boolean {
    return (
      this.#placement.podAntiAffinity.some((term) => this.#means(term, other)) ||
      other.podAntiAffinity.some((term) => this.#means(term, this.#placement))
    );
  }

  /** Returns why the Pod cannot run on a node; undefined if it can. */
  faultOn(node: SeenNode): string | undefined {
    const { podAffinity, podAntiAffinity } = this.#placement;
    for (const { topologyKey } of podAffinity)
      if (this.#wanted.at(topologyKey, node) === 0 && !this.#mayBeFirst(node))
        return `PodAffinity:${topologyKey}`;
    for (const { topologyKey } of podAntiAffinity)
      if (this.#shunned.at(topologyKey, node) > 0) return `PodAntiAffinity:${topologyKey}`;
    const shared = this.#averse.sharedWith(node);
    return shared === undefined ? undefined : `AvoidedByPods:${shared}`;
  }

  /** If several Pods have affinity to each other, the first of them may run anywhere. */
  #mayBeFirst(node: SeenNode): boolean {
    const { podAffinity } = this.#placement;
    return (
      podAffinity.every(({ topologyKey }) => node.labels[topologyKey] !== undefined) &&
      this.#wanted.isEmpty() &&
      this.#meansAll(podAffinity, this.#placement)
    );
  }

  #meansAll(terms: readonly PodTerm[], pod: Neighbour): boolean {
    return terms.length > 0 && terms.every((term) => this.#means(term, pod));
  }

  #means(term: PodTerm, pod: Neighbour): boolean {
    return termMatchesPod(term, pod, this.#cluster);
  }
}

import type { Veto } from '../../../../common/model/causes/veto.ts';
import { equalJson } from '../../../../common/model/hash.ts';
import type { PodPlacement, PodTerm } from '../../../../common/model/podPlacement.ts';
import { avoiding, matchingAll, termMatchesPod } from './podCounter.ts';
import type { SeenCluster, SeenNode, SeenPod } from './seen.ts';
import { TopologyCounts } from './topologyCounts.ts';

/** Compares by value, because equal tasks may be in separate task groups, for example in an update. */
const isAlike = (left: PodPlacement, right: PodPlacement): boolean =>
  left === right ||
  (equalJson(left.labels, right.labels) && equalJson(left.podAffinity, right.podAffinity));

/**
 * Checks the required Pod affinity and anti-affinity for a Pod that is to be placed. It checks both
 * the Pod's own terms and the anti-affinity terms of the existing Pods.
 * Source: Kubernetes `plugins/interpodaffinity/filtering.go`.
 */
export class PodAffinity {
  readonly #placement: PodPlacement;
  readonly #cluster: SeenCluster;
  /** Counts the Pods that match all of this Pod's affinity terms. */
  readonly #affinityCounts: TopologyCounts | undefined;
  /** Counts the Pods that match each of this Pod's anti-affinity terms. */
  readonly #antiAffinityCounts: readonly TopologyCounts[];
  /** Counts the existing Pods whose anti-affinity selects this Pod. */
  readonly #existingAntiAffinityCounts: TopologyCounts;

  constructor(placement: PodPlacement, cluster: SeenCluster) {
    const { podAffinity, podAntiAffinity, countsLostPods } = placement;
    const countsOf = (terms: readonly PodTerm[]) =>
      new TopologyCounts(matchingAll(terms, countsLostPods), cluster);
    this.#placement = placement;
    this.#cluster = cluster;
    this.#affinityCounts = podAffinity.length === 0 ? undefined : countsOf(podAffinity);
    this.#antiAffinityCounts = podAntiAffinity.map((term) => countsOf([term]));
    this.#existingAntiAffinityCounts = new TopologyCounts(avoiding(placement), cluster);
  }

  /** Updates the counts after another Pod was added (`by` = 1) or removed (`by` = -1). */
  change(pod: SeenPod, by: 1 | -1): void {
    // A nominated Pod is only planned, and may never start. It satisfies only its equals' affinity.
    if (this.#affinityCounts && (!pod.isNominated || isAlike(pod.placement, this.#placement)))
      this.#affinityCounts.change(pod, by);
    for (const counts of this.#antiAffinityCounts) counts.change(pod, by);
    if (pod.placement.podAntiAffinity.length > 0) this.#existingAntiAffinityCounts.change(pod, by);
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
      if (this.#affinityCounts?.at(topologyKey, node) === 0 && !this.#mayBeFirst(node))
        return { code: 'PodAffinity', detail: topologyKey };
    for (const { topologyKey } of podAntiAffinity)
      if (this.#antiAffinityCounts.some((counts) => counts.at(topologyKey, node) > 0))
        return { code: 'PodAntiAffinity', detail: topologyKey };
    const shared = this.#existingAntiAffinityCounts.sharedWith(node);
    return shared === undefined ? undefined : { code: 'AvoidedByPods', detail: shared };
  }

  /**
   * Kubernetes lets a Pod start although no existing Pod matches its affinity terms, if it matches
   * them itself. Otherwise Pods with affinity to each other could never start their first one.
   */
  #mayBeFirst(node: SeenNode): boolean {
    const { podAffinity } = this.#placement;
    return (
      podAffinity.every(({ topologyKey }) => node.labels[topologyKey] !== undefined) &&
      this.#affinityCounts?.isEmpty() === true &&
      podAffinity.every((term) => this.#matches(term, this.#placement))
    );
  }

  #matches(term: PodTerm, pod: PodPlacement): boolean {
    return termMatchesPod(term, pod, this.#cluster);
  }
}

import type { PodPlacement, PodTerm, Weighted } from '../../../../common/model/podPlacement.ts';
import { countUntoleratedSoftTaints } from '../../../../common/model/taints.ts';
import { matchesNode } from './nodeSelector.ts';
import { termMatchesPod } from './podAffinity.ts';
import type { SeenCluster, SeenNode, SeenPod } from './seen.ts';
import { Spreading } from './spreading.ts';
import { TopologyCounts } from './topologyCounts.ts';

/**
 * Penalty per untolerated PreferNoSchedule taint. It outweighs a preferred term, whose weight is 1
 * to 100.
 */
const TAINT_POINTS = 200;
/** Penalty per matching Pod in the same topology domain. */
const SPREAD_POINTS = 20;

/**
 * Scores a node for a Pod: the weights of matching preferred terms, minus penalties for taints and
 * for Pods in the same topology domain.
 * Does not: consider the preferences of existing Pods.
 */
export class Preferences {
  readonly #placement: PodPlacement;
  readonly #cluster: SeenCluster;
  readonly #spreading: Spreading | undefined;
  /** Preferred affinity terms, with the Pods that match them. */
  readonly #near: readonly (Weighted<PodTerm> & { readonly counts: TopologyCounts })[];

  constructor(placement: PodPlacement, cluster: SeenCluster) {
    this.#placement = placement;
    this.#cluster = cluster;
    const { pods, spread } = placement.preferred;
    this.#spreading = spread.length === 0 ? undefined : new Spreading(placement, spread, cluster);
    this.#near = pods.map((weighted) => ({ ...weighted, counts: new TopologyCounts() }));
    for (const pod of pods.length === 0 ? [] : cluster.pods()) this.#count(pod, 1);
  }

  /** True if `podPoints` can be non-zero. */
  get areMoving(): boolean {
    return this.#near.length > 0 || this.#spreading !== undefined;
  }

  /** Adds a Pod (1), or removes it (-1). */
  change(pod: SeenPod, by: 1 | -1): void {
    this.#spreading?.change(pod, by);
    this.#count(pod, by);
  }

  /** Points that do not depend on other Pods. */
  nodePoints(node: SeenNode): number {
    const { tolerations, preferred } = this.#placement;
    let points = -TAINT_POINTS * countUntoleratedSoftTaints(tolerations, node.taints);
    for (const { weight, term } of preferred.nodes) if (matchesNode([term], node)) points += weight;
    return points;
  }

  /** Returns the score that depends on other Pods. */
  podPoints(node: SeenNode): number {
    let points = 0;
    for (const { counts, weight, term } of this.#near)
      if (counts.at(term.topologyKey, node) > 0) points += weight;
    return points - SPREAD_POINTS * (this.#spreading?.countAt(node) ?? 0);
  }

  #count({ node: name, placement }: SeenPod, by: 1 | -1): void {
    const node = this.#near.length === 0 ? undefined : this.#cluster.node(name);
    if (node === undefined) return;
    for (const { counts, term } of this.#near)
      if (termMatchesPod(term, placement, this.#cluster)) counts.change(term.topologyKey, node, by);
  }
}

import type { PodPlacement, PodTerm, Weighted } from '../../../../common/model/podPlacement.ts';
import { countUntoleratedSoftTaints } from '../../../../common/model/taints.ts';
import { matchesNode } from './nodeSelector.ts';
import { matchingAll } from './podCounter.ts';
import type { SeenCluster, SeenNode, SeenPod } from './seen.ts';
import { Spreading } from './spreading.ts';
import { TopologyCounts } from './topologyCounts.ts';

/** The penalty for each untolerated PreferNoSchedule taint. It outweighs any affinity term (1 to 100). */
const TAINT_POINTS = 200;
/** The penalty of a `ScheduleAnyway` spread constraint, for each matching Pod in the node's domain. */
const SPREAD_POINTS = 20;

/**
 * Scores nodes by a Pod's preferences. The score is the sum of the weights of the preferred terms
 * that match, minus the penalties for taints and for uneven spreading.
 * Does not: consider the preferences of existing Pods.
 */
export class Preferences {
  readonly #placement: PodPlacement;
  readonly #spreading: Spreading | undefined;
  /** The preferred Pod affinity terms. An anti-affinity term has a negative weight. */
  readonly #podTerms: readonly (Weighted<PodTerm> & { readonly counts: TopologyCounts })[];
  /** True if the score depends on other Pods, so that `podPoints` can differ from 0. */
  readonly dependOnPods: boolean;

  constructor(placement: PodPlacement, cluster: SeenCluster) {
    this.#placement = placement;
    const { pods, spread } = placement.preferred;
    this.dependOnPods = pods.length + spread.length > 0;
    this.#spreading = spread.length === 0 ? undefined : new Spreading(placement, spread, cluster);
    this.#podTerms = pods.map((weighted) => ({
      ...weighted,
      counts: new TopologyCounts(matchingAll([weighted.term]), cluster),
    }));
  }

  /** Updates the counts after another Pod was added (`by` = 1) or removed (`by` = -1). */
  change(pod: SeenPod, by: 1 | -1): void {
    this.#spreading?.change(pod, by);
    for (const { counts } of this.#podTerms) counts.change(pod, by);
  }

  nodePoints(node: SeenNode): number {
    const { tolerations, preferred } = this.#placement;
    let points = -TAINT_POINTS * countUntoleratedSoftTaints(tolerations, node.taints);
    for (const { weight, term } of preferred.nodes) if (matchesNode([term], node)) points += weight;
    return points;
  }

  podPoints(node: SeenNode): number {
    let points = 0;
    for (const { counts, weight, term } of this.#podTerms)
      if (counts.at(term.topologyKey, node) > 0) points += weight;
    return points - SPREAD_POINTS * (this.#spreading?.countAt(node) ?? 0);
  }
}

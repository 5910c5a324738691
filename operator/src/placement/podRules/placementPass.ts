import type { PodPlacement } from '../../../../common/model/podPlacement.ts';
import { PlacementRules } from './placementRules.ts';
import type { SeenCluster, SeenPod } from './seen.ts';

/** The rules for several kinds of Pods that are placed in one pass: each placed Pod affects all later ones. */
export class PlacementPass {
  readonly #placed: SeenPod[] = [];
  readonly #avoiding: SeenPod[] = [];
  readonly #cluster: SeenCluster;
  readonly #rules = new Map<PodPlacement, PlacementRules>();
  /** Rules that depend on other Pods. */
  readonly #dependent = new Set<PlacementRules>();

  constructor(cluster: SeenCluster) {
    const [placed, avoiding] = [this.#placed, this.#avoiding];
    this.#cluster = {
      node: (name) => cluster.node(name),
      nodes: () => cluster.nodes(),
      labelsOfNamespace: (name) => cluster.labelsOfNamespace(name),
      pods: () => withMore(cluster.pods(), placed),
      podsOn: (name) =>
        withMore(
          cluster.podsOn(name),
          placed.filter(({ node }) => node === name),
        ),
      podsThatAvoid: () => withMore(cluster.podsThatAvoid(), avoiding),
    };
  }

  rulesFor(placement: PodPlacement): PlacementRules {
    const known = this.#rules.get(placement);
    if (known !== undefined) return known;
    const rules = new PlacementRules(placement, this.#cluster);
    this.#rules.set(placement, rules);
    if (rules.dependOnPods) this.#dependent.add(rules);
    return rules;
  }

  place(placement: PodPlacement, node: string): void {
    const pod = { node, leaving: false, placement };
    const isAvoiding = placement.podAntiAffinity.length > 0;
    if (isAvoiding) for (const rules of this.#rules.values()) this.#dependent.add(rules);
    for (const rules of this.#dependent) rules.change(pod, 1);
    // Must come last: rules that have counted the Pod must not count it again.
    this.#placed.push(pod);
    if (isAvoiding) this.#avoiding.push(pod);
  }
}

const withMore = (pods: readonly SeenPod[], more: readonly SeenPod[]): readonly SeenPod[] =>
  more.length === 0 ? pods : [...pods, ...more];

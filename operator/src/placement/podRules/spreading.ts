import type { PodPlacement, SpreadRule } from '../../../../common/model/podPlacement.ts';
import { untolerated } from '../../../../common/model/taints.ts';
import { selects, selectsAll } from './labelSelector.ts';
import { selectsNode } from './nodeSelector.ts';
import type { SeenCluster, SeenNode, SeenPod } from './seen.ts';

/**
 * The topology spread constraints of a Pod.
 * Source: Kubernetes `plugins/podtopologyspread/filtering.go`.
 */
export class Spreading {
  readonly #placement: PodPlacement;
  readonly #rules: readonly CountedRule[];

  constructor(placement: PodPlacement, rules: readonly SpreadRule[], cluster: SeenCluster) {
    this.#placement = placement;
    this.#rules = rules.map((rule) => new CountedRule(rule, placement));
    for (const node of cluster.nodes()) {
      // Only nodes with all topology labels count.
      if (rules.some(({ topologyKey }) => node.labels[topologyKey] === undefined)) continue;
      for (const rule of this.#rules) rule.admit(node);
    }
    for (const pod of cluster.pods()) this.change(pod, 1);
  }

  /** Adds a Pod (1), or removes it (-1). */
  change(pod: SeenPod, by: 1 | -1): void {
    if (pod.leaving || pod.placement.namespace !== this.#placement.namespace) return;
    for (const rule of this.#rules) rule.change(pod, by);
  }

  /** Whether one of the constraints counts the other Pod. */
  conflictsWith({ placement: { namespace, labels } }: SeenPod): boolean {
    const own = this.#placement;
    return (
      namespace === own.namespace && own.spread.some(({ selector }) => selects(selector, labels))
    );
  }

  /** Why the Pod cannot run on a node; undefined when it can. */
  faultOn(node: SeenNode): string | undefined {
    for (const rule of this.#rules)
      if (!rule.allows(node)) return `TopologySpread:${rule.topologyKey}`;
    return undefined;
  }

  /** Returns the number of matching Pods in the node's topology domains, summed over all rules. */
  countAt(node: SeenNode): number {
    let sum = 0;
    for (const rule of this.#rules) sum += rule.countAt(node);
    return sum;
  }
}

class CountedRule {
  readonly topologyKey: string;
  readonly #rule: SpreadRule;
  readonly #placement: PodPlacement;
  /** Topology domain of each eligible node. */
  readonly #domains = new Map<string, string>();
  readonly #counts = new Map<string, number>();
  #least: number | undefined;

  constructor(rule: SpreadRule, placement: PodPlacement) {
    this.topologyKey = rule.topologyKey;
    this.#rule = rule;
    this.#placement = placement;
  }

  admit(node: SeenNode): void {
    const { honorsAffinity, honorsTaints } = this.#rule;
    if (honorsAffinity && !selectsNode(this.#placement, node)) return;
    if (honorsTaints && untolerated(this.#placement.tolerations, node.taints) !== undefined) return;
    const domain = node.labels[this.topologyKey] as string;
    this.#domains.set(node.name, domain);
    if (!this.#counts.has(domain)) this.#counts.set(domain, 0);
  }

  change({ node, placement: { labels } }: SeenPod, by: 1 | -1): void {
    const { selector } = this.#rule;
    const domain = this.#domains.get(node);
    // A selector without conditions matches no Pod here.
    if (domain === undefined || selector === undefined || selectsAll(selector)) return;
    if (!selects(selector, labels)) return;
    this.#counts.set(domain, (this.#counts.get(domain) ?? 0) + by);
    this.#least = undefined;
  }

  allows(node: SeenNode): boolean {
    if (node.labels[this.topologyKey] === undefined) return false;
    const own = selects(this.#rule.selector, this.#placement.labels) ? 1 : 0;
    return this.countAt(node) + own - this.#minCount() <= this.#rule.maxSkew;
  }

  countAt({ labels }: SeenNode): number {
    const domain = labels[this.topologyKey];
    return domain === undefined ? 0 : (this.#counts.get(domain) ?? 0);
  }

  #minCount(): number {
    if (this.#counts.size < this.#rule.minDomains) return 0;
    this.#least ??= [...this.#counts.values()].reduce((least, count) => Math.min(least, count));
    return this.#least;
  }
}

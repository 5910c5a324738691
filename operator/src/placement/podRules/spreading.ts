import type { PodPlacement, SpreadRule } from '../../../../common/model/podPlacement.ts';
import { untolerated } from '../../../../common/model/taints.ts';
import type { Veto } from '../vetoes.ts';
import { selects, selectsAll } from './labelSelector.ts';
import { selectsNode } from './nodeSelector.ts';
import type { SeenCluster, SeenNode, SeenPod } from './seen.ts';

/**
 * Checks the topology spread constraints of a Pod that is to be placed.
 * Source: Kubernetes `plugins/podtopologyspread/filtering.go`.
 */
export class Spreading {
  readonly #placement: PodPlacement;
  readonly #rules: readonly CountedRule[];

  constructor(placement: PodPlacement, rules: readonly SpreadRule[], cluster: SeenCluster) {
    this.#placement = placement;
    this.#rules = rules.map((rule) => new CountedRule(rule, placement));
    for (const node of cluster.nodes()) {
      // Ignore a node unless it has the `topologyKey` label of every constraint.
      if (rules.some(({ topologyKey }) => node.labels[topologyKey] === undefined)) continue;
      for (const rule of this.#rules) rule.admit(node);
    }
    for (const pod of cluster.pods()) this.change(pod, 1);
  }

  /**
   * Updates the Pod counts per topology domain after a Pod was added (`by` = 1) or removed
   * (`by` = -1).
   */
  change(pod: SeenPod, by: 1 | -1): void {
    if (pod.leaving || pod.placement.namespace !== this.#placement.namespace) return;
    for (const rule of this.#rules) rule.change(pod, by);
  }

  /** True if one of the required spread constraints selects the given Pod. */
  conflictsWith({ placement: { namespace, labels } }: SeenPod): boolean {
    const own = this.#placement;
    return (
      namespace === own.namespace && own.spread.some(({ selector }) => selects(selector, labels))
    );
  }

  /**
   * Returns the veto of the first constraint that forbids the node, or undefined if all allow it.
   */
  faultOn(node: SeenNode): Veto | undefined {
    for (const rule of this.#rules)
      if (!rule.allows(node)) return { code: 'TopologySpread', detail: rule.topologyKey };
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
  /** Maps a node's name to its topology domain. Omits the nodes that the constraint ignores. */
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
    // As in kube-scheduler, an empty selector counts no Pods for spreading.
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

import type { Veto } from '../../../../common/model/causes/veto.ts';
import { selects, selectsAll } from '../../../../common/model/labelSelector.ts';
import type { PodPlacement, SpreadRule } from '../../../../common/model/podPlacement.ts';
import { untolerated } from '../../../../common/model/taints.ts';
import { selectsNode } from './nodeSelector.ts';
import { lookupsFor } from './podCounter.ts';
import type { PodCounter, SeenCluster, SeenNode, SeenPod, Topology } from './seen.ts';
import { TopologyCounts } from './topologyCounts.ts';

/**
 * Checks the topology spread constraints of a Pod that is to be placed.
 * Source: Kubernetes `plugins/podtopologyspread/filtering.go`.
 */
export class Spreading {
  readonly #placement: PodPlacement;
  readonly #rules: readonly CountedRule[];

  constructor(placement: PodPlacement, rules: readonly SpreadRule[], cluster: SeenCluster) {
    this.#placement = placement;
    this.#rules = rules.map(
      (rule) =>
        new CountedRule({ rule, placement, topology: topologyOf(rule, rules, placement) }, cluster),
    );
  }

  /** Counts a Pod that was added (`by` = 1) or removed (`by` = -1). */
  change(pod: SeenPod, by: 1 | -1): void {
    for (const rule of this.#rules) rule.change(pod, by);
  }

  /** True if one of the required spread constraints selects the given Pod. */
  conflictsWith({ placement: { namespace, labels } }: SeenPod): boolean {
    const own = this.#placement;
    return (
      namespace === own.namespace && own.spread.some(({ selector }) => selects(selector, labels))
    );
  }

  /** Returns the veto of the first constraint that forbids the node. */
  faultOn(node: SeenNode): Veto | undefined {
    for (const rule of this.#rules)
      if (!rule.allows(node)) return { code: 'TopologySpread', detail: rule.topologyKey };
    return undefined;
  }

  /** Returns the number of matching Pods in the node's topology domains, summed over all rules. */
  countAt(node: SeenNode): number {
    return this.#rules.reduce((sum, rule) => sum + rule.countAt(node), 0);
  }
}

/** Returns the topology of `rule`, which is one of the Pod's `rules`. */
export const topologyOf = (
  { topologyKey, honorsAffinity, honorsTaints }: SpreadRule,
  rules: readonly SpreadRule[],
  { nodeSelector, nodeAffinity, tolerations }: PodPlacement,
): Topology => ({
  topologyKey,
  neededKeys: rules.map((rule) => rule.topologyKey),
  selection: honorsAffinity ? { nodeSelector, ...(nodeAffinity && { nodeAffinity }) } : undefined,
  tolerations: honorsTaints ? tolerations : undefined,
});

const includesNode = ({ neededKeys, selection, tolerations }: Topology, node: SeenNode): boolean =>
  neededKeys.every((key) => node.labels[key] !== undefined) &&
  (selection === undefined || selectsNode(selection, node)) &&
  (tolerations === undefined || untolerated(tolerations, node.taints) === undefined);

export function countDomainsAmong(nodes: readonly SeenNode[], topology: Topology): number {
  const included = nodes.filter((node) => includesNode(topology, node));
  return new Set(included.map(({ labels }) => labels[topology.topologyKey])).size;
}

interface Constraint {
  readonly rule: SpreadRule;
  readonly placement: PodPlacement;
  readonly topology: Topology;
}

function counterOf({ rule, placement: { namespace }, topology }: Constraint): PodCounter {
  // As in kube-scheduler, an empty selector counts no Pods for spreading.
  const selector = rule.selector && selectsAll(rule.selector) ? undefined : rule.selector;
  const keys = [rule.topologyKey];
  return {
    shape: ['spread', namespace, selector, topology],
    lookups: lookupsFor({ selector, namespaces: selector === undefined ? [] : [namespace] }),
    topologyKeysOf: ({ leaving, placement: pod }, node) => {
      const isSelected = !leaving && pod.namespace === namespace && selects(selector, pod.labels);
      return isSelected && includesNode(topology, node) ? keys : [];
    },
  };
}

/** One spread constraint, with the number of matching Pods in each of its domains. */
class CountedRule {
  readonly topologyKey: string;
  readonly #rule: SpreadRule;
  /** 1 if the Pod that is to be placed matches its own selector, otherwise 0. */
  readonly #own: number;
  readonly #domains: number;
  readonly #counts: TopologyCounts;
  /** Caches the count of the emptiest domain. */
  #least: number | undefined;

  constructor(constraint: Constraint, cluster: SeenCluster) {
    const { rule, placement, topology } = constraint;
    this.topologyKey = rule.topologyKey;
    this.#rule = rule;
    this.#own = selects(rule.selector, placement.labels) ? 1 : 0;
    this.#domains = cluster.countDomains(topology);
    this.#counts = new TopologyCounts(counterOf(constraint), cluster);
  }

  change(pod: SeenPod, by: 1 | -1): void {
    if (this.#counts.change(pod, by)) this.#least = undefined;
  }

  allows(node: SeenNode): boolean {
    if (node.labels[this.topologyKey] === undefined) return false;
    return this.countAt(node) + this.#own - this.#minCount() <= this.#rule.maxSkew;
  }

  countAt(node: SeenNode): number {
    return this.#counts.at(this.topologyKey, node);
  }

  #minCount(): number {
    if (this.#domains < this.#rule.minDomains) return 0;
    return (this.#least ??= this.#counts.least(this.topologyKey, this.#domains));
  }
}

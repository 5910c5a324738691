import { addCount, entryOf } from '../../../../common/model/memo.ts';
import { HOSTNAME_LABEL } from '../nodeTerms.ts';
import type { DomainCounts, PodCounter, SeenCluster, SeenNode, SeenPod } from './seen.ts';

/** Adds `by` to the count of the node's domain under each key. Skips a key that the node lacks. */
export function addToDomains(
  counts: DomainCounts,
  { topologyKeys, node }: { readonly topologyKeys: readonly string[]; readonly node: SeenNode },
  by: 1 | -1,
): void {
  for (const key of topologyKeys) {
    const domain = node.labels[key];
    if (domain === undefined) continue;
    const domains = entryOf(counts, key, () => new Map());
    addCount(domains, domain, by);
    if (domains.size === 0) counts.delete(key);
  }
}

/**
 * Counts Pods per topology domain for one decision. It starts from the cluster's counts, and only
 * `change` alters it afterwards. A topology key is a node label, such as the zone label, and a
 * domain is one value of that label.
 */
export class TopologyCounts {
  readonly #counter: PodCounter;
  readonly #cluster: SeenCluster;
  readonly #counts: DomainCounts;

  constructor(counter: PodCounter, cluster: SeenCluster) {
    this.#counter = counter;
    this.#cluster = cluster;
    this.#counts = cluster.countPods(counter);
  }

  /** Adds (`by` = 1) or removes (`by` = -1) a Pod. Returns false if the Pod does not count. */
  change(pod: SeenPod, by: 1 | -1): boolean {
    const node = this.#cluster.node(pod.node);
    if (node === undefined) return false;
    const keys = this.#counter.topologyKeysOf(pod, node, this.#cluster);
    const topologyKeys = pod.isLocal ? keys.filter((key) => key === HOSTNAME_LABEL) : keys;
    addToDomains(this.#counts, { topologyKeys, node }, by);
    return topologyKeys.length > 0;
  }

  /** Returns the count in the node's domain. */
  at(topologyKey: string, node: SeenNode): number {
    const domain = node.labels[topologyKey];
    return domain === undefined ? 0 : (this.#counts.get(topologyKey)?.get(domain) ?? 0);
  }

  /** Returns the lowest count of a topology that has `domains` domains, including empty ones. */
  least(topologyKey: string, domains: number): number {
    const counts = this.#counts.get(topologyKey);
    let least = (counts?.size ?? 0) < domains ? 0 : Number.POSITIVE_INFINITY;
    for (const count of counts?.values() ?? []) least = Math.min(least, count);
    return least;
  }

  isEmpty(): boolean {
    return this.#counts.size === 0;
  }

  /** Returns the alphabetically first key for which the node shares a domain with a counted Pod. */
  sharedWith(node: SeenNode): string | undefined {
    if (this.isEmpty()) return undefined;
    return [...this.#counts.keys()].sort().find((key) => this.at(key, node) > 0);
  }
}

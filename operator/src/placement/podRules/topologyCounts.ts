import type { SeenNode } from './seen.ts';

/**
 * Counts Pods per topology domain. A topology key is a node label, such as the zone label, and a
 * domain is one value of that label.
 */
export class TopologyCounts {
  readonly #counts = new Map<string, Map<string, number>>();

  /** Adds `by` to the count of the node's domain. Does nothing if the node lacks the label. */
  change(topologyKey: string, node: SeenNode, by: number): void {
    const domain = node.labels[topologyKey];
    if (domain === undefined) return;
    const domains = this.#counts.get(topologyKey) ?? new Map<string, number>();
    this.#counts.set(topologyKey, domains);
    const count = (domains.get(domain) ?? 0) + by;
    if (count === 0) domains.delete(domain);
    else domains.set(domain, count);
  }

  /** Returns the count in the node's domain. */
  at(topologyKey: string, node: SeenNode): number {
    const domain = node.labels[topologyKey];
    return domain === undefined ? 0 : (this.#counts.get(topologyKey)?.get(domain) ?? 0);
  }

  isEmpty(): boolean {
    return [...this.#counts.values()].every((domains) => domains.size === 0);
  }

  /** Returns the first topology key for which the node shares a domain with a counted Pod. */
  sharedWith(node: SeenNode): string | undefined {
    for (const key of this.#counts.keys()) if (this.at(key, node) > 0) return key;
    return undefined;
  }
}

import { entryOf } from '../../../../common/model/memo.ts';
import { ownValue } from '../../../../common/model/ownKeys.ts';
import {
  add,
  amountOf,
  type Resources,
  subtract,
  sumOf,
} from '../../../../common/model/resources.ts';
import { podRequests } from '../../../../common/schema/podRequests.ts';
import { isNodeReady, nodeCapacity } from '../../capacity/agents.ts';
import { occupiedAgentOf } from '../../capacity/ledger.ts';
import type { World } from '../../runtime/world.ts';

type Caches = Pick<World, 'nodes' | 'pods' | 'topologyLevels'>;

interface Domain {
  readonly name: string;
  /** Breaks ties, so that tasks that start together choose the same domain. */
  readonly serial: number;
  free: Resources;
  nodes: number;
}

/**
 * Keeps running sums of the free resources in each topology domain, such as a rack or a block.
 * `topologyLevels` lists the node labels of these domains, the widest first. A single task with
 * devices prefers the fullest domain, so that other domains stay whole for gangs.
 * Does not: count holds or launches. Those go to the fullest domain, which stays the fullest.
 */
export class DomainRoom {
  readonly #world: Caches;
  readonly #domains = new Map<string, Domain>();
  /** The domains of each node, the narrowest first, and what the node adds to them. */
  readonly #nodes = new Map<string, { domains: readonly Domain[]; free: Resources }>();
  readonly #staleNodes = new Set<string>();
  #serial = 0;

  constructor(world: Caches) {
    this.#world = world;
    world.nodes.track((before, after) => {
      if (after) this.#staleNodes.add(after.metadata.name);
      else if (before) this.#remove(before.metadata.name);
    });
    world.pods.track((before, after) => {
      for (const name of [before && occupiedAgentOf(before), after && occupiedAgentOf(after)])
        if (name !== undefined && this.#nodes.has(name)) this.#staleNodes.add(name);
    });
  }

  /**
   * Returns the free amount of the device in each of the node's domains, the narrowest first, and then
   * two numbers that break ties. The node with the lower list is the better choice.
   */
  rankOf(node: string, device: string): readonly number[] {
    for (const name of this.#staleNodes) this.#recount(name);
    const { domains = [] } = this.#nodes.get(node) ?? {};
    const { topologyLevels = [] } = this.#world;
    const free = topologyLevels.map((_key, at) => amountOf(domains[at]?.free ?? {}, device));
    const widest = domains.at(-1);
    const narrowest = domains[0];
    return [...free, widest?.serial ?? 0, narrowest?.serial ?? 0];
  }

  #recount(name: string): void {
    const { nodes, pods, topologyLevels = [] } = this.#world;
    const node = nodes.get({ name });
    const path = topologyLevels.map((key) => ownValue(node?.metadata.labels, key) ?? '');
    this.#remove(name);
    // A node without any of these labels is in no domain.
    if (node === undefined || path.every((value) => value === '')) return;
    const used = pods.byIndex('node', name).filter(occupiedAgentOf).map(podRequests);
    const isOpen = isNodeReady(node) && !node.spec?.unschedulable;
    const free = isOpen ? subtract(nodeCapacity(node), sumOf(used)) : {};
    // The path [block1, rack2] gives the domains `block1/rack2` and `block1`.
    const domains = path.map((_value, at) =>
      this.#domain(path.slice(0, path.length - at).join('/')),
    );
    for (const domain of domains) {
      domain.free = add(domain.free, free);
      domain.nodes += 1;
    }
    this.#nodes.set(name, { domains, free });
  }

  #domain(name: string): Domain {
    return entryOf(this.#domains, name, () => ({
      name,
      serial: ++this.#serial,
      free: {},
      nodes: 0,
    }));
  }

  #remove(name: string): void {
    const { domains = [], free = {} } = this.#nodes.get(name) ?? {};
    for (const domain of domains) {
      domain.free = subtract(domain.free, free);
      domain.nodes -= 1;
      if (domain.nodes === 0) this.#domains.delete(domain.name);
    }
    this.#nodes.delete(name);
    this.#staleNodes.delete(name);
  }
}

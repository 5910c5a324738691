import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import { equalJson } from '../../../../common/model/hash.ts';
import { entryOf, memoizeInKey } from '../../../../common/model/memo.ts';
import { withOwnKeysOnly } from '../../../../common/model/ownKeys.ts';
import type { PodTerm } from '../../../../common/model/podPlacement.ts';
import type { Node, Pod } from '../../../../common/schema/kubeObjects.ts';
import { isNodeReady, nodeCapacity } from '../../capacity/agents.ts';
import { hasEnded, launchKeyOf } from '../../capacity/ledger.ts';
import { podLimitOf } from '../../capacity/podSlots.ts';
import { taintsOf } from '../../capacity/taintsOf.ts';
import { taskTableOf } from '../../capacity/taskTable.ts';
import type { World } from '../../runtime/world.ts';
import { agentOfPod } from '../../tasks/agentOfPod.ts';
import { isLostWithNode } from '../../tasks/endCause.ts';
import { type CommonSize, decideCommonSizes } from '../commonSizes.ts';
import { ANY, lookupsFor, termMatchesPod } from '../podRules/podCounter.ts';
import type {
  DomainCounts,
  PodCounter,
  PodLookup,
  SeenCluster,
  SeenNode,
  SeenPod,
  Topology,
} from '../podRules/seen.ts';
import { countDomainsAmong } from '../podRules/spreading.ts';
import { addToDomains } from '../podRules/topologyCounts.ts';
import { decideScarceDevices, type ScarceDevices } from '../scarceDevices.ts';
import { readSeenPod, seenPodOf } from '../seenPod.ts';
import { DomainRoom } from './domainRoom.ts';
import { type Counted, isAvoiding, PodCounts } from './podCounts.ts';

type Caches = Pick<World, 'nodes' | 'pods' | 'namespaces' | 'failuresOf' | 'topologyLevels'>;

/**
 * Answers the questions of the placement rules, such as Pod affinity and topology spread, from the
 * operator's caches. It adds the *assumed* Pods, which are being created and may not be cached yet.
 * Create one for each decision. The costly counts are shared by all instances (`SharedCounts`).
 */
export class CachedCluster implements SeenCluster {
  readonly #world: Caches;
  readonly #assumed: () => Iterable<Pod>;
  #assumedByNode: ReadonlyMap<string | undefined, readonly Pod[]> | undefined;
  #hasAvoiding: boolean | undefined;

  constructor(world: Caches, assumed: () => Iterable<Pod>) {
    this.#world = world;
    this.#assumed = assumed;
  }

  node(name: string): SeenNode | undefined {
    const node = this.#world.nodes.get({ name });
    return node === undefined ? undefined : seenNodeOf(node);
  }

  countDomains(topology: Topology): number {
    return entryOf(sharedCountsOf(this.#world).domains, JSON.stringify(topology), () =>
      countDomainsAmong(this.#world.nodes.list().map(seenNodeOf), topology),
    );
  }

  countPods(counter: PodCounter): DomainCounts {
    const counts = sharedCountsOf(this.#world).pods.read(counter); // A copy.
    for (const pod of this.#assumed()) {
      const counted = this.countedAt(counter, pod, seenPodOf);
      if (counted !== undefined && !this.#isCached(pod)) addToDomains(counts, counted, 1);
    }
    return counts;
  }

  /** Returns the node and topology keys under which a Pod counts, or undefined if it does not. */
  countedAt(counter: PodCounter, pod: Pod, read = readSeenPod): Counted | undefined {
    const isCounted = counter.countsLostPods ? isPlaced(pod) : this.#isPresent(pod);
    const node = isCounted ? this.node(agentOfPod(pod) ?? '') : undefined;
    if (node === undefined) return undefined;
    const topologyKeys = counter.topologyKeysOf(read(pod), node, this);
    return topologyKeys.length === 0 ? undefined : { topologyKeys, node };
  }

  hasPodMatching(term: PodTerm): boolean {
    return this.#hasPod(lookupsFor(term), (pod) => {
      const { namespace = '', labels = {} } = pod.metadata;
      return termMatchesPod(term, { namespace, labels }, this) && this.#isPresent(pod);
    });
  }

  podsOn(node: string): readonly SeenPod[] {
    this.#assumedByNode ??= Map.groupBy(this.#assumed(), agentOfPod);
    const coming = this.#assumedByNode.get(node)?.filter((pod) => !this.#isCached(pod)) ?? [];
    const pods = [...this.#world.pods.byIndex('node', node), ...coming];
    return pods.filter((pod) => this.#isPresent(pod)).map(seenPodOf);
  }

  /** True if any placed Pod has a required anti-affinity. */
  hasPodThatAvoids(): boolean {
    return (this.#hasAvoiding ??= this.#hasPod(
      [{ index: 'avoids', values: [ANY] }],
      (pod) => isAvoiding(pod) && isPlaced(pod),
    ));
  }

  commonSizes(): readonly CommonSize[] {
    return decideCommonSizes(taskTableOf(this.#world.pods).sums.deviceSizes);
  }

  failuresOf(jobUid: string): ReadonlyMap<string, number> | undefined {
    return this.#world.failuresOf?.(jobUid);
  }

  domainRank(node: string, device: string): readonly number[] {
    if (!this.#world.topologyLevels?.length) return [];
    const shared = sharedCountsOf(this.#world);
    shared.room ??= new DomainRoom(this.#world);
    return shared.room.rankOf(node, device);
  }

  scarceDevices(): ScarceDevices {
    const shared = sharedCountsOf(this.#world);
    shared.scarce ??= decideScarceDevices(
      this.#world.nodes
        .list()
        .map((node) => ({ name: node.metadata.name, capacity: nodeCapacity(node) })),
    );
    return shared.scarce;
  }

  /** Always includes `kubernetes.io/metadata.name`, which Kubernetes sets on every namespace. */
  labelsOfNamespace(name: string): Readonly<Record<string, string>> {
    const labels = this.#world.namespaces.get({ name })?.metadata.labels;
    return { ...labels, 'kubernetes.io/metadata.name': name };
  }

  #hasPod(lookups: readonly PodLookup[], counts: (pod: Pod) => boolean): boolean {
    for (const pod of sharedCountsOf(this.#world).pods.find(lookups)) if (counts(pod)) return true;
    return [...this.#assumed()].some((pod) => counts(pod) && !this.#isCached(pod));
  }

  /**
   * True if the Pod counts for the placement rules. A task that was lost with its node does not
   * count, because its anti-affinity could block its own replacement. It counts again if the node
   * recovers.
   */
  #isPresent(pod: Pod): boolean {
    if (!isPlaced(pod)) return false;
    if (!isLostWithNode(pod)) return true;
    const node = this.#world.nodes.get({ name: agentOfPod(pod) ?? '' });
    return node !== undefined && isNodeReady(node);
  }

  #isCached(pod: Pod): boolean {
    const known = this.#world.pods.get(pod.metadata);
    return known !== undefined && launchKeyOf(known) === launchKeyOf(pod);
  }
}

const isPlaced = (pod: Pod): boolean => agentOfPod(pod) !== undefined && !hasEnded(pod);

/** The counts that all decisions share. They follow the events of the caches. */
interface SharedCounts {
  readonly pods: PodCounts;
  /** The number of domains of each `Topology`, keyed by its JSON. */
  readonly domains: Map<string, number>;
  scarce: ScarceDevices | undefined;
  room?: DomainRoom;
}

const MAX_TOPOLOGIES = 10_000;
const sharedCounts = new WeakMap<Caches['pods'], SharedCounts>();

export const sharedCountsOf = (world: Caches): SharedCounts =>
  entryOf(sharedCounts, world.pods, () => followCaches(world));

function followCaches(world: Caches): SharedCounts {
  const cluster = new CachedCluster(world, () => []);
  const pods = new PodCounts({
    allPods: () => world.pods.list(),
    countedAt: (counter, pod) => cluster.countedAt(counter, pod),
  });
  const shared: SharedCounts = { pods, domains: new BoundedMap(MAX_TOPOLOGIES), scarce: undefined };
  // `track` replays the stored objects. That costs little here, because nothing is counted yet.
  world.pods.track((before, after) => {
    if (before !== undefined) pods.remove(before);
    if (after !== undefined) pods.put(after);
  });
  world.nodes.track((before, after) => {
    if (differ(before, after, nodeCapacity)) shared.scarce = undefined;
    if (!differ(before, after, (node) => [seenNodeOf(node), isNodeReady(node)])) return;
    // The node's domains or readiness may have changed, so count the domains and its Pods again.
    shared.domains.clear();
    const name = (after ?? before)?.metadata.name ?? '';
    for (const pod of world.pods.byIndex('node', name)) pods.put(pod);
  });
  world.namespaces.track((before, after) => {
    if (differ(before, after, ({ metadata }) => metadata.labels)) pods.dropTallies();
  });
  return shared;
}

const differ = <T>(before: T | undefined, after: T | undefined, partOf: (object: T) => unknown) =>
  before === undefined || after === undefined || !equalJson(partOf(before), partOf(after));

/** Node objects never change, so a cached result stays valid. */
export const seenNodeOf = memoizeInKey((node: Node): SeenNode => {
  const { name, labels = {} } = node.metadata;
  return {
    name,
    labels: withOwnKeysOnly(labels),
    taints: taintsOf(node),
    podLimit: podLimitOf(node),
  };
});

import { attached } from '../../../../common/model/attached.ts';
import { equalJson } from '../../../../common/model/hash.ts';
import type { Node, Pod } from '../../../../common/schema/kubeObjects.ts';
import { isNodeReady, nodeCapacity } from '../../capacity/agents.ts';
import { hasEnded, launchKeyOf } from '../../capacity/ledger.ts';
import { podLimitOf } from '../../capacity/podSlots.ts';
import { taintsOf } from '../../capacity/taintsOf.ts';
import type { World } from '../../runtime/world.ts';
import { agentOfPod } from '../../tasks/agentOfPod.ts';
import { isLostWithNode } from '../../tasks/endCause.ts';
import { TERMINATING } from '../../tasks/terminating.ts';
import type { SeenCluster, SeenNode, SeenPod } from '../podRules/seen.ts';
import { decideScarceDevices, type ScarceDevices } from '../scarceDevices.ts';
import { seenPodOf } from '../seenPod.ts';

/**
 * The name of the cache index that lists the Pods with required anti-affinity. The same string is
 * the index's only key.
 */
export const AVOIDING = 'avoiding';

/** True for a Pod with required anti-affinity. */
export const isAvoiding = ({ spec }: Pod): boolean =>
  (spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.length ?? 0) > 0;

type Caches = Pick<World, 'nodes' | 'pods' | 'namespaces'>;

/** Presents the operator's caches to the placement rules. Each list is built on first use. */
export class CachedCluster implements SeenCluster {
  readonly #world: Caches;
  readonly #assumed: () => Iterable<Pod>;
  #comingTo: ReadonlyMap<string | undefined, readonly Pod[]> | undefined;
  #pods: readonly SeenPod[] | undefined;
  #lost: readonly SeenPod[] | undefined;
  #avoiding: readonly SeenPod[] | undefined;

  /** `assumed` returns the Pods that are being created and may not be in the cache yet. */
  constructor(world: Caches, assumed: () => Iterable<Pod>) {
    this.#world = world;
    this.#assumed = assumed;
  }

  node(name: string): SeenNode | undefined {
    const node = this.#world.nodes.get({ name });
    return node === undefined ? undefined : seenNodeOf(node);
  }

  nodes(): readonly SeenNode[] {
    return this.#world.nodes.list().map(seenNodeOf);
  }

  pods(): readonly SeenPod[] {
    this.#pods ??= this.#seen([...this.#world.pods.list(), ...this.#notCached(this.#assumed())]);
    return this.#pods;
  }

  podsOn(node: string): readonly SeenPod[] {
    this.#comingTo ??= Map.groupBy(this.#assumed(), agentOfPod);
    const coming = this.#notCached(this.#comingTo.get(node) ?? []);
    return this.#seen([...this.#world.pods.byIndex('node', node), ...coming]);
  }

  podsThatAvoid(): readonly SeenPod[] {
    this.#avoiding ??= this.#seen([
      ...this.#world.pods.byIndex(AVOIDING, AVOIDING),
      ...this.#notCached([...this.#assumed()].filter(isAvoiding)),
    ]);
    return this.#avoiding;
  }

  lostPods(): readonly SeenPod[] {
    this.#lost ??= this.#world.pods
      .byIndex(TERMINATING, TERMINATING)
      .filter((pod) => !hasEnded(pod) && !this.#isPresent(pod))
      .map(seenPodOf);
    return this.#lost;
  }

  scarceDevices(): ScarceDevices {
    const all = this.#world.nodes.list();
    const last = scarce.get(this.#world.nodes);
    const found =
      last && haveSameCapacity(last.all, all)
        ? last.found
        : decideScarceDevices(
            all.map((node) => ({ name: node.metadata.name, capacity: nodeCapacity(node) })),
          );
    scarce.set(this.#world.nodes, { all, found });
    return found;
  }

  /**
   * Returns the namespace's labels. They always include `kubernetes.io/metadata.name`, which
   * Kubernetes sets on every namespace.
   */
  labelsOfNamespace(name: string): Readonly<Record<string, string>> {
    const labels = this.#world.namespaces.get({ name })?.metadata.labels;
    return { ...labels, 'kubernetes.io/metadata.name': name };
  }

  #seen(pods: readonly Pod[]): readonly SeenPod[] {
    return pods.filter((pod) => this.#isPresent(pod)).map(seenPodOf);
  }

  /**
   * True if the Pod counts for the placement rules. A task that was lost with its node does not
   * count, because its anti-affinity could block its own replacement. It counts again if the node
   * recovers.
   */
  #isPresent(pod: Pod): boolean {
    const name = agentOfPod(pod);
    if (name === undefined || hasEnded(pod)) return false;
    if (!isLostWithNode(pod)) return true;
    const node = this.#world.nodes.get({ name });
    return node !== undefined && isNodeReady(node);
  }

  #notCached(assumed: Iterable<Pod>): readonly Pod[] {
    return [...assumed].filter((pod) => {
      const { name, namespace = '' } = pod.metadata;
      const known = this.#world.pods.get({ name, namespace });
      return known === undefined || launchKeyOf(known) !== launchKeyOf(pod);
    });
  }
}

/**
 * Caches the scarce devices, such as GPUs. An entry stays valid until a node's capacity changes.
 * The cache compares capacities instead of Node objects, because heartbeats replace some Node
 * object every few milliseconds.
 */
const scarce = new WeakMap<Caches['nodes'], { all: readonly Node[]; found: ScarceDevices }>();

function haveSameCapacity(before: readonly Node[], now: readonly Node[]): boolean {
  const figuresOf = (node?: Node) => node && [node.metadata.name, nodeCapacity(node)];
  const isSame = (node: Node, at: number): boolean =>
    node === before[at] || equalJson(figuresOf(node), figuresOf(before[at]));
  return before === now || (before.length === now.length && now.every(isSame));
}

/** Caches the `SeenNode` of each Node. Node objects never change, so an entry stays valid. */
const nodes = attached<Node, SeenNode>();

export function seenNodeOf(node: Node): SeenNode {
  const known = nodes.get(node);
  if (known !== undefined) return known;
  const { name, labels = {} } = node.metadata;
  const made = { name, labels, taints: taintsOf(node), podLimit: podLimitOf(node) };
  nodes.set(node, made);
  return made;
}

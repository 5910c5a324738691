import type { Veto } from '../../../../common/model/causes/veto.ts';
import type { PodPlacement } from '../../../../common/model/podPlacement.ts';
import { taintText, untolerated } from '../../../../common/model/taints.ts';
import { HostPorts } from './hostPorts.ts';
import { selectsNode } from './nodeSelector.ts';
import { PodAffinity } from './podAffinity.ts';
import { Preferences } from './preferences.ts';
import type { SeenCluster, SeenNode, SeenPod } from './seen.ts';
import { Spreading } from './spreading.ts';

const OS = 'kubernetes.io/os';

/** Returns why the node's taints, labels or operating system exclude the Pod, if they do. */
export function nodeFaultFor(placement: PodPlacement, node: SeenNode): Veto | undefined {
  const taint = untolerated(placement.tolerations, node.taints);
  if (taint !== undefined) return { code: 'NodeTainted', detail: taintText(taint) };
  if (!selectsNode(placement, node)) return { code: 'NodeSelector' };
  const os = node.labels[OS];
  if (os === undefined) return undefined;
  if (placement.os !== undefined && placement.os !== os)
    return { code: 'OperatingSystem', detail: placement.os };
  // The kubelet also refuses a Pod whose own `kubernetes.io/os` label differs from the node's.
  const label = placement.labels[OS];
  return label === undefined || label === os
    ? undefined
    : { code: 'OperatingSystem', detail: label };
}

/**
 * Decides which nodes may run a Pod. Applies all of kube-scheduler's rules except its resource and
 * volume rules. Call `change` when Pods are added or removed.
 */
export class PlacementRules {
  readonly #placement: PodPlacement;
  readonly #cluster: SeenCluster;
  readonly #preferences: Preferences;
  readonly #ports: HostPorts | undefined;
  readonly #spreading: Spreading | undefined;
  #affinity: PodAffinity | undefined;
  readonly #nodes = new Map<string, SeenNode | undefined>();
  /** True if a node's score (`podPoints`) can change when other Pods are added or removed. */
  readonly hasMovingPreferences: boolean;

  constructor(placement: PodPlacement, cluster: SeenCluster) {
    const { hostPorts, spread, podAffinity, podAntiAffinity } = placement;
    this.#placement = placement;
    this.#cluster = cluster;
    this.#preferences = new Preferences(placement, cluster);
    this.hasMovingPreferences = this.#preferences.dependOnPods;
    this.#ports = hostPorts.length === 0 ? undefined : new HostPorts(placement, cluster);
    this.#spreading = spread.length === 0 ? undefined : new Spreading(placement, spread, cluster);
    const hasTerms = podAffinity.length + podAntiAffinity.length > 0;
    if (hasTerms || cluster.hasPodThatAvoids())
      this.#affinity = new PodAffinity(placement, cluster);
  }

  /** True if a rule or a preference of the Pod depends on where other Pods run. */
  get dependOnPods(): boolean {
    return (
      (this.#ports ?? this.#spreading ?? this.#affinity) !== undefined ||
      this.#preferences.dependOnPods
    );
  }

  /** Updates all rules after another Pod was added (`by` = 1) or removed (`by` = -1). */
  change(pod: SeenPod, by: 1 | -1): void {
    this.#preferences.change(pod, by);
    this.#ports?.change(pod, by);
    this.#spreading?.change(pod, by);
    if (this.#affinity === undefined && pod.placement.podAntiAffinity.length > 0)
      this.#affinity = new PodAffinity(this.#placement, this.#cluster);
    this.#affinity?.change(pod, by);
  }

  nodeFault(name: string): Veto | undefined {
    const node = this.#node(name);
    return node === undefined ? undefined : nodeFaultFor(this.#placement, node);
  }

  /** Like `nodeFault`, but ignores the node's taints. */
  labelFault(name: string): Veto | undefined {
    const node = this.#node(name);
    return node && nodeFaultFor(this.#placement, { ...node, taints: [] });
  }

  /** Returns why other Pods keep the Pod off the node, or undefined if they do not. */
  podFault(name: string): Veto | undefined {
    // A Pod with more required terms than Mezzo reads gets no node.
    const { overfullField } = this.#placement;
    if (overfullField !== undefined) return { code: 'TooManyTerms', detail: overfullField };
    if ((this.#ports ?? this.#spreading ?? this.#affinity) === undefined) return undefined;
    const node = this.#node(name);
    if (node === undefined) return undefined;
    return (
      this.#ports?.faultOn(node) ?? this.#spreading?.faultOn(node) ?? this.#affinity?.faultOn(node)
    );
  }

  /** True if the other Pod can keep this one off a node, by host port, spread or anti-affinity. */
  conflictsWith(pod: SeenPod): boolean {
    return [this.#ports, this.#spreading, this.#affinity].some(
      (rule) => rule?.conflictsWith(pod) === true,
    );
  }

  /** Scores a node for the Pod, ignoring other Pods. Higher is better. */
  nodePoints(name: string): number {
    const node = this.#node(name);
    return node === undefined ? 0 : this.#preferences.nodePoints(node);
  }

  /** Returns the part of the node's score that depends on other Pods. Add it to `nodePoints`. */
  podPoints(name: string): number {
    const node = this.#preferences.dependOnPods ? this.#node(name) : undefined;
    return node === undefined ? 0 : this.#preferences.podPoints(node);
  }

  #node(name: string): SeenNode | undefined {
    if (!this.#nodes.has(name)) this.#nodes.set(name, this.#cluster.node(name));
    return this.#nodes.get(name);
  }
}

// The Pod of a DaemonSet can run on only one node, so tasks must not take its room there. This file
// keeps that room in three cases:
// - The Pod waits for its node. Its `awaitedNode` is set, so that it gets the next free room there.
// - The Pod has just ended. The node's `status.daemons.held` keeps the room for its replacement.
//   The same holds for the Pods of Mezzo's own chart.
// - An empty node has just lost a taint. `status.daemons.isOpening` keeps tasks away for a moment.

import { equalJson } from '../../../common/model/hash.ts';
import { keyOf } from '../../../common/model/keys.ts';
import { fits, isEmpty, subtract, sumOf } from '../../../common/model/resources.ts';
import { tolerates } from '../../../common/model/taints.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import { controllerOf, daemonNodeOf, daemonSetOf } from '../../../common/schema/guestOwner.ts';
import type { Node, Pod } from '../../../common/schema/kubeObjects.ts';
import { podRequests } from '../../../common/schema/podRequests.ts';
import { resourcesFromKube } from '../../../common/schema/quantity.ts';
import type { Cache, CacheEvent } from '../runtime/cache.ts';
import { hasAdmissionGate } from '../tasks/admittedAs.ts';
import { agentOfPod, hasNode } from '../tasks/agentOfPod.ts';
import { chargedTaskOf } from '../tasks/taskView.ts';
import { isUnschedulable } from '../tasks/unschedulable.ts';
import { componentOf, isChartPod } from './chartPods.ts';
import { hasEnded } from './ledger.ts';
import { CORDONED, taintsOf } from './taintsOf.ts';
import { withStatus } from './withStatus.ts';

/** The DaemonSet controller creates its Pods only after a node has lost the taints that they do not tolerate. */
export const DAEMONS_FIRST_MS = 2_000;
/** A DaemonSet replaces a Pod only after the kubelet has removed it, some seconds after its end. */
export const REPLACEMENT_MS = 10_000;

export const DAEMON_INDEXERS = { daemonTarget: (pod: Pod) => [targetOf(pod) ?? []].flat() };

interface Sources {
  readonly nodes: Cache<Node>;
  readonly pods: Cache<Pod>;
  readonly clock: Clock;
  /** The namespace of Mezzo's release. */
  readonly namespace?: string | undefined;
}

/** A Pod that has just ended, and whose room is kept for its replacement. */
interface Vacancy {
  readonly pod: Pod;
  /** The uids of the Pods with the same `#familyOf` that were already on the node, and so do not replace it. */
  readonly peers: ReadonlySet<string | undefined>;
}

/**
 * Derives `awaitedNode` of Pods and `status.daemons` of Nodes. Both exist only in the caches.
 * Does not: stop a task to make room.
 */
export class DaemonBook {
  readonly #sources: Sources;
  /** The names of the nodes that have just become usable. */
  readonly #opening = new Set<string>();
  readonly #vacanciesByNode = new Map<string, readonly Vacancy[]>();

  constructor(sources: Sources) {
    this.#sources = sources;
    sources.nodes.subscribe((event) => {
      this.#maybeDelayOpening(event);
      this.#reviseAwaitedNodes(event.object.metadata.name);
    });
    sources.pods.subscribe((event) => this.#notePod(event));
  }

  #notePod(event: CacheEvent<Pod>): void {
    const { pods, nodes } = this.#sources;
    const { object: pod } = event;
    const name = agentOfPod(pod);
    // `hasQuota` marks a gated Pod of a DaemonSet whose quota is promised. It may await its node.
    if (pod.hasQuota !== undefined) pods.revise(keyOf(pod), this.withAwaitedNode);
    if (name === undefined) return;
    if (hasNode(pod)) this.#reviseAwaitedNodes(name);
    if (this.#familyOf(pod) === undefined) return;
    if (hasNode(pod) && isEnd(event)) this.#awaitReplacement(pod, name);
    nodes.revise({ name }, this.withDaemons);
  }

  /**
   * Returns the Pod with a current `awaitedNode`; the same object if nothing changed. `former` is
   * the cached version that `pod` replaces, from which derived fields are carried over.
   */
  readonly withAwaitedNode = (pod: Pod, former?: Pod): Pod => {
    // An unschedulable Pod of the chart keeps the node that `OwnPods` has chosen for it.
    if (former?.awaitedNode && daemonSetOf(pod) === undefined && isUnschedulable(pod))
      return { ...pod, awaitedNode: former.awaitedNode };
    // A gated Pod keeps the quota that has been reserved for it.
    if (former?.hasQuota && !pod.hasQuota && hasAdmissionGate(pod))
      return this.withAwaitedNode({ ...pod, hasQuota: true });
    const target = targetOf(pod);
    const awaitedNode = target !== undefined && this.#canRun(pod, target) ? target : undefined;
    return awaitedNode === pod.awaitedNode ? pod : { ...pod, awaitedNode };
  };

  /** Returns the node with a current `status.daemons`; the same object if nothing changed. */
  readonly withDaemons = (node: Node): Node => {
    const { name } = node.metadata;
    const vacancies = this.#vacanciesByNode.get(name) ?? [];
    const isReplaced = ({ pod, peers }: Vacancy): boolean =>
      this.#peersOf(pod, name).some(({ metadata }) => !peers.has(metadata.uid));
    const held = sumOf(
      vacancies.filter((old) => !isReplaced(old)).map(({ pod }) => podRequests(pod)),
    );
    // `OwnPods` sends a waiting Pod of the chart to the node that its component has left.
    const vacatedBy = vacancies.flatMap(({ pod }) => (daemonSetOf(pod) ? [] : componentOf(pod)));
    const isOpening = this.#opening.has(name);
    const isSet = isOpening || !isEmpty(held) || vacatedBy.length > 0;
    return withStatus(node, 'daemons', isSet ? { isOpening, held, vacatedBy } : undefined);
  };

  /** True if the Pod could start once the node's tasks have ended. Any other Pod would block the node for ever. */
  #canRun(pod: Pod, name: string): boolean {
    const node = this.#sources.nodes.get({ name });
    if (node === undefined || !tolerates(pod.spec.tolerations ?? [], taintsOf(node))) return false;
    const staying = this.#boundTo(name).filter((other) => !isOrdinaryTask(other));
    const room = subtract(
      resourcesFromKube(node.status?.allocatable),
      sumOf(staying.map(podRequests)),
    );
    return fits(podRequests(pod), room) && !hasOtherObstacle(pod);
  }

  #boundTo(node: string): readonly Pod[] {
    return this.#sources.pods.byIndex('node', node).filter((pod) => hasNode(pod) && !hasEnded(pod));
  }

  #reviseAwaitedNodes(node: string): void {
    const { pods } = this.#sources;
    for (const pod of pods.byIndex('daemonTarget', node))
      pods.revise(keyOf(pod), this.withAwaitedNode);
  }

  /** Returns the Pod's DaemonSet or component of the chart. Without either, no room is kept for it. */
  #familyOf(pod: Pod): string | undefined {
    const { namespace } = this.#sources;
    const isOwn = namespace !== undefined && isChartPod(pod, namespace) && controllerOf(pod);
    return daemonSetOf(pod) ?? (isOwn ? componentOf(pod) : undefined);
  }

  /** Returns the Pods of the same family that are charged to the node. */
  #peersOf(pod: Pod, node: string): readonly Pod[] {
    return this.#sources.pods
      .byIndex('node', node)
      .filter((other) => this.#familyOf(other) === this.#familyOf(pod) && !hasEnded(other));
  }

  /** Keeps the room of an ended Pod for `REPLACEMENT_MS`. */
  #awaitReplacement(pod: Pod, name: string): void {
    const { nodes, clock } = this.#sources;
    // A DaemonSet has one Pod on a node, so any other is the replacement.
    const peers = daemonSetOf(pod) ? [] : this.#peersOf(pod, name).filter(hasNode);
    const vacancy = { pod, peers: new Set(peers.map(({ metadata }) => metadata.uid)) };
    const others = this.#vacanciesByNode
      .get(name)
      ?.filter((other) => this.#familyOf(other.pod) !== this.#familyOf(pod));
    this.#vacanciesByNode.set(name, [...(others ?? []), vacancy]);
    clock.setTimer(REPLACEMENT_MS, () => {
      const rest = this.#vacanciesByNode.get(name)?.filter((other) => other !== vacancy) ?? [];
      if (rest.length === 0) this.#vacanciesByNode.delete(name);
      else this.#vacanciesByNode.set(name, rest);
      nodes.revise({ name }, this.withDaemons);
    });
  }

  /** Keeps an empty node closed for a moment, or a backlog would fill it before its daemons exist. */
  #maybeDelayOpening(event: CacheEvent<Node>): void {
    const { nodes, clock } = this.#sources;
    const { name } = event.object.metadata;
    if (event.kind !== 'modified' || this.#opening.has(name)) return;
    if (!hasLostTaint(event.previous, event.object) || this.#boundTo(name).some(isOrdinaryTask))
      return;
    this.#opening.add(name);
    nodes.revise({ name }, this.withDaemons);
    clock.setTimer(DAEMONS_FIRST_MS, () => {
      this.#opening.delete(name);
      nodes.revise({ name }, this.withDaemons);
    });
  }
}

const isOrdinaryTask = (pod: Pod): boolean =>
  chargedTaskOf(pod) !== undefined && daemonSetOf(pod) === undefined;

const isEnd = (event: CacheEvent<Pod>): boolean =>
  event.kind === 'deleted'
    ? !hasEnded(event.object)
    : event.kind === 'modified' && hasEnded(event.object) && !hasEnded(event.previous);

/** Returns the node of a DaemonSet's Pod that kube-scheduler has yet to bind, or that will pass Mezzo's gate. */
function targetOf(pod: Pod): string | undefined {
  if (hasNode(pod) || daemonSetOf(pod) === undefined || hasEnded(pod)) return undefined;
  const { schedulingGates = [], schedulerName = DEFAULT_SCHEDULER } = pod.spec;
  const willBeAdmitted = pod.hasQuota && !pod.guest?.fault;
  const staysGated = schedulingGates.length > 0 && !willBeAdmitted;
  return staysGated || schedulerName !== DEFAULT_SCHEDULER ? undefined : daemonNodeOf(pod);
}

const DEFAULT_SCHEDULER = 'default-scheduler';

/** A taint is among these causes, because kube-scheduler may not have seen its removal yet. */
const TEMPORARY_CAUSES = /Insufficient|Too many pods|untolerated taint/;

/** True if kube-scheduler refuses the Pod for a cause that room does not remove, such as a missing volume. */
export const hasOtherObstacle = ({ status }: Pod): boolean =>
  status?.conditions?.some(
    ({ reason, message = '' }) => reason === 'Unschedulable' && !TEMPORARY_CAUSES.test(message),
  ) === true;

/** A cordon does not count, because the Pods of DaemonSets tolerate it. */
const hasLostTaint = (before: Node, after: Node): boolean =>
  (before.spec?.taints ?? []).some(
    (taint) =>
      taint.effect !== 'PreferNoSchedule' &&
      taint.key !== CORDONED.key &&
      !after.spec?.taints?.some((kept) => equalJson(kept, taint)),
  );

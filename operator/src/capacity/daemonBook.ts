import { equalJson } from '../../../common/model/hash.ts';
import { keyOf } from '../../../common/model/keys.ts';
import { fits, isEmpty, subtract, sumOf } from '../../../common/model/resources.ts';
import { tolerates } from '../../../common/model/taints.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { Node, Pod } from '../../../common/schema/kubeObjects.ts';
import { podRequests } from '../../../common/schema/podRequests.ts';
import { resourcesFromKube } from '../../../common/schema/quantity.ts';
import type { Cache, CacheEvent } from '../runtime/cache.ts';
import { agentOfPod, hasNode } from '../tasks/agentOfPod.ts';
import { chargedTaskOf } from '../tasks/taskView.ts';
import { isUnschedulable } from '../tasks/unschedulable.ts';
import { hasEnded } from './ledger.ts';
import { CORDONED, taintsOf } from './taintsOf.ts';

/** The DaemonSet controller creates its Pods only after a node has lost the taints that they do not tolerate. */
const DAEMONS_FIRST_MS = 2_000;
/** A DaemonSet replaces a Pod only after the kubelet has removed it, some seconds after its end. */
const REPLACEMENT_MS = 10_000;

export const DAEMON_INDEXERS = { daemonTarget: (pod: Pod) => [targetOf(pod) ?? []].flat() };

interface Sources {
  readonly nodes: Cache<Node>;
  readonly pods: Cache<Pod>;
  readonly clock: Clock;
}

/**
 * Gives the Pods of DaemonSets their room before any task, because each can run on one node only.
 * It derives fields in the caches: `awaitedNode` of a Pod, and `status.daemons` of a Node.
 * Does not: stop a task for such a Pod. The Pod gets the next room that becomes free on its node.
 */
export class DaemonBook {
  readonly #sources: Sources;
  /** The names of the nodes that have just become usable. */
  readonly #opening = new Set<string>();
  /** The Pods of DaemonSets that have just ended, by node. */
  readonly #ended = new Map<string, readonly Pod[]>();

  constructor(sources: Sources) {
    this.#sources = sources;
    sources.nodes.subscribe((event) => {
      this.#maybeOpen(event);
      this.#reviseDaemons(event.object.metadata.name);
    });
    sources.pods.subscribe((event) => {
      const { object: pod } = event;
      const name = agentOfPod(pod);
      if (name === undefined) return;
      if (hasNode(pod)) this.#reviseDaemons(name);
      if (daemonSetOf(pod) === undefined) return;
      if (hasNode(pod) && isEnd(event)) this.#awaitReplacement(pod, name);
      sources.nodes.revise({ name }, this.withDaemons);
    });
  }

  /** Returns the Pod with a current `awaitedNode`; the same object if nothing changed. */
  readonly withAwaitedNode = (pod: Pod, former?: Pod): Pod => {
    // One of the chart's Pods keeps the node that `OwnPods` has chosen.
    if (former?.awaitedNode && daemonSetOf(pod) === undefined && isUnschedulable(pod))
      return { ...pod, awaitedNode: former.awaitedNode };
    const target = targetOf(pod);
    const awaitedNode = target !== undefined && this.#canRun(pod, target) ? target : undefined;
    return awaitedNode === pod.awaitedNode ? pod : { ...pod, awaitedNode };
  };

  /** Returns the node with a current `status.daemons`; the same object if nothing changed. */
  readonly withDaemons = (node: Node): Node => {
    const { name } = node.metadata;
    const isReplaced = (old: Pod): boolean =>
      this.#sources.pods
        .byIndex('node', name)
        .some((pod) => daemonSetOf(pod) === daemonSetOf(old) && !hasEnded(pod));
    const unreplaced = this.#ended.get(name)?.filter((pod) => !isReplaced(pod)) ?? [];
    const [isOpening, held] = [this.#opening.has(name), sumOf(unreplaced.map(podRequests))];
    const daemons = isOpening || !isEmpty(held) ? { isOpening, held } : undefined;
    if (equalJson(daemons, node.status?.daemons)) return node;
    const { daemons: _former, ...status } = node.status ?? {};
    return { ...node, status: daemons === undefined ? status : { ...status, daemons } };
  };

  /** True if the Pod could start once the node's tasks have ended. Any other Pod would block the node for ever. */
  #canRun(pod: Pod, name: string): boolean {
    const node = this.#sources.nodes.get({ name });
    if (node === undefined || !tolerates(pod.spec.tolerations ?? [], taintsOf(node))) return false;
    const staying = this.#boundTo(name).filter((other) => !isMovableTask(other));
    const room = subtract(
      resourcesFromKube(node.status?.allocatable),
      sumOf(staying.map(podRequests)),
    );
    return fits(podRequests(pod), room) && !hasOtherObstacle(pod);
  }

  #boundTo(node: string): readonly Pod[] {
    return this.#sources.pods.byIndex('node', node).filter((pod) => hasNode(pod) && !hasEnded(pod));
  }

  #reviseDaemons(node: string): void {
    const { pods } = this.#sources;
    for (const pod of pods.byIndex('daemonTarget', node))
      pods.revise(keyOf(pod), this.withAwaitedNode);
  }

  #awaitReplacement(pod: Pod, name: string): void {
    const { nodes, clock } = this.#sources;
    const others = this.#ended
      .get(name)
      ?.filter((other) => daemonSetOf(other) !== daemonSetOf(pod));
    this.#ended.set(name, [...(others ?? []), pod]);
    clock.setTimer(REPLACEMENT_MS, () => {
      const rest = this.#ended.get(name)?.filter((other) => other !== pod) ?? [];
      if (rest.length === 0) this.#ended.delete(name);
      else this.#ended.set(name, rest);
      nodes.revise({ name }, this.withDaemons);
    });
  }

  /** Keeps an empty node closed for a moment, or a backlog would fill it before its daemons exist. */
  #maybeOpen(event: CacheEvent<Node>): void {
    const { nodes, clock } = this.#sources;
    const { name } = event.object.metadata;
    if (event.kind !== 'modified' || this.#opening.has(name)) return;
    if (!hasLostTaint(event.previous, event.object) || this.#boundTo(name).some(isMovableTask))
      return;
    this.#opening.add(name);
    nodes.revise({ name }, this.withDaemons);
    clock.setTimer(DAEMONS_FIRST_MS, () => {
      this.#opening.delete(name);
      nodes.revise({ name }, this.withDaemons);
    });
  }
}

export const daemonSetOf = ({ metadata }: Pod): string | undefined =>
  metadata.ownerReferences?.find(({ kind }) => kind === 'DaemonSet')?.uid;

const isMovableTask = (pod: Pod): boolean =>
  chargedTaskOf(pod) !== undefined && daemonSetOf(pod) === undefined;

const isEnd = (event: CacheEvent<Pod>): boolean =>
  event.kind === 'deleted'
    ? !hasEnded(event.object)
    : event.kind === 'modified' && hasEnded(event.object) && !hasEnded(event.previous);

/**
 * Returns the node of a DaemonSet's Pod that kube-scheduler has yet to bind.
 * Source: Kubernetes `pkg/controller/daemon/util`, `GetTargetNodeName`.
 */
function targetOf(pod: Pod): string | undefined {
  if (hasNode(pod) || daemonSetOf(pod) === undefined || hasEnded(pod)) return undefined;
  const { affinity, schedulingGates = [], schedulerName = DEFAULT_SCHEDULER } = pod.spec;
  if (schedulingGates.length > 0 || schedulerName !== DEFAULT_SCHEDULER) return undefined;
  const required = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  return required?.nodeSelectorTerms
    .flatMap(({ matchFields }) => matchFields ?? [])
    .find(({ key, operator }) => key === 'metadata.name' && operator === 'In')?.values?.[0];
}

const DEFAULT_SCHEDULER = 'default-scheduler';

/** A taint is among these causes, because kube-scheduler may not have seen its removal yet. */
const PASSING_CAUSES = /Insufficient|Too many pods|untolerated taint/;

/** True if kube-scheduler refuses the Pod for a cause that room does not remove, such as a missing volume. */
export const hasOtherObstacle = ({ status }: Pod): boolean =>
  status?.conditions?.some(
    ({ reason, message = '' }) => reason === 'Unschedulable' && !PASSING_CAUSES.test(message),
  ) === true;

/** A cordon does not count, because the Pods of DaemonSets tolerate it. */
const hasLostTaint = (before: Node, after: Node): boolean =>
  (before.spec?.taints ?? []).some(
    (taint) =>
      taint.effect !== 'PreferNoSchedule' &&
      taint.key !== CORDONED.key &&
      !after.spec?.taints?.some((kept) => equalJson(kept, taint)),
  );

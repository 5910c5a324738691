import { NO_AGENT } from '../../../common/model/guest.ts';
import { taskId } from '../../../common/model/ids.ts';
import { keyOf } from '../../../common/model/keys.ts';
import { ANNOTATION } from '../../../common/model/labels.ts';
import { DEFAULT_POOL } from '../../../common/model/pools.ts';
import { add, overlaps, resourcesOf, subtract, sumOf } from '../../../common/model/resources.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { AllocationState } from '../offers/allocationState.ts';
import { pinUnplaced } from '../placement/gather/pinToPools.ts';
import { seenNodeOf } from '../placement/gather/seenCluster.ts';
import { nodeFaultFor } from '../placement/podRules/placementRules.ts';
import { seenPodOf } from '../placement/seenPod.ts';
import { tryEach } from '../runtime/tryEach.ts';
import { BLOCKING_PODS } from '../scheduler/blockingPods/blockingPods.ts';
import { needsClaims } from '../scheduler/blockingPods/decideBlockingPods.ts';
import type { Holds } from '../scheduler/holds/holds.ts';
import { takesKeptRoom } from '../scheduler/holds/takesKeptRoom.ts';
import { nominate, versionOf } from '../tasks/handOver.ts';
import type { Launcher } from '../tasks/launcher.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import { AWAITS_QUOTA } from './decideDemand.ts';
import { type Consumption, fitsLimits, isLimited } from './decideOverruns.ts';
import { decideUnbound, type NodeFacts, type UnboundStep } from './decideUnbound.ts';
import type { GuestTools } from './guestTools.ts';
import { decideBindings } from './podGroups/decidePodGroup.ts';
import type { PodSetQueue } from './podSetQueues.ts';
import type { GuestPod } from './rules/members.ts';
import { asAdmittedGuest, needsOf } from './rules/needs.ts';
import { POD_GROUP, podGroupKeysOf } from './rules/podGroups.ts';

export interface UnboundOptions extends GuestTools {
  readonly launcher: Pick<Launcher, 'launch' | 'assumed'>;
  readonly allocation: Pick<AllocationState, 'agent' | 'roles' | 'cluster'>;
  readonly holds: Pick<Holds, 'allRequests'>;
  readonly consumption: () => Consumption;
}

/**
 * Handles the guests that kube-scheduler does not bind to the node that Mezzo has chosen, and those
 * of other schedulers. The methods that take a queue are steps of a PodSet's reconcile.
 */
export class UnboundGuests {
  readonly #options: UnboundOptions;

  constructor(options: UnboundOptions) {
    this.#options = options;
  }

  /**
   * Says whether an admitted Pod without a node keeps its room (`keep`), keeps only its quota
   * (`leaveNode`), or loses both (`waitAgain`). Returns undefined if there is nothing to decide.
   */
  stepOf(pod: GuestPod): UnboundStep | undefined {
    const { clock, consumption } = this.#options;
    return decideUnbound(pod, {
      node: () => this.#nodeOf(pod),
      isLimited: () => isLimited(consumption(), taskViewOf(pod)),
      nowMs: clock.nowMs(),
    });
  }

  /** Carries out the step that `stepOf` gives for each admitted Pod that has no node. */
  readonly freeRoom = async ({ unbound }: PodSetQueue): Promise<void> => {
    const { kube, recorder } = this.#options;
    const due = unbound.filter((pod) => this.stepOf(pod) !== undefined);
    await tryEach(due, async (pod) => {
      // Decide again, because the room that one Pod gives up may be enough for the next.
      const { kind } = this.stepOf(pod) ?? {};
      const chosen = pod.metadata.annotations?.[ANNOTATION.agent];
      // kube-scheduler removes the nomination after a failed try, and would give the room to others.
      if (kind === 'keep' && !pod.status?.nominatedNodeName) await nominate(kube, pod, chosen);
      if (kind === 'keep' || kind === undefined) return;
      // Node autoscalers ignore a nominated Pod, so Mezzo withdraws its nomination. If the Pod names
      // another node, kube-scheduler has nominated it, and that stays.
      const isOurNomination = pod.status?.nominatedNodeName === chosen;
      const current = isOurNomination ? await nominate(kube, pod, undefined) : pod;
      const annotations = {
        [ANNOTATION.agent]: kind === 'leaveNode' ? NO_AGENT : null,
        [ANNOTATION.reserved]: null,
      };
      const metadata = { ...versionOf(current), annotations };
      await kube.patch(PODS, keyOf(pod), 'merge', { metadata });
      const message = `its capacity on ${chosen} was lost before kube-scheduler bound it, so it waits for other capacity`;
      if (kind === 'waitAgain') recorder.event(pod, 'Normal', 'RoomLost', message);
    });
  };

  /** Binds the admitted Pods that kube-scheduler ignores, because others of their PodGroup are gated. */
  readonly bindGroups = async ({ unbound }: PodSetQueue): Promise<void> => {
    const { world, kube, clock } = this.#options;
    const canStart = (pod: GuestPod): boolean => {
      const node = world.nodes.get({ name: taskViewOf(pod).agent });
      return node !== undefined && !needsClaims(pod, node) && this.#nodeOf(pod).hasRoom;
    };
    const keys = new Set(unbound.flatMap(podGroupKeysOf));
    const due = [...keys].flatMap((key) =>
      decideBindings(world.pods.byIndex(POD_GROUP, key), { canStart, nowMs: clock.nowMs() }),
    );
    await tryEach(due, (pod) => kube.bind(keyOf(pod), taskViewOf(pod).agent, { uid: uidOf(pod) }));
  };

  /** Admits the Pods of other schedulers within their role's limits. They get no node from Mezzo. */
  readonly admitForOtherSchedulers = (queue: PodSetQueue): Promise<void> => {
    const { blocked, entries, unbound } = queue;
    const { launcher, clock, consumption } = this.#options;
    const due = [...blocked.keys()].filter((pod) => blocked.get(pod) === AWAITS_QUOTA);
    if (due.length === 0) return Promise.resolve();
    const admitting = new Set(launcher.assumed().map(uidOf));
    const isAdmitting = (pod: GuestPod): boolean => admitting.has(uidOf(pod));
    const limits = consumption();
    const admitted = [...unbound, ...due.filter(isAdmitting)];
    let usedWithoutNode = sumOf(admitted.map((pod) => taskViewOf(pod).resources));
    for (const pod of due.filter((each) => !isAdmitting(each))) {
      const task = taskViewOf(pod);
      if (!fitsLimits(limits, task)) break;
      const { instance = 0 } = entries.get(uidOf(pod)) ?? {};
      const { group } = needsOf(pod);
      // Pods without a node are charged in the default pool. They may be bound in any, so add them there.
      const hasQuota = (pool: string): boolean =>
        fitsLimits(limits, task, {
          pool,
          unbound: pool === DEFAULT_POOL.name ? {} : usedWithoutNode,
        });
      const recorded = asAdmittedGuest(pod, { instance, group }, clock.nowMs());
      // A node affinity keeps the Pod in the pools in which it has quota. There may be none.
      const pinned = pinUnplaced(this.#options, recorded, group, hasQuota);
      if (pinned === undefined) continue;
      usedWithoutNode = add(usedWithoutNode, task.resources);
      const annotations = { ...pinned.metadata.annotations, [ANNOTATION.agent]: NO_AGENT };
      const launch = { ...pinned, metadata: { ...pinned.metadata, annotations } };
      // A failed admission leaves the Pod gated, so the next reconcile tries again.
      launcher.launch({ task: taskId(uidOf(pod)), pod: launch }, () => undefined);
    }
    return Promise.resolve();
  };

  #nodeOf(pod: GuestPod): NodeFacts {
    const { world, holds } = this.#options;
    const name = taskViewOf(pod).agent;
    const node = world.nodes.get({ name });
    if (node === undefined) return { pods: [], hasBlockingPod: false, hasRoom: false };
    return {
      pods: world.pods.byIndex('node', name),
      hasBlockingPod: world.pods.byIndex(BLOCKING_PODS, name).length > 0,
      hasRoom:
        nodeFaultFor(seenPodOf(pod).placement, seenNodeOf(node)) === undefined &&
        !takesKeptRoom(world, holds.allRequests(), taskViewOf(pod)) &&
        !hasLostRoom(this.#options, pod),
    };
  }
}

/** True if the tasks of a placed guest's agent, bound or not, need more than the agent has. */
export function hasLostRoom(
  { world, allocation }: Pick<UnboundOptions, 'world' | 'allocation'>,
  placed: Pod,
): boolean {
  const { agent: name, resources } = taskViewOf(placed);
  const node = world.nodes.get({ name });
  if (node === undefined) return false;
  const { agent, ledger } = allocation.agent(node);
  return overlaps(resources, subtract(resourcesOf(ledger.tasks), agent.total));
}

const uidOf = ({ metadata }: Pick<GuestPod, 'metadata'>): string => metadata.uid ?? '';

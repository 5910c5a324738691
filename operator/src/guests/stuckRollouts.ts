import { keyOf } from '../../../common/model/keys.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { KubeApi, KubeObject } from '../../../common/ports/kubeApi.ts';
import { DEPLOYMENTS, REPLICA_SETS } from '../../../common/schema/kubeKinds.ts';
import { OperatorError } from '../../../common/system/errors.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';
import { decideReplaceable } from '../placement/decideReplaceable.ts';
import { Budgets } from '../placement/preemption/budgets.ts';
import { isServing } from '../placement/preemption/victimOrder.ts';
import type { Recorder } from '../runtime/recorder.ts';
import { type ClusterSources, explainWaiting } from '../scheduler/answers/explainWaiting.ts';
import { roomForUpdate } from '../scheduler/answers/roomForUpdate.ts';
import type { SuccessorHolds } from '../scheduler/holds/successorHolds.ts';
import type { TaskView } from '../tasks/taskView.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import { killTask } from '../tasks/taskWrites.ts';
import type { GuestDemand } from './decideDemand.ts';
import { replicaSetOf } from './decideSuccession.ts';
import type { PodSetQueue } from './podSetQueues.ts';
import { membersAmong } from './rules/members.ts';
import { ownerKeyOfPod } from './shownJob.ts';

export interface RolloutOptions extends Omit<ClusterSources, 'nowMs'> {
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly recorder: Recorder;
  readonly successors: Pick<SuccessorHolds, 'expect' | 'release'>;
  readonly protectHolds: (agent: string) => Promise<void>;
}

/** A new Pod waits this long for other room, and a PodSet is examined at most this often. */
const PATIENCE_MS = 3_000;
/** If a new Pod did not take the room that was made for it, no Pod is evicted for it for this long. */
const REPEAT_MS = 600_000;
const MAX_SETS = 10_000;
const REVISION = 'deployment.kubernetes.io/revision';

/**
 * A Deployment of two or three replicas stops no old Pod before a new one is ready, because its
 * default `maxUnavailable` of 25 % is rounded down. On a full cluster, or at its role's limit, such a
 * rollout would never start. So Mezzo evicts one old Pod, and holds its room for the new Pod.
 * Guarantees: all replicas are available before the eviction, so at most one is missing after it.
 */
export class StuckRollouts {
  readonly #options: RolloutOptions;
  readonly #justTried: ExpiringCache<true>;
  /** The uids of the new Pods for which an old Pod was evicted. */
  readonly #served: ExpiringCache<true>;

  constructor(options: RolloutOptions) {
    this.#options = options;
    this.#justTried = new ExpiringCache(options.clock, MAX_SETS);
    this.#served = new ExpiringCache(options.clock, MAX_SETS);
  }

  readonly makeRoom = async (queue: PodSetQueue): Promise<void> => {
    const { world, kube, clock, recorder, successors } = this.#options;
    const demand = this.#stuckDemand(queue);
    if (demand === undefined || this.#justTried.get(queue.key)) return;
    this.#justTried.set(queue.key, true, PATIENCE_MS);
    const { pod } = demand;
    const { uid = '' } = pod.metadata;
    if (this.#served.get(uid)) return;
    const key = { namespace: pod.metadata.namespace ?? '', name: replicaSetOf(pod) };
    const replicaSet = await kube.get<KubeObject>(REPLICA_SETS, key);
    if (revisionOf(replicaSet) !== revisionOf(queue.rollout?.deployment)) return;
    const found = this.#stuckDemand(queue) && this.#findPredecessor(queue, demand);
    if (found === undefined) return;
    const vacancy = successors.expect(found.task, found.agent);
    await this.#options.protectHolds(found.agent);
    const why = `the rollout of its Deployment has no other room for Pod ${pod.metadata.name}`;
    const outcome = await killTask(kube, found.task, {
      intent: 'preempt',
      why,
      nowMs: clock.nowMs(),
      onAllowed: async () => {
        await this.#confirm(queue);
        // The event comes first, because the reply to the eviction may be lost.
        recorder.event(found.task.pod, 'Normal', 'Replaced', `the Pod is evicted, because ${why}`);
      },
    });
    if (outcome.kind === 'stopped') return this.#served.set(uid, true, REPEAT_MS);
    successors.release(vacancy);
    const { cause } = new Budgets(world.budgets.list(), new Map()).limitOf(found.task.pod) ?? {};
    const message = `the rollout needs the room of Pod ${found.task.pod.metadata.name}, but its eviction is blocked ${cause ?? `by the API server: ${outcome.message}`}`;
    recorder.event(pod, 'Warning', 'RolloutBlocked', message);
  };

  /**
   * Throws a conflict if the Deployment or its Pods have changed since the decision. After a
   * scale-down, the eviction could take the last replica.
   */
  async #confirm(queue: PodSetQueue): Promise<void> {
    const before = queue.rollout?.deployment;
    const now = before && (await this.#options.kube.get<KubeObject>(DEPLOYMENTS, keyOf(before)));
    if (now?.metadata.generation !== before?.metadata.generation || !this.#stuckDemand(queue))
      throw new OperatorError('conflict', `the rollout of ${queue.key} has changed`);
  }

  /** Returns the oldest waiting Pod, if all replicas are available and none of them is stopping. */
  #stuckDemand({ rollout, pending: [first], tickets }: PodSetQueue): GuestDemand | undefined {
    const { world, clock } = this.#options;
    const { spec, status } = rollout?.deployment ?? {};
    const seenMs = tickets.get(first?.task.gatedUid ?? '')?.seenMs;
    if (first === undefined || seenMs === undefined || spec?.replicas === undefined)
      return undefined;
    if (spec.paused === true || clock.nowMs() - seenMs < PATIENCE_MS) return undefined;
    const pods = world.pods.byIndex('guestOwner', ownerKeyOfPod(first.pod) ?? '');
    const { gated, staying, leaving } = membersAmong(pods);
    const isAtRest =
      leaving.every(({ guest }) => guest.isLost) &&
      staying.map(taskViewOf).every(isServing) &&
      Math.min(staying.length, status?.availableReplicas ?? 0) >= spec.replicas;
    return isAtRest && gated.includes(first.pod) ? first : undefined;
  }

  /** Returns an old Pod in whose room or quota the new Pod can start, unless it can start anyway. */
  #findPredecessor({ rollout }: PodSetQueue, { pod, task: { group, sinceMs } }: GuestDemand) {
    const cluster = { ...this.#options, preemption: undefined, nowMs: this.#options.clock.nowMs() };
    if (explainWaiting(cluster, { group, sinceMs, preemptions: [] }).fits) return undefined;
    const isEvictable = (task: TaskView): boolean =>
      !task.deleting && task.pod.guest?.isEvictable === true;
    const candidates = rollout?.predecessorsOf(pod).filter(isEvictable) ?? [];
    const wish = { candidates, count: 1, leaving: [], owed: 0 };
    const { tasks, agents } = roomForUpdate(
      { ...cluster, currentSnapshot: cluster.snapshot, planned: () => [] },
      { ...wish, group, sinceMs },
      (simulation) => decideReplaceable(simulation, group, wish),
    );
    const [task] = tasks;
    return task && { task, agent: agents?.get(task) ?? task.agent };
  }
}

const revisionOf = (object: KubeObject | undefined) => object?.metadata.annotations?.[REVISION];

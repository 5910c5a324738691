/**
 * kube-scheduler knows nothing of holds, and gives free room to any pending Pod. But it keeps room
 * free for a Pod that is *nominated* for a node, even if that Pod has a gate. So while other Pods
 * wait for kube-scheduler, a hold gets a *blocking Pod*: a gated Pod of the hold's size that is
 * nominated for the hold's node. design/managed-pods.md has the reasons.
 *
 * 1. A preemption creates its blocking Pod before it evicts (`protect`), and an update before it
 *    deletes the old Pod (`protectSuccessor`).
 * 2. The victims end. Their room stays free, because kube-scheduler counts the blocking Pod there.
 * 3. The *handover*: the task's Pod is bound, or the guest is nominated (`awaitHandover`). Then the
 *    blocking Pod is deleted (`handOver`).
 */

import { isBlockingPod } from '../../../../common/model/blockingPod.ts';
import { errorMessage } from '../../../../common/model/errorMessage.ts';
import { NO_AGENT } from '../../../../common/model/guest.ts';
import type { PriorityClasses } from '../../../../common/model/job.ts';
import { keyOf } from '../../../../common/model/keys.ts';
import { overlaps, resourcesOf, subtract } from '../../../../common/model/resources.ts';
import { sleep } from '../../../../common/ports/clock.ts';
import { ignoring, isKubeError, type KubeApi } from '../../../../common/ports/kubeApi.ts';
import { controllerOf } from '../../../../common/schema/guestOwner.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { ExpiringCache } from '../../../../common/system/expiringCache.ts';
import { nodeCapacity } from '../../capacity/agents.ts';
import { holdKey } from '../../capacity/hold.ts';
import { hasEnded } from '../../capacity/ledger.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { seenNodeOf } from '../../placement/gather/seenCluster.ts';
import { type Controller, type Watch, watch } from '../../runtime/controller.ts';
import { cacheKey } from '../../runtime/objectIndex.ts';
import { logIfBug, tryEach } from '../../runtime/tryEach.ts';
import type { WorkResult } from '../../runtime/workQueue.ts';
import { type HandOver, isAsPlaced } from '../../tasks/admitGuest.ts';
import { hasNode, ignoredAgentOf, isGated, isUnbound } from '../../tasks/agentOfPod.ts';
import { nominate } from '../../tasks/handOver.ts';
import { isReplaced, successorOf } from '../../tasks/successor.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { isUnschedulable, UNSCHEDULABLE } from '../../tasks/unschedulable.ts';
import type { HoldRequest } from '../holds/holdBook.ts';
import type { Holds } from '../holds/holds.ts';
import { takesKeptRoom } from '../holds/takesKeptRoom.ts';
import type { SchedulerTools } from '../schedulerTools.ts';
import {
  type BlockingPodFacts,
  type BlockingPodPlan,
  buildBlockingPod,
  decideBlockingPods,
  needsClaims,
  standsFor,
} from './decideBlockingPods.ts';
import { Renewals } from './renewals.ts';

interface Options extends Pick<SchedulerTools, 'world' | 'workloads' | 'kube' | 'clock' | 'log'> {
  readonly signal: AbortSignal;
  readonly holds: Pick<Holds, 'allRequests'>;
  readonly allocation: Pick<AllocationState, 'unspent'>;
  /** Returns the Pods that are being created or admitted. */
  readonly coming: () => readonly Pod[];
  /** `identity` is the name of the operator's own Pod, if it runs in one. */
  readonly settings: {
    readonly namespace: string;
    readonly identity: string;
    readonly image: string;
    readonly priorityClasses?: PriorityClasses | undefined;
  };
}

/** Names the Pod index that lists each blocking Pod under its nominated node, and under `ALL`. */
export const BLOCKING_PODS = 'standIns';
const ALL = '*';
export const blockingPodKeysOf = (pod: Pod): readonly string[] =>
  isBlockingPod(pod) ? [ALL, pod.status?.nominatedNodeName ?? []].flat() : [];

/** The holds are read at this interval, because no event reports that one has begun or ended. */
const CHECK_MS = 1_000;
const REST_MS = 50;
/** No blocking Pod is created for this long after the API server has refused one. */
const AFTER_REFUSAL_MS = 10_000;
const POLL_MS = 50;
/** How long kube-scheduler needs to retry its unschedulable Pods, once room has become free. */
const SCHEDULER_RETRIES_MS = 1_000;
/**
 * The Pods of a node take over from their blocking Pods one at a time (see `awaitHandover`). Each
 * Pod waits at most this long for the previous Pod to be bound. The time exceeds the longest
 * back-off of kube-scheduler.
 */
const MAX_HANDOVER_MS = 12_000;
/** The stop of a task waits at most this long for the blocking Pod of its successor. */
const MAX_PROTECT_MS = 4_000;
/** How long the further Pods of a controller are expected to miss their nominated nodes too. */
const STRAY_MS = 600_000;
const MAX_STRAYS = 100;
const MAX_NODES = 10_000;
const CONCURRENT_WRITES = 8;
const LATE =
  'a blocking Pod is late, so Pods outside Mezzo may take the capacity of a replaced task';
const REFUSED =
  'a blocking Pod was refused, so Pods outside Mezzo may take the capacity of victims';

export class BlockingPods implements Controller, HandOver {
  readonly name = 'standIn';
  readonly watches: readonly Watch[];
  readonly #options: Options;
  readonly #renewals: Renewals;
  /** For each node, the last Pod that `awaitHandover` has let through. */
  readonly #lastHandovers: ExpiringCache<Pod>;
  /** For each controller, the last *stray*: a Pod that was bound to another node than Mezzo chose. */
  readonly #strays: ExpiringCache<Pod>;
  /** The placed guests that have met a blocking Pod on their node. */
  readonly #metBlockingPod = new WeakSet<Pod>();
  /** The blocking Pods that only wait for a handover, by `holdKey`, as of the last `#applyPlan`. */
  #awaited: BlockingPodPlan['awaited'] = new Map();
  #latestRun: Promise<unknown> = Promise.resolve();
  /** All calls of `#sync` share this run of `#applyPlan` until it begins. */
  #queuedRun: Promise<void> | undefined;
  /** The monotonic time at which `AFTER_REFUSAL_MS` ends. */
  #retryAtMs = 0;

  constructor(options: Options) {
    this.#options = options;
    this.#renewals = new Renewals(options);
    this.#lastHandovers = new ExpiringCache(options.clock, MAX_NODES);
    this.#strays = new ExpiringCache(options.clock, MAX_STRAYS);
    const matters = (pod: Pod): boolean =>
      isUnschedulable(pod) ||
      this.#existing().length > 0 ||
      (pod.metadata.deletionTimestamp !== undefined && !this.isIdle);
    this.watches = [
      watch(options.world.pods, (event) => {
        const { object: pod } = event;
        const isStray = event.kind === 'modified' && hasStrayed(event.previous, pod);
        if (isStray) this.#strays.set(controllerUidOf(pod), pod, STRAY_MS);
        return isStray || matters(pod) ? [ALL] : [];
      }),
    ];
  }

  /** True if no Pod waits for kube-scheduler or has strayed lately, and no blocking Pod exists. */
  get isIdle(): boolean {
    return this.#rivals().length + this.#existing().length === 0;
  }

  async reconcile(): Promise<WorkResult> {
    await this.#sync();
    await this.#renewals.renew(this.#existing());
    return this.isIdle
      ? { kind: 'awaitChange' }
      : { kind: 'requeueAfter', delayMs: CHECK_MS, restMs: REST_MS };
  }

  /**
   * Resolves once the holds on these agents have the blocking Pods that they need.
   * Errors: a failed write throws, unless the API server refused the blocking Pod. Preemption must
   * still work in a cluster that forbids blocking Pods.
   */
  readonly protect = async (...agents: readonly string[]): Promise<void> => {
    const missing = this.isIdle ? [] : decideBlockingPods(this.#gather()).missing;
    if (missing.some(({ agent }) => agents.includes(agent))) await this.#sync();
  };

  /**
   * Like `protect`, for the successor of a Pod that is marked as replaced. It retries failed
   * writes until `MAX_PROTECT_MS` and never throws, so that blocking Pods cannot block an update.
   */
  readonly protectSuccessor = async (pod: Pod): Promise<void> => {
    if (!isReplaced(pod) || this.isIdle) return;
    const { clock, log } = this.#options;
    const old = taskViewOf(pod);
    const wait = new AbortController();
    const attempt = (): Promise<unknown> =>
      this.protect(old.agent, successorOf(old).agent).catch(() =>
        sleep(clock, CHECK_MS, wait.signal).then(attempt),
      );
    const timeout = sleep(clock, MAX_PROTECT_MS, wait.signal).then(() =>
      log.warn(LATE, { pod: old.key }),
    );
    await Promise.race([attempt(), timeout]);
    wait.abort();
  };

  /** Queues a run of `#applyPlan`, which makes the blocking Pods match the current holds. */
  #sync(): Promise<void> {
    if (this.#queuedRun !== undefined) return this.#queuedRun;
    const next = this.#latestRun.then(() => {
      this.#queuedRun = undefined;
      return this.#applyPlan();
    });
    this.#queuedRun = next;
    this.#latestRun = next.catch(logIfBug(this.#options.log));
    return next;
  }

  /**
   * The launcher calls this method before it starts a placed Pod. Resolves once the Pod may take
   * over from its blocking Pod. The Pods of a node go one by one.
   *
   * kube-scheduler can count the room of another hold twice: once for the blocking Pod, and once
   * for the hold's victims or its new Pod. The node then looks too full, and kube-scheduler would
   * remove the nomination of `pod`. So the Pod waits while the node looks full. If all blocking
   * Pods there only wait for a handover too, the room is really lost, and the wait is limited.
   */
  async awaitHandover(pod: Pod): Promise<void> {
    const { world, clock, signal } = this.#options;
    if (hasNode(pod) || this.isIdle) return;
    // The current run of `#applyPlan` may still be creating the Pod's blocking Pod.
    await this.#latestRun;
    const task = taskViewOf(pod);
    const pause = (ms: number) => sleep(clock, ms, signal).catch(() => undefined);
    const hasBlockingPods = () => world.pods.byIndex(BLOCKING_PODS, task.agent).length > 0;
    const isGuest = pod.guest !== undefined;
    if (hasBlockingPods() && isGuest) this.#metBlockingPod.add(pod);
    const lacksOwnBlockingPod = hasBlockingPods() && this.#blockingPodOf(task) === undefined;
    if (lacksOwnBlockingPod) await this.#sync().catch(() => undefined);
    // For how long every blocking Pod of the node has only waited for a handover.
    let stalledMs = 0;
    while (hasBlockingPods() && !signal.aborted) {
      const hasChangedSincePlaced = isGuest && !isAsPlaced(world.pods.get(pod.metadata), pod);
      if (hasChangedSincePlaced) return;
      const hasTurn = !this.#isHandoverRunning(task.agent);
      if (hasTurn) {
        if (this.mustYield(pod)) return;
        stalledMs = this.#allAwaitHandover(task.agent) ? stalledMs + POLL_MS : 0;
        const mayTakeOver = !this.#looksFull(task) || stalledMs > MAX_HANDOVER_MS;
        if (mayTakeOver) break;
      }
      await pause(POLL_MS);
    }
    if (!hasBlockingPods()) return;
    this.#lastHandovers.set(task.agent, pod, MAX_HANDOVER_MS);
    // When room becomes free, kube-scheduler retries each unschedulable Pod that has no gate. If
    // this Pod is one of them, give the retries time to finish.
    const cached = world.pods.get(pod.metadata);
    if (cached !== undefined && isUnschedulable(cached) && !this.mustBind(pod))
      await pause(SCHEDULER_RETRIES_MS);
  }

  /** True if the guest has lost its room while it waited, and would take that of a successor. */
  mustYield(pod: Pod): boolean {
    const { world, holds } = this.#options;
    return (
      this.#metBlockingPod.has(pod) && takesKeptRoom(world, holds.allRequests(), taskViewOf(pod))
    );
  }

  /**
   * True if Mezzo itself must bind this guest, which has no gate. kube-scheduler may try to place
   * such a guest at any time. If the guest's blocking Pod still exists then, kube-scheduler removes
   * the guest's nomination, and another Pod gets the room.
   */
  mustBind(pod: Pod): boolean {
    const task = taskViewOf(pod);
    const node = this.#options.world.nodes.get({ name: task.agent });
    return node !== undefined && this.#blockingPodOf(task) !== undefined && !needsClaims(pod, node);
  }

  /**
   * Deletes the blocking Pod of a Pod that has been nominated or bound. Until the blocking Pod is
   * gone, kube-scheduler counts the Pod's room twice.
   */
  async handOver(pod: Pod): Promise<void> {
    const own = this.#blockingPodOf(taskViewOf(pod));
    if (own !== undefined) await withdraw(this.#options.kube, own);
  }

  /** Returns the blocking Pod from which the task takes over. It may have been another hold's. */
  #blockingPodOf(task: TaskView): Pod | undefined {
    const here = this.#options.world.pods.byIndex(BLOCKING_PODS, task.agent);
    const key = holdKeyOf(task);
    const uid = this.#awaited.get(key)?.metadata.uid;
    return (
      here.find((pod) => pod.metadata.uid === uid) ?? here.find((pod) => standsFor(pod) === key)
    );
  }

  #allAwaitHandover(agent: string): boolean {
    const here = this.#options.world.pods.byIndex(BLOCKING_PODS, agent);
    const awaited = [...this.#awaited.values()];
    return here.every(({ metadata }) => awaited.some((pod) => pod.metadata.uid === metadata.uid));
  }

  /** True while the Pod of the node's last handover is still being launched, or is unbound. */
  #isHandoverRunning(agent: string): boolean {
    const { world, coming } = this.#options;
    const { metadata, guest } = this.#lastHandovers.get(agent) ?? {};
    if (metadata === undefined) return false;
    const cached = world.pods.get(metadata);
    // A StatefulSet reuses names. A task's Pod has no uid before it is created.
    const isSame = ({ metadata: other }: Pod): boolean =>
      guest === undefined ? cacheKey(other) === cacheKey(metadata) : other.uid === metadata.uid;
    if (coming().some(isSame)) return true;
    return cached !== undefined && isSame(cached) && isUnbound(cached) && !hasEnded(cached);
  }

  /** True if the task does not fit beside the node's Pods and the blocking Pods of other holds. */
  #looksFull(task: TaskView): boolean {
    const { pods, nodes } = this.#options.world;
    const own = this.#blockingPodOf(task);
    const others = pods.byIndex(BLOCKING_PODS, task.agent).filter((pod) => pod !== own);
    const node = others.length === 0 ? undefined : nodes.get({ name: task.agent });
    if (node === undefined) return false;
    const counted = [
      ...pods.byIndex('node', task.agent).filter((pod) => !hasEnded(pod)),
      ...others,
    ];
    const used = resourcesOf([task, ...counted.map(taskViewOf)]);
    return overlaps(task.resources, subtract(used, nodeCapacity(node)));
  }

  async #applyPlan(): Promise<void> {
    const { kube, clock, log } = this.#options;
    if (this.isIdle) return;
    const { missing, awaited, surplus } = decideBlockingPods(this.#gather());
    const due = clock.monotonicMs() < this.#retryAtMs ? [] : missing;
    // Create before deleting, so that a hold whose size or owner changes always has a blocking Pod.
    // `tryEach` deletes even if a creation fails, unless the API server is overloaded.
    const steps = [
      () => tryEach(due, (request) => this.#create(request), CONCURRENT_WRITES),
      () => tryEach(surplus, (pod) => withdraw(kube, pod), CONCURRENT_WRITES),
    ];
    await tryEach(steps, (step) => step())
      .finally(() => {
        this.#awaited = awaited;
      })
      .catch((error: unknown) => {
        if (!isKubeError(error, 'forbidden', 'invalid', 'notFound', 'undecided')) throw error;
        this.#retryAtMs = clock.monotonicMs() + AFTER_REFUSAL_MS;
        log.warn(REFUSED, { error: errorMessage(error) });
      });
  }

  #gather(): BlockingPodFacts {
    const { world, holds, allocation, coming } = this.#options;
    // A hold is unspent until its instance runs.
    const requests = allocation.unspent(holds.allRequests());
    const rivals = requests.length === 0 ? [] : this.#rivals();
    return {
      requests,
      rivals: [...new Map(rivals.map((pod) => [controllerUidOf(pod), pod])).values()],
      nodeOf: (name) => {
        const node = world.nodes.get({ name });
        return node && { ...seenNodeOf(node), capacity: nodeCapacity(node) };
      },
      existing: this.#existing(),
      arrivingOn: (agent) =>
        [...coming(), ...world.pods.byIndex('node', agent).filter(isGated)]
          .filter(({ metadata }) => !isCounted(world.pods.get(metadata)))
          .map(taskViewOf)
          .filter((task) => task.agent === agent)
          .map(holdKeyOf),
    };
  }

  async #create(request: HoldRequest): Promise<void> {
    const { world, kube, settings } = this.#options;
    const { namespace, identity: name } = settings;
    const uid = world.pods.get({ namespace, name })?.metadata.uid;
    // The operator's Pod owns the blocking Pods, so Kubernetes deletes them with that Pod, even
    // when Mezzo is rolled back or uninstalled.
    const owner = uid === undefined ? undefined : { apiVersion: 'v1', kind: 'Pod', name, uid };
    const priorityClassName = this.#priorityClassOf(request);
    const pod = buildBlockingPod(request, { ...settings, priorityClassName, owner });
    const created =
      world.pods.get(pod.metadata) ??
      (await kube.create<Pod>(PODS, pod).catch((error: unknown) => {
        if (!isKubeError(error, 'alreadyExists')) throw error;
        return kube.get<Pod>(PODS, keyOf(pod));
      }));
    await nominate(kube, created, request.agent);
  }

  /** Returns the PriorityClass of the Pod that will take the room. */
  #priorityClassOf({ jobKey, tier = 'preemptible', framework }: HoldRequest): string | undefined {
    const { world, workloads, settings } = this.#options;
    const workload = framework === undefined ? workloads.get(jobKey) : undefined;
    const [demand] = workload?.pending ?? [];
    const pod = demand ? workload?.buildPod(demand) : world.pods.byIndex('job', jobKey)[0];
    const ofTier = pod?.guest === undefined ? settings.priorityClasses?.[tier] : undefined;
    const name = pod?.spec.priorityClassName ?? ofTier;
    return name?.startsWith('system-') ? undefined : name;
  }

  /** The Pods that kube-scheduler might put into held room: unschedulable ones and strays. */
  #rivals(): readonly Pod[] {
    const refused = this.#options.world.pods.byIndex(UNSCHEDULABLE, UNSCHEDULABLE);
    return this.#strays.size === 0 ? refused : [...this.#strays.values(), ...refused];
  }

  #existing(): readonly Pod[] {
    const { world, settings } = this.#options;
    return world.pods
      .byIndex(BLOCKING_PODS, ALL)
      .filter(({ metadata }) => metadata.namespace === settings.namespace);
  }
}

const controllerUidOf = (pod: Pod): string => controllerOf(pod)?.uid ?? pod.metadata.uid ?? '';

const hasStrayed = (before: Pod, after: Pod): boolean =>
  (ignoredAgentOf(before, after) ?? NO_AGENT) !== NO_AGENT;

const holdKeyOf = ({ jobKey = '', instance }: TaskView): string => holdKey({ jobKey, instance });

/** True if kube-scheduler counts the Pod on a node. */
const isCounted = (pod: Pod | undefined): boolean =>
  pod !== undefined && (hasNode(pod) || Boolean(pod.status?.nominatedNodeName));

async function withdraw(kube: KubeApi, pod: Pod): Promise<void> {
  const { uid = '' } = pod.metadata;
  await kube
    .delete(PODS, keyOf(pod), { uid, gracePeriodSeconds: 0 })
    .catch(ignoring('notFound', 'conflict'));
}

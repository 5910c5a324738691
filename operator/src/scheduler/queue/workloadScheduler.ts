/**
 * Mezzo's own framework. It gets offers like any other framework, and launches the pending tasks of
 * workloads on them. A task takes these steps:
 *
 * 1. The workload's controller calls `sync`, and `PendingQueue` stores the pending tasks.
 * 2. `RoleSubscription` subscribes to the tasks' role and requests offers.
 * 3. The allocator calls `demands` to learn which agents the role can use, and sends offers.
 * 4. `decideAnswer` places the ready tasks on the offers. A task may skip an offer for a short time
 *    to wait for a better agent (`SpreadWaits`, `DeviceWaits`).
 * 5. `Launches` accepts the offers that got tasks. The scheduler declines the other offers.
 * 6. The launch ends when the Pod is in the cache. If the API server refuses the Pod, the task
 *    stays in the queue and is retried after a back-off.
 *
 * Example: a job in role `web` has three pending tasks of 1 CPU. The role is offered 2 CPUs on
 * agent A and 0.5 CPUs on agent B. The scheduler launches two tasks on A and declines B. The third
 * task stays in `waiting()`. Preemption reads that list to make room, and the placeholder
 * controller reads it to ask node autoscalers for nodes.
 */
import { JOBS_FRAMEWORK, type OfferId, type RolePath } from '../../../../common/model/ids.ts';
import type { JobFault, PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { lazy } from '../../../../common/model/memo.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { RoleDemands } from '../../allocator/types.ts';
import { type Hold, holdKey } from '../../capacity/hold.ts';
import type { FrameworkCallbacks, Offer } from '../../offers/types.ts';
import { decideAnswer } from '../../placement/decideAnswer.ts';
import type { Placement } from '../../placement/decideMatch.ts';
import type { UnplacedSuccessor } from '../../placement/decideReplaceable.ts';
import type { SpreadInput } from '../../placement/decideSpreadWaits.ts';
import { isKeptForRollback, type QuotaUse } from '../../placement/quotaChecks.ts';
import type { LaunchFailure } from '../../tasks/launchFailure.ts';
import { PlannedSuccessors } from '../holds/plannedSuccessors.ts';
import { namespaceOf, taskKey, workloadOf } from '../taskKey.ts';
import type { Workload } from '../workload.ts';
import { AdmissionCheck, type AdmissionOptions } from './admittedCount.ts';
import { DeviceWaits, type TimedAnswer } from './deviceWaits.ts';
import { gatherJobAgents } from './gatherJobAgents.ts';
import { gatherJobShares, type JobShareSources } from './gatherJobShares.ts';
import { isLaunched } from './isLaunched.ts';
import { Launches, type LaunchOptions } from './launches.ts';
import { mayUseOffers } from './mayUseOffers.ts';
import { PendingQueue } from './pendingQueue.ts';
import { refuseMsFor } from './refuseMs.ts';
import { RoleSubscription, type SubscriptionOptions } from './roleSubscription.ts';
import { SpreadWaits } from './spreadWaits.ts';

/** The interface of the scheduler that controllers use. Every `key` is a `Workload.key`. */
export interface WorkloadScheduler {
  /**
   * Queues the current pending tasks of a workload. If the workload no longer exists, removes its
   * tasks from the queue.
   */
  sync(key: string): void;
  /** Returns the tasks that may start now but have no agent yet. The list is not sorted. */
  waiting(): readonly PendingTask[];
  /** The successors that have no room, keyed by the `namespace/name` of the updating job. */
  readonly heldUpdates: Map<string, readonly UnplacedSuccessor[]>;
  /** The successors that have planned room but no hold yet. */
  readonly plannedSuccessors: PlannedSuccessors;
  /**
   * Returns the time at which the workload's instances became pending, as of its last `sync`.
   * Returns undefined if no instance is pending.
   */
  pendingSinceMs(key: string): number | undefined;
  /**
   * Maps the number of each pending instance to the earliest time at which it could have started.
   */
  queuedSince(key: string): ReadonlyMap<number, number | undefined>;
  /**
   * Returns the workload's position in its role's queue, starting at 1. Returns undefined if none
   * of its tasks may start now.
   */
  positionOf(key: string): number | undefined;
  /** Returns why the API server refuses the workload's Pods, or undefined if it does not. */
  rejectionOf(key: string): JobFault | undefined;
  /**
   * Returns how many of `tasks` the API server would admit now, judged by a dry run and the
   * ResourceQuotas. Call this method before stopping other tasks to make room for `tasks`.
   * Input: `tasks` share one template. `alreadyPlanned` is the number of the workload's other tasks
   * that have a hold but no Pod yet.
   * If the API server refuses, its answer is cached for up to 10 s, and `rejectionOf` reports it.
   */
  admittedCount(
    workload: Workload,
    tasks: readonly PendingTask[],
    alreadyPlanned: number,
  ): Promise<number>;
  /** Requests new offers for the role. Call it when room was freed for one of the role's tasks. */
  nudge(role: RolePath): void;
}

export interface WorkloadSchedulerOptions
  extends AdmissionOptions,
    JobShareSources,
    LaunchOptions,
    SubscriptionOptions {
  readonly log: Logger;
  readonly holds: () => readonly Hold[];
  /** Called when a task is offered its held room but cannot run on that agent. */
  readonly onUnusable?: ((hold: Hold) => void) | undefined;
  readonly agents: SpreadInput['agents'];
  readonly isOffering: () => boolean;
  /**
   * Returns the quota in use and the rollback quotas. Returns undefined if the scheduler needs
   * neither: no job keeps rollback quota, and no hold waits for victims to free quota.
   */
  readonly kept?: (holds?: readonly Hold[]) => QuotaUse | undefined;
  readonly guarantees?: () => SpreadInput['guarantees'];
}

export function createWorkloadScheduler(options: WorkloadSchedulerOptions): WorkloadScheduler {
  return new Scheduler(options);
}

class Scheduler implements WorkloadScheduler, FrameworkCallbacks {
  readonly heldUpdates: WorkloadScheduler['heldUpdates'] = new Map();
  readonly plannedSuccessors: PlannedSuccessors;
  readonly #options: WorkloadSchedulerOptions;
  readonly #queue: PendingQueue;
  readonly #subscription: RoleSubscription;
  readonly #launches: Launches;
  readonly #admission: AdmissionCheck;
  readonly #spreadWaits: SpreadWaits;
  readonly #deviceWaits: DeviceWaits;
  #unanswered: Offer[] = [];
  #isAnswerScheduled = false;

  constructor(options: WorkloadSchedulerOptions) {
    const requestAllOffers = () => this.#subscription.requestOffers(this.#queue.byRole.roles());
    this.#options = options;
    this.plannedSuccessors = new PlannedSuccessors(options.world.pods, options.clock);
    this.#queue = new PendingQueue({
      clock: options.clock,
      isPlaced: (task) => this.#checkPlaced(task),
      jobShares: () => gatherJobShares(options, this.#launches.inFlight),
      onBackOffEnd: requestAllOffers,
    });
    this.#subscription = new RoleSubscription(options, this.#queue.byRole, this);
    this.#launches = new Launches(options, {
      onChange: ({ group }) => this.#queue.byRole.touch(group.role),
      onResume: requestAllOffers,
    });
    this.#admission = new AdmissionCheck(options);
    this.#spreadWaits = new SpreadWaits(options.clock, taskKey);
    this.#deviceWaits = new DeviceWaits(options.clock, taskKey);
  }

  sync(key: string): void {
    const workload = this.#options.workloads.get(key);
    const change = this.#queue.set(key, workload);
    if (change === undefined) return;
    this.#options.starts.want(key, workload?.pending ?? []);
    if (change.hasOtherTasks) this.#subscription.update();
    this.#subscription.requestOffers(new Set(change.added.map(({ task }) => task.group.role)));
    this.#subscription.suppressIdle(change.formerRoles);
  }

  waiting(): readonly PendingTask[] {
    const tasks = this.#launches.withoutUntried(this.#queue.ready());
    const kept = tasks.length === 0 ? undefined : this.#options.kept?.();
    // Leave out a task if only the rollback quota of other jobs blocks it. Preemption cannot free
    // rollback quota.
    return kept === undefined
      ? tasks
      : tasks.filter(({ group }) => !isKeptForRollback(kept, group));
  }

  pendingSinceMs(key: string): number | undefined {
    return this.#queue.get(key)?.pending[0]?.task.sinceMs;
  }

  queuedSince(key: string) {
    const { pending = [] } = this.#queue.get(key) ?? {};
    return new Map(pending.map(({ task }) => [task.instance, this.#options.starts.sinceOf(task)]));
  }

  positionOf(key: string): number | undefined {
    return this.#queue.positionOf(key);
  }

  rejectionOf(key: string): JobFault | undefined {
    const workload = this.#queue.get(key);
    return this.#queue.rejectionOf(key) ?? (workload && this.#admission.refusalOf(workload));
  }

  readonly admittedCount: WorkloadScheduler['admittedCount'] = (...args) =>
    this.#admission.count(...args);

  nudge(role: RolePath): void {
    this.#subscription.requestOffers([role]);
  }

  demands(): RoleDemands {
    const { world, holds } = this.#options;
    const choices = this.#subscription.pace.choicesAmong(world.nodes.size);
    const held = lazy(() => new Set(holds().map(holdKey)));
    const hasHold = ({ group: { jobKey }, instance }: PendingTask) =>
      held().has(holdKey({ jobKey, instance }));
    return this.#queue.byRole.demands(
      (task) => this.#launches.inFlight.has(taskKey(task)) || isLaunched(world, task),
      // A task with a hold is offered its held room, so it needs no spare agents to choose from.
      (tasks) => (choices !== undefined && tasks.every(hasHold) ? 0 : choices),
    );
  }

  onOffers(offers: readonly Offer[]): void {
    this.#unanswered.push(...offers);
    if (this.#isAnswerScheduled) return;
    this.#isAnswerScheduled = true;
    // Answer after this callback returns. The allocation cycle is still iterating over the open
    // offers, and an answer would change them.
    void Promise.resolve().then(() => this.#answer());
  }

  onRescind(offer: OfferId): void {
    this.#unanswered = this.#unanswered.filter(({ id }) => id !== offer);
  }

  onLaunched(task: string): void {
    const group = this.#launches.inFlight.get(task)?.task.group;
    if (group !== undefined) this.#noteStarted(task, group);
  }

  onLaunchFailed(task: string, failure: LaunchFailure): void {
    this.#launches.end(task);
    const [key = '', podName] = task.split('#');
    const workload = this.#queue.get(key);
    const demand = workload?.pending.find((entry) => entry.task.podName === podName);
    if (workload === undefined || demand === undefined) return;
    if (failure.isForNode === true) this.#launches.nodeNames.noteRefusal(namespaceOf(key));
    const { reason } = this.#queue.reject(demand, failure);
    this.#options.log.warn('task Pod refused', {
      job: key,
      pod: demand.task.podName,
      reason,
      message: failure.message,
    });
    workload.requestReport();
  }

  /**
   * Returns true if the task is being launched or has its Pod. If the Pod is in the cache, this
   * method also marks the launch as finished, because `onLaunched` may be called only later.
   */
  #checkPlaced(task: PendingTask): boolean {
    const hasPod = isLaunched(this.#options.world, task);
    if (hasPod) this.#noteStarted(taskKey(task), task.group);
    return hasPod || this.#launches.inFlight.has(taskKey(task));
  }

  /**
   * Records that a task has its Pod. If the API server had refused that Pod before, the workload's
   * other tasks are retried immediately.
   */
  #noteStarted(task: string, { jobKey, role }: TaskGroup): void {
    this.#launches.succeed(task);
    if (!this.#queue.endRejectionsWith(task)) return;
    this.nudge(role);
    this.#queue.get(jobKey)?.requestReport();
  }

  /** Accepts or declines every offer that has arrived since the last answer. */
  #answer(): void {
    const offers = this.#unanswered;
    this.#unanswered = [];
    this.#isAnswerScheduled = false;
    if (offers.length === 0) return;
    this.#subscription.pace.answered(offers.length);
    const { placements, shared, unusable = [], passedOver, revived = [] } = this.#place(offers);
    for (const hold of unusable) this.#options.onUnusable?.(hold);
    const byOffer = Map.groupBy(placements, (placement) => placement.offer);
    const roles = [...new Set(offers.map(({ role }) => role))];
    const usualMsOf = refuseMsFor(this.#queue.byRole.groupsIn(roles));
    const refuseMsOf = (offer: Offer): number =>
      shared?.has(offer.id) ? 0 : (passedOver?.get(offer.id) ?? usualMsOf(offer));
    const unused: Offer[] = [];
    for (const offer of offers) {
      const pods = this.#podsFor(byOffer.get(offer.id) ?? []);
      if (pods.size === 0) unused.push(offer);
      else this.#launches.accept(offer, pods, refuseMsOf(offer));
    }
    for (const [refuseMs, declined] of Map.groupBy(unused, refuseMsOf)) {
      const ids = declined.map((offer) => offer.id);
      this.#options.scheduling.decline(JOBS_FRAMEWORK, ids, refuseMs);
    }
    for (const role of revived) this.#subscription.pace.ask(role);
    this.#subscription.suppressIdle(roles);
  }

  /** Decides which ready tasks start on which offers. */
  #place(offers: readonly Offer[]): TimedAnswer {
    const { capacity, inFlight } = this.#launches;
    const holds = this.#options.holds();
    const pending = capacity > 0 ? this.#readyFor(offers, holds) : [];
    if (pending.length === 0) return { placements: [] };
    const input: Parameters<typeof decideAnswer>[0] = {
      offers,
      pending,
      queued: pending,
      most: capacity,
      holds,
      shares: this.#options.shareTree(),
      jobShares: gatherJobShares(this.#options, inFlight),
      agents: this.#options.agents,
      isOffering: this.#options.isOffering(),
      mayWait: this.#spreadWaits.mayWait,
      ...gatherJobAgents(this.#options.world, inFlight, this.#options.clock.nowMs()),
      tiers: this.#options.scheduling.tierMeter(),
      kept: this.#options.kept?.(holds),
      guarantees: this.#options.guarantees?.(),
      podSlots: this.#options.scheduling.podSlots(),
      cluster: this.#options.scheduling.cluster(),
    };
    const answer = decideAnswer(input);
    const isAtLimit = answer.placements.length === capacity;
    this.#launches.setCutOff(isAtLimit ? answer.placements.at(-1)?.task : undefined);
    const passedOver = this.#spreadWaits.record(answer.waiting ?? [], pending);
    return this.#deviceWaits.revise(input, { ...answer, passedOver });
  }

  /**
   * Returns the ready tasks to match against these offers. To keep matching fast in a long backlog,
   * a workload contributes only its first ready task if all of these conditions are true:
   * - Its tasks are too large for every offer.
   * - It has no hold.
   * - None of its tasks waits for a better agent.
   */
  #readyFor(offers: readonly Offer[], holds: readonly Hold[]): readonly PendingTask[] {
    const mayUse = mayUseOffers(offers);
    const waiting = [...this.#spreadWaits.tasks(), ...this.#deviceWaits.tasks()];
    const tracked = new Set([...holds.map(({ jobKey }) => jobKey), ...waiting.map(workloadOf)]);
    return this.#queue.readySample((key, groups) => tracked.has(key) || groups.some(mayUse));
  }

  /** Builds the Pod of each placed task that is still in the queue. */
  #podsFor(placements: readonly Placement[]): ReadonlyMap<PendingTask, Pod> {
    const pods = new Map<PendingTask, Pod>();
    for (const { task } of placements) {
      const workload = this.#queue.get(task.group.jobKey);
      const demand = workload?.pending.find((entry) => entry.task.podName === task.podName);
      if (workload !== undefined && demand !== undefined) pods.set(task, workload.buildPod(demand));
    }
    return pods;
  }
}

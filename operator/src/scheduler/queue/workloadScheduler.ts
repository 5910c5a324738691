import {
  type AgentId,
  JOBS_FRAMEWORK,
  type OfferId,
  type RolePath,
  taskId,
} from '../../../../common/model/ids.ts';
import type { JobFault, PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { isWritten } from '../../../../common/model/job.ts';
import { lazy, memoize } from '../../../../common/model/memo.ts';
import { isEmpty, subtract } from '../../../../common/model/resources.ts';
import type { CancelTimer } from '../../../../common/ports/clock.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import type { RoleDemands } from '../../allocator/types.ts';
import { type Hold, holdKey } from '../../capacity/hold.ts';
import type { FrameworkCallbacks, LaunchRequest, Offer, Scheduling } from '../../offers/types.ts';
import { decideAnswer } from '../../placement/decideAnswer.ts';
import { byUrgency, type Placement } from '../../placement/decideMatch.ts';
import type { UnplacedSuccessor } from '../../placement/decideReplaceable.ts';
import type { SpreadInput } from '../../placement/decideSpreadWaits.ts';
import { isKeptForRollback, type QuotaUse } from '../../placement/quotaChecks.ts';
import type { LaunchFailure } from '../../tasks/launchFailure.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { namespaceOf, taskKey, workloadOf } from '../taskKey.ts';
import type { Demand, Workload } from '../workload.ts';
import { addedTo } from './addedTo.ts';
import { AdmissionCheck, type AdmissionOptions } from './admittedCount.ts';
import { DeviceWaits, type TimedAnswer } from './deviceWaits.ts';
import { gatherJobAgents } from './gatherJobAgents.ts';
import { gatherJobShares, type JobShareSources } from './gatherJobShares.ts';
import { isLaunched } from './isLaunched.ts';
import { mayUseOffers } from './mayUseOffers.ts';
import { NodeNames } from './nodeNames.ts';
import { OfferPace } from './offerPace.ts';
import { QueuePositions } from './queuePositions.ts';
import { refuseMsFor, smallerGroups } from './refuseMs.ts';
import { Rejections } from './rejections.ts';
import { RoleQueues } from './roleQueues.ts';
import { SpreadWaits } from './spreadWaits.ts';
import type { StartTimes } from './startTimes.ts';

/**
 * Mezzo's own framework, as controllers see it. It queues the pending tasks of workloads and
 * receives offers for them like any other framework.
 */
export interface WorkloadScheduler {
  /**
   * Queues the current pending tasks of a workload. If the workload no longer exists, removes its
   * tasks from the queue.
   */
  sync(key: string): void;
  /** Returns the tasks that may start now and are not placed yet, most urgent first. */
  waiting(): readonly PendingTask[];
  /** The successors for which updates find no room, by `namespace/name` of their job. */
  readonly heldUpdates: Map<string, readonly UnplacedSuccessor[]>;
  /**
   * Returns when the workload's instances became pending, as of its last `sync`. Returns undefined
   * if no instance is pending.
   */
  pendingSinceMs(key: string): number | undefined;
  /** Returns the time from which each pending instance of the workload could have started. */
  queuedSince(key: string): ReadonlyMap<number, number | undefined>;
  /** Returns the workload's place in its role's queue, from 1, if it has a task that may start. */
  positionOf(key: string): number | undefined;
  /**
   * Returns why the API server refused the workload's last Pod; undefined if the Pod was not
   * refused.
   */
  rejectionOf(key: string): JobFault | undefined;
  /**
   * Returns how many of the tasks, which share a template, the API server would admit now. Call it
   * before stopping other tasks for them: it makes a dry run and reads the ResourceQuotas.
   * `alreadyPlanned` counts the workload's other tasks that were promised room and have no Pod yet.
   * `rejectionOf` reports a refusal, which is repeated without a request for up to 10 s.
   */
  admittedCount(
    workload: Workload,
    tasks: readonly PendingTask[],
    alreadyPlanned: number,
  ): Promise<number>;
  /**
   * Requests offers for this role in one of the next cycles, since capacity was freed for one of
   * its tasks.
   */
  nudge(role: RolePath): void;
}

export interface WorkloadSchedulerOptions extends AdmissionOptions, JobShareSources {
  readonly scheduling: Scheduling;
  readonly log: Logger;
  readonly starts: StartTimes;
  readonly holds: () => readonly Hold[];
  /** Called with a hold whose task was offered the held room, and cannot run there. */
  readonly onUnusable?: ((hold: Hold) => void) | undefined;
  /** Requests offers of only the agents on which room is held for the role. */
  readonly offerHolds?: (role: RolePath) => void;
  readonly agents: SpreadInput['agents'];
  readonly isOffering: () => boolean;
  /**
   * Returns the capacity that updates have set aside for a rollback, or undefined if there is none.
   */
  readonly kept?: () => QuotaUse | undefined;
  readonly guarantees?: () => SpreadInput['guarantees'];
}

/**
 * Maximum number of tasks being created concurrently. With a higher limit, workloads would start
 * slowly and update their statuses many times, and an urgent task would have to wait for all the
 * others.
 */
const MAX_LAUNCHING = 500;
/** More tasks are placed when the number of launches in flight drops to this value. */
const NEXT_LAUNCHING = MAX_LAUNCHING / 2;
/** Maximum number of subscribed roles without tasks. Every revive reads all subscribed roles. */
const MAX_IDLE_ROLES = 32;

export function createWorkloadScheduler(options: WorkloadSchedulerOptions): WorkloadScheduler {
  return new WorkloadQueue(options);
}

class WorkloadQueue implements WorkloadScheduler, FrameworkCallbacks {
  readonly heldUpdates: WorkloadScheduler['heldUpdates'] = new Map();
  readonly #options: WorkloadSchedulerOptions;
  /** The workloads with pending tasks, as of their last `sync`. */
  readonly #queued = new Map<string, Workload>();
  readonly #byRole = new RoleQueues();
  /** Launched tasks whose Pod is not in the cache yet, by `taskKey`. */
  readonly #launching = new Map<string, LaunchingTask>();
  readonly #rejections = new Rejections();
  readonly #nodeNames: NodeNames;
  readonly #admission: AdmissionCheck;
  /**
   * The last task placed when the launch limit was reached. Less urgent tasks have not been tried
   * yet.
   */
  #untriedFrom: PendingTask | undefined;
  #inbox: Offer[] = [];
  #drainPlanned = false;
  #roles: readonly RolePath[] = [];
  /** Tolerations of all pending workloads, stored as JSON so that changes are easy to detect. */
  #tolerated = NO_TOLERATIONS;
  #wake: CancelTimer | undefined;
  /** Time at which the timer fires, or infinity if no timer is set. */
  #wakeAtMs = Number.POSITIVE_INFINITY;
  readonly #pace: OfferPace;
  readonly #spreadWaits: SpreadWaits;
  readonly #deviceWaits: DeviceWaits;
  readonly #positions: QueuePositions;

  constructor(options: WorkloadSchedulerOptions) {
    this.#options = options;
    this.#nodeNames = new NodeNames(options.clock);
    this.#admission = new AdmissionCheck(options);
    this.#spreadWaits = new SpreadWaits(options.clock, taskKey);
    this.#deviceWaits = new DeviceWaits(options.clock, taskKey);
    this.#positions = new QueuePositions({
      clock: options.clock,
      queued: this.#queued,
      nextTask: (key) => this.#queued.get(key)?.pending.find(this.#isReady())?.task,
      shares: () => gatherJobShares(options, this.#launching),
    });
    this.#pace = new OfferPace(options.clock, (roles) => {
      // A delayed request must not revive a role that was suppressed meanwhile.
      const waiting = roles.filter((role) => this.#byRole.has(role));
      if (waiting.length > 0) options.scheduling.revive(JOBS_FRAMEWORK, waiting);
    });
  }

  sync(key: string): void {
    const before = this.#queued.get(key)?.pending;
    const workload = this.#options.workloads.get(key);
    const demand = workload?.pending ?? [];
    const formerGroups = this.#byRole.groupsOf(key);
    // The Pod of a pending task may have been deleted.
    for (const { role } of formerGroups) this.#byRole.touch(role);
    if (demand === before || (before === undefined && demand.length === 0)) return;
    if (workload === undefined || demand.length === 0) this.#queued.delete(key);
    else this.#queued.set(key, workload);
    this.#byRole.set(key, demand);
    this.#options.starts.want(key, demand);
    this.#rejections.retain(key, demand);
    const smaller = new Set(smallerGroups(this.#byRole.groupsOf(key), formerGroups));
    const added = addedTo(demand, before ?? [], smaller);
    if (added.length > 0 || demand.length !== before?.length) this.#announce(added);
    this.#suppressIdle(formerGroups.map(({ role }) => role));
    this.#planWake(demand);
  }

  waiting(): readonly PendingTask[] {
    const from = this.#launching.size > NEXT_LAUNCHING ? this.#untriedFrom : undefined;
    const tasks = this.#ready().filter((task) => from === undefined || byUrgency(task, from) < 0);
    const kept = tasks.length === 0 ? undefined : this.#options.kept?.();
    // Do not preempt for a task that is blocked by capacity set aside for a rollback.
    return kept === undefined
      ? tasks
      : tasks.filter(({ group }) => !isKeptForRollback(kept, group));
  }

  pendingSinceMs(key: string): number | undefined {
    return this.#queued.get(key)?.pending[0]?.task.sinceMs;
  }

  queuedSince(key: string) {
    const { pending = [] } = this.#queued.get(key) ?? {};
    return new Map(pending.map(({ task }) => [task.instance, this.#options.starts.sinceOf(task)]));
  }

  positionOf(key: string): number | undefined {
    return this.#positions.of(key);
  }

  rejectionOf(key: string): JobFault | undefined {
    const workload = this.#queued.get(key);
    return this.#rejections.faultOf(key) ?? (workload && this.#admission.refusalOf(workload));
  }

  readonly admittedCount: WorkloadScheduler['admittedCount'] = (...asked) =>
    this.#admission.count(...asked);

  nudge(role: RolePath): void {
    if (!setOf(this.#roles).has(role)) return;
    // Held room is on few agents, so it need not wait for the pause between requests.
    this.#options.offerHolds?.(role);
    this.#pace.ask(role);
  }

  demands(): RoleDemands {
    const { world, holds } = this.#options;
    const choices = this.#pace.choicesAmong(world.nodes.size);
    const held = lazy(() => new Set(holds().map(holdKey)));
    const hasHold = ({ group: { jobKey }, instance }: PendingTask) =>
      held().has(holdKey({ jobKey, instance }));
    return this.#byRole.demands(
      (task) => this.#launching.has(taskKey(task)) || isLaunched(world, task),
      // A task with a hold is offered its held room, so it needs no spare agents to choose from.
      (tasks) => (choices !== undefined && tasks.every(hasHold) ? 0 : choices),
    );
  }

  onOffers(offers: readonly Offer[]): void {
    this.#inbox.push(...offers);
    if (this.#drainPlanned) return;
    this.#drainPlanned = true;
    // Answering inside the callback would change the offer book while the cycle iterates over it.
    void Promise.resolve().then(() => this.#answer());
  }

  onRescind(offer: OfferId): void {
    this.#inbox = this.#inbox.filter((queued) => queued.id !== offer);
  }

  /** Ends the launch of a task. From this point, the cache shows whether its Pod exists. */
  onLaunched(task: string): void {
    const group = this.#launching.get(task)?.task.group;
    if (group !== undefined) this.#started(task, group);
  }

  /**
   * Records that a task has started. If it had been refused before, the workload's other tasks are
   * retried immediately.
   */
  #started(task: string, { jobKey: key, role }: TaskGroup): void {
    const launched = this.#launching.get(task);
    if (launched?.sinceMs !== undefined)
      this.#options.starts.assign(launched.task, launched.sinceMs);
    this.#endLaunch(task);
    if (!this.#rejections.endWith(task)) return;
    this.nudge(role);
    this.#queued.get(key)?.requestReport();
  }

  #endLaunch(task: string): void {
    const launched = this.#launching.get(task);
    if (launched === undefined) return;
    this.#launching.delete(task);
    this.#byRole.touch(launched.task.group.role);
    if (this.#launching.size !== NEXT_LAUNCHING) return;
    for (const role of this.#byRole.roles()) this.nudge(role);
  }

  onLaunchFailed(task: string, failure: LaunchFailure): void {
    this.#endLaunch(task);
    const [key = '', podName] = task.split('#');
    const demand = this.#queued.get(key)?.pending.find((entry) => entry.task.podName === podName);
    if (demand === undefined) return;
    if (failure.isForNode === true) this.#nodeNames.noteRefusal(namespaceOf(key));
    const { reason } = this.#rejections.add(demand, failure, this.#options.clock.nowMs());
    this.#options.log.warn('task Pod refused', {
      job: key,
      pod: demand.task.podName,
      reason,
      message: failure.message,
    });
    this.#queued.get(key)?.requestReport();
    this.#planWake([demand]);
  }

  #answer(): void {
    this.#drainPlanned = false;
    const offers = this.#inbox;
    this.#inbox = [];
    if (offers.length === 0) return;
    this.#pace.answered(offers.length);
    const { placements, shared, unusable = [], passedOver, revived = [] } = this.#place(offers);
    for (const hold of unusable) this.#options.onUnusable?.(hold);
    const placed = Map.groupBy(placements, (placement) => placement.offer);
    const roles = [...new Set(offers.map(({ role }) => role))];
    const usualMsOf = refuseMsFor(this.#byRole.groupsIn(roles));
    const refuseMsOf = (offer: Offer): number =>
      shared?.has(offer.id) ? 0 : (passedOver?.get(offer.id) ?? usualMsOf(offer));
    const unused = offers.filter(
      (offer) => !this.#accept(offer, placed.get(offer.id) ?? [], refuseMsOf(offer)),
    );
    for (const [refuseMs, declined] of Map.groupBy(unused, refuseMsOf)) {
      const ids = declined.map((offer) => offer.id);
      this.#options.scheduling.decline(JOBS_FRAMEWORK, ids, refuseMs);
    }
    for (const role of revived) this.#pace.ask(role);
    this.#suppressIdle(roles);
  }

  /** Evaluates the cluster only if tasks are pending and more may be launched. */
  #place(offers: readonly Offer[]): TimedAnswer {
    const most = MAX_LAUNCHING - this.#launching.size;
    const holds = this.#options.holds();
    const pending = most > 0 ? this.#readyFor(offers, holds) : [];
    if (pending.length === 0) return { placements: [] };
    const input: Parameters<typeof decideAnswer>[0] = {
      offers,
      pending,
      most,
      holds,
      shares: this.#options.shareTree(),
      jobShares: gatherJobShares(this.#options, this.#launching),
      agents: this.#options.agents,
      isOffering: this.#options.isOffering(),
      mayWait: this.#spreadWaits.mayWait,
      ...gatherJobAgents(this.#options.world, this.#launching, this.#options.clock.nowMs()),
      tiers: this.#options.scheduling.tierMeter(),
      kept: this.#options.kept?.(),
      guarantees: this.#options.guarantees?.(),
      podSlots: this.#options.scheduling.podSlots(),
      cluster: this.#options.scheduling.cluster(),
    };
    const answer = decideAnswer(input);
    const { placements } = answer;
    this.#untriedFrom = placements.length === most ? placements.at(-1)?.task : undefined;
    const passedOver = this.#spreadWaits.record(answer.waiting ?? [], pending);
    return this.#deviceWaits.revise(input, { ...answer, passedOver });
  }

  /**
   * Accepts an offer for the placed tasks. Returns false if no task uses the offer; the caller must
   * then decline it.
   */
  #accept(offer: Offer, placements: readonly Placement[], refuseMs: number): boolean {
    const launches = placements.flatMap((placement) => this.#launchRequest(placement));
    if (launches.length === 0) return false;
    const outcome = this.#options.scheduling.perform(
      JOBS_FRAMEWORK,
      [offer.id],
      launches.map((launch) => ({ kind: 'launch', launch })),
      refuseMs,
    );
    if (outcome.kind === 'invalidOffers') return true;
    const tasks = new Map(placements.map(({ task }) => [taskKey(task), task]));
    for (const verdict of outcome.verdicts) {
      if (verdict.kind !== 'launching') continue;
      const task = tasks.get(verdict.task);
      if (task === undefined) continue;
      const sinceMs = this.#options.starts.sinceOf(task);
      this.#launching.set(verdict.task, { task, agent: offer.agent, sinceMs });
      this.#byRole.touch(offer.role);
    }
    return true;
  }

  #launchRequest({ task }: Placement): readonly LaunchRequest[] {
    const workload = this.#queued.get(task.group.jobKey);
    const demand = workload?.pending.find((entry) => entry.task.podName === task.podName);
    if (workload === undefined || demand === undefined) return [];
    const { resources, revocable, constraints } = task.group;
    const pod = this.#nodeNames.fit(workload.buildPod(demand));
    const added = subtract(resources, taskViewOf(pod).resources);
    // kube-scheduler knows which nodes the claims allow, but not the workload's constraints.
    const isOnlyHere = constraints.some(isWritten);
    const more = isEmpty(added) ? {} : { added };
    return [{ task: taskId(taskKey(task)), resources, revocable, pod, isOnlyHere, ...more }];
  }

  #demand(): readonly Demand[] {
    return [...this.#queued.values()].flatMap((workload) => workload.pending);
  }

  #ready(): readonly PendingTask[] {
    const ready = this.#demand().filter(this.#isReady());
    return ready.map(({ task }) => task);
  }

  /**
   * Like `#ready`, but a workload that can use none of the offers is represented by one task. Such
   * workloads are most of a long backlog, and withholding an offer would not help them.
   */
  #readyFor(offers: readonly Offer[], holds: readonly Hold[]): readonly PendingTask[] {
    const [isReady, mayUse] = [this.#isReady(), mayUseOffers(offers)];
    const waiting = [...this.#spreadWaits.tasks(), ...this.#deviceWaits.tasks()];
    const tracked = new Set([...holds.map(({ jobKey }) => jobKey), ...waiting.map(workloadOf)]);
    const tasks: PendingTask[] = [];
    for (const [key, { pending }] of this.#queued) {
      const isWhole = tracked.has(key) || this.#byRole.groupsOf(key).some(mayUse);
      for (const demand of pending) {
        if (!isReady(demand)) continue;
        tasks.push(demand.task);
        if (!isWhole) break;
      }
    }
    return tasks;
  }

  /** Returns a test for tasks that may start now and are not placed yet. */
  #isReady(): (demand: Demand) => boolean {
    const nowMs = this.#options.clock.nowMs();
    return (demand) => {
      const key = taskKey(demand.task);
      const exists = isLaunched(this.#options.world, demand.task);
      if (exists) this.#started(key, demand.task.group);
      return !exists && !this.#launching.has(key) && this.#rejections.dueMs(demand) <= nowMs;
    };
  }

  /** Updates roles and tolerations, and requests offers for the roles of added tasks. */
  #announce(added: readonly Demand[]): void {
    const wanted = this.#byRole.roles();
    const subscribed = setOf(this.#roles);
    if (wanted.some((role) => !subscribed.has(role))) {
      const idle = this.#roles.filter((role) => !this.#byRole.has(role)).slice(0, MAX_IDLE_ROLES);
      this.#roles = [...idle, ...wanted].toSorted();
      const registration = {
        id: JOBS_FRAMEWORK,
        roles: this.#roles,
        suppressedRoles: idle,
        capabilities: { revocable: true, gpu: true },
      };
      if (this.#roles.length === wanted.length) {
        this.#options.scheduling.register(registration, this);
        this.#tolerated = NO_TOLERATIONS;
      } else this.#options.scheduling.update(registration);
    }
    this.#tolerate();
    for (const role of new Set(added.map((demand) => demand.task.group.role))) this.nudge(role);
  }

  /**
   * Requests offers of tainted agents in each role that has a pending workload that tolerates their
   * taints. Each offer is still checked against each workload's own tolerations.
   */
  #tolerate(): void {
    const tolerations = this.#byRole.tolerations();
    const tolerated = JSON.stringify([...tolerations.keys()].toSorted());
    if (tolerated === this.#tolerated) return;
    this.#tolerated = tolerated;
    this.#options.scheduling.tolerate(JOBS_FRAMEWORK, [...tolerations.values()]);
  }

  #suppressIdle(roles: readonly RolePath[]): void {
    const idle = roles.filter((role) => !this.#byRole.has(role) && setOf(this.#roles).has(role));
    if (idle.length > 0) this.#options.scheduling.suppress(JOBS_FRAMEWORK, idle);
  }

  /**
   * Sets the timer for throttled and refused tasks. `changed` lists the tasks that may be due
   * before the current timer fires.
   */
  #planWake(changed: readonly Demand[]): void {
    const nowMs = this.#options.clock.nowMs();
    let nextMs = this.#wakeAtMs;
    for (const demand of changed) {
      const dueMs = this.#rejections.dueMs(demand);
      if (dueMs > nowMs) nextMs = Math.min(nextMs, dueMs);
    }
    if (nextMs === this.#wakeAtMs) return;
    this.#wake?.();
    this.#wakeAtMs = nextMs;
    this.#wake = this.#options.clock.setTimer(nextMs - nowMs, () => {
      this.#wakeAtMs = Number.POSITIVE_INFINITY;
      for (const role of this.#byRole.roles()) this.nudge(role);
      this.#planWake(this.#demand());
    });
  }
}

const setOf = memoize((roles: readonly RolePath[]) => new Set(roles));
const NO_TOLERATIONS = JSON.stringify([]);

interface LaunchingTask {
  readonly task: PendingTask;
  readonly agent: AgentId;
  /** Time from which the task could have started. */
  readonly sinceMs: number | undefined;
}

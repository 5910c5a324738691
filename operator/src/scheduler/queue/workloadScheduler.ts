/**
 * Starts the pending tasks of jobs and guests. To the allocator, this scheduler is one more framework.
 * It takes turns with the others, but gets no offers: it answers at once. A task takes these steps:
 *
 * 1. The workload's controller calls `sync`, and `PendingQueue` stores the pending tasks.
 * 2. The allocator gives the task's role a turn. `placeTasks` chooses the task, `Matcher` chooses
 *    the agent, and the allocator charges the role.
 * 3. If no agent takes the task, that is a *miss*. Its line then sleeps until the cause of the miss
 *    may have ended (`Lines`).
 * 4. The launch ends when the Pod is in the cache. If the API server refuses the Pod, the task
 *    stays in the queue and is retried after a back-off.
 *
 * Example: a job in role `web` has three pending tasks of 1 CPU. Agent A has 2 CPUs free, and agent
 * B has 0.5. In two turns the scheduler places two tasks on A. The third task stays in `waiting()`.
 * Preemption reads that list to make room, and the placeholder controller reads it to ask node
 * autoscalers for nodes.
 */

import type { RolePath } from '../../../../common/model/ids.ts';
import type { JobFault, PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import { lazy, memoize } from '../../../../common/model/memo.ts';
import { withoutPoolWait } from '../../../../common/model/pools.ts';
import { isEmpty, subtract } from '../../../../common/model/resources.ts';
import { isWithin, pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import { tolerates } from '../../../../common/model/taints.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import type { PlannedOffer } from '../../allocator/types.ts';
import type { Hold } from '../../capacity/hold.ts';
import type { AllocationLoop } from '../../offers/allocationLoop.ts';
import type { LedgerNews, OwnScheduler, Round } from '../../offers/ownScheduler.ts';
import type { UnplacedSuccessor } from '../../placement/decideReplaceable.ts';
import { checksReading, failedCheck } from '../../placement/fitChecks.ts';
import { pinPlaced } from '../../placement/gather/pinToPools.ts';
import type { GuaranteeInput } from '../../placement/guaranteeGuard.ts';
import { nextTurnOf } from '../../placement/jobOrder.ts';
import { isKeptForRollback } from '../../placement/limitVetoes.ts';
import type { Placement } from '../../placement/matcher.ts';
import { type QuotaUse } from '../../placement/quotaChecks.ts';
import { needOf } from '../../placement/sampleHosts.ts';
import { Simulation } from '../../placement/simulation.ts';
import type { UserShares } from '../../placement/userShares.ts';
import { Channel } from '../../runtime/controller.ts';
import type { LaunchFailure } from '../../tasks/launchFailure.ts';
import { namespaceOf, taskKey } from '../taskKey.ts';
import type { Demand, Workload } from '../workload.ts';
import { AdmissionCheck, type AdmissionOptions } from './admittedCount.ts';
import { type Backlogs, tasksBehind } from './backlogs.ts';
import { BlockedWorkloads } from './blockedWorkloads.ts';
import { ComingReclaims } from './comingReclaims.ts';
import { gatherJobAgents, gatherOutgoing } from './gatherJobAgents.ts';
import { gatherJobShares, type JobShareSources } from './gatherJobShares.ts';
import { gatherBacklogKey } from './groupNeeds.ts';
import { LastStarts } from './lastStarts.ts';
import { isLaunched, Launches, type LaunchOptions } from './launches.ts';
import { type Line, wakeOnRuleChanges } from './lines.ts';
import { NextInLine } from './nextInLine.ts';
import { PendingQueue } from './pendingQueue.ts';
import { placeTasks } from './placeTasks.ts';
import { PoolWaits } from './poolWaits.ts';
import { exposedFrameworks, Precedence, type PrecedenceSources } from './precedence.ts';
import { ServedFirst } from './servedFirst.ts';
import { StuckTemplates } from './stuckTemplates.ts';
import { UserUse } from './userUse.ts';

/** How long a task may pass over free room because a better agent for it is offered to a framework. */
const OFFER_WAIT_MS = 2_000;
const PLACEMENT_CHECKS = checksReading('agent', 'otherPods');

export interface WorkloadSchedulerOptions extends AdmissionOptions, JobShareSources, LaunchOptions {
  readonly loop: Pick<AllocationLoop, 'serve' | 'trigger' | 'state'>;
  readonly log: Logger;
  /** Called when a task has all its held room but cannot run on that agent. */
  readonly onUnusable?: ((hold: Hold) => void) | undefined;
  /** Called with the key of each workload that may have changed. */
  readonly onSync?: ((key: string) => void) | undefined;
  /**
   * Returns the use of quotas, including the *rollback quota* that a job keeps during an update so
   * that it can roll back. Returns undefined if no job keeps any.
   */
  readonly kept?: () => QuotaUse | undefined;
  readonly precedence?: PrecedenceSources;
  readonly guarantees?: () => GuaranteeInput | undefined;
}

/** Controllers use the methods up to `nudge`, and the allocator the rest. Every `key` is a `Workload.key`. */
export class WorkloadScheduler implements OwnScheduler {
  /** The successors that have no room, keyed by the `namespace/name` of the updating job. */
  readonly heldUpdates = new Map<string, readonly UnplacedSuccessor[]>();
  /** The keys of the workloads that have `successors`. */
  readonly preemptingUpdates = new Set<string>();
  /** Knows the pools that `fallbackSeconds` closes. The groups in `waiting()` exclude them. */
  readonly poolWaits: PoolWaits;
  readonly backlogs: Backlogs;
  readonly blocked: BlockedWorkloads;
  readonly nextInLine: NextInLine;
  readonly userUse: UserUse;
  readonly comingReclaims = new ComingReclaims(() => this.#options.loop.trigger());
  readonly lastStarts = new LastStarts();
  readonly #stuck: StuckTemplates;
  /** Sends each group once, when its tasks or successors first find no place. */
  readonly misses = new Channel<TaskGroup>();
  readonly #sentAsMissed = new WeakSet<Line>();
  readonly #options: WorkloadSchedulerOptions;
  readonly #queue: PendingQueue;
  readonly #launches: Launches;
  readonly #admission: AdmissionCheck;
  readonly #rollingOut = new Set<string>();

  constructor(options: WorkloadSchedulerOptions) {
    this.#options = options;
    this.poolWaits = new PoolWaits({
      ...options,
      consumption: () => options.loop.state.lastTotals().consumption,
      mayUseReservations: (role) => mayUseReservations(options, role),
      onDue: () => options.loop.trigger(),
    });
    this.#queue = new PendingQueue({
      poolWaits: this.poolWaits,
      clock: options.clock,
      isPlaced: (task) => this.#checkPlaced(task),
      jobShares: () => this.jobShares(),
      backlogKeyOf: (demands) => {
        const key = gatherBacklogKey(options, demands, this.userUse);
        if (key === undefined) return undefined;
        const { jobKey } = (demands[0] as Demand).task.group;
        return this.rejectionOf(jobKey) ? undefined : key;
      },
      onDue: () => options.loop.trigger(),
    });
    this.backlogs = this.#queue.backlogs;
    this.blocked = new BlockedWorkloads(options);
    this.#launches = new Launches(options);
    this.userUse = new UserUse({
      ...options,
      onRoleChange: (role) => this.#queue.requeueRole(role),
    });
    this.nextInLine = new NextInLine({
      ...options,
      lackedBy: (group) => gatherJobShares(options, this.#launches.inFlight).lackedBy?.(group) ?? 0,
      isRunning: (uid) => this.#jobAgents().hasStayingTask(uid),
      onChangeoverEnd: () => options.loop.trigger(),
    });
    this.#stuck = new StuckTemplates(options.world);
    this.#admission = new AdmissionCheck(options);
    wakeOnRuleChanges(options.world, this.#queue.lines);
    options.loop.serve(this);
  }

  /** Queues the current pending tasks of a workload, or removes them if it no longer exists. */
  sync(key: string): void {
    const { workloads, starts, loop } = this.#options;
    const workload = workloads.get(key);
    this.#options.onSync?.(key);
    this.#noteUpdate(key, workload);
    const hasUserChanged = this.userUse.sync(key);
    const haveTasksChanged = this.#queue.set(key, workload);
    if (haveTasksChanged) starts.want(key, workload?.pending ?? []);
    else if (hasUserChanged) this.#queue.requeue(key);
    const hasAwakeLine = this.#queue.lines
      .of(key)
      .some((line) => this.#queue.lines.awake.has(line));
    const didOthersWaitForIt = this.blocked.set(key, workload);
    if (didOthersWaitForIt || hasAwakeLine) loop.trigger();
  }

  /**
   * Returns the tasks that may start now but have no agent yet. The list is not sorted.
   * Input: `others` are tasks that the scheduler does not place. They are listed by the same rules.
   */
  waiting(others: readonly PendingTask[] = []): readonly PendingTask[] {
    const front = this.front(others);
    return front.concat(this.backlogs.among(front).flatMap((backlog) => tasksBehind(backlog)));
  }

  /** Brings the fronts and the positions of the backlogs up to date. Each pass calls it. */
  reviewBacklogs(): void {
    this.backlogs.review();
    for (const key of this.#queue.positions.outdated()) this.#queue.get(key)?.requestReport();
  }

  /** Like `waiting`, but leaves out the tasks behind the front of each backlog. */
  front(others: readonly PendingTask[] = []): readonly PendingTask[] {
    // A task that was not tried because too many launches are in flight may fit in free room, so it
    // must not preempt anything.
    const tasks = this.#queue
      .ready(({ group, hasMissed }) => hasMissed || !this.#launches.isCutOff(group))
      .concat(others);
    const kept = tasks.length === 0 ? undefined : this.#options.kept?.();
    // Leave out a task if only the rollback quota of other jobs blocks it. Preemption cannot free
    // rollback quota.
    return kept === undefined
      ? tasks
      : tasks.filter(({ group }) => !isKeptForRollback(kept, group));
  }

  /** True if the group's tasks wait for a turn, and none of them has failed to find a place. */
  isUntried(group: TaskGroup): boolean {
    const { lines } = this.#queue;
    return lines
      .of(group.jobKey)
      .some((line) => line.group === group && !line.hasMissed && lines.awake.has(line));
  }

  /** Returns since when the workload has had pending instances, as of its last `sync`. */
  pendingSinceMs(key: string): number | undefined {
    return this.#queue.get(key)?.pending[0]?.task.sinceMs;
  }

  /** Maps the number of each pending instance to the earliest time at which it could have started. */
  queuedSince(key: string): ReadonlyMap<number, number | undefined> {
    const { pending = [] } = this.#queue.get(key) ?? {};
    return new Map(pending.map(({ task }) => [task.instance, this.#options.starts.sinceOf(task)]));
  }

  /** Returns the workload's position in its role's queue, from 1; undefined if no task may start now. */
  positionOf(key: string): number | undefined {
    return this.#queue.positions.of(key);
  }

  /** Returns why the API server refuses the workload's Pods, or undefined if it does not. */
  rejectionOf(key: string): JobFault | undefined {
    const workload = this.#options.workloads.get(key);
    return this.#queue.rejections.faultOf(key) ?? (workload && this.#admission.refusalOf(workload));
  }

  /**
   * Returns how many of `tasks` the API server would admit now, judged by a dry run and the
   * ResourceQuotas. Call this method before stopping other tasks to make room for `tasks`.
   * Input: `tasks` share one template. `alreadyPlanned` is the number of the workload's other tasks
   * that have a hold but no Pod yet.
   * If the API server refuses, its answer is cached for up to 10 s, and `rejectionOf` reports it.
   * The count is 0 while its answer is late.
   */
  admittedCount: AdmissionCheck['count'] = (...args) => this.#admission.count(...args);

  /** Requests a cycle for the role's tasks. Call it when one of their holds has changed. */
  nudge(role: RolePath): void {
    if (this.roles().has(role)) this.#options.loop.trigger();
  }

  roles(): ReadonlySet<RolePath> {
    return this.#queue.lines.roles();
  }

  /**
   * Returns the groups of the tasks and successors within `role` that could run on an agent if it
   * were open and had room and quota for them. On the agent of its old task, a successor needs only
   * the difference.
   */
  readonly waitingFor: OwnScheduler['waitingFor'] = (agent, role) => {
    const { state } = this.#options.loop;
    const successors = [...this.heldUpdates.values()].flat();
    const simulation = lazy(
      () => new Simulation({ ...this.#jobAgents(), cluster: state.cluster(), hosts: [] }),
    );
    const mayRun = (group: TaskGroup, checks = PLACEMENT_CHECKS): boolean =>
      isWithin(group.role, role) &&
      tolerates(needOf(group).tolerations, agent.taints ?? []) &&
      !failedCheck({ ...group, agent }, simulation().contextOf(group), checks);
    return [
      ...new Set(this.#queue.ready(({ group }) => mayRun(group)).map(({ group }) => group)),
      ...successors.flatMap(({ group, replaced, replacedOn }) => {
        if (replacedOn !== agent.id) return mayRun(group) ? group : [];
        const resources = subtract(group.resources, replaced);
        return mayRun(group, checksReading('agent')) ? { ...group, resources } : [];
      }),
    ];
  };

  /** Wakes the lines that the ledger's changes may help. A workload with a hold leaves its backlog. */
  wake(news: LedgerNews): void {
    for (const key of this.poolWaits.review(news.holds)) this.#queue.requeue(key);
    for (const holds of news.holds.values())
      for (const { jobKey } of holds) this.backlogs.leave(jobKey);
    this.nextInLine.noteHolds(() => [...news.holds.values()].flat());
    this.#queue.lines.wakeOn(news, this.#options.clock.monotonicMs());
  }

  hasWork(cycle: number): boolean {
    return this.#linesToTry(cycle).some(({ group }) => !this.nextInLine.delays(group));
  }

  /** True if one framework may have to get its offers before another. */
  ordersOffers(): boolean {
    const { precedence } = this.#options;
    return precedence !== undefined && exposedFrameworks(precedence).length > 0;
  }

  /** True if the offer must be withheld, because a task that will soon reclaim needs its room. */
  keepsFrom(offer: PlannedOffer): boolean {
    if (this.comingReclaims.on(offer.agent).length === 0 || !isEmpty(offer.fromHold)) return false;
    const precedence = this.#precedence();
    const next = precedence?.nextOf(offer);
    return next !== undefined && precedence?.keepsFrom(next, offer.agent, offer.resources) === true;
  }

  /** Places and launches the tasks of one round of turns. Returns false if tasks are left to try. */
  place(round: Round): boolean {
    const { world, clock, loop, guarantees, starts, onUnusable } = this.#options;
    const jobShares = this.jobShares();
    const precedence = this.#precedence(round.rooms);
    const { capacity } = this.#launches;
    const { lines } = this.#queue;
    const toTry = this.#linesToTry(round.cycle);
    const { placed, unusable, isComplete } = placeTasks({
      ...round,
      ...this.#jobAgents(),
      lines,
      backlogs: this.backlogs,
      outgoingOf: memoize((group: TaskGroup) => gatherOutgoing(world, loop.state, group)),
      toTry,
      isReady: this.#queue.isReady(),
      capacity,
      nextInLine: this.nextInLine,
      blocked: this.blocked,
      jobShares,
      precedence,
      // A service that lacks an essential task may use the room, because a fair share cannot reclaim
      // that task.
      isKeptFrom: (group, { agent, resources }) =>
        precedence?.keepsFrom(group, agent.id, resources) === true &&
        (jobShares.lackedBy?.(group) ?? 0) <= 0,
      servedFirst: lazy(this.servedFirst),
      podSlots: loop.state.podSlots(),
      cluster: loop.state.cluster(),
      guarantees,
      mayUseReservations: (role) => mayUseReservations(this.#options, role),
      awaitedOffers: (task) =>
        clock.nowMs() - (starts.sinceOf(task) ?? 0) < OFFER_WAIT_MS ? loop.state.offers() : [],
    });
    for (const { task } of placed.keys())
      this.lastStarts.note(nextTurnOf(task, jobShares), clock.nowMs());
    for (const [demand, placement] of placed) this.#launch(round, demand, placement);
    for (const hold of unusable) onUnusable?.(hold);
    for (const line of toTry.filter((each) => each.hasMissed && !this.#sentAsMissed.has(each))) {
      this.#sentAsMissed.add(line);
      this.misses.send(line.group);
    }
    return isComplete;
  }

  /** Returns the present shares of the users of fair roles. Use the result for one decision. */
  readonly userShares = (): UserShares =>
    this.userUse.shares(() => this.#options.shareTree().total, this.#launches.inFlight.values());

  /** Says which evicted or rolling services get free room before the other preemptible tasks. */
  readonly servedFirst = (): ServedFirst => {
    const { world, workloads, clock, loop } = this.#options;
    const { inFlight } = this.#launches;
    const launching = lazy(() =>
      [...inFlight.values()].flatMap(({ task }) => (isLaunched(world, task) ? [] : task.group)),
    );
    return new ServedFirst({
      ...gatherJobShares(this.#options, inFlight),
      world,
      workloads,
      launching,
      rollingOut: this.#rollingOut,
      stuck: this.#stuck,
      roles: loop.state.roles(),
      nowMs: clock.nowMs(),
    });
  };

  #noteUpdate(key: string, workload: Workload | undefined): void {
    const successor = workload?.successors?.[0];
    if (successor && !this.preemptingUpdates.has(key)) this.misses.send(successor.task.group);
    if (successor) this.preemptingUpdates.add(key);
    else this.preemptingUpdates.delete(key);
    if (workload?.rolloutSize?.()) this.#rollingOut.add(key);
    else this.#rollingOut.delete(key);
  }

  #precedence(rooms?: Round['rooms']) {
    const { precedence } = this.#options;
    return precedence && new Precedence(precedence, this.comingReclaims, rooms);
  }

  #jobAgents() {
    const { world, clock } = this.#options;
    return gatherJobAgents(world, this.#launches.inFlight, clock.nowMs());
  }

  jobShares() {
    return { ...gatherJobShares(this.#options, this.#launches.inFlight), users: this.userShares() };
  }

  #linesToTry(cycle: number): readonly Line[] {
    return this.#launches.admit(this.#queue.lines.toTry(cycle, this.#queue.isReady()));
  }

  #launch(round: Round, demand: Demand, placement: Placement): void {
    const { task } = demand;
    const { world, loop } = this.#options;
    // A wait for a pool (`PoolWaits`) is temporary, so its constraint must not get into the Pod.
    const group = withoutPoolWait(task.group);
    const withoutWait = group === task.group ? demand : { ...demand, task: { ...task, group } };
    const built = (this.#queue.get(task.group.jobKey) as Workload).buildPod(withoutWait);
    const pod = pinPlaced({ world, allocation: loop.state }, built, placement);
    round.launch(this.#launches.begin(task, placement.agent, pod), placement, (result) => {
      if (result.kind === 'created') this.#noteStarted(task);
      if (result.kind === 'failed') this.#noteFailure(task, result.failure);
      // The launch has failed, or its Pod is gone already. So the task is tried again, and so are the
      // tasks that its Pod may have kept waiting.
      const { lines } = this.#queue;
      if (!isLaunched(this.#options.world, task))
        lines.wake([...lines.of(task.group.jobKey), ...lines.blockedByPods]);
    });
  }

  #noteFailure(task: PendingTask, failure: LaunchFailure): void {
    this.#launches.end(taskKey(task));
    const key = task.group.jobKey;
    const workload = this.#queue.get(key);
    const demand = workload?.pending.find((entry) => entry.task.podName === task.podName);
    if (workload === undefined || demand === undefined) return;
    if (failure.isForNode === true) this.#launches.noteNodeNameRefusal(namespaceOf(key));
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
   * method also marks the launch as finished, because the launcher may report it only later.
   */
  #checkPlaced(task: PendingTask): boolean {
    const hasPod = isLaunched(this.#options.world, task);
    if (hasPod) this.#noteStarted(task);
    return hasPod || this.#launches.inFlight.has(taskKey(task));
  }

  /** Records that a task has its Pod. If that Pod was refused before, the other tasks are retried at once. */
  #noteStarted(task: PendingTask): void {
    const { jobKey, role } = task.group;
    const id = taskKey(task);
    this.#launches.succeed(id);
    const wasRefused = this.#queue.rejections.endWith(id);
    if (!wasRefused) return;
    this.#queue.lines.wake(this.#queue.lines.of(jobKey));
    this.nudge(role);
    this.#queue.get(jobKey)?.requestReport();
  }
}

const mayUseReservations = ({ loop }: WorkloadSchedulerOptions, role: string): boolean =>
  pathAndAncestors(role).some((path) => loop.state.lastTotals().reserved.has(path));

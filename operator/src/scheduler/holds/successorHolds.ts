import { isPausedFor } from '../../../../common/model/devicePause.ts';
import {
  fits,
  isEmpty,
  max,
  min,
  NO_RESOURCES,
  type Resources,
  sumOf,
} from '../../../../common/model/resources.ts';
import { MAX_STORED_SUCCESSORS } from '../../../../common/schema/crd/podSet.ts';
import { type Hold, holdKey, isWhole, PURPOSES } from '../../capacity/hold.ts';
import { slotsLeft } from '../../capacity/podSlots.ts';
import type { PromisedStart } from '../../capacity/quotaLedger.ts';
import { roomFor } from '../../capacity/roomFor.ts';
import { allocationsOn } from '../../capacity/snapshot.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { allowsNode } from '../../placement/gather/possibleNodes.ts';
import { cacheKey } from '../../runtime/objectIndex.ts';
import type { World } from '../../runtime/world.ts';
import { hasNode } from '../../tasks/agentOfPod.ts';
import { isLostWithNode } from '../../tasks/endCause.ts';
import { ownerKindOf } from '../../tasks/ownerKinds.ts';
import type { Successor } from '../../tasks/successor.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { isStuckTerminating } from '../../tasks/terminating.ts';
import { movedPodsOf, openVictimsOf } from '../records/preemptionRecords.ts';
import type { Demand, Workload, Workloads } from '../workload.ts';
import { agentTakingSuccessors } from './agentTakingSuccessors.ts';
import type { HoldBook, HoldRequest, HoldSource } from './holdBook.ts';
import { noteIdleGang } from './noteIdleGang.ts';
import {
  isOverCommitted,
  MAX_VACANT_MS,
  type OldGuest,
  type Replacement,
  type ReplacementOptions,
  Replacements,
} from './replacements.ts';
import {
  isProtected,
  revisionOf,
  type StoredSuccessor,
  storedSuccessorOf,
} from './storedReplacements.ts';
import { evictedPodOf, SuccessorPromises } from './successorPromises.ts';
import { isOfReplica, isOfService, isSpent, promiseOf, quotaFrom } from './successorQuota.ts';
import {
  demandsByInstance,
  factsOf,
  liveOldTask,
  MAX_PREEMPTING_VACANT_MS,
  MAX_ROLLOUT_MS,
  MAX_STOPPING_MS,
  noteDependencies,
  servesNobody,
} from './successorRows.ts';
import { type Vacancy, vacanciesAmong } from './vacancy.ts';

const holdsNothing = ({ resources, revocable = NO_RESOURCES }: HoldRequest): boolean =>
  isEmpty(resources) && isEmpty(revocable);

type Caches = 'pods' | 'podSets' | 'nodes' | 'agents' | 'quotas' | 'budgets';

interface Options extends ReplacementOptions {
  readonly world: Pick<World, Caches | 'failuresOf'>;
  readonly workloads: Pick<Workloads, 'get' | 'preempting'>;
  readonly allocation: () => Pick<
    AllocationState,
    'lastFigures' | 'agent' | 'launches' | 'unspent'
  >;
}

/**
 * When a service's task leaves, this class holds its room and quota for its successor, unless Mezzo
 * took them for other work.
 *
 * The holds survive a change of leader. For a job, they are read from the annotations of the old
 * Pod, and the job keeps that Pod until the successor exists. Mezzo cannot keep the Pod of a guest,
 * so the guest's PodSet stores the hold in its status.
 */
export class SuccessorHolds implements HoldSource {
  readonly #options: Options;
  readonly #replacements: Replacements;
  readonly #promises: SuccessorPromises;
  /**
   * The workloads whose replacements each update of the holds visits. The others hold no room, and
   * rest until an event concerns them: a lost zone leaves thousands of those.
   */
  readonly #awake = new Set<string>();
  #version = 0;

  constructor(options: Options) {
    this.#options = options;
    this.#replacements = new Replacements(options, (jobKey) => {
      this.#promises.outdate(jobKey);
      this.#wake(jobKey);
    });
    this.#promises = new SuccessorPromises(options, this.#replacements.byInstance);
    this.#replacements.watch();
  }

  inherit(): void {
    this.#replacements.inherit();
    for (const { jobKey } of this.#replacements.byInstance.values()) this.#wake(jobKey);
  }

  /** Call this when a workload may have changed. */
  noteWorkload(jobKey: string): void {
    if (this.#replacements.byInstance.hasJob(jobKey) && !this.#awake.has(jobKey))
      this.#wake(jobKey);
  }

  #wake(jobKey: string): void {
    if (this.#replacements.byInstance.hasJob(jobKey)) this.#awake.add(jobKey);
    else this.#awake.delete(jobKey);
    this.#version += 1;
  }

  addTo(book: HoldBook): void {
    const { workloads, clock } = this.#options;
    const [{ table }, { byInstance }] = [book, this.#replacements];
    table.poll(() => [this.#version]);
    const byJob = table.isNew
      ? Map.groupBy(byInstance.values(), ({ jobKey }) => jobKey)
      : byInstance.ofJobs(this.#awake);
    if (byJob.size === 0) return;
    const preempting = table.poll(() => workloads.preempting());
    const [victims, moved] = [openVictimsOf(preempting), movedPodsOf(preempting)];
    for (const [jobKey, replacements] of byJob) {
      const workload = workloads.get(jobKey);
      let mayRest = !table.isNew;
      for (const replacement of replacements) {
        const { old, hasLapsed, isForRollout, isUnusable, hasLeftRoom } = replacement;
        const { uid } = old.pod.metadata;
        const isVictim = victims.has(uid) || (replacement.isEvicted === true && moved.has(uid));
        const flags = [isVictim, hasLapsed, isForRollout, isUnusable, hasLeftRoom];
        const request = table.row(replacement, [flags, factsOf(workload, old)], (on) => {
          const startMs = { monotonic: clock.monotonicMs(), wall: clock.nowMs() };
          const next = this.#advance(replacement, workload, isVictim);
          this.#promises.outdate(jobKey);
          noteDependencies(replacement, liveOldTask(this.#options.world, replacement), on, startMs);
          if (replacement.isEvicted && workload?.gang) on.topics.push(jobKey);
          // A lapse that has just begun changes the next decision.
          if (hasLapsed !== replacement.hasLapsed) on.untilMs = -Infinity;
          return next;
        });
        if (request === 'over') this.release({ jobKey, instance: old.instance });
        else book.add(request);
        mayRest &&= request === undefined && replacement.endedMs !== undefined && !isVictim;
      }
      if (mayRest) {
        this.#awake.delete(jobKey);
        for (const each of replacements) table.rest(each, () => this.noteWorkload(jobKey));
      } else table.poll(() => [workloads.get(jobKey)]);
    }
  }

  /** Records the progress of a replacement in it, and returns the hold that it needs now. */
  #advance(
    replacement: Replacement,
    workload: Workload | undefined,
    isVictim: boolean,
  ): HoldRequest | undefined | 'over' {
    const { jobKey, old, successor } = replacement;
    const { instance } = old;
    const pending = workload && demandsByInstance(workload.pending).get(instance);
    const live = liveOldTask(this.#options.world, replacement);
    if (live === undefined) replacement.endedMs ??= this.#options.clock.monotonicMs();
    replacement.dueMs = pending?.notBeforeMs ?? replacement.dueMs;
    this.#noteClaim(replacement, pending);
    this.#noteClosedNode(replacement, pending);
    const [{ world }, { byInstance }] = [this.#options, this.#replacements];
    if (noteIdleGang(world, byInstance, replacement, workload)) this.#wake(jobKey);
    // If the old task is also the victim of a preemption, the preemptor gets its room and quota.
    // A task that is lost with its node counts in no quota, so any other task may get that quota.
    replacement.hasLapsed ||= isVictim || (live !== undefined && isLostWithNode(live.pod));
    if (
      this.#isForfeited(replacement, workload, isVictim) ||
      this.#isOver(replacement, workload, pending)
    )
      return 'over';
    // Prefer the size of the pending task. The job's template may have changed again since the
    // update stopped the old task.
    const { resources, revocable } = pending?.task.group ?? successor;
    const { role, tier, priority = 0 } = workload ?? old;
    const target = { purpose: PURPOSES.successor, agent: successor.agent, role, tier, jobKey };
    const ending = live === undefined ? [] : [live];
    const keepsQuota = this.#keepsQuota(replacement, pending);
    const quota = quotaFrom(this.#options.world, replacement, { role, tier }, keepsQuota);
    const whole = {
      ...target,
      ...quota,
      ...evictedPodOf(replacement),
      instance,
      resources,
      revocable,
      victims: ending,
    };
    const request = this.#requestOf(whole, replacement, keepsQuota);
    replacement.isRoomless = request === undefined;
    // A stored record does not say how its Pod left.
    if (!request && (replacement.isDrained || (old.stored && isOfReplica(replacement))))
      this.#replacements.drained.set(holdKey(whole), true);
    const isKept = !isVictim && !(request && isWhole(request));
    replacement.promise = isKept ? promiseOf(replacement, { ...whole, priority }) : undefined;
    if (live === undefined && (request === undefined || holdsNothing(request)))
      replacement.hasLapsed = true;
    return request ?? (isSpent(replacement) ? 'over' : undefined);
  }

  /** True if Mezzo has taken the room, or if the replacement of an evicted task must queue. */
  #isForfeited(
    { old, isEvicted }: Replacement,
    workload: Workload | undefined,
    isVictim: boolean,
  ): boolean {
    if (!isEvicted) return isVictim && old.pod.guest !== undefined;
    if (isVictim || isOverCommitted(this.#options.world, old.role)) return true;
    // An extra instance may have replaced the task already.
    return !old.pod.guest && !workload?.needs(old.instance);
  }

  /** Returns the quota of the successors that have no whole hold, and have not been launched. */
  promises(): readonly PromisedStart[] {
    return this.#promises.list();
  }

  /** Derives `promises` from nothing, for comparison. */
  recountPromises(): readonly PromisedStart[] {
    return this.#promises.derive([...this.#replacements.byInstance.values()]);
  }

  /** Returns a PodSet's holds in the format of its status, or undefined if there are no holds. */
  storedFor(podSetKey: string): StoredSuccessor[] | undefined {
    const stored = this.#replacements.byInstance
      .ofJob(podSetKey)
      .filter(({ isLost }) => !isLost)
      .toSorted((left, right) => left.old.instance - right.old.instance)
      .slice(0, MAX_STORED_SUCCESSORS)
      .map(({ old }) => storedSuccessorOf(old, this.#options.world.budgets.list()));
    return stored.length === 0 ? undefined : stored;
  }

  /** Returns the room that an owner's Pods have left to their successors, oldest first. */
  vacanciesOfOwner(ownerKey: string): readonly Vacancy[] {
    return vacanciesAmong(this.#replacements.byInstance.ofOwner(ownerKey));
  }

  vacanciesOfPodSet(podSetKey: string): readonly Vacancy[] {
    return vacanciesAmong(this.#replacements.byInstance.ofJob(podSetKey));
  }

  /** True if the successor of a guest has been unable to start in the room that is held for it. */
  isUnusable(hold: Pick<Hold, 'jobKey' | 'instance'>): boolean {
    const { old, isUnusable = false } = this.#replacements.byInstance.get(holdKey(hold)) ?? {};
    return isUnusable && old?.pod.guest !== undefined;
  }

  /** True if the room is that of a task which others have evicted, so that Mezzo stopped nothing for it. */
  followsEviction(hold: Pick<Hold, 'jobKey' | 'instance' | 'purpose'>): boolean {
    const { isEvicted = false } = this.#replacements.byInstance.get(holdKey(hold)) ?? {};
    return isEvicted && hold.purpose === PURPOSES.successor;
  }

  /** Holds the checked room of a guest's successor. Call it just before evicting the guest. */
  expect(task: TaskView, successor: Successor, heir: string): Pick<Hold, 'jobKey' | 'instance'> {
    return this.#replacements.addGuest(task, successor.agent, { heir, successor });
  }

  /** Turns several vacancies on one agent into one, for a larger Pod of the ReplicaSet `heir`. */
  join(parts: readonly Vacancy[], heir: string): void {
    const [first] = parts;
    if (!first || !parts.every((part) => this.#replacements.byInstance.has(holdKey(part)))) return;
    for (const part of parts) this.release(part);
    const resources = sumOf(parts.map(({ old }) => old.resources));
    // No single old Pod had this quota, so the successor may pass no limit with it.
    const terms = { heir, hasLapsed: isOverCommitted(this.#options.world, first.old.role) };
    this.#replacements.addGuest(
      { ...first.old, jobKey: first.jobKey, resources },
      first.old.agent,
      terms,
    );
  }

  /** Counts the Pods and the holds of an owner of guests that this leader has taken for other work. */
  takenFrom(ownerKey: string): number {
    return this.#replacements.taken.get(ownerKey) ?? 0;
  }

  /** Call this when a hold yields to other work. Unless it has `shrunk`, the caller ends it. */
  yieldRoom(hold: HoldRequest, hasRoom: (size: Resources) => boolean): 'shrunk' | 'lost' {
    return this.#replacements.yieldRoom(hold, hasRoom);
  }

  /** True if the task replaces one that was evicted from a closed node, but not for other work. */
  isDrained({ group: { jobKey }, instance, gatedUid }: Demand['task']): boolean {
    const { drained, drainedPods } = this.#replacements;
    if (drainedPods.has(gatedUid)) return true;
    return drained.size > 0 && drained.has(holdKey({ jobKey, instance }));
  }

  /** Holds the room of a guest that probably ended while no operator ran. */
  presume(old: OldGuest): void {
    this.#replacements.addGuest(old, old.agent, { isPresumed: true, hasLapsed: true });
  }

  /** Gives a vacancy to another PodSet of the same owner, or to a Pod with another number. */
  move(vacancy: Vacancy, jobKey: string, instance = vacancy.instance): void {
    const { byInstance } = this.#replacements;
    const replacement = byInstance.get(holdKey(vacancy));
    const key = holdKey({ jobKey, instance });
    if (replacement === undefined || key === holdKey(vacancy)) return;
    this.release(vacancy);
    byInstance.set(key, { ...replacement, jobKey, old: { ...replacement.old, instance } });
  }

  /**
   * Marks a vacancy as part of a rollout. It is then kept longer, in case the rollout is undone.
   */
  noteRollout(vacancy: Vacancy): void {
    const replacement = this.#replacements.byInstance.get(holdKey(vacancy));
    if (replacement === undefined || replacement.isForRollout) return;
    replacement.isForRollout = true;
    this.#wake(vacancy.jobKey);
  }

  /**
   * Call this when an instance cannot start in its held room. A service then keeps only its quota.
   * During a rollout the hold is only marked as unusable, because a rollback may still need the room.
   */
  noteUnusable(hold: Pick<Hold, 'jobKey' | 'instance'>): void {
    const replacement = this.#replacements.byInstance.get(holdKey(hold));
    if (replacement?.isCrowded) return;
    if (replacement?.isForRollout === true) replacement.isUnusable = true;
    else if (!replacement || (replacement.old.pod.guest && !isOfService(replacement)))
      this.release(hold);
    else replacement.hasLeftRoom = true;
    this.#wake(hold.jobKey);
  }

  /** True if the instance replaces a task that no preemption could evict. */
  isProtected(hold: Pick<Hold, 'jobKey' | 'instance'>): boolean {
    const old = this.#replacements.byInstance.get(holdKey(hold))?.old;
    return old !== undefined && isProtected(old, this.#options.world.budgets.list());
  }

  /** Ends the hold of an instance. */
  release({ jobKey, instance }: Pick<Hold, 'jobKey' | 'instance'>): void {
    this.#replacements.byInstance.delete(holdKey({ jobKey, instance }));
  }

  /** An autoscaler taints the node that it drains. A hold there would keep the successor from preempting. */
  #noteClosedNode(replacement: Replacement, pending: Demand | undefined): void {
    const { world } = this.#options;
    const node = replacement.isEvicted && world.nodes.get({ name: replacement.old.agent });
    if (node && pending && !allowsNode(world, pending.task.group, node))
      replacement.hasLeftRoom = true;
  }

  #noteClaim(replacement: Replacement, pending: Demand | undefined): void {
    // A later part of a gang claims its room when the gang starts, and again when its Pod exists.
    if (pending === undefined && replacement.old.pod.guest?.gang?.part !== undefined)
      delete replacement.claimedMs;
    if (pending === undefined || replacement.endedMs === undefined) return;
    const nowMs = this.#options.clock.monotonicMs();
    replacement.claimedMs ??= nowMs;
    if (nowMs - replacement.claimedMs >= MAX_VACANT_MS) replacement.isUnusable = true;
  }

  /**
   * Requests a whole hold for the successor if possible. Otherwise requests a partial hold on the
   * old task's room.
   */
  #requestOf(
    whole: HoldRequest,
    replacement: Replacement,
    keepsQuota: boolean,
  ): HoldRequest | undefined {
    const { old, successor } = replacement;
    const [live] = whole.victims;
    const isLarger = !fits(whole.resources, max(successor.resources, old.resources));
    // A guest's successor gets only a partial hold if it is larger than planned, or changes role or
    // tier, because no update has checked the quota for that change.
    const isGuest = old.pod.guest !== undefined;
    const hasOtherRank = isGuest && (whole.role !== old.role || whole.tier !== old.tier);
    const isPartial = hasOtherRank || (isGuest && (isLarger || replacement.isUnusable === true));
    // An update checks the quota before it stops the old task. That check does not cover a
    // successor that has grown since then. It also assumes that all victims have ended, so it does
    // not cover a successor that needs victims.
    const isChecked = !isPartial && successor.needsVictims !== true && !isLarger;
    const { clock } = this.#options;
    const isSlow = live && clock.monotonicMs() - replacement.stoppedMs >= MAX_STOPPING_MS;
    const fitsWhole = isChecked && this.#hasRoom(whole, replacement);
    if (fitsWhole && isSlow && isStuckTerminating(live.pod, clock.nowMs())) return undefined;
    if (fitsWhole && !isSlow) return whole;
    const isGuess = replacement.isPresumed && !isLarger && !replacement.isForRollout;
    if (whole.tier === 'revocable' || isGuess) return undefined;
    const resources = min(whole.resources, old.resources);
    const terms =
      hasOtherRank || (isGuest && !keepsQuota)
        ? { purpose: PURPOSES.keptRoom, role: old.role, tier: old.tier }
        : { purpose: PURPOSES.predecessor };
    const part = { ...whole, ...terms, agent: old.agent, resources };
    if (this.#hasRoom(part, replacement)) return part;
    if (live !== undefined || isGuest || replacement.isEvicted) return undefined;
    // There is no room to hold, so request an empty hold. With this hold, the successor may preempt
    // on another agent without waiting for the reclaim delay again.
    return { ...part, resources: NO_RESOURCES };
  }

  /**
   * True if the successor takes over the old task's quota. If the role is over-committed, a guest
   * passes its quota on only in an update, that is, to a successor of another revision.
   */
  #keepsQuota({ old, hasLapsed }: Replacement, pending: Demand | undefined): boolean {
    const { world } = this.#options;
    if (hasLapsed || old.pod.guest === undefined) return !hasLapsed;
    const name = pending?.task.podName ?? old.pod.metadata.name;
    const next = world.pods.get({ ...old.pod.metadata, name }) ?? old.pod;
    return revisionOf(next) !== revisionOf(old.pod) || !isOverCommitted(world, old.role);
  }

  #isOver(
    replacement: Replacement,
    workload: Workload | undefined,
    pending: Demand | undefined,
  ): boolean {
    const { old, successor, endedMs, dueMs, hasFailed } = replacement;
    const vacantMs = endedMs === undefined ? 0 : this.#options.clock.monotonicMs() - endedMs;
    if (old.pod.guest !== undefined)
      return (
        this.#isOverForGuest(replacement, vacantMs) ||
        servesNobody(this.#options.world, replacement, pending)
      );
    if (workload === undefined || workload.uid !== old.jobUid) return true;
    if (endedMs === undefined) return false;
    if (pending === undefined && !workload.needs(old.instance)) return true;
    if (hasFailed) {
      const isOverdue = this.#options.clock.nowMs() - (dueMs ?? 0) >= MAX_VACANT_MS;
      return workload.isUpdating !== true || (isOverdue && vacantMs >= MAX_VACANT_MS);
    }
    return vacantMs >= (successor.needsVictims === true ? MAX_PREEMPTING_VACANT_MS : MAX_VACANT_MS);
  }

  #isOverForGuest(replacement: Replacement, vacantMs: number): boolean {
    const { old, stoppedMs, isForRollout, isUnusable = false } = replacement;
    const { isService, succession } = ownerKindOf(old.pod.guest?.owner);
    const { holdMs, isNumbered } = succession;
    const isLongAgo = (ms: number) => this.#options.clock.monotonicMs() - ms >= MAX_VACANT_MS;
    const live = liveOldTask(this.#options.world, replacement);
    // The guest is still not terminating, so the eviction that `expect` announced has failed.
    if (live?.deleting === false && isLongAgo(stoppedMs)) return true;
    // End the hold if the old Pod is stuck terminating and the successor gets a new name. Such a
    // successor need not wait for the old Pod, and can start on another agent.
    const isStuck = live && isStuckTerminating(live.pod, this.#options.clock.nowMs());
    if (isStuck === true && !isNumbered) return true;
    // If the guest belongs to a Kubernetes Job, end an unusable hold now. A Job's `holdMs` is long,
    // and the guest's gang must learn soon whether it will stay incomplete.
    if (isUnusable && !isService) return true;
    return vacantMs >= (isForRollout === true ? MAX_ROLLOUT_MS : holdMs);
  }

  /** True if the successor has room on the agent. A hold without room would only waste quota. */
  #hasRoom(request: HoldRequest, replacement: Replacement): boolean {
    const { agent, role, jobKey, instance, resources } = request;
    const figures = agentTakingSuccessors(this.#options.world, this.#options.allocation(), agent);
    if (figures === undefined || replacement.hasLeftRoom) return false;
    if (isPausedFor(figures.agent.deviceFaults, resources)) return false;
    const oldKey = cacheKey(replacement.old.pod.metadata);
    const tasks = figures.ledger.tasks.filter(
      (task) => task.key !== oldKey && (task.jobKey !== jobKey || task.instance !== instance),
    );
    const fitsBeside = (some: readonly TaskView[]): boolean => {
      const others = allocationsOn({ tasks: some, offers: [], holds: [], reservations: new Map() });
      return fits(resources, roomFor(figures.agent, role, others).resources);
    };
    // A guest that is not bound yet yields to a successor (`takesKeptRoom`), unless it is one itself.
    const isFirm = (task: TaskView): boolean =>
      task.pod.guest === undefined ||
      hasNode(task.pod) ||
      this.#replacements.byInstance.has(holdKey({ ...task, jobKey: task.jobKey ?? '' }));
    const ownSlots = figures.ledger.tasks.length - tasks.length;
    const slots = slotsLeft(this.#options.world, agent, figures.ledger) + ownSlots;
    replacement.isCrowded = !fitsBeside(tasks);
    return slots > 0 && (!replacement.isCrowded || fitsBeside(tasks.filter(isFirm)));
  }
}

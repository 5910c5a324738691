import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import { shortHash } from '../../../../common/model/hash.ts';
import { MAX_INDEX } from '../../../../common/model/indexRanges.ts';
import { fits, NO_RESOURCES, type Resources } from '../../../../common/model/resources.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { holdKey } from '../../capacity/hold.ts';
import { quotasOver } from '../../capacity/roleTable.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import type { CacheEvent } from '../../runtime/cache.ts';
import type { World } from '../../runtime/world.ts';
import { neverRuns } from '../../tasks/agentOfPod.ts';
import { isEvicted as isEvictedPod, isLostWithNode } from '../../tasks/endCause.ts';
import { serviceOf } from '../../tasks/essential.ts';
import { leavesRoom, ownerKindOf } from '../../tasks/ownerKinds.ts';
import { killRequestedMs } from '../../tasks/podTimes.ts';
import { ownerKeyOfPod } from '../../tasks/shownJob.ts';
import {
  evictionOf,
  isReplaced,
  isTakenFromJob,
  type Successor,
  successorOf,
} from '../../tasks/successor.ts';
import { chargedTaskOf, type TaskView } from '../../tasks/taskView.ts';
import type { HoldRequest } from './holdBook.ts';
import { CAUSES, type Replacement } from './replacement.ts';
import { type Instance, MAX_REPLACEMENTS, type ReplacementTable } from './replacementTable.ts';
import type { OldTask } from './storedReplacements.ts';

export type OldGuest = OldTask & { readonly jobKey: string | undefined };

export interface ReplacementSources {
  readonly world: World;
  readonly clock: Clock;
  readonly allocation: () => Pick<AllocationState, 'limits'>;
  /** True if this process has evicted the Pod with this uid. */
  readonly hasEvicted?: (uid: string) => boolean;
  /** Returns the instances of jobs that a former leader knew as drained, with `old` if they keep quota. */
  readonly storedDrains?: () => Iterable<Instance & { readonly old?: OldTask }>;
}

type Terms = Pick<Replacement, 'cause' | 'heir' | 'hasLeftRoom' | 'hasLapsed'>;

/**
 * A `Replacement` records that a stopped task's room and quota are kept for its successor. This class
 * watches Pods to begin and complete these records. One begins when:
 * - an update stops a job's task, or the task fails while its role is above a limit,
 * - another party, such as a drain, takes a job's task, or
 * - a guest is deleted or evicted, and its owner will replace it.
 *
 * A replacement is complete when the instance has a live Pod again.
 */
export class Replacements {
  readonly all: ReplacementTable;
  /** For each owner of guests: how many of its Pods and holds this leader gave to other work. */
  readonly taken = new BoundedMap<string, number>(MAX_REPLACEMENTS);
  /** Each instance that a drain has left without room, until it has a Pod again. */
  readonly drained = new BoundedMap<string, true>(MAX_REPLACEMENTS);
  /** The uids of the waiting guests that a former leader knew as `drained`. */
  drainedPods: ReadonlySet<string | undefined> = new Set();
  /** The holds that a former leader stored in PodSets, by the uid of the old Pod. */
  readonly storedKeys = new Map<string | undefined, Instance>();
  readonly #sources: ReplacementSources;

  constructor(sources: ReplacementSources, all: ReplacementTable) {
    this.all = all;
    this.#sources = sources;
    // `inheritReplacements` reads the Pods that exist already.
    sources.world.pods.subscribeToChanges((event) => {
      if (mayBeginOrComplete(event)) this.see(event.object, event.kind === 'modified');
    });
  }

  /** Adds a guest's replacement, and returns its key. By default the successor is like the guest. */
  addGuest(task: OldGuest, terms: Terms, successor: Successor = task): Instance {
    const { jobKey, instance } = this.#keyFor(task);
    this.begin({ jobKey, old: { ...task, instance }, successor, ...terms });
    return { jobKey, instance };
  }

  begin(facts: Terms & Pick<Replacement, 'jobKey' | 'old' | 'successor'>): void {
    const { clock, allocation } = this.#sources;
    const times = { stoppedMs: clock.monotonicMs(), stoppedAtMs: clock.nowMs() };
    // A drained task leaves its Reservation behind, so its successor needs quota for its whole size.
    const old = CAUSES[facts.cause].isDrained
      ? { ...facts.old, reserved: NO_RESOURCES }
      : facts.old;
    const wasOverCommitted = allocation().limits.lacksQuota([old]);
    this.all.add({ ...facts, ...times, wasOverCommitted, state: { kind: 'stopping' } });
  }

  /**
   * Returns the key of the hold for a guest's successor: a PodSet and an instance number. If the
   * guest's owner numbers its Pods, the successor keeps the guest's number. Otherwise the successor
   * gets an unused number, unless a former leader has already stored a key.
   */
  #keyFor({ pod, jobKey = '', instance }: OldGuest): Instance {
    if (ownerKindOf(pod.guest?.owner).succession.isNumbered) return { jobKey, instance };
    const { uid = '' } = pod.metadata;
    const stored = this.storedKeys.get(uid);
    if (stored !== undefined) return stored;
    const pods = this.#sources.world.pods.byIndex('podSet', jobKey);
    const isUsed = (number: number): boolean =>
      this.all.get({ jobKey, instance: number }) !== undefined ||
      pods.some(({ guest }) => guest?.instance === number);
    let offset = Number.parseInt(shortHash(uid, 8), 36) % FIRST_SUCCESSOR;
    while (isUsed(FIRST_SUCCESSOR + offset)) offset = (offset + 1) % FIRST_SUCCESSOR;
    return { jobKey, instance: FIRST_SUCCESSOR + offset };
  }

  /** True if the Pod leaves its room or its quota to a successor. */
  isOld(pod: Pod): boolean {
    return (
      isReplaced(pod) ||
      isTakenFromJob(pod) ||
      leavesRoom(pod) ||
      hasFailedWithoutQuota(this.#sources, pod)
    );
  }

  /**
   * Begins a replacement if the Pod leaves something to a successor, and otherwise completes that
   * of its instance. `hasJustChanged` is false for a Pod that is first seen, and may have left long
   * ago.
   */
  see(pod: Pod, hasJustChanged = false): void {
    const task = chargedTaskOf(pod);
    if (task?.jobKey === undefined) return;
    const { jobKey } = task;
    const isStale = !hasJustChanged && this.#isStale(pod);
    if (isStale || !this.isOld(pod)) return this.#complete(task, jobKey);
    const isGuestWithVacancy = leavesRoom(pod);
    if (isGuestWithVacancy) return this.#seeVacancy(task);
    const isTakenByOthers = isTakenFromJob(pod) && !hasFailedWithoutQuota(this.#sources, pod);
    if (!isTakenByOthers) {
      const cause = isReplaced(pod) ? 'update' : 'failure';
      this.begin({ jobKey, old: task, successor: successorOf(task), cause });
    } else if (this.#leavesAnything(task))
      this.begin({ jobKey, old: task, successor: task, ...evictionOf(pod) });
  }

  #complete(task: TaskView, jobKey: string): void {
    const key = { jobKey, instance: task.instance };
    if (!task.terminal) this.drained.delete(holdKey(key));
    // A successor counts even if it has ended, because a new leader may never have seen it running.
    const isSuccessor = task.generation > (this.all.get(key)?.replacement.old.generation ?? 0);
    if (!task.terminal || isSuccessor) this.all.delete(key);
  }

  /**
   * Holds a guest's room. If the guest left without an eviction, the cause is `update`. Mezzo's own
   * evictions add no hold: they served other work, or the guest's rollout, which has one already.
   */
  #seeVacancy(old: TaskView): void {
    const { uid = '' } = old.pod.metadata;
    if (!isTakenGuest(old.pod)) this.addGuest(old, { cause: 'update' });
    else if (this.#sources.hasEvicted?.(uid)) {
      const ofOwner = this.all.ofOwner(ownerKeyOfPod(old.pod) ?? '');
      const isForOwnRollout = ofOwner.some((each) => each.replacement.old.pod.metadata.uid === uid);
      if (!isForOwnRollout) this.#countTaken(old);
    } else if (!this.storedKeys.has(uid) && this.#leavesAnything(old))
      this.addGuest(old, evictionOf(old.pod));
  }

  /** A task that is lost with its node leaves no room, but may leave quota. */
  #leavesAnything({ pod, role }: TaskView): boolean {
    return !isLostWithNode(pod) || quotasOver(this.#sources.world, role).length > 0;
  }

  /**
   * True for an evicted or lost Pod that ended so long ago that its hold would be over. A drained
   * Pod is never stale, because it still explains why its successor waits.
   */
  #isStale(pod: Pod): boolean {
    const isTaken = leavesRoom(pod) ? isTakenGuest(pod) : isTakenFromJob(pod);
    if (!isTaken || CAUSES[evictionOf(pod).cause].isDrained) return false;
    if (hasFailedWithoutQuota(this.#sources, pod)) return false;
    const lostAtMs = isLostWithNode(pod) ? killRequestedMs(pod) : undefined;
    const endedAtMs = chargedTaskOf(pod)?.terminalAtMs ?? lostAtMs ?? Infinity;
    const { holdMs } = ownerKindOf(pod.guest?.owner).succession;
    return this.#sources.clock.nowMs() - endedAtMs >= holdMs;
  }

  /**
   * Called when other work takes the room of a successor's hold. If the successor is larger than
   * its old task, and the old size still has room beside that work, the hold shrinks to the old
   * size. The former template can then start again. Otherwise the caller must end the hold.
   */
  yieldRoom(hold: HoldRequest, hasRoom: (size: Resources) => boolean): 'shrunk' | 'lost' {
    const replacement = this.all.get(hold)?.replacement;
    if (replacement === undefined) return 'lost';
    const { old } = replacement;
    this.#countTaken(old);
    // `all` means that the hold is all that the successor needs.
    const isInPlace = hold.purpose.takesOver === 'all' && hold.agent === old.agent;
    if (!isInPlace || fits(hold.resources, old.resources) || !hasRoom(old.resources)) return 'lost';
    this.all.add({ ...replacement, successor: old, heir: undefined });
    return 'shrunk';
  }

  #countTaken(old: OldTask): void {
    const key = ownerKeyOfPod(old.pod);
    if (key !== undefined) this.taken.set(key, (this.taken.get(key) ?? 0) + 1);
  }
}

/** The instance numbers of guests' successors start here, far above those of a PodSet's other Pods. */
export const FIRST_SUCCESSOR = MAX_INDEX / 2;

/** True if a guest was evicted, or is lost with its node and its successor need not wait for it. */
const isTakenGuest = (pod: Pod): boolean =>
  isEvictedPod(pod) ||
  (isLostWithNode(pod) && !ownerKindOf(pod.guest?.owner).succession.isNumbered);

/** True if a Pod is new, has been admitted, or begins to leave. */
function mayBeginOrComplete(event: CacheEvent<Pod>): boolean {
  if (event.kind !== 'modified') return event.kind === 'added';
  const { object: pod, previous } = event;
  if (previous.guest?.isWaiting === true) return !neverRuns(pod);
  if (pod.guest !== undefined)
    return leavesRoom(pod) && !leavesRoom(previous) && !previous.metadata.deletionTimestamp;
  const wasDeleted = previous.metadata.deletionTimestamp !== undefined;
  // A job's task leaves because an update replaces it, another party takes it, or it ends by itself.
  if (isReplaced(pod) !== isReplaced(previous)) return true;
  if (isTakenFromJob(pod)) return !isTakenFromJob(previous) && !wasDeleted && !hasEnded(previous);
  return !isReplaced(pod) && hasEnded(pod) && !hasEnded(previous);
}

/** True if the Pod is a job's task and has ended by itself. */
const hasEnded = (pod: Pod): boolean =>
  pod.guest === undefined &&
  pod.metadata.deletionTimestamp === undefined &&
  chargedTaskOf(pod)?.terminal === true;

/**
 * True if a service's task has ended by itself, and could not get its quota again as new work. The
 * quota is then kept, so that an update can retry or roll back.
 */
function hasFailedWithoutQuota({ allocation }: ReplacementSources, pod: Pod): boolean {
  const task = hasEnded(pod) ? chargedTaskOf(pod) : undefined;
  if (task === undefined || serviceOf(task) === undefined) return false;
  return allocation().limits.lacksQuota([task]);
}

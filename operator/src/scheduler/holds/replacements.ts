import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import { shortHash } from '../../../../common/model/hash.ts';
import type { AgentId } from '../../../../common/model/ids.ts';
import { MAX_INDEX } from '../../../../common/model/indexRanges.ts';
import { fits, type Resources } from '../../../../common/model/resources.ts';
import { isWithin } from '../../../../common/model/rolePaths.ts';
import { parseTime } from '../../../../common/model/timestamps.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { type Hold, holdKey, PURPOSES } from '../../capacity/hold.ts';
import type { PromisedStart } from '../../capacity/quotaLedger.ts';
import { reportsOverCommitted } from '../../capacity/roleTable.ts';
import type { CacheEvent } from '../../runtime/cache.ts';
import type { World } from '../../runtime/world.ts';
import { neverRuns } from '../../tasks/agentOfPod.ts';
import { isEvicted as isEvictedPod, isLostWithNode } from '../../tasks/endCause.ts';
import { leavesRoom, ownerKindOf } from '../../tasks/ownerKinds.ts';
import { killRequestedMs } from '../../tasks/podTimes.ts';
import { ownerKeyOfPod } from '../../tasks/shownJob.ts';
import {
  evictionOf,
  isReplaced,
  isTakenFromService,
  type Successor,
  successorOf,
} from '../../tasks/successor.ts';
import { chargedTaskOf, type TaskView } from '../../tasks/taskView.ts';
import type { HoldRequest } from './holdBook.ts';
import { ReplacementTable } from './replacementTable.ts';
import { type OldTask, oldTasksIn } from './storedReplacements.ts';

/** The replacement of one old task by a successor. It lasts until the successor is placed. */
export interface Replacement {
  readonly jobKey: string;
  /** The old task, as it was when it was first seen stopping. */
  readonly old: OldTask;
  readonly successor: Successor;
  /**
   * True if the old task failed by itself while its role was over-committed (`isOverCommitted`).
   * Such a role could not get the task's quota back once it is freed. So a hold keeps the quota,
   * and an update can still retry or roll back.
   */
  readonly hasFailed: boolean;
  /** True if the old task was taken from its owner, but not for other work of Mezzo. */
  readonly isEvicted?: boolean;
  /** True if it was drained. Without room, its successor then reclaims at once. */
  readonly isDrained?: boolean;
  /** True if it was lost with its node. It counts as ended, because no role pays for it. */
  readonly isLost?: boolean;
  /** Monotonic times at which the old task was first seen stopping, and first seen ended. */
  readonly stoppedMs: number;
  endedMs?: number;
  /** The monotonic time at which the successor was first seen pending after the old Pod ended. */
  claimedMs?: number;
  /**
   * True if a new leader has only inferred that the old Pod existed. The successor then inherits no
   * quota.
   */
  isPresumed?: boolean;
  /** True if the old task is a guest, and Mezzo has seen its owner in a rollout. */
  isForRollout?: boolean;
  /** True if the successor has been unable to start in the room that is held for it. */
  isUnusable?: boolean;
  /** True if the successor has given up its held room. It keeps its quota. */
  hasLeftRoom?: boolean;
  /** The ReplicaSet for whose Pods Mezzo evicted the guest. A new leader does not know it. */
  heir?: string | undefined;
  /** True if there was no room to hold when the holds were last computed. */
  isRoomless?: boolean;
  /** True while other tasks are charged for the successor's room. */
  isCrowded?: boolean;
  /** The time at which the back-off of the successor ends, if it has one. */
  dueMs?: number | undefined;
  /** True if the old task's role was over-committed when this leader saw the task stop. */
  readonly wasOverCommitted: boolean;
  /** The quota that the successor keeps while it has no whole hold. */
  promise?: PromisedStart | undefined;
  /** True if other tasks may have taken the quota of the old task since it ended. */
  hasLapsed: boolean;
}

export type OldGuest = OldTask & { readonly jobKey: string | undefined };

export interface ReplacementOptions {
  readonly clock: Clock;
  /** True if this process has evicted the Pod with this uid. */
  readonly hasEvicted?: (uid: string) => boolean;
  /** Returns the instances of jobs that a former leader knew as drained, by job key. */
  readonly storedDrains?: () => Iterable<readonly [string, Iterable<number>]>;
}

interface Sources extends ReplacementOptions {
  readonly world: Pick<World, 'pods' | 'podSets' | 'quotas'>;
}

/** Maximum time for which room is held for the successor after the old task has ended. */
export const MAX_VACANT_MS = 10_000;
const MAX_REPLACEMENTS = 10_000;

/**
 * Tracks the replacements that are in progress, by watching Pods. A replacement begins when an
 * update stops a service's task or another party takes it, or when a guest leaves a vacancy. It ends when the
 * instance has a live Pod again.
 */
export class Replacements {
  /** The keys come from `holdKey`. */
  readonly byInstance: ReplacementTable<Replacement>;
  /** See `SuccessorHolds.takenFrom`. */
  readonly taken = new BoundedMap<string, number>(MAX_REPLACEMENTS);
  /** Each instance that a drain has left without room, until it has a Pod again. */
  readonly drained = new BoundedMap<string, true>(MAX_REPLACEMENTS);
  /** The uids of the waiting guests that a former leader knew as `drained`. */
  drainedPods: ReadonlySet<string | undefined> = new Set();
  readonly #sources: Sources;
  /** The holds that a former leader stored in PodSets, by the uid of the old Pod. */
  readonly #stored = new Map<string | undefined, Pick<Hold, 'jobKey' | 'instance'>>();

  /** `onChange` is called when a workload gains or loses a replacement. */
  constructor(sources: Sources, onChange: (jobKey: string) => void) {
    this.byInstance = new ReplacementTable(MAX_REPLACEMENTS, onChange);
    this.#sources = sources;
  }

  /** Reads the cached Pods, and follows their changes. */
  watch(): void {
    this.#sources.world.pods.subscribe((event) => {
      if (isNews(event)) this.#see(event.object, event.kind === 'modified');
    });
  }

  /**
   * Restores the replacements of a former leader. That leader may have let a hold expire, so other
   * tasks may have taken an old task's quota. `hasLapsed` is therefore set if any task has started
   * under the same Quota since the old task ended.
   */
  inherit(): void {
    const { world, clock } = this.#sources;
    this.#inheritStored();
    this.#inheritDrained();
    const { old = [], others = [] } = Object.groupBy(world.pods.list(), (pod) =>
      this.#isOld(pod) ? 'old' : 'others',
    );
    if (old.length + this.byInstance.size === 0) return;
    // Read the old Pods first. Each old Pod adds a replacement, and the Pod of its successor must
    // come later to delete that replacement.
    for (const pod of [...old.toSorted(byGeneration), ...others]) this.#see(pod);
    for (const [key, replacement] of this.byInstance)
      if (this.#mayBeTaken(replacement)) this.byInstance.delete(key);
    const live = others
      .filter(this.#mayHaveTakenQuota())
      .flatMap((pod) => chargedTaskOf(pod) ?? [])
      .filter(({ terminal }) => !terminal);
    // A guest that has left a vacancy passes on the quota that it took, so its start counts too.
    const left = [...this.byInstance.values()].flatMap((each) =>
      each.old.pod.guest === undefined ? [] : each.old,
    );
    const starts = [...lastStartsByRole([...live, ...left])];
    for (const replacement of this.byInstance.values()) {
      const { role, pod, terminal } = replacement.old;
      const isGone = world.pods.get(pod.metadata)?.metadata.uid !== pod.metadata.uid;
      const stoppedAtMs = clock.nowMs() - (clock.monotonicMs() - replacement.stoppedMs);
      const endedAtMs = endOf(replacement.old) ?? (isGone ? stoppedAtMs : 0);
      replacement.hasLapsed =
        (terminal || isGone) &&
        quotasOver(world, role).some(({ spec }) =>
          starts.some(([other, atMs]) => isWithin(other, spec.role) && atMs >= endedAtMs),
        );
    }
  }

  #inheritDrained(): void {
    const { podSets, pods } = this.#sources.world;
    this.drainedPods = new Set(podSets.list().flatMap(({ status }) => status?.drained ?? []));
    for (const [jobKey, instances] of this.#sources.storedDrains?.() ?? []) {
      for (const instance of instances) this.drained.set(holdKey({ jobKey, instance }), true);
      // The status may be older than a start.
      for (const task of pods.byIndex('job', jobKey).map(chargedTaskOf))
        if (task?.terminal === false) this.drained.delete(holdKey({ ...task, jobKey }));
    }
  }

  /** True if the former leader may have evicted the guest, because it then took Pods of the PodSet. */
  #mayBeTaken({ old: { pod }, isEvicted }: Replacement): boolean {
    if (!isEvicted || pod.guest === undefined) return false;
    const { status } =
      this.#sources.world.podSets.get({ ...pod.metadata, name: pod.guest.set }) ?? {};
    const { preempted = [], moves = [], gang } = status ?? {};
    const fromMs = (killRequestedMs(pod) ?? 0) - MAX_VACANT_MS;
    return gang !== undefined || [...preempted, ...moves].some(({ at }) => parseTime(at) >= fromMs);
  }

  /**
   * Returns a filter that drops the successors of an update's other instances. Such a task uses the
   * quota of its own old task, and may start in the very second in which another old task ends.
   */
  #mayHaveTakenQuota(): (pod: Pod) => boolean {
    const byJob = Map.groupBy(this.byInstance.values(), ({ jobKey }) => jobKey);
    return (pod) => {
      const { jobKey = '', generation = 0, createdAtMs = 0 } = chargedTaskOf(pod) ?? {};
      const isSibling = ({ old }: Replacement): boolean =>
        createdAtMs < (endOf(old) ?? Number.POSITIVE_INFINITY) + MAX_VACANT_MS;
      return generation === 0 || pod.guest !== undefined || !byJob.get(jobKey)?.every(isSibling);
    };
  }

  /**
   * Merges the guests' replacements from two sources. A former leader stored some in PodSets. This
   * process observed others before it became leader. An observed replacement has not been checked
   * against the guest's owner yet. So it is kept only if it is recent and its PodSet still has
   * Pods. Such a PodSet will be reconciled soon.
   */
  #inheritStored(): void {
    const { world, clock } = this.#sources;
    const stored = world.podSets.list().flatMap(oldTasksIn);
    for (const { jobKey, old } of stored)
      this.#stored.set(old.pod.metadata.uid, { jobKey, instance: old.instance });
    const seen = [...this.byInstance].filter(([, { old }]) => old.pod.guest !== undefined);
    for (const [key] of seen) this.byInstance.delete(key);
    for (const [, replacement] of seen) {
      const { jobKey, old, stoppedMs } = replacement;
      // Skip a Pod that still exists: `inherit` reads it again from the cache.
      if (world.pods.get(old.pod.metadata)?.metadata.uid === old.pod.metadata.uid) continue;
      const { holdMs } = ownerKindOf(old.pod.guest?.owner).succession;
      const isRecent =
        clock.monotonicMs() - stoppedMs < holdMs && world.pods.byIndex('podSet', jobKey).length > 0;
      if (!isRecent || (replacement.isEvicted && this.#stored.has(old.pod.metadata.uid))) continue;
      const key = this.#stored.get(old.pod.metadata.uid) ?? { jobKey, instance: old.instance };
      const renumbered = { ...old, instance: key.instance };
      this.byInstance.set(holdKey(key), { ...replacement, jobKey: key.jobKey, old: renumbered });
    }
    for (const { jobKey, old } of stored)
      if (!this.byInstance.has(holdKey({ jobKey, instance: old.instance })))
        this.#add({ jobKey, old, successor: old, hasFailed: false });
  }

  /** Adds a guest's replacement, with the successor on `agent`. Returns the replacement's key. */
  addGuest(
    task: OldGuest,
    agent: AgentId,
    more?: Partial<Replacement>,
  ): Pick<Hold, 'jobKey' | 'instance'> {
    const { resources, revocable } = task;
    const { jobKey, instance } = this.#keyFor(task);
    const old = { ...task, instance };
    this.#add({
      jobKey,
      old,
      successor: { agent, resources, revocable },
      hasFailed: false,
      ...more,
    });
    return { jobKey, instance };
  }

  /**
   * Returns the key of the hold for a guest's successor: a PodSet and an instance number. If the
   * guest's owner numbers its Pods, the successor keeps the guest's number. Otherwise the successor
   * gets an unused number, unless a former leader has already stored a key.
   */
  #keyFor({ pod, jobKey = '', instance }: OldGuest): Pick<Hold, 'jobKey' | 'instance'> {
    if (ownerKindOf(pod.guest?.owner).succession.isNumbered) return { jobKey, instance };
    const { uid = '' } = pod.metadata;
    const stored = this.#stored.get(uid);
    if (stored !== undefined) return stored;
    const pods = this.#sources.world.pods.byIndex('podSet', jobKey);
    const isUsed = (number: number): boolean =>
      this.byInstance.has(holdKey({ jobKey, instance: number })) ||
      pods.some(({ guest }) => guest?.instance === number);
    let offset = Number.parseInt(shortHash(uid, 8), 36) % FIRST_SUCCESSOR;
    while (isUsed(FIRST_SUCCESSOR + offset)) offset = (offset + 1) % FIRST_SUCCESSOR;
    return { jobKey, instance: FIRST_SUCCESSOR + offset };
  }

  #isOld(pod: Pod): boolean {
    return (
      isReplaced(pod) ||
      isTakenFromService(pod) ||
      leavesRoom(pod) ||
      hasFailedWithoutQuota(this.#sources.world, pod)
    );
  }

  #see(pod: Pod, hasJustChanged = false): void {
    const old = chargedTaskOf(pod);
    if (old?.jobKey === undefined) return;
    const { jobKey } = old;
    const isStale = !hasJustChanged && this.#isStale(pod);
    if (isStale || !this.#isOld(pod)) this.#complete(old, jobKey);
    else if (leavesRoom(pod)) this.#seeVacancy(old);
    else if (isTakenFromService(pod) && !hasFailedWithoutQuota(this.#sources.world, pod)) {
      if (this.#leavesAnything(old))
        this.#add({ jobKey, old, successor: old, hasFailed: false, ...evictionOf(pod) });
    } else this.#add({ jobKey, old, successor: successorOf(old), hasFailed: !isReplaced(pod) });
  }

  #complete(old: TaskView, jobKey: string): void {
    const key = holdKey({ jobKey, instance: old.instance });
    if (!old.terminal) this.drained.delete(key);
    // A task of a later generation completes the replacement, even if that task has already
    // ended. A new leader may never have seen it running.
    const isSuccessor = old.generation > (this.byInstance.get(key)?.old.generation ?? 0);
    if (!old.terminal || isSuccessor) this.byInstance.delete(key);
  }

  /** If Mezzo has evicted the guest for its own rollout, the replacement exists already. */
  #seeVacancy(old: TaskView): void {
    const { uid = '' } = old.pod.metadata;
    if (!isTakenGuest(old.pod)) this.addGuest(old, old.agent);
    else if (this.#sources.hasEvicted?.(uid)) {
      const ofOwner = this.byInstance.ofOwner(ownerKeyOfPod(old.pod) ?? '');
      if (!ofOwner.some((each) => each.old.pod.metadata.uid === uid)) this.#countTaken(old);
    } else if (!this.#stored.has(uid) && this.#leavesAnything(old))
      this.addGuest(old, old.agent, evictionOf(old.pod));
  }

  /** A lost task leaves only quota. */
  #leavesAnything({ pod, role }: TaskView): boolean {
    return !isLostWithNode(pod) || quotasOver(this.#sources.world, role).length > 0;
  }

  /** True for an evicted or lost Pod that has outlived its hold. A drained one still says why its successor waits. */
  #isStale(pod: Pod): boolean {
    const isTaken = leavesRoom(pod) ? isTakenGuest(pod) : isTakenFromService(pod);
    if (!isTaken || evictionOf(pod).isDrained || hasFailedWithoutQuota(this.#sources.world, pod))
      return false;
    const lostAtMs = isLostWithNode(pod) ? killRequestedMs(pod) : undefined;
    const endedAtMs = chargedTaskOf(pod)?.terminalAtMs ?? lostAtMs ?? Infinity;
    const { holdMs } = ownerKindOf(pod.guest?.owner).succession;
    return this.#sources.clock.nowMs() - endedAtMs >= holdMs;
  }

  /**
   * A larger successor keeps the room of its old task, if that size has room beside the work to
   * which it yields. The former template can then start again.
   */
  yieldRoom(hold: HoldRequest, hasRoom: (size: Resources) => boolean): 'shrunk' | 'lost' {
    const replacement = this.byInstance.get(holdKey(hold));
    if (replacement === undefined) return 'lost';
    const { old } = replacement;
    this.#countTaken(old);
    const isInPlace = hold.purpose === PURPOSES.successor && hold.agent === old.agent;
    if (!isInPlace || fits(hold.resources, old.resources) || !hasRoom(old.resources)) return 'lost';
    this.byInstance.set(holdKey(hold), { ...replacement, successor: old, heir: undefined });
    return 'shrunk';
  }

  #countTaken(old: OldTask): void {
    const key = ownerKeyOfPod(old.pod);
    if (key !== undefined) this.taken.set(key, (this.taken.get(key) ?? 0) + 1);
  }

  #add(facts: Pick<Replacement, 'jobKey' | 'old' | 'successor' | 'hasFailed' | 'isEvicted'>): void {
    const key = holdKey({ jobKey: facts.jobKey, instance: facts.old.instance });
    const stoppedMs = this.#sources.clock.monotonicMs();
    const wasOverCommitted = isOverCommitted(this.#sources.world, facts.old.role);
    this.byInstance.set(key, { stoppedMs, wasOverCommitted, hasLapsed: false, ...facts });
  }
}

/**
 * Instance numbers for the successors of guests start here, far above the numbers of a PodSet's
 * other Pods.
 */
export const FIRST_SUCCESSOR = MAX_INDEX / 2;

/** True if a guest was evicted, or is lost with its node and its successor need not wait for it. */
const isTakenGuest = (pod: Pod): boolean =>
  isEvictedPod(pod) ||
  (isLostWithNode(pod) && !ownerKindOf(pod.guest?.owner).succession.isNumbered);

const byGeneration = (left: Pod, right: Pod): number =>
  (chargedTaskOf(left)?.generation ?? 0) - (chargedTaskOf(right)?.generation ?? 0);

/**
 * Returns when an old task ended. Its node's clock may be behind, so a task that an update has
 * stopped counts as running until the API server recorded its deletion.
 */
function endOf({ pod, terminalAtMs }: OldTask): number | undefined {
  if (terminalAtMs === undefined || !isReplaced(pod)) return terminalAtMs;
  return Math.max(terminalAtMs, killRequestedMs(pod) ?? 0);
}

function isNews(event: CacheEvent<Pod>): boolean {
  if (event.kind !== 'modified') return event.kind === 'added';
  const { object, previous } = event;
  if (previous.guest?.isWaiting === true) return !neverRuns(object);
  if (object.guest !== undefined)
    return leavesRoom(object) && !leavesRoom(previous) && !previous.metadata.deletionTimestamp;
  if (isReplaced(object) !== isReplaced(previous)) return true;
  if (isTakenFromService(object))
    return (
      !isTakenFromService(previous) &&
      previous.metadata.deletionTimestamp === undefined &&
      !hasEnded(previous)
    );
  return !isReplaced(object) && hasEnded(object) && !hasEnded(previous);
}

/** True if the Pod is a job's task and has ended by itself. */
const hasEnded = (pod: Pod): boolean =>
  pod.guest === undefined &&
  pod.metadata.deletionTimestamp === undefined &&
  chargedTaskOf(pod)?.terminal === true;

const quotasOver = ({ quotas }: Pick<World, 'quotas'>, role: string) =>
  quotas.list().filter(({ spec }) => isWithin(role, spec.role));

/** True if the Quota of the role, or of an ancestor, has the condition `OverCommitted`. */
export const isOverCommitted = (world: Pick<World, 'quotas'>, role: string): boolean =>
  quotasOver(world, role).some(reportsOverCommitted);

const hasFailedWithoutQuota = (world: Sources['world'], pod: Pod): boolean =>
  hasEnded(pod) && isOverCommitted(world, chargedTaskOf(pod)?.role ?? '');

function lastStartsByRole(tasks: readonly OldTask[]): ReadonlyMap<string, number> {
  const starts = new Map<string, number>();
  for (const { role, createdAtMs } of tasks)
    if (createdAtMs !== undefined) starts.set(role, Math.max(createdAtMs, starts.get(role) ?? 0));
  return starts;
}

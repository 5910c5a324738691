import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import { shortHash } from '../../../../common/model/hash.ts';
import type { AgentId } from '../../../../common/model/ids.ts';
import { MAX_INDEX } from '../../../../common/model/indexRanges.ts';
import type { Resources } from '../../../../common/model/resources.ts';
import { isWithin } from '../../../../common/model/rolePaths.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { type Hold, holdKey } from '../../capacity/hold.ts';
import type { AgentFigures } from '../../capacity/snapshot.ts';
import type { CacheEvent } from '../../runtime/cache.ts';
import type { World } from '../../runtime/world.ts';
import { leavesRoom, ownerKindOf } from '../../tasks/ownerKinds.ts';
import { isReplaced, type Successor, successorOf } from '../../tasks/successor.ts';
import { chargedTaskOf } from '../../tasks/taskView.ts';
import { type OldTask, oldTasksIn } from './storedReplacements.ts';

/** A task that its job or owner replaces, and whose successor has no place yet. */
export interface Replacement {
  readonly jobKey: string;
  /** The old task when it was first seen stopping. */
  readonly old: OldTask;
  readonly successor: Successor;
  /**
   * True if the task was not stopped, but failed while its role was over-committed. Such a role
   * would not get the quota back, so an update needs the hold in order to retry or to roll back.
   */
  readonly hasFailed: boolean;
  /** Monotonic times at which the old task was first seen stopping, and first seen ended. */
  readonly stoppedMs: number;
  endedMs?: number;
  /** The monotonic time since which a guest's successor has waited for the room of the ended Pod. */
  claimedMs?: number;
  /** True if no leader has seen the old Pod. Its successor must then pass all quota checks. */
  isPresumed?: boolean;
  /** True if the guest's owner has been seen in a rollout. */
  isForRollout?: boolean;
  /** True if the successor has not been able to start in the room. */
  isUnusable?: boolean;
  /** True if the last reading of the holds found no room to hold. */
  isRoomless?: boolean;
  /** The time at which the back-off of the successor ends, if it has one. */
  dueMs?: number | undefined;
  /** True if, at some time since the stop, this leader did not hold all room of the successor. */
  hasGap: boolean;
  /** True if other tasks may have taken the quota of the old task since it ended. */
  hasLapsed: boolean;
  /** The room that the successor last had, and the figures from which it was computed. */
  room?: Pick<AgentFigures, 'agent' | 'ledger'> & {
    readonly resources: Resources;
    readonly slots: number;
  };
}

export type OldGuest = OldTask & { readonly jobKey: string | undefined };

interface Sources {
  readonly world: Pick<World, 'pods' | 'podSets' | 'quotas'>;
  readonly clock: Clock;
}

const MAX_REPLACEMENTS = 10_000;

/**
 * Follows the Pods. A replacement is added when an update stops a task, and is deleted when its
 * instance has a live Pod again.
 */
export class Replacements {
  /** The keys come from `holdKey`. */
  readonly byInstance = new BoundedMap<string, Replacement>(MAX_REPLACEMENTS);
  readonly #sources: Sources;
  /** The keys of the replacements that a former leader has stored, by the uid of the old Pod. */
  readonly #stored = new Map<string | undefined, Pick<Hold, 'jobKey' | 'instance'>>();

  constructor(sources: Sources) {
    this.#sources = sources;
    sources.world.pods.subscribe((event) => {
      if (isNews(event)) this.#see(event.object);
    });
  }

  /**
   * Reads the replacements that a former leader has left. That leader may have let a hold expire.
   * The quota of an old task is certainly unused only if no task has started under the same Quota
   * since the old task ended.
   */
  inherit(): void {
    const { world, clock } = this.#sources;
    this.#inheritStored();
    const { old = [], others = [] } = Object.groupBy(world.pods.list(), (pod) =>
      this.#isOld(pod) ? 'old' : 'others',
    );
    if (old.length + this.byInstance.size === 0) return;
    // The old Pods are read first, so that each successor that exists already ends its hold.
    for (const pod of [...old.toSorted(byGeneration), ...others]) this.#see(pod);
    const starts = [...lastStartsByRole(others)];
    for (const replacement of this.byInstance.values()) {
      const { role, pod, terminal, terminalAtMs } = replacement.old;
      const isGone = world.pods.get(pod.metadata)?.metadata.uid !== pod.metadata.uid;
      const stoppedAtMs = clock.nowMs() - (clock.monotonicMs() - replacement.stoppedMs);
      const endedAtMs = terminalAtMs ?? (isGone ? stoppedAtMs : 0);
      replacement.hasGap = true;
      replacement.hasLapsed =
        (terminal || isGone) &&
        quotasOver(world, role).some(({ spec }) =>
          starts.some(([other, atMs]) => isWithin(other, spec.role) && atMs >= endedAtMs),
        );
    }
  }

  /**
   * Merges the replacements that PodSets store with those that this process saw before it led. It has
   * not asked any owner yet, so it keeps only recent ones whose PodSet is about to be reconciled.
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
      // A Pod that still exists is read again.
      if (world.pods.get(old.pod.metadata)?.metadata.uid === old.pod.metadata.uid) continue;
      const { holdMs = 0 } = ownerKindOf(old.pod.guest?.owner).succession ?? {};
      const isRecent =
        clock.monotonicMs() - stoppedMs < holdMs && world.pods.byIndex('podSet', jobKey).length > 0;
      if (!isRecent) continue;
      const key = this.#stored.get(old.pod.metadata.uid) ?? { jobKey, instance: old.instance };
      const renumbered = { ...old, instance: key.instance };
      this.byInstance.set(holdKey(key), { ...replacement, jobKey: key.jobKey, old: renumbered });
    }
    for (const { jobKey, old } of stored)
      if (!this.byInstance.has(holdKey({ jobKey, instance: old.instance })))
        this.#add({ jobKey, old, successor: old, hasFailed: false });
  }

  /** Adds the replacement of a guest whose successor is to start on `agent`, and returns its key. */
  addGuest(task: OldGuest, agent: AgentId): Pick<Hold, 'jobKey' | 'instance'> {
    const { resources, revocable } = task;
    const { jobKey, instance } = this.#keyFor(task);
    const old = { ...task, instance };
    this.#add({ jobKey, old, successor: { agent, resources, revocable }, hasFailed: false });
    return { jobKey, instance };
  }

  /**
   * Returns the PodSet and the number by which a guest's successor takes the held room. If the owner
   * does not number its Pods, this is an unused number, unless a former leader has stored one.
   */
  #keyFor({ pod, jobKey = '', instance }: OldGuest): Pick<Hold, 'jobKey' | 'instance'> {
    if (ownerKindOf(pod.guest?.owner).succession?.isNumbered === true) return { jobKey, instance };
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
    return isReplaced(pod) || leavesRoom(pod) || hasFailedWithoutQuota(this.#sources.world, pod);
  }

  #see(pod: Pod): void {
    const old = chargedTaskOf(pod);
    if (old?.jobKey === undefined) return;
    const { jobKey } = old;
    if (leavesRoom(pod)) this.addGuest(old, old.agent);
    else if (this.#isOld(pod))
      this.#add({ jobKey, old, successor: successorOf(old), hasFailed: !isReplaced(pod) });
    else {
      const key = holdKey({ jobKey, instance: old.instance });
      // A new leader may see the successor only after it has ended too.
      const isSuccessor = old.generation > (this.byInstance.get(key)?.old.generation ?? 0);
      if (!old.terminal || isSuccessor) this.byInstance.delete(key);
    }
  }

  #add(facts: Pick<Replacement, 'jobKey' | 'old' | 'successor' | 'hasFailed'>): void {
    const key = holdKey({ jobKey: facts.jobKey, instance: facts.old.instance });
    const stoppedMs = this.#sources.clock.monotonicMs();
    this.byInstance.set(key, { ...facts, stoppedMs, hasGap: false, hasLapsed: false });
  }
}

/** The numbers of successors start here, far above those that a PodSet gives to its other Pods. */
export const FIRST_SUCCESSOR = MAX_INDEX / 2;

const byGeneration = (left: Pod, right: Pod): number =>
  (chargedTaskOf(left)?.generation ?? 0) - (chargedTaskOf(right)?.generation ?? 0);

function isNews(event: CacheEvent<Pod>): boolean {
  if (event.kind !== 'modified') return event.kind === 'added';
  const { object, previous } = event;
  if (previous.guest?.isWaiting === true) return true;
  if (object.guest !== undefined)
    return leavesRoom(object) && !leavesRoom(previous) && !previous.metadata.deletionTimestamp;
  if (isReplaced(object) !== isReplaced(previous)) return true;
  return !isReplaced(object) && hasEnded(object) && !hasEnded(previous);
}

/** True for a task of a job that has ended without being stopped. */
const hasEnded = (pod: Pod): boolean =>
  pod.guest === undefined &&
  pod.metadata.deletionTimestamp === undefined &&
  chargedTaskOf(pod)?.terminal === true;

const quotasOver = ({ quotas }: Pick<World, 'quotas'>, role: string) =>
  quotas.list().filter(({ spec }) => isWithin(role, spec.role));

/** True if the Quota of the role, or of a role above it, is not met. */
export const isOverCommitted = (world: Pick<World, 'quotas'>, role: string): boolean =>
  quotasOver(world, role).some(({ status }) =>
    status?.conditions?.some(
      (condition) => condition.type === 'OverCommitted' && condition.status === 'True',
    ),
  );

const hasFailedWithoutQuota = (world: Sources['world'], pod: Pod): boolean =>
  hasEnded(pod) && isOverCommitted(world, chargedTaskOf(pod)?.role ?? '');

function lastStartsByRole(pods: readonly Pod[]): ReadonlyMap<string, number> {
  const starts = new Map<string, number>();
  for (const task of pods.flatMap((pod) => chargedTaskOf(pod) ?? []))
    if (!task.terminal)
      starts.set(task.role, Math.max(task.createdAtMs, starts.get(task.role) ?? 0));
  return starts;
}

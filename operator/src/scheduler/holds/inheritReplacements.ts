/**
 * A `Replacement` is the leader's record in memory of a stopped task whose room and quota are kept
 * for its successor. A new leader rebuilds these records here. Where it cannot know what the former
 * leader did, it assumes that the room or quota went to other work.
 */

import { isWithin } from '../../../../common/model/rolePaths.ts';
import { parseTime } from '../../../../common/model/timestamps.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { holdKey } from '../../capacity/hold.ts';
import { quotasOver } from '../../capacity/roleTable.ts';
import type { World } from '../../runtime/world.ts';
import { ownerKindOf } from '../../tasks/ownerKinds.ts';
import { killRequestedMs } from '../../tasks/podTimes.ts';
import { isReplaced } from '../../tasks/successor.ts';
import { chargedTaskOf } from '../../tasks/taskView.ts';
import { TIME_LIMITS } from './decideReplacement.ts';
import { CAUSES, isCause, type Replacement, renumbered } from './replacement.ts';
import type { ReplacementSources, Replacements } from './replacements.ts';
import type { Entry, ReplacementTable } from './replacementTable.ts';
import { type OldTask, oldTasksIn } from './storedReplacements.ts';

/** Restores the replacements of a former leader, from Pods and statuses. */
export function inheritReplacements(replacements: Replacements, sources: ReplacementSources): void {
  const { all } = replacements;
  const { world } = sources;
  inheritStored(replacements, sources);
  const { old = [], others = [] } = Object.groupBy(world.pods.list(), (pod) =>
    replacements.isOld(pod) ? 'old' : 'others',
  );
  if (old.length + all.entries.size === 0) return;
  // An *old* Pod leaves its room or quota to a successor. `see` adds a replacement for such a Pod,
  // and deletes it again for the Pod of its successor. So the old Pods must come first.
  for (const pod of [...old.toSorted(byGeneration), ...others]) replacements.see(pod);
  for (const entry of all.list())
    if (mayHaveBeenVictim(world, entry.replacement)) all.delete(entry);
  markLapsed(all, others, world);
  markOverCommitted(all, sources);
}

/**
 * Merges the guests' replacements from two sources. A former leader stored some in PodSets. This
 * process observed others as a standby, without checking them against the guest's owner. So it
 * keeps one only if it is recent and its PodSet still has Pods, and will thus be reconciled soon.
 */
function inheritStored(replacements: Replacements, { world, clock }: ReplacementSources): void {
  const { all, storedKeys } = replacements;
  const stored = world.podSets.list().flatMap(oldTasksIn);
  for (const { jobKey, old } of stored)
    storedKeys.set(old.pod.metadata.uid, { jobKey, instance: old.instance });
  // Take the observed replacements out, and put back those that still hold, under their stored keys.
  const observed = all.list().filter(({ replacement }) => replacement.old.pod.guest !== undefined);
  for (const entry of observed) all.delete(entry);
  for (const { replacement } of observed) {
    const { jobKey, old, cause, stoppedMs } = replacement;
    // `inheritReplacements` adds a Pod that still exists again, from the cache.
    if (!isGone(world, old)) continue;
    const { holdMs } = ownerKindOf(old.pod.guest?.owner).succession;
    const isRecent =
      clock.monotonicMs() - stoppedMs < holdMs && world.pods.byIndex('podSet', jobKey).length > 0;
    const storedKey = storedKeys.get(old.pod.metadata.uid);
    const isStoredEviction = CAUSES[cause].isEvicted && storedKey !== undefined;
    if (!isRecent || isStoredEviction) continue;
    all.add(storedKey ? renumbered(replacement, storedKey) : replacement);
  }
  // Each stored record begins a replacement, unless its instance has got an observed one.
  for (const { jobKey, old, cause = '' } of stored)
    if (!all.get({ jobKey, instance: old.instance }))
      replacements.begin({ jobKey, old, successor: old, cause: isCause(cause) ? cause : 'update' });
}

/**
 * Restores which instances wait because of a drain. Call it after `inheritReplacements`, because a
 * drained Pod that still exists says more than its stored record.
 */
export function inheritDrained(replacements: Replacements, sources: ReplacementSources): void {
  const uids = sources.world.podSets.list().flatMap(({ status }) => status?.drained ?? []);
  replacements.drainedPods = new Set(uids);
  for (const { jobKey, instance, old } of sources.storedDrains?.() ?? []) {
    replacements.drained.set(holdKey({ jobKey, instance }), true);
    if (old && !replacements.all.get({ jobKey, instance }))
      replacements.begin({ jobKey, old, successor: old, cause: 'drain', hasLapsed: true });
  }
}

/**
 * True if the former leader itself may have evicted the guest, so that its room is not for its
 * successor: the PodSet is a gang, or records a preemption or a move at about that time or later.
 */
function mayHaveBeenVictim(
  { podSets }: World,
  { old: { pod, stored }, cause }: Replacement,
): boolean {
  if (!CAUSES[cause].isEvicted || pod.guest === undefined || stored) return false;
  const { status } = podSets.get({ ...pod.metadata, name: pod.guest.set }) ?? {};
  const { preempted = [], moves = [], gang } = status ?? {};
  const fromMs = (killRequestedMs(pod) ?? 0) - TIME_LIMITS.stepMs;
  return gang !== undefined || [...preempted, ...moves].some(({ at }) => parseTime(at) >= fromMs);
}

/**
 * Sets `hasLapsed`, which means that the successor no longer inherits the old task's quota. The
 * former leader may have let the hold expire. So the quota lapses if any task has started under the
 * same Quota since the old task ended.
 */
function markLapsed(all: ReplacementTable, pods: Pod[], world: World) {
  const entries = all.list();
  const live = pods
    .filter(mayHaveTakenQuota(entries))
    .flatMap((pod) => chargedTaskOf(pod) ?? [])
    .filter(({ terminal }) => !terminal);
  // A guest that has started and left again passes the quota to its successor, so it counts too.
  const oldGuests = entries.map((each) => each.replacement.old).filter(({ pod }) => pod.guest);
  const starts = [...lastStartsByRole([...live, ...oldGuests])];
  for (const entry of entries) {
    const { old, stoppedAtMs } = entry.replacement;
    const endedAtMs = endOf(old) ?? (isGone(world, old) ? stoppedAtMs : 0);
    const hasEnded = old.terminal || isGone(world, old);
    const hasStartSince = (quotaRole: string): boolean =>
      starts.some(([role, atMs]) => isWithin(role, quotaRole) && atMs >= endedAtMs);
    const hasLapsed =
      hasEnded && quotasOver(world, old.role).some(({ spec }) => hasStartSince(spec.role));
    all.update(entry, { ...entry.replacement, hasLapsed });
  }
}

/**
 * Marks the old tasks whose role was above a limit. A workload's old tasks are judged together,
 * because they all still counted when the former leader judged them.
 */
function markOverCommitted(all: ReplacementTable, { allocation }: ReplacementSources): void {
  const kept = all.list().filter(({ replacement }) => !replacement.hasLapsed);
  for (const entries of Map.groupBy(kept, ({ jobKey }) => jobKey).values()) {
    const old = entries.map(({ replacement }) => replacement.old);
    if (!allocation().limits.lacksQuota(old)) continue;
    for (const entry of entries)
      all.update(entry, { ...entry.replacement, wasOverCommitted: true });
  }
}

/**
 * Returns a filter that drops the successors of an update's other instances. Such a task uses the
 * quota of its own old task, and may start in the very second in which another old task ends.
 */
function mayHaveTakenQuota(entries: readonly Entry[]): (pod: Pod) => boolean {
  const byJob = Map.groupBy(entries, ({ jobKey }) => jobKey);
  return (pod) => {
    const { jobKey = '', generation = 0, createdAtMs = 0 } = chargedTaskOf(pod) ?? {};
    const startedAroundItsEnd = ({ replacement }: Entry): boolean =>
      createdAtMs < (endOf(replacement.old) ?? Infinity) + TIME_LIMITS.stepMs;
    const isJobSuccessor = generation !== 0 && pod.guest === undefined;
    return !(isJobSuccessor && byJob.get(jobKey)?.every(startedAroundItsEnd));
  };
}

const isGone = ({ pods }: World, { pod: { metadata } }: OldTask): boolean =>
  pods.get(metadata)?.metadata.uid !== metadata.uid;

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

function lastStartsByRole(tasks: readonly OldTask[]): ReadonlyMap<string, number> {
  const starts = new Map<string, number>();
  for (const { role, createdAtMs } of tasks)
    if (createdAtMs !== undefined) starts.set(role, Math.max(createdAtMs, starts.get(role) ?? 0));
  return starts;
}

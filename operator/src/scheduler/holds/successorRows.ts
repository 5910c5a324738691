import { memoize } from '../../../../common/model/memo.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { allowsNode } from '../../placement/gather/possibleNodes.ts';
import { guestRulesOf } from '../../placement/guestRules.ts';
import { cacheKey } from '../../runtime/objectIndex.ts';
import type { World } from '../../runtime/world.ts';
import { isLostWithNode } from '../../tasks/endCause.ts';
import { ownerKindOf } from '../../tasks/ownerKinds.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { stuckAfterMs } from '../../tasks/terminating.ts';
import type { Demand, Workload } from '../workload.ts';
import { type Dependencies, OVER_COMMITTED } from './holdTable.ts';
import { MAX_VACANT_MS, type Replacement } from './replacements.ts';

// The facts and deadlines from which a successor's row in the table of holds is derived.

/**
 * The same limit as `MAX_VACANT_MS`, for a successor that must preempt. It is longer because the
 * successor needs a preemption pass, and that pass may run late.
 */
export const MAX_PREEMPTING_VACANT_MS = 40_000;
/**
 * Maximum time for which a successor has a whole hold while the old task is still stopping. A
 * larger successor holds extra room. After this time, other tasks may use the extra room until the
 * old task has ended. The old task's own room stays held, unless its Pod is stuck in Terminating.
 */
export const MAX_STOPPING_MS = 60_000;

/** How long a rollout keeps a vacancy or a turn at most: the default `progressDeadlineSeconds`. */
export const MAX_ROLLOUT_MS = 600_000;

export const demandsByInstance = memoize(
  (pending: readonly Demand[]) => new Map(pending.map((demand) => [demand.task.instance, demand])),
);

/** Returns what the hold of one successor reads of its workload. */
export function factsOf(workload: Workload | undefined, { instance }: Replacement['old']) {
  if (workload === undefined) return [];
  const { uid, role, tier, priority, isUpdating, pending } = workload;
  const { task, notBeforeMs } = demandsByInstance(pending).get(instance) ?? {};
  return [uid, role, tier, priority, isUpdating, workload.needs(instance), task, notBeforeMs];
}

/** Returns the old task of a replacement, unless it counts as ended. */
export function liveOldTask(
  { pods }: Pick<World, 'pods'>,
  { old, isLost }: Replacement,
): TaskView | undefined {
  const pod = pods.get(old.pod.metadata);
  if (pod === undefined || pod.metadata.uid !== old.pod.metadata.uid) return undefined;
  const task = taskViewOf(pod);
  // The node of a guest may be reported as down only after the guest's deletion.
  const mayBeLost = isLost || (pod.guest && !ownerKindOf(pod.guest.owner).succession.isNumbered);
  return task.terminal || (mayBeLost && isLostWithNode(pod)) ? undefined : task;
}

/** True if the node suits neither the successor nor the Pod that a rollback would bring back. */
export function servesNobody(
  world: Parameters<typeof allowsNode>[0] & Pick<World, 'nodes'>,
  { old, isUnusable }: Replacement,
  pending: Demand | undefined,
): boolean {
  const node = world.nodes.get({ name: old.agent });
  // A stored record lacks the rules of the old Pod.
  if (!isUnusable || !pending || !node || !('spec' in old.pod)) return false;
  const { group } = pending.task;
  const former = { ...group, ...guestRulesOf(old.pod as Pod) };
  return !allowsNode(world, group, node) && !allowsNode(world, former, node);
}

/** Notes the events and the times that outdate the row of a replacement. */
export function noteDependencies(
  replacement: Replacement,
  live: TaskView | undefined,
  on: Dependencies,
  nowMs: Record<'monotonic' | 'wall', number>,
): void {
  const { old, successor, stoppedMs, endedMs, claimedMs = Infinity, dueMs = 0 } = replacement;
  on.topics.push(OVER_COMMITTED, old.agent, successor.agent, cacheKey(old.pod.metadata));
  const { holdMs } = ownerKindOf(old.pod.guest?.owner).succession;
  const waits = [MAX_VACANT_MS, MAX_PREEMPTING_VACANT_MS, MAX_STOPPING_MS, MAX_ROLLOUT_MS, holdMs];
  const times = [claimedMs + MAX_VACANT_MS, ...waits.map((ms) => (endedMs ?? stoppedMs) + ms)];
  on.untilMs = Math.min(...times.filter((atMs) => atMs > nowMs.monotonic));
  const wallMs = live ? stuckAfterMs(live.pod) + 1 : dueMs + MAX_VACANT_MS;
  if (wallMs > nowMs.wall) on.untilWallMs = wallMs;
}

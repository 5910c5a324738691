import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import type { Resources } from '../../../../common/model/resources.ts';
import { isWithin } from '../../../../common/model/rolePaths.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { holdKey } from '../../capacity/hold.ts';
import type { AgentFigures } from '../../capacity/snapshot.ts';
import type { CacheEvent } from '../../runtime/cache.ts';
import type { World } from '../../runtime/world.ts';
import { isReplaced, type Successor, successorOf } from '../../tasks/successor.ts';
import { chargedTaskOf, type TaskView } from '../../tasks/taskView.ts';

/** A task that an update has stopped, and whose successor does not exist yet. */
export interface Replacement {
  readonly jobKey: string;
  /** The old task when it was first seen stopping. */
  readonly old: TaskView;
  readonly successor: Successor;
  /**
   * True if the task was not stopped, but failed while its role was over-committed. Such a role
   * would not get the quota back, so an update needs the hold in order to retry or to roll back.
   */
  readonly hasFailed: boolean;
  /** Monotonic times at which the old task was first seen stopping, and first seen ended. */
  readonly stoppedMs: number;
  endedMs?: number;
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

interface Sources {
  readonly world: Pick<World, 'pods' | 'quotas'>;
  readonly clock: Clock;
}

const MAX_REPLACEMENTS = 10_000;

/**
 * Returns the replacements by `holdKey`, and keeps them current. An entry is added when an update
 * stops a task, and is deleted when its instance has a live Pod again.
 */
export function watchReplacements({ world, clock }: Sources): BoundedMap<string, Replacement> {
  const replacements = new BoundedMap<string, Replacement>(MAX_REPLACEMENTS);
  const isOld = (pod: Pod): boolean => isReplaced(pod) || hasFailedWithoutQuota(world, pod);
  const see = (pod: Pod, { hasGap }: Pick<Replacement, 'hasGap'>): void => {
    const old = chargedTaskOf(pod);
    if (old?.jobKey === undefined) return;
    const { jobKey } = old;
    const key = holdKey({ jobKey, instance: old.instance });
    if (isOld(pod)) {
      const times = { stoppedMs: clock.monotonicMs(), hasGap, hasLapsed: false };
      const hasFailed = !isReplaced(pod);
      replacements.set(key, { jobKey, old, successor: successorOf(old), hasFailed, ...times });
    } else if (!old.terminal) replacements.delete(key);
  };
  // The old Pods are read first, so that each successor that exists already ends its hold.
  const { old = [], others = [] } = Object.groupBy(world.pods.list(), (pod) =>
    isOld(pod) ? 'old' : 'others',
  );
  if (old.length > 0)
    for (const pod of [...old.toSorted(byGeneration), ...others]) see(pod, { hasGap: true });
  markLapsed(world, [...replacements.values()]);
  world.pods.subscribe((event) => {
    if (isNews(event)) see(event.object, { hasGap: false });
  });
  return replacements;
}

const byGeneration = (left: Pod, right: Pod): number =>
  (chargedTaskOf(left)?.generation ?? 0) - (chargedTaskOf(right)?.generation ?? 0);

function isNews(event: CacheEvent<Pod>): boolean {
  if (event.kind !== 'modified') return event.kind === 'added';
  const { object, previous } = event;
  if (previous.guest?.isGated === true) return true;
  return isReplaced(object) ? !isReplaced(previous) : hasEnded(object) && !hasEnded(previous);
}

/** True for a task of a job that has ended without being stopped. */
const hasEnded = (pod: Pod): boolean =>
  pod.guest === undefined &&
  pod.metadata.deletionTimestamp === undefined &&
  chargedTaskOf(pod)?.terminal === true;

const quotasOver = ({ quotas }: Sources['world'], role: string) =>
  quotas.list().filter(({ spec }) => isWithin(role, spec.role));

const hasFailedWithoutQuota = (world: Sources['world'], pod: Pod): boolean =>
  hasEnded(pod) &&
  quotasOver(world, chargedTaskOf(pod)?.role ?? '').some(({ status }) =>
    status?.conditions?.some(
      (condition) => condition.type === 'OverCommitted' && condition.status === 'True',
    ),
  );

/**
 * A new leader does not know whether the former leader has let a hold expire. The quota of an old
 * task is certainly unused if no task has started under the same Quota since the old task ended.
 */
function markLapsed(world: Sources['world'], replacements: readonly Replacement[]): void {
  const ended = replacements.filter(({ old }) => old.terminal);
  if (ended.length === 0) return;
  const lastStartMs = new Map<string, number>();
  for (const task of world.pods.list().flatMap((pod) => chargedTaskOf(pod) ?? []))
    if (!task.terminal)
      lastStartMs.set(task.role, Math.max(task.createdAtMs, lastStartMs.get(task.role) ?? 0));
  for (const replacement of ended) {
    const { role, terminalAtMs = 0 } = replacement.old;
    replacement.hasLapsed = quotasOver(world, role).some(({ spec }) =>
      [...lastStartMs].some(([other, atMs]) => isWithin(other, spec.role) && atMs >= terminalAtMs),
    );
  }
}

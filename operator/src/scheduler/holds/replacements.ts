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
import { chargedTaskOf } from '../../tasks/taskView.ts';
import { type OldTask, oldTasksIn } from './storedReplacements.ts';

/** A task that an update has stopped, and whose successor does not exist yet. */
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
    for (const { jobKey, old } of world.podSets.list().flatMap(oldTasksIn))
      if (!this.byInstance.has(holdKey({ jobKey, instance: old.instance })))
        this.#add({ jobKey, old, successor: old, hasFailed: false });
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

  #isOld(pod: Pod): boolean {
    return isReplaced(pod) || hasFailedWithoutQuota(this.#sources.world, pod);
  }

  #see(pod: Pod): void {
    const old = chargedTaskOf(pod);
    if (old?.jobKey === undefined) return;
    const { jobKey } = old;
    if (this.#isOld(pod))
      this.#add({ jobKey, old, successor: successorOf(old), hasFailed: !isReplaced(pod) });
    else if (!old.terminal) this.byInstance.delete(holdKey({ jobKey, instance: old.instance }));
  }

  #add(facts: Pick<Replacement, 'jobKey' | 'old' | 'successor' | 'hasFailed'>): void {
    const key = holdKey({ jobKey: facts.jobKey, instance: facts.old.instance });
    const stoppedMs = this.#sources.clock.monotonicMs();
    this.byInstance.set(key, { ...facts, stoppedMs, hasGap: false, hasLapsed: false });
  }
}

const byGeneration = (left: Pod, right: Pod): number =>
  (chargedTaskOf(left)?.generation ?? 0) - (chargedTaskOf(right)?.generation ?? 0);

function isNews(event: CacheEvent<Pod>): boolean {
  if (event.kind !== 'modified') return event.kind === 'added';
  const { object, previous } = event;
  if (previous.guest?.isGated === true) return true;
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

import { BoundedMap } from '../../../common/model/boundedMap.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { CacheReader } from '../runtime/cache.ts';
import { type EndCause, endOfPod } from '../tasks/endCause.ts';
import { chargedTaskOf, type TaskView } from '../tasks/taskView.ts';
import { waitingErrorOf } from '../tasks/waitingError.ts';

const MEMORY_MS = 3_600_000;
/** The members of a gang crash within this time after the first one. */
const AFTERMATH_MS = 60_000;
const MAX_WORKLOADS = 10_000;
const MAX_FAILURES = 64;

/** The ends for which a node may be to blame. A task that exceeds its own limits does so anywhere. */
const FAILURES: ReadonlySet<EndCause | undefined> = new Set<EndCause>([
  'failed',
  'launchFailed',
  'unstartable',
  'unhealthy',
  'refused',
  'evicted',
  'vanished',
  'vanishedDuringLaunch',
]);

interface Failure {
  readonly podUid: string | undefined;
  readonly agent: string;
  readonly atMs: number;
  /** False if the task ran when another one failed, and followed it closely. */
  readonly isFirst: boolean;
}

const NONE: ReadonlyMap<string, number> = new Map();

/**
 * Remembers for an hour where the tasks of each workload have failed, even if their Pods are deleted.
 * A new process knows only the failed Pods that still exist.
 */
export class FailureBook {
  readonly #clock: Clock;
  readonly #byJob = new BoundedMap<string, readonly Failure[]>(MAX_WORKLOADS);

  constructor(pods: CacheReader<Pod>, clock: Clock) {
    this.#clock = clock;
    pods.track((before, after) => {
      const pod = after ?? before;
      if (!pod?.spec.nodeName || !hasFailed(pod, after === undefined)) return;
      const task = before && hasFailed(before) ? undefined : chargedTaskOf(pod);
      const endedMs = before ? undefined : task?.terminalAtMs;
      if (task) this.#add(task, Math.min(clock.nowMs(), endedMs ?? Infinity));
    });
  }

  /** Counts a workload's failures by agent. One that has followed another counts half. */
  readonly of = (jobUid: string): ReadonlyMap<string, number> => {
    if (!this.#byJob.has(jobUid)) return NONE;
    const counts = new Map<string, number>();
    for (const { agent, isFirst } of this.#recent(jobUid))
      counts.set(agent, (counts.get(agent) ?? 0) + (isFirst ? 1 : 0.5));
    return counts;
  };

  #recent(jobUid: string): readonly Failure[] {
    const sinceMs = this.#clock.nowMs() - MEMORY_MS;
    return this.#byJob.get(jobUid)?.filter(({ atMs }) => atMs > sinceMs) ?? [];
  }

  #add({ jobUid, agent, createdAtMs, pod }: TaskView, atMs: number): void {
    if (jobUid === undefined || atMs <= this.#clock.nowMs() - MEMORY_MS) return;
    const [known, podUid] = [this.#recent(jobUid), pod.metadata.uid];
    if (known.some((other) => other.podUid === podUid)) return;
    // A creation time is rounded down to seconds.
    const fromMs = Math.max(createdAtMs + 1000, atMs - AFTERMATH_MS);
    const isFirst = !known.some((other) => other.atMs >= fromMs && other.atMs <= atMs);
    const all = [...known, { podUid, agent, atMs, isFirst }];
    // The many members of a gang must not displace the one that failed first.
    const follower = all.findIndex((failure) => !failure.isFirst);
    if (all.length > MAX_FAILURES) all.splice(Math.max(0, follower), 1);
    this.#byJob.set(jobUid, all);
  }
}

/** A Pod that is stopped while a container waits with an error has failed too. */
const hasFailed = (pod: Pod, isGone = false): boolean =>
  FAILURES.has(endOfPod(pod)) ||
  ((isGone || pod.metadata.deletionTimestamp !== undefined) && waitingErrorOf(pod) !== undefined);

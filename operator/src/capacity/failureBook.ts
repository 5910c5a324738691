import { BoundedMap } from '../../../common/model/boundedMap.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import { BATCH_JOBS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { CacheReader } from '../runtime/cache.ts';
import type { RetriedFailure } from '../runtime/world.ts';
import { type EndCause, endOfPod } from '../tasks/endCause.ts';
import { chargedTaskOf, type TaskView } from '../tasks/taskView.ts';
import { waitingErrorOf } from '../tasks/waitingError.ts';

export const MEMORY_MS = 3_600_000;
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

interface Failure extends RetriedFailure {
  readonly podUid: string | undefined;
  readonly ownerUid: string | undefined;
  readonly atMs: number;
  /** False if the task ran when another one failed, and followed it closely. */
  readonly isFirst: boolean;
  readonly isRetried: boolean;
}

const NONE: ReadonlyMap<string, number> = new Map();

/**
 * Remembers for an hour where the tasks of each workload have failed, even if their Pods are deleted.
 * A new process knows only the failed Pods that still exist.
 */
export class FailureBook {
  readonly #pods: CacheReader<Pod>;
  readonly #clock: Clock;
  readonly #byJob = new BoundedMap<string, readonly Failure[]>(MAX_WORKLOADS);

  constructor(pods: CacheReader<Pod>, clock: Clock) {
    this.#pods = pods;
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

  /** A Job that is created again has the PodSet of the former one, but its Pods are first tries. */
  readonly retriedOf = (jobUid: string): readonly RetriedFailure[] => {
    const retried = this.#recent(jobUid).filter((failure) => failure.isRetried);
    const guests = retried.length === 0 ? [] : this.#pods.byIndex('podSet', jobUid);
    const next = guests.find(({ spec, metadata }) => !spec.nodeName && !metadata.deletionTimestamp);
    return retried.filter(({ ownerUid }) => !next || ownerUid === controllerOf(next)?.uid);
  };

  #recent(jobUid: string): readonly Failure[] {
    const nowMs = this.#clock.nowMs();
    return this.#byJob.get(jobUid)?.filter(({ untilMs }) => untilMs > nowMs) ?? [];
  }

  #add(task: TaskView, atMs: number): void {
    const { jobUid, instance, agent, createdAtMs, pod } = task;
    const untilMs = atMs + MEMORY_MS;
    if (jobUid === undefined || untilMs <= this.#clock.nowMs()) return;
    const [known, podUid] = [this.#recent(jobUid), pod.metadata.uid];
    if (known.some((other) => other.podUid === podUid)) return;
    // A creation time is rounded down to seconds.
    const fromMs = Math.max(createdAtMs + 1000, atMs - AFTERMATH_MS);
    const isFirst = !known.some((other) => other.atMs >= fromMs && other.atMs <= atMs);
    const added = { podUid, instance, agent, atMs, untilMs, isFirst, isRetried: isRetried(task) };
    const all = [...known, { ...added, ownerUid: controllerOf(pod)?.uid }].sort(
      (left, right) => left.atMs - right.atMs,
    );
    // The many members of a gang must not displace the one that failed first.
    const follower = all.findIndex((failure) => !failure.isFirst);
    if (all.length > MAX_FAILURES) all.splice(Math.max(0, follower), 1);
    this.#byJob.set(jobUid, all);
  }
}

/** Only batch work has a limited number of retries. A kubelet's refusal has a shorter wait of its own. */
const isRetried = ({ pod, jobKey = '' }: TaskView): boolean =>
  (pod.guest ? controllerOf(pod)?.kind === BATCH_JOBS.kind : jobKey.startsWith('AdhocJob/')) &&
  endOfPod(pod) !== 'refused';

/** A Pod that is stopped while a container waits with an error has failed too. */
const hasFailed = (pod: Pod, isGone = false): boolean =>
  FAILURES.has(endOfPod(pod)) ||
  ((isGone || pod.metadata.deletionTimestamp !== undefined) && waitingErrorOf(pod) !== undefined);

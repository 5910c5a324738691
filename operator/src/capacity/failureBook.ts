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
/** Kubernetes rounds timestamps down to seconds, so the real time may be this much later. */
const ROUNDING_MS = 1_000;
const MAX_WORKLOADS = 10_000;
const MAX_AGENTS = 10_000;
const MAX_FAILURES = 64;

/** The ends for which a node may be to blame. A task that exceeds its own limits does so anywhere. */
const FAILURES: ReadonlySet<EndCause | undefined> = new Set<EndCause>([
  'failed',
  'launchFailed',
  'unstartable',
  'unhealthy',
  'evicted',
  'vanished',
  'vanishedDuringLaunch',
]);

/** A failed task. A `jobUid` names its workload, and `ownerUid` the controller of its Pod. */
interface Failure extends Omit<RetriedFailure, 'isAvoided'> {
  readonly podUid: string | undefined;
  readonly ownerUid: string | undefined;
  /** False if another task of the workload failed shortly before, while this one ran, as in a gang. */
  readonly isRootCause: boolean;
  /** True if the failure uses up one of a limited number of retries. */
  readonly isRetried: boolean;
  /** True if the same job has had another retried failure on the agent, within an hour of this one. */
  readonly isRepeated: boolean;
}

/** A Pod that has succeeded, or has failed after the kubelet accepted it. */
interface End {
  readonly podUid: string | undefined;
  readonly atMs: number;
  readonly isFailure: boolean;
}

const NONE: ReadonlyMap<string, number> = new Map();

/**
 * Remembers for an hour where the tasks of each workload have failed, even if their Pods are
 * deleted, so that placement can send a retry elsewhere. A new process knows only the ended Pods
 * that still exist.
 *
 * One failure says little about an agent, so a retry only prefers the other agents. A retry avoids
 * an agent in two cases:
 * - The last two Pods there have both failed, whatever their jobs.
 * - Its own job has failed there twice. This finds broken GPUs on an agent where other Pods
 *   succeed.
 *
 * The Pods of a Kubernetes Job share their retries. A Job of many hours would use them up if it
 * went back to a broken agent once an hour. So its repeated failures are remembered until an hour
 * after its last success.
 */
export class FailureBook {
  readonly #pods: CacheReader<Pod>;
  readonly #clock: Clock;
  readonly #byJob = new BoundedMap<string, readonly Failure[]>(MAX_WORKLOADS);
  /** The last two ends on each agent, the older one first. */
  readonly #byAgent = new BoundedMap<string, readonly End[]>(MAX_AGENTS);
  /** The last success of each Kubernetes Job, by its UID. */
  readonly #succeededMs = new BoundedMap<string | undefined, number>(MAX_WORKLOADS);

  constructor(pods: CacheReader<Pod>, clock: Clock) {
    this.#pods = pods;
    this.#clock = clock;
    pods.track((before, after) => {
      const pod = after ?? before;
      if (!pod?.spec.nodeName) return;
      const isGone = after === undefined;
      const outcome = outcomeOf(pod, isGone);
      const isNewOutcome = outcome && (!before || outcomeOf(before) !== outcome);
      if (!isNewOutcome) return;
      const task = chargedTaskOf(pod);
      if (task === undefined) return;
      // A Pod that is new to the cache may have ended long ago.
      const endedMs = before ? undefined : task.terminalAtMs;
      const atMs = Math.min(clock.nowMs(), endedMs ?? Infinity);
      if (outcome === 'succeeded') this.#addSuccess(task, atMs);
      else this.#addFailure(task, atMs);
      if (outcome !== 'refused') this.#addEnd(task, atMs, outcome === 'failed');
    });
  }

  /** Counts a workload's failures by agent. A failure that is not `isRootCause` counts half. */
  readonly of = (jobUid: string): ReadonlyMap<string, number> => {
    if (!this.#byJob.has(jobUid)) return NONE;
    const counts = new Map<string, number>();
    for (const { agent, isRootCause } of this.#recent(jobUid))
      counts.set(agent, (counts.get(agent) ?? 0) + (isRootCause ? 1 : 0.5));
    return counts;
  };

  /** Returns the recent failures that a workload retries, and whether the retry must avoid each agent. */
  readonly retriedOf = (jobUid: string): readonly RetriedFailure[] => {
    const retried = this.#recent(jobUid).filter((failure) => failure.isRetried);
    const guests = retried.length === 0 ? [] : this.#pods.byIndex('podSet', jobUid);
    const waitingPod = guests.find(
      ({ spec, metadata }) => !spec.nodeName && !metadata.deletionTimestamp,
    );
    const succeeded = guests.filter((pod) => pod.status?.phase === 'Succeeded');
    // A Job that is created again has the same PodSet, but not the failures of the former Job.
    return retried
      .filter(({ ownerUid }) => !waitingPod || ownerUid === controllerOf(waitingPod)?.uid)
      .filter((failure) => !isOvercome(failure, succeeded))
      .map((failure) => ({
        ...failure,
        isAvoided: failure.isRepeated || this.#failsEveryPod(failure.agent),
      }));
  };

  #failsEveryPod(agent: string): boolean {
    const [older, newer] = this.#byAgent.get(agent) ?? [];
    return Boolean(older?.isFailure && newer?.isFailure && newer.atMs - older.atMs < MEMORY_MS);
  }

  #addEnd({ agent, pod }: TaskView, atMs: number, isFailure: boolean): void {
    const podUid = pod.metadata.uid;
    const others = this.#byAgent.get(agent)?.filter((end) => end.podUid !== podUid) ?? [];
    this.#byAgent.set(agent, [...others, { podUid, atMs, isFailure }].sort(byTime).slice(-2));
  }

  #recent(jobUid: string): readonly Failure[] {
    const nowMs = this.#clock.nowMs();
    return (this.#byJob.get(jobUid) ?? [])
      .map((failure) => this.#renewed(failure))
      .filter(({ untilMs }) => untilMs > nowMs);
  }

  /** Extends a repeated failure until an hour after the last success of its Job. */
  #renewed(failure: Failure): Failure {
    const succeededMs = failure.isRepeated ? (this.#succeededMs.get(failure.ownerUid) ?? 0) : 0;
    return succeededMs > failure.atMs ? { ...failure, untilMs: succeededMs + MEMORY_MS } : failure;
  }

  #addSuccess(task: TaskView, atMs: number): void {
    if (!task.pod.guest || !isRetried(task)) return;
    const ownerUid = controllerOf(task.pod)?.uid;
    this.#succeededMs.set(ownerUid, Math.max(atMs, this.#succeededMs.get(ownerUid) ?? 0));
  }

  #addFailure(task: TaskView, atMs: number): void {
    const { jobUid, instance, agent, createdAtMs, pod } = task;
    const untilMs = atMs + MEMORY_MS;
    if (jobUid === undefined) return;
    // Expired failures stay, because a success may renew them. A new process reads them in any order.
    const known = this.#byJob.get(jobUid) ?? [];
    const podUid = pod.metadata.uid;
    if (known.some((other) => other.podUid === podUid)) return;
    const fromMs = Math.max(createdAtMs + ROUNDING_MS, atMs - AFTERMATH_MS);
    const isRootCause = !known.some((other) => other.atMs >= fromMs && other.atMs <= atMs);
    const ownerUid = controllerOf(pod)?.uid;
    const added = { podUid, ownerUid, instance, agent, atMs, untilMs, isRootCause };
    const isRepetition = (other: Failure): boolean =>
      other.agent === agent &&
      other.ownerUid === ownerUid &&
      Math.abs(other.atMs - atMs) < MEMORY_MS &&
      other.isRetried &&
      isRetried(task);
    const all = [
      ...known.map((other) => (isRepetition(other) ? { ...other, isRepeated: true } : other)),
      { ...added, isRetried: isRetried(task), isRepeated: known.some(isRepetition) },
    ].sort(byTime);
    // A full list drops an expired or consequent failure, or else the oldest. So the many members of
    // a gang do not displace the one that failed first.
    const expendableAt = all.findIndex(
      (failure) => !failure.isRootCause || failure.untilMs <= atMs,
    );
    if (all.length > MAX_FAILURES) all.splice(expendableAt < 0 ? 0 : expendableAt, 1);
    this.#byJob.set(jobUid, all);
  }
}

/** Only batch work has a limited number of retries. A kubelet's refusal has a shorter wait of its own. */
const isRetried = ({ pod, jobKey = '' }: TaskView): boolean =>
  (pod.guest ? controllerOf(pod)?.kind === BATCH_JOBS.kind : jobKey.startsWith('AdhocJob/')) &&
  endOfPod(pod) !== 'refused';

/**
 * True if a failure of a Kubernetes Job can be forgotten: since then, its instance has succeeded,
 * and so has a Pod on its agent. The first alone is not enough, because the Job's next Pod gets the
 * same instance number. A broken agent would then fail one Pod for each that succeeds, until the
 * Job has no retries left.
 */
function isOvercome({ instance, agent, atMs }: Failure, succeeded: readonly Pod[]): boolean {
  const later = succeeded.filter(({ guest }) => (guest?.admittedAtMs ?? 0) + ROUNDING_MS > atMs);
  return (
    later.some(({ guest }) => guest?.instance === instance) &&
    later.some(({ spec }) => spec.nodeName === agent)
  );
}

/** A Pod that is stopped while a container waits with an error has failed too. */
function outcomeOf(pod: Pod, isGone = false): 'succeeded' | 'failed' | 'refused' | undefined {
  const cause = endOfPod(pod);
  if (cause === 'finished') return 'succeeded';
  if (cause === 'refused') return cause;
  const isStopped = isGone || pod.metadata.deletionTimestamp !== undefined;
  return FAILURES.has(cause) || (isStopped && waitingErrorOf(pod)) ? 'failed' : undefined;
}

const byTime = (left: { atMs: number }, right: { atMs: number }): number => left.atMs - right.atMs;

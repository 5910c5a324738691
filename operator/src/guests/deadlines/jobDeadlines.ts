import { UNTRACKED_AT } from '../../../../common/model/guest.ts';
import type { JobFault } from '../../../../common/model/job.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { isKubeError } from '../../../../common/ports/kubeApi.ts';
import { controllerOf } from '../../../../common/schema/guestOwner.ts';
import { BATCH_JOBS } from '../../../../common/schema/kubeKinds.ts';
import { ExpiringCache } from '../../../../common/system/expiringCache.ts';
import { FIRST_PENDING_REPORT_MS } from '../../placement/decidePendingReport.ts';
import { tryEach } from '../../runtime/tryEach.ts';
import { readJobOf } from '../../tasks/jobTracking.ts';
import type { OwnerObject } from '../../tasks/ownerKinds.ts';
import { ownerKeyOfPod } from '../../tasks/shownJob.ts';
import type { GuestTools } from '../guestTools.ts';
import type { PodEvents } from '../podEvents.ts';
import type { PodSetQueue } from '../podSetQueues.ts';
import type { PodSetWorkloads } from '../podSetWorkloads.ts';
import { type GuestPod, isGuestPod } from '../rules/members.ts';
import type { DeadlineController } from './deadlineController.ts';
import { deadlineOf, endMsOf, nextCreditMs } from './decideDeadline.ts';
import { decideWaitStart } from './decideWaitStart.ts';

export interface DeadlineOptions extends GuestTools {
  readonly workloads: Pick<PodSetWorkloads, 'noteJob'>;
  readonly deadlines: Pick<DeadlineController, 'credit'>;
}

const CHECK_MS = 5_000;
/** A Job that has no deadline, or whose deadline cannot be extended, is read again after this time. */
const RECHECK_MS = 300_000;
/** A Job that gets no credit because a Pod of it runs is checked again within this time. */
const RUNNING_MS = 60_000;
const MAX_JOBS = 10_000;

/**
 * True for a Job's Pod that Mezzo evicts. It counts as waiting, because the Job may create the
 * replacement only once this Pod has ended.
 */
export const isPreempted = ({ metadata }: GuestPod): boolean =>
  metadata.annotations?.[UNTRACKED_AT] !== undefined;

/**
 * A Job's `activeDeadlineSeconds` runs while its Pods wait for Mezzo. For each Job with waiting
 * Pods in a PodSet, this class has the wait recorded as a *credit*, by which `DeadlineController`
 * extends the deadline. Where that is not possible, the Pods get a warning.
 */
export class JobDeadlines {
  readonly #options: DeadlineOptions;
  readonly #events: PodEvents;
  /**
   * The result of each Job's last check, by uid. The Job is checked again when its entry expires.
   * `isRunning` says that the Job got no credit, because one of its Pods runs.
   */
  readonly #lastChecks: ExpiringCache<{ readonly warning?: JobFault; readonly isRunning?: true }>;
  /** When each Job was last seen with a running Pod beside a waiting one. */
  readonly #seenRunningMs: ExpiringCache<number>;

  constructor(options: DeadlineOptions, events: PodEvents) {
    this.#options = options;
    this.#events = events;
    this.#lastChecks = new ExpiringCache(options.clock, MAX_JOBS);
    this.#seenRunningMs = new ExpiringCache(options.clock, MAX_JOBS);
  }

  readonly extend = async ({ entries, members }: PodSetQueue): Promise<void> => {
    const seenByMs = this.#options.clock.nowMs() - FIRST_PENDING_REPORT_MS;
    const waiting = [...entries.values()].flatMap(({ pod, seenMs }) =>
      seenMs <= seenByMs && controllerOf(pod)?.kind === BATCH_JOBS.kind ? pod : [],
    );
    const byJob = Map.groupBy(
      [...members.leaving.filter(isPreempted), ...waiting],
      (pod) => controllerOf(pod)?.uid ?? '',
    );
    await tryEach(byJob, async ([uid, pods]) => {
      const lastCheck = this.#lastChecks.get(uid);
      const first = pods[0] as GuestPod;
      // A preempted Pod earns a credit even while other Pods run.
      if (lastCheck === undefined || (lastCheck.isRunning && isPreempted(first)))
        await this.#check(uid, first);
      const { warning } = this.#lastChecks.get(uid) ?? {};
      for (const pod of pods) if (warning) this.#events.report(pod, warning, 'deadline');
    });
  };

  /** Returns the time after which `extend` has work for the Job of a waiting Pod. */
  dueInMs(pod: GuestPod): number {
    const { kind, uid = '' } = controllerOf(pod) ?? {};
    if (kind !== BATCH_JOBS.kind) return Number.POSITIVE_INFINITY;
    return this.#lastChecks.get(uid)?.warning ? CHECK_MS : this.#lastChecks.leftMs(uid);
  }

  #podsOf(uid: string, pod: GuestPod): readonly GuestPod[] {
    const ofOwner = this.#options.world.pods.byIndex('guestOwner', ownerKeyOfPod(pod) ?? '');
    return ofOwner.filter(isGuestPod).filter((each) => controllerOf(each)?.uid === uid);
  }

  async #check(uid: string, oldest: GuestPod): Promise<void> {
    const { kube, clock, deadlines, workloads } = this.#options;
    const job = await readJobOf(kube, oldest);
    workloads.noteJob(oldest, job);
    if (job?.spec?.activeDeadlineSeconds === undefined)
      return this.#lastChecks.set(uid, {}, RECHECK_MS);
    const nowMs = clock.nowMs();
    const warn = (why: string, forMs: number) =>
      this.#lastChecks.set(uid, { warning: deadlineWarning(job, why) }, forMs);
    // Such a Pod waits for its author, and the deadline may be all that ends its Job.
    if (oldest.guest.fault !== undefined) return warn("the Pod's settings are refused", CHECK_MS);
    const sinceMs = decideWaitStart({
      pod: oldest,
      isPreempted: isPreempted(oldest),
      pods: this.#podsOf(uid, oldest),
      ownMs: deadlineOf(job)?.ownMs ?? 0,
      seenRunningMs: this.#seenRunningMs.get(uid),
      nowMs,
    });
    if (sinceMs === undefined) {
      // A Pod of the Job runs, so it gets no credit now. Check again before its deadline passes.
      const halfOfRestMs = (endMsOf(job) - nowMs) / 2;
      const recheckMs = Math.max(FIRST_PENDING_REPORT_MS, Math.min(RUNNING_MS, halfOfRestMs));
      this.#seenRunningMs.set(uid, nowMs, RECHECK_MS);
      return this.#lastChecks.set(uid, { isRunning: true }, recheckMs);
    }
    try {
      const credited = await deadlines.credit(job, sinceMs);
      workloads.noteJob(oldest, credited);
      this.#lastChecks.set(uid, {}, Math.max(CHECK_MS, nextCreditMs(credited) - nowMs));
    } catch (error) {
      if (!isKubeError(error, 'forbidden', 'invalid')) throw error;
      warn(`Mezzo cannot extend it: ${error.message}`, RECHECK_MS);
    }
  }
}

function deadlineWarning(job: OwnerObject, why: string): JobFault {
  return {
    reason: 'JobDeadline',
    message: `the deadline of Job ${job.metadata.name} ends at ${isoTime(endMsOf(job))}; to limit only the run time, move activeDeadlineSeconds into the Job's Pod template; waiting counts, because ${why}`,
  };
}

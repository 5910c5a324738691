/**
 * The `activeDeadlineSeconds` of a Job runs from its start, also while its Pods wait for Mezzo. So Mezzo
 * adds the time of the wait to that deadline, a little in advance. An annotation records up to when it has done so.
 * Source: Kubernetes `pkg/controller/job/job_controller.go`, `pastActiveDeadline`.
 */
import { DEADLINE_EXTENDED_UNTIL, UNTRACKED_AT } from '../../../common/model/guest.ts';
import type { JobFault } from '../../../common/model/job.ts';
import { keyOf } from '../../../common/model/keys.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import { isKubeError, type KubeApi } from '../../../common/ports/kubeApi.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import { BATCH_JOBS } from '../../../common/schema/kubeKinds.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';
import type { Recorder } from '../runtime/recorder.ts';
import { tryEach } from '../runtime/tryEach.ts';
import { readJobOf } from '../tasks/jobTracking.ts';
import type { OwnerObject } from '../tasks/ownerKinds.ts';
import { timeOf } from '../tasks/podTimes.ts';
import { FIRST_REPORT_MS } from './explainGated.ts';
import type { PodEvents } from './podEvents.ts';
import type { PodSetQueue } from './podSetQueues.ts';
import type { GuestPod } from './rules/members.ts';

interface Options {
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly recorder: Recorder;
}

/** An extension covers a quarter of the wait so far, within these bounds. */
const AHEAD_MS = { min: 120_000, max: 600_000 };
/** The next extension is due this long before the last one is used up, which outlasts a change of leader. */
const MARGIN_MS = 90_000;
const CHECK_MS = 5_000;
/** A Job that has no deadline, or whose deadline cannot be extended, is read again after this time. */
const RECHECK_MS = 300_000;
const MAX_JOBS = 10_000;

/** Returns the Job's new deadline, and the time up to which it includes the wait. */
export function decideDeadline(job: OwnerObject, waitsSinceMs: number, nowMs: number) {
  const seconds = job.spec?.activeDeadlineSeconds;
  const coveredMs = timeOf(job.metadata.annotations?.[DEADLINE_EXTENDED_UNTIL]) ?? 0;
  if (seconds === undefined || nowMs + MARGIN_MS < coveredMs) return undefined;
  const aheadMs = Math.min(AHEAD_MS.max, Math.max(AHEAD_MS.min, (nowMs - waitsSinceMs) / 4));
  const fromMs = Math.max(coveredMs, waitsSinceMs);
  const added = Math.ceil((nowMs + aheadMs - fromMs) / 1000);
  return { seconds: seconds + added, untilMs: fromMs + added * 1000 };
}

/** A Job may create the replacement only once this Pod has ended. */
export const isPreempted = ({ metadata }: GuestPod): boolean =>
  metadata.annotations?.[UNTRACKED_AT] !== undefined;

export class JobDeadlines {
  readonly #options: Options;
  readonly #events: PodEvents;
  /** The Jobs that need nothing for now, by uid, and the warning for their Pods. */
  readonly #settled: ExpiringCache<{ readonly warning?: JobFault }>;

  constructor(options: Options, events: PodEvents) {
    this.#options = options;
    this.#events = events;
    this.#settled = new ExpiringCache(options.clock, MAX_JOBS);
  }

  readonly extend = async ({ tickets, members }: PodSetQueue): Promise<void> => {
    const seenBy = this.#options.clock.nowMs() - FIRST_REPORT_MS;
    const waiting = [...tickets.values()].flatMap(({ pod, seenMs }) =>
      seenMs <= seenBy && controllerOf(pod)?.kind === BATCH_JOBS.kind ? pod : [],
    );
    await tryEach(
      Map.groupBy(
        [...members.leaving.filter(isPreempted), ...waiting],
        (pod) => controllerOf(pod)?.uid ?? '',
      ),
      async ([uid, pods]) => {
        if (this.#settled.get(uid) === undefined) await this.#extend(uid, pods[0] as GuestPod);
        const { warning } = this.#settled.get(uid) ?? {};
        for (const pod of pods) if (warning) this.#events.report(pod, warning, 'deadline');
      },
    );
  };

  async #extend(uid: string, oldest: GuestPod): Promise<void> {
    const { kube, clock, recorder } = this.#options;
    const job = await readJobOf(kube, oldest);
    if (job?.spec?.activeDeadlineSeconds === undefined)
      return this.#settled.set(uid, {}, RECHECK_MS);
    const nowMs = clock.nowMs();
    const warn = (why: string, forMs: number) =>
      this.#settled.set(uid, { warning: deadlineWarning(job, why) }, forMs);
    // Such a Pod waits for its author, and the deadline may be all that ends its Job.
    if (oldest.guest.fault !== undefined) return warn("the Pod's settings are refused", CHECK_MS);
    // The work of a preempted Pod is lost, so all its life counts as a wait.
    const next = decideDeadline(job, timeOf(oldest.metadata.creationTimestamp) ?? nowMs, nowMs);
    if (next === undefined) return this.#settled.set(uid, {}, CHECK_MS);
    const { resourceVersion, annotations: former } = job.metadata;
    const annotations = { [DEADLINE_EXTENDED_UNTIL]: isoTime(next.untilMs) };
    try {
      await kube.patch(BATCH_JOBS, keyOf(job), 'merge', {
        metadata: { resourceVersion, annotations },
        spec: { activeDeadlineSeconds: next.seconds },
      });
    } catch (error) {
      if (!isKubeError(error, 'forbidden', 'invalid')) throw error;
      return warn(`Mezzo cannot extend it: ${error.message}`, RECHECK_MS);
    }
    this.#settled.set(uid, {}, next.untilMs - MARGIN_MS - nowMs);
    const message = `activeDeadlineSeconds was ${job.spec.activeDeadlineSeconds}; Mezzo adds the time for which Pods of the Job wait for their turn`;
    if (former?.[DEADLINE_EXTENDED_UNTIL] === undefined)
      recorder.event(job, 'Normal', 'DeadlineExtended', message);
  }
}

function deadlineWarning({ metadata, spec, status }: OwnerObject, why: string): JobFault {
  const startMs = timeOf(status?.startTime ?? metadata.creationTimestamp) ?? 0;
  const endMs = startMs + (spec?.activeDeadlineSeconds ?? 0) * 1000;
  return {
    reason: 'JobDeadline',
    message: `the deadline of Job ${metadata.name} ends at ${isoTime(endMs)}; to limit only the run time, move activeDeadlineSeconds into the Job's Pod template; waiting counts, because ${why}`,
  };
}

import { equalJson } from '../../../common/model/hash.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import { isKubeError } from '../../../common/ports/kubeApi.ts';
import { MAX_STORED_SUCCESSORS } from '../../../common/schema/crd/podSet.ts';
import type { PodSetObject } from '../../../common/schema/mezzoKinds.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';
import { FIRST_PENDING_REPORT_MS } from '../placement/decidePendingReport.ts';
import { decideWaitDelay } from '../runtime/rules/decideStatusDelay.ts';
import type { StatusQuestions } from '../runtime/statusQuestions.ts';
import { hasClaims } from '../tasks/hasClaims.ts';
import type { GuestTools } from './guestTools.ts';
import {
  deletePodSet,
  isBeingCreated,
  neededUntilMs,
  type PodSetStatus,
  savePodSet,
  waitingStatus,
} from './podSetObjects.ts';
import type { PodSetQueue, QueueOptions } from './podSetQueues.ts';
import { describeHold, PodSetReports, type ReportOptions } from './podSetReports.ts';

export interface StatusOptions
  extends GuestTools,
    Pick<QueueOptions, 'workloads' | 'successors'>,
    Pick<ReportOptions, 'scheduler' | 'pace'> {
  /** The open requests of users who want to know now why a PodSet waits. */
  readonly questions: StatusQuestions;
}

/** The shortest time between two reports of a PodSet whose Pods wait. */
const MIN_PAUSE_MS = FIRST_PENDING_REPORT_MS;
const MAX_SETS = 10_000;

/**
 * Reports the state of a PodSet in events and in its status, as a step of its reconcile. Explanations
 * and writes are expensive, so both are paced. The PodSet's object is stored only while its status
 * has something to say.
 */
export class PodSetStatuses {
  /**
   * For each PodSet whose reason for waiting needs no polling: how long its last report stays valid.
   * The controller removes the entry before each reconcile.
   */
  readonly stableForMs = new Map<string, number>();
  readonly #options: StatusOptions;
  readonly #reports: PodSetReports;
  /** An entry expires when the pause after the PodSet's last report ends. */
  readonly #pauses: ExpiringCache<true>;
  readonly #writing = new Map<string, PodSetStatus>();

  constructor(options: StatusOptions, reports: PodSetReports) {
    this.#options = options;
    this.#reports = reports;
    this.#pauses = new ExpiringCache(options.clock, MAX_SETS);
  }

  /** True if the object has the status that a report is writing. That change needs no reconcile. */
  isBeingWritten(key: string, { status }: PodSetObject): boolean {
    return equalJson(status ?? {}, this.#writing.get(key));
  }

  readonly report = async (queue: PodSetQueue): Promise<void> => {
    const { kube, clock, workloads, scheduler, pace, questions } = this.#options;
    const { key, entries, stuck } = queue;
    const { status = {} } = workloads.objectOf(key) ?? {};

    // 1. Emit the warnings, which are never paused.
    this.#reports.reportUnclearSize(queue);
    const ignored = this.#reports.reportIgnoredSettings(queue);
    this.#reports.reportUngated(queue, status);

    // 2. Explain why the gated Pods wait, unless the last report is too recent and no user asks.
    const records = this.#recordsOf(queue);
    const isRefused = queue.blocked.size > 0 || scheduler.rejectionOf(key) !== undefined;
    const isUrgent = isRefused || Object.values(records).some(Boolean);
    const hasGatedPods = entries.size > 0;
    if (hasGatedPods && !questions.isAsked(key) && this.#isPaused(key, isUrgent)) return;
    if (hasGatedPods) this.#pauses.set(key, true, MIN_PAUSE_MS);
    const waiting = this.#reports.reportGated(queue, status, questions.isAsked(key));

    // 3. Build the next status, and show it to the users who ask.
    const object = workloads.objectOf(key);
    if (object === undefined) return pace.forget(key);
    const fault = stuck.fault ?? stuck.warning;
    const notes = { nowMs: clock.nowMs(), hold: describeHold(queue), fault, ignored };
    // Gated Pods keep their stored reason until they have another.
    const keepsReason = waiting === undefined && hasGatedPods;
    const changes = { ...(keepsReason ? {} : waitingStatus(object, waiting, notes)), ...records };
    const next = { ...object.status, ...changes };
    questions.answer(key, { metadata: object.metadata, spec: object.spec, status: next });

    // 4. Stop here if the write of a new reason must wait.
    const delayMs = waiting ? pace.waitMs(key, decideWaitDelay(object.status ?? {}, next)) : 0;
    if (!isUrgent) this.#maybeExtendPause(key, delayMs);
    if (delayMs > 0) return;
    pace.forget(key);
    // No watch reports a change of a claim, so Pods with claims are always polled.
    if (waiting?.lastsMs !== undefined && !queue.members.gated.some(hasClaims))
      this.stableForMs.set(key, waiting.lastsMs);

    // 5. Store the status, or delete an object that has nothing left to say.
    if (neededUntilMs(next) > clock.nowMs()) {
      this.#writing.set(key, next);
      await savePodSet(kube, object, changes)
        .catch((error: unknown) => {
          if (isKubeError(error, 'forbidden', 'notFound'))
            this.#reports.reportUnstored(queue, error.message);
          throw error;
        })
        .finally(() => this.#writing.delete(key));
    } else if (!hasGatedPods && !isBeingCreated(object, clock.nowMs()))
      await deletePodSet(kube, object);
  };

  /** Returns the fields of the status that record the state of the gang and the held room. */
  #recordsOf({ key, pending, gang, stuck }: PodSetQueue) {
    const { successors } = this.#options;
    // The uids of the waiting Pods that replace drained ones.
    const drained = pending.flatMap(({ task }) =>
      successors.isDrained(task) && task.gatedUid ? [task.gatedUid] : [],
    );
    return {
      gang: gang?.incomplete && { incompleteSince: isoTime(gang.incomplete.sinceMs) },
      stuck: stuck.record,
      successors: successors.storedFor(key),
      drained: drained.length > 0 ? drained.slice(0, MAX_STORED_SUCCESSORS) : undefined,
    };
  }

  /**
   * A busy cluster delays every change of a status, by up to `mergeMs`. A newer reason would be
   * stored no sooner, so the pause lasts until the write. A longer delay extends no pause.
   */
  #maybeExtendPause(key: string, writeDelayMs: number): void {
    if (writeDelayMs > MIN_PAUSE_MS && writeDelayMs <= this.#options.pace.mergeMs(key))
      this.#pauses.set(key, true, writeDelayMs);
  }

  /** An urgent report does not wait for the end of an extended pause. */
  #isPaused(key: string, isUrgent: boolean): boolean {
    const leftMs = this.#pauses.leftMs(key);
    const isExtended = leftMs > MIN_PAUSE_MS;
    return leftMs > 0 && !(isExtended && isUrgent);
  }
}

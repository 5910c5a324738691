import { equalJson } from '../../../../common/model/hash.ts';
import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import { RECONCILING } from '../../../../common/model/progress.ts';
import type { Clock } from '../../../../common/ports/clock.ts';

/** The status fields that ServiceJob and AdhocJob share. */
interface JobStatus {
  readonly conditions?: readonly { readonly type: string; readonly reason?: string }[] | undefined;
  readonly replicas?: number | undefined;
  readonly counts?:
    | { readonly desired?: number | undefined; readonly running?: number | undefined }
    | undefined;
  readonly pending?: { readonly since?: string | undefined } | undefined;
  readonly update?: UpdateFigures | undefined;
}

interface UpdateFigures {
  readonly updatedInstances: number;
  /** Instances stopped by the update, as ranges. */
  readonly replaced?: string | undefined;
}

/**
 * An interval that grows with the number of changing jobs, so that their combined write rate stays
 * bounded.
 */
interface Interval {
  readonly shortestMs: number;
  readonly perJobMs: number;
  readonly longestMs: number;
  /**
   * While many jobs change, the interval counts from the first delayed change and not from the last
   * write. It is set where a write that is needed anyway usually follows within that time.
   */
  readonly awaitsWrite?: true;
}

const INTERVALS = {
  /** Interval between writes that change only counters: at most 25 per second across all jobs. */
  figures: { shortestMs: 1_000, perJobMs: 40, longestMs: 10_000 },
  /**
   * Interval for a job that is starting normally. A status write costs as much as creating one of
   * the job's pending Pods, so it awaits the write that reports the job as ready.
   */
  starting: { shortestMs: 1_000, perJobMs: 200, longestMs: 9_000, awaitsWrite: true },
  /** A job that has started is reported at once: deployments wait for that. */
  started: { shortestMs: 0, perJobMs: 0, longestMs: 0 },
  /**
   * Interval for an update that is replacing instances. It counts from their stop, which may come
   * long after the write that recorded them: see `RestartTurns`.
   */
  replacing: { shortestMs: 1_000, perJobMs: 80, longestMs: 9_000, awaitsWrite: true },
  /**
   * Interval for an update whose replaced instances run again. It awaits the write that records the
   * next instances, which follows after the watch of 10 s.
   */
  replaced: { shortestMs: 1_000, perJobMs: 200, longestMs: 10_000, awaitsWrite: true },
  /**
   * Interval for a job that only waits for an offer. Only the number of agents with room changes in
   * its status.
   */
  queued: { shortestMs: 6_000, perJobMs: 1_000, longestMs: 120_000 },
} as const satisfies Record<string, Interval>;

/**
 * Pause after each reconcile of a job: `perJobMs` for every changing job beyond `fewJobs`. Pod
 * changes accumulate during the pause.
 */
const REST = { fewJobs: 25, perJobMs: 10, longestMs: 1_000 } as const;

/**
 * After a status write, a job counts as changing for at least this time and at most twice this
 * time.
 */
const SPAN_MS = 10_000;

/**
 * Batches status changes that only users read. Replacing one instance causes five such changes
 * within a second.
 * Does not: delay fields that later decisions depend on.
 */
export class StatusPace {
  readonly #clock: Clock;
  /** When each job's status was written last, on the monotonic clock. */
  readonly #writtenMs = new Map<string, number>();
  /**
   * Jobs whose status was written in the current time span. `#changedBefore` is the number of such
   * jobs in the previous span.
   */
  #changing = new Set<string>();
  #changedBefore = 0;
  /** Jobs whose stored status still shows a pending period that has ended. */
  readonly #waitIsOver = new Set<string>();
  /** Jobs whose stored status reports instances that only wait for an offer. */
  readonly #queued = new Set<string>();
  /** Since when each job's write has been delayed under its present interval. */
  readonly #delayed = new Map<string, { readonly interval: Interval; readonly sinceMs: number }>();
  #span = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Returns how long the status write can be delayed. 0 means write now, or that nothing changed.
   * `isQueued`: `next` reports instances that only wait for an offer.
   */
  waitMs(jobKey: string, before: JobStatus | undefined, next: JobStatus, isQueued = false): number {
    const writtenMs = this.#writtenMs.get(jobKey);
    if (writtenMs === undefined || equalJson(before, next)) return 0;
    if (!isFiguresOnly(before ?? {}, next)) return 0;
    const wasQueued = this.wasQueued(jobKey);
    if (endsWait(before ?? {}, next)) {
      // Later reconciles read `pending.since`, so the end of a pending period must be written. If
      // the job only waited for an offer, the end is kept in memory instead (`isWaitOver`).
      if (!wasQueued) return 0;
      this.#waitIsOver.add(jobKey);
    }
    const interval = intervalFor({ ...before, isQueued: wasQueued }, { ...next, isQueued });
    const { shortestMs, perJobMs, longestMs, awaitsWrite } = interval;
    const apartMs = Math.min(Math.max(this.#jobs() * perJobMs, shortestMs), longestMs);
    const nowMs = this.#clock.monotonicMs();
    const known = this.#delayed.get(jobKey);
    const delayed = known?.interval === interval ? known : { interval, sinceMs: nowMs };
    this.#delayed.set(jobKey, delayed);
    const fromMs = awaitsWrite && apartMs > shortestMs ? delayed.sinceMs : writtenMs;
    return Math.max(fromMs + apartMs - nowMs, 0);
  }

  /**
   * True if the pending period in the stored status has ended, so that the next period must not
   * reuse its start time.
   */
  isWaitOver(jobKey: string): boolean {
    return this.#waitIsOver.has(jobKey);
  }

  /** True if the stored status reports instances that only wait for an offer. */
  wasQueued(jobKey: string): boolean {
    return this.#queued.has(jobKey);
  }

  setQueued(jobKey: string, isQueued: boolean): void {
    if (isQueued) this.#queued.add(jobKey);
    else this.#queued.delete(jobKey);
  }

  /** Returns the minimum pause before the next reconcile of a job. */
  restMs(): number {
    return Math.min(Math.max(this.#jobs() - REST.fewJobs, 0) * REST.perJobMs, REST.longestMs);
  }

  written(jobKey: string): void {
    this.#beginSpan();
    this.#changing.add(jobKey);
    this.#delayed.delete(jobKey);
    this.#waitIsOver.delete(jobKey);
    this.#writtenMs.set(jobKey, this.#clock.monotonicMs());
  }

  /** How many jobs are changing. */
  #jobs(): number {
    this.#beginSpan();
    return Math.max(this.#changing.size, this.#changedBefore);
  }

  #beginSpan(): void {
    const span = Math.floor(this.#clock.monotonicMs() / SPAN_MS);
    if (span === this.#span) return;
    this.#changedBefore = span === this.#span + 1 ? this.#changing.size : 0;
    this.#changing = new Set();
    this.#span = span;
  }

  forget(jobKey: string): void {
    this.#writtenMs.delete(jobKey);
    this.#delayed.delete(jobKey);
    this.#queued.delete(jobKey);
    this.#waitIsOver.delete(jobKey);
  }
}

/** True when two statuses differ only in counters, reasons and `pending`. */
export function isFiguresOnly(before: JobStatus, next: JobStatus): boolean {
  return (
    hasNoNewlyStopped(before.update, next.update) &&
    equalJson(withoutFigures(before), withoutFigures(next))
  );
}

const endsWait = (before: JobStatus, next: JobStatus): boolean =>
  before.pending !== undefined && before.pending.since !== next.pending?.since;

type PacedStatus = JobStatus & { readonly isQueued: boolean };

function intervalFor(before: PacedStatus, next: PacedStatus): Interval {
  if (before.isQueued && next.isQueued && equalJson(before.counts, next.counts))
    return INTERVALS.queued;
  if (isInTransition(before) && isInTransition(next)) return INTERVALS.starting;
  if (isInTransition(before) && hasReason(next, 'AllInstancesRunning')) return INTERVALS.started;
  if (before.update?.replaced === undefined) return INTERVALS.figures;
  return next.update?.replaced === undefined && before.counts?.running === next.counts?.running
    ? INTERVALS.replaced
    : INTERVALS.replacing;
}

const hasReason = ({ conditions = [] }: JobStatus, wanted: string): boolean =>
  conditions.some(({ reason }) => reason === wanted);

const isInTransition = (status: PacedStatus): boolean =>
  status.isQueued ||
  hasReason(status, 'InstancesStarting') ||
  hasReason(status, 'InstancesStopping');

/**
 * True if no instance was added to `replaced`. Newly stopped instances must be recorded
 * immediately. Removals from `replaced` can wait, because the Pods also show that an instance has a
 * successor.
 */
function hasNoNewlyStopped(
  before: UpdateFigures | undefined,
  next: UpdateFigures | undefined,
): boolean {
  if (before?.replaced === next?.replaced) return true;
  const known = decodeIndexRanges(before?.replaced ?? '');
  return [...decodeIndexRanges(next?.replaced ?? '')].every((instance) => known.has(instance));
}

function withoutFigures(status: JobStatus): object {
  const { conditions = [], replicas: _replicas, pending: _pending, ...read } = status;
  const { counts, update } = status;
  return {
    ...read,
    // Reconciling comes and goes with the reason of the main condition.
    conditions: conditions.map(({ type }) => type).filter((type) => type !== RECONCILING),
    counts: counts?.desired ?? null,
    update:
      update === undefined ? null : { ...update, updatedInstances: 0, replaced: '', unproven: '' },
  };
}

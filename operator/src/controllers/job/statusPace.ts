import { equalJson } from '../../model/hash.ts';
import type { Clock } from '../../ports/clock.ts';
import { decodeIndexRanges } from '../../state/indexRanges.ts';
import { OFFER_COMES } from './decidePendingReport.ts';

/** What the statuses of ServiceJob and AdhocJob have in common. */
interface JobStatus {
  readonly conditions?: readonly { readonly type: string; readonly reason?: string }[] | undefined;
  readonly replicas?: number | undefined;
  readonly counts?:
    | { readonly desired?: number | undefined; readonly running?: number | undefined }
    | undefined;
  readonly pending?:
    | { readonly since?: string | undefined; readonly summary?: string | undefined }
    | undefined;
  readonly update?: UpdateFigures | undefined;
}

interface UpdateFigures {
  readonly updatedInstances: number;
  /** Instances stopped by the update, as ranges. */
  readonly replaced?: string | undefined;
}

/** An interval that grows with the number of jobs that change, so that all of them together keep to a rate. */
interface Interval {
  readonly shortestMs: number;
  readonly perJobMs: number;
  readonly longestMs: number;
}

const INTERVALS = {
  /** Between two writes that change only figures: at most 25 per second over all jobs. */
  figures: { shortestMs: 1_000, perJobMs: 40, longestMs: 10_000 },
  /** The same for a job that is starting and has nothing in its way: each write costs as much as a Pod that it waits for. */
  starting: { shortestMs: 1_000, perJobMs: 200, longestMs: 60_000 },
  /** The same for a job that only waits for its turn: all that changes is how many agents have room. */
  queued: { shortestMs: 6_000, perJobMs: 1_000, longestMs: 120_000 },
} as const satisfies Record<string, Interval>;

/** Pause after each decision about a job, for each job that changes beyond a few. The changes of its Pods add up meanwhile. */
const REST = { fewJobs: 25, perJobMs: 10, longestMs: 2_000 } as const;

/** A job counts as changing for this long, and for at most twice as long. */
const SPAN_MS = 10_000;

/**
 * Combines status changes that only people read: replacing an instance causes five within a second.
 * Does not: delay fields from which later decisions are made.
 */
export class StatusPace {
  readonly #clock: Clock;
  /** When each job's status was written last, on the monotonic clock. */
  readonly #writtenMs = new Map<string, number>();
  /** Jobs written in this span of time; `#changedBefore`: their number in the previous one. */
  #changing = new Set<string>();
  #changedBefore = 0;
  /** Jobs whose status still shows a wait that has ended. */
  readonly #waitIsOver = new Set<string>();
  #span = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** How long writing the new status can wait; 0: write now, or nothing changed. */
  waitMs(jobKey: string, before: JobStatus | undefined, next: JobStatus): number {
    const writtenMs = this.#writtenMs.get(jobKey);
    if (writtenMs === undefined || equalJson(before, next)) return 0;
    if (!isFiguresOnly(before ?? {}, next)) return 0;
    if (endsWait(before ?? {}, next)) this.#waitIsOver.add(jobKey);
    const { shortestMs, perJobMs, longestMs } = intervalFor(before ?? {}, next);
    const apartMs = Math.min(Math.max(this.#jobs() * perJobMs, shortestMs), longestMs);
    return Math.max(writtenMs + apartMs - this.#clock.monotonicMs(), 0);
  }

  /** True when the wait in the stored status has ended, so that the next one does not count from its beginning. */
  isWaitOver(jobKey: string): boolean {
    return this.#waitIsOver.has(jobKey);
  }

  /** How long a job waits at least until the next decision about it. */
  restMs(): number {
    return Math.min(Math.max(this.#jobs() - REST.fewJobs, 0) * REST.perJobMs, REST.longestMs);
  }

  written(jobKey: string): void {
    this.#beginSpan();
    this.#changing.add(jobKey);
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
    this.#waitIsOver.delete(jobKey);
  }
}

/** True when two statuses differ only in fields that no decision reads. */
export function isFiguresOnly(before: JobStatus, next: JobStatus): boolean {
  // `pending.since` is read back. The end of a wait for an offer is remembered instead (`isWaitOver`).
  return (
    (!endsWait(before, next) || isQueued(before)) &&
    isNobodyNew(before.update, next.update) &&
    equalJson(withoutFigures(before), withoutFigures(next))
  );
}

const endsWait = (before: JobStatus, next: JobStatus): boolean =>
  before.pending !== undefined && before.pending.since !== next.pending?.since;

function intervalFor(before: JobStatus, next: JobStatus): Interval {
  const both = [before, next];
  if (both.every(isQueued) && equalJson(before.counts, next.counts)) return INTERVALS.queued;
  return both.every(isStarting) ? INTERVALS.starting : INTERVALS.figures;
}

const isQueued = ({ pending }: JobStatus): boolean =>
  pending?.summary?.includes(OFFER_COMES) === true;

const isStarting = (status: JobStatus): boolean =>
  isQueued(status) ||
  status.conditions?.some(({ reason }) => reason === 'InstancesStarting') === true;

/** Newly stopped instances must be recorded first. That an instance has its successor can wait, since Pods show it too. */
function isNobodyNew(before: UpdateFigures | undefined, next: UpdateFigures | undefined): boolean {
  if (before?.replaced === next?.replaced) return true;
  const known = decodeIndexRanges(before?.replaced ?? '');
  return [...decodeIndexRanges(next?.replaced ?? '')].every((instance) => known.has(instance));
}

function withoutFigures(status: JobStatus): object {
  const { conditions = [], replicas: _replicas, pending: _pending, ...read } = status;
  const { counts, update } = status;
  return {
    ...read,
    conditions: conditions.map(({ type }) => type),
    counts: counts?.desired ?? null,
    update: update === undefined ? null : { ...update, updatedInstances: 0, replaced: '' },
  };
}

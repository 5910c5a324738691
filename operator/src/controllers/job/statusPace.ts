import { equalJson } from '../../model/hash.ts';
import type { Clock } from '../../ports/clock.ts';
import { decodeIndexRanges } from '../../state/indexRanges.ts';
import { OFFER_COMES } from './decidePendingReport.ts';

/** What the statuses of ServiceJob and AdhocJob have in common. */
interface JobStatus {
  readonly conditions?: readonly { readonly type: string }[] | undefined;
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

/** Shortest interval between two writes that change only figures. */
const PACE_MS = 1_000;
/** Interval per changing job: at most 25 such statuses per second over all jobs. */
const APART_MS = 40;
/** Longest interval, even with many jobs. */
const LONGEST_MS = 10_000;
/** A job that only waits for its turn waits so many intervals: all that changes is how many agents have room. */
const QUEUED_PACES = 6;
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
  #span = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** How long writing the new status can wait; 0: write now, or nothing changed. */
  waitMs(jobKey: string, before: JobStatus | undefined, next: JobStatus): number {
    const writtenMs = this.#writtenMs.get(jobKey);
    if (writtenMs === undefined || equalJson(before, next)) return 0;
    if (!isFiguresOnly(before ?? {}, next)) return 0;
    const paces = isStillQueued(before ?? {}, next) ? QUEUED_PACES : 1;
    return Math.max(writtenMs + paces * this.#paceMs() - this.#clock.monotonicMs(), 0);
  }

  written(jobKey: string): void {
    this.#beginSpan();
    this.#changing.add(jobKey);
    this.#writtenMs.set(jobKey, this.#clock.monotonicMs());
  }

  #paceMs(): number {
    this.#beginSpan();
    const jobs = Math.max(this.#changing.size, this.#changedBefore);
    return Math.min(Math.max(jobs * APART_MS, PACE_MS), LONGEST_MS);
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
  }
}

/** True when two statuses differ only in fields that no decision reads. */
export function isFiguresOnly(before: JobStatus, next: JobStatus): boolean {
  // `pending.since` is read back while instances are pending.
  const isWaitOver = before.pending !== undefined && before.pending.since !== next.pending?.since;
  return (
    !isWaitOver &&
    isNobodyNew(before.update, next.update) &&
    equalJson(withoutFigures(before), withoutFigures(next))
  );
}

const isStillQueued = (before: JobStatus, next: JobStatus): boolean =>
  [before, next].every(({ pending }) => pending?.summary?.includes(OFFER_COMES) === true) &&
  equalJson(before.counts, next.counts);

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

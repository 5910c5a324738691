import type { Clock } from '../../../common/ports/clock.ts';
import { MAX_DELAY_MS, type StatusChange } from './rules/decideStatusDelay.ts';

/** The minimum time between two writes of one status, unless the second cannot wait. */
export const STATUS_GAP_MS = 1_000;
/** A change waits `perJobMs` for each changing workload beyond `fewJobs`, so that others can join it. */
const LIMIT = { fewJobs: 20, perJobMs: 1_000 };
/** A caller asks again after this time at the latest, because the change may have become more urgent. */
const MAX_WAIT_MS = 60_000;

/**
 * These changes follow from the Pods of other workloads. If they made the cluster busy, a backlog or
 * many roles would keep it so.
 */
const SIDE_EFFECTS: ReadonlySet<StatusChange['kind']> = new Set(['usage', 'remarks', 'figures']);

/** A change that has not been written. */
interface Delay {
  readonly firstMs: number;
  readonly state: string | undefined;
  /** When each of the `MAX_DELAY_MS` ends. */
  readonly deadlines: readonly number[];
}

/**
 * Limits the status writes of all jobs, PodSets, Roles and Quotas together. The cluster is *busy* while
 * more than 20 jobs and PodSets have changed within 30 seconds. That depends only on what users do, and
 * not on the speed of the machine. Times are on the monotonic clock.
 */
export class StatusPace {
  readonly #clock: Clock;
  readonly #fewJobs: number;
  /** When each status last changed in more than `SIDE_EFFECTS`, the oldest first. */
  readonly #changing = new Map<string, number>();
  /** When each workload last changed in anything. These slow only figures. */
  readonly #differing = new Map<string, number>();
  readonly #written = new Map<string, number>();
  readonly #delays = new Map<string, Delay>();

  constructor(clock: Clock, fewJobs = LIMIT.fewJobs) {
    this.#fewJobs = fewJobs;
    this.#clock = clock;
  }

  /** Returns how long a state of this workload must last to be reported; 0 unless the cluster is busy. */
  mergeMs(key: string): number {
    return Math.min(Math.max(this.#pacedMs(this.#changing, key), 0), MAX_DELAY_MS.state);
  }

  /** Counts a workload as changing, although it may never report the change. */
  noteChange(key: string): void {
    this.#note(this.#changing, key);
  }

  /** Returns when to ask again for a status. If the result is 0, the caller writes it. */
  waitMs(key: string, change: StatusChange | undefined): number {
    if (change === undefined) return 0;
    const nowMs = this.#clock.monotonicMs();
    const isFigures = change.kind === 'figures';
    if (change.kind !== 'usage') this.#note(this.#differing, key);
    if (!SIDE_EFFECTS.has(change.kind)) this.noteChange(key);
    const { firstMs, deadlines } = this.#delay(key, change, nowMs);
    const pacedMs = firstMs + this.#pacedMs(isFigures ? this.#differing : this.#changing, key);
    const gapMs = (this.#written.get(key) ?? -Infinity) + STATUS_GAP_MS;
    const dueMs = Math.min(Math.max(pacedMs, gapMs), ...deadlines);
    if (dueMs <= nowMs) this.#note(this.#written, key);
    return Math.min(Math.max(dueMs - nowMs, 0), MAX_WAIT_MS);
  }

  isDelayed(key: string): boolean {
    return this.#delays.has(key);
  }

  /** Call it when the stored status is up to date, or the workload is gone. */
  forget(key: string): void {
    this.#delays.delete(key);
  }

  /** An urgent change or a state may pass before it is written. The longer limits keep running. */
  #delay(key: string, { kind, state }: StatusChange, nowMs: number): Delay {
    const known = this.#delays.get(key);
    const hasPassed = state !== undefined && state !== (known?.state ?? state);
    const deadlines = Object.values(MAX_DELAY_MS).map((limitMs, at) => {
      if (limitMs < MAX_DELAY_MS[kind]) return Infinity;
      const isRenewed = hasPassed && limitMs === MAX_DELAY_MS.state;
      return Math.min((isRenewed ? undefined : known?.deadlines[at]) ?? Infinity, nowMs + limitMs);
    });
    const delay = { firstMs: known?.firstMs ?? nowMs, state: state ?? known?.state, deadlines };
    this.#delays.set(key, delay);
    return delay;
  }

  #pacedMs(times: Map<string, number>, key: string): number {
    this.#expire(times);
    return (times.size - Number(times.has(key)) - this.#fewJobs) * LIMIT.perJobMs;
  }

  #note(times: Map<string, number>, key: string): void {
    this.#expire(times);
    times.delete(key);
    times.set(key, this.#clock.monotonicMs());
  }

  #expire(times: Map<string, number>): void {
    const oldestMs = this.#clock.monotonicMs() - MAX_DELAY_MS.progress;
    for (const [key, atMs] of times) {
      if (atMs >= oldestMs) break;
      times.delete(key);
    }
  }
}

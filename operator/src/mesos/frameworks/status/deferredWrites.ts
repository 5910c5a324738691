import type { CancelTimer, Clock } from '../../../../../common/ports/clock.ts';

/** The kind of acknowledgement that a Pod has yet to store. */
export type Urgency = 'starting' | 'running' | 'other';

const TICK_MS = 250;
/** Maximum delay while the API server is busy with starting tasks. */
const MAX_DELAY_MS = 30_000;
/** If more Pods are starting, their nodes need the API server to report them running. */
const BURST_PODS = 24;
/** Minimum delay while more than `BURST_PODS` wait. Tasks that end meanwhile need no extra write. */
const BACKLOG_DELAY_MS = 2_000;

/**
 * TASK_STARTING is usually stored by the write of TASK_RUNNING. Other acknowledgements do not yield
 * to a burst, because later health updates are derived from them.
 */
const RULES = [
  { urgency: 'other', delayMs: TICK_MS, yieldsToBurst: false },
  { urgency: 'running', delayMs: TICK_MS, yieldsToBurst: true },
  { urgency: 'starting', delayMs: 5_000, yieldsToBurst: true },
] as const;

interface DeferredWritesOptions {
  readonly clock: Clock;
  /** Returns true while launches are waiting for the API server. */
  readonly isBusy: (() => boolean) | undefined;
  readonly onDue: (key: string) => void;
}

/**
 * Delays the writes that only store acknowledgements, so that one patch stores several. If the
 * operator stops during the delay, the updates are sent again, which frameworks must expect anyway.
 */
export class DeferredWrites {
  readonly #options: DeferredWritesOptions;
  /** Since when each Pod has waited, oldest first. A Pod is in at most one of these maps. */
  readonly #sinceMs: Record<Urgency, Map<string, number>> = {
    starting: new Map(),
    running: new Map(),
    other: new Map(),
  };
  #timer: CancelTimer | undefined;

  constructor(options: DeferredWritesOptions) {
    this.#options = options;
  }

  add(key: string, urgency: Urgency): void {
    if (this.#sinceMs[urgency].has(key)) return;
    this.delete(key);
    this.#sinceMs[urgency].set(key, this.#options.clock.monotonicMs());
    this.#arm();
  }

  delete(key: string): void {
    for (const { urgency } of RULES) this.#sinceMs[urgency].delete(key);
  }

  stop(): void {
    for (const { urgency } of RULES) this.#sinceMs[urgency].clear();
    this.#timer?.();
  }

  #arm(): void {
    this.#timer ??= this.#options.clock.setTimer(TICK_MS, () => this.#tick());
  }

  #tick(): void {
    this.#timer = undefined;
    const { clock, isBusy, onDue } = this.#options;
    const nowMs = clock.monotonicMs();
    const isBurst = this.#sinceMs.starting.size > BURST_PODS;
    for (const { urgency, delayMs, yieldsToBurst } of RULES) {
      const waiting = this.#sinceMs[urgency];
      const yields = isBusy?.() === true || (isBurst && yieldsToBurst);
      const minMs = yieldsToBurst && waiting.size > BURST_PODS ? BACKLOG_DELAY_MS : 0;
      const waitMs = yields ? MAX_DELAY_MS : Math.max(minMs, delayMs);
      for (const [key, sinceMs] of waiting) {
        if (sinceMs + waitMs > nowMs) break;
        waiting.delete(key);
        onDue(key);
      }
      if (waiting.size > 0) this.#arm();
    }
  }
}

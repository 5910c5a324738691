import type { Clock } from '../../../common/ports/clock.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { LendingReport } from '../../../common/schema/http/lendingReport.ts';
import type { ReportSender } from '../ports/reportSender.ts';
import type { Backoff } from '../report/backoff.ts';
import type { ActuatorTick } from './actuator.ts';
import { borrowersIn } from './borrowerFile.ts';
import type { Borrowers, EvictionRequest } from './types.ts';

/** Normal interval between calls to the operator. */
const INTERVAL_MS = 10_000;
/**
 * Interval after an eviction request. The actuator must learn soon which Pod is terminating,
 * because that Pod needs CPU to shut down.
 */
const FOLLOW_MS = 2_000;
/**
 * Minimum interval, used when a Pod is new, an eviction is needed, or throttling has just started.
 */
const URGENT_MS = 500;

export interface LendingClientOptions {
  readonly node: string;
  readonly sender: ReportSender<LendingReport>;
  readonly backoff: Backoff;
  readonly clock: Clock;
  readonly log: Logger;
  readonly learn: (borrowers: Borrowers) => void;
}

/**
 * Fetches the list of revocable Pods from the operator, and sends eviction requests to the
 * operator. Makes one call at a time.
 */
export class LendingClient {
  readonly #options: LendingClientOptions;
  #known: ReadonlySet<string> = new Set();
  #askedMs = -Infinity;
  #asking = false;
  #eviction: EvictionRequest | undefined;
  #hasEvicted = false;
  #isLimiting = false;

  constructor(options: LendingClientOptions) {
    this.#options = options;
  }

  /** Receives the result of each tick; calls the operator only when a call is due or urgent. */
  async offer({ eviction, others, isLimiting }: ActuatorTick): Promise<void> {
    const { clock, backoff } = this.#options;
    // Drop the eviction request while the operator is unavailable. The request may be obsolete by
    // the time the operator is back.
    this.#eviction = backoff.ready ? (eviction ?? this.#eviction) : undefined;
    const isUrgent =
      this.#eviction !== undefined ||
      (isLimiting && !this.#isLimiting) ||
      others.some((uid) => !this.#known.has(uid));
    const calmMs = this.#hasEvicted ? FOLLOW_MS : INTERVAL_MS;
    const sinceMs = clock.monotonicMs() - this.#askedMs;
    if (this.#asking || !backoff.ready || sinceMs < (isUrgent ? URGENT_MS : calmMs)) return;
    this.#asking = true;
    this.#askedMs = clock.monotonicMs();
    // The request is sent only once, even if the call fails. After an outage the eviction is
    // decided again.
    const need = this.#eviction;
    this.#eviction = undefined;
    this.#hasEvicted = need !== undefined;
    this.#isLimiting = isLimiting;
    const { node } = this.#options;
    await this.#ask({ node, ...(isLimiting && { isLimiting }), ...(need && { need }) }, others);
    this.#asking = false;
  }

  async #ask(report: LendingReport, others: readonly string[]): Promise<void> {
    const { sender, backoff, log, learn } = this.#options;
    const outcome = await sender.send(report);
    const borrowers = outcome.kind === 'accepted' ? borrowersIn(outcome.answer) : undefined;
    if (borrowers !== undefined) {
      backoff.succeeded();
      this.#known = new Set(others);
      learn(borrowers);
      return;
    }
    const { reason, retryAfterMs } =
      outcome.kind === 'failed'
        ? outcome
        : { reason: 'the response of the operator is invalid', retryAfterMs: undefined };
    const retryInMs = backoff.failed(retryAfterMs);
    log.warn('failed to get the list of revocable Pods from the operator', { reason, retryInMs });
  }
}

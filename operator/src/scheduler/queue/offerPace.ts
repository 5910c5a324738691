import type { RolePath } from '../../../../common/model/ids.ts';
import type { Clock } from '../../../../common/ports/clock.ts';

/** Pause per offer. Making and declining an offer takes less than 0.1 ms. */
const REST_MS_PER_OFFER = 0.5;
/** Minimum pause. Shorter pauses are skipped, because a hundred offers cost very little. */
const MIN_REST_MS = 50;
/** Maximum pause. After this time, declined resources are offered again anyway. */
const MAX_REST_MS = 5_000;
/**
 * The spare agents that one request may choose from, and that all requests of a second share.
 * Source: kube-scheduler's `minFeasibleNodesToFind`.
 */
const CHOICES = { most: 100, fewest: 4, perSecond: 200 };

/**
 * Rate-limits requests for offers by pausing after many offers. A request may make the allocator
 * offer all agents again. Without a limit, that would use a whole core while hundreds of jobs are
 * changing.
 */
export class OfferPace {
  readonly #clock: Clock;
  readonly #revive: (roles: readonly RolePath[]) => void;
  /** Roles for which offers were requested during the pause. */
  readonly #late = new Set<RolePath>();
  #restUntilMs = Number.NEGATIVE_INFINITY;
  #requestedMs = Number.NEGATIVE_INFINITY;
  /** The requests per second: a sum in which each request fades with its age. */
  #rate = { value: 0, atMs: 0 };

  constructor(clock: Clock, revive: (roles: readonly RolePath[]) => void) {
    this.#clock = clock;
    this.#revive = revive;
  }

  /**
   * Extends the pause according to the number of answered offers. The offers of one cycle may
   * arrive in several batches.
   */
  answered(offers: number): void {
    const nowMs = this.#clock.monotonicMs();
    const restedMs = Math.max(this.#restUntilMs, nowMs) + offers * REST_MS_PER_OFFER;
    this.#restUntilMs = Math.min(restedMs, nowMs + MAX_REST_MS);
  }

  /** Returns how many spare agents a request is offered now; undefined if all of them. */
  choicesAmong(agents: number): number | undefined {
    if (agents <= CHOICES.most) return undefined;
    const share = Math.floor(CHOICES.perSecond / this.#rateAt(this.#clock.monotonicMs()));
    return Math.max(CHOICES.fewest, Math.min(CHOICES.most, share));
  }

  #rateAt(nowMs: number): number {
    return this.#rate.value * Math.exp((this.#rate.atMs - nowMs) / 1000);
  }

  ask(role: RolePath): void {
    const nowMs = this.#clock.monotonicMs();
    this.#rate = { value: this.#rateAt(nowMs) + 1, atMs: nowMs };
    // Jobs that find no room are offered all agents every few seconds. These offers must not delay
    // the request of a new job.
    if (nowMs - this.#requestedMs >= MAX_REST_MS)
      this.#restUntilMs = Math.min(this.#restUntilMs, nowMs);
    const restMs = this.#restUntilMs - nowMs;
    if (this.#late.size === 0 && restMs < MIN_REST_MS) {
      this.#request([role]);
      return;
    }
    if (this.#late.size === 0) this.#clock.setTimer(restMs, () => this.#askLate());
    this.#late.add(role);
  }

  #askLate(): void {
    const roles = [...this.#late];
    this.#late.clear();
    this.#request(roles);
  }

  #request(roles: readonly RolePath[]): void {
    this.#requestedMs = this.#clock.monotonicMs();
    this.#revive(roles);
  }
}

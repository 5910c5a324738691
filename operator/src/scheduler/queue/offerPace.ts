import type { RolePath } from '../../../../common/model/ids.ts';
import type { Clock } from '../../../../common/ports/clock.ts';

/**
 * The scheduler pauses between its requests for offers, and each offer that it answers adds this
 * time to the pause. Making and declining an offer takes less than 0.1 ms, so handling offers takes
 * at most a fifth of the operator's time.
 */
const PAUSE_MS_PER_OFFER = 0.5;
/**
 * A pause shorter than this is skipped: it means that the scheduler answered fewer than 100 offers,
 * which costs very little.
 */
const MIN_PAUSE_MS = 50;
/** Maximum pause. After this time, the allocator offers declined resources again anyway. */
const MAX_PAUSE_MS = 5_000;
/**
 * In a large cluster, the scheduler asks only for as many agents as its tasks need, plus spare
 * agents to choose from. All requests within one second share `perSecond` spare agents, but each
 * request gets at least `fewest` and at most `most`.
 * Source: kube-scheduler's `minFeasibleNodesToFind`.
 */
const CHOICES = { most: 100, fewest: 4, perSecond: 200 };

/**
 * Rate-limits the scheduler's requests for offers. After answering many offers, the scheduler
 * pauses before its next request. Each request may make the allocator offer all agents again.
 * Without the pauses, offers would use a whole CPU core while hundreds of jobs are changing.
 */
export class OfferPace {
  readonly #clock: Clock;
  readonly #revive: (roles: readonly RolePath[]) => void;
  /** The roles that will request offers when the current pause ends. */
  readonly #delayed = new Set<RolePath>();
  #pausedUntilMs = Number.NEGATIVE_INFINITY;
  #requestedMs = Number.NEGATIVE_INFINITY;
  /** The recent number of requests per second, as an exponentially decaying sum. */
  #rate = { value: 0, atMs: 0 };

  constructor(clock: Clock, revive: (roles: readonly RolePath[]) => void) {
    this.#clock = clock;
    this.#revive = revive;
  }

  /**
   * Lengthens the pause in proportion to the number of answered offers. Each call adds to the
   * current pause, because the offers of one allocation cycle may arrive in several batches.
   */
  answered(offers: number): void {
    const nowMs = this.#clock.monotonicMs();
    const endMs = Math.max(this.#pausedUntilMs, nowMs) + offers * PAUSE_MS_PER_OFFER;
    this.#pausedUntilMs = Math.min(endMs, nowMs + MAX_PAUSE_MS);
  }

  /**
   * Returns how many agents to ask for beyond those that the tasks need, so that the scheduler has
   * a choice. Returns undefined if the cluster is small enough to offer all agents.
   */
  choicesAmong(agents: number): number | undefined {
    if (agents <= CHOICES.most) return undefined;
    const share = Math.floor(CHOICES.perSecond / this.#rateAt(this.#clock.monotonicMs()));
    return Math.max(CHOICES.fewest, Math.min(CHOICES.most, share));
  }

  #rateAt(nowMs: number): number {
    return this.#rate.value * Math.exp((this.#rate.atMs - nowMs) / 1000);
  }

  /** Requests offers for the role: immediately, or when the current pause ends. */
  ask(role: RolePath): void {
    const nowMs = this.#clock.monotonicMs();
    this.#rate = { value: this.#rateAt(nowMs) + 1, atMs: nowMs };
    // Cancel the pause if no request was sent in the last `MAX_PAUSE_MS`. Such a pause comes from
    // unrequested offers, and must not delay a new job. The allocator sends unrequested offers
    // every few seconds as long as some job fits nowhere.
    if (nowMs - this.#requestedMs >= MAX_PAUSE_MS)
      this.#pausedUntilMs = Math.min(this.#pausedUntilMs, nowMs);
    const pauseMs = this.#pausedUntilMs - nowMs;
    if (this.#delayed.size === 0 && pauseMs < MIN_PAUSE_MS) {
      this.#request([role]);
      return;
    }
    if (this.#delayed.size === 0) this.#clock.setTimer(pauseMs, () => this.#requestDelayed());
    this.#delayed.add(role);
  }

  #requestDelayed(): void {
    const roles = [...this.#delayed];
    this.#delayed.clear();
    this.#request(roles);
  }

  #request(roles: readonly RolePath[]): void {
    this.#requestedMs = this.#clock.monotonicMs();
    this.#revive(roles);
  }
}

import type { Rng } from '../../../common/ports/rng.ts';
import type { FakeClock, ProcessClock } from '../fakeClock.ts';

/** Fault probabilities per call, from 0 to 1. All other calls succeed. */
export interface CallFaults {
  /**
   * The request never reaches the server. It either fails immediately or hangs until the deadline.
   */
  readonly requestLost: number;
  /** The server executes the request, but the response is lost. */
  readonly replyLost: number;
  /**
   * The request takes up to `SLOWEST_REQUEST_MS` to arrive, possibly long after the caller timed
   * out.
   */
  readonly slow: number;
  readonly tooManyRequests: number;
  readonly unavailable: number;
}

/**
 * Fault probabilities per watch. Faults are chosen when the watch opens, and occur at a random
 * time.
 */
export interface WatchFaults {
  readonly reset: number;
  readonly closed: number;
  readonly expired: number;
  /** The watch stays open but delivers no more events, and never ends. */
  readonly silent: number;
  /** Each batch of events waits up to this long. */
  readonly maxEventDelayMs: number;
}

export interface NetworkConditions {
  readonly calls: CallFaults;
  readonly watches: WatchFaults;
  /** Cached reads lag by up to this many revisions. */
  readonly maxReplicaLag: number;
}

export const NO_FAULTS: NetworkConditions = {
  calls: { requestLost: 0, replyLost: 0, slow: 0, tooManyRequests: 0, unavailable: 0 },
  watches: { reset: 0, closed: 0, expired: 0, silent: 0, maxEventDelayMs: 0 },
  maxReplicaLag: 0,
};

export interface NetworkOptions {
  readonly world: FakeClock;
  readonly process: ProcessClock;
  readonly rng: Rng;
  /** Called for every request, so that the conditions can change over time. */
  readonly conditions: () => NetworkConditions;
  /** The client's request timeout. */
  readonly deadlineMs?: number;
}

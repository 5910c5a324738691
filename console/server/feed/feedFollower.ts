import type { OperatorClient } from '../../../common/http/operatorClient.ts';
import { reasonOf } from '../../../common/http/reasons.ts';
import { RecordReader } from '../../../common/http/recordReader.ts';
import { type BackOff, backOffMs } from '../../../common/model/backOff.ts';
import { type CancelTimer, type Clock, sleep } from '../../../common/ports/clock.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import { FEED_PATH, type FeedRecord } from '../../../common/schema/http/feed.ts';
import type { OperatorState } from '../../wire.ts';
import { FeedRows, type RowChanges, type TableMaps } from './feedRows.ts';

export interface FollowerOptions {
  readonly operator: Pick<OperatorClient, 'open'>;
  readonly clock: Clock;
  readonly log: Logger;
}

export interface FeedListener {
  /** Called after the tables were updated. */
  readonly onChanges?: (changes: RowChanges) => void;
  readonly onState?: (state: OperatorState) => void;
}

/** Idle timeout of the stream. The operator sends data at least every 15 s. */
const SILENT_MS = 45_000;
/** Retry quickly: there is only one client, and users should see a new leader soon. */
const RETRY: BackOff = { firstMs: 500, longestMs: 2_000 };

/**
 * Keeps the rows of the operator's feed up to date. Reconnects after an interruption, to the
 * current leader.
 */
export class FeedFollower {
  readonly #options: FollowerOptions;
  readonly #rows = new FeedRows();
  readonly #listeners = new Set<FeedListener>();
  readonly #stopping = new AbortController();
  #state: OperatorState;
  /** Number of disconnects since the last record. */
  #breaks = 0;

  constructor(options: FollowerOptions) {
    this.#options = options;
    const since = options.clock.nowMs();
    this.#state = { operator: 'away', since, cause: 'the console has just started' };
  }

  get tables(): TableMaps {
    return this.#rows.tables;
  }

  get state(): OperatorState {
    return this.#state;
  }

  /**
   * True until the first snapshot is complete. After that it is false, even if the cluster is
   * empty.
   */
  get isEmpty(): boolean {
    return this.#rows.position === undefined;
  }

  /** Returns a function that removes the listener. */
  listen(listener: FeedListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  start(): void {
    void this.#followUntilStopped();
  }

  stop(): void {
    this.#stopping.abort(new Error('the console stops'));
  }

  async #followUntilStopped(): Promise<void> {
    const { clock, log } = this.#options;
    const { signal } = this.#stopping;
    while (!signal.aborted) {
      const cause = await this.#read().catch(reasonOf);
      this.#rows.forgetHalf();
      if (signal.aborted) return;
      if (this.#state.cause !== cause) log.warn('the operator does not answer', { cause });
      this.#setState('away', cause);
      this.#breaks += 1;
      await sleep(clock, backOffMs(RETRY, this.#breaks), signal).catch(() => undefined);
    }
  }

  /** Reads until the stream ends; resolves with the reason. */
  async #read(): Promise<string> {
    const { clock, operator } = this.#options;
    const silence = new AbortController();
    let cancel: CancelTimer = () => undefined;
    const heard = (): void => {
      cancel();
      cancel = clock.setTimer(SILENT_MS, () =>
        silence.abort(new Error(`no data from the operator for ${SILENT_MS / 1000} s`)),
      );
    };
    heard();
    try {
      const since = this.#rows.position;
      const reply = await operator.open(
        since === undefined ? FEED_PATH : `${FEED_PATH}?since=${encodeURIComponent(since)}`,
        { signal: AbortSignal.any([this.#stopping.signal, silence.signal]) },
      );
      const records = new RecordReader();
      for await (const bytes of reply as AsyncIterable<Buffer>) {
        heard();
        for (const record of records.push(bytes))
          this.#take(JSON.parse(Buffer.from(record).toString('utf8')) as FeedRecord);
      }
      return 'the operator ended the connection';
    } catch (error) {
      // Node's error reports only that the request was aborted, so use the abort reason.
      if (silence.signal.aborted) return reasonOf(silence.signal.reason);
      if ((error as NodeJS.ErrnoException).code === 'ECONNRESET')
        return 'the connection to the operator broke';
      throw error;
    } finally {
      cancel();
    }
  }

  #take(record: FeedRecord): void {
    const changes = this.#rows.take(record);
    if (changes === undefined) return;
    this.#breaks = 0;
    if (changes.size > 0) for (const listener of this.#listeners) listener.onChanges?.(changes);
    if (this.#state.operator === 'away') this.#setState('live');
  }

  #setState(operator: OperatorState['operator'], cause?: string): void {
    const since =
      this.#state.operator === operator ? this.#state.since : this.#options.clock.nowMs();
    if (this.#state.operator === operator && this.#state.cause === cause) return;
    this.#state = { operator, since, ...(cause === undefined ? {} : { cause }) };
    for (const listener of this.#listeners) listener.onState?.(this.#state);
  }
}

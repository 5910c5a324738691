import { type Clock, sleep } from '../../../common/ports/clock.ts';
import type { Journal, JournalEntry } from '../../../common/ports/journal.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { Checkpoint } from './checkpoint.ts';
import type { CheckpointStore } from './checkpointStore.ts';
import { decideLeaderlessUse, decideUnmetered, type Takeover } from './entries/decideTakeover.ts';
import { unmeteredEntry } from './journalGap.ts';
import type { RoleUseMeter } from './roleUseMeter.ts';
import { HOUR_MS, type Period } from './useEntries.ts';

interface Options {
  readonly clock: Clock;
  readonly log: Logger;
  readonly store: CheckpointStore;
  readonly meter: Pick<RoleUseMeter, 'running'>;
  readonly history: Pick<Journal, 'read'> | undefined;
  readonly record: (entry: JournalEntry) => void;
  /** The entries that the journal has not confirmed. */
  readonly unconfirmed: () => readonly JournalEntry[];
  readonly takeover: Takeover;
  /** Aborts when this leader stops. */
  readonly signal: AbortSignal;
}

/**
 * A longer time without a leader is checked against the journal, because a lease that was restored
 * from a backup also looks old.
 */
const UNCHECKED_MS = 5 * 60_000;
const MAX_LEADERLESS_MS = 24 * HOUR_MS;
const RETRY_MS = 5_000;

/**
 * Passes unwritten entries and the running hour's usage from one leader to the next.
 *
 * Writing usage to the journal every few minutes would multiply its entries, and would not help
 * while the journal is away, as it is in every upgrade. So the leader saves a checkpoint in
 * Kubernetes after each sample and when it stops. The next leader records all entries in it. Their
 * ids are those that the former leader uses, so it does no harm if both write them.
 */
export class Handover {
  readonly #options: Omit<Options, 'takeover'>;
  readonly #term: Pick<Checkpoint, 'scheduler' | 'epoch'>;
  /** Kept until the former checkpoint is read, which must happen before it is replaced. */
  #takeover: Takeover | undefined;
  /** Stands in the checkpoint for usage that is not filled in yet, in case this leader crashes too. */
  #unfilled: readonly JournalEntry[] = [];
  #saving = Promise.resolve(false);

  constructor({ takeover, ...options }: Options) {
    this.#options = options;
    this.#takeover = takeover;
    this.#term = { scheduler: takeover.scheduler, epoch: takeover.epoch };
  }

  /** Saves a checkpoint after the saves in progress, and resolves with whether it has all usage. */
  save(): Promise<boolean> {
    this.#saving = this.#saving
      .then(() => this.#save())
      .catch((error: unknown) => {
        this.#options.log.warn('unwritten usage cannot be saved for the next leader', { error });
        return false;
      });
    return this.#saving;
  }

  async #save(): Promise<boolean> {
    const { store, meter, unconfirmed, signal } = this.#options;
    if (this.#takeover !== undefined) {
      this.#inherit(this.#takeover, await store.read());
      this.#takeover = undefined;
    }
    const { entries, untilMs } = meter.running();
    return await store.save({
      ...this.#term,
      meteredUntilMs: untilMs,
      meter: signal.aborted ? 'stopped' : 'running',
      entries: [...this.#unfilled, ...unconfirmed(), ...entries],
    });
  }

  #inherit(takeover: Takeover, checkpoint: Checkpoint | undefined): void {
    const { record } = this.#options;
    const { startMs, scheduler } = takeover;
    for (const entry of checkpoint?.entries ?? []) record(entry);
    const { leaderless, unsaved } = decideUnmetered(takeover, checkpoint);
    if (checkpoint && unsaved) {
      const gap = { ...unsaved, scheduler: checkpoint.scheduler };
      record(unmeteredEntry(gap, 'the previous operator ended without saving it', scheduler));
    }
    // A leader that left no checkpoint may still have filled in the time before its term.
    const sinceMs = leaderless[0]?.sinceMs ?? startMs;
    if (leaderless.length === 1 && startMs - sinceMs <= UNCHECKED_MS) {
      this.#fillIn(takeover, leaderless, sinceMs);
      return;
    }
    const why = 'no operator led, and the next one ended before it could fill that time in';
    this.#unfilled = [unmeteredEntry({ scheduler, sinceMs, untilMs: startMs }, why, scheduler)];
    void this.#fillInChecked(takeover, leaderless, sinceMs);
  }

  #fillIn(takeover: Takeover, leaderless: readonly Period[], fromMs: number): void {
    for (const { sinceMs, untilMs } of leaderless) {
      const period = { sinceMs: Math.max(sinceMs, fromMs), untilMs };
      for (const entry of decideLeaderlessUse(takeover, period)) this.#options.record(entry);
    }
  }

  /** Fills in only the time after the journal's last usage. */
  async #fillInChecked(takeover: Takeover, leaderless: readonly Period[], fromMs: number) {
    const { history, record, clock, log, signal } = this.#options;
    const { startMs, scheduler } = takeover;
    while (!signal.aborted)
      try {
        const page = await history?.read({ kind: 'use', untilMs: startMs, limit: 1 });
        const sinceMs = Math.max(fromMs, page?.entries[0]?.timestampMs ?? 0);
        const untilMs = Math.max(sinceMs, startMs - MAX_LEADERLESS_MS);
        const why = 'no operator recorded it for more than a day';
        if (sinceMs < untilMs)
          record(unmeteredEntry({ scheduler, sinceMs, untilMs }, why, scheduler));
        this.#fillIn(takeover, leaderless, untilMs);
        this.#unfilled = [];
        void this.save();
        return;
      } catch (error) {
        log.debug('the journal cannot be searched for the last recorded usage', { error });
        await sleep(clock, RETRY_MS, signal).catch(() => undefined);
      }
    for (const entry of this.#unfilled) record(entry);
  }
}

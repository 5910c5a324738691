import { type Clock, within } from '../../../common/ports/clock.ts';
import { isKept, type Journal, type JournalEntry } from '../../../common/ports/journal.ts';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { ChangeCauses } from '../runtime/changeCauses.ts';
import type { LeaderElection } from '../runtime/leaderElection.ts';
import { OwnDeletions } from '../runtime/ownDeletions.ts';
import { mezzoCaches, type World } from '../runtime/world.ts';
import { CheckpointStore } from './checkpointStore.ts';
import type { Takeover } from './entries/decideTakeover.ts';
import { Handover } from './handover.ts';
import { FLUSH_TIMEOUT_MS, type JournalBuffer } from './journalBuffer.ts';
import { JournalSource } from './journalSource.ts';
import { recordMissedEnds } from './missedEnds.ts';
import { RoleUseMeter, type RoleUseOptions } from './roleUseMeter.ts';
import { UnwrittenNote } from './unwrittenNote.ts';
import { usageJobOf } from './usage/usageJobOf.ts';

/** Receives entries while this process leads. */
export type JournalSink = Pick<
  JournalBuffer,
  'record' | 'flush' | 'unwritten' | 'unconfirmed' | 'behindMs' | 'sinceLossMs'
>;

interface JournalSetup {
  readonly journal?: JournalSink;
  readonly history?: Pick<Journal, 'read'> | undefined;
  readonly clock: Clock;
  readonly log: Logger;
  readonly config: { readonly identity: string; readonly namespace: string };
}

interface JournalInputs {
  readonly world: World;
  readonly causes: ChangeCauses;
  readonly usage: RoleUseOptions['usage'];
  readonly lease: LeaderElection;
  /** Writes only while this process leads. */
  readonly kube: KubeApi;
  readonly usageHistoryBytes: () => number;
}

/** Creates the operator's journal recorder; undefined if no journal is configured. */
export const createOperatorJournal = (
  { journal, history, clock, log, config }: JournalSetup,
  recorded: JournalInputs,
): OperatorJournal | undefined =>
  journal && new OperatorJournal({ ...recorded, journal, history, clock, log, config });

/** Everything that one operator records while it leads. */
export class OperatorJournal {
  readonly source: JournalSource;
  readonly #options: Required<JournalSetup> & JournalInputs;
  readonly #store: CheckpointStore;
  readonly #roleUse: RoleUseMeter;
  readonly #unwritten: UnwrittenNote;
  readonly #ownDeletions = new OwnDeletions();
  #handover: Handover | undefined;
  #unfollow: () => void = () => undefined;

  constructor(options: Required<JournalSetup> & JournalInputs) {
    const { journal: sink, clock, log, config, world, causes, usage, lease } = options;
    this.#options = options;
    this.#store = new CheckpointStore({ ...options, namespace: config.namespace });
    const record = (entry: JournalEntry): void => sink.record(entry);
    const here = { clock, scheduler: config.identity, record };
    this.source = new JournalSource({ ...here, log, causes, ownDeletions: this.#ownDeletions });
    this.#roleUse = new RoleUseMeter({
      ...here,
      usage,
      lease,
      world,
      // While the journal is away, recording early would only fill the buffer.
      save: async () => (await this.#handover?.save()) === true || sink.unwritten() !== undefined,
    });
    this.#unwritten = new UnwrittenNote({
      ...here,
      lease,
      unwritten: () => sink.unwritten(),
      saved: () => this.#store.countSaved(sink.unconfirmed()),
    });
  }

  /**
   * Wraps the API so that the operator's own deletions can be distinguished from deletions by other
   * clients.
   */
  through(api: KubeApi): KubeApi {
    return this.#ownDeletions.through(api);
  }

  /** Starts recording. Assumes that the caches are complete. */
  start(): void {
    const { journal: sink, history, clock, log, config, world } = this.#options;
    this.#unwritten.start();
    const unfollow = this.source.follow(world);
    const term = new AbortController();
    const record = (entry: JournalEntry): void => sink.record(entry);
    const here = { clock, log, record, signal: term.signal };
    const caches = [world.pods, ...mezzoCaches(world)];
    if (history !== undefined)
      void recordMissedEnds({ ...here, scheduler: config.identity, history, caches });
    this.#unfollow = () => {
      unfollow();
      term.abort();
    };
    this.#handover = new Handover({
      ...here,
      history,
      store: this.#store,
      meter: this.#roleUse,
      unconfirmed: () => sink.unconfirmed(),
      takeover: this.#takeover(),
    });
    this.#roleUse.start();
    void this.#handover.save();
  }

  stop(): void {
    this.#unfollow();
    this.#roleUse.stop();
    this.#unwritten.stop();
  }

  /**
   * Gives the buffered entries to the journal and to the next leader, as far as possible in a short
   * time, and records the remaining gap on the lease. Must finish before the lease is released.
   */
  async flush(): Promise<void> {
    const { journal: sink, clock, lease } = this.#options;
    const saving = lease.isLeader() ? this.#handover?.save() : undefined;
    await Promise.all([sink.flush(), saving && within(clock, FLUSH_TIMEOUT_MS, saving)]);
    this.#unwritten.update();
  }

  /** Returns the usage that the journal may lack: the running hour, and what waits in the buffer. */
  unwrittenUsage(): readonly JournalEntry[] {
    const kept = this.#options.journal.unconfirmed().filter(isKept);
    return [...kept, ...this.#roleUse.running().entries];
  }

  #takeover(): Takeover {
    const { clock, config, lease, world } = this.#options;
    return {
      scheduler: config.identity,
      epoch: lease.epoch() ?? 0,
      startMs: clock.nowMs(),
      former: lease.formerTerm(),
      pods: [...world.pods.list()],
      poolOf: (name) => world.nodes.get({ name })?.status?.pool?.name,
      jobOf: (task) => usageJobOf(world, task),
    };
  }
}

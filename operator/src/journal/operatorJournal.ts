import type { Clock } from '../../../common/ports/clock.ts';
import type { Journal, JournalEntry } from '../../../common/ports/journal.ts';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { ChangeCauses } from '../runtime/changeCauses.ts';
import { OwnDeletions } from '../runtime/ownDeletions.ts';
import { mezzoCaches, type World } from '../runtime/world.ts';
import type { JournalBuffer } from './journalBuffer.ts';
import { JournalSource } from './journalSource.ts';
import { recordMissedEnds } from './missedEnds.ts';
import { RoleUseMeter, type RoleUseOptions } from './roleUseMeter.ts';
import { UnwrittenNote, type UnwrittenNoteOptions } from './unwrittenNote.ts';

/** Receives entries while this process leads. */
export type JournalSink = Pick<JournalBuffer, 'record' | 'flush' | 'unwritten' | 'behindMs'>;

interface JournalSetup {
  readonly journal?: JournalSink;
  readonly history?: Pick<Journal, 'read'> | undefined;
  readonly clock: Clock;
  readonly log: Logger;
  readonly config: { readonly identity: string };
}

interface JournalInputs {
  readonly world: World;
  readonly causes: ChangeCauses;
  readonly usage: RoleUseOptions['usage'];
  readonly lease: UnwrittenNoteOptions['lease'];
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
  readonly #sink: JournalSink;
  readonly #world: World;
  readonly #roleUse: RoleUseMeter;
  readonly #unwritten: UnwrittenNote;
  readonly #ownDeletions = new OwnDeletions();
  readonly #recordMissedEnds: (signal: AbortSignal) => void;
  #unfollow: () => void = () => undefined;

  constructor(options: Required<JournalSetup> & JournalInputs) {
    const { journal: sink, history, clock, log, config, world, causes, usage, lease } = options;
    this.#sink = sink;
    this.#world = world;
    const record = (entry: JournalEntry): void => sink.record(entry);
    const here = { clock, scheduler: config.identity, record };
    this.source = new JournalSource({ ...here, log, causes, ownDeletions: this.#ownDeletions });
    this.#roleUse = new RoleUseMeter({ ...here, usage, pods: world.pods, nodes: world.nodes });
    this.#recordMissedEnds = (signal) => {
      const caches = [world.pods, ...mezzoCaches(world)];
      if (history !== undefined) void recordMissedEnds({ ...here, history, caches, log, signal });
    };
    this.#unwritten = new UnwrittenNote({ ...here, lease, unwritten: () => sink.unwritten() });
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
    this.#unwritten.start();
    const unfollow = this.source.follow(this.#world);
    const search = new AbortController();
    this.#recordMissedEnds(search.signal);
    this.#unfollow = () => {
      unfollow();
      search.abort();
    };
    this.#roleUse.start();
  }

  stop(): void {
    this.#unfollow();
    this.#roleUse.stop();
    this.#unwritten.stop();
  }

  /**
   * Writes as many buffered entries as possible in a short time, and records the remaining gap on
   * the lease. Must finish before another process becomes the leader.
   */
  async flush(): Promise<void> {
    await this.#sink.flush();
    this.#unwritten.update();
  }
}

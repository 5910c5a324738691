import { type CancelTimer, type Clock, sleep } from '../../../../common/ports/clock.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import { notReadySinceMs } from '../../capacity/agents.ts';
import type { UsageBoard } from '../../capacity/usage.ts';
import { SizingBook } from '../../jobs/sizing/sizingBook.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { inEveryTurn } from '../../runtime/inSlices.ts';
import type { World } from '../../runtime/world.ts';
import type { FrameworkWorkloads } from '../../scheduler/frameworks/frameworkWorkloads.ts';
import type { ShareBooks } from '../../sharing/shareBooks.ts';
import { AgentRows } from './agentRows.ts';
import { type FeedChanges, FeedHistory } from './feedChanges.ts';
import { FeedTables } from './feedTables.ts';
import { FrameworkRows } from './frameworkRows.ts';
import { JobRows } from './jobRows.ts';
import { RoleRows } from './roleRows.ts';
import { TaskRows } from './taskRows.ts';

export interface FeedOptions {
  readonly world: World;
  readonly allocation: Pick<
    AllocationState,
    'followAgents' | 'lastFigures' | 'totals' | 'quotaLedger' | 'offers' | 'offersOf'
  >;
  /** Returns undefined while this process does not know the waiting tasks. */
  readonly shares: () => ShareBooks | undefined;
  readonly demands: FrameworkWorkloads['demands'];
  readonly usage: Pick<UsageBoard, 'sums'>;
  readonly sizing: Pick<SizingBook, 'guests'>;
  readonly clock: Clock;
  readonly log: Logger;
  /** How long a node may be unreachable before its tasks are replaced. */
  readonly config: { readonly lostAfterMs: number };
  /** The epoch of the leader. */
  readonly epoch: () => number;
}

/** Interval of updates. */
const EVERY_MS = 1_000;
/** Maximum number of changes published in one batch. */
const MAX_CHANGES_PER_BATCH = 1_000;
/**
 * Maximum number of changes retained for reconnecting readers. Beyond this number, replaying the
 * changes costs as much as a full read.
 */
const CHANGES_KEPT = 10_000;

/**
 * Keeps the rows of the feed up to date. Events only mark rows; once a second, all marked rows are
 * updated, in slices.
 */
export class FeedRun {
  /** Unique id of this run. A reader's position is only valid within one run. */
  readonly id: string;
  readonly tables = new FeedTables();
  /** Resolves when every row has been read for the first time. */
  readonly ready: Promise<void>;
  readonly #options: FeedOptions;
  readonly #onChanges: (changes: FeedChanges) => void;
  readonly #history = new FeedHistory(CHANGES_KEPT);
  readonly #parts: readonly {
    readonly follow: () => () => void;
    readonly refresh: () => Generator<void, void>;
  }[];
  readonly #stops: readonly (() => void)[];
  #isStopped = false;
  #cancel: CancelTimer = () => undefined;

  /** `onChanges` is called with the changes since the last call, after `tables` was updated. */
  constructor(options: FeedOptions, onChanges: (changes: FeedChanges) => void) {
    const { world, allocation, shares, usage, clock, config, epoch } = options;
    const { tables } = this;
    const frameworks = new FrameworkRows({
      frameworks: world.frameworks,
      demands: options.demands,
      allocation,
      tables,
      usage,
    });
    const ownerOf = (id: string) => frameworks.object(id)?.spec.principal;
    this.#options = options;
    this.#onChanges = onChanges;
    this.id = `${epoch()}.${clock.nowMs().toString(36)}`;
    const tasks = new TaskRows({ world, tables, ownerOf });
    const lostAt = (agent: string): number | undefined => {
      const node = world.nodes.get({ name: agent });
      const sinceMs = node && notReadySinceMs(node);
      return sinceMs === undefined ? undefined : sinceMs + config.lostAfterMs;
    };
    const agents = new AgentRows({ world, allocation, clock, usage, tables, frameworks, lostAt });
    const roles = new RoleRows({ world, allocation, shares, clock, tables, usage });
    const jobs = new JobRows({ world, tables, usage, sizing: options.sizing.guests });
    this.#parts = [tasks, agents, roles, jobs, frameworks];
    // All parts subscribe before the first read, because a task's access rule depends on its
    // framework.
    this.#stops = this.#parts.map((part) => part.follow());
    this.ready = this.#start();
  }

  /** The revision of `tables`, excluding changes that have not been published yet. */
  get revision(): number {
    return this.#history.revision;
  }

  /** Returns the changes after a revision; undefined if the revision is unknown or too old. */
  changesSince(revision: number): FeedChanges | undefined {
    return this.#history.since(revision);
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
    for (const stop of this.#stops) stop();
  }

  /**
   * Defers the first pass, because marking all rows has already blocked the event loop for a while.
   */
  async #start(): Promise<void> {
    await sleep(this.#options.clock, 0);
    await this.#pass();
  }

  async #pass(): Promise<void> {
    const { clock, log } = this.#options;
    try {
      await inEveryTurn(this.#refresh(), clock);
      this.#publishChanges();
    } catch (error) {
      // The object with the error is skipped; the others stay marked.
      log.error('the feed could not be brought up to date', { error });
    }
    if (this.#isStopped) return;
    this.#cancel = clock.setTimer(EVERY_MS, () => void this.#pass());
  }

  *#refresh(): Generator<void, void> {
    for (const part of this.#parts)
      for (const _ of part.refresh()) {
        if (this.#isStopped) return;
        if (this.tables.changed >= MAX_CHANGES_PER_BATCH) this.#publishChanges();
        yield;
      }
  }

  #publishChanges(): void {
    const changes = this.tables.takeChanges();
    if (changes.size === 0) return;
    this.#history.add(changes);
    this.#onChanges(changes);
  }
}

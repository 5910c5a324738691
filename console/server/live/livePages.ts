import { shortHash } from '../../../common/model/hash.ts';
import { type CancelTimer, type Clock, repeat } from '../../../common/ports/clock.ts';
import type { FeedTable } from '../../../common/schema/http/feed.ts';
import { type Filter, matcherOf } from '../../filter.ts';
import { FILTER_TABLES } from '../../filterTables.ts';
import type { FeedFollower } from '../feed/feedFollower.ts';
import type { AnyRow } from '../feed/feedRows.ts';
import type { EventStream } from '../http/eventStream.ts';
import type { Session } from '../session/sessions.ts';
import type { Visibility } from '../visibility/visibility.ts';
import type { VisibilityCache } from '../visibility/visibilityCache.ts';
import { ChangeLog } from './changeLog.ts';
import { decideChanges } from './decideChanges.ts';

export interface LivePagesOptions {
  readonly clock: Clock;
  readonly feed: Pick<FeedFollower, 'tables' | 'state' | 'listen'>;
  readonly visibilities: Pick<VisibilityCache, 'of'>;
  /**
   * Unique id of this process. It is part of each position, because a position from another process
   * is not valid here.
   */
  readonly epoch: string;
}

/** The tables and filter that a page shows. */
export interface Selection {
  readonly tables: readonly FeedTable[];
  /** Task filter. If absent, all tasks are shown. */
  readonly filter?: Filter | undefined;
}

interface OpenRequest {
  readonly session: Session;
  readonly visibility: Visibility;
  readonly selection: Selection;
  /** Last position that the browser received. */
  readonly since: string;
}

interface Page extends Selection {
  readonly stream: EventStream;
  readonly session: Session;
  readonly visibility: Visibility;
  revision: number;
  /** The position that was last sent to the browser, and when. */
  sent: { readonly revision: number; readonly atMs: number };
}

/** Minimum interval between updates sent to a page. */
const EVERY_MS = 1_000;
/** Interval in which the permissions of open pages are checked again. */
const REVIEW_MS = 5_000;
/**
 * Maximum size of one batch of changes. If a batch is larger, the page reads a new snapshot
 * instead. A browser is disconnected at twice this much unread data.
 */
const MAX_CHARS = 4 * 1024 * 1024;
/** Without changes the position is still sent this often, so that a browser can resume from it. */
const QUIET_MS = 30_000;

/** The open pages, each with a stream of its changes. */
export class LivePages {
  readonly #options: LivePagesOptions;
  readonly #log = new ChangeLog();
  readonly #pages = new Set<Page>();
  #sentMs = Number.NEGATIVE_INFINITY;
  #cancelSend: CancelTimer | undefined;
  readonly #cancelReview: CancelTimer;

  constructor(options: LivePagesOptions) {
    this.#options = options;
    const { feed, clock } = options;
    feed.listen({
      onChanges: (changes) => {
        this.#log.add(changes, clock.monotonicMs());
        this.#planSend();
      },
      onState: () => {
        for (const { stream } of this.#pages) this.#sendState(stream);
      },
    });
    this.#cancelReview = repeat(clock, REVIEW_MS, () => this.#reviewAll());
  }

  get size(): number {
    return this.#pages.size;
  }

  /** Returns the position for a user who has just read the tables. */
  positionOf(visibility: Visibility, revision = this.#log.revision): string {
    return `${this.#options.epoch}-${revision}-${shortHash(visibility.key, 8)}`;
  }

  /**
   * Sends the changes since the browser's position, then streams new changes. Returns a function to
   * call when the stream closes.
   */
  open(stream: EventStream, { session, visibility, selection, since }: OpenRequest): () => void {
    this.#sendState(stream);
    const revision = this.#revisionAt(since, visibility);
    if (revision === undefined) {
      reset(stream);
      return () => undefined;
    }
    const sent = { revision, atMs: this.#options.clock.monotonicMs() };
    const page: Page = { ...selection, stream, session, visibility, revision, sent };
    this.#pages.add(page);
    this.#send([page]);
    return () => this.#pages.delete(page);
  }

  stop(): void {
    this.#cancelSend?.();
    this.#cancelReview();
    for (const { stream } of this.#pages) stream.end();
  }

  #revisionAt(position: string, visibility: Visibility): number | undefined {
    const revision = Number(/-(\d{1,15})-[^-]*$/.exec(position)?.[1] ?? Number.NaN);
    return position === this.positionOf(visibility, revision) ? revision : undefined;
  }

  #planSend(): void {
    if (this.#cancelSend !== undefined || this.#pages.size === 0) return;
    const { clock } = this.#options;
    const waitMs = Math.max(0, this.#sentMs + EVERY_MS - clock.monotonicMs());
    this.#cancelSend = clock.setTimer(waitMs, () => {
      this.#cancelSend = undefined;
      this.#sentMs = clock.monotonicMs();
      this.#send(this.#pages);
    });
  }

  /** Sends pending changes, serializing them once for all pages with the same view. */
  #send(pages: Iterable<Page>): void {
    const { revision } = this.#log;
    const texts = new Map<string, string | undefined>();
    for (const page of pages) {
      if (page.revision === revision) continue;
      const { visibility, tables, filter } = page;
      const key = JSON.stringify([page.revision, visibility.key, tables, filter]);
      if (!texts.has(key)) texts.set(key, this.#changesFor(page));
      const text = texts.get(key);
      if (text === undefined) {
        reset(page.stream);
        this.#pages.delete(page);
        continue;
      }
      page.revision = revision;
      if (text !== '[]') this.#sendChanges(page, text);
    }
  }

  #sendChanges(page: Page, changes: string): void {
    const { stream, visibility, revision } = page;
    stream.send('change', changes, this.positionOf(visibility, revision));
    page.sent = { revision, atMs: this.#options.clock.monotonicMs() };
  }

  #sendPosition(page: Page): void {
    const { sent, revision } = page;
    const isOld = this.#options.clock.monotonicMs() - sent.atMs >= QUIET_MS;
    if (isOld && sent.revision !== revision) this.#sendChanges(page, '[]');
  }

  /**
   * Serializes a page's pending changes. Returns undefined if the changes are too large or no
   * longer in the log; the page then reads a new snapshot.
   */
  #changesFor({ revision, visibility, tables, filter }: Page): string | undefined {
    const changes = this.#log.since(revision);
    if (changes === undefined) return undefined;
    const { feed, clock } = this.#options;
    const shows = showsOf(filter, clock.nowMs());
    const filters = { tables, sees: visibility.sees, shows };
    const text = JSON.stringify(decideChanges(feed.tables, changes, filters));
    return text.length > MAX_CHARS ? undefined : text;
  }

  #sendState(stream: EventStream): void {
    stream.send('state', JSON.stringify(this.#options.feed.state));
  }

  #reviewAll(): void {
    for (const page of this.#pages) {
      this.#sendPosition(page);
      void this.#review(page);
    }
  }

  /**
   * Checks a page's permissions again and resets the page if they changed. If the check fails, the
   * previous permissions stay in effect, so that pages keep working without the API server.
   */
  async #review(page: Page): Promise<void> {
    const { visibilities } = this.#options;
    const visibility = await visibilities.of(page.session).catch(() => page.visibility);
    if (visibility.key === page.visibility.key || !this.#pages.delete(page)) return;
    reset(page.stream);
  }
}

/** Makes the page read everything again and reconnect. */
function reset(stream: EventStream): void {
  stream.send('reset', '{}');
  stream.end();
}

function showsOf(
  filter: Filter | undefined,
  nowMs: number,
): (table: FeedTable, row: AnyRow) => boolean {
  if (filter === undefined) return () => true;
  const matches = matcherOf(filter, FILTER_TABLES.tasks, nowMs);
  return (table, row) => table !== 'tasks' || matches(row as Parameters<typeof matches>[0]);
}

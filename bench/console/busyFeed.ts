import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { FEED_PATH } from '../../common/schema/http/feed.ts';
import { DEFAULT_LIMITS } from '../../operator/src/api/context.ts';
import { FeedReaders } from '../../operator/src/api/feed/feedReaders.ts';
import { silentLog } from '../../test/support/frameworkHarness.ts';
import { createLooseClock } from '../../test/support/looseClock.ts';
import { BenchCluster, type ClusterSize } from './cluster.ts';

/** Interval between an agent's usage reports. */
const REPORT_SECONDS = 5;
const TICK_MS = 5;
/**
 * Interval for compacting the in-memory API server's history. Without compaction, the history would
 * exhaust memory within an hour.
 */
const FORGET_MS = 10_000;

export interface BusySize extends ClusterSize {
  /** Task changes per second. */
  readonly changes: number;
}

/** Serves the operator's feed for an in-memory cluster that changes constantly. */
export class BusyFeed {
  readonly cluster: BenchCluster;
  readonly #server: Server;
  readonly #timers: readonly NodeJS.Timeout[];

  private constructor(size: BusySize) {
    const clock = createLooseClock();
    this.cluster = new BenchCluster(clock, size);
    const readers = new FeedReaders({
      feed: this.cluster.operator.set.feed,
      clock,
      log: silentLog,
      access: { may: () => Promise.resolve({ kind: 'allowed' }) },
      bufferBytes: DEFAULT_LIMITS.streamBufferBytes,
    });
    this.#server = createServer((request, response) => {
      const { pathname, searchParams } = new URL(request.url ?? '', 'http://operator');
      // Only the feed is served; other paths, such as the journal's, return 404.
      if (pathname !== FEED_PATH) {
        response.writeHead(404).end();
        return;
      }
      const principal = { name: 'console', groups: [] };
      const since = searchParams.get('since') ?? undefined;
      // When there are too many concurrent changes, return 503, as the operator does. Readers then
      // retry.
      readers.add(response, principal, since).catch((error: unknown) => {
        response.writeHead(503).end(String(error));
      });
    });
    this.#timers = [
      keepChanging(this.cluster, size),
      setInterval(() => this.cluster.api.compact(), FORGET_MS),
    ];
  }

  static async start(size: BusySize): Promise<BusyFeed> {
    const feed = new BusyFeed(size);
    await new Promise<void>((resolve) => feed.#server.listen(0, '127.0.0.1', resolve));
    return feed;
  }

  /** Base URL of the simulated operator. */
  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  stop(): void {
    for (const timer of this.#timers) clearInterval(timer);
    this.cluster.operator.kill();
    this.#server.close();
    this.#server.closeAllConnections();
  }
}

/** Changes tasks and reports usage at a steady rate. */
function keepChanging(cluster: BenchCluster, { agents, changes }: BusySize): NodeJS.Timeout {
  const startedMs = performance.now();
  let changed = 0;
  let reported = 0;
  return setInterval(() => {
    const seconds = (performance.now() - startedMs) / 1_000;
    for (; changed < seconds * changes; changed += 1) cluster.change();
    for (; reported < (seconds * agents) / REPORT_SECONDS; reported += 1) cluster.report();
  }, TICK_MS);
}

import type { Clock } from '../../../common/ports/clock.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { Metrics } from '../../../common/ports/metrics.ts';
import type { Rng } from '../../../common/ports/rng.ts';
import type { Webhook } from '../../../common/ports/webhook.ts';
import { WorkQueue, type WorkResult } from '../runtime/workQueue.ts';
import { type Candidate, decideMessage, type Part } from './decideMessage.ts';
import { Poster } from './poster.ts';
import { FORMATS } from './rules/formats.ts';
import type { Failure } from './types.ts';

export interface AddressQueueOptions {
  readonly webhook?: Webhook | undefined;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: Pick<Metrics, 'notification' | 'notificationAttempt'>;
}

export interface Attempt extends Part {
  readonly failure: Failure | undefined;
  /** A random fraction. All receivers of a request get the same, so that they retry together. */
  readonly jitter: number;
}

export interface Entry extends Candidate {
  /** Called after a request with notifications of this receiver, which has then left the queue. */
  readonly onAttempt: (attempt: Attempt) => void;
}

interface Queue {
  /** The key of the work. It may be logged, so it is not the address. */
  readonly id: string;
  readonly url: string;
  /** The entries by namespace. The first namespace is served next. */
  readonly byNamespace: Map<string, Set<Entry>>;
}

/** Minimum interval between two requests to one address. Slack accepts one a second. */
const INTERVAL_MS = 2_000;
/** An idle address waits this long for further notifications of the same incident. */
const COLLECT_MS = 200;

/** One queue of receivers for each address. It exists while a receiver waits or a pause lasts. */
export class AddressQueues {
  readonly #options: AddressQueueOptions;
  readonly #rng: Rng;
  readonly #poster: Poster;
  readonly #work: WorkQueue;
  readonly #byUrl = new Map<string, Queue>();
  readonly #byId = new Map<string, Queue>();
  #created = 0;

  constructor(options: AddressQueueOptions, rng: Rng) {
    this.#options = options;
    this.#rng = rng;
    this.#poster = new Poster(options);
    this.#work = new WorkQueue({
      name: 'address',
      clock: options.clock,
      log: options.log,
      rng,
      // `Poster` limits the requests. A limit here would be shared by all addresses.
      concurrency: Number.POSITIVE_INFINITY,
      work: (id) => this.#serve(id),
    });
  }

  start(): void {
    this.#work.start();
  }

  stop(): void {
    void this.#work.stop();
  }

  join(entry: Entry): void {
    const { byNamespace } = this.#byUrl.get(entry.address.url) ?? this.#create(entry.address.url);
    byNamespace.set(
      entry.namespace,
      (byNamespace.get(entry.namespace) ?? new Set<Entry>()).add(entry),
    );
  }

  leave(entry: Entry): void {
    const byNamespace = this.#byUrl.get(entry.address.url)?.byNamespace;
    const entries = byNamespace?.get(entry.namespace);
    entries?.delete(entry);
    if (entries?.size === 0) byNamespace?.delete(entry.namespace);
  }

  #create(url: string): Queue {
    this.#created += 1;
    const queue: Queue = { id: String(this.#created), url, byNamespace: new Map() };
    this.#byUrl.set(url, queue);
    this.#byId.set(queue.id, queue);
    this.#work.addAfter(queue.id, COLLECT_MS);
    return queue;
  }

  async #serve(id: string): Promise<WorkResult> {
    const queue = this.#byId.get(id);
    if (queue === undefined) return { kind: 'awaitChange' };
    const { byNamespace, url } = queue;
    const entries = [...byNamespace.values()].flatMap((ofNamespace) => [...ofNamespace]);
    const [first] = entries;
    if (first === undefined) {
      this.#byId.delete(id);
      this.#byUrl.delete(url);
      return { kind: 'awaitChange' };
    }
    const served = byNamespace.get(first.namespace) ?? new Set();
    byNamespace.delete(first.namespace);
    byNamespace.set(first.namespace, served);
    const failure = await this.#post(first, entries);
    return { kind: 'requeueAfter', delayMs: Math.max(failure?.pauseMs ?? 0, INTERVAL_MS) };
  }

  async #post(first: Entry, entries: readonly Entry[]): Promise<Failure | undefined> {
    const { clock, metrics } = this.#options;
    const { address, format } = first;
    const { notifications, parts } = decideMessage(first, entries);
    if (notifications.length === 0) return undefined;
    const failure = await this.#poster.post(
      address,
      FORMATS[format].body(notifications, clock.nowMs()),
    );
    metrics.notificationAttempt(format, failure === undefined ? 'ok' : 'error');
    const jitter = this.#rng.next();
    for (const [entry, part] of parts) {
      this.leave(entry);
      entry.onAttempt({ ...part, failure, jitter });
    }
    return failure;
  }
}

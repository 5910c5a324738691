import { backOffMs } from '../../../common/model/backOff.ts';
import { equalJson } from '../../../common/model/hash.ts';
import { parseJobKey } from '../../../common/model/keys.ts';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { Metrics } from '../../../common/ports/metrics.ts';
import type { Webhook } from '../../../common/ports/webhook.ts';
import { Channel } from '../runtime/controller.ts';
import { WorkQueue, type WorkResult } from '../runtime/workQueue.ts';
import { Addresses, type AddressOptions } from './addresses.ts';
import { Poster } from './poster.ts';
import { ReceiverQueue } from './receiverQueue.ts';
import { ownerKeyOf } from './receivers.ts';
import { FORMATS } from './rules/formats.ts';
import type { Notice, Outcome, Receiver, ReceiverReport, ReceiverSpec } from './types.ts';

export interface CourierOptions extends AddressOptions {
  readonly webhook?: Webhook | undefined;
  readonly log: Logger;
  readonly metrics: Pick<Metrics, 'notice' | 'noticeAttempt'>;
  /** The operator's namespace, which has the Secrets of Roles. */
  readonly namespace: string;
}

interface Route {
  readonly queue: ReceiverQueue;
  spec: ReceiverSpec;
  failures: number;
  notBeforeMs: number;
  /** False until the address has been checked. */
  isChecked: boolean;
  addressProblem?: string | undefined;
  requestProblem?: string | undefined;
  deliveredAt?: string;
}

/** Minimum interval between two requests to one receiver. Slack accepts one a second. */
const INTERVAL_MS = 2_000;
const RETRY = { firstMs: 5_000, longestMs: 60_000, jitter: [0.75, 1] } as const;

/** Delivers stored notices. It writes nothing to Kubernetes, and no reconcile waits for it. */
export class Courier {
  /** Keys of the subjects and owners that have something to record. */
  readonly changes = new Channel();
  readonly #options: CourierOptions;
  readonly #addresses: Addresses;
  readonly #poster: Poster;
  readonly #rng = createSeededRng('notices');
  readonly #work: WorkQueue;
  readonly #routes = new Map<string, Route>();
  /** The outcomes that wait to be recorded, by subject key. */
  readonly #finished = new Map<string, { readonly key: string; readonly id: string }[]>();

  constructor(options: CourierOptions) {
    this.#options = options;
    this.#addresses = new Addresses(options);
    this.#poster = new Poster(options);
    this.#work = new WorkQueue({
      name: 'receiver',
      clock: options.clock,
      log: options.log,
      rng: this.#rng,
      // `Poster` and `Addresses` limit the requests. A limit here would be shared by all receivers.
      concurrency: Number.POSITIVE_INFINITY,
      work: (key) => this.#serve(key),
    });
  }

  /** Delivers until the returned function is called. */
  start(): () => void {
    this.#work.start();
    return () => void this.#work.stop();
  }

  /** Adds a receiver, or applies a change to it, which ends its back-off. */
  register({ key, spec }: Receiver): void {
    const route = this.#routes.get(key);
    if (equalJson(route?.spec, spec)) return;
    const fresh = { spec, failures: 0, notBeforeMs: 0, requestProblem: undefined };
    this.#routes.set(key, { queue: new ReceiverQueue(), isChecked: false, ...route, ...fresh });
    this.#work.add(key);
  }

  unregister(key: string): void {
    const queue = this.#routes.get(key)?.queue;
    this.#routes.delete(key);
    for (const { event } of queue?.first(queue.size) ?? [])
      this.#options.metrics.notice(event, 'cancelled');
  }

  send(key: string, notice: Notice): void {
    if (this.#routes.get(key)?.queue.add(notice) === true) this.#work.add(key);
  }

  drop(key: string, notice: Notice): void {
    this.#routes.get(key)?.queue.drop(notice);
    this.changes.send(ownerKeyOf(key));
  }

  readonly outcomeOf = (key: string, id: string): Outcome | undefined =>
    this.#routes.get(key)?.queue.outcomeOf(id);

  /** Forgets the outcomes of a subject's notices, except those that its status still lists. */
  forgetOutcomes(subjectKey: string, isListed: (key: string, id: string) => boolean): void {
    const all = this.#finished.get(subjectKey) ?? [];
    for (const { key, id } of all) if (!isListed(key, id)) this.#routes.get(key)?.queue.forget(id);
    const listed = all.filter(({ key, id }) => isListed(key, id));
    if (listed.length === 0) this.#finished.delete(subjectKey);
    else this.#finished.set(subjectKey, listed);
  }

  /** Returns the state of a receiver. Call `confirm` once the owner's status has it. */
  reportOf(key: string): (ReceiverReport & { confirm(): void }) | undefined {
    const route = this.#routes.get(key);
    if (route?.isChecked !== true) return undefined;
    const dropped = route.queue.uncounted();
    return {
      problem: route.addressProblem ?? route.requestProblem,
      deliveredAt: route.deliveredAt,
      dropped: dropped.length,
      confirm: () => this.#finish(key, dropped, 'dropped'),
    };
  }

  #finish(key: string, notices: readonly Notice[], outcome: Outcome): void {
    const queue = this.#routes.get(key)?.queue;
    if (queue === undefined) return;
    for (const { id, event, kind, namespace, name } of notices) {
      const subjectKey = `${kind}/${namespace}/${name}`;
      queue.finish(id, outcome);
      this.#finished.set(subjectKey, [...(this.#finished.get(subjectKey) ?? []), { key, id }]);
      this.#options.metrics.notice(event, outcome);
    }
    for (const { kind, namespace, name } of notices)
      this.changes.send(`${kind}/${namespace}/${name}`);
  }

  async #serve(key: string): Promise<WorkResult> {
    const { clock } = this.#options;
    const route = this.#routes.get(key);
    if (route === undefined) return { kind: 'awaitChange' };
    if (clock.monotonicMs() >= route.notBeforeMs) {
      await this.#attempt(key, route);
      this.changes.send(ownerKeyOf(key));
    }
    if (route.queue.size === 0 && route.addressProblem === undefined)
      return { kind: 'awaitChange' };
    return { kind: 'requeueAfter', delayMs: Math.max(route.notBeforeMs - clock.monotonicMs(), 1) };
  }

  /** Checks the address, and posts the first notices if there are any. */
  async #attempt(key: string, route: Route): Promise<void> {
    const { clock, metrics, namespace } = this.#options;
    const { spec, queue } = route;
    const { format = 'Mezzo' } = spec;
    const address = await this.#addresses.resolve(spec, parseJobKey(key).namespace || namespace);
    const batch = queue.first(FORMATS[format].batchSize);
    route.addressProblem = 'problem' in address ? address.problem : undefined;
    if ('url' in address && batch.length > 0)
      route.requestProblem = await this.#poster.post(
        address.url,
        FORMATS[format].body(batch, clock.nowMs()),
      );
    route.isChecked = true;
    if ('url' in address && batch.length === 0) return;
    const isAccepted = (route.addressProblem ?? route.requestProblem) === undefined;
    if (batch.length > 0) metrics.noticeAttempt(format, isAccepted ? 'ok' : 'error');
    route.failures = isAccepted ? 0 : route.failures + 1;
    route.notBeforeMs =
      clock.monotonicMs() +
      Math.max(backOffMs(RETRY, route.failures, this.#rng.next()), INTERVAL_MS);
    if (isAccepted) {
      route.deliveredAt = isoTime(clock.nowMs());
      this.#finish(key, batch, 'delivered');
    } else queue.dropExpired(clock.nowMs());
  }
}

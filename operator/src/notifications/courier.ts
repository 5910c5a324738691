import { backOffMs } from '../../../common/model/backOff.ts';
import { equalJson } from '../../../common/model/hash.ts';
import { parseJobKey } from '../../../common/model/keys.ts';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import { Channel } from '../runtime/controller.ts';
import { WorkQueue, type WorkResult } from '../runtime/workQueue.ts';
import { Addresses, type AddressOptions } from './addresses.ts';
import {
  type AddressQueueOptions,
  AddressQueues,
  type Attempt,
  type Entry,
} from './addressQueues.ts';
import { FiringAlerts } from './firingAlerts.ts';
import { ReceiverQueue } from './receiverQueue.ts';
import { ownerKeyOf } from './receivers.ts';
import type {
  Address,
  Notification,
  Outcome,
  Receiver,
  ReceiverReport,
  ReceiverSpec,
} from './types.ts';

export interface CourierOptions extends AddressOptions, AddressQueueOptions {
  /** The operator's namespace, which has the Secrets of Roles. */
  readonly namespace: string;
}

interface Route {
  readonly queue: ReceiverQueue;
  readonly firing: FiringAlerts;
  readonly spec: ReceiverSpec;
  /** Set while the receiver waits in the queue of its address. */
  entry?: Entry | undefined;
  failures: number;
  refusals: number;
  notBeforeMs: number;
  /** False until the address has been checked. */
  isChecked: boolean;
  addressProblem?: string | undefined;
  requestProblem?: string | undefined;
  deliveredAt?: string;
}

/** A receiver in a queue resolves its address again at this interval, because a Secret may change. */
const RECHECK_MS = 15_000;
const RETRY = { firstMs: 5_000, longestMs: 60_000, jitter: [0.75, 1] } as const;

/**
 * Delivers stored notifications. It writes nothing to Kubernetes, and no reconcile waits for it.
 */
export class Courier {
  /** Keys of the subjects and owners that have something to record. */
  readonly changes = new Channel();
  readonly #options: CourierOptions;
  readonly #addresses: Addresses;
  readonly #queues: AddressQueues;
  readonly #rng = createSeededRng('notices');
  readonly #work: WorkQueue;
  readonly #routes = new Map<string, Route>();
  /** The outcomes that wait to be recorded, by subject key. */
  readonly #finished = new Map<string, { readonly key: string; readonly id: string }[]>();

  constructor(options: CourierOptions) {
    this.#options = options;
    this.#addresses = new Addresses(options);
    this.#queues = new AddressQueues(options, this.#rng);
    this.#work = new WorkQueue({
      name: 'receiver',
      clock: options.clock,
      log: options.log,
      rng: this.#rng,
      // `Addresses` limits the reads of Secrets. A limit here would be shared by all receivers.
      concurrency: Number.POSITIVE_INFINITY,
      work: (key) => this.#serve(key),
    });
  }

  /** Delivers until the returned function is called. */
  start(): () => void {
    this.#work.start();
    this.#queues.start();
    return () => {
      void this.#work.stop();
      this.#queues.stop();
    };
  }

  /** Adds a receiver, or applies a change to it, which ends its back-off. */
  register({ key, spec }: Receiver): void {
    const route = this.#routes.get(key);
    if (equalJson(route?.spec, spec)) return;
    this.#leave(route);
    const firing = route && route.spec.format === spec.format ? route.firing : new FiringAlerts();
    const fresh = {
      spec,
      firing,
      failures: 0,
      refusals: 0,
      notBeforeMs: 0,
      requestProblem: undefined,
    };
    this.#routes.set(key, { queue: new ReceiverQueue(), isChecked: false, ...route, ...fresh });
    this.#work.add(key);
  }

  unregister(key: string): void {
    const queue = this.#routes.get(key)?.queue;
    this.#leave(this.#routes.get(key));
    this.#routes.delete(key);
    for (const { event } of queue?.first(queue.size) ?? [])
      this.#options.metrics.notification(event, 'cancelled');
  }

  send(key: string, notification: Notification): void {
    if (this.#routes.get(key)?.queue.add(notification) === true) this.#work.add(key);
  }

  /** Repeats an alert until its `endsAt`, even if its subject is deleted. */
  repeat(key: string, alert: Notification): void {
    const route = this.#routes.get(key);
    if (route?.spec.format !== 'Alertmanager') return;
    if (route.firing.add(alert, this.#options.clock.nowMs())) this.#work.add(key);
  }

  drop(key: string, notification: Notification): void {
    this.#routes.get(key)?.queue.drop(notification);
    this.changes.send(ownerKeyOf(key));
  }

  readonly outcomeOf = (key: string, id: string): Outcome | undefined =>
    this.#routes.get(key)?.queue.outcomeOf(id);

  /**
   * Forgets the outcomes of a subject's notifications, except those that its status still lists.
   */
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

  #finish(key: string, notifications: readonly Notification[], outcome: Outcome): void {
    const queue = this.#routes.get(key)?.queue;
    if (queue === undefined) return;
    for (const { id, event, kind, namespace, name } of notifications) {
      const subjectKey = `${kind}/${namespace}/${name}`;
      if (queue.outcomeOf(id) !== undefined) continue;
      queue.finish(id, outcome);
      this.#finished.set(subjectKey, [...(this.#finished.get(subjectKey) ?? []), { key, id }]);
      this.#options.metrics.notification(event, outcome);
    }
    for (const { kind, namespace, name } of notifications)
      this.changes.send(`${kind}/${namespace}/${name}`);
  }

  async #serve(key: string): Promise<WorkResult> {
    const { clock } = this.#options;
    const route = this.#routes.get(key);
    if (route === undefined) return { kind: 'awaitChange' };
    if (clock.monotonicMs() >= route.notBeforeMs) await this.#resolve(key, route);
    if (route.entry !== undefined) return { kind: 'requeueAfter', delayMs: RECHECK_MS };
    const isIdle = route.queue.size === 0 && route.addressProblem === undefined;
    const dueInMs = isIdle ? route.firing.dueMs - clock.nowMs() : 0;
    const delayMs = Math.max(dueInMs, route.notBeforeMs - clock.monotonicMs(), 1);
    return Number.isFinite(delayMs) ? { kind: 'requeueAfter', delayMs } : { kind: 'awaitChange' };
  }

  /** Checks the address, and joins its queue if a notification or a repeat is due. */
  async #resolve(key: string, route: Route): Promise<void> {
    const { clock, metrics, namespace } = this.#options;
    const { spec, queue, firing } = route;
    const address = await this.#addresses.resolve(spec, parseJobKey(key).namespace || namespace);
    // During the read, the receiver may have changed, or its request may have failed.
    if (this.#routes.get(key) !== route || clock.monotonicMs() < route.notBeforeMs) return;
    const isDue = firing.due(1, clock.nowMs()).length + queue.size > 0;
    if (!isDue || !equalJson(route.entry?.address, address)) this.#leave(route);
    route.addressProblem = 'problem' in address ? address.problem : undefined;
    if ('problem' in address) {
      if (isDue) metrics.notificationAttempt(spec.format ?? 'Mezzo', 'error');
      this.#backOff(route, this.#rng.next());
    } else if (isDue) route.entry ??= this.#join(key, route, address);
    route.isChecked ||= route.entry === undefined;
    this.changes.send(ownerKeyOf(key));
  }

  #join(key: string, route: Route, address: Address): Entry {
    const entry: Entry = {
      key,
      address,
      namespace: parseJobKey(key).namespace,
      format: route.spec.format ?? 'Mezzo',
      refusals: route.refusals,
      unsent: (count) => route.queue.first(count),
      repeats: (count) => route.firing.due(count, this.#options.clock.nowMs()),
      onAttempt: (attempt) => this.#record(entry, attempt),
    };
    this.#queues.join(entry);
    return entry;
  }

  #leave(route: Route | undefined): void {
    if (route?.entry === undefined) return;
    this.#queues.leave(route.entry);
    route.entry = undefined;
  }

  #record(entry: Entry, { unsent, repeats, failure, jitter }: Attempt): void {
    const { key } = entry;
    const route = this.#routes.get(key);
    // A failure says nothing about a receiver that has changed during the request.
    if (route === undefined || (failure !== undefined && route.entry !== entry)) return;
    this.#leave(route);
    route.isChecked = true;
    route.requestProblem = failure?.problem;
    if (failure === undefined) {
      const nowMs = this.#options.clock.nowMs();
      [route.failures, route.refusals] = [0, 0];
      if (unsent.length > 0) route.deliveredAt = isoTime(nowMs);
      route.firing.markRepeated(repeats, nowMs);
      this.#finish(key, unsent, 'delivered');
    } else {
      if (failure.isRefusal === true) route.refusals += 1;
      this.#backOff(route, jitter);
    }
    this.changes.send(ownerKeyOf(key));
    this.#work.add(key);
  }

  #backOff(route: Route, jitter: number): void {
    const { clock } = this.#options;
    route.failures += 1;
    route.notBeforeMs = clock.monotonicMs() + backOffMs(RETRY, route.failures, jitter);
    route.queue.dropExpired(clock.nowMs());
  }
}

import { randomUUID } from 'node:crypto';
import { Mismatch, shown } from './mismatch.ts';
import { exchange, open, type WireResponse } from './wire/exchange.ts';
import { decode, encode, type Json, misfitOf } from './wire/protobuf.ts';

export type Wire = 'json' | 'protobuf';
export const CONTENT_TYPE: Readonly<Record<Wire, string>> = {
  json: 'application/json',
  protobuf: 'application/x-protobuf',
};
export const PATH = '/api/v1/scheduler';

export interface Target {
  readonly url: URL;
  readonly authorization: string | undefined;
  /** Factor applied to the timeouts for expected events. Defaults to 1. */
  readonly patience?: number | undefined;
}

interface Id {
  readonly value: string;
}
export interface Resource {
  readonly name: string;
  readonly type: string;
  readonly scalar?: { readonly value: number };
  readonly ranges?: { readonly range: readonly { begin: number; end: number }[] };
  readonly role?: string;
  readonly allocation_info?: { readonly role?: string };
  readonly reservation?: object;
  readonly reservations?: readonly { readonly labels?: object; readonly role?: string }[];
  readonly disk?: { readonly persistence?: { readonly id: string }; readonly volume?: object };
  readonly revocable?: object;
}
export interface Offer {
  readonly id: Id;
  readonly framework_id: Id;
  readonly agent_id: Id;
  readonly hostname: string;
  readonly url?: { readonly scheme?: string; readonly address?: { readonly ip?: string } };
  readonly resources?: readonly Resource[];
  readonly allocation_info?: { readonly role?: string };
  readonly unavailability?: Unavailability;
  readonly executor_ids?: readonly Id[];
}
interface Unavailability {
  readonly start: { readonly nanoseconds: number };
  readonly duration?: { readonly nanoseconds: number };
}
export interface InverseOffer {
  readonly id: Id;
  readonly framework_id: Id;
  readonly agent_id?: Id;
  readonly unavailability: Unavailability;
  readonly resources?: readonly Resource[];
}
export interface Status {
  readonly task_id: Id;
  readonly state: string;
  readonly source?: string;
  readonly reason?: string;
  readonly message?: string;
  readonly agent_id?: Id;
  readonly uuid?: string;
  readonly timestamp?: number;
  readonly data?: string;
  readonly healthy?: boolean;
}
export interface OperationStatus {
  readonly operation_id?: Id;
  readonly state: string;
  readonly uuid?: Id;
  readonly agent_id?: Id;
  readonly message?: string;
}
export interface Event {
  readonly type: string;
  readonly subscribed?: {
    readonly framework_id: Id;
    readonly heartbeat_interval_seconds?: number;
    readonly master_info?: Json;
  };
  readonly offers?: { readonly offers?: readonly Offer[] };
  readonly rescind?: { readonly offer_id: Id };
  readonly inverse_offers?: { readonly inverse_offers?: readonly InverseOffer[] };
  readonly rescind_inverse_offer?: { readonly inverse_offer_id: Id };
  readonly update?: { readonly status: Status };
  readonly update_operation_status?: { readonly status: OperationStatus };
  readonly message?: { readonly agent_id: Id; readonly executor_id: Id; readonly data: string };
  readonly failure?: {
    readonly agent_id?: Id;
    readonly executor_id?: Id;
    readonly status?: number;
  };
  readonly error?: { readonly message: string };
}

export function bodyOf(wire: Wire, call: Json): Buffer {
  return wire === 'json' ? Buffer.from(JSON.stringify(call)) : encode('scheduler.Call', call);
}

export function headersOf(
  target: Target,
  more: { readonly [name: string]: string | undefined },
): { readonly [name: string]: string } {
  const all = { Authorization: target.authorization, ...more };
  return Object.fromEntries(
    Object.entries(all).filter((entry): entry is [string, string] => entry[1] !== undefined),
  );
}

const PATIENCE_MS = 20_000;

/** One subscription: the events it has received, in order, and the calls on its stream. */
export class Session {
  readonly target: Target;
  readonly wire: Wire;
  readonly response: WireResponse;
  /** All events received so far. */
  readonly events: Event[] = [];
  /** Violations of the RecordIO format or of the protos. */
  readonly faults: string[] = [];
  readonly offers: Offer[] = [];
  isTornDown = false;
  readonly #unread: Event[] = [];
  readonly #acknowledged = new Set<string>();
  #chunksRead = 0;
  #bytes = Buffer.alloc(0);

  private constructor(target: Target, wire: Wire, response: WireResponse) {
    this.target = target;
    this.wire = wire;
    this.response = response;
  }

  /** Sends SUBSCRIBE and waits for the response headers. */
  static async open(
    target: Target,
    wire: Wire,
    call: Json,
    more: {
      readonly path?: string;
      readonly headers?: { readonly [name: string]: string | undefined };
      /** The encoding in which to parse the stream. */
      readonly readAs?: Wire;
    } = {},
  ): Promise<Session> {
    const response = await open(target.url, {
      method: 'POST',
      path: more.path ?? PATH,
      headers: headersOf(target, {
        'Content-Type': CONTENT_TYPE[wire],
        Accept: CONTENT_TYPE[more.readAs ?? wire],
        ...more.headers,
      }),
      body: bodyOf(wire, call),
    });
    await response.until(() => response.hasHead || response.isClosed, PATIENCE_MS);
    return new Session(target, more.readAs ?? wire, response);
  }

  get streamId(): string {
    return this.response.headers.get('mesos-stream-id') ?? '';
  }

  get frameworkId(): string {
    this.#read();
    return this.events[0]?.subscribed?.framework_id.value ?? '';
  }

  /** Parses the data received so far. */
  #read(): void {
    const { chunks } = this.response;
    while (this.#chunksRead < chunks.length) {
      const chunk = chunks[this.#chunksRead] as Buffer;
      this.#chunksRead += 1;
      this.#bytes = Buffer.concat([this.#bytes, chunk]);
      if (!/^\d+\n/.test(chunk.subarray(0, 20).toString('latin1')))
        this.faults.push(`a chunk starts with ${shown(chunk.subarray(0, 20).toString('latin1'))}`);
      this.#takeRecords();
      if (this.#bytes.length > 0) this.faults.push('a chunk does not end where its record ends');
    }
  }

  #takeRecords(): void {
    for (;;) {
      const lineFeed = this.#bytes.indexOf(0x0a);
      if (lineFeed < 0) return;
      const length = Number(this.#bytes.subarray(0, lineFeed).toString('latin1'));
      const end = lineFeed + 1 + length;
      if (!(this.#bytes.length >= end)) return;
      this.#takeEvent(this.#bytes.subarray(lineFeed + 1, end));
      this.#bytes = this.#bytes.subarray(end);
    }
  }

  #takeEvent(record: Buffer): void {
    let event: Event;
    try {
      event = (
        this.wire === 'json'
          ? JSON.parse(record.toString('utf8'))
          : decode('scheduler.Event', record)
      ) as Event;
    } catch (error) {
      this.faults.push(`a record cannot be read: ${String(error)}`);
      return;
    }
    const misfit = misfitOf('scheduler.Event', event);
    if (misfit !== undefined) this.faults.push(misfit);
    this.events.push(event);
    this.#unread.push(event);
    if (event.type === 'OFFERS') this.offers.push(...(event.offers?.offers ?? []));
    if (event.type === 'RESCIND') {
      const index = this.offers.findIndex(
        (candidate) => candidate.id.value === event.rescind?.offer_id.value,
      );
      if (index >= 0) this.offers.splice(index, 1);
    }
  }

  /** Returns the next matching event that has not been consumed yet. */
  async next(
    what: string,
    matches: (event: Event) => boolean,
    limitMs = PATIENCE_MS,
  ): Promise<Event> {
    let found: Event | undefined;
    const find = (): boolean => {
      this.#read();
      const index = this.#unread.findIndex(matches);
      if (index >= 0) [found] = this.#unread.splice(index, 1);
      return found !== undefined;
    };
    const waitMs = limitMs * (this.target.patience ?? 1);
    await this.response.until(() => find() || this.response.isOver, waitMs);
    if (found === undefined && !find())
      throw new Mismatch(`${what} within ${waitMs / 1000} s`, this.#summary());
    return found as unknown as Event;
  }

  /**
   * Asserts that no matching event arrives within `forMs`. Unconsumed earlier events also count.
   */
  async none(what: string, matches: (event: Event) => boolean, forMs: number): Promise<void> {
    const seen = (): Event | undefined => {
      this.#read();
      return this.#unread.find(matches);
    };
    await this.response.until(() => seen() !== undefined, forMs);
    const event = seen();
    if (event !== undefined) throw new Mismatch(`no ${what} for ${forMs / 1000} s`, shown(event));
  }

  #summary(): string {
    const events = this.events.map((event) => {
      const status = event.update?.status ?? event.update_operation_status?.status;
      const more = status?.state ?? event.error?.message;
      return more === undefined ? event.type : `${event.type}(${more})`;
    });
    const end = this.response.isOver ? ', closed' : '';
    const status = this.response.status === 200 ? '' : `status ${this.response.status}, `;
    return `${status}${events.slice(-8).join(' ') || 'no event'}${end}`;
  }

  /** Returns an unconsumed offer with at least these scalar amounts. */
  async offer(
    minimum: { readonly [name: string]: number } = { cpus: 0.1, mem: 32 },
    limitMs = PATIENCE_MS,
    matches: (offer: Offer) => boolean = () => true,
  ): Promise<Offer> {
    const isEnough = (offer: Offer): boolean =>
      matches(offer) &&
      Object.entries(minimum).every(([name, value]) => amountOf(offer, name) >= value);
    const find = (): number => {
      this.#read();
      return this.offers.findIndex(isEnough);
    };
    const waitMs = limitMs * (this.target.patience ?? 1);
    await this.response.until(() => find() >= 0 || this.response.isOver, waitMs);
    const index = find();
    if (index < 0) throw new Mismatch(`an offer within ${waitMs / 1000} s`, this.#summary());
    return this.offers.splice(index, 1)[0] as Offer;
  }

  /** Collects events for a while: an agent's resources may be offered in several pieces. */
  async collect(forMs = 700): Promise<void> {
    await this.response.until(() => false, forMs);
    this.#read();
  }

  /** Asserts that no new matching offer arrives within `forMs`. */
  async noOffer(forMs: number, matches: (offer: Offer) => boolean = () => true): Promise<void> {
    const seen = (): Offer | undefined => {
      this.#read();
      return this.offers.find(matches);
    };
    await this.response.until(() => seen() !== undefined, forMs);
    const offer = seen();
    if (offer !== undefined)
      throw new Mismatch(`no offer for ${forMs / 1000} s`, `an offer of ${offer.hostname}`);
  }

  /**
   * Returns a task's next update, optionally in a given state. An update that was resent before its
   * acknowledgement arrived counts once.
   */
  async update(task: string, state?: string, limitMs = PATIENCE_MS): Promise<Status> {
    const event = await this.next(
      `UPDATE ${state ?? ''} of ${task}`,
      ({ update }) =>
        update?.status.task_id.value === task &&
        !this.#acknowledged.has(identityOf(update.status)) &&
        (state === undefined || update.status.state === state),
      limitMs,
    );
    return event.update?.status as Status;
  }

  async operation(id: string, limitMs = PATIENCE_MS): Promise<OperationStatus> {
    const event = await this.next(
      `UPDATE_OPERATION_STATUS of ${id}`,
      (received) => received.update_operation_status?.status.operation_id?.value === id,
      limitMs,
    );
    return event.update_operation_status?.status as OperationStatus;
  }

  /**
   * Acknowledges a task's updates until it reaches the state `until`. Returns all those updates.
   */
  async follow(task: string, until: string, limitMs = 60_000): Promise<readonly Status[]> {
    const { patience = 1 } = this.target;
    const deadline = Date.now() + limitMs * patience;
    const all: Status[] = [];
    for (;;) {
      const leftMs = Math.max(1, deadline - Date.now()) / patience;
      const status = await this.update(task, undefined, leftMs).catch((error: unknown) => {
        const seen = all
          .map((taskStatus) => `${taskStatus.state} ${taskStatus.message ?? ''}`)
          .join(', ');
        throw new Mismatch(
          `${task} to become ${until}`,
          seen === '' && error instanceof Mismatch ? error.got : seen,
        );
      });
      all.push(status);
      if (status.uuid !== undefined) await this.acknowledge(status);
      if (status.state === until) return all;
    }
  }

  async acknowledge(status: Status): Promise<void> {
    const { agent_id, task_id, uuid } = status;
    await this.ok('ACKNOWLEDGE', { agent_id, task_id, uuid });
    if (uuid !== undefined) this.#acknowledged.add(identityOf(status));
  }

  async send(
    type: string,
    body?: Json,
    headers: { readonly [name: string]: string | undefined } = {},
  ): Promise<WireResponse> {
    return await exchange(this.target.url, {
      method: 'POST',
      path: PATH,
      headers: headersOf(this.target, {
        'Content-Type': CONTENT_TYPE[this.wire],
        'Mesos-Stream-Id': this.streamId,
        ...headers,
      }),
      body: bodyOf(this.wire, {
        type,
        framework_id: { value: this.frameworkId },
        ...(body === undefined ? {} : { [type.toLowerCase()]: body }),
      }),
    });
  }

  /** Sends a call and expects status 202. */
  async ok(type: string, body?: Json): Promise<void> {
    const { status, body: text } = await this.send(type, body);
    if (type === 'TEARDOWN') this.isTornDown = true;
    if (status !== 202)
      throw new Mismatch(`202 for ${type}`, `${status} ${shown(text.toString('utf8'))}`);
  }

  async accept(
    offers: readonly Offer[],
    operations: readonly Json[],
    refuseSeconds?: number,
  ): Promise<void> {
    await this.ok('ACCEPT', {
      offer_ids: offers.map((acceptedOffer) => acceptedOffer.id),
      operations,
      ...(refuseSeconds === undefined ? {} : { filters: { refuse_seconds: refuseSeconds } }),
    });
  }

  async launch(offer: Offer, ...tasks: readonly Json[]): Promise<void> {
    await this.accept([offer], [{ type: 'LAUNCH', launch: { task_infos: tasks } }], 0);
  }

  /** Runs one task until it is RUNNING. */
  async runOne(prefix: string, more: Json = {}): Promise<{ id: string; offer: Offer }> {
    const offer = await this.offer();
    const id = uniqueId(prefix);
    await this.launch(offer, task(id, offer, more));
    await this.follow(id, 'TASK_RUNNING');
    return { id, offer };
  }

  /** Asserts that the server closes the stream. */
  async expectEnd(after: string): Promise<void> {
    const limitMs = 10_000 * (this.target.patience ?? 1);
    const ended = await this.response.until(() => this.response.isOver, limitMs);
    if (!ended) throw new Mismatch(`the stream to end after ${after}`, 'an open stream');
  }

  /** Tears down the framework and all its tasks. */
  async end(): Promise<void> {
    if (!this.isTornDown && this.streamId !== '' && this.frameworkId !== '')
      await this.send('TEARDOWN').catch(() => undefined);
    this.response.close();
  }
}

export const uniqueId = (prefix: string): string => `${prefix}-${randomUUID().slice(0, 8)}`;

export const scalar = (name: string, value: number, more: Json = {}): Json => ({
  name,
  type: 'SCALAR',
  scalar: { value },
  ...more,
});

/** Returns a task that runs for an hour with minimal resources. */
export const task = (id: string, offer: Pick<Offer, 'agent_id'>, more: Json = {}): Json => ({
  name: id,
  task_id: { value: id },
  agent_id: offer.agent_id,
  resources: [scalar('cpus', 0.1), scalar('mem', 32)],
  command: { shell: true, value: 'sleep 3600' },
  ...more,
});

export function amountOf(offer: Offer, name: string): number {
  return (offer.resources ?? [])
    .filter((resource) => resource.name === name && resource.revocable === undefined)
    .reduce((sum, resource) => sum + (resource.scalar?.value ?? 0), 0);
}

/**
 * True if `offer` is for the same agent as `other` and contains no more resources. A filter set by
 * declining `other` would then block `offer`.
 */
export const isNoMoreThan = (offer: Offer, other: Offer): boolean =>
  offer.agent_id.value === other.agent_id.value &&
  ['cpus', 'mem', 'disk'].every((name) => amountOf(offer, name) <= amountOf(other, name));

/**
 * Returns a key shared by an update and its retransmissions. The key includes the state, so that
 * two different states with the same uuid are detected as a fault.
 */
const identityOf = ({ uuid, state }: Status): string => `${uuid} ${state}`;

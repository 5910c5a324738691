import { RecordReader } from '../../common/http/recordReader.ts';

/** One status as it came over the wire. */
export interface WireStatus {
  readonly task_id: { readonly value: string };
  readonly agent_id?: { readonly value: string };
  readonly state: string;
  readonly reason?: string;
  readonly message?: string;
  readonly uuid?: string;
  readonly healthy?: boolean;
  readonly limitation?: { readonly resources: readonly object[] };
  readonly container_status?: {
    readonly container_id?: { readonly value: string };
    readonly network_infos?: readonly object[];
  };
}

/** The parts of an offer that tests check. */
export interface WireOfferView {
  readonly id: { readonly value: string };
  readonly agent_id: { readonly value: string };
  readonly hostname: string;
  readonly url?: { readonly address: { readonly ip: string; readonly port: number } };
  readonly resources: readonly {
    readonly name: string;
    readonly scalar?: { readonly value: number };
    readonly reservations?: readonly { readonly role: string }[];
    readonly ranges?: {
      readonly range: readonly { readonly begin: number; readonly end: number }[];
    };
  }[];
  readonly unavailability?: object;
}

/** An offer that the client left for the test to answer. */
interface ReceivedOffer {
  readonly id: string;
  readonly agent: string;
  /** CPUs, keyed by the role that they are reserved for. The key `*` means unreserved. */
  readonly cpus: Readonly<Record<string, number>>;
  readonly unavailability: object | undefined;
  readonly atMs: number;
}

interface WireEvent {
  readonly type: string;
  readonly subscribed?: { readonly framework_id: { readonly value: string } };
  readonly offers?: { readonly offers: readonly WireOfferView[] };
  readonly rescind?: { readonly offer_id: { readonly value: string } };
  readonly update?: { readonly status: WireStatus };
  readonly error?: { readonly message: string };
  /** A message from an executor, with its data in base64. */
  readonly message?: { readonly executor_id: { readonly value: string }; readonly data: string };
  readonly failure?: object;
}

export interface MesosHttpClientOptions {
  readonly failoverTimeoutSeconds: number;
  readonly role?: string;
  /** Whole value of the Authorization header. */
  readonly authorization?: string;
  /** Additional fields of the FrameworkInfo. */
  readonly frameworkInfo?: object;
  /** Whether to leave offers unanswered and record them in `offers`. */
  readonly holdsOffers?: boolean;
}

/** Builds a task for a given offer. */
export type PlannedTask = (agent: string, offer: WireOfferView) => object;

interface PlannedGroup {
  readonly executor: object;
  readonly tasks: readonly PlannedTask[];
}

/**
 * A minimal Mesos v1 scheduler based on fetch, for testing a master. It launches all requested
 * tasks on the first offer it gets, declines all other offers, and acknowledges updates unless
 * `acknowledges` is false. With `holdsOffers`, the test answers the offers.
 */
export class MesosHttpClient {
  /** The type of every event received. */
  readonly events: string[] = [];
  readonly offers: ReceivedOffer[] = [];
  readonly statuses: WireStatus[] = [];
  /** Messages received from executors. */
  readonly messages: NonNullable<WireEvent['message']>[] = [];
  readonly failures: object[] = [];
  /** Messages of ERROR events, and errors from reading the stream. */
  readonly errors: string[] = [];
  url: string;
  id: string | undefined;
  acknowledges = true;
  /** Whether the master ended the stream, gracefully or not. */
  ended = false;
  readonly #options: MesosHttpClientOptions;
  /** Ids of the offers that were rescinded or declined. */
  readonly #closedOffers = new Set<string>();
  #streamId = '';
  #planned: PlannedTask[] = [];
  #groups: PlannedGroup[] = [];
  #abort = new AbortController();

  constructor(url: string, options: MesosHttpClientOptions) {
    this.url = url;
    this.#options = options;
  }

  /**
   * Subscribes, and resolves on the SUBSCRIBED event. The stream keeps being read in the
   * background.
   */
  async subscribe(): Promise<void> {
    this.#abort = new AbortController();
    this.ended = false;
    const id = this.id === undefined ? {} : { value: this.id };
    const known = this.id === undefined ? {} : { framework_id: id };
    const response = await fetch(`${this.url}/api/v1/scheduler`, {
      method: 'POST',
      signal: this.#abort.signal,
      headers: { 'content-type': 'application/json', ...this.#credentials() },
      body: JSON.stringify({
        type: 'SUBSCRIBE',
        ...known,
        subscribe: {
          framework_info: {
            user: 'root',
            name: 'plain',
            failover_timeout: this.#options.failoverTimeoutSeconds,
            ...(this.#options.role === undefined ? {} : { role: this.#options.role }),
            ...(this.id === undefined ? {} : { id }),
            ...this.#options.frameworkInfo,
          },
        },
      }),
    });
    if (response.status !== 200 || response.body === null)
      throw new Error(`SUBSCRIBE: ${response.status} ${await response.text()}`);
    this.#streamId = response.headers.get('mesos-stream-id') ?? '';
    await new Promise<void>((resolve, reject) => {
      this.#read(response.body as ReadableStream<Uint8Array>, resolve).then(
        () => reject(new Error(`the stream ended before SUBSCRIBED: ${this.errors.join()}`)),
        () => reject(new Error('the stream broke before SUBSCRIBED')),
      );
    });
  }

  /** The offers that the framework currently holds. */
  get held(): readonly ReceivedOffer[] {
    return this.offers.filter(({ id }) => !this.#closedOffers.has(id));
  }

  /** Declines a held offer without a filter. */
  async decline(id: string): Promise<void> {
    await this.call('DECLINE', { offer_ids: [{ value: id }], filters: { refuse_seconds: 0 } });
    this.#closedOffers.add(id);
  }

  statusesOf(taskId: string): readonly WireStatus[] {
    return this.statuses.filter((status) => status.task_id.value === taskId);
  }

  statesOf(taskId: string): readonly string[] {
    return this.statusesOf(taskId).map((status) => status.state);
  }

  lastOf(taskId: string): WireStatus | undefined {
    return this.statusesOf(taskId).at(-1);
  }

  /** Starts the tasks on the next offer. */
  launch(...tasks: readonly PlannedTask[]): void {
    this.#planned.push(...tasks);
    void this.call('REVIVE');
  }

  /** Starts the tasks as one group on the next offer. */
  launchGroup(executor: object, ...tasks: readonly PlannedTask[]): void {
    this.#groups.push({ executor, tasks });
    void this.call('REVIVE');
  }

  async call(type: string, body?: object): Promise<void> {
    const response = await fetch(`${this.url}/api/v1/scheduler`, {
      method: 'POST',
      headers: {
        'content-type': 'application/json',
        'mesos-stream-id': this.#streamId,
        ...this.#credentials(),
      },
      body: JSON.stringify({
        type,
        framework_id: { value: this.id },
        ...(body === undefined ? {} : { [type.toLowerCase()]: body }),
      }),
    });
    if (response.status !== 202)
      throw new Error(`${type}: ${response.status} ${await response.text()}`);
  }

  #credentials(): { readonly authorization?: string } {
    const { authorization } = this.#options;
    return authorization === undefined ? {} : { authorization };
  }

  close(): void {
    this.#abort.abort();
  }

  async #read(body: ReadableStream<Uint8Array>, onSubscribed: () => void): Promise<void> {
    const reader = new RecordReader();
    try {
      for await (const bytes of body) {
        for (const record of reader.push(bytes)) {
          const event = JSON.parse(Buffer.from(record).toString()) as WireEvent;
          if (event.subscribed) {
            this.id = event.subscribed.framework_id.value;
            onSubscribed();
          }
          await this.#onEvent(event);
        }
      }
    } catch (error) {
      if (!this.#abort.signal.aborted) this.errors.push(String(error));
      throw error;
    } finally {
      this.ended = true;
    }
  }

  async #onEvent(event: WireEvent): Promise<void> {
    this.events.push(event.type);
    if (event.rescind) this.#closedOffers.add(event.rescind.offer_id.value);
    if (event.error) this.errors.push(event.error.message);
    if (event.message) this.messages.push(event.message);
    if (event.failure) this.failures.push(event.failure);
    for (const offer of event.offers?.offers ?? []) {
      if (this.#options.holdsOffers) this.offers.push(summarize(offer));
      else await this.#answer(offer);
    }
    const status = event.update?.status;
    if (status === undefined) return;
    this.statuses.push(status);
    if (status.uuid === undefined || !this.acknowledges) return;
    const { agent_id, task_id, uuid } = status;
    await this.call('ACKNOWLEDGE', { agent_id, task_id, uuid });
  }

  async #answer(offer: WireOfferView): Promise<void> {
    const operations = this.#operationsOn(offer);
    if (operations.length === 0) await this.call('DECLINE', { offer_ids: [offer.id] });
    else await this.call('ACCEPT', { offer_ids: [offer.id], operations });
  }

  #operationsOn(offer: WireOfferView): readonly object[] {
    const made = (tasks: readonly PlannedTask[]): readonly object[] =>
      tasks.map((plan) => plan(offer.agent_id.value, offer));
    const task_infos = made(this.#planned.splice(0));
    const groups = this.#groups.splice(0).map(({ executor, tasks }) => ({
      type: 'LAUNCH_GROUP',
      launch_group: { executor, task_group: { tasks: made(tasks) } },
    }));
    return [
      ...(task_infos.length === 0 ? [] : [{ type: 'LAUNCH', launch: { task_infos } }]),
      ...groups,
    ];
  }
}

function summarize({ id, agent_id, resources, unavailability }: WireOfferView): ReceivedOffer {
  const cpus: Record<string, number> = {};
  for (const { name, scalar, reservations } of resources) {
    const role = reservations?.at(-1)?.role ?? '*';
    if (name === 'cpus') cpus[role] = (cpus[role] ?? 0) + (scalar?.value ?? 0);
  }
  return { id: id.value, agent: agent_id.value, cpus, unavailability, atMs: performance.now() };
}

import { setTimeout as sleep } from 'node:timers/promises';
import { type Dispatcher, errors, Pool } from 'undici';
import {
  type Offer,
  type SchedulerEvent,
  shellTask,
  type TaskInfo,
  take,
} from '../../client/index.ts';
import { RecordReader } from '../../common/http/recordReader.ts';

const PATH = '/api/v1/scheduler';
const JSON_HEADERS = { 'content-type': 'application/json' };
const NEEDS = { cpus: 0.1, mem: 32 };
/** Tasks per offer, so that the work spreads over the nodes. */
export const PER_OFFER = 10;
const CALL_CONNECTIONS = 8;
const SUBSCRIBE_TRIES = 60;

/**
 * A framework that launches the requested number of tasks on any offer, and acknowledges their
 * updates. It shares the machine with the measured processes, so it must be as lightweight as the
 * client that creates Pods directly.
 */
export class LaunchingFramework {
  readonly #offers: Offer[] = [];
  readonly #stream: Pool;
  readonly #calls: Pool;
  #id = '';
  #headers: Record<string, string> = JSON_HEADERS;
  /** Target number of tasks. */
  #wanted = 0;
  #launched = 0;
  #lost = 0;
  #failure: Error | undefined;
  readonly #subscribed = Promise.withResolvers<void>();

  constructor(url: string) {
    this.#stream = new Pool(url, { connections: 1, bodyTimeout: 0 });
    this.#calls = new Pool(url, { connections: CALL_CONNECTIONS });
    this.#subscribe().catch((cause: unknown) => {
      this.#failure = new Error('the framework failed', { cause });
      this.#subscribed.reject(this.#failure);
    });
  }

  /** Number of tasks that had to be relaunched. */
  get lost(): number {
    return this.#lost;
  }

  get subscribed(): Promise<void> {
    return this.#subscribed.promise;
  }

  /** Why the subscription ended. */
  get failure(): Error | undefined {
    return this.#failure;
  }

  /** Requests more tasks; if there are offers, the first ACCEPT is sent before this returns. */
  launch(tasks: number): void {
    this.#wanted += tasks;
    this.#useOffers();
  }

  async stop(): Promise<void> {
    await Promise.all([this.#stream.destroy(), this.#calls.destroy()]);
  }

  async #subscribe(): Promise<void> {
    const { headers, body } = await this.#opened();
    this.#headers = { ...JSON_HEADERS, 'mesos-stream-id': String(headers['mesos-stream-id']) };
    const reader = new RecordReader();
    for await (const bytes of body)
      for (const record of reader.push(bytes as Uint8Array))
        this.#onEvent(JSON.parse(Buffer.from(record).toString('utf8')) as SchedulerEvent);
    throw new Error('the operator ended the stream');
  }

  /** Retries SUBSCRIBE until the operator is the leader and has loaded the cluster state. */
  async #opened(): Promise<Dispatcher.ResponseData> {
    const info = { user: 'nobody', name: 'bench-launch', failover_timeout: 600 };
    for (let tries = 1; ; tries += 1) {
      const reply = await this.#stream.request({
        path: PATH,
        method: 'POST',
        headers: { ...JSON_HEADERS, accept: 'application/json' },
        body: JSON.stringify({ type: 'SUBSCRIBE', subscribe: { framework_info: info } }),
      });
      if (reply.statusCode === 200) return reply;
      const message = `SUBSCRIBE: ${reply.statusCode} ${await reply.body.text()}`;
      if (reply.statusCode !== 503 || tries === SUBSCRIBE_TRIES) throw new Error(message);
      await sleep(500);
    }
  }

  #onEvent(event: SchedulerEvent): void {
    switch (event.type) {
      case 'SUBSCRIBED':
        this.#id = event.subscribed.framework_id.value;
        this.#subscribed.resolve();
        return;
      case 'OFFERS':
        this.#offers.push(...(event.offers.offers ?? []));
        this.#useOffers();
        return;
      case 'RESCIND': {
        const id = event.rescind.offer_id.value;
        const at = this.#offers.findIndex((offer) => offer.id.value === id);
        if (at >= 0) this.#offers.splice(at, 1);
        return;
      }
      case 'UPDATE': {
        const { agent_id, task_id, uuid, state, message } = event.update.status;
        if (state !== 'TASK_STARTING' && state !== 'TASK_RUNNING')
          this.#again(task_id.value, `${state}: ${message}`);
        if (uuid !== undefined)
          this.#call('ACKNOWLEDGE', { acknowledge: { agent_id, task_id, uuid } });
        return;
      }
      default:
    }
  }

  /** Relaunches a task whose offer was rescinded or whose launch failed. */
  #again(task: string, why: string): void {
    this.#lost += 1;
    if (this.#lost === 1)
      warn('relaunching a task; further relaunches are not logged', `${task} ${why}`);
    this.#wanted += 1;
    this.#useOffers();
  }

  #useOffers(): void {
    while (this.#launched < this.#wanted) {
      const offer = this.#offers.shift();
      if (offer === undefined) return;
      const infos = this.#tasksFor(offer);
      const operations = [{ type: 'LAUNCH', launch: { task_infos: infos } }];
      // The unused part of an offer is re-offered immediately. An offer that is too small for a
      // task is declined.
      if (infos.length === 0) this.#call('DECLINE', { decline: { offer_ids: [offer.id] } });
      else
        this.#call('ACCEPT', {
          accept: { offer_ids: [offer.id], operations, filters: { refuse_seconds: 0 } },
        });
    }
  }

  #tasksFor(offer: Offer): TaskInfo[] {
    const infos: TaskInfo[] = [];
    let left = offer.resources ?? [];
    while (infos.length < PER_OFFER && this.#launched < this.#wanted) {
      const part = take(NEEDS, left);
      if (part === undefined) break;
      left = part.left;
      this.#launched += 1;
      const id = `task-${this.#launched}`;
      infos.push(shellTask({ id, offer, resources: part.taken, command: 'sleep 3600' }));
    }
    return infos;
  }

  #call(type: string, body: object): void {
    const call = { type, framework_id: { value: this.#id }, ...body };
    const request = { path: PATH, method: 'POST', headers: this.#headers } as const;
    this.#calls.dispatch({ ...request, body: JSON.stringify(call) }, new AcceptedOnly(type));
  }
}

/** Reads only the status of a reply. */
class AcceptedOnly implements Dispatcher.DispatchHandler {
  readonly #type: string;

  constructor(type: string) {
    this.#type = type;
  }

  onRequestStart(): void {
    // Calls are never aborted.
  }

  onResponseStart(_controller: Dispatcher.DispatchController, status: number): void {
    if (status !== 202) warn(`${this.#type} answered ${status}`, undefined);
  }

  onResponseData(): void {
    // A 202 has no body.
  }

  onResponseEnd(): void {
    // No caller waits for the response.
  }

  onResponseError(_controller: Dispatcher.DispatchController, error: Error): void {
    // Acknowledgements may still be in flight when the framework stops.
    if (!(error instanceof errors.ClientDestroyedError)) warn(`${this.#type} failed`, error);
  }
}

function warn(what: string, cause: unknown): void {
  const why = cause instanceof Error ? cause.message : JSON.stringify(cause);
  process.stderr.write(`${what}: ${why}\n`);
}

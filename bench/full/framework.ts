import { randomUUID } from 'node:crypto';
import type { Offer, SchedulerEvent } from '../../client/index.ts';
import { CallPool } from './callPool.ts';
import { openStream, postText, type Target } from './rawHttp.ts';
import { TASK_RESOURCES } from './seed.ts';

const CONNECTIONS = 4;
const ENDED = /FINISHED|FAILED|KILLED|LOST|DROPPED|ERROR/;

/** A framework that replaces each task that ends, and declines other offers with the default filter. */
export class Framework {
  readonly #name: string;
  readonly #target: Target;
  readonly #onFault: (fault: string) => void;
  readonly #calls: CallPool;
  readonly #ended = new Set<string>();
  #streamId = '';
  #missing = 0;

  constructor(name: string, operator: Target, onFault: (fault: string) => void) {
    this.#name = name;
    this.#target = { ...operator, path: '/api/v1/scheduler' };
    this.#onFault = onFault;
    this.#calls = new CallPool(this.#target, CONNECTIONS);
  }

  async subscribe(): Promise<void> {
    const name = this.#name;
    const info = { id: { value: name }, user: 'root', name, role: name, failover_timeout: 3600 };
    const body = this.#body('SUBSCRIBE', { framework_info: info });
    const stream = await openStream(this.#target, postText(this.#target, {}, body));
    if (stream.status !== 200) throw new Error(`SUBSCRIBE: ${stream.status} ${stream.body}`);
    this.#streamId = stream.streamId;
    let held = '';
    stream.follow(
      (chunk) => {
        held += chunk;
        for (let from = held.indexOf('\n') + 1; from > 0; from = held.indexOf('\n') + 1) {
          const end = from + Number(held.slice(0, from));
          if (held.length < end) break;
          this.#onEvent(JSON.parse(held.slice(from, end)) as SchedulerEvent);
          held = held.slice(end);
        }
      },
      () => this.#onFault(`the stream of ${name} was closed`),
    );
  }

  #onEvent(event: SchedulerEvent): void {
    if (event.type === 'ERROR') this.#onFault(event.error.message);
    if (event.type === 'OFFERS') this.#answer(event.offers.offers ?? []);
    if (event.type !== 'UPDATE') return;
    const { uuid, agent_id, task_id, state } = event.update.status;
    // An update is repeated until it is acknowledged.
    if (ENDED.test(state) && !this.#ended.has(task_id.value)) this.#missing += 1;
    if (ENDED.test(state)) this.#ended.add(task_id.value);
    if (uuid !== undefined) void this.#call('ACKNOWLEDGE', { agent_id, task_id, uuid });
  }

  #answer(offers: readonly Offer[]): void {
    const declined = [];
    for (const { id, agent_id, resources = [] } of offers) {
      const fits = TASK_RESOURCES.every(({ name, scalar }) =>
        resources.some((has) => has.name === name && (has.scalar?.value ?? 0) >= scalar.value),
      );
      if (this.#missing === 0 || !fits) {
        declined.push(id);
        continue;
      }
      this.#missing -= 1;
      const name = randomUUID();
      const task = { name, task_id: { value: name }, agent_id, resources: TASK_RESOURCES };
      const launch = { task_infos: [{ ...task, command: { value: 'serve' } }] };
      void this.#call('ACCEPT', { offer_ids: [id], operations: [{ type: 'LAUNCH', launch }] });
    }
    if (declined.length > 0) void this.#call('DECLINE', { offer_ids: declined });
  }

  #body(type: string, fields: object): string {
    return JSON.stringify({
      type,
      framework_id: { value: this.#name },
      [type.toLowerCase()]: fields,
    });
  }

  async #call(type: string, fields: object): Promise<void> {
    const headers = { 'Mesos-Stream-Id': this.#streamId };
    const { status, body } = await this.#calls
      .send(postText(this.#target, headers, this.#body(type, fields)))
      .catch((error: unknown) => ({ status: 0, body: String(error) }));
    if (status !== 202) this.#onFault(`${type}: ${status} ${body}`);
  }
}

import { once } from 'node:events';
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { frameRecord } from '../../../common/http/recordIo.ts';
import { RecordReader } from '../../../common/http/recordReader.ts';
import { CALL_CODEC, EVENT_CODEC } from '../../../common/schema/mesos/schedulerCodec.ts';
import type { KeyAndCertificate } from '../../../local-cluster/pki/certificate.ts';

/** The parts of a call that the checks read. */
export interface SeenCall {
  readonly type: string;
  readonly authorization: string | undefined;
  readonly subscribe?: {
    readonly framework_info: { user: string; hostname?: string; principal?: string };
    readonly suppressed_roles?: readonly string[];
  };
}

/** What becomes of a call, in place of being passed on. */
type Fate =
  | { readonly status: number; readonly location?: string }
  | 'loseCall'
  | 'loseAnswer'
  | undefined;

/** Stands before the sandbox: records calls, and causes what the sandbox cannot. */
export class Relay {
  readonly calls: SeenCall[] = [];
  decide: (call: SeenCall) => Fate | Promise<Fate> = () => undefined;
  /** Whether events are withheld, while the stream stays open. */
  isSilent = false;
  lastEventMs = 0;
  readonly #server;
  readonly #target: string;
  #stream: ServerResponse | undefined;

  constructor(target: string, tls?: KeyAndCertificate) {
    this.#target = target;
    this.#server = tls
      ? createSecureServer({ key: tls.key, cert: tls.certificate })
      : createServer();
    this.#server.on('request', (from: IncomingMessage, to: ServerResponse) => {
      this.#handle(from, to).catch(() => to.destroy());
    });
  }

  async listen(): Promise<this> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return this;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  count(type: string): number {
    return this.calls.filter((call) => call.type === type).length;
  }

  /** Gives this fate to the next call of a type. */
  once(type: string, fate: Fate): void {
    this.decide = (call) => {
      if (call.type !== type) return undefined;
      this.decide = () => undefined;
      return fate;
    };
  }

  /** Adds an event, given in JSON, to the stream. */
  inject(event: object): void {
    const read = EVENT_CODEC.fromJson(event);
    if (!read.ok) throw new Error(`the drill's event is invalid: ${read.refusal}`);
    this.#stream?.write(frameRecord(Buffer.from(EVENT_CODEC.toProto(read.value))));
  }

  cutStream(): void {
    this.#stream?.destroy();
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  async #handle(from: IncomingMessage, to: ServerResponse): Promise<void> {
    const body = await buffer(from);
    const read = CALL_CODEC.fromProto(body);
    const { authorization, ...headers } = from.headers;
    const call = { type: 'UNREADABLE', ...(read.ok && read.value), authorization } as SeenCall;
    this.calls.push(call);
    const fate = await this.decide(call);
    if (fate === 'loseCall') return void to.destroy();
    if (typeof fate === 'object')
      return void to.writeHead(fate.status, { location: fate.location ?? '' }).end('by the relay');
    // The sandbox does not know HTTP Basic.
    const token = authorization?.startsWith('Bearer ') === true && { authorization };
    const options = { method: 'POST', headers: { ...headers, ...token }, agent: false };
    const onward = request(`${this.#target}${from.url}`, options);
    const [answer] = (await once(onward.end(body), 'response')) as [IncomingMessage];
    onward.on('error', () => to.destroy());
    to.on('close', () => answer.destroy());
    if (fate === 'loseAnswer') return void to.destroy();
    const { connection: _connection, ...passed } = answer.headers;
    to.writeHead(answer.statusCode ?? 502, passed);
    if (call.type === 'SUBSCRIBE' && answer.statusCode === 200) await this.#passEvents(answer, to);
    else to.end(await buffer(answer));
  }

  async #passEvents(from: IncomingMessage, to: ServerResponse): Promise<void> {
    this.#stream = to;
    const reader = new RecordReader();
    for await (const chunk of from)
      for (const record of reader.push(chunk as Buffer)) {
        if (this.isSilent) continue;
        this.lastEventMs = performance.now();
        to.write(frameRecord(Buffer.from(record)));
      }
    to.end();
  }
}

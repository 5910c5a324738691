import { once } from 'node:events';
import {
  createServer,
  type IncomingMessage,
  type RequestListener,
  request,
  type Server,
  type ServerResponse,
} from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { LEASES, NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { until } from './apiHarness.ts';
import { directClient } from './fakeApi/directTransport.ts';
import { MEZZO_KINDS } from './fakeApi/mezzoKinds.ts';
import { FakeApiServer } from './fakeApiServer.ts';
import { createLooseClock } from './looseClock.ts';
import { nodeOf } from './operatorWorld.ts';
import { type PretendKubeletOptions, pretendKubelet } from './pretendKubelet.ts';
import { createTestOperator } from './testOperator.ts';
import { serveOperator } from './wholeOperator.ts';

interface Options extends Pick<PretendKubeletOptions, 'stepsOf'> {
  readonly tls?: { readonly key: string; readonly cert: string };
}

/** What happens to a call. A `delayed` one fails for its sender, and arrives at `deliverDelayed`. */
export type Fate = 'delivered' | 'lost' | 'unanswered' | 'delayed';

/**
 * The whole operator with two nodes, as a framework sees it in a cluster. `url` is a mock standby
 * that redirects to the leader's IP address. Calls can be lost, and the leader can be killed.
 */
export class ReplicatedOperator {
  readonly #clock = createLooseClock();
  readonly api = new FakeApiServer({ clock: this.#clock, kinds: MEZZO_KINDS });
  /** Every Pod that has started. */
  readonly started: Pod[] = [];
  /** The body of every call. */
  readonly calls: string[] = [];
  fateOf: (call: string) => Fate = () => 'delivered';
  url = '';
  readonly #servers: Server[] = [];
  readonly #delayed: (() => Promise<IncomingMessage>)[] = [];
  #leader = { port: 0, kill: () => Promise.resolve() };

  static async start({ tls, stepsOf }: Options = {}): Promise<ReplicatedOperator> {
    const mezzo = new ReplicatedOperator();
    const { api, started } = mezzo;
    pretendKubelet({
      api,
      stepsOf: (pod) => {
        started.push(pod);
        return stepsOf?.(pod) ?? [];
      },
    });
    for (const name of ['node-1', 'node-2'])
      api.create(
        NODES,
        nodeOf(
          name,
          { cpu: '4', memory: '8Gi', pods: '110' },
          { metadata: { name, labels: { 'kubernetes.io/hostname': name } } },
        ),
      );
    await mezzo.#elect(0);
    const leader = await mezzo.#listen(tls, (call, answer) => {
      mezzo.#forward(call, answer).catch(() => answer.destroy());
    });
    const standby = await mezzo.#listen(tls, (call, answer) => {
      answer.writeHead(307, { location: `//127.0.0.1:${leader}${call.resume().url}` }).end();
    });
    mezzo.url = `${tls ? 'https' : 'http'}://localhost:${standby}`;
    return mezzo;
  }

  pods(): readonly Pod[] {
    return [...this.api.all(PODS)] as Pod[];
  }

  callsOf(type: string): readonly string[] {
    return this.calls.filter((call) => call.startsWith(`{"type":"${type}"`));
  }

  /** Gives the next call of a type this fate. */
  failNext(type: string, fate: Fate): void {
    const next = this.callsOf(type).length + 1;
    this.fateOf = (call) =>
      call.includes(`"${type}"`) && this.callsOf(type).length === next ? fate : 'delivered';
  }

  async deliverDelayed(): Promise<void> {
    for (const send of this.#delayed.splice(0)) (await send()).resume();
  }

  cutConnections(): void {
    for (const server of this.#servers) server.closeAllConnections();
  }

  /** The leader loses what it has not written. The next is silent about unknown tasks for 1 s. */
  async killLeader(): Promise<void> {
    await this.#leader.kill();
    const kube = directClient(this.api, 'test');
    for (const { metadata } of Array.from(this.api.all(LEASES)))
      await kube.delete(LEASES, metadata);
    await this.#elect(1_000);
  }

  async stop(): Promise<void> {
    for (const server of this.#servers) server.close();
    await this.#leader.kill();
  }

  async #elect(reconcileQuietMs: number): Promise<void> {
    let isDead = false;
    const base = this.#clock;
    const clock: typeof base = {
      ...base,
      setTimer: (ms, fire) => base.setTimer(ms, () => void (isDead || fire())),
    };
    const kube = new Proxy(directClient(this.api, 'operator'), {
      get:
        (target, name) =>
        (...args: unknown[]) =>
          isDead ? new Promise(() => {}) : Reflect.apply(Reflect.get(target, name), target, args),
    });
    const config = { identity: `after-${this.#leader.port}`, frameworks: { reconcileQuietMs } };
    const operator = createTestOperator({ kube, clock, config });
    await operator.start();
    await until('a leader', () => operator.hub() !== undefined);
    const server = await serveOperator(operator, base, { anonymousPrincipal: 'author' });
    const kill = async () => {
      isDead = true;
      this.cutConnections();
      await server.close(0);
    };
    this.#leader = { port: server.port, kill };
  }

  async #listen(tls: Options['tls'], listener: RequestListener): Promise<number> {
    const server = tls ? createTlsServer(tls, listener) : createServer(listener);
    this.#servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return (server.address() as AddressInfo).port;
  }

  async #forward(call: IncomingMessage, answer: ServerResponse): Promise<void> {
    const body = await buffer(call);
    const options = { method: 'POST', headers: call.headers, agent: false };
    const send = () =>
      new Promise<IncomingMessage>((resolve, reject) => {
        request(`http://127.0.0.1:${this.#leader.port}${call.url}`, options, resolve)
          .on('error', reject)
          .end(body);
      });
    this.calls.push(body.toString());
    const fate = this.fateOf(body.toString());
    if (fate === 'delayed') this.#delayed.push(send);
    if (fate === 'unanswered') (await send()).resume();
    if (fate !== 'delivered') throw new Error(fate);
    const reply = await send();
    reply
      .on('error', () => answer.destroy())
      .pipe(answer.writeHead(reply.statusCode ?? 500, reply.headers));
    answer.on('close', () => reply.destroy());
  }
}

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startServer } from '../../common/http/server.ts';
import { KubeConfig } from '../../common/kube/kubeConfig.ts';
import type { Clock } from '../../common/ports/clock.ts';
import { createSystemIds } from '../../common/system/systemIds.ts';
import {
  type Console,
  type ConsoleOptions,
  createConsole,
} from '../../console/server/createConsole.ts';
import { createClusterClient } from '../../console/server/kube/clusterClient.ts';
import type { LiveEvents, LogEvents, Session } from '../../console/wire.ts';
import { until } from './apiHarness.ts';
import { type HttpFront, type HttpFrontOptions, startHttpFront } from './fakeApi/httpFront.ts';
import { silentLog } from './frameworkHarness.ts';
import { createLooseClock } from './looseClock.ts';
import { type ServeOptions, startWholeOperator, type WholeOperator } from './wholeOperator.ts';

export interface ServedConsole {
  readonly app: Console['app'];
  readonly url: string;
  readonly port: number;
  /** Resolves when the console has the first snapshot of the operator's feed. */
  untilSynced(): Promise<void>;
  stop(): Promise<void>;
}

export interface ServeConsoleOptions
  extends Partial<
    Pick<ConsoleOptions, 'allowsActions' | 'assets' | 'clusterName' | 'publishCode'>
  > {
  readonly operatorUrl: string;
  /** URL of the API server. The user `owner` must be allowed to see everything there. */
  readonly apiServerUrl: string;
  readonly clock?: Clock;
  readonly port?: number;
}

/** Starts the console's server on loopback, set up as in `main.ts`. */
export async function serveConsole({
  operatorUrl,
  apiServerUrl,
  clock = createLooseClock(),
  port = 0,
  ...options
}: ServeConsoleOptions): Promise<ServedConsole> {
  const folder = await mkdtemp(join(tmpdir(), 'mezzo-console-'));
  const tokenFile = join(folder, 'token');
  await writeFile(tokenFile, 'console');
  const kubeConfig = new KubeConfig();
  kubeConfig.loadFromClusterAndUser(
    { name: 'hand', server: apiServerUrl, skipTLSVerify: true },
    { name: 'owner', token: 'owner' },
  );
  const cluster = createClusterClient({ source: { kind: 'kubeConfig', kubeConfig }, clock });
  const { app, stop } = createConsole({
    clock,
    log: silentLog,
    ids: createSystemIds(),
    cluster,
    operator: { url: operatorUrl, tokenFile },
    assets: new Map(),
    clusterName: 'hand',
    allowsActions: true,
    ...options,
  });
  const server = await startServer({ app, host: '127.0.0.1', port, clock, log: silentLog });
  const url = `http://127.0.0.1:${server.port}`;
  const hasRows = async (): Promise<boolean> => {
    const headers = { authorization: 'Bearer owner' };
    const response = await fetch(`${url}/console/api/snapshot?of=roles`, { headers });
    await response.text();
    return response.ok;
  };
  return {
    app,
    url,
    port: server.port,
    untilSynced: () => until('the first rows of the feed', hasRows, 60_000),
    async stop() {
      stop();
      await server.close(100);
      await cluster.close();
      await rm(folder, { recursive: true });
    },
  };
}

/** The console server on a real socket, with a real operator and an in-memory API server. */
export class ConsoleHarness {
  readonly operator: WholeOperator;
  readonly front: HttpFront;
  /** Single-use code for logging in as the user of the kubeconfig. */
  code = '';
  #console!: ServedConsole;
  readonly #streams: AbortController[] = [];

  private constructor(operator: WholeOperator, front: HttpFront) {
    this.operator = operator;
    this.front = front;
  }

  static async start(
    options: Omit<HttpFrontOptions, 'api'>,
    served: ServeOptions = {},
  ): Promise<ConsoleHarness> {
    const operator = await startWholeOperator({ nodes: 2, ...served });
    const front = await startHttpFront({ ...options, api: operator.api });
    const harness = new ConsoleHarness(operator, front);
    harness.#console = await serveConsole({
      operatorUrl: operator.url,
      apiServerUrl: front.url,
      publishCode: (code) => {
        harness.code = code;
      },
    });
    await harness.#console.untilSynced();
    return harness;
  }

  get app(): Console['app'] {
    return this.#console.app;
  }

  get url(): string {
    return this.#console.url;
  }

  /** Calls the console API as the web page does. */
  async fetch(path: string, init: RequestInit = {}): Promise<Response> {
    return await fetch(`${this.url}/console/api/${path}`, {
      redirect: 'manual',
      ...init,
      headers: {
        'sec-fetch-site': 'same-origin',
        'content-type': 'application/json',
        ...(init.headers as { readonly [name: string]: string } | undefined),
      },
    });
  }

  async login(body: object): Promise<Person> {
    const response = await this.fetch('session', { method: 'POST', body: JSON.stringify(body) });
    if (response.status !== 200) throw new Error(await response.text());
    const [cookie = ''] = (response.headers.get('set-cookie') ?? '').split(';');
    return new Person(this, cookie, (await response.json()) as Session);
  }

  /** Opens a stream that is closed when the harness stops. */
  stream<Events>(response: Promise<Response>, closing: AbortController): EventReader<Events> {
    this.#streams.push(closing);
    const events = new EventReader<Events>();
    void events.read(response).catch(() => undefined);
    return events;
  }

  async stop(): Promise<void> {
    for (const stream of this.#streams) stream.abort();
    await this.#console.stop();
    await this.front.stop();
    await this.operator.stop();
  }
}

/** A logged-in user. */
export class Person {
  readonly session: Session;
  readonly #harness: ConsoleHarness;
  readonly #cookie: string;

  constructor(harness: ConsoleHarness, cookie: string, session: Session) {
    this.#harness = harness;
    this.#cookie = cookie;
    this.session = session;
  }

  fetch(path: string, init: RequestInit = {}): Promise<Response> {
    const headers = { ...(init.headers as object | undefined), cookie: this.#cookie };
    return this.#harness.fetch(path, { ...init, headers });
  }

  async get<T>(path: string): Promise<T> {
    const response = await this.fetch(path);
    if (response.status !== 200) throw new Error(`${response.status} ${await response.text()}`);
    return (await response.json()) as T;
  }

  follow(path: string): EventReader<LiveEvents & LogEvents> {
    const closing = new AbortController();
    return this.#harness.stream(this.fetch(path, { signal: closing.signal }), closing);
  }
}

/** Collects server-sent events as they arrive. */
export class EventReader<Events> {
  readonly #all: { readonly event: keyof Events; readonly data: unknown }[] = [];
  ended = false;
  lastId = '';

  async read(asked: Promise<Response>): Promise<void> {
    const { body } = await asked;
    let text = '';
    const decoder = new TextDecoder();
    for await (const bytes of body ?? []) {
      text += decoder.decode(bytes, { stream: true });
      const blocks = text.split('\n\n');
      text = blocks.pop() ?? '';
      for (const block of blocks) this.#take(block);
    }
    this.ended = true;
  }

  #take(block: string): void {
    const fields = new Map(
      block.split('\n').map((line) => {
        const colon = line.indexOf(': ');
        return [line.slice(0, colon), line.slice(colon + 2)] as const;
      }),
    );
    const event = fields.get('event');
    if (event === undefined) return;
    this.lastId = fields.get('id') ?? this.lastId;
    const data = JSON.parse(fields.get('data') ?? 'null') as unknown;
    this.#all.push({ event: event as keyof Events, data });
  }

  of<Event extends keyof Events>(event: Event): readonly Events[Event][] {
    return this.#all
      .filter((entry) => entry.event === event)
      .map((entry) => entry.data as Events[Event]);
  }

  async until<Event extends keyof Events>(
    event: Event,
    test: (data: Events[Event]) => boolean,
  ): Promise<void> {
    await until(`${String(event)} of the stream`, () => this.of(event).some(test), 30_000);
  }
}

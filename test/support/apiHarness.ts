import { connect, type Socket } from 'node:net';
import { type RunningServer, startServer } from '../../common/http/server.ts';
import type { AgentReport } from '../../common/schema/http/agentReport.ts';
import type { LendingReport } from '../../common/schema/http/lendingReport.ts';
import { FRAMEWORKS } from '../../common/schema/mezzoKinds.ts';
import { createSystemClock } from '../../common/system/systemClock.ts';
import { createApp } from '../../operator/src/api/app.ts';
import { createAuthenticator } from '../../operator/src/api/auth/authenticator.ts';
import { createBasicCheck } from '../../operator/src/api/auth/basic.ts';
import type { CredentialCheck } from '../../operator/src/api/auth/types.ts';
import type { AppOptions, Leadership } from '../../operator/src/api/context.ts';
import type { OperatorApiOptions } from '../../operator/src/api/mesos/operatorApi/options.ts';
import type { FrameworkHubConfig } from '../../operator/src/mesos/frameworks/types.ts';
import { CALM_CLUSTER, CALM_PROCESS } from './calmHealth.ts';
import { AN_AGENT, clusterOf, viewerOf } from './clusterOf.ts';
import { FrameworkHarness, silentLog } from './frameworkHarness.ts';

/**
 * Accepts tokens of the form `name` or `name@node`. The token `away` simulates an unavailable API
 * server.
 */
const TOKENS: CredentialCheck = {
  check(token) {
    if (token === 'away') return Promise.resolve({ kind: 'unavailable', message: 'away' });
    const [name = '', node] = token.split('@');
    if (name === '' || name === 'bad')
      return Promise.resolve({ kind: 'rejected', message: 'bad token' });
    const extra = { 'authentication.kubernetes.io/node-name': [node ?? ''] };
    return Promise.resolve({
      kind: 'principal',
      principal: { name, groups: [], ...(node === undefined ? {} : { extra }) },
    });
  },
};

const A_TASK = {
  namespace: 'apps',
  framework: 'mezzo-jobs',
  role: 'eng',
  job: 'ServiceJob/apps/shop',
  agent: 'node-1',
  allocated: { cpus: 1500 },
  used: { cpus: 20 },
  revocable: {},
};

export const AGENT_ACCOUNT = 'system:serviceaccount:mezzo-system:mezzo-agent';

/** The real HTTP app on a real socket, backed by the framework harness and the system clock. */
export class ApiHarness {
  readonly world: FrameworkHarness;
  readonly reports: AgentReport[] = [];
  readonly lending: LendingReport[] = [];
  leadership: Leadership | undefined;
  live = true;
  server!: RunningServer;
  readonly #sockets: Socket[] = [];

  private constructor(config: Partial<FrameworkHubConfig>) {
    this.world = new FrameworkHarness(createSystemClock(), config);
  }

  static async start(
    options: Partial<AppOptions> & {
      readonly anonymous?: string;
      /** If false, HTTP Basic authentication is disabled. */
      readonly basic?: boolean;
      readonly hub?: Partial<FrameworkHubConfig>;
      readonly maxConnections?: number;
      readonly tlsDir?: string;
    } = {},
  ): Promise<ApiHarness> {
    const harness = new ApiHarness(options.hub ?? {});
    const app = createApp(harness.#appOptions(options));
    const { clock } = harness.world;
    harness.server = await startServer({
      app,
      host: '127.0.0.1',
      port: 0,
      clock,
      log: silentLog,
      tlsDir: options.tlsDir,
      ...(options.maxConnections === undefined ? {} : { maxConnections: options.maxConnections }),
    });
    return harness;
  }

  #appOptions(options: Parameters<typeof ApiHarness.start>[0] = {}): AppOptions {
    return {
      clock: this.world.clock,
      log: silentLog,
      leadership: () => this.leadership ?? { kind: 'self', hub: this.world.hub },
      authenticator: createAuthenticator({
        bearer: TOKENS,
        basic:
          options.basic === false
            ? undefined
            : createBasicCheck(() => new Map([['old-client', 'secret']])),
        anonymousPrincipal: options.anonymous,
      }),
      advertisedAddress: '10.0.0.9:5050',
      usage: { usedBy: (pod) => (pod === 'u-1' ? { cpus: 410, mem: 2 ** 20 } : undefined) },
      probes: {
        live: () => ({ ok: this.live, detail: {} }),
        ready: () => ({ ok: true, detail: {} }),
      },
      metrics: () => Promise.resolve({ contentType: 'text/plain; version=0.0.4', body: 'up 1\n' }),
      views: {
        roles: () => [
          {
            role: 'eng',
            weight: 1,
            dominantSharePpm: 1,
            guaranteed: {},
            limit: { cpus: 2000 },
            reserved: {},
            consumed: { cpus: 1500 },
            saves: {},
            tasks: 1,
            allocated: { cpus: 1500, mem: 2 ** 30 },
            offered: {},
            used: {},
            revocable: {},
          },
        ],
        jobs: () => [
          {
            kind: 'ServiceJob',
            namespace: 'apps',
            job: 'shop',
            role: 'eng',
            tasks: 1,
            allocated: { cpus: 1500 },
            offered: {},
            used: {},
            revocable: {},
          },
        ],
        agents: () => [
          {
            agent: 'node-1',
            capacity: { cpus: 4000, mem: 2 ** 31 },
            foreign: {},
            revocableCapacity: {},
            schedulable: true,
            reason: undefined,
            tasks: 1,
            allocated: { cpus: 1500 },
            offered: {},
            used: {},
            revocable: {},
          },
        ],
        tasks: () => [
          { ...A_TASK, name: 'shop-0-0', state: 'FAILED', message: 'exited with 3' },
          { ...A_TASK, name: 'shop-1-0', state: 'RUNNING', message: 'running' },
        ],
        usageOf: ({ name }) => (name === 'shop-1-0' ? { cpus: 410, mem: 2 ** 20 } : undefined),
        podScope: () => A_TASK,
        frameworks: () => new Map(),
        frameworkAccesses: () =>
          new Map([['waiting', { ref: FRAMEWORKS, namespace: 'apps', owner: 'alice' }]]),
        usageHistory: () => ({ pools: [] }),
        why: () => Promise.resolve([]),
        whyNoOffers: (framework) =>
          framework === 'waiting'
            ? [
                {
                  role: 'eng',
                  offers: 0,
                  why: 'nothing is free on 1 node',
                  heldBack: [{ check: 'NothingFree', agents: 1 }],
                },
              ]
            : undefined,
        watchStalenessSeconds: () => new Map(),
        clusterHealth: () => CALM_CLUSTER,
        processHealth: () => CALM_PROCESS,
        isLeader: () => true,
      },
      operatorApi: this.operatorApi,
      agents: {
        serviceAccount: AGENT_ACCOUNT,
        allowAnonymous: false,
        onReport: (report) => this.reports.push(report),
        onLending: (report) => {
          this.lending.push(report);
          return { borrowers: [{ uid: 'aaaaaaaa', terminating: false, cpuMillis: 100 }] };
        },
      },
      ...options,
    };
  }

  get operatorApi(): OperatorApiOptions {
    return {
      cluster: viewerOf((scope) => ({
        ...clusterOf(this.world, undefined, scope),
        agents: [AN_AGENT].filter(({ id }) => id === (scope?.agent ?? id)),
      })),
      access: { may: () => Promise.resolve({ kind: 'allowed' }) },
      kube: this.world.kube,
      impersonate: false,
      facts: () => ({
        id: 'mezzo-1',
        pid: 'master@10.0.0.9:5050',
        hostname: 'master.test',
        ip: '10.0.0.9',
        port: 5050,
        startMs: 1_000,
        electedMs: 2_000,
        buildUser: 'mezzo',
        capabilities: [],
      }),
      flags: { http_port: '5050' },
      logLevel: 'info',
      onChange: () => () => undefined,
    };
  }

  get url(): string {
    return `http://127.0.0.1:${this.server.port}`;
  }

  async post(
    body: unknown,
    headers: { readonly [name: string]: string } = {},
    path = '/api/v1/scheduler',
  ): Promise<Response> {
    return await fetch(this.url + path, {
      method: 'POST',
      redirect: 'manual',
      headers: { 'content-type': 'application/json', authorization: 'Bearer alice', ...headers },
      body: typeof body === 'string' ? body : JSON.stringify(body),
    });
  }

  async get(path: string, headers: { readonly [name: string]: string } = {}): Promise<Response> {
    return await fetch(this.url + path, { redirect: 'manual', headers });
  }

  /**
   * Subscribes over a raw socket, for tests that check the exact bytes or that never read the
   * stream.
   */
  async rawSubscribe(info: object = {}, headers: readonly string[] = []): Promise<RawStream> {
    const body = JSON.stringify({
      type: 'SUBSCRIBE',
      subscribe: { framework_info: { user: 'root', name: 'raw', ...info } },
    });
    const stream = await this.rawRequest(
      [
        'POST /api/v1/scheduler HTTP/1.1',
        'Host: test',
        'Authorization: Bearer alice',
        'Content-Type: application/json',
        `Content-Length: ${Buffer.byteLength(body)}`,
        ...headers,
        '',
        body,
      ].join('\r\n'),
    );
    return stream;
  }

  async rawRequest(text: string): Promise<RawStream> {
    const socket = connect(this.server.port, '127.0.0.1');
    this.#sockets.push(socket);
    const stream = new RawStream(socket);
    await new Promise<void>((resolve) => socket.once('connect', () => resolve()));
    socket.write(text);
    return stream;
  }

  async stop(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    this.world.stop();
    await this.server.close(100);
  }
}

/** Collects the data received on a socket, and records how the connection ended. */
export class RawStream {
  readonly socket: Socket;
  bytes = Buffer.alloc(0);
  ended = false;
  closed = false;

  constructor(socket: Socket) {
    this.socket = socket;
    socket.on('data', (data: Buffer) => {
      this.bytes = Buffer.concat([this.bytes, data]);
    });
    socket.on('error', () => {});
    socket.on('end', () => {
      this.ended = true;
    });
    socket.on('close', () => {
      this.closed = true;
    });
  }

  get head(): string {
    return this.bytes.subarray(0, this.bytes.indexOf('\r\n\r\n')).toString('latin1');
  }

  header(name: string): string | undefined {
    const line = this.head
      .split('\r\n')
      .find((candidate) => candidate.toLowerCase().startsWith(`${name.toLowerCase()}:`));
    return line?.slice(name.length + 1).trim();
  }

  /** Returns the HTTP chunks received so far, without the closing chunk. */
  chunks(): string[] {
    const { all } = this.#chunked();
    return all;
  }

  /** True once the closing chunk has come. */
  get finished(): boolean {
    return this.#chunked().finished;
  }

  /** Returns the events received so far. Throws if a chunk does not contain exactly one record. */
  events(): { readonly type: string; readonly [field: string]: unknown }[] {
    return this.chunks().map((chunk) => {
      const [length = '', json = '', ...rest] = chunk.split('\n');
      if (rest.length > 0) throw new Error(`more than one line feed in ${chunk}`);
      if (!/^[1-9]\d*$/.test(length)) throw new Error(`length ${JSON.stringify(length)}`);
      if (Buffer.byteLength(json) !== Number(length))
        throw new Error(`length ${length} of ${json}`);
      return JSON.parse(json) as { readonly type: string };
    });
  }

  #chunked(): { all: string[]; finished: boolean } {
    const all: string[] = [];
    let at = this.bytes.indexOf('\r\n\r\n');
    if (at < 0) return { all, finished: false };
    at += 4;
    for (;;) {
      const lineEnd = this.bytes.indexOf('\r\n', at);
      if (lineEnd < 0) return { all, finished: false };
      const size = Number.parseInt(this.bytes.subarray(at, lineEnd).toString('latin1'), 16);
      if (size === 0) return { all, finished: true };
      const end = lineEnd + 2 + size;
      if (this.bytes.length < end + 2) return { all, finished: false };
      all.push(this.bytes.subarray(lineEnd + 2, end).toString('utf8'));
      at = end + 2;
    }
  }
}

/** Waits until `condition` holds. After `limitMs`, throws an error that names `what`. */
export async function until(
  what: string,
  condition: () => boolean | Promise<boolean>,
  limitMs = 25_000,
): Promise<void> {
  const deadline = Date.now() + limitMs;
  while (!(await condition())) {
    if (Date.now() > deadline) throw new Error(`not within ${limitMs} ms: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

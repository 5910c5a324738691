import type { AccessReviewer } from '../../common/access/accessReview.ts';
import { type RunningServer, startServer } from '../../common/http/server.ts';
import type { Clock } from '../../common/ports/clock.ts';
import type { Journal } from '../../common/ports/journal.ts';
import type { KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import { NODES } from '../../common/schema/kubeKinds.ts';
import { API_VERSION } from '../../common/schema/mezzoKinds.ts';
import { programVersion } from '../../common/system/programVersion.ts';
import { createApp } from '../../operator/src/api/app.ts';
import { createAuthenticator } from '../../operator/src/api/auth/authenticator.ts';
import type { CredentialCheck } from '../../operator/src/api/auth/types.ts';
import type { AppOptions } from '../../operator/src/api/context.ts';
import { JournalBuffer } from '../../operator/src/journal/journalBuffer.ts';
import { appOptions } from '../../operator/src/manager/appOptions.ts';
import type { Operator } from '../../operator/src/manager/operator.ts';
import type { OperatorConfig } from '../../operator/src/manager/operatorConfig.ts';
import { createMetrics } from '../../operator/src/views/metrics.ts';
import { judgedLog } from './failures/judgedLog.ts';
import { directClient } from './fakeApi/directTransport.ts';
import { GarbageCollector } from './fakeApi/garbageCollector.ts';
import { MEZZO_KINDS } from './fakeApi/mezzoKinds.ts';
import { FakeApiServer } from './fakeApiServer.ts';
import { createLooseClock } from './looseClock.ts';
import { nodeOf } from './operatorWorld.ts';
import { executorProcess, startAgentRelays } from './pretendAgents.ts';
import { type PretendKubeletOptions, pretendKubelet } from './pretendKubelet.ts';
import { createTestOperator, WHOLE_CONFIG } from './testOperator.ts';

export interface WholeOperator {
  readonly api: FakeApiServer;
  readonly usage: Operator['usage'];
  readonly url: string;
  readonly app: ReturnType<typeof createApp>;
  make(ref: ResourceRef, name: string, spec: object): void;
  stop(): Promise<void>;
}

export interface ServeOptions extends Pick<AppOptions, 'metricsAccess' | 'limits' | 'logUrl'> {
  /** If absent, every caller has all permissions. */
  readonly access?: AccessReviewer | undefined;
  /** If absent, the journal is disabled. */
  readonly journal?: Journal | undefined;
}

export interface WholeOperatorOptions extends Omit<PretendKubeletOptions, 'api'>, ServeOptions {
  readonly nodes?: number;
  readonly clock?: Clock;
  readonly config?: Partial<Omit<OperatorConfig, 'frameworks'>>;
}

const NODE = { cpu: '4', memory: '8Gi', 'ephemeral-storage': '20Gi', pods: '110' };

/**
 * Starts the operator as `main.ts` composes it, on a real socket with the system clock, against an
 * in-memory API server with simulated nodes. Any bearer token except `not-a-token` authenticates as
 * the user of that name. Only agents may call without a token.
 */
export async function startWholeOperator({
  nodes = 3,
  clock = createLooseClock(),
  config,
  access,
  metricsAccess,
  journal,
  limits,
  logUrl,
  ...kubelet
}: WholeOperatorOptions = {}): Promise<WholeOperator> {
  const api = new FakeApiServer({ clock, kinds: MEZZO_KINDS });
  pretendKubelet({ processOf: executorProcess, ...kubelet, api });
  // The garbage collector runs through its commit listener for the lifetime of the server.
  void new GarbageCollector(api, clock, () => 50);
  for (let index = 1; index <= nodes; index += 1)
    api.create(NODES, readyNode(`node-${index}`, index));
  const buffer =
    journal &&
    new JournalBuffer({
      journal,
      clock,
      log: judgedLog(clock),
      scheduler: 'whole',
      onLost: () => {},
    });
  const operator = createTestOperator({
    ...(buffer === undefined ? {} : { journal: buffer }),
    kube: directClient(api, 'operator'),
    clock,
    config: { ...config, frameworks: { recoveryGraceMs: 0, reconcileQuietMs: 0 } },
  });
  await operator.start();
  while (operator.hub() === undefined) await new Promise((resolve) => setTimeout(resolve, 10));
  const server = await serveOperator(operator, clock, {
    access,
    metricsAccess,
    journal,
    limits,
    logUrl,
  });
  const url = `http://127.0.0.1:${server.port}`;
  const names = Array.from({ length: nodes }, (_, index) => `node-${index + 1}`);
  const stopAgents = await startAgentRelays(url, names);
  return {
    api,
    usage: operator.usage,
    url,
    app: server.app,
    make: (ref, name, spec) => {
      const metadata = { name };
      const object = { apiVersion: API_VERSION, kind: ref.kind, metadata, spec };
      api.create(ref, object);
    },
    async stop() {
      await stopAgents();
      await server.close(100);
      await operator.stop();
      await buffer?.stop();
    },
  };
}

const readyNode = (name: string, index: number): KubeObject => {
  const node = nodeOf(name, NODE);
  const addresses = [
    { type: 'InternalIP', address: `10.0.0.${index}` },
    { type: 'Hostname', address: name },
  ];
  return { ...node, status: { ...node.status, addresses } } as KubeObject;
};

const ANY_TOKEN: CredentialCheck = {
  check: (token) =>
    Promise.resolve(
      token === 'not-a-token'
        ? { kind: 'rejected', message: 'bad token' }
        : { kind: 'principal', principal: { name: token, groups: [] } },
    ),
};

/** Serves the operator's HTTP API on a free loopback port. */
export async function serveOperator(
  operator: Operator,
  clock: Clock,
  {
    access,
    anonymousPrincipal,
    ...others
  }: ServeOptions & { readonly anonymousPrincipal?: string } = {},
): Promise<RunningServer & Pick<WholeOperator, 'app'>> {
  const { advertised } = WHOLE_CONFIG.frameworks;
  const options = appOptions(operator, {
    ...others,
    clock,
    log: judgedLog(clock),
    metrics: createMetrics(),
    authenticator: createAuthenticator({ bearer: ANY_TOKEN, basic: undefined, anonymousPrincipal }),
    access: access ?? { may: () => Promise.resolve({ kind: 'allowed' }) },
    version: programVersion(),
    advertised,
    impersonate: false,
    flags: { http_port: String(advertised.port) },
    logLevel: 'info',
    agents: { serviceAccount: 'agent', allowAnonymous: true },
  });
  const app = createApp(options);
  const server = await startServer({
    app,
    host: '127.0.0.1',
    port: 0,
    clock,
    log: judgedLog(clock),
  });
  return Object.assign(server, { app });
}

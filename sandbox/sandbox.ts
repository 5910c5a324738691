import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { readBody } from '../common/http/jsonBody.ts';
import { startServer } from '../common/http/server.ts';
import { ManifestError } from '../common/manifests/syntax.ts';
import { errorMessage } from '../common/model/errorMessage.ts';
import { type Clock, repeat } from '../common/ports/clock.ts';
import { isKubeError } from '../common/ports/kubeApi.ts';
import type { Logger } from '../common/ports/logger.ts';
import { NAMESPACES, NODES } from '../common/schema/kubeKinds.ts';
import { FRAMEWORKS } from '../common/schema/mezzoKinds.ts';
import { EncodingError } from '../common/system/decodeText.ts';
import { isLoopback } from '../common/system/flagTypes.ts';
import { Cluster } from './cluster.ts';
import { answerControlCall } from './controlCalls.ts';
import { directClient } from './fakeApi/directTransport.ts';
import { valueAt } from './fakeApi/json.ts';
import { readKube } from './kubeReads.ts';
import { Leader } from './leader.ts';
import { applyManifest, type Manifest } from './manifests.ts';
import { Refusal } from './refusal.ts';

export interface SandboxOptions {
  readonly clock: Clock;
  readonly log: Logger;
  /** 0: the system chooses a free port. */
  readonly port: number;
  readonly nodes: number;
  /** They are applied before the operator starts. */
  readonly manifests: readonly Manifest[];
}

export interface Sandbox {
  readonly url: string;
  /**
   * The API of Kubernetes on a port of its own, for kubectl. Before 1.34, `kubectl get --raw` drops
   * the path of a server's URL, and would ask the operator.
   */
  readonly kubeUrl: string;
  stop(): Promise<void>;
}

const MAX_BODY_BYTES = 4 * 1024 * 1024;
const ACTUATOR_MS = 500;
/** The path under which the operator's port serves the API of Kubernetes too. */
const KUBE_PREFIX = '/kubernetes';

/** Starts the operator on a Kubernetes in memory. Resolves when frameworks can subscribe. */
export async function startSandbox({
  clock,
  log,
  port,
  nodes,
  manifests,
}: SandboxOptions): Promise<Sandbox> {
  const cluster = new Cluster(clock, log);
  const { api } = cluster;
  for (const name of ['default', 'mezzo-system']) api.create(NAMESPACES, { metadata: { name } });
  for (let index = 1; index <= nodes; index += 1)
    api.create(NODES, { metadata: { name: `node-${index}` } });
  for (const manifest of manifests) applyManifest(api, manifest);
  const [framework] = api.all(FRAMEWORKS);
  const principal = valueAt(framework, ['spec', 'principal']) as string | undefined;
  // The operator advertises its port, so it is created after the server.
  let serve: RequestListener = (_request, response) => response.writeHead(503).end();
  const app: RequestListener = (request, response) => serve(request, response);
  const listening = { host: '127.0.0.1', flag: '--port', clock, log };
  const server = await startServer({ ...listening, app, port });
  const leader = new Leader({
    kube: directClient(api, 'operator'),
    clock,
    log,
    port: server.port,
    anonymousPrincipal: principal ?? 'local',
  });
  const listenerWith =
    (kubePrefix: string): RequestListener =>
    (request, response) =>
      void route({ cluster, leader, kubePrefix }, request, response).catch((error: unknown) =>
        sendError(response, error),
      );
  serve = listenerWith(KUBE_PREFIX);
  const kube = await startServer({ ...listening, app: listenerWith(''), port: 0 });
  await leader.view();
  const stopActuators = repeat(clock, ACTUATOR_MS, () => {
    for (const [node, cpuMillis] of cluster.idleCpuMillis) leader.limitBorrowers(node, cpuMillis);
  });
  return {
    url: `http://${server.host}:${server.port}`,
    kubeUrl: `http://${kube.host}:${kube.port}`,
    async stop() {
      stopActuators();
      await leader.stop();
      await server.close(0);
      await kube.close(0);
      cluster.stop();
    },
  };
}

async function route(
  {
    kubePrefix,
    ...parts
  }: { readonly cluster: Cluster; readonly leader: Leader; readonly kubePrefix: string },
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { method, headers } = request;
  const url = URL.parse(request.url ?? '', `http://${headers.host ?? 'localhost'}`);
  // The sandbox asks for no credentials, and any page in a browser can send requests to loopback.
  if (url === null || !isLoopback(url.hostname) || headers.origin !== undefined)
    throw new Refusal(
      403,
      'the sandbox answers only programs that call 127.0.0.1 or localhost, and no web pages',
    );
  if (url.pathname.startsWith(kubePrefix)) {
    const read = { method, path: url.pathname.slice(kubePrefix.length), query: url.searchParams };
    return send(response, 200, readKube(parts.cluster.api, read));
  }
  if (!url.pathname.startsWith('/sandbox')) return parts.leader.serve(request, response);
  const closed = new AbortController();
  response.once('close', () => closed.abort());
  const body = await readBody(request, MAX_BODY_BYTES);
  if (!body.ok) throw new Refusal(body.refusal.status, body.refusal.message);
  const call = {
    ...parts,
    query: url.searchParams,
    body: body.value,
    signal: closed.signal,
  };
  send(response, 200, await answerControlCall(`${method} ${url.pathname}`, call));
}

function send(response: ServerResponse, status: number, body: object): void {
  response.writeHead(status, { 'content-type': 'application/json' });
  response.end(`${JSON.stringify(body, undefined, 2)}\n`);
}

/** Errors have the form of a `Status` of Kubernetes, so that kubectl prints their message. */
function sendError(response: ServerResponse, error: unknown): void {
  const otherwise = error instanceof EncodingError || error instanceof ManifestError ? 400 : 500;
  const code = error instanceof Refusal || isKubeError(error) ? error.status : otherwise;
  const reason = code === 404 ? 'NotFound' : undefined;
  const message = errorMessage(error);
  send(response, code, {
    message,
    code,
    reason,
    apiVersion: 'v1',
    kind: 'Status',
    status: 'Failure',
  });
}

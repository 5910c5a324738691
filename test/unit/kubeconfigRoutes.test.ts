import { once } from 'node:events';
import { createServer as createHttpServer, type IncomingMessage } from 'node:http';
import { createServer } from 'node:https';
import {
  type AddressInfo,
  connect,
  createServer as createTcpServer,
  type Server,
  type Socket,
} from 'node:net';
import { type Duplex, pipeline } from 'node:stream';
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { WebSocketServer } from 'ws';
import { createKubeApi } from '../../common/kube/createKubeApi.ts';
import { mergeHeaders } from '../../common/kube/impersonation.ts';
import { KubeConfig } from '../../common/kube/kubeConfig.ts';
import { NODES } from '../../common/schema/kubeKinds.ts';
import { createClusterClient } from '../../console/server/kube/clusterClient.ts';
import { createAuthority, issue } from '../../local-cluster/pki/certificate.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { silentLog } from '../support/frameworkHarness.ts';

// The clients of operator and console reach an API server under a path, and through proxies.

const PREFIX = '/k8s/clusters/c-1';
const LOGIN = 'ana:p%40ss';
const authority = await createAuthority('cluster');
const { key, certificate: cert } = await issue(authority, {
  commonName: 'api',
  hosts: ['127.0.0.1'],
});
const clock = new FakeClock();
const clients: { readonly close: () => Promise<void> }[] = [];
let requests: IncomingMessage[];
let tunnels: string[];

const api = createServer({ key, cert }, (request, response) => {
  requests.push(request);
  response.end('{"metadata":{"name":"n"}}');
});
new WebSocketServer({ server: api }).on('connection', (_socket, request) => requests.push(request));
const portOf = (server: Server): number => (server.address() as AddressInfo).port;
const hostOf = (server: Server): string => `127.0.0.1:${portOf(server)}`;

function relay(socket: Duplex, target: string): void {
  tunnels.push(target);
  pipeline(socket, connect(portOf(api), '127.0.0.1'), socket, () => undefined);
}

const http = createHttpServer().on('connect', ({ headers, url = '' }, socket) => {
  socket.on('error', () => undefined);
  if (headers['proxy-authorization'] === `Basic ${btoa('ana:p@ss')}`) {
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    relay(socket, url);
  } else socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n');
});

async function serveSocks(socket: Socket): Promise<void> {
  const answer = async (...reply: number[]): Promise<Buffer> => {
    const [message] = (await once(socket, 'data')) as [Buffer];
    socket.write(Uint8Array.from(reply));
    return message;
  };
  await answer(5, 2);
  if (String(await answer(1, 0)) !== '\x01\x03ana\x04p@ss') throw new Error('wrong login');
  const request = await answer(5, 0, 0, 1, 0, 0, 0, 0, 0, 0);
  relay(socket, `${request.subarray(4, -2).join('.')}:${request.subarray(-2).readUInt16BE()}`);
}
const socks5 = createTcpServer((socket) => void serveSocks(socket).catch(() => socket.destroy()));
const closing = createTcpServer((socket) => socket.once('data', () => socket.end('HTTP/1.1 2')));
const servers = [api, http, socks5, closing];

beforeAll(() =>
  Promise.all(servers.map((server) => once(server.listen(0, '127.0.0.1'), 'listening'))),
);
beforeEach(() => {
  [requests, tunnels] = [[], []];
});
afterAll(async () => {
  await Promise.all(clients.map((client) => client.close()));
  for (const server of servers) server.close();
});

function clientsFor(settings: object, user: object = { token: 'secret' }) {
  const cluster = {
    server: `https://${hostOf(api)}${PREFIX}/`,
    'certificate-authority-data': btoa(authority.certificate),
    ...settings,
  };
  const kubeConfig = new KubeConfig();
  kubeConfig.loadFromString(
    JSON.stringify({
      clusters: [{ name: 'a', cluster }],
      users: [{ name: 'a', user }],
      contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
      'current-context': 'a',
    }),
  );
  const source = { kind: 'kubeConfig', kubeConfig } as const;
  const operator = createKubeApi({ source, clock, log: silentLog });
  const web = createClusterClient({ source, clock });
  clients.push(operator, web);
  return { getNode: () => operator.get(NODES, { name: 'n' }), web };
}

test.each([{ scheme: 'no' }, { scheme: 'http', proxy: http }, { scheme: 'socks5', proxy: socks5 }])(
  "calls and WebSockets keep the server's path and the impersonated groups, with $scheme proxy",
  async ({ scheme, proxy }) => {
    const settings = { 'proxy-url': proxy && `${scheme}://${LOGIN}@${hostOf(proxy)}` };
    const { getNode, web } = clientsFor(settings, { as: 'bo', 'as-groups': ['dev', 'ops'] });
    const { signal } = new AbortController();
    await getNode();
    await web.send(
      { kind: 'own' },
      { method: 'GET', path: '/version', signal },
      { onHead: () => undefined, onData: () => undefined },
    );
    const upgraded = await web.upgrade({ kind: 'own' }, { path: '/exec', protocols: [], signal });
    if (upgraded.kind === 'open') upgraded.socket.terminate();
    expect(upgraded.kind).toBe('open');
    expect(requests.map(({ url }) => url)).toEqual(
      ['/api/v1/nodes/n', '/version', '/exec'].map((path) => PREFIX + path),
    );
    for (const { headersDistinct } of requests)
      expect(headersDistinct['impersonate-group']).toEqual(['dev', 'ops']);
    expect(tunnels).toEqual(proxy ? requests.map(() => hostOf(api)) : []);
  },
);

test.each([
  { proxy: http, login: 'ana:wrong', error: /through the proxy 127.0.0.1:\d+: it answered 407/ },
  { proxy: closing, error: /through the proxy .*: socket hang up/ },
  { proxy: http, settings: { 'tls-server-name': 'other.test' }, error: /does not match/ },
  { proxy: http, settings: { 'certificate-authority-data': '' }, error: /unable to verify/ },
])(
  'a call through a proxy fails with $error, and sends nothing',
  async ({ proxy, login = LOGIN, settings, error }) => {
    const { getNode } = clientsFor({
      'proxy-url': `http://${login}@${hostOf(proxy)}`,
      ...settings,
    });
    await expect(getNode()).rejects.toThrow(error);
    expect(requests).toEqual([]);
  },
);

test('a burst of reads through a SOCKS proxy shares a bounded number of connections', async () => {
  const { getNode } = clientsFor({ 'proxy-url': `socks5://${LOGIN}@${hostOf(socks5)}` });
  await Promise.all(Array.from({ length: 20 }, getNode));
  expect(tunnels.length).toBeLessThanOrEqual(8);
});

test('a call ends at its deadline while the login program still runs', async () => {
  const { getNode } = clientsFor({}, { exec: { command: 'sleep', args: ['2'] } });
  const outcome = getNode().catch(String);
  await clock.advance(30_000);
  expect(await outcome).toContain('its credentials were not ready');
});

test("a call that impersonates another user does not get the kubeconfig's groups", () => {
  const own = { authorization: 'a', 'impersonate-user': 'bo', 'impersonate-group': ['admins'] };
  expect(mergeHeaders(own, { 'impersonate-user': 'spark' })).toEqual({
    authorization: 'a',
    'impersonate-user': 'spark',
  });
});

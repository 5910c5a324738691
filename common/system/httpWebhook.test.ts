import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { createAuthority, issue } from '../../local-cluster/pki/certificate.ts';
import { createHttpWebhook, proxyOf } from './httpWebhook.ts';

const asked: string[] = [];
let root = '';

async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
  asked.push(`${request.method} ${request.url} ${await text(request)}`);
  if (request.url === '/moved') response.writeHead(302, { location: `${root}/other` }).end();
  else if (request.url === '/busy') response.writeHead(429, { 'retry-after': '40' }).end();
  else if (request.url?.endsWith('/headers')) response.end(JSON.stringify(request.headers));
  else if (request.url === '/long') response.end('x'.repeat(1_000_000));
  else if (request.url !== '/silent') response.end('{"allowed":true}');
}

const server = createServer((request, response) => void answer(request, response));
// As a proxy, the server accepts only tunnels to hooks.test, and answers in them with its own certificate.
const authority = await createAuthority('webhooks');
const { key, certificate: cert } = await issue(authority, {
  commonName: 'hooks',
  hosts: ['hooks.test'],
});
const secure = createSecureServer(
  { key, cert },
  (request, response) => void answer(request, response),
);
server.on('connect', ({ url, headers }, socket) => {
  asked.push(`CONNECT ${url} ${Object.keys(headers).join()}`);
  socket.on('error', () => undefined);
  if (url !== 'hooks.test:443') return void socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
  socket.write('HTTP/1.1 200 OK\r\n\r\n');
  secure.emit('connection', socket);
});

beforeAll(async () => {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  root = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});

afterAll(() => {
  server.closeAllConnections();
  server.close();
});

const post = (path: string, signal = AbortSignal.timeout(10_000)) =>
  createHttpWebhook({}).post(`${root}${path}`, { job: 'shop' }, { signal });

test('posts the request as JSON and returns the response', async () => {
  expect(await post('/gate')).toEqual({ status: 200, body: '{"allowed":true}' });
  expect(asked.at(-1)).toBe('POST /gate {"job":"shop"}');
});

test('returns a redirect as the response without following it', async () => {
  expect(await post('/moved')).toMatchObject({ status: 302 });
  expect(asked.at(-1)).toMatch(/^POST \/moved/);
});

test('truncates a long response', async () => {
  expect((await post('/long')).body).toHaveLength(65_536);
});

test('rejects when the request is aborted', async () => {
  await expect(post('/silent', AbortSignal.timeout(50))).rejects.toThrow();
});

test('returns the header Retry-After', async () => {
  expect(await post('/busy')).toMatchObject({ status: 429, retryAfter: '40' });
});

async function headersAt(origin: string, variable: string): Promise<unknown> {
  const webhook = createHttpWebhook({ [variable]: root.replace('//', '//ana:pw@') });
  const options = { signal: AbortSignal.timeout(10_000), authorization: 'Bearer t' };
  return JSON.parse((await webhook.post(`${origin}/headers`, {}, options)).body);
}

test('asks a proxy to forward a plain request, because most refuse tunnels to such ports', async () => {
  expect(await headersAt('http://hooks.test:9093', 'HTTP_PROXY')).toMatchObject({
    host: 'hooks.test:9093',
    authorization: 'Bearer t',
    'proxy-authorization': `Basic ${btoa('ana:pw')}`,
  });
  expect(asked.at(-1)).toBe('POST http://hooks.test:9093/headers {}');
});

test.each([
  ['gate', undefined],
  ['gate.shop.svc', undefined],
  ['gate.shop.svc.cluster.local', undefined],
  ['gate.svc.example.com', 'proxy.test'],
])('the proxy for %s is %s', (host, proxy) => {
  expect(proxyOf(new URL(`https://${host}`), { HTTPS_PROXY: 'proxy.test' })?.host).toBe(proxy);
});

test('calls an exempt address directly', async () => {
  expect(await headersAt(root, 'HTTP_PROXY')).not.toHaveProperty('proxy-authorization');
});

test('verifies the server behind a proxy, and gives each of the two only its own login', async () => {
  const call = () => headersAt('https://hooks.test', 'HTTPS_PROXY');
  await expect(call()).rejects.toMatchObject({ code: 'VIA_PROXY_UNABLE_TO_VERIFY_LEAF_SIGNATURE' });
  const trusted = getCACertificates();
  setDefaultCACertificates([authority.certificate]);
  const headers = await call().finally(() => setDefaultCACertificates(trusted));
  expect(headers).toMatchObject({ authorization: 'Bearer t' });
  expect(headers).not.toHaveProperty('proxy-authorization');
  expect(asked.at(-2)).toBe('CONNECT hooks.test:443 host,proxy-authorization');
});

test('names the proxy as the cause if it refuses the tunnel', async () => {
  await expect(headersAt('https://other.test', 'HTTPS_PROXY')).rejects.toMatchObject({
    code: 'VIA_PROXY_NO_TUNNEL',
  });
});

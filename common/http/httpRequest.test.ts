import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import {
  type AddressInfo,
  createServer as createTcpServer,
  type Server,
  type Socket,
} from 'node:net';
import { json, text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { inspect } from 'node:util';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { createAuthority, issue } from '../../local-cluster/pki/certificate.ts';
import { type HttpRequestOptions, httpRequest } from './httpRequest.ts';

const RAW: Readonly<Record<string, string>> = {
  '/short': 'HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\nabc',
  '/short-chunks': 'HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n3\r\nabc\r\n',
  '/short-last':
    'HTTP/1.1 200 OK\r\nconnection: close\r\ntransfer-encoding: chunked\r\n\r\n1\r\na\r\n',
  '/until-close': 'HTTP/1.0 200 OK\r\n\r\nabc',
  '/nothing': '',
};

const answer: RequestListener = ({ url = '', headers, socket }, response) => {
  const to = new URL(url, 'http://any').searchParams.get('to');
  if (url in RAW) socket.end(RAW[url] ?? '');
  else if (to !== null) response.writeHead(302, { location: to }).write('never ends');
  else if (url === '/stalls') response.write('abc');
  else if (url !== '/silent') response.end(JSON.stringify({ url, ...headers }));
};

const authority = await createAuthority('tests');
const hosts = ['files.test', '127.0.0.1'];
const { key, certificate: cert } = await issue(authority, { commonName: 'files', hosts });
const secure = createSecureServer({ key, cert }, answer);
// The plain server is also the proxy. It answers for every host itself.
const plain = createServer(answer).on('connect', ({ url }, socket) => {
  socket.on('error', () => undefined).on('end', () => socket.destroy());
  if (url === 'silent.test:443') return void socket.resume();
  socket.write('HTTP/1.1 200 OK\r\n\r\n');
  secure.emit('connection', socket);
});
const socks = createTcpServer((socket) => {
  socket.once('data', () => {
    socket.write(Uint8Array.of(5, 0));
    socket.once('data', () => {
      socket.write(Uint8Array.of(5, 0, 0, 1, 0, 0, 0, 0, 0, 0));
      plain.emit('connection', socket);
    });
  });
});
const hostOf = (server: Server): string => `127.0.0.1:${(server.address() as AddressInfo).port}`;
const listen = (server: Server) => once(server.listen(0, '127.0.0.1'), 'listening');

beforeAll(() => Promise.all([plain, secure, socks].map(listen)));
afterAll(() => {
  for (const server of [plain, secure]) server.close().closeAllConnections();
  socks.close();
});

type Options = Partial<HttpRequestOptions>;
const get = (url: string, options: Options = {}) =>
  httpRequest(new URL(url, `http://${hostOf(plain)}`), {
    signal: AbortSignal.timeout(10_000),
    ...options,
  });
const read = async (url: string, options?: Options) => await text((await get(url, options)).body);
const seen = async (url: string, options?: Options) => await json((await get(url, options)).body);

async function trusting<T>(call: () => Promise<T>): Promise<T> {
  const trusted = getCACertificates();
  setDefaultCACertificates([authority.certificate]);
  return await call().finally(() => setDefaultCACertificates(trusted));
}

test('sends the login of the URL', async () => {
  expect(await seen(`http://ana:p%40@${hostOf(plain)}/a?b#c`)).toMatchObject({
    url: '/a?b',
    authorization: `Basic ${btoa('ana:p@')}`,
  });
});

test('follows redirects only on request, and up to the bound', async () => {
  const reply = await get('/?to=/a');
  reply.body.destroy();
  expect(reply).toMatchObject({ status: 302, headers: { location: '/a' } });
  expect(await seen('/?to=/?to=/a', { maxRedirects: 2 })).toMatchObject({ url: '/a' });
  await expect(get('/?to=/?to=/a', { maxRedirects: 1 })).rejects.toThrow('more than 1 redir');
  await expect(get('/?to=http://', { maxRedirects: 1 })).rejects.toThrow('an invalid URL');
});

test('sends a login on to the same origin only', async () => {
  const redirect = (to: string) =>
    seen(`http://ana:pw@${hostOf(plain)}/?to=${to}`, { maxRedirects: 1 });
  expect(await redirect('/a')).toHaveProperty('authorization');
  const away = await trusting(() => redirect(`https://${hostOf(secure)}/a`));
  expect(away).not.toHaveProperty('authorization');
});

test('asks an HTTP proxy to forward a plain request, unless the host is exempt', async () => {
  const env = { http_proxy: `http://ana:pw@${hostOf(plain)}` };
  expect(await seen('http://files.test/a', { env })).toMatchObject({
    url: 'http://files.test/a',
    host: 'files.test',
    'proxy-authorization': `Basic ${btoa('ana:pw')}`,
  });
  expect(await seen('/a', { env })).not.toHaveProperty('proxy-authorization');
});

test('reaches a plain server through a SOCKS proxy', async () => {
  const env = { HTTP_PROXY: `socks5://${hostOf(socks)}` };
  expect(await seen('http://files.test/a', { env })).toMatchObject({ url: '/a' });
});

test('verifies the certificate, with and without a proxy', async () => {
  const env = { HTTPS_PROXY: `ana:pw@${hostOf(plain)}` };
  await expect(get(`https://${hostOf(secure)}`)).rejects.toThrow('unable to verify');
  await expect(get('https://files.test', { env })).rejects.toThrow('unable to verify');
  const headers = await trusting(() => seen('https://files.test/a', { env }));
  expect(headers).toMatchObject({ url: '/a', host: 'files.test' });
  expect(headers).not.toHaveProperty('proxy-authorization');
});

test('reads a body that ends with the connection', async () => {
  expect(await read('/until-close')).toBe('abc');
});

test.each(['/short', '/short-chunks', '/short-last', '/nothing'])(
  'fails on the reply %s',
  async (path) => {
    await expect(read(path)).rejects.toThrow(/is cut off|other side closed/);
  },
);

test('a body that was cut off before anybody read it still fails', async () => {
  const { body } = await get('/short');
  await sleep(50);
  await expect(text(body)).rejects.toThrow('is cut off');
});

test.each(['/silent', '/stalls'])('gives up on %s after the silence', async (path) => {
  await expect(read(path, { silenceMs: 50 })).rejects.toThrow(/no data from .* for 50 ms/);
});

test.each(['/silent', '/stalls', 'https://silent.test'])('the signal aborts %s', async (url) => {
  const options = { signal: AbortSignal.timeout(50), env: { https_proxy: hostOf(plain) } };
  await expect(read(url, options)).rejects.toMatchObject({ name: 'TimeoutError' });
});

test.each(['http', 'socks5'])('an abort hangs up on a stalled %s proxy', async (scheme) => {
  const stalled = createTcpServer();
  await listen(stalled);
  const stop = new AbortController();
  const env = { https_proxy: `${scheme}://${hostOf(stalled)}` };
  const outcome = get('https://files.test', { env, signal: stop.signal }).catch(String);
  const [socket] = (await once(stalled, 'connection')) as [Socket];
  await once(socket, 'data');
  stop.abort(new Error('stopped'));
  expect(await outcome).toContain('stopped');
  await once(stalled.close(), 'close');
});

test('gives up on a stalled proxy', async () => {
  const options = { signal: new AbortController().signal, env: { https_proxy: hostOf(plain) } };
  const soon = AbortSignal.timeout(50);
  const timeout = jest.spyOn(AbortSignal, 'timeout').mockReturnValue(soon);
  const outcome = get('https://silent.test', options).finally(() => timeout.mockRestore());
  await expect(outcome).rejects.toThrow(/through the proxy .*: no reply within 10000 ms/);
});

test('an error holds no password of the proxy', async () => {
  const refusing = createTcpServer((socket) => socket.resume().end(Uint8Array.of(5, 255)));
  await listen(refusing);
  const env = { https_proxy: `socks5://ana:hunter2@${hostOf(refusing)}` };
  const error = await get('https://files.test', { env }).catch((thrown: unknown) => thrown);
  refusing.close();
  expect(String(error)).toContain('files.test through the proxy 127.0.0.1');
  expect(inspect(error, { depth: null })).not.toContain('hunter2');
});

test('an abort does not pass for the end of an unread body', async () => {
  const stop = new AbortController();
  const { body } = await get('/a', { signal: stop.signal });
  stop.abort(new Error('stopped'));
  await expect(text(body)).rejects.toThrow('stopped');
});

test('names the proxy that it cannot reach', async () => {
  const closed = createTcpServer();
  await listen(closed);
  const proxy = hostOf(closed);
  await once(closed.close(), 'close');
  await expect(get('http://files.test', { env: { http_proxy: proxy } })).rejects.toThrow(
    new RegExp(`files.test through the proxy ${proxy}: .*ECONNREFUSED`),
  );
});

import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { createHttpWebhook } from './httpWebhook.ts';

const asked: string[] = [];
let root = '';

async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
  asked.push(`${request.method} ${request.url} ${await text(request)}`);
  if (request.url === '/moved') response.writeHead(302, { location: `${root}/other` }).end();
  else if (request.url === '/long') response.end('x'.repeat(1_000_000));
  else if (request.url !== '/silent') response.end('{"allowed":true}');
}

const server = createServer((request, response) => void answer(request, response));

beforeAll(async () => {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  root = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});

afterAll(() => {
  server.closeAllConnections();
  server.close();
});

const post = (path: string, signal = AbortSignal.timeout(10_000)) =>
  createHttpWebhook().post(`${root}${path}`, { job: 'shop' }, signal);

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

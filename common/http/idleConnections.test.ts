import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { afterEach, expect, test } from '@jest/globals';
import { until } from '../../test/support/apiHarness.ts';
import { IDLE_OPTIONS, keepIdle } from './idleConnections.ts';

const GET = 'GET / HTTP/1.1\r\nHost: x\r\n\r\n';
/** Short values for Node's own timeouts and their check interval. */
const SHORT_TIMEOUTS = { headersTimeout: 50, requestTimeout: 100, connectionsCheckingInterval: 10 };

const sockets: Socket[] = [];
let server: Server;
let closeIdle: () => void;
afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy();
  server.close();
});

async function start(maxConnections = 100, timeouts: object = SHORT_TIMEOUTS): Promise<void> {
  server = createServer({ ...IDLE_OPTIONS, ...timeouts }, (request, response) => {
    let length = 0;
    request.on('data', (chunk: Buffer) => {
      length += chunk.length;
    });
    request.on('end', () => response.end(`read ${length}`));
  });
  closeIdle = keepIdle(server, maxConnections);
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
}

interface Client {
  readonly socket: Socket;
  text: string;
  isClosed: boolean;
}

async function open(): Promise<Client> {
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const client: Client = { socket, text: '', isClosed: false };
  sockets.push(socket);
  socket.on('data', (chunk: Buffer) => {
    client.text += chunk.toString('latin1');
  });
  socket.on('error', () => undefined);
  socket.on('close', () => {
    client.isClosed = true;
  });
  await once(socket, 'connect');
  return client;
}

const pause = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, 300));

test('keeps an idle connection open before its first request and between requests', async () => {
  await start();
  const client = await open();
  for (const count of [1, 2]) {
    await pause();
    expect(client.isClosed).toBe(false);
    client.socket.write(GET);
    await until('the reply', () => client.text.split('read 0').length === count + 1);
  }
  expect(client.text).not.toMatch(/keep-alive: timeout/i);
});

test('reads a request that arrives in many chunks', async () => {
  await start(100, {});
  const client = await open();
  const body = 'x'.repeat(500_000);
  client.socket.write(
    `POST / HTTP/1.1\r\nHost: x\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
  );
  await until('the reply', () => client.text.includes('read 500000'));
});

test('returns 408 for a request that is started but not finished', async () => {
  await start();
  const client = await open();
  client.socket.write('GET / HTTP/1.1\r\nHo');
  await until('the end', () => client.isClosed);
  expect(client.text).toMatch(/^HTTP\/1\.1 408/);
});

test('closes the connection that has been idle longest when there are too many connections', async () => {
  await start(2);
  const [first, second] = [await open(), await open()];
  first.socket.write(GET);
  await until('the reply', () => first.text.includes('read 0'));
  const third = await open();
  await until('the end', () => second.isClosed);
  expect([first.isClosed, third.isClosed]).toEqual([false, false]);
  closeIdle();
  await until('the end of all', () => first.isClosed && third.isClosed);
});

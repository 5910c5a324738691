import { randomBytes } from 'node:crypto';
import { createServer, type Server, type ServerResponse } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { until } from '../../../../../test/support/apiHarness.ts';
import { AN_AGENT, viewerOf } from '../../../../../test/support/clusterOf.ts';
import { FakeClock } from '../../../../../test/support/fakeClock.ts';
import { silentLog } from '../../../../../test/support/frameworkHarness.ts';
import type { ClusterView } from '../../../mesosAdmin/state/types.ts';
import { readSocketQueues } from '../../streams/socketQueues.ts';
import { Subscribers } from './subscribers.ts';

// These tests use real sockets and a 3 MB snapshot that barely compresses.

/** Only Linux reports how much data a reader has consumed. */
const onLinux = process.platform === 'linux' ? test : test.skip;

let server: Server;
let sockets: Socket[];
/** The server side of each connection. */
let connections: Socket[];
let socket: Socket;
let view: ClusterView;
let changed: () => void;
let clock: FakeClock;
let reasons: string[];
let closed: { value: boolean };
let subscribers: Subscribers;

const filler = (): string => randomBytes(2_250).toString('base64');
const MAX_BYTES = 8 * 2 ** 20;
const VIEW: ClusterView = {
  agents: Array.from({ length: 1_000 }, (_none, index) => ({
    ...AN_AGENT,
    id: `node-${index}`,
    attributes: { filler: filler() },
  })),
  frameworks: [],
  tasks: [],
  roles: [],
  windows: [],
  inverseAnswers: [],
};

beforeEach(async () => {
  clock = new FakeClock();
  reasons = [];
  sockets = [];
  connections = [];
  view = VIEW;
  closed = { value: false };
  subscribers = new Subscribers({
    clock,
    log: {
      ...silentLog,
      warn: (_message: string, fields?: object) => reasons.push(JSON.stringify(fields)),
    },
    access: { may: () => Promise.resolve({ kind: 'allowed' }) },
    cluster: viewerOf(() => view),
    onChange: (listener) => {
      changed = listener;
      return () => undefined;
    },
    bufferBytes: 1024 * 1024,
    maxWaitingBytes: MAX_BYTES,
  });
  server = createServer((_request, answer) => answers.shift()?.(answer));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  socket = await subscribe();
});

const answers: ((response: ServerResponse) => void)[] = [];

/**
 * Waits for a condition while advancing the server's clock. The clock advances slowly enough for
 * the kernel to report the readers' progress.
 */
const passing = (what: string, condition: () => boolean): Promise<void> =>
  until(
    what,
    async () => {
      await clock.advance(100);
      await readSocketQueues();
      return condition();
    },
    20_000,
  );

/** Opens a subscriber connection that never reads. */
async function subscribe(): Promise<Socket> {
  const opened = Promise.withResolvers<ServerResponse>();
  answers.push(opened.resolve);
  const made = connect((server.address() as AddressInfo).port, '127.0.0.1');
  sockets.push(made);
  made.on('error', () => undefined);
  made.write('POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n\r\n');
  const response = await opened.promise;
  response.once('close', () => {
    closed.value = true;
  });
  made.pause();
  connections.push(response.socket as Socket);
  await subscribers.add(response, { name: 'alice', groups: [] }, 'application/json');
  return made;
}

afterEach(async () => {
  for (const client of sockets) client.destroy();
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
});

test('disconnects a reader that leaves its snapshot unread for a minute, even if there are no new events', async () => {
  await clock.advance(60_000);
  expect(reasons).toEqual([]);
  await clock.advance(15_000);
  await until('the stream to be cut', () => closed.value);
  expect(reasons.join()).toMatch(/received nothing for 75 s, while \d{7,} bytes are queued/);
  expect(subscribers.size).toBe(0);
});

test('does not disconnect a reader that has read its snapshot', async () => {
  let bytes = 0;
  socket.on('data', (data: Buffer) => {
    bytes += data.length;
  });
  socket.resume();
  await passing('the snapshot to be read', () => subscribers.waitingBytes === 0);
  expect(bytes).toBeGreaterThan(3_000_000);
  for (let count = 0; count < 20; count += 1) {
    await clock.advance(15_000);
    await readSocketQueues();
  }
  expect(reasons).toEqual([]);
  expect(closed.value).toBe(false);
});

onLinux('a reader that reads a little now and then is not, however long it takes', async () => {
  let bytes = 0;
  let wanted = 0;
  socket.on('data', (data: Buffer) => {
    bytes += data.length;
    if (bytes >= wanted) socket.pause();
  });
  for (let minutes = 0; minutes < 7; minutes += 1) {
    wanted += 400_000;
    socket.resume();
    await passing('something to be read', () => bytes >= wanted);
    await clock.advance(30_000);
  }
  expect(reasons).toEqual([]);
  expect(bytes).toBeLessThan(3_000_000);
});

onLinux('the system keeps little for a reader that reads nothing', async () => {
  for (let count = 0; count < 40; count += 1) {
    await clock.advance(1_000);
    await readSocketQueues();
  }
  expect(connections[0]?.bytesWritten).toBeGreaterThan(64_000);
  expect(connections[0]?.bytesWritten).toBeLessThan(1_000_000);
});

test('readers with the same visibility share one queued snapshot', async () => {
  const before = subscribers.waitingBytes;
  expect(before).toBeGreaterThan(2_000_000);
  for (let count = 0; count < 30; count += 1) await subscribe();
  expect(subscribers.size).toBe(31);
  expect(subscribers.waitingBytes).toBeLessThan(before + 31 * 200_000);
});

onLinux(
  'shrinks the write window when many readers are active, so that none is disconnected for the total limit',
  async () => {
    const readers = [socket];
    for (let count = 0; count < 24; count += 1) readers.push(await subscribe());
    for (const client of readers) client.resume();
    let most = 0;
    await passing('all snapshots to be read', () => {
      most = Math.max(most, subscribers.waitingBytes);
      return subscribers.waitingBytes === 0;
    });
    expect(most).toBeLessThanOrEqual(MAX_BYTES);
    expect(reasons).toEqual([]);
  },
);

test('limits the total bytes queued for all readers', async () => {
  for (let count = 0; count < 4; count += 1) {
    view = { ...VIEW, agents: VIEW.agents.slice(count + 1) };
    changed();
    await clock.advance(1_000);
    await subscribe();
  }
  expect(subscribers.waitingBytes).toBeLessThanOrEqual(MAX_BYTES);
  expect(reasons.join()).toMatch(/\d+ bytes are queued for all readers together/);
  expect(subscribers.size).toBeGreaterThan(2);
});

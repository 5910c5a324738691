import { once } from 'node:events';
import { createServer, get, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, test } from '@jest/globals';
import { until } from '../../../../test/support/apiHarness.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { silentLog } from '../../../../test/support/frameworkHarness.ts';
import { readSocketQueues } from './socketQueues.ts';
import { PIECE_BYTES, type StoredRecord, storedAsIs } from './storedRecord.ts';
import { type StreamReader, StreamReaders } from './streamReaders.ts';

const MIB = 2 ** 20;
const PIECE = Buffer.alloc(PIECE_BYTES);
const LARGE = {
  length: 4 * MIB,
  keptBytes: PIECE_BYTES,
  pieces: Array.from({ length: (4 * MIB) / PIECE_BYTES }, () => () => PIECE),
};
const READERS = 7;

const server = createServer();
afterEach(async () => {
  server.closeAllConnections();
  await once(server.close(), 'close');
});

/** Serves a stream whose shared limit is as large as one snapshot. */
async function serve() {
  const clock = new FakeClock();
  const streams = new StreamReaders({
    clock,
    log: silentLog,
    stream: 'test',
    bufferBytes: MIB,
    maxWaitingBytes: LARGE.length,
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const target = { host: '127.0.0.1', port: (server.address() as AddressInfo).port, agent: false };
  const readers: StreamReader[] = [];
  const push = (record: StoredRecord): void => {
    for (const reader of readers) streams.push(reader, record);
  };
  return {
    streams,
    push,
    addFastReader: async (): Promise<void> => {
      get(target, (reply) => reply.resume()).on('error', () => undefined);
      const [, response] = (await once(server, 'request')) as [unknown, ServerResponse];
      const opening = { principal: { name: 'alice', groups: [] }, mediaType: 'text/plain' };
      readers.push(
        streams.open(response, { ...opening, first: [LARGE], onClose: () => undefined }),
      );
    },
    /** Sends small events meanwhile, because the limits are checked at each event. */
    untilSent: () =>
      until(
        'everything to be sent',
        async () => {
          await clock.advance(100);
          await readSocketQueues();
          push(storedAsIs(Buffer.from('.')));
          return readers.every(({ outlet }) => outlet.unread === 0);
        },
        60_000,
      ),
  };
}

test('fast readers that fetch a large snapshot together are not cut', async () => {
  const { streams, addFastReader, untilSent } = await serve();
  for (let at = 0; at < READERS; at += 1) await addFastReader();
  await untilSent();
  expect(streams.size).toBe(READERS);
});

test('fast readers that came one by one are not cut by a large event', async () => {
  const { streams, addFastReader, untilSent, push } = await serve();
  for (let at = 0; at < READERS; at += 1) {
    await addFastReader();
    await untilSent();
  }
  push(LARGE);
  await untilSent();
  expect(streams.size).toBe(READERS);
});

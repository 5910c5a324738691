import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { RecordReader } from '../../../../common/http/recordReader.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { FeedRecord } from '../../../../common/schema/http/feed.ts';
import { AGENTS } from '../../../../common/schema/mezzoKinds.ts';
import { createSystemClock } from '../../../../common/system/systemClock.ts';
import { ControllersByHand } from '../../../../test/support/controllers.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { silentLog } from '../../../../test/support/frameworkHarness.ts';
import { OperatorWorld } from '../../../../test/support/operatorWorld.ts';
import type { Feed } from '../../views/feed/feed.ts';
import type { FeedTables } from '../../views/feed/feedTables.ts';
import { FeedReaders } from './feedReaders.ts';

/** More rows than the history of the feed keeps. */
const MANY = Array.from({ length: 12_000 }, (_, index) => `offer-${index}`);

const server = createServer();
let clock: FakeClock;
let feed: Feed;
let tables: FeedTables;

beforeEach(async () => {
  clock = new FakeClock();
  ({ feed } = new ControllersByHand(new OperatorWorld(clock), clock).set);
  ({ tables } = feed.follow(() => undefined).run);
  await once(server.listen(0, '127.0.0.1'), 'listening');
});
afterEach(async () => {
  server.closeAllConnections();
  await once(server.close(), 'close');
});

async function publish(offers: readonly string[]): Promise<void> {
  const rest = { framework: 'f', role: 'r', agent: 'a', resources: {}, revocable: {}, since: 0 };
  for (const offer of offers)
    tables.set('offers', offer, { row: { ...rest, offer }, access: { ref: AGENTS } });
  await clock.advance(1_000);
}

/** Starts a request, without waiting for its snapshot. */
async function connect(readersClock: Clock) {
  const readers = new FeedReaders({
    feed,
    clock: readersClock,
    log: silentLog,
    access: { may: () => Promise.resolve({ kind: 'allowed' }) },
    bufferBytes: 2 ** 20,
  });
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const reply = fetch(url).catch(() => undefined);
  const [, response] = (await once(server, 'request')) as [unknown, ServerResponse];
  return { readers, reply, added: readers.add(response, { name: 'console', groups: [] }) };
}

/** Returns the keys of the offers that a reader has at its first position. */
async function keysIn(reply: Response | undefined): Promise<readonly unknown[]> {
  const [records, keys] = [new RecordReader(), new Set<unknown>()];
  for await (const bytes of reply?.body ?? [])
    for (const text of records.push(bytes)) {
      const record = JSON.parse(Buffer.from(text).toString('utf8')) as FeedRecord;
      if ('position' in record) return [...keys];
      if ('columns' in record || record.table !== 'offers') continue;
      for (const [key] of record.rows) keys.add(key);
      for (const key of record.gone) keys.delete(key);
    }
  throw new Error('the feed ended before its first position');
}

/** A clock on which every step uses up its slice, and whose timers wait until `resume`. */
function stalledClock() {
  const real = createSystemClock();
  let held: (() => void)[] | undefined = [];
  let aheadMs = 0;
  return {
    nowMs: () => real.nowMs(),
    monotonicMs(): number {
      if (held !== undefined) aheadMs += 10;
      return real.monotonicMs() + aheadMs;
    },
    setTimer: (delayMs: number, fire: () => void) =>
      real.setTimer(delayMs, () => (held === undefined ? fire() : held.push(fire))),
    resume(): void {
      const due = held ?? [];
      held = undefined;
      for (const fire of due) fire();
    },
  };
}

test('a snapshot waits for no turn of the event loop while its slice has time left', async () => {
  await publish(MANY);
  const { readers } = await connect(clock);
  await clock.settle();
  expect(readers.size).toBe(1);
});

test('a reader gets every change during its snapshot, even more than the history keeps', async () => {
  const former = MANY.map((offer) => `former-${offer}`);
  await publish(former);
  const stalled = stalledClock();
  const { readers, reply, added } = await connect(stalled);
  await clock.settle();
  for (const offer of former) tables.delete('offers', offer);
  await publish(MANY);
  expect(readers.size).toBe(0);
  stalled.resume();
  await added;
  expect(await keysIn(await reply)).toEqual(MANY);
});

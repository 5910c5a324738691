import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { OperatorClient } from '../../../common/http/operatorClient.ts';
import { FEED_COLUMNS, type FeedRecord } from '../../../common/schema/http/feed.ts';
import { createSystemClock } from '../../../common/system/systemClock.ts';
import { until } from '../../../test/support/apiHarness.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { silentLog } from '../../../test/support/frameworkHarness.ts';
import { FeedFollower } from './feedFollower.ts';

/** A fake operator replica whose responses are set by the test. */
class Replica {
  readonly asked: string[] = [];
  answer: (response: ServerResponse) => void = () => undefined;
  readonly #server: Server = createServer((request, response) => {
    this.asked.push(request.url ?? '');
    this.answer(response);
  });

  async start(): Promise<void> {
    await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve));
  }

  get address(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  breakOff(): void {
    this.#server.closeAllConnections();
  }

  stop(): void {
    this.#server.close();
    this.breakOff();
  }
}

let leader: Replica;
let standby: Replica;
let door: OperatorClient;
let feed: FeedFollower;

beforeEach(async () => {
  leader = new Replica();
  standby = new Replica();
  await Promise.all([leader.start(), standby.start()]);
  standby.answer = (response) =>
    response.writeHead(307, { location: `//${leader.address}/console/feed` }).end();
  door = new OperatorClient({ url: `http://${standby.address}` });
  feed = new FeedFollower({ operator: door, clock: createSystemClock(), log: silentLog });
});
afterEach(() => {
  feed.stop();
  door.close();
  leader.stop();
  standby.stop();
});

const send = (response: ServerResponse, ...records: readonly FeedRecord[]): void => {
  for (const record of records) {
    const text = JSON.stringify(record);
    response.write(`${Buffer.byteLength(text)}\n${text}`);
  }
};
const role = (name: string) => ({ table: 'roles' as const, rows: [[name]], gone: [] });

test('finds the leader, and resumes from its position after a disconnect', async () => {
  leader.answer = (response) =>
    send(response, { columns: FEED_COLUMNS }, role('eng'), { position: 'a-1-x' });
  expect(feed.isEmpty).toBe(true);
  feed.start();
  await until('the role', () => feed.tables.roles.has('eng'));
  expect(feed.isEmpty).toBe(false);
  expect(feed.state.operator).toBe('live');

  standby.answer = (response) =>
    response.writeHead(307, { location: `//${leader.address}/again` }).end();
  leader.answer = (response) => send(response, role('ops'), { position: 'a-2-x' });
  leader.breakOff();
  await until('the other role', () => feed.tables.roles.has('ops'));
  expect(standby.asked).toEqual(['/console/feed', '/console/feed?since=a-1-x']);
  expect([...feed.tables.roles.keys()]).toEqual(['eng', 'ops']);
});

test('keeps its rows while there is no leader, and reports that state', async () => {
  leader.answer = (response) =>
    send(response, { columns: FEED_COLUMNS }, role('eng'), { position: 'a-1-x' });
  const states: string[] = [];
  feed.listen({ onState: ({ operator, cause = '' }) => states.push(`${operator} ${cause}`) });
  feed.start();
  await until('the role', () => feed.tables.roles.has('eng'));
  const error = { status: 503, message: 'There is no leader now' };
  standby.answer = (response) => response.writeHead(503).end(JSON.stringify({ error }));
  leader.breakOff();
  await until('the reason', () =>
    states.includes('away the operator answered 503: There is no leader now'),
  );
  expect(states[0]).toBe('live ');
  expect(feed.tables.roles.has('eng')).toBe(true);
});

test('finds a new leader within two seconds, even after a long time without a leader', async () => {
  const clock = new FakeClock();
  let asked = 0;
  const open = (): Promise<never> => {
    asked += 1;
    return Promise.reject(new Error('nobody leads'));
  };
  const waiting = new FeedFollower({ operator: { open }, clock, log: silentLog });
  waiting.start();
  await clock.advance(60_000);
  const before = asked;
  await clock.advance(2_000);
  waiting.stop();
  expect(asked).toBeGreaterThan(before);
});

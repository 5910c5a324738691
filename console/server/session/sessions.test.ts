import { beforeEach, expect, test } from '@jest/globals';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import type { Cluster } from '../kube/cluster.ts';
import { Sessions } from './sessions.ts';

const HOUR = 3_600_000;

let clock: FakeClock;
let sessions: Sessions;
/** Tokens that the API server was asked about. */
let asked: string[];

const cluster: Cluster = {
  name: 'try',
  address: 'https://api',
  send: (identity, _call, reader) => {
    const token = identity.kind === 'token' ? identity.token : 'own';
    asked.push(token);
    reader.onHead(token === 'bad' ? 401 : 201, {});
    const userInfo = { username: token === 'nobody' ? 'system:anonymous' : token };
    reader.onData(Buffer.from(JSON.stringify({ status: { userInfo } })));
    return Promise.resolve();
  },
};

beforeEach(() => {
  clock = new FakeClock();
  asked = [];
  let count = 0;
  sessions = new Sessions({ cluster, clock, ids: { uuid: () => `id-${(count += 1)}` } });
});

test('a session stays alive while in use and ends after eight idle hours', async () => {
  const { id, person, signal } = await sessions.begin({ kind: 'token', token: 'ana' });
  expect(person).toEqual({ user: 'ana', groups: [] });
  await clock.advance(7 * HOUR);
  expect(sessions.find(id)?.person.user).toBe('ana');
  await clock.advance(7 * HOUR);
  expect(sessions.find(id)?.person.user).toBe('ana');
  await clock.advance(8 * HOUR + 60_000);
  expect(signal.aborted).toBe(true);
  expect(sessions.size).toBe(0);
});

test.each(['bad', 'nobody', 'two words', 'line\nfeed', ''])(
  'rejects a login with the token %j',
  async (token) => {
    await expect(sessions.begin({ kind: 'token', token })).rejects.toThrow(/token/);
    expect(sessions.size).toBe(0);
  },
);

test('repeated requests with the same bearer token share one session', async () => {
  const both = await Promise.all([sessions.ofToken('ana'), sessions.ofToken('ana')]);
  expect(both[0]).toBe(both[1]);
  expect(await sessions.ofToken('ana')).toBe(both[0]);
  expect(asked).toEqual(['ana']);
  expect(sessions.find('ana')).toBeUndefined();
});

test('sessions of old proxy tokens expire instead of accumulating', async () => {
  for (let count = 0; count < 24; count += 1) {
    await sessions.ofToken(`ana-${count}`);
    await clock.advance(5 * 60_000);
  }
  expect(sessions.size).toBeLessThan(8);
});

test('caches the rejection of a token for a minute', async () => {
  expect(sessions.isNew('bad')).toBe(true);
  await expect(sessions.ofToken('bad')).rejects.toThrow(/does not accept this token/);
  expect(sessions.isNew('bad')).toBe(false);
  await expect(sessions.ofToken('bad')).rejects.toThrow(/does not accept this token/);
  expect(asked).toEqual(['bad']);
  await clock.advance(60_000);
  expect(sessions.isNew('bad')).toBe(true);
});

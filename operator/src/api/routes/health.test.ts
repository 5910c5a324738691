import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { HEALTH_PATH } from '../../../../common/schema/http/operatorHealth.ts';
import { ApiHarness } from '../../../../test/support/apiHarness.ts';

let api: ApiHarness;
beforeAll(async () => {
  api = await ApiHarness.start({ version: '1.2.3' });
});
afterAll(() => api.stop());

const ask = (token: string) => api.get(HEALTH_PATH, { authorization: `Bearer ${token}` });

test('the leader reports its version, when it was elected and how stale its caches are', async () => {
  const response = await ask('alice');
  expect([response.status, await response.json()]).toEqual([
    200,
    {
      version: '1.2.3',
      leader: '10.0.0.9:5050',
      leaderSince: 2_000,
      leaderChanges: 0,
      watches: {},
      drifts: { count: 0 },
      unreadable: {},
      quarantineSeconds: 0,
    },
  ]);
});

test('rejects invalid credentials and unsupported HTTP methods, and a standby redirects to the leader', async () => {
  expect((await ask('bad')).status).toBe(401);
  expect((await api.post({}, {}, HEALTH_PATH)).status).toBe(405);
  api.leadership = { kind: 'other', address: '10.0.0.7:5050' };
  const redirected = await ask('alice');
  api.leadership = undefined;
  expect(redirected.status).toBe(307);
  expect(redirected.headers.get('location')).toBe(`//10.0.0.7:5050${HEALTH_PATH}`);
});

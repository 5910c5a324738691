import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ApiHarness } from '../../../../test/support/apiHarness.ts';

const PATH = '/api/usage';

let api: ApiHarness;
beforeAll(async () => {
  api = await ApiHarness.start();
});
afterAll(() => api.stop());

const ask = async (query: string, token = 'alice') => {
  const response = await api.get(`${PATH}${query}`, { authorization: `Bearer ${token}` });
  return [response.status, await response.json()];
};

test('returns the usage that the node agent measured for a Pod, and no usage for an unmeasured Pod', async () => {
  expect(await ask('?pod=u-1')).toEqual([
    200,
    { used: { cpus: '410m', mem: '1Mi' }, namespace: 'apps' },
  ]);
  expect(await ask('?pod=u-2')).toEqual([200, {}]);
});

test('returns the usage of several tasks in one request and omits unmeasured tasks', async () => {
  expect(await ask('?task=apps/shop-0-0&task=apps/shop-1-0')).toEqual([
    200,
    { tasks: { 'apps/shop-1-0': { cpus: '410m', mem: '1Mi' } } },
  ]);
  expect((await ask(`?${'task=a/b&'.repeat(201)}`))[0]).toBe(400);
});

test('rejects invalid credentials, unsupported HTTP methods and a request that names no Pod', async () => {
  expect((await ask('?pod=u-1', 'bad'))[0]).toBe(401);
  expect((await ask(''))[0]).toBe(400);
  expect((await api.post({}, {}, PATH)).status).toBe(405);
});

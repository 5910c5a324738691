import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { ApiHarness } from '../../../../test/support/apiHarness.ts';

const PATH = '/api/why-no-offers';

describe(`GET ${PATH}`, () => {
  let api: ApiHarness;

  beforeEach(async () => {
    api = await ApiHarness.start();
  });
  afterEach(() => api.stop());

  const ask = (query: string, token = 'alice') =>
    api.get(`${PATH}${query}`, { authorization: `Bearer ${token}` });

  test('explains for each role why a connected framework gets no offers', async () => {
    const response = await ask('?framework=waiting');
    expect(response.status).toBe(200);
    expect(await response.json()).toMatchObject({
      connected: true,
      roles: [{ role: 'eng', why: 'nothing is free on 1 node' }],
    });
    expect(await (await ask('?framework=gone')).json()).toEqual({ connected: false, roles: [] });
  });

  test('rejects invalid credentials, unsupported HTTP methods and a request that does not name exactly one framework', async () => {
    expect((await ask('?framework=waiting', 'bad')).status).toBe(401);
    expect((await api.post({}, {}, PATH)).status).toBe(405);
    for (const query of ['', '?framework=', '?framework=a&framework=b'])
      expect((await ask(query)).status).toBe(400);
  });

  test('rate-limits requests to protect the leader', async () => {
    const codes = await Promise.all(
      Array.from({ length: 15 }, async () => (await ask('?framework=waiting')).status),
    );
    expect(codes).toContain(200);
    expect(codes).toContain(429);
  });

  test('redirects to the leader, which returns 503 until it has finished recovery', async () => {
    api.leadership = { kind: 'self', hub: undefined };
    expect((await ask('?framework=waiting')).status).toBe(503);
    api.leadership = { kind: 'other', address: '10.0.0.2:8080' };
    const response = await ask('?framework=waiting');
    expect(response.status).toBe(307);
    expect(response.headers.get('location')).toBe(`//10.0.0.2:8080${PATH}?framework=waiting`);
  });
});

import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { ApiHarness } from '../../../../test/support/apiHarness.ts';
import type { WhatIf } from '../../whatIf/types.ts';

const ANSWER: WhatIf = {
  running: 0,
  wanted: 1,
  asked: 1,
  starts: [{ agent: 'node-1', instances: 1 }],
};

const job = (more: object = {}) => ({
  apiVersion: 'mezzo.dev/v1alpha1',
  kind: 'ServiceJob',
  metadata: { name: 'web', namespace: 'shop', uid: 'u', labels: { app: 'web' } },
  spec: { role: 'shop', template: { image: 'web:1', resources: { cpus: '1' } } },
  status: { observedGeneration: -1 },
  ...more,
});

describe('POST /api/what-if', () => {
  let api: ApiHarness;
  let asked: object[];

  beforeEach(async () => {
    asked = [];
    api = await ApiHarness.start({
      whatIf: (imagined) => {
        asked.push(imagined);
        return Promise.resolve(ANSWER);
      },
    });
  });
  afterEach(() => api.stop());

  const post = (body: unknown, headers = {}) => api.post(body, headers, '/api/what-if');

  test('answers an authenticated caller', async () => {
    const response = await post(job());
    expect(response.status).toBe(200);
    expect(await response.json()).toEqual(ANSWER);
    expect(asked).toEqual([
      {
        kind: 'ServiceJob',
        mayReadClaims: true,
        hidesOtherNamespaces: false,
        job: {
          apiVersion: 'mezzo.dev/v1alpha1',
          kind: 'ServiceJob',
          metadata: { name: 'web', namespace: 'shop', uid: 'u' },
          spec: job().spec,
        },
      },
    ]);
  });

  test('reveals less if the caller asks for another user', async () => {
    await api.post(job(), {}, '/api/what-if?restricted=true');
    expect(asked).toMatchObject([{ mayReadClaims: false, hidesOtherNamespaces: true }]);
  });

  test('rejects invalid credentials with 401', async () => {
    expect((await post(job(), { authorization: 'Bearer bad' })).status).toBe(401);
    expect(asked).toEqual([]);
  });

  test.each([
    ['no JSON', '{', 'not valid JSON'],
    ['another kind', job({ kind: 'CronJob' }), 'job.kind'],
    ['no namespace', job({ metadata: { name: 'web' } }), 'job.metadata.namespace'],
    ['no spec', job({ spec: undefined }), 'spec'],
    ['a wrong field', job({ spec: { ...job().spec, instances: -1 } }), 'spec.instances'],
  ])('refuses %s', async (_what, body, expectedText) => {
    const response = await post(body);
    expect(response.status).toBe(400);
    expect(await response.text()).toContain(expectedText);
    expect(asked).toEqual([]);
  });

  test('rate-limits requests to protect the leader', async () => {
    const codes = await Promise.all(
      Array.from({ length: 15 }, async () => (await post(job())).status),
    );
    expect(codes.filter((code) => code === 429).length).toBeGreaterThan(0);
    expect(asked.length).toBeLessThan(10);
  });

  test('redirects to the leader, which returns 503 until it has finished recovery', async () => {
    api.leadership = { kind: 'self', hub: undefined };
    expect((await post(job())).status).toBe(503);
    api.leadership = { kind: 'other', address: '10.0.0.2:8080' };
    const response = await post(job());
    expect(response.status).toBe(307);
    expect(response.headers.get('location')).toBe('//10.0.0.2:8080/api/what-if');
  });
});

import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ApiHarness } from '../../../../../test/support/apiHarness.ts';

let api: ApiHarness;
let views = 0;

beforeAll(async () => {
  const plain = await ApiHarness.start();
  const { operatorApi } = plain;
  await plain.stop();
  const cluster = () => {
    views += 1;
    return operatorApi.cluster();
  };
  api = await ApiHarness.start({ operatorApi: { ...operatorApi, cluster } });
});
afterAll(() => api.stop());

test.each([
  ['GET_HEALTH', 0],
  ['GET_VERSION', 0],
  ['GET_MASTER', 0],
  ['GET_FLAGS', 0],
  ['GET_LOGGING_LEVEL', 0],
  ['GET_OPERATIONS', 0],
  ['GET_METRICS', 1],
])('%s reads the whole cluster %i times', async (type, times) => {
  views = 0;
  const { status } = await api.post({ type }, {}, '/api/v1');
  expect({ status, views }).toEqual({ status: 200, views: times });
});

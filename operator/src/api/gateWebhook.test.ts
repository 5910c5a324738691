import { expect, test } from '@jest/globals';
import { startServer } from '../../../common/http/server.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { silentLog as log } from '../../../test/support/frameworkHarness.ts';
import { createGateWebhook } from './gateWebhook.ts';

// The patches are tested against a real API server, in test/integration/chart/guests.test.ts.

test.each([
  ['POST', '/other', '{}', 404],
  ['PUT', '/gate', '{}', 405],
  ['POST', '/gate', '{', 400],
  ['POST', '/gate', '{"request":{"uid":"u","object":null}}', 400],
  ['POST', '/deadline', '{"request":{"uid":"u","object":{"spec":{}}}}', 400],
])('answers %s %s with the body %s with %d', async (method, path, body, status) => {
  const app = createGateWebhook(log);
  const server = await startServer({
    app,
    host: '127.0.0.1',
    port: 0,
    clock: new FakeClock(),
    log,
  });
  const response = await fetch(`http://127.0.0.1:${server.port}${path}`, { method, body });
  await response.text();
  await server.close(0);
  expect(response.status).toBe(status);
});

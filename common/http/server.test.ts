import { networkInterfaces } from 'node:os';
import { expect, test } from '@jest/globals';
import { FakeClock } from '../../test/support/fakeClock.ts';
import { createLogger } from '../system/logger.ts';
import { startServer } from './server.ts';

const hasIpv6 = Object.values(networkInterfaces())
  .flat()
  .some((entry) => entry?.address === '::1');

const start = (isHostLiteral: boolean) =>
  startServer({
    app: (_request, response) => void response.end('ok'),
    host: '0.0.0.0',
    isHostLiteral,
    port: 0,
    clock: new FakeClock(),
    log: createLogger('error'),
  });

(hasIpv6 ? test : test.skip)('0.0.0.0 serves both address families (needs IPv6)', async () => {
  const server = await start(false);
  try {
    for (const host of ['127.0.0.1', '[::1]'])
      expect(await (await fetch(`http://${host}:${server.port}`)).text()).toBe('ok');
  } finally {
    await server.close(0);
  }
});

test('a literal 0.0.0.0 is bound for IPv4 only', async () => {
  const server = await start(true);
  await server.close(0);
  expect(server.host).toBe('0.0.0.0');
});

import { once } from 'node:events';
import { Agent, get, type IncomingMessage } from 'node:http';
import { networkInterfaces } from 'node:os';
import { expect, test } from '@jest/globals';
import { FakeClock } from '../../test/support/fakeClock.ts';
import { createLogger } from '../system/logger.ts';
import { type ServerOptions, startServer } from './server.ts';

const hasIpv6 = Object.values(networkInterfaces())
  .flat()
  .some((entry) => entry?.address === '::1');

const start = (isHostLiteral: boolean, more: Partial<ServerOptions> = {}) =>
  startServer({
    app: (_request, response) => void response.end('ok'),
    host: '0.0.0.0',
    isHostLiteral,
    port: 0,
    clock: new FakeClock(),
    log: createLogger('error'),
    ...more,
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

test('a server that drains answers on a kept connection, and tells the client to end it', async () => {
  const clock = new FakeClock();
  const server = await start(true, { clock, drainMs: 2_000 });
  const agent = new Agent({ keepAlive: true });
  const ask = async () => {
    const request = get({ host: '127.0.0.1', port: server.port, agent });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    await once(response.resume(), 'end');
    return { isReused: request.reusedSocket, connection: response.headers.connection };
  };
  expect(await ask()).toEqual({ isReused: false, connection: 'keep-alive' });
  const closed = server.close(1_000);
  expect(await ask()).toEqual({ isReused: true, connection: 'close' });
  await clock.advance(2_000);
  await closed;
  await expect(ask()).rejects.toThrow('ECONNREFUSED');
});

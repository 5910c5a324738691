import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import { type AddressInfo, connect, createServer } from 'node:net';
import { performance } from 'node:perf_hooks';
import { expect, test } from '@jest/globals';
import { FakeClock } from '../../test/support/fakeClock.ts';
import { createLogger } from '../system/logger.ts';
import { listenWithAcceptors } from './acceptors.ts';
import { startServer } from './server.ts';

const host = '127.0.0.1';
const onLinux = process.platform === 'linux' ? test : test.skip;
const start = (app: RequestListener, { port = 0, clock = new FakeClock() } = {}) =>
  startServer({
    app,
    host,
    port,
    clock,
    flag: '--port',
    acceptors: 16,
    log: createLogger('error'),
  });

onLinux('200 waiting connections are accepted in few turns of the event loop', async () => {
  const turns: number[] = [];
  const done = Promise.withResolvers<void>();
  const server = createServer((socket) => {
    socket.destroy();
    if (turns.push(performance.nodeTiming.uvMetricsInfo.loopCount) === 200) done.resolve();
  });
  const acceptors = await listenWithAcceptors(server, { host, port: 0 }, 16);
  for (let left = 200; left > 0; left -= 1) connect((server.address() as AddressInfo).port, host);
  await done.promise;
  await Promise.all(acceptors.map((acceptor) => once(acceptor.close(), 'close')));
  expect(new Set(turns).size).toBeLessThan(50);
});

test('a second server cannot join the port, and gets it once the first has closed', async () => {
  const first = await start(() => undefined);
  const { port } = first;
  await expect(start(() => undefined, { port })).rejects.toThrow(
    /^cannot listen on .*EADDRINUSE.*; choose another port with --port$/,
  );
  await first.close(0);
  await (await start(() => undefined, { port })).close(0);
});

test('closing waits for the requests of every acceptor, and ends them after the grace', async () => {
  const [clock, arrived] = [new FakeClock(), Promise.withResolvers<void>()];
  let left = 3;
  const server = await start(() => --left === 0 && arrived.resolve(), { clock });
  const asked = [1, 2, 3].map(() => fetch(`http://${host}:${server.port}`).catch(() => 'cut'));
  await arrived.promise;
  const closedAt = server.close(1000).then(() => clock.monotonicMs());
  await clock.advance(999);
  await clock.advance(1);
  expect(await closedAt).toBe(clock.monotonicMs());
  expect(await Promise.all(asked)).toEqual(['cut', 'cut', 'cut']);
});

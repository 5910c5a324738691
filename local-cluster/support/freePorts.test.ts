import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, test } from '@jest/globals';
import { freePorts } from './freePorts.ts';

const REFUSAL = 'could not find 1 free TCP ports';

async function listenOn(port: number) {
  const server = createServer().listen(port, '127.0.0.1');
  await once(server, 'listening');
  return { port: (server.address() as AddressInfo).port, close: () => server.close() };
}

test('a port is not given out again before its server starts, or after it stops', async () => {
  const [port = 0] = await freePorts(1);
  await expect(freePorts(1, () => port)).rejects.toThrow(REFUSAL);
  (await listenOn(port)).close();
  await expect(freePorts(1, () => port)).rejects.toThrow(REFUSAL);
});

test('another process skips the port, and its own claim does not keep it running', async () => {
  const [port = 0] = await freePorts(1);
  const module = JSON.stringify(new URL('freePorts.ts', import.meta.url));
  const script = `const { freePorts } = await import(${module});
    let next = ${port};
    process.stdout.write(String(await freePorts(1, () => next++)));`;
  const output = execFileSync(process.execPath, ['--no-warnings', '-e', script], {
    timeout: 60_000,
  });
  expect(Number(output)).toBeGreaterThan(port);
});

test('a port on which another program listens is not given out', async () => {
  const { port, close } = await listenOn(0);
  await expect(freePorts(1, () => port).finally(close)).rejects.toThrow(REFUSAL);
});

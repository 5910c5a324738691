import { createHook } from 'node:async_hooks';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { expect, test } from '@jest/globals';
import { readSocketQueues } from './socketQueues.ts';

const onLinux = process.platform === 'linux' ? test : test.skip;

onLinux('the queues of 800 sockets take few reads, each of which needs a turn', async () => {
  const accepted: Socket[] = [];
  const server = createServer({ pauseOnConnect: true }, (socket) => accepted.push(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const clients = Array.from({ length: 400 }, () => connect(port, '127.0.0.1'));
  let requests = 0;
  const hook = createHook({ init: (_id, type) => (requests += Number(type.startsWith('FSREQ'))) });
  try {
    await Promise.all(clients.map((client) => once(client, 'connect')));
    clients[7]?.write(Buffer.alloc(8 * 2 ** 20));
    hook.enable();
    const queueOf = await readSocketQueues();
    expect(clients.flatMap((client, at) => (queueOf(client) === 0 ? [] : at))).toEqual([7]);
    expect(requests).toBeLessThan(20);
  } finally {
    hook.disable();
    for (const socket of [...clients, ...accepted]) socket.destroy();
    server.close();
  }
});

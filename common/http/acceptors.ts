import { once } from 'node:events';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { Server as TlsServer } from 'node:tls';
import { IDLE_OPTIONS, SPARE_CONNECTIONS } from './idleConnections.ts';

interface Address {
  readonly host: string | undefined;
  readonly port: number;
}

/**
 * Makes the server listen on `count` sockets that share one port, and returns their servers. Node
 * accepts one connection per socket in each turn of its event loop. That is too few when thousands
 * of clients reconnect to a busy process. Only Linux gets more than one socket.
 * Errors: rejects if the port is in use, even by a process that shares it in the same way.
 */
export async function listenWithAcceptors(
  server: Server,
  { host, port: asked }: Address,
  count: number,
): Promise<readonly Server[]> {
  if (count === 1 || process.platform !== 'linux') {
    await once(server.listen({ host, port: asked }), 'listening');
    return [server];
  }
  const port = await unusedPort({ host, port: asked });
  // These are the options of the sockets that the server accepts itself.
  const options = { ...IDLE_OPTIONS, allowHalfOpen: !(server instanceof TlsServer), noDelay: true };
  const others = Array.from({ length: count - 1 }, () =>
    createServer(options, (socket) => server.emit('connection', socket)),
  );
  // The kernel divides the connections by a hash, so only about evenly.
  const maxConnections = Math.ceil(server.maxConnections / count) + SPARE_CONNECTIONS;
  for (const acceptor of [server, ...others]) {
    acceptor.maxConnections = maxConnections;
    await once(acceptor.listen({ host, port, reusePort: true }), 'listening');
  }
  return [server, ...others];
}

/** Binds the port without sharing it, and releases it before the event loop can accept anything. */
async function unusedPort(address: Address): Promise<number> {
  const probe = createServer();
  await once(probe.listen(address), 'listening');
  const { port } = probe.address() as AddressInfo;
  probe.close();
  return port;
}

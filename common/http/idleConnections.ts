import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { Server as TlsServer } from 'node:https';
import type { Socket } from 'node:net';

/** Timeout for a request's headers, from its first byte. */
const HEADERS_MS = 10_000;
/** Timeout for a whole request including its body. It does not limit streamed responses. */
const REQUEST_MS = 60_000;
/** Time without data after which TCP keep-alive probes start. */
const PROBE_MS = 60_000;
/**
 * Number of extra connections accepted above the maximum, while old idle connections are being
 * closed.
 */
export const SPARE_CONNECTIONS = 100;

/** Options of a server whose clients may keep connections idle without a time limit. */
export const IDLE_OPTIONS = {
  headersTimeout: HEADERS_MS,
  requestTimeout: REQUEST_MS,
  keepAliveTimeout: 0,
  keepAlive: true,
  keepAliveInitialDelay: PROBE_MS,
} as const;

/**
 * Keeps idle connections open, even before their first request. Mesos's client library opens a
 * connection for later calls. If that connection closes, the library assumes that the master has
 * failed. To protect the server, the number of connections is limited: the connection that has been
 * idle longest is closed.
 *
 * Assumes that the server uses `IDLE_OPTIONS` and has no other connection listeners.
 * Returns a function that closes all idle connections.
 */
export function keepIdle(server: Server, maxConnections: number): () => void {
  const open = new Set<Socket>();
  const idle = new Set<Socket>();
  const event = server instanceof TlsServer ? 'secureConnection' : 'connection';
  // Node closes a new connection that sends no request for ten seconds, so hand the connection to
  // Node only when its first data arrives.
  const serve = server.listeners(event);
  server.removeAllListeners(event);
  server.maxConnections = maxConnections + SPARE_CONNECTIONS;
  server.on(event, (socket: Socket) => {
    open.add(socket);
    idle.add(socket);
    socket.once('close', () => {
      open.delete(socket);
      idle.delete(socket);
    });
    // Errors of idle connections do not matter.
    socket.on('error', () => undefined);
    socket.once('readable', () => {
      for (const listener of serve) listener.call(server, socket);
    });
    if (open.size > maxConnections) (idle.values().next().value ?? socket).destroy();
  });
  server.on('request', ({ socket }: IncomingMessage, response: ServerResponse) => {
    idle.delete(socket);
    response.once('close', () => {
      if (open.has(socket)) idle.add(socket);
    });
  });
  return () => {
    for (const socket of idle) socket.destroy();
  };
}

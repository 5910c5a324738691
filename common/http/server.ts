import { createServer, type RequestListener, type Server } from 'node:http';
import { createServer as createTlsServer, type Server as TlsServer } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { joinHostPort, listenHost } from '../model/addresses.ts';
import { type Clock, sleep } from '../ports/clock.ts';
import type { Logger } from '../ports/logger.ts';
import { listenWithAcceptors } from './acceptors.ts';
import { readCertificate, watchCertificate } from './certificate.ts';
import { IDLE_OPTIONS, keepIdle } from './idleConnections.ts';

export interface ServerOptions {
  readonly app: RequestListener;
  readonly host: string;
  /** Keeps `0.0.0.0` from including the IPv6 addresses. */
  readonly isHostLiteral?: boolean;
  /** 0: the system chooses a free port. */
  readonly port: number;
  /** The flag that sets the port, for error messages. */
  readonly flag?: string;
  readonly clock: Clock;
  readonly log: Logger;
  readonly maxConnections?: number;
  /** How many new connections one turn of the event loop can accept. Default: 1. */
  readonly acceptors?: number;
  /**
   * Directory with `tls.crt` and `tls.key`. If absent, the server uses plain HTTP. Changed files
   * are reloaded.
   */
  readonly tlsDir?: string | undefined;
  /**
   * How long `close` first goes on answering, with `Connection: close`. For clients that do not
   * repeat a request which meets the end of a kept connection.
   */
  readonly drainMs?: number;
}

export interface RunningServer {
  readonly host: string;
  readonly port: number;
  /** Stops listening, waits up to `graceMs` for running requests, then closes all connections. */
  close(graceMs: number): Promise<void>;
}

/** The address cannot be bound. Only the user can correct that. */
export class ListenError extends Error {}

const HANDSHAKE_MS = 10_000;
const MAX_CONNECTIONS = 10_000;

/** Starts the server. Rejects if the address cannot be bound or the certificate cannot be read. */
export async function startServer(options: ServerOptions): Promise<RunningServer> {
  const { server, stop } = await createListener(options);
  const closeIdle = keepIdle(server, options.maxConnections ?? MAX_CONNECTIONS);
  const closeAll = trackSockets(server);
  server.on('clientError', (_error, socket) => {
    // Like Node's default reply, but without writing to a destroyed socket.
    if (socket.writable) socket.end('HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n');
    else socket.destroy();
  });
  const acceptors = await listening(server, options);
  const { address, port } = server.address() as AddressInfo;
  options.log.info('listening', { host: address, port, tls: options.tlsDir !== undefined });
  return {
    host: address,
    port,
    close: async (graceMs) => {
      if (options.drainMs !== undefined) {
        server.prependListener('request', (_request, response) =>
          response.setHeader('connection', 'close'),
        );
        await sleep(options.clock, options.drainMs);
      }
      stop();
      const cancel = options.clock.setTimer(graceMs, closeAll);
      const closings = acceptors.map((it) => new Promise((resolve) => it.close(resolve)));
      closeIdle();
      await Promise.all(closings);
      cancel();
    },
  };
}

/** Returns a function like `closeAllConnections` that also ends unfinished TLS handshakes. */
function trackSockets(server: Server | TlsServer): () => void {
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
  });
  return () => {
    server.closeAllConnections();
    for (const socket of sockets) socket.destroy();
  };
}

async function createListener({
  app,
  tlsDir,
  clock,
  log,
}: ServerOptions): Promise<{ readonly server: Server | TlsServer; readonly stop: () => void }> {
  if (tlsDir === undefined) return { server: createServer(IDLE_OPTIONS, app), stop: () => {} };
  const pair = await readCertificate(tlsDir);
  const tls = { minVersion: 'TLSv1.2', handshakeTimeout: HANDSHAKE_MS } as const;
  const server = createTlsServer({ ...IDLE_OPTIONS, ...tls, ...pair }, app);
  // Without a handshake, the reply of `clientError` is never sent, and the socket would stay open.
  server.prependListener('tlsClientError', (_error, socket) => socket.destroy());
  const watching = { dir: tlsDir, clock, log };
  // A new certificate applies to new connections only.
  const stop = watchCertificate(
    pair,
    (next) => server.setSecureContext({ ...tls, ...next }),
    watching,
  );
  return { server, stop };
}

function listening(server: Server | TlsServer, options: ServerOptions) {
  const { host, port, flag, isHostLiteral = false, acceptors = 1 } = options;
  const address = { host: isHostLiteral ? host : listenHost(host), port };
  return listenWithAcceptors(server, address, acceptors).catch((cause: NodeJS.ErrnoException) => {
    const isPortFault = cause.code === 'EADDRINUSE' || cause.code === 'EACCES';
    const advice = flag && isPortFault ? `; choose another port with ${flag}` : '';
    throw new ListenError(
      `cannot listen on ${joinHostPort(host, port)}: ${cause.message}${advice}`,
      { cause },
    );
  });
}

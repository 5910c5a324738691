import { addAbortListener, once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { connect, isIP, type Socket } from 'node:net';
import { type ConnectionOptions, connect as connectTls } from 'node:tls';
import { SocksClient } from 'socks';
import type { buildConnector } from 'undici';
import { errorMessage } from '../model/errorMessage.ts';
import { addressOf } from './proxyFor.ts';

/** A server, and the proxy through which it is reached. */
export interface ProxyRoute {
  readonly server: URL;
  readonly proxy: URL;
}

const TIMEOUT_MS = 10_000;
const KEEP_ALIVE_MS = 30_000;

/**
 * Connects to the server through an HTTP, HTTPS or SOCKS5 proxy. TLS ends at the server.
 * Returns a socket, which serves both undici and WebSockets.
 *
 * Why not undici's `ProxyAgent` (8.12): through SOCKS it ignores the bound on connections, and it
 * gives TLS an IP address as the server's name. Node 26 refuses such a name, and under Node 24 an
 * IPv6 address then fails to match the server's certificate.
 */
export async function openTunnel(
  { server, proxy }: ProxyRoute,
  tls: ConnectionOptions,
  cancel?: AbortSignal,
): Promise<Socket> {
  const timeout = AbortSignal.timeout(TIMEOUT_MS);
  const signal = cancel === undefined ? timeout : AbortSignal.any([timeout, cancel]);
  const socket = proxy.protocol === 'https:' ? startTls(proxy) : connect(addressOf(proxy));
  socket.on('error', () => undefined);
  const closeOnAbort = addAbortListener(signal, () => socket.destroy());
  try {
    await once(socket.setNoDelay().setKeepAlive(true, KEEP_ALIVE_MS), 'connect', { signal });
    const handshake = proxy.protocol.startsWith('socks') ? requestSocks : requestConnect;
    await handshake(socket, { server, proxy });
    if (server.protocol !== 'https:') return socket;
    const secure = startTls(server, { ...tls, socket }).on('error', () => undefined);
    await once(secure, 'secureConnect', { signal });
    return secure;
  } catch (error) {
    socket.destroy();
    cancel?.throwIfAborted();
    const cause = timeout.aborted ? new Error(`no reply within ${TIMEOUT_MS} ms`) : error;
    throw unreachable({ server, proxy }, cause);
  } finally {
    closeOnAbort[Symbol.dispose]();
  }
}

/** `openTunnel` as the option `connect` of undici. */
export const tunnelConnector =
  (...tunnel: Parameters<typeof openTunnel>): buildConnector.connector =>
  (_target, onConnected) =>
    void openTunnel(...tunnel).then(
      (socket) => onConnected(null, socket),
      (error: unknown) => onConnected(error as Error, null),
    );

/** Returns the header `name` for basic authentication, if the URL has a login. */
export function loginHeader(name: string, { username, password }: URL): Record<string, string> {
  if (username === '' && password === '') return {};
  const login = Buffer.from(decodeURIComponent(`${username}:${password}`));
  return { [name]: `Basic ${login.toString('base64')}` };
}

function unreachable({ server, proxy }: ProxyRoute, cause: unknown): Error {
  const route = `${server.host} through the proxy ${proxy.host}`;
  return new Error(`cannot reach ${route}: ${errorMessage(cause)}`, { cause });
}

function startTls(url: URL, options: ConnectionOptions = {}): Socket {
  const { host, port } = addressOf(url);
  return connectTls({ host, port, ...(isIP(host) === 0 && { servername: host }), ...options });
}

async function requestConnect(socket: Socket, { server, proxy }: ProxyRoute): Promise<void> {
  const path = `${server.hostname}:${addressOf(server).port}`;
  const headers = { host: path, ...loginHeader('proxy-authorization', proxy) };
  const call = request({ method: 'CONNECT', path, headers, createConnection: () => socket });
  // Node would ask the proxy to close the connection.
  call.removeHeader('connection');
  const [{ statusCode = 0 }] = (await once(call.end(), 'connect')) as [IncomingMessage];
  if (statusCode < 200 || statusCode >= 300) throw new Error(`it answered ${statusCode}`);
}

/** The proxy resolves the server's name. */
async function requestSocks(socket: Socket, { server, proxy }: ProxyRoute): Promise<void> {
  const userId = decodeURIComponent(proxy.username);
  const password = decodeURIComponent(proxy.password);
  await SocksClient.createConnection({
    command: 'connect',
    proxy: { type: 5, ...addressOf(proxy), userId, password },
    destination: addressOf(server),
    existing_socket: socket,
  }).catch((error: unknown) => {
    // The library's error holds the password, so it must not become the cause.
    throw new Error(errorMessage(error));
  });
}

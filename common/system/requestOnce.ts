import { buildConnector, Client, type Dispatcher } from 'undici';
import { addressOf } from './proxyFor.ts';
import { loginHeader, tunnelConnector } from './tunnel.ts';

interface SingleRequest
  extends Pick<Dispatcher.RequestOptions, 'method' | 'body' | 'headersTimeout' | 'bodyTimeout'> {
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** Also aborts the wait for a connection. */
  readonly signal: AbortSignal;
  readonly proxy: URL | undefined;
  readonly interceptors?: Dispatcher.DispatcherComposeInterceptor[];
}

/** Sends one request over a connection of its own, which closes with the body of the reply. */
export async function requestOnce(
  server: URL,
  { proxy, interceptors = [], ...request }: SingleRequest,
): Promise<Dispatcher.ResponseData> {
  const { signal } = request;
  // Most HTTP proxies allow tunnels only to port 443, so they get a plain request to forward.
  const isForwarded = server.protocol === 'http:' && proxy?.protocol.startsWith('http') === true;
  const connect =
    proxy === undefined || isForwarded
      ? directConnector(proxy ?? server, signal)
      : tunnelConnector({ server, proxy }, {}, signal);
  const client = new Client(server.origin, { allowH2: false, connect });
  const path = `${isForwarded ? server.origin : ''}${server.pathname}${server.search}`;
  const headers = {
    'user-agent': 'mezzo',
    accept: '*/*',
    ...request.headers,
    ...(isForwarded && loginHeader('proxy-authorization', proxy)),
  };
  try {
    const reply = await client.compose(interceptors).request({ ...request, path, headers });
    reply.body.once('close', () => void client.destroy());
    return reply;
  } catch (error) {
    void client.destroy();
    throw error;
  }
}

function directConnector(peer: URL, signal: AbortSignal): buildConnector.connector {
  const { host, protocol, port } = peer;
  const target = { host, protocol, port, hostname: addressOf(peer).host };
  return (_server, onConnected) => buildConnector({ allowH2: false, signal })(target, onConnected);
}

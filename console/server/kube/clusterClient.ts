import type { Dispatcher } from 'undici';
import { Connections, type Purpose } from '../../../common/kube/connections.ts';
import {
  Credentials,
  type KubeConfigSource,
  loadKubeConfig,
} from '../../../common/kube/credentials.ts';
import { exchange, type ReplyReader } from '../../../common/kube/exchange.ts';
import type { Credential } from '../../../common/kube/kubeConfig.ts';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import { KubeApiError } from '../../../common/ports/kubeApi.ts';
import { openTunnel } from '../../../common/system/tunnel.ts';
import type { Cluster, ClusterCall, Identity, Upgrades } from './cluster.ts';
import { upgrade } from './upgrade.ts';

const WRITE_CONNECTIONS = 32;

/**
 * Creates a client for the API server of a kubeconfig. The kubeconfig's credentials are used only
 * for the identity `own`.
 */
export function createClusterClient({
  source,
  clock,
}: {
  readonly source: KubeConfigSource;
  readonly clock: Clock;
}): Cluster & Upgrades & { readonly close: () => Promise<void> } {
  const kubeConfig = loadKubeConfig(source);
  // Strip the kubeconfig's credentials: a client certificate would take precedence over the user's
  // token.
  const withoutCredentials = kubeConfig.copy(kubeConfig.getUsers().map(({ name }) => ({ name })));
  const own = new Access(new Credentials(kubeConfig, clock));
  const tokenAccess = new Access(new Credentials(withoutCredentials, clock));
  const accessOf = ({ kind }: Identity): Access => (kind === 'own' ? own : tokenAccess);
  return {
    name: kubeConfig.getCurrentCluster()?.name ?? '',
    address: own.server,
    send: (identity, call, reader) => accessOf(identity).send(identity, call, reader),
    upgrade: (identity, call) => accessOf(identity).upgrade(identity, call),
    close: async () => {
      await Promise.all([own.close(), tokenAccess.close()]);
    },
  };
}

const headersOf = (identity: Identity, { headers }: Credential): Credential['headers'] => ({
  'user-agent': 'mezzo-console',
  ...headers,
  ...(identity.kind === 'token' ? { authorization: `Bearer ${identity.token}` } : {}),
});

function unavailable(cause: unknown): never {
  const said = errorMessage(cause);
  throw new KubeApiError('unavailable', said, { cause });
}

class Access {
  readonly #credentials: Credentials;
  readonly #connections: Connections;

  constructor(credentials: Credentials) {
    this.#credentials = credentials;
    this.#connections = new Connections(WRITE_CONNECTIONS, credentials.route);
  }

  get server(): string {
    return this.#credentials.server;
  }

  async send(identity: Identity, call: ClusterCall, reader: ReplyReader): Promise<void> {
    if (identity.kind === 'token') {
      await this.#exchange(identity, call, reader);
      return;
    }
    const first = new UnlessRefused(reader);
    await this.#exchange(identity, call, first);
    if (!first.isRefused) return;
    // The credential may have expired since it was read. Reload it from its files or exec plugin.
    this.#credentials.invalidate();
    await this.#exchange(identity, call, reader);
  }

  async #exchange(identity: Identity, call: ClusterCall, reader: ReplyReader): Promise<void> {
    const credential = await this.#credentials.current(call.signal);
    const { method, path, body, contentType, signal } = call;
    await exchange(
      this.#pool(call, credential),
      {
        origin: this.#credentials.origin,
        method,
        path: this.#credentials.pathPrefix + path,
        headers: {
          accept: 'application/json',
          ...(body === undefined ? {} : { 'content-type': contentType ?? 'application/json' }),
          ...headersOf(identity, credential),
        },
        ...(body === undefined ? {} : { body }),
        signal,
      },
      reader,
    ).catch(unavailable);
  }

  /** Opens a WebSocket on a dedicated connection, which closes with the socket. */
  async upgrade(
    identity: Identity,
    { path, signal, protocols }: Parameters<Upgrades['upgrade']>[1],
  ): ReturnType<Upgrades['upgrade']> {
    const credential = await this.#credentials.current(signal);
    const { route } = this.#credentials;
    const request = {
      tunnel: route && (await openTunnel(route, credential.tls).catch(unavailable)),
      protocols,
      headers: headersOf(identity, credential),
      tls: credential.tls,
      signal,
    };
    return await upgrade(this.server + path, request).catch(unavailable);
  }

  #pool({ method, isStream }: ClusterCall, { tls, tlsFingerprint }: Credential): Dispatcher {
    const purpose: Purpose = method === 'GET' ? 'read' : 'write';
    return this.#connections.pool(isStream === true ? 'watch' : purpose, tls, tlsFingerprint);
  }

  close(): Promise<void> {
    return this.#connections.destroy();
  }
}

/** Forwards a response to the reader, unless its status is 401. */
class UnlessRefused implements ReplyReader {
  readonly #reader: ReplyReader;
  isRefused = false;

  constructor(reader: ReplyReader) {
    this.#reader = reader;
  }

  onHead(...[status, headers]: Parameters<ReplyReader['onHead']>): void {
    this.isRefused = status === 401;
    if (!this.isRefused) this.#reader.onHead(status, headers);
  }

  onData(chunk: Buffer): void {
    if (!this.isRefused) this.#reader.onData(chunk);
  }
}

import type { WebSocket } from 'ws';
import type { ReplyReader } from '../../../common/kube/exchange.ts';

/** Pattern of a name of an object or namespace. */
export const OBJECT_NAME = '[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?';

/** The identity of a call to the API server. */
export type Identity =
  | { readonly kind: 'token'; readonly token: string }
  /**
   * The user in the console's kubeconfig. Used only for the person who started the console locally.
   */
  | { readonly kind: 'own' };

export interface ClusterCall {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** Request path, including the query string. */
  readonly path: string;
  readonly body?: string;
  readonly contentType?: string;
  readonly signal: AbortSignal;
  /** The reply is a long stream, which needs a connection of its own. */
  readonly isStream?: boolean;
}

/** Calls the API server with a given user's credentials. */
export interface Cluster {
  readonly name: string;
  readonly address: string;
  /**
   * Resolves when the response is complete. Throws `KubeApiError` if the server does not respond.
   */
  send(identity: Identity, call: ClusterCall, reader: ReplyReader): Promise<void>;
}

/** The reply to a request for a WebSocket. */
export type UpgradeResult =
  | { readonly kind: 'open'; readonly socket: WebSocket }
  | ({ readonly kind: 'refused' } & ClusterReply);

/** Opens WebSockets to the API server with a given user's credentials. */
export interface Upgrades {
  /**
   * `protocols` lists Kubernetes subprotocols in order of preference. Throws `KubeApiError` if the
   * server does not respond.
   */
  upgrade(
    identity: Identity,
    call: Pick<ClusterCall, 'path' | 'signal'> & { readonly protocols: readonly string[] },
  ): Promise<UpgradeResult>;
}

export interface ClusterReply {
  readonly status: number;
  readonly text: string;
}

const DEADLINE_MS = 15_000;
const MAX_REPLY_BYTES = 16 * 1024 * 1024;

/**
 * Sends one request and buffers its short response. Throws `KubeApiError` if the server does not
 * respond.
 */
export async function ask(
  cluster: Cluster,
  identity: Identity,
  call: Omit<ClusterCall, 'signal'>,
): Promise<ClusterReply> {
  let status = 0;
  let bytes = 0;
  const chunks: Buffer[] = [];
  await cluster.send(
    identity,
    { ...call, signal: AbortSignal.timeout(DEADLINE_MS) },
    {
      onHead: (code) => {
        status = code;
      },
      onData: (chunk) => {
        bytes += chunk.length;
        if (bytes > MAX_REPLY_BYTES) throw new Error(`the reply has over ${MAX_REPLY_BYTES} bytes`);
        chunks.push(chunk);
      },
    },
  );
  return { status, text: Buffer.concat(chunks).toString('utf8') };
}

import type { Socket } from 'node:net';
import { WebSocket } from 'ws';
import type { Credential, TlsMaterial } from '../../../common/kube/kubeConfig.ts';
import type { UpgradeResult } from './cluster.ts';

interface UpgradeRequest {
  readonly protocols: readonly string[];
  readonly headers: Credential['headers'];
  /** An open connection through a proxy, to use instead of a direct one. */
  readonly tunnel?: Socket | undefined;
  readonly tls: TlsMaterial;
  readonly signal: AbortSignal;
}

/** Maximum message size. The API server sends command output in messages of about 32 KiB. */
const MAX_MESSAGE_BYTES = 4 * 1024 * 1024;
/** Maximum length of an error response. These are short `Status` objects. */
const MAX_REFUSAL_CHARS = 64 * 1024;

/**
 * Opens a WebSocket, paused so that no message arrives before the caller listens. Rejects if the
 * server does not respond.
 */
export function upgrade(
  url: string,
  { protocols, headers, tls, tunnel, signal }: UpgradeRequest,
): Promise<UpgradeResult> {
  return new Promise((resolve, reject) => {
    const options = {
      ...tls,
      headers,
      signal,
      maxPayload: MAX_MESSAGE_BYTES,
      ...(tunnel && { createConnection: () => tunnel }),
    };
    const socket = new WebSocket(url, [...protocols], { ...options, perMessageDeflate: false });
    socket.on('error', reject);
    socket.once('open', () => {
      socket.pause();
      resolve({ kind: 'open', socket });
    });
    socket.once('unexpected-response', (request, response) => {
      let text = '';
      response.setEncoding('utf8').on('error', reject);
      response.on('data', (chunk: string) => {
        if (text.length < MAX_REFUSAL_CHARS) text += chunk;
      });
      response.once('end', () => {
        resolve({ kind: 'refused', status: response.statusCode ?? 0, text });
        request.destroy();
      });
    });
  });
}

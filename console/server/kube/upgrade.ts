import { randomBytes } from 'node:crypto';
import type { Dispatcher } from 'undici';
import type { ClusterReply, UpgradeResult } from './cluster.ts';

interface UpgradeRequest {
  readonly origin: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
}

/** Maximum length of an error response. These are short `Status` objects. */
const MAX_CHARS = 64 * 1024;

/**
 * Requests a WebSocket upgrade. Uses undici's handler interface, because undici's WebSocket hides
 * the body of an error response. Rejects if the server does not respond.
 */
export function upgrade(
  pool: Dispatcher,
  { origin, path, headers, signal }: UpgradeRequest,
): Promise<UpgradeResult> {
  return new Promise((resolve, reject) => {
    const refusal = { status: 0, text: '' } satisfies ClusterReply;
    let stop = (): void => undefined;
    const settle = (act: () => void): void => {
      signal.removeEventListener('abort', stop);
      act();
    };
    const handler: Dispatcher.DispatchHandler = {
      onRequestStart(controller) {
        stop = () => controller.abort(signal.reason as Error);
        if (signal.aborted) stop();
        else signal.addEventListener('abort', stop, { once: true });
      },
      onRequestUpgrade: (_controller, _status, _headers, socket) =>
        settle(() => resolve({ kind: 'open', socket })),
      onResponseStart(_controller, status) {
        refusal.status = status;
      },
      onResponseData(_controller, chunk) {
        if (refusal.text.length < MAX_CHARS) refusal.text += chunk.toString('utf8');
      },
      onResponseEnd: () => settle(() => resolve({ kind: 'refused', ...refusal })),
      onResponseError: (_controller, error) => settle(() => reject(error)),
    };
    const asked = {
      ...headers,
      'sec-websocket-key': randomBytes(16).toString('base64'),
      'sec-websocket-version': '13',
    };
    pool.dispatch({ origin, path, method: 'GET', upgrade: 'websocket', headers: asked }, handler);
  });
}

import type { Dispatcher } from 'undici';
import { errorMessage } from '../model/errorMessage.ts';
import type { Webhook, WebhookAnswer } from '../ports/webhook.ts';
import { proxyFor } from './proxyFor.ts';
import { requestOnce } from './requestOnce.ts';

/** Maximum length of a response. Longer responses are truncated. */
const MAX_CHARS = 65_536;

/**
 * Creates the client, which takes its proxies from `env`. It follows no redirects, because an
 * allowed address could redirect to a forbidden address.
 */
export function createHttpWebhook(env = process.env): Webhook {
  return {
    async post(url, body, { signal, authorization }) {
      const server = new URL(url);
      const proxy = proxyOf(server, env);
      const headers = { 'content-type': 'application/json', authorization };
      const request = {
        method: 'POST',
        headers,
        body: JSON.stringify(body),
        signal,
        proxy,
      } as const;
      return await requestOnce(server, request)
        .then(readAnswer)
        .catch((error: unknown) => {
          throw proxy === undefined ? error : viaProxy(error, 'NO_TUNNEL');
        });
    },
  };
}

/** The names of Services, which a proxy outside the cluster cannot resolve. */
const IN_CLUSTER = /^[\w-]+$|\.(svc|cluster\.local)\.?$/;

/** Returns the proxy for a webhook; undefined if it is called directly. */
export function proxyOf(server: URL, env: NodeJS.ProcessEnv): URL | undefined {
  if (IN_CLUSTER.test(server.hostname)) return undefined;
  try {
    return proxyFor(server, undefined, env);
  } catch (error) {
    throw viaProxy(error, 'INVALID_PROXY_URL');
  }
}

/** A status may show only the code of an error, so the code names the proxy. */
function viaProxy(error: unknown, fallback: string): Error {
  const { code, cause } = error as { code?: string; cause?: { code?: string } };
  return Object.assign(new Error(errorMessage(error), { cause: error }), {
    code: `VIA_PROXY_${code ?? cause?.code ?? fallback}`,
  });
}

async function readAnswer({
  statusCode,
  headers,
  body,
}: Dispatcher.ResponseData): Promise<WebhookAnswer> {
  const decoder = new TextDecoder();
  let text = '';
  for await (const part of body as AsyncIterable<Uint8Array>) {
    text += decoder.decode(part, { stream: true });
    if (text.length >= MAX_CHARS) break;
  }
  const [retryAfter] = [headers['retry-after']].flat();
  return { status: statusCode, body: text.slice(0, MAX_CHARS), retryAfter };
}

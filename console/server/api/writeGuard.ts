import type { IncomingHttpHeaders } from 'node:http';
import type { RequestHandler } from 'express';
import { sendRefusal } from '../http/reply.ts';

/** Rejects cross-site writes, using the origin that browsers report with each request. */
export const writeGuard: RequestHandler = (request, response, next) => {
  const refusal = request.method === 'GET' ? undefined : whyNoWrite(request.headers);
  if (refusal === undefined) next();
  else sendRefusal(response, 403, refusal);
};

/** Why a request may not write; undefined if it may. */
export function whyNoWrite(headers: IncomingHttpHeaders): string | undefined {
  const site = headers['sec-fetch-site'];
  if (site === 'same-origin') return undefined;
  if (site === undefined && isUnsafe(headers.origin))
    return `your browser reached ${headers.origin} without TLS and would not keep the login; open the console with https, or through kubectl port-forward`;
  const said = site === undefined ? 'has no Sec-Fetch-Site header' : `comes from ${site}`;
  return `the console accepts writes from its own pages only, and this request ${said}; in scripts use kubectl`;
}

/**
 * Whether the origin is plain HTTP on a remote host. Without TLS, browsers store the cookie and
 * send Sec-Fetch-Site only for localhost.
 */
function isUnsafe(origin = ''): boolean {
  if (!URL.canParse(origin)) return false;
  const { protocol, hostname } = new URL(origin);
  return protocol === 'http:' && !/^(localhost|127\.[0-9.]+|\[::1\]|.*\.localhost)$/.test(hostname);
}

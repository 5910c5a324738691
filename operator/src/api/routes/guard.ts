import type { IncomingMessage, ServerResponse } from 'node:http';
import { limitOf } from '../../../../common/http/rateLimit.ts';
import type { Principal } from '../../../../common/ports/access.ts';
import type { AuthOutcome } from '../auth/types.ts';
import type { Leadership, Replica, RouteContext } from '../context.ts';
import { sendError } from '../errors.ts';

export function tooManyRequests(response: ServerResponse): void {
  response.setHeader('Retry-After', '1');
  sendError(response, 429, 'Too many requests; retry later');
}

/**
 * The URL of a replica for this caller. It names no scheme, so the caller keeps its own, and a
 * caller of the HTTPS port stays on that port.
 */
export const urlOf = ({ address, httpsPort }: Replica, { socket }: IncomingMessage): string =>
  httpsPort !== undefined && socket.localPort === httpsPort
    ? `//${address.replace(/\d+$/, `${httpsPort}`)}`
    : `//${address}`;

/** Redirects the caller if another process is the leader. Returns true if a reply was sent. */
export function answeredElsewhere(
  leadership: Leadership,
  request: IncomingMessage,
  response: ServerResponse,
): leadership is Exclude<Leadership, { readonly kind: 'self' }> {
  if (leadership.kind === 'self') return false;
  if (leadership.kind === 'unknown')
    sendError(response, 503, 'There is no leader now; retry later');
  else {
    const location = `${urlOf(leadership, request)}${request.url ?? ''}`;
    response.writeHead(307, { Location: location, 'Content-Length': 0 });
    response.end();
  }
  return true;
}

export interface GuardOptions extends Pick<RouteContext, 'authenticator' | 'clock'> {
  readonly limits: Pick<RouteContext['limits'], 'failuresPerSecond'>;
}

export type Guard = (
  request: IncomingMessage,
  response: ServerResponse,
) => Promise<Principal | undefined>;

/**
 * Creates a guard that authenticates callers. On failure, the guard sends 401, 429 or 503 and
 * returns undefined.
 * An address with too many failures is rejected without a check, so that the API server is not
 * flooded with token reviews.
 */
export function createGuard({ authenticator, clock, limits }: GuardOptions): Guard {
  const failures = limitOf(clock, limits.failuresPerSecond);
  return async (request, response) => {
    const address = request.socket.remoteAddress ?? '';
    if (!failures.hasRoom(address)) {
      tooManyRequests(response);
      return undefined;
    }
    const outcome = await authenticator.authenticate(request.headers.authorization);
    if (outcome.kind === 'principal') return outcome.principal;
    if (outcome.kind === 'rejected') failures.take(address);
    refuse(response, outcome);
    return undefined;
  };
}

/** Creates a guard for a question that only a leader can answer, and only after its recovery. */
export function createLeaderGuard(context: GuardOptions & Pick<RouteContext, 'leadership'>): Guard {
  const guard = createGuard(context);
  return async (request, response) => {
    const leadership = context.leadership();
    if (answeredElsewhere(leadership, request, response)) return undefined;
    if (leadership.hub !== undefined) return await guard(request, response);
    sendError(response, 503, 'The leader has not finished recovery; try again in a few seconds');
    return undefined;
  };
}

function refuse(
  response: ServerResponse,
  outcome: Exclude<AuthOutcome, { readonly kind: 'principal' }>,
): void {
  if (outcome.kind === 'unavailable') {
    sendError(response, 503, outcome.message);
    return;
  }
  response.setHeader('WWW-Authenticate', 'Bearer realm="mezzo", Basic realm="mezzo"');
  sendError(response, 401, outcome.message);
}

import type { Request, RequestHandler, Response } from 'express';
import { ReviewUnavailable } from '../../../common/access/visibility.ts';
import { OperatorAway, OperatorRefusal } from '../../../common/http/operatorClient.ts';
import { limitOf } from '../../../common/http/rateLimit.ts';
import { KubeApiError } from '../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import { Refused, sendRefusal } from '../http/reply.ts';
import { SessionEnded } from '../kube/reviews.ts';
import type { Session } from '../session/sessions.ts';
import type { ApiContext, Handler } from './context.ts';

export const COOKIE = '__Host-mezzo';
const LOG_IN = 'you are not logged in, or your session has ended; log in again';
/** Invalid tokens allowed per second from one address. Each one costs a call to the API server. */
const FAILURES_PER_SECOND = 2;

/** Wraps handlers so that they need a login. */
export function asPerson(context: ApiContext): (handler: Handler) => RequestHandler {
  const failures = limitOf(context.clock, FAILURES_PER_SECOND);
  const sessionOf = async (request: Request): Promise<Session | undefined> => {
    const [, token] = /^bearer +(\S+)$/i.exec(request.headers.authorization ?? '') ?? [];
    if (token === undefined) return context.sessions.find(cookieOf(request) ?? '');
    const { sessions } = context;
    if (!sessions.isNew(token)) return await sessions.ofToken(token);
    // Behind a proxy all users share one address, so the limit applies only to unknown tokens.
    const address = request.socket.remoteAddress ?? '';
    if (!failures.hasRoom(address))
      throw new Refused(429, 'too many wrong tokens from your address; try again in a few seconds');
    return await sessions.ofToken(token).catch((error: unknown) => {
      if (error instanceof SessionEnded) failures.take(address);
      throw error;
    });
  };
  return (handler) =>
    answering(context.log, async (request, response) => {
      const session = await sessionOf(request);
      if (session === undefined) throw new Refused(401, LOG_IN);
      const query = new URL(request.originalUrl, 'http://console').searchParams;
      if (!response.destroyed) await handler({ session, query, request, response });
    });
}

export function cookieOf({ headers }: Request): string | undefined {
  const pairs = (headers.cookie ?? '').split(/; */);
  return pairs.find((pair) => pair.startsWith(`${COOKIE}=`))?.slice(COOKIE.length + 1);
}

/** Wraps a handler so that any error it throws is sent as the response. */
export function answering(
  log: Logger,
  handle: (request: Request, response: Response) => Promise<void>,
): RequestHandler {
  return async (request, response) => {
    try {
      await handle(request, response);
    } catch (error) {
      answerFault(log, error, request, response);
    }
  };
}

/** Sends the error message. For an internal error, it only refers the user to the log. */
export function answerFault(
  log: Logger,
  error: unknown,
  { method, path }: Request,
  response: Response,
): void {
  const status = statusOf(error);
  if (status === 500) log.error('request failed with an internal error', { method, path, error });
  const isKnown = status !== 500 && error instanceof Error;
  sendRefusal(
    response,
    status,
    isKnown ? error.message : 'internal error of the console; see its log',
  );
}

/** The operator's refusals that are about the request. Any other is a fault behind the console. */
const PASSED_ON: ReadonlySet<number> = new Set([400, 404, 429]);

function statusOf(error: unknown): number {
  if (error instanceof Refused) return error.status;
  if (error instanceof SessionEnded) return 401;
  if (error instanceof OperatorRefusal) return PASSED_ON.has(error.status) ? error.status : 502;
  if (error instanceof OperatorAway) return 502;
  if (error instanceof ReviewUnavailable || error instanceof KubeApiError) return 503;
  // The path cannot be decoded.
  return error instanceof URIError ? 400 : 500;
}

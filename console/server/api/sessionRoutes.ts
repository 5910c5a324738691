import { Router } from 'express';
import { z } from 'zod';
import { parseJson, readBody } from '../../../common/http/jsonBody.ts';
import { limitOf } from '../../../common/http/rateLimit.ts';
import type { Session as SessionAnswer } from '../../wire.ts';
import { Refused, sendJson, taken } from '../http/reply.ts';
import { SessionEnded } from '../kube/reviews.ts';
import { pastedToken } from '../session/pastedToken.ts';
import type { Session } from '../session/sessions.ts';
import { answering, asPerson, COOKIE, cookieOf } from './asPerson.ts';
import type { ApiContext } from './context.ts';

const Login = z.union([
  z.strictObject({ token: z.string().min(1) }),
  z.strictObject({ code: z.string().min(1) }),
]);
const MAX_BODY_BYTES = 32 * 1024;
/** Logins per second from one address. */
const PER_SECOND = 2;
const ATTRIBUTES = 'Path=/; Secure; HttpOnly; SameSite=Strict';

/** Login, logout and the current session. */
export function sessionRoutes(context: ApiContext): Router {
  const { sessions, log, clock, clusterName, cluster, allowsActions, prometheus } = context;
  const router = Router({ strict: true, caseSensitive: true });
  const limit = limitOf(clock, PER_SECOND, 10 * PER_SECOND);
  const answerOf = ({ person: { user, groups } }: Session): SessionAnswer => ({
    user,
    groups,
    cluster: clusterName,
    address: cluster.address,
    actions: allowsActions,
    prometheus: prometheus !== undefined,
  });
  router.get(
    '/session',
    asPerson(context)(({ session, request, response }) =>
      sendJson(request, response, answerOf(session)),
    ),
  );
  router.post(
    '/session',
    answering(log, async (request, response) => {
      if (!limit.take(request.socket.remoteAddress ?? ''))
        throw new Refused(429, 'too many logins from your address; try again in a few seconds');
      const body = taken(await readBody(request, MAX_BODY_BYTES));
      const login = Login.safeParse(taken(parseJson(body)));
      if (!login.success) throw new Refused(400, 'a login is {"token": …} or {"code": …}');
      const session = await loggedIn(login.data, context);
      sessions.end(cookieOf(request) ?? '');
      response.setHeader('Set-Cookie', `${COOKIE}=${session.id}; ${ATTRIBUTES}`);
      await sendJson(request, response, answerOf(session));
    }),
  );
  router.delete('/session', (request, response) => {
    sessions.end(cookieOf(request) ?? '');
    response.setHeader('Set-Cookie', `${COOKIE}=; ${ATTRIBUTES}; Max-Age=0`);
    response.status(204).end();
  });
  return router;
}

const SPENT =
  'this link was used already: each link logs in once; `npm run status` or `mezzo status` shows a new one';

/** Logs in with a token or a one-time code. Throws the same errors as `Sessions.begin`. */
async function loggedIn(
  login: z.infer<typeof Login>,
  { sessions, loginCode }: ApiContext,
): Promise<Session> {
  if ('token' in login)
    return await sessions.begin({ kind: 'token', token: pastedToken(login.token) });
  if (loginCode?.isGood(login.code) !== true) throw new SessionEnded(SPENT);
  const session = await sessions.begin({ kind: 'own' });
  if (loginCode.spend(login.code)) return session;
  sessions.end(session.id);
  throw new SessionEnded(SPENT);
}

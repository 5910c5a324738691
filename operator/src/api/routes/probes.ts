import { type Request, type Response, Router } from 'express';
import { carriesToken } from '../../../../common/http/carriesToken.ts';
import { METRICS_TOKEN_ADVICE } from '../../../../common/http/metricsTokenAdvice.ts';
import type { Authenticator } from '../auth/types.ts';
import { type AppOptions, DEFAULT_LIMITS, type ProbeResult } from '../context.ts';
import { methodNotAllowed, sendError } from '../errors.ts';
import { createGuard } from './guard.ts';

export type ProbeOptions = Pick<
  AppOptions,
  'probes' | 'metrics' | 'metricsAccess' | 'metricsToken' | 'authenticator' | 'clock'
>;

const METRICS_QUESTION = { path: '/metrics', verb: 'get' } as const;

/** Routes for probes and metrics, used by kubelets and scrapers. Only metrics need credentials. */
export function probeRoutes(options: ProbeOptions): Router {
  const router = Router({ strict: true, caseSensitive: true });
  const mayScrape = scrapeGuard(options);
  router.get('/livez', (_request, response) => sendProbe(response, options.probes.live()));
  router.get('/readyz', (_request, response) => sendProbe(response, options.probes.ready()));
  router.get('/metrics', async (request, response) => {
    if (!(await mayScrape(request, response))) return;
    const { contentType, body } = await options.metrics();
    response.setHeader('Content-Type', contentType);
    response.end(body);
  });
  router.all(['/livez', '/readyz', '/metrics'], methodNotAllowed('GET', 'HEAD'));
  return router;
}

/**
 * Creates the access check for `/metrics`. The check returns false if it has sent an error
 * response.
 */
function scrapeGuard({
  metricsAccess,
  metricsToken = () => '',
  authenticator,
  clock,
}: ProbeOptions): (request: Request, response: Response) => Promise<boolean> {
  if (metricsAccess === undefined) return () => Promise.resolve(true);
  const guard = createGuard({
    authenticator: withAdvice(authenticator),
    clock,
    limits: DEFAULT_LIMITS,
  });
  return async (request, response) => {
    if (carriesToken(request.headers.authorization, metricsToken())) return true;
    const principal = await guard(request, response);
    if (principal === undefined) return false;
    const verdict = await metricsAccess.may(principal, METRICS_QUESTION);
    if (verdict.kind === 'denied') sendError(response, 403, `Missing: ${verdict.missing}`);
    if (verdict.kind === 'unavailable') sendError(response, 503, verdict.message);
    return verdict.kind === 'allowed';
  };
}

const withAdvice = (authenticator: Authenticator): Authenticator => ({
  async authenticate(authorization) {
    const outcome = await authenticator.authenticate(authorization);
    if (outcome.kind !== 'rejected') return outcome;
    return { ...outcome, message: `${outcome.message}. ${METRICS_TOKEN_ADVICE}` };
  },
});

function sendProbe(response: Response, result: ProbeResult): void {
  response.status(result.ok ? 200 : 503).json(result);
}

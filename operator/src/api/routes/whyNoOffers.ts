import { Router } from 'express';
import { limitOf } from '../../../../common/http/rateLimit.ts';
import type { RouteContext } from '../context.ts';
import { methodNotAllowed, sendError } from '../errors.ts';
import { seenRows } from '../feed/seenRows.ts';
import { createLeaderGuard, tooManyRequests } from './guard.ts';

const PATH = '/api/why-no-offers';
/**
 * Rate limit shared by all callers. Each answer evaluates every agent for each role, and this work
 * runs in the same process that makes offers.
 */
const ANSWERS_PER_SECOND = 2;
const BURST = 5;

/**
 * Explains why a framework gets no more offers. The caller must be allowed to see the framework.
 */
export function whyNoOffersRoutes(context: RouteContext): Router {
  const { clock, views } = context;
  const guard = createLeaderGuard(context);
  const limit = limitOf(clock, ANSWERS_PER_SECOND, BURST);
  const router = Router({ strict: true, caseSensitive: true });
  router.get(PATH, async (request, response) => {
    const principal = await guard(request, response);
    if (principal === undefined) return;
    const { framework } = request.query;
    if (typeof framework !== 'string' || framework === '') {
      sendError(response, 400, 'framework must be the id of a framework');
      return;
    }
    const accessOf = (id: string) => views.frameworkAccesses().get(id);
    const view = { rows: [framework], accessOf };
    const found = await seenRows(context, { principal, response }, view);
    if (found === undefined) return;
    if (found.seen.length === 0) {
      sendError(
        response,
        403,
        'You may not list frameworks.mezzo.dev in the namespace of this framework',
      );
      return;
    }
    if (!limit.take('')) {
      tooManyRequests(response);
      return;
    }
    const roles = views.whyNoOffers(framework);
    response.json({ connected: roles !== undefined, roles: roles ?? [] });
  });
  router.all(PATH, methodNotAllowed('GET', 'HEAD'));
  return router;
}

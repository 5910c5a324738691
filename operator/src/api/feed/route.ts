import { Router } from 'express';
import { ReviewUnavailable } from '../../../../common/access/visibility.ts';
import { limitOf } from '../../../../common/http/rateLimit.ts';
import { FEED_PATH } from '../../../../common/schema/http/feed.ts';
import type { RouteContext } from '../context.ts';
import { methodNotAllowed, sendError } from '../errors.ts';
import { answeredElsewhere, createGuard, tooManyRequests } from '../routes/guard.ts';
import { countStream } from '../streams/countStream.ts';
import { FeedReaders } from './feedReaders.ts';

/** Maximum streams that a principal may open per second. Each may need a snapshot. */
const OPENED_PER_SECOND = 5;

/** Routes for the console's feed, which sends all rows and then their changes. */
export function feedRoutes(context: RouteContext): Router {
  const { feed, clock, limits, operatorApi } = context;
  const router = Router({ strict: true, caseSensitive: true });
  if (feed === undefined) return router;
  const readers = new FeedReaders({
    ...context,
    feed,
    access: operatorApi.access,
    bufferBytes: limits.streamBufferBytes,
  });
  const guard = createGuard(context);
  const limit = limitOf(clock, OPENED_PER_SECOND);
  const refuse = methodNotAllowed('GET');
  // Reject HEAD: the response would have no body and would never end.
  router.head(FEED_PATH, refuse);
  router.get(FEED_PATH, async (request, response) => {
    if (answeredElsewhere(context.leadership(), request, response)) return;
    const principal = await guard(request, response);
    if (principal === undefined) return;
    if (!limit.take(principal.name)) {
      tooManyRequests(response);
      return;
    }
    const { since } = request.query;
    try {
      await readers.add(response, principal, typeof since === 'string' ? since : undefined);
      countStream(context, 'console', response);
    } catch (error) {
      if (!(error instanceof ReviewUnavailable)) throw error;
      sendError(response, 503, error.message);
    }
  });
  router.all(FEED_PATH, refuse);
  return router;
}

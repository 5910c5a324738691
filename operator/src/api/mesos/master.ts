import { type Request, type RequestHandler, type Response, Router } from 'express';
import { ReviewUnavailable } from '../../../../common/access/visibility.ts';
import type { RateLimit } from '../../../../common/http/rateLimit.ts';
import { limitOf } from '../../../../common/http/rateLimit.ts';
import { MESOS_VERSION } from '../../../../common/schema/mesos/version.ts';
import type { RouteContext } from '../context.ts';
import { methodNotAllowed, sendError } from '../errors.ts';
import {
  answeredElsewhere,
  createGuard,
  type Guard,
  tooManyRequests,
  urlOf,
} from '../routes/guard.ts';
import {
  legacyAgents,
  legacyFrameworks,
  legacyRoles,
  legacyState,
  legacyStateSummary,
  legacyTasks,
} from './operatorApi/legacyState.ts';
import { wireMaintenanceStatus, wireSchedule } from './operatorApi/maintenanceWire.ts';
import { metricsSnapshot } from './operatorApi/metricsSnapshot.ts';
import { wireQuota, wireWeights } from './operatorApi/quotaWire.ts';
import { FLAGS_QUESTION, type Reading, readFor } from './operatorApi/reading.ts';
import { type Reader, ReadQueue } from './operatorApi/readQueue.ts';
import { sendReply } from './operatorApi/sendReply.ts';
import type { Subscribers } from './operatorApi/subscribers.ts';

const both = (path: string): string[] => [path, `/master${path}`];

/**
 * Maximum reads per second for each principal, because every read builds a view of the whole
 * cluster.
 */
const READS_PER_SECOND = 50;
/** Source: Mesos `src/master/http.cpp`, `TASK_LIMIT`. */
const TASK_LIMIT = 100;

interface Read extends Reading, Pick<Reader, 'run'> {
  readonly context: RouteContext;
  readonly request: Request;
  readonly uptimeMs: number;
  readonly subscribers: Subscribers;
}

interface Gate {
  readonly context: RouteContext;
  readonly reads: ReadQueue;
  readonly guard: Guard;
  readonly limit: RateLimit;
  readonly startedMs: number;
  readonly subscribers: Subscribers;
}

type Render = (read: Read) => object | Promise<object>;

/** The reply for each path. */
const READS = {
  '/state': (read) => legacyState(read.visible, read.context.operatorApi.facts(), read.flags),
  '/state-summary': (read) =>
    read.run(legacyStateSummary(read.visible, read.context.operatorApi.facts())),
  '/frameworks': (read) => legacyFrameworks(read.visible, textOf(read, 'framework_id')),
  '/slaves': (read) => legacyAgents(read.visible, textOf(read, 'slave_id')),
  '/agents': (read) =>
    legacyAgents(read.visible, textOf(read, 'agent_id') ?? textOf(read, 'slave_id')),
  '/tasks': (read) =>
    read.run(
      legacyTasks(read.visible, {
        limit: countOf(read, 'limit') ?? TASK_LIMIT,
        offset: countOf(read, 'offset') ?? 0,
        ascending: textOf(read, 'order') === 'asc',
        frameworkId: textOf(read, 'framework_id'),
        taskId: textOf(read, 'task_id'),
      }),
    ),
  '/roles': (read) => legacyRoles(read.visible),
  '/weights': (read) => wireWeights(read.visible),
  '/quota': (read) => wireQuota(read.visible),
  '/maintenance/schedule': (read) => wireSchedule(read.visible),
  '/maintenance/status': (read) => wireMaintenanceStatus(read.visible),
  '/metrics/snapshot': ({ all, visible, uptimeMs, subscribers }) =>
    metricsSnapshot({ all, visible, elected: true, uptimeMs, subscribers: subscribers.size }),
} as const satisfies { readonly [path: string]: Render };

/** The Mesos master's legacy read endpoints. Each is also served under `/master`. */
export function masterRoutes(context: RouteContext, subscribers: Subscribers): Router {
  const guard = createGuard(context);
  const limit = limitOf(context.clock, READS_PER_SECOND);
  const startedMs = context.clock.monotonicMs();
  const router = Router({ strict: true, caseSensitive: true });
  router.get(both('/health'), (_request, response) => {
    response.status(200).end();
  });
  router.get(both('/version'), (_request, response) => {
    response.json({ version: MESOS_VERSION, build_user: context.operatorApi.facts().buildUser });
  });
  router.get(both('/redirect'), redirect(context));
  router.get(both('/flags'), flags(context, guard));
  const gate = {
    context,
    guard,
    limit,
    reads: new ReadQueue(context.clock),
    startedMs,
    subscribers,
  };
  for (const path of Object.keys(READS) as (keyof typeof READS)[])
    router.get(both(path), (request, response) => answerRead(gate, path, request, response));
  const all = ['/health', '/version', '/redirect', '/flags', ...Object.keys(READS)].flatMap(both);
  router.all(all, methodNotAllowed('GET', 'HEAD'));
  return router;
}

function redirect(context: RouteContext): RequestHandler {
  return (request, response) => {
    const leadership = context.leadership();
    if (leadership.kind === 'unknown') {
      sendError(response, 503, 'There is no leader now; retry later');
      return;
    }
    const self = { address: context.advertisedAddress, httpsPort: context.httpsPort };
    response.redirect(307, urlOf(leadership.kind === 'self' ? self : leadership, request));
  };
}

function flags(context: RouteContext, guard: Guard): RequestHandler {
  return async (request, response) => {
    const principal = await guard(request, response);
    if (principal === undefined) return;
    const verdict = await context.operatorApi.access.may(principal, FLAGS_QUESTION);
    if (verdict.kind === 'allowed') response.json({ flags: context.operatorApi.flags });
    else if (verdict.kind === 'denied') sendError(response, 403, `Missing: ${verdict.missing}`);
    else sendError(response, 503, verdict.message);
  };
}

async function answerRead(
  { context, guard, limit, reads, startedMs, subscribers }: Gate,
  path: keyof typeof READS,
  request: Request,
  response: Response,
): Promise<void> {
  if (answeredElsewhere(context.leadership(), request, response)) return;
  const principal = await guard(request, response);
  if (principal === undefined) return;
  if (!limit.take(principal.name)) return tooManyRequests(response);
  const render: Render = READS[path];
  try {
    await reads.answer(path, { principal, response }, async (reader) => {
      const seen = await readFor(context, reader);
      const uptimeMs = context.clock.monotonicMs() - startedMs;
      const read = { ...seen, run: reader.run, context, request, uptimeMs, subscribers };
      await sendReply(reader, 'application/json; charset=utf-8', await render(read));
    });
  } catch (error) {
    if (!(error instanceof ReviewUnavailable)) throw error;
    sendError(response, 503, error.message);
  }
}

function textOf({ request }: Read, name: string): string | undefined {
  const value = request.query[name];
  return typeof value === 'string' && value !== '' ? value : undefined;
}

/** Values that are not whole numbers are ignored, as in Mesos. */
function countOf(read: Read, name: string): number | undefined {
  const text = textOf(read, name);
  return text !== undefined && /^[0-9]{1,9}$/.test(text) ? Number(text) : undefined;
}

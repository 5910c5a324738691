import type { RequestListener } from 'node:http';
import express, { type Express } from 'express';
import { type AppOptions, DEFAULT_LIMITS, type RouteContext } from './context.ts';
import { errorHandler, notFound } from './errors.ts';
import { feedRoutes } from './feed/route.ts';
import { executorRoutes } from './mesos/executors.ts';
import { masterRoutes } from './mesos/master.ts';
import { agentViewRoutes } from './mesos/operatorApi/agentViewRoute.ts';
import { createCallWriter } from './mesos/operatorApi/callWriter.ts';
import { legacyWriteRoutes } from './mesos/operatorApi/legacyWrites.ts';
import { operatorRoutes } from './mesos/operatorApi/route.ts';
import { Subscribers } from './mesos/operatorApi/subscribers.ts';
import { schedulerEndpoint } from './mesos/scheduler.ts';
import { reportEndpoint } from './routes/agent.ts';
import { healthRoutes } from './routes/health.ts';
import { journalRoutes } from './routes/journal.ts';
import { type ProbeOptions, probeRoutes } from './routes/probes.ts';
import { usageRoutes } from './routes/usage.ts';
import { usageReportRoutes } from './routes/usageReport.ts';
import { viewRoutes } from './routes/views.ts';
import { whatIfRoutes } from './routes/whatIf.ts';
import { whyRoutes } from './routes/why.ts';
import { whyNoOffersRoutes } from './routes/whyNoOffers.ts';

/**
 * Creates the operator's HTTP application. Each listener gets its own application, because
 * listeners trust different callers.
 */
export function createApp(options: AppOptions): RequestListener & Pick<Express, 'router'> {
  const context: RouteContext = { ...options, limits: { ...DEFAULT_LIMITS, ...options.limits } };
  const scheduler = schedulerEndpoint(context);
  const reports = reportEndpoint(context);
  const app = express();
  app.disable('x-powered-by');
  app.disable('etag');
  app.set('query parser', 'simple');
  app.set('case sensitive routing', true);
  app.set('strict routing', true);
  const subscribers = new Subscribers({
    ...context,
    ...context.operatorApi,
    bufferBytes: context.limits.streamBufferBytes,
  });
  const write = createCallWriter(context);
  app.use(legacyWriteRoutes(context, write));
  app.use(masterRoutes(context, subscribers));
  app.use(operatorRoutes(context, subscribers, write));
  app.use(probeRoutes(context));
  app.use(agentViewRoutes(context));
  app.use(executorRoutes(context));
  app.use(viewRoutes(context));
  app.use(journalRoutes(context));
  app.use(usageReportRoutes(context));
  app.use(whatIfRoutes(context));
  app.use(whyRoutes(context));
  app.use(whyNoOffersRoutes(context));
  app.use(usageRoutes(context));
  app.use(healthRoutes(context));
  app.use(feedRoutes(context));
  app.use(notFound);
  app.use(errorHandler(context.log));
  const listener: RequestListener = (request, response) => {
    request.url = withoutLastSlash(request.url);
    if (!scheduler(request, response) && !reports(request, response)) app(request, response);
  };
  // The router is exposed for the test that walks all routes.
  return Object.assign(listener, { router: app.router });
}

/**
 * Strips a trailing slash, so that `/path/` is served as `/path`. The Mesos CLI requires this.
 * Source: Mesos `3rdparty/libprocess/src/process.cpp`.
 */
const withoutLastSlash = (url = '/'): string => url.replace(/^([^?]*[^/?])\/(?=\?|$)/, '$1');

/**
 * Creates an application that serves only probes and metrics, for the port that kubelets and
 * scrapers use.
 */
export function createProbeApp(options: ProbeOptions & Pick<AppOptions, 'log'>): Express {
  const app = express();
  app.disable('x-powered-by');
  app.use(probeRoutes(options));
  app.use(notFound);
  app.use(errorHandler(options.log));
  return app;
}

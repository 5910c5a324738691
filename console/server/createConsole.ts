import type { RequestListener } from 'node:http';
import express, { type ErrorRequestHandler, type Response, Router } from 'express';
import { type OperatorAccess, OperatorClient } from '../../common/http/operatorClient.ts';
import type { Clock } from '../../common/ports/clock.ts';
import type { IdSource } from '../../common/ports/idSource.ts';
import type { Logger } from '../../common/ports/logger.ts';
import { healthReader } from './about/operatorHealth.ts';
import { aboutHandler } from './api/aboutRoute.ts';
import { activityHandler } from './api/activityRoute.ts';
import { answerFault, asPerson } from './api/asPerson.ts';
import type { ApiContext } from './api/context.ts';
import { execHandler } from './api/execRoute.ts';
import { historyHandler } from './api/historyRoute.ts';
import { inspectHandlers } from './api/inspectRoutes.ts';
import { kubeHandler } from './api/kubeRoute.ts';
import { logsHandler } from './api/logsRoute.ts';
import { offerReasonsHandler } from './api/offerReasonsRoute.ts';
import { overviewHandler } from './api/overviewRoute.ts';
import { sessionRoutes } from './api/sessionRoutes.ts';
import { tableHandlers } from './api/tableRoutes.ts';
import { taskHandler } from './api/taskRoute.ts';
import { taskUsageHandler } from './api/taskUsageRoute.ts';
import { usageHistoryHandler } from './api/usageHistoryRoute.ts';
import { usageHandler } from './api/usageRoute.ts';
import { wasteHandler } from './api/wasteRoute.ts';
import { whatIfHandler } from './api/whatIfRoute.ts';
import { writeGuard } from './api/writeGuard.ts';
import { FeedFollower } from './feed/feedFollower.ts';
import { HistoryBook } from './history/historyBook.ts';
import { startSampler } from './history/sampler.ts';
import { sendRefusal } from './http/reply.ts';
import type { Cluster, Upgrades } from './kube/cluster.ts';
import { LivePages } from './live/livePages.ts';
import { pagesHandler, type readAssets, SECURITY_HEADERS } from './pages/pages.ts';
import type { Prometheus } from './prometheus/prometheus.ts';
import { LoginCode } from './session/loginCode.ts';
import { Sessions } from './session/sessions.ts';
import { VisibilityCache } from './visibility/visibilityCache.ts';

export interface ConsoleOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly ids: IdSource;
  readonly cluster: Cluster & Upgrades;
  readonly operator: OperatorAccess;
  /** If absent, charts show only the console's own measurements. */
  readonly prometheus?: Prometheus | undefined;
  readonly version?: string | undefined;
  readonly assets: ReturnType<typeof readAssets>;
  readonly clusterName: string;
  readonly allowsActions: boolean;
  /** Publishes the one-time login code. If absent, users must log in with a token. */
  readonly publishCode?: ((code: string) => void) | undefined;
}

export interface Console {
  readonly app: RequestListener;
  readonly stop: () => void;
}

/** Creates the console's state and routes, without listening on a socket. */
export function createConsole(options: ConsoleOptions): Console {
  const { clock, log, ids, cluster, publishCode } = options;
  const operator = new OperatorClient(options.operator);
  const feed = new FeedFollower({ operator, clock, log });
  const sessions = new Sessions({ cluster, clock, ids });
  const visibilities = new VisibilityCache({ cluster, clock, feed, sessions });
  const live = new LivePages({ clock, feed, visibilities, epoch: ids.uuid().slice(0, 8) });
  const history = new HistoryBook();
  const stopSampler = startSampler({ clock, feed, history });
  const loginCode = publishCode && new LoginCode({ ids, publish: publishCode });
  feed.start();
  const health = healthReader({ operator, clock });
  const parts = { operator, feed, sessions, visibilities, live, history, health, loginCode };
  return {
    app: appOf({ ...options, ...parts }, options.assets),
    stop: () => {
      feed.stop();
      stopSampler();
      live.stop();
      sessions.stop();
      operator.close();
    },
  };
}

function appOf(context: ApiContext, assets: ConsoleOptions['assets']): RequestListener {
  const app = express();
  app.disable('x-powered-by');
  app.disable('etag');
  app.set('query parser', 'simple');
  app.set('case sensitive routing', true);
  app.set('strict routing', true);
  app.use((_request, response, next) => {
    response.set(SECURITY_HEADERS);
    next();
  });
  for (const path of ['/livez', '/readyz'])
    app.get(path, (_request, response: Response) => void response.type('text').send('ok\n'));
  for (const path of ['/', '/console'])
    app.get(path, (_request, response) => response.redirect(302, '/console/'));
  app.use('/console/api', apiOf(context));
  app.use('/console', pagesHandler(assets));
  app.use((request, response) => {
    sendRefusal(response, 404, `there is no ${request.path}; the console is at /console/`);
  });
  const onFault: ErrorRequestHandler = (error, request, response, _next) =>
    answerFault(context.log, error, request, response);
  app.use(onFault);
  return app;
}

function apiOf(context: ApiContext): Router {
  const router = Router({ strict: true, caseSensitive: true });
  const person = asPerson(context);
  router.use(writeGuard);
  router.use(sessionRoutes(context));
  const handlers = {
    ...tableHandlers(context),
    ...inspectHandlers(context),
    '/about': aboutHandler(context),
    '/overview': overviewHandler(context),
    '/activity': activityHandler(context),
    '/history': historyHandler(context),
    '/logs': logsHandler(context),
    '/task/:namespace/:pod': taskHandler(context),
    '/task-usage': taskUsageHandler(context),
    '/usage': usageHandler(context),
    '/waste': wasteHandler(context),
    '/past-use': usageHistoryHandler(context),
    '/why-no-offers': offerReasonsHandler(context),
  };
  for (const [path, handler] of Object.entries(handlers)) router.get(path, person(handler));
  router.post('/exec', person(execHandler(context)));
  router.post('/what-if', person(whatIfHandler(context)));
  router.all('/kube/*path', person(kubeHandler(context)));
  router.use((request, response) => {
    sendRefusal(response, 404, `the console has no ${request.method} api${request.path}`);
  });
  return router;
}

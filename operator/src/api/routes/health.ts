import { Router } from 'express';
import { HEALTH_PATH, type OperatorHealth } from '../../../../common/schema/http/operatorHealth.ts';
import type { RouteContext } from '../context.ts';
import { methodNotAllowed } from '../errors.ts';
import { answeredElsewhere, createGuard } from './guard.ts';

/**
 * Serves the leader's health to the console and the command. Unlike `/metrics`, this route does not visit every job
 * and agent.
 */
export function healthRoutes(context: RouteContext): Router {
  const guard = createGuard(context);
  const router = Router({ strict: true, caseSensitive: true });
  router.get(HEALTH_PATH, async (request, response) => {
    if (answeredElsewhere(context.leadership(), request, response)) return;
    if ((await guard(request, response)) !== undefined) response.json(healthOf(context));
  });
  router.all(HEALTH_PATH, methodNotAllowed('GET', 'HEAD'));
  return router;
}

function healthOf(context: RouteContext): OperatorHealth {
  const { views, version, advertisedAddress, operatorApi } = context;
  const {
    leaderChanges,
    drifts,
    unreadable,
    quarantineSeconds,
    journalBehindSeconds,
    journalLostSecondsAgo,
  } = views.processHealth();
  return {
    version,
    leader: advertisedAddress,
    leaderSince: operatorApi.facts().electedMs,
    leaderChanges,
    watches: Object.fromEntries(views.watchStalenessSeconds()),
    drifts,
    unreadable: Object.fromEntries(unreadable),
    quarantineSeconds,
    journalBehindSeconds,
    journalLostSecondsAgo,
    selfChecks: context.selfChecks,
    logUrl: context.logUrl,
  };
}

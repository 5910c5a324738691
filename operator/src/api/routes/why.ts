import { Router } from 'express';
import { z } from 'zod';
import { guardOfJobs } from '../../../../common/access/entryKind.ts';
import { limitOf } from '../../../../common/http/rateLimit.ts';
import {
  MAX_WHY_NAMES,
  type PresentReports,
  WHY_PATH,
} from '../../../../common/schema/http/presentReports.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { RouteContext } from '../context.ts';
import { methodNotAllowed, sendError } from '../errors.ts';
import { reviewVisibility } from '../feed/seenRows.ts';
import { createLeaderGuard, tooManyRequests } from './guard.ts';

/** For each namespace, because an answer costs a reconcile in that namespace's share of the workers. */
const ANSWERS_PER_SECOND = 2;
const BURST = 5;

const Question = z.object({
  kind: z.enum(['ServiceJob', 'AdhocJob', 'Pod']),
  namespace: z.string().regex(/^[a-z0-9-]{1,63}$/),
  names: z.array(z.string().regex(/^[^/]+$/)).max(MAX_WHY_NAMES),
});

/** Explains the present state of jobs, or of the PodSets of Pods, to a caller who may see them. */
export function whyRoutes(context: RouteContext): Router {
  const guard = createLeaderGuard(context);
  const limit = limitOf(context.clock, ANSWERS_PER_SECOND, BURST);
  const router = Router({ strict: true, caseSensitive: true });
  router.get(WHY_PATH, async (request, response) => {
    const principal = await guard(request, response);
    if (principal === undefined) return;
    const { data } = Question.safeParse({
      ...request.query,
      names: [request.query['name']].flat(),
    });
    if (data === undefined) {
      const usage = `Pass namespace, kind (ServiceJob, AdhocJob or Pod), and name up to ${MAX_WHY_NAMES} times`;
      return sendError(response, 400, usage);
    }
    const scope = { ref: guardOfJobs(data.kind) ?? PODS, namespace: data.namespace };
    const visible = await reviewVisibility(context, { principal, response }, [scope]);
    if (visible === undefined) return;
    if (!visible.sees(scope))
      return sendError(response, 403, `You may not list ${scope.ref.plural} in this namespace`);
    if (!limit.take(scope.namespace)) return tooManyRequests(response);
    const reports = await context.views.why(data);
    if (reports === undefined) sendError(response, 503, 'The report was not made in time');
    else response.json({ reports } satisfies PresentReports);
  });
  router.all(WHY_PATH, methodNotAllowed('GET', 'HEAD'));
  return router;
}

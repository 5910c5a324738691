import { Router } from 'express';
import type { VisibleScopes } from '../../../../common/access/visibility.ts';
import { markPartial } from '../../../../common/http/markPartial.ts';
import {
  groupUsage,
  seenUsage,
  USAGE_GROUPINGS,
  USAGE_REPORT_PATH,
  type UsageSums,
} from '../../../../common/model/usageRows.ts';
import { UsageParameters, type UsageQuestion } from '../../../../common/schema/http/usageReport.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import { faultOf } from '../../../../common/schema/mesos/lenient.ts';
import { ROLES } from '../../../../common/schema/mezzoKinds.ts';
import type { RouteContext } from '../context.ts';
import { methodNotAllowed, sendError } from '../errors.ts';
import { reviewVisibility } from '../feed/seenRows.ts';
import { createLeaderGuard } from './guard.ts';

const NO_JOURNAL =
  'the operator has no journal, so usage is not recorded; start it with --journal, or set the chart value journal.store.enabled. To see what is unused right now, run: mezzo top jobs --sort unused';

/** Serves the resource hours of a period. Only the leader knows the running hour. */
export function usageReportRoutes(context: RouteContext): Router {
  const { journal, log } = context;
  const router = Router({ strict: true, caseSensitive: true });
  const guard = createLeaderGuard(context);
  router.get(USAGE_REPORT_PATH, async (request, response) => {
    const principal = await guard(request, response);
    if (principal === undefined) return undefined;
    // 404 would tell the command that the operator is too old.
    if (journal === undefined) return sendError(response, 501, NO_JOURNAL);
    const query = UsageParameters.safeParse(request.query);
    if (!query.success) return sendError(response, 400, faultOf(query.error));
    const { from: fromMs, to: toMs, ...asked } = query.data;
    const withoutJobs = asked.by === 'pool' || asked.by === 'charge';
    const sums = await journal
      .sumUsage({ fromMs, toMs, unwritten: context.unwrittenUsage?.() ?? [], withoutJobs })
      .catch((error: unknown) => log.warn('the journal cannot be read', { error }));
    if (!sums) return sendError(response, 503, 'The journal cannot be read now; retry later');
    const scopes = sums.rows.map(({ namespace }) => ({
      ref: PODS,
      namespace: namespace || undefined,
    }));
    const all = [
      { ref: ROLES },
      { ref: PODS },
      { ref: PODS, namespace: asked.namespace },
      ...scopes,
    ];
    const visibility = await reviewVisibility(context, { principal, response }, all);
    if (visibility === undefined) return undefined;
    const { rows, isWhole } = seenPart(sums, asked, visibility);
    if (!isWhole) markPartial(response);
    const { recorded, missing } = sums;
    return void response.json({ rows, recorded, missing, ...(!isWhole && { partial: true }) });
  });
  router.all(USAGE_REPORT_PATH, methodNotAllowed('GET', 'HEAD'));
  return router;
}

/** `isWhole` follows from the permissions alone, so it does not reveal whether a role has usage. */
function seenPart(
  sums: UsageSums,
  { by, role, namespace: only }: Omit<UsageQuestion, 'from' | 'to'>,
  { sees }: VisibleScopes,
): { readonly rows: readonly object[]; readonly isWhole: boolean } {
  const roles = sees({ ref: ROLES });
  const isAsked = (row: { readonly role: string }) => role === undefined || row.role === role;
  if (by === 'pool') return { rows: roles ? sums.pools.filter(isAsked) : [], isWhole: roles };
  const keys = USAGE_GROUPINGS[by === 'charge' ? 'role' : by];
  const seen = seenUsage(sums.rows.filter(isAsked), {
    roles,
    namespace: (namespace) => sees({ ref: PODS, namespace }),
  });
  return {
    rows: groupUsage(
      seen.filter(({ namespace }) => namespace === (only ?? namespace)),
      keys,
    ),
    isWhole: only
      ? sees({ ref: PODS, namespace: only })
      : roles && (keys === USAGE_GROUPINGS.role || sees({ ref: PODS })),
  };
}

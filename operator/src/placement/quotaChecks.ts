// Decides whether the quotas let a role start one more task. `quotaVeto` checks the limits and then the
// guarantees, in the whole cluster and in the task's pool. Preemption, updates and pending reports ask it.

import type { WaitCause } from '../../../common/model/causes/waitCause.ts';
import { stableJson } from '../../../common/model/hash.ts';
import { poolsWithQuota } from '../allocator/poolRoles.ts';
import { guaranteeVeto } from './guaranteeVeto.ts';
import { isKeptForRollback, limitVeto, tierLimitVeto } from './limitVetoes.ts';
import { type QuotaRequest, type QuotaVeto, requestedPool } from './quotaRequest.ts';
import { type ChargedTask, poolAt, type QuotaUse, useIn } from './quotaUse.ts';

export { type QuotaVeto, replacedBy, requestOn } from './quotaRequest.ts';
export { type ChargedTask, mayBorrow, type QuotaUse, quotaUseOf, withTask } from './quotaUse.ts';

type QuotaCheck = (use: QuotaUse, request: QuotaRequest) => QuotaVeto | undefined;

export const LIMIT_CHECKS: readonly QuotaCheck[] = [
  (use, request) =>
    // Names the cause if the task exceeds a limit only by quota kept for other jobs' rollbacks.
    isKeptForRollback(use, request) ? limitVeto('KeptForRollback', use, request) : undefined,
  (use, request) => limitVeto('RoleLimit', use, request),
  tierLimitVeto,
];
export const GUARANTEE_CHECKS: readonly QuotaCheck[] = [guaranteeVeto];

const QUOTA_CHECKS: readonly QuotaCheck[] = [...LIMIT_CHECKS, ...GUARANTEE_CHECKS];

/** Runs each of `checks` for the cluster and then for the task's pool. Returns the first veto. */
export function quotaVeto(
  use: QuotaUse | undefined,
  request: QuotaRequest,
  checks = QUOTA_CHECKS,
): QuotaVeto | undefined {
  if (use === undefined) return undefined;
  const hasPools = poolsWithQuota(use.roles).size > 0;
  for (const check of checks) {
    const veto = check(use, request) ?? (hasPools ? poolVeto(use, request, [check]) : undefined);
    if (veto !== undefined) return veto;
  }
  return undefined;
}

/** Like `quotaVeto`, but applies only the quotas of the task's pool. */
export function poolVeto(
  use: QuotaUse | undefined,
  request: QuotaRequest,
  checks = QUOTA_CHECKS,
): QuotaVeto | undefined {
  const pool = requestedPool(request);
  // `scope` shows the pool as a cluster of its own. It is undefined if no Quota names the pool.
  const scope = use && useIn(use, pool);
  if (use === undefined || scope === undefined) return undefined;
  // A successor takes over no quota from an old task in another pool.
  const changesPool = request.replaces !== undefined && poolAt(use, request.replaces) !== pool;
  const veto = quotaVeto(
    scope,
    changesPool ? { ...request, replaces: undefined } : request,
    checks,
  );
  if (veto === undefined) return undefined;
  // Only the tasks in this pool count in its quotas.
  const isHere = (task: ChargedTask): boolean => poolAt(use, task) === pool;
  const { isEasedBy, isFutile } = veto;
  return {
    ...veto,
    pool,
    isEasedBy: (task) => isHere(task) && isEasedBy(task),
    ...(isFutile && { isFutile: (task: ChargedTask) => isHere(task) && isFutile(task) }),
  };
}

/**
 * Returns every limit that a request exceeds. The user needs the full list, because raising only
 * one limit would not let the task start.
 */
export function exceededLimitCauses(use: QuotaUse, request: QuotaRequest): readonly WaitCause[] {
  const causes = LIMIT_CHECKS.map((check) => check(use, request)?.causes?.() ?? []);
  // Two checks may find the same limits, or the same unreadable Quota.
  return [...new Map(causes.map((ofCheck) => [stableJson(ofCheck), ofCheck])).values()].flat();
}

// A task may not take room that another role needs to reach its guarantee. `guaranteeVeto` checks this
// for one task, and tells preemption which evictions would help.
//
// Free room on untainted and on tainted agents counts separately, because not every task can use a
// tainted agent. An agent's `Backing` says to which of the two its room belongs, if to any.

import { inPool } from '../../../common/explain/phrases.ts';
import { memoize } from '../../../common/model/memo.ts';
import { amountOf, NO_RESOURCES } from '../../../common/model/resources.ts';
import { isWithin, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { freeBackingOf } from '../allocator/backing.ts';
import { blockingGuarantee } from '../allocator/guaranteeCheck.ts';
import { linkedResources, PoolGuarantees } from '../allocator/poolGuarantees.ts';
import { poolsWithQuota } from '../allocator/poolRoles.ts';
import type { Backing } from '../allocator/types.ts';
import { guaranteedRoles } from '../allocator/unmetGuarantees.ts';
import { withPromised } from '../capacity/quotaLedger.ts';
import { needsNoMore, type QuotaRequest, type QuotaVeto, requestedPool } from './quotaRequest.ts';
import {
  type ChargedTask,
  mayBorrow,
  promisesToHolder,
  type QuotaUse,
  unreserved,
  useIn,
  usesUnreserved,
} from './quotaUse.ts';

/** Returns undefined if no guarantee objects. `use` describes the whole cluster or one pool. */
export function guaranteeVeto(use: QuotaUse, request: QuotaRequest): QuotaVeto | undefined {
  // Guarantees never block a successor that needs no more resources than the old task.
  if (needsNoMore(request)) return undefined;
  const { free = NO_RESOURCES, tainted, anywhere: backingOfAnyAgent } = use;
  const consumption = withoutOwnHolds(use);
  const pools = possiblePools(use, requestedPool(request));
  const room = { consumption, pools, free, tainted, isPreemptible: mayBorrow(request) };
  // For a task without an agent, a veto must hold on every agent, so the backing is a lenient one.
  const backing = request.agent === undefined ? backingOfAnyAgent : freeBackingOf(request.agent);
  const blocking =
    blockingGuarantee(room, request.role, unreserved(request), backing) ??
    blockingInPools(use, request, backing);
  if (blocking === null) return undefined;
  // `limitOf` is unset if the guarantee needs free room. Otherwise it names the role whose limit must
  // leave quota for the guarantee.
  const { resource, limitOf } = blocking;
  const isEasedBy = (task: ChargedTask): boolean =>
    usesUnreserved(task, resource) && (limitOf === undefined || isWithin(task.role, limitOf));
  // Stopping a task that runs within its role's guarantee is normally useless, because the
  // freed room is kept for that guarantee. The exception is a request for a tainted agent:
  // guarantees keep only part of the free room there, so the waiting task may get the rest.
  const isFutile = (task: ChargedTask): boolean =>
    (backing !== 'tainted' || limitOf !== undefined) &&
    isGuaranteed(use, task, resource, request.role);
  return {
    code: 'HeldForGuarantee',
    detail: blocking.role + inPool(use.pool),
    resource,
    limitOf,
    isEasedBy,
    isFutile,
  };
}

/** Returns the consumption minus the room that is held for the asking workload, which its task will use. */
const withoutOwnHolds = memoize((use: QuotaUse) => {
  const subtracted = promisesToHolder(use);
  return subtracted.length === 0 ? use : withPromised(use, [], subtracted);
});

/** Returns the pools with quotas in which the task may be charged. */
function possiblePools(use: QuotaUse, pool: string | undefined): readonly QuotaUse[] {
  const names = pool === undefined ? [...poolsWithQuota(use.roles)] : [pool];
  return names.flatMap((name) => useIn(use, name) ?? []);
}

const poolGuaranteesOf = memoize((use: QuotaUse) => {
  const roomOf = (scope: QuotaUse) => ({
    consumption: scope,
    free: scope.free ?? NO_RESOURCES,
    tainted: scope.tainted,
  });
  const pools = possiblePools(use, undefined);
  const consumption = withoutOwnHolds(use);
  return new PoolGuarantees({ ...roomOf(use), consumption }, pools.map(roomOf));
});

/**
 * The room that a pool keeps for a guarantee is not available to the guarantees and limits of the whole
 * cluster either. Returns the guarantee that blocks the task once this is counted, or null.
 */
function blockingInPools(use: QuotaUse, request: QuotaRequest, backing: Backing = 'untainted') {
  const doPoolsAffectCluster = linkedResources(use.roles).length > 0;
  if (!doPoolsAffectCluster) return null;
  const pool = requestedPool(request);
  const isPreemptible = mayBorrow(request);
  const asking = { role: request.role, pool, backing, isPreemptible };
  return poolGuaranteesOf(use).blocking(asking, unreserved(request));
}

/**
 * Returns true if the task runs within the guarantee of its role or of an ancestor role. If the
 * task ended, its room would be kept for that guarantee. `outsider` is the role that asks for the
 * room. The guarantee of a role R is ignored in two cases:
 * - `outsider` is R or a sub-role of R.
 * - A sub-role of R has its own guarantee, and the task is outside that sub-role. The sub-role's
 *   guarantee may already keep more room free than R's guarantee does.
 */
function isGuaranteed(
  { roles, consumed }: QuotaUse,
  task: ChargedTask,
  resource: string,
  outsider: string,
): boolean {
  const { specs, children } = guaranteedRoles(roles);
  const guaranteeOf = (path: string) => specs.get(path)?.guarantees[resource];
  const hasOtherGuaranteeBelow = (path: string): boolean =>
    (children.get(path) ?? []).some(
      (child) =>
        (guaranteeOf(child) !== undefined && !isWithin(task.role, child)) ||
        hasOtherGuaranteeBelow(child),
    );
  return pathAndAncestors(task.role).some((path) => {
    if (isWithin(outsider, path)) return false;
    const used = amountOf(consumed.get(path) ?? NO_RESOURCES, resource);
    const guarantee = guaranteeOf(path);
    return guarantee !== undefined && used <= guarantee && !hasOtherGuaranteeBelow(path);
  });
}

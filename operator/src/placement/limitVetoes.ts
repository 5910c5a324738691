// Checks whether one more task would take its role, or an ancestor role, above a limit. `limitVeto`
// checks the limits of roles, and `tierLimitVeto` their limits for one tier.
// Both count *promises* too (`use.kept`): quota that is set aside for a coming instance, or for the
// rollback of an update. For a successor, `request.replaces` has the quota of its old task.

import type { WaitCause } from '../../../common/model/causes/waitCause.ts';
import { entryOf, memoize } from '../../../common/model/memo.ts';
import { amountOf, isEmpty } from '../../../common/model/resources.ts';
import { isWithin } from '../../../common/model/rolePaths.ts';
import { limitExcesses, type QuotaExcess, specsByPath } from '../allocator/quotaCheck.ts';
import { type TierExcess, tierExcesses } from '../allocator/tierCheck.ts';
import type { QuotaScope, RoleConsumption } from '../allocator/types.ts';
import { scopeKey } from '../capacity/limits.ts';
import { type LedgerEntry, type QuotaLedger, withPromised } from '../capacity/quotaLedger.ts';
import { withSummedPromises } from '../capacity/summedPromises.ts';
import { keptFrom } from './heldQuota.ts';
import { needsNoMore, type QuotaRequest, type QuotaVeto } from './quotaRequest.ts';
import {
  type ChargedTask,
  promisesToHolder,
  type QuotaUse,
  unreserved,
  usesUnreserved,
} from './quotaUse.ts';

export function limitVeto(
  code: 'KeptForRollback' | 'RoleLimit',
  use: QuotaUse,
  request: QuotaRequest,
): QuotaVeto | undefined {
  const { all, rollbacks } = promisesFor(use, request);
  const excesses = exceededLimits(all, request);
  const [excess] = excesses;
  if (excess === undefined) return undefined;
  const causes = (): readonly WaitCause[] => [
    ...Array.from(
      Map.groupBy(excesses, ({ role }) => role),
      ([role, ofRole]): WaitCause => ({
        code: 'RoleLimit',
        role,
        pool: use.pool,
        excesses: ofRole,
      }),
    ),
    ...rollbackCauses(rollbacks, excesses),
  ];
  const isEasedBy = (task: ChargedTask): boolean =>
    isWithin(task.role, excess.role) && usesUnreserved(task, excess.resource);
  return withRefusedQuota(use, excesses, {
    code,
    ...(use.pool && { detail: use.pool }),
    resource: excess.resource,
    limitOf: excess.role,
    excesses,
    causes,
    isEasedBy,
  });
}

/** True if the task exceeds a limit only because of the rollback quota of other jobs. */
export function isKeptForRollback(use: QuotaUse, request: QuotaRequest): boolean {
  const { rollbacks, all, ofInstances } = promisesFor(use, request);
  return (
    rollbacks.length > 0 &&
    exceededLimits(all, request).length > 0 &&
    exceededLimits(ofInstances, request).length === 0
  );
}

export function tierLimitVeto(use: QuotaUse, request: QuotaRequest): QuotaVeto | undefined {
  const { all, rollbacks } = promisesFor(use, request);
  const excesses = tierExcesses(
    use.roles,
    all.tierUse ?? new Map(),
    request,
    request.replaces?.inTier,
  );
  const [excess] = excesses;
  if (excess === undefined) return undefined;
  const isEasedBy = (task: ChargedTask): boolean =>
    task.tier === excess.tier &&
    isWithin(task.role, excess.role) &&
    amountOf(task.resources, excess.resource) + amountOf(task.revocable, excess.resource) > 0;
  return withRefusedQuota(use, excesses, {
    code: 'TierLimit',
    resource: excess.resource,
    limitOf: excess.role,
    causes: () => [...excesses.map(tierCause), ...rollbackCauses(rollbacks, excesses)],
    isEasedBy,
  });
}

const tierCause = ({ role, tier, ...excess }: TierExcess): WaitCause => ({
  code: excess.requested > excess.limit ? 'LargerThanTierLimit' : 'TierLimit',
  role,
  tier,
  excesses: [excess],
});

/**
 * Adapts the veto if Mezzo has refused the role's Quota, or cannot read it. Its limit may be a typing
 * error, so no task is evicted to get below it. If a role runs 100 CPUs and its new Quota says 10, one
 * task of a high priority would otherwise evict 91 others.
 */
function withRefusedQuota(
  { roles }: QuotaUse,
  excesses: readonly { readonly role: string }[],
  veto: QuotaVeto & Required<Pick<QuotaVeto, 'causes'>>,
): QuotaVeto {
  const spec = excesses.map(({ role }) => specsByPath(roles).get(role)).find((each) => each?.fault);
  if (spec?.fault === undefined) return veto;
  const { fault, path: role } = spec;
  const causes = (): readonly WaitCause[] =>
    fault.kind === 'refused'
      ? [...veto.causes(), { code: 'QuotaRefused', role }]
      : [{ code: 'QuotaUnreadable', role, quota: fault.quota }];
  return { ...veto, causes, isEasedBy: () => false };
}

const exceededLimits = (use: RoleConsumption, request: QuotaRequest): readonly QuotaExcess[] =>
  limitExcesses(use, request.role, unreserved(request), request.replaces?.inRole).filter(
    (excess) => !needsOnlyReservedRoom(excess, request),
  );

/**
 * Whether the task fits into the room of a suspended Reservation (`withheld`), and the role would then
 * use no more than it has reserved. Such room returns to the role even above the limit.
 */
const needsOnlyReservedRoom = (
  { resource, consumed, requested, ...limit }: QuotaExcess,
  { withheld }: QuotaRequest,
): boolean =>
  withheld !== undefined &&
  requested <= amountOf(withheld.resources, resource) &&
  consumed + requested <= amountOf(withheld.reservedIn(limit), resource);

/** The consumption of roles, together with the promises whose quota one task must not use. */
interface WithPromises {
  /** Includes all these promises. */
  readonly all: RoleConsumption;
  /** Includes the promises to instances, but not `rollbacks`. */
  readonly ofInstances: RoleConsumption;
  readonly rollbacks: QuotaLedger;
}

const isRollback = ({ kind }: LedgerEntry): boolean => kind === 'rollback';

const promisesByJob = memoize((_use: QuotaUse) => new Map<string, WithPromises>());

/** Caches `readPromises`, whose result is the same for all agents and checks. */
function promisesFor(use: QuotaUse, request: QuotaRequest): WithPromises {
  if (use.kept.length === 0) return { rollbacks: [], all: use, ofInstances: use };
  const { jobKey, role, tier, priority, onlyReclaims } = request;
  const key = `${jobKey} ${role} ${tier} ${priority} ${onlyReclaims} ${needsNoMore(request)}`;
  return entryOf(promisesByJob(use), key, () => readPromises(use, request));
}

/** Only the sums of the task's role and of its ancestors are complete in the result. */
function readPromises(use: QuotaUse, request: QuotaRequest): WithPromises {
  const kept = keptFrom(withSummedPromises(use.kept, request), request);
  // A successor that needs no more than its old task ignores rollbacks, except under a tier's limit.
  const rollbacks = kept.filter(
    (entry) => isRollback(entry) && (entry.limit.tier || !needsNoMore(request)),
  );
  const instances = kept.filter((entry) => !isRollback(entry));
  const ofInstances = withPromised(use, instances, promisesToHolder(use));
  return { rollbacks, all: withPromised(ofInstances, rollbacks), ofInstances };
}

/** Names the updates whose rollback quota counts in one of these limits. */
function rollbackCauses(
  rollbacks: QuotaLedger,
  limits: readonly QuotaScope[],
): readonly WaitCause[] {
  const keys = limits.map(scopeKey);
  const counted = rollbacks.filter(
    ({ limit, promised }) => keys.includes(limit.key) && !isEmpty(promised),
  );
  const jobs = new Set(counted.map(({ jobKey }) => jobKey.slice(jobKey.indexOf('/') + 1)));
  return jobs.size === 0 ? [] : [{ code: 'KeptForRollback', jobs: [...jobs] }];
}

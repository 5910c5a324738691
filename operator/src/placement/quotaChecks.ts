import { inPool } from '../../../common/explain/phrases.ts';
import type { Veto } from '../../../common/model/causes/veto.ts';
import type { WaitCause } from '../../../common/model/causes/waitCause.ts';
import { stableJson } from '../../../common/model/hash.ts';
import { type Replaced, type TaskGroup, TIER_RANK } from '../../../common/model/job.ts';
import { entryOf, memoize } from '../../../common/model/memo.ts';
import { poolOf } from '../../../common/model/pools.ts';
import {
  add,
  amountOf,
  fits,
  isEmpty,
  min,
  NO_RESOURCES,
  type Resources,
} from '../../../common/model/resources.ts';
import { isWithin, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { freeBackingOf } from '../allocator/backing.ts';
import { blockingGuarantee } from '../allocator/guaranteeCheck.ts';
import { linkedResources, PoolGuarantees } from '../allocator/poolGuarantees.ts';
import { poolsWithQuota } from '../allocator/poolRoles.ts';
import { limitExcesses, type QuotaExcess, specsByPath } from '../allocator/quotaCheck.ts';
import type { TierExcess } from '../allocator/tierCheck.ts';
import { tierExcesses } from '../allocator/tierCheck.ts';
import type { AllocatorAgent, Backing, QuotaScope, RoleConsumption } from '../allocator/types.ts';
import { guaranteedRoles } from '../allocator/unmetGuarantees.ts';
import { scopeKey } from '../capacity/limits.ts';
import { type LedgerEntry, type QuotaLedger, withPromised } from '../capacity/quotaLedger.ts';
import { withSummedPromises } from '../capacity/summedPromises.ts';
import type { AgentHost } from './fitChecks.ts';
import { keptFrom } from './heldQuota.ts';
import {
  type ChargedTask,
  mayBorrow,
  poolAt,
  type QuotaUse,
  unreserved,
  useIn,
} from './quotaUse.ts';

export { type ChargedTask, mayBorrow, type QuotaUse, quotaUseOf, withTask } from './quotaUse.ts';

/** A veto by a limit or by a guarantee. */
export interface QuotaVeto extends Veto {
  /** Set for a veto by a limit. Returns the exceeded limits, for a pending report. */
  readonly causes?: () => readonly WaitCause[];
  /**
   * The name of the lacking resource. If a limit causes the veto, `limitOf` names the role with
   * that limit.
   */
  readonly resource: string;
  readonly limitOf?: string | undefined;
  /** Set if the limit or guarantee is that of a pool. */
  readonly pool?: string | undefined;
  /** The exceeded limits of the task's role and of its ancestor roles. Omits tier limits. */
  readonly excesses?: readonly QuotaExcess[];
  /** Returns true if stopping the given task can help to lift the veto. */
  readonly isEasedBy: (task: ChargedTask) => boolean;
  /**
   * Returns true if stopping the task is useless, because its room would be kept for a guarantee.
   */
  readonly isFutile?: (task: ChargedTask) => boolean;
}

interface QuotaRequest
  extends Pick<TaskGroup, 'jobUid' | 'role' | 'tier' | 'resources' | 'revocable' | 'replaces'>,
    Partial<Pick<TaskGroup, 'jobKey' | 'priority' | 'onlyReclaims' | 'protectedBy'>> {
  /**
   * The agent on which the task would run. If unset, only vetoes that apply on every agent are
   * found, or on every agent of `pool`.
   */
  readonly agent?: AllocatorAgent;
  readonly pool?: string | undefined;
  /** The part of `resources` that would come from reservations. */
  readonly reserved?: Resources;
  readonly withheld?: AgentHost['withheld'];
}

/**
 * Returns the quota that a successor takes over from the old task (`TaskGroup.replaces`). It takes
 * over nothing if its role differs or its tier is higher. The tier matters because the old task may
 * run in borrowed room, and the lending role cannot reclaim room from a higher tier.
 */
export function replacedBy(
  { role, tier }: Pick<TaskGroup, 'role' | 'tier'>,
  old: ChargedTask,
): Replaced | undefined {
  if (role !== old.role || TIER_RANK[tier] > TIER_RANK[old.tier]) return undefined;
  const inTier = tier === old.tier ? add(old.resources, old.revocable) : undefined;
  return { agent: old.agent, unreserved: unreserved(old), inRole: unreserved(old), inTier };
}

/** True for a successor that adds nothing to the consumption of its role. */
const needsNoMore = (request: QuotaRequest): boolean =>
  request.replaces !== undefined && fits(unreserved(request), request.replaces.unreserved);

const exceededLimits = (use: RoleConsumption, request: QuotaRequest): readonly QuotaExcess[] =>
  limitExcesses(use, request.role, unreserved(request), request.replaces?.inRole).filter(
    (excess) => !returnsDespite(excess, request),
  );

/** Whether the task needs only reserved room that `decideReturn` returns past the limit. */
const returnsDespite = (
  { resource, consumed, requested, ...limit }: QuotaExcess,
  { withheld }: QuotaRequest,
): boolean =>
  withheld !== undefined &&
  requested <= amountOf(withheld.resources, resource) &&
  consumed + requested <= amountOf(withheld.reservedIn(limit), resource);

const isRollback = ({ kind }: LedgerEntry): boolean => kind === 'rollback';

const promisesByJob = memoize(
  (_use: QuotaUse) => new Map<string, ReturnType<typeof readPromises>>(),
);

/** Adds the promises that a task must leave to the consumption, once for all agents and checks. */
function promisesFor(use: QuotaUse, request: QuotaRequest): ReturnType<typeof readPromises> {
  if (use.kept.length === 0) return { rollbacks: [], all: use, ofInstances: use };
  const { jobKey, role, tier, priority, onlyReclaims } = request;
  const key = `${jobKey} ${role} ${tier} ${priority} ${onlyReclaims} ${needsNoMore(request)}`;
  return entryOf(promisesByJob(use), key, () => readPromises(use, request));
}

/** Only the sums of the task's role and of its ancestors are complete in the result. */
function readPromises(use: QuotaUse, request: QuotaRequest) {
  const kept = keptFrom(withSummedPromises(use.kept, request), request);
  const rollbacks = kept.filter(
    (entry) => isRollback(entry) && (entry.limit.tier || !needsNoMore(request)),
  );
  const instances = kept.filter((entry) => !isRollback(entry));
  const ofInstances = withPromised(use, instances, ownEntriesOf(use));
  return { rollbacks, all: withPromised(ofInstances, rollbacks), ofInstances };
}

const ownEntriesOf = memoize((use: QuotaUse) => use.kept.filter((of) => of.jobKey === use.holder));

/** Guarantees read this consumption. As in the allocator, only room that is held meets a guarantee. */
const withoutOwnHolds = memoize((use: QuotaUse) =>
  ownEntriesOf(use).length === 0 ? use : withPromised(use, [], ownEntriesOf(use)),
);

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

/** Returns the quota request for one more task on an agent. The task uses reserved room first. */
export const requestOn = (
  { agent, reserved = {}, withheld }: AgentHost,
  group: TaskGroup,
): QuotaRequest => ({
  ...group,
  agent,
  withheld,
  reserved: min(group.resources, reserved),
});

type QuotaCheck = (use: QuotaUse, request: QuotaRequest) => QuotaVeto | undefined;

export const LIMIT_CHECKS: readonly QuotaCheck[] = [
  (use, request) =>
    isKeptForRollback(use, request) ? limitVeto('KeptForRollback', use, request) : undefined,
  (use, request) => limitVeto('RoleLimit', use, request),
  tierLimitVeto,
];
export const GUARANTEE_CHECKS: readonly QuotaCheck[] = [guaranteeVeto];

/**
 * The quota checks that a role must pass to start one more task. They run in this order, and the
 * first one that fails is reported.
 */
const QUOTA_CHECKS: readonly QuotaCheck[] = [...LIMIT_CHECKS, ...GUARANTEE_CHECKS];

function tierLimitVeto(use: QuotaUse, request: QuotaRequest): QuotaVeto | undefined {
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
 * The limit of a refused Quota may be a typing error, so no task is evicted to get below it. If a role
 * runs 100 CPUs and its new Quota says 10, one task of a high priority would otherwise evict 91 others.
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

function guaranteeVeto(use: QuotaUse, request: QuotaRequest): QuotaVeto | undefined {
  // Guarantees never block a successor that needs no more resources than the old task.
  if (needsNoMore(request)) return undefined;
  const { free = NO_RESOURCES, tainted, anywhere } = use;
  const consumption = withoutOwnHolds(use);
  const pools = possiblePools(use, requestedPool(request));
  const room = { consumption, pools, free, tainted, isPreemptible: mayBorrow(request) };
  const backing = request.agent === undefined ? anywhere : freeBackingOf(request.agent);
  const hold =
    blockingGuarantee(room, request.role, unreserved(request), backing) ??
    blockingInPools(use, request, backing);
  if (hold === null) return undefined;
  const { resource, limitOf } = hold;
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
    detail: hold.role + inPool(use.pool),
    resource,
    limitOf,
    isEasedBy,
    isFutile,
  };
}

const requestedPool = ({ agent, pool }: QuotaRequest): string | undefined =>
  agent === undefined ? pool : poolOf(agent).name;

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
  return memoize(
    (consumption: RoleConsumption) =>
      new PoolGuarantees({ ...roomOf(use), consumption }, pools.map(roomOf)),
  );
});

/** Finds a guarantee that blocks the task once the room that pools keep counts in the cluster. */
function blockingInPools(use: QuotaUse, request: QuotaRequest, backing: Backing = 'untainted') {
  if (linkedResources(use.roles).length === 0) return null;
  const [pool, isPreemptible] = [requestedPool(request), mayBorrow(request)];
  const guarantees = poolGuaranteesOf(use)(withoutOwnHolds(use));
  return guarantees.blocking(
    { role: request.role, pool, backing, isPreemptible },
    unreserved(request),
  );
}

const usesUnreserved = (
  { resources, reserved = NO_RESOURCES }: ChargedTask,
  name: string,
): boolean => amountOf(resources, name) > amountOf(reserved, name);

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
  const coversOthers = (path: string): boolean =>
    (children.get(path) ?? []).some(
      (child) =>
        (guaranteeOf(child) !== undefined && !isWithin(task.role, child)) || coversOthers(child),
    );
  return pathAndAncestors(task.role).some(
    (path) =>
      !isWithin(outsider, path) &&
      amountOf(consumed.get(path) ?? NO_RESOURCES, resource) <= (guaranteeOf(path) ?? -1) &&
      !coversOthers(path),
  );
}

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
  const scope = use && useIn(use, pool);
  if (use === undefined || scope === undefined) return undefined;
  const changesPool = request.replaces !== undefined && poolAt(use, request.replaces) !== pool;
  const veto = quotaVeto(
    scope,
    changesPool ? { ...request, replaces: undefined } : request,
    checks,
  );
  if (veto === undefined) return undefined;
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
 * Returns true if the task exceeds a limit only because of the rollback quota of other jobs.
 * Returns false if the task exceeds a limit even without that quota; the `RoleLimit` check reports
 * that case.
 */
export function isKeptForRollback(use: QuotaUse, request: QuotaRequest): boolean {
  const { rollbacks, all, ofInstances } = promisesFor(use, request);
  return (
    rollbacks.length > 0 &&
    exceededLimits(all, request).length > 0 &&
    exceededLimits(ofInstances, request).length === 0
  );
}

function limitVeto(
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

/**
 * Returns every limit that a request exceeds. The user needs the full list, because raising only
 * one limit would not let the task start.
 */
export function exceededLimitCauses(use: QuotaUse, request: QuotaRequest): readonly WaitCause[] {
  const causes = LIMIT_CHECKS.map((check) => check(use, request)?.causes?.() ?? []);
  // Two checks may find the same limits, or the same unreadable Quota.
  return [...new Map(causes.map((ofCheck) => [stableJson(ofCheck), ofCheck])).values()].flat();
}

import { describeWait } from '../../../../common/explain/waits/describeWait.ts';
import { equalJson } from '../../../../common/model/hash.ts';
import { TIERS } from '../../../../common/model/job.ts';
import { amountOf, equal, type Resources, subtract } from '../../../../common/model/resources.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { PoolObject, QuotaObject } from '../../../../common/schema/mezzoKinds.ts';
import { poolNamed } from '../../../../common/schema/poolTable.ts';
import {
  formatQuantity,
  formatResources,
  gpuConflictMessage,
  hasGpuConflict,
} from '../../../../common/schema/quantity.ts';
import type { QuotaScope, TierAmounts } from '../../allocator/types.ts';
import { formatWithZeros, shadowedBy } from '../../capacity/amountsInStatus.ts';
import { scopeKey } from '../../capacity/limits.ts';
import { beyondConsumed, promisedIn, type QuotaLedger } from '../../capacity/quotaLedger.ts';
import {
  hasLimits,
  type QuotaValues,
  quotaAsked,
  quotaInEffect,
  wasAccepted,
} from '../../capacity/quotaValues.ts';
import type { ReservedShare } from '../../capacity/reservedShare.ts';
import { type RoleTable, roleNotFound } from '../../capacity/roleTable.ts';
import { shownConsumed } from '../../capacity/shownConsumed.ts';
import { type ConditionValue, withCondition } from '../../runtime/rules/conditions.ts';
import { withMainCondition } from '../../runtime/rules/progressConditions.ts';
import { decidePoolNames } from './decidePoolNames.ts';
import { decideRoleRecords, deletedRoleCondition } from './decideRoleRecords.ts';
import type { QuotaVerdict } from './judgeQuotas.ts';
import { type ClusterUse, livePools, useOfPool } from './scopeUse.ts';
import { valuesIn, withTreesInEffect } from './treesInEffect.ts';

export interface QuotaFigures extends ClusterUse {
  readonly table: RoleTable;
  readonly ledger: QuotaLedger;
  readonly namespaces: readonly KubeObject[];
  readonly poolObjects: readonly PoolObject[];
  /** Returns the Reservations that count against these limits of the Quota's role. */
  readonly reservedShares: (limits: Resources, pool?: string) => readonly ReservedShare[];
}

type QuotaStatus = NonNullable<QuotaObject['status']>;

/** Computes the status of a Quota. `verdict` is undefined if an older Quota has the same role. */
export function quotaStatus(
  quota: QuotaObject,
  figures: QuotaFigures,
  verdict: QuotaVerdict | undefined,
  nowIso: string,
): QuotaStatus {
  const { table } = figures;
  const generation = quota.metadata.generation ?? 0;
  const observation = { kind: 'Quota', generation, nowIso } as const;
  const winner = table.shadowed.get(`Quota/${quota.metadata.name}`);
  if (winner !== undefined || verdict === undefined) {
    const lost = shadowedBy('Quota', 'spec.role', quota.spec.role, winner ?? 'another');
    return {
      observedGeneration: generation,
      conditions: withMainCondition(quota.status?.conditions, lost, observation),
    };
  }
  const inEffect = effectAfter(quota, verdict);
  const decided = { ...quota, status: { ...quota.status, inEffect } };
  const values = quotaInEffect(decided);
  const { role } = quota.spec;
  const over = overCommitted(quota.spec.role, values, figures);
  const pools = existing(values, figures.poolObjects).map((pool) => ({
    name: pool.name,
    ...consumption({ role, pool: pool.name }, pool, figures),
  }));
  const roles = decideRoleRecords(quota, table, figures.namespaces);
  const unknown =
    deletedRoleCondition(roles, table) ??
    (table.withoutRole.has(role)
      ? roleNotFound(role)
      : decidePoolNames(values, figures.poolObjects, livePools(figures)));
  const ready =
    verdict.kind === 'refused' ? refusal(verdict, decided) : (unknown ?? accepted(quota, over));
  const conditions = withMainCondition(quota.status?.conditions, ready, observation);
  return {
    observedGeneration: generation,
    conditions: withCondition(conditions, over, generation, nowIso),
    inEffect,
    ...(roles.length > 0 && { roles: [...roles] }),
    ...consumption({ role }, values, figures),
    ...(pools.length > 0 && { pools }),
    ...(values.tierLimits === undefined
      ? {}
      : { tiers: tierRows(role, values.tierLimits, figures) }),
  };
}

const existing = ({ pools = [] }: QuotaValues, objects: readonly PoolObject[]) =>
  pools.filter(({ name }) => poolNamed(objects, name) !== undefined);

function consumedIn(scope: QuotaScope, limits: Resources, figures: QuotaFigures): Resources {
  const { role, tier, pool } = scope;
  const use = pool === undefined ? figures : useOfPool(figures, pool);
  const charged = (tier ? figures.tierUse?.get(role)?.[tier] : use.consumed.get(role)) ?? {};
  return shownConsumed(figures.ledger, { ...scope, limits }, charged);
}

/** The chart's policy refuses a resize beyond `headroom`, so that leaves out the promised quota. */
function consumption(
  scope: QuotaScope,
  { limits, guarantees }: QuotaValues,
  figures: QuotaFigures,
) {
  const consumed = consumedIn(scope, limits, figures);
  const promised = promisedIn(figures.ledger, { key: scopeKey(scope) }, beyondConsumed);
  return {
    consumed: formatWithZeros({ ...limits, ...guarantees }, consumed),
    headroom: formatWithZeros(limits, subtract(subtract(limits, consumed), promised)),
  };
}

/** The Ready condition of a quota in effect. It says how a map with both GPU names was read. */
function accepted({ spec }: QuotaObject, over: ConditionValue): ConditionValue {
  const maps = [
    { field: 'spec.guarantees', amounts: spec.guarantees, chosen: 'larger' },
    { field: 'spec.limits', amounts: spec.limits, chosen: 'lower' },
    ...(spec.tierLimits ?? []).map(({ tier, limits }) => ({
      field: `spec.tierLimits of tier ${tier}`,
      amounts: limits,
      chosen: 'lower',
    })),
    ...(spec.pools ?? []).flatMap(({ name, guarantees, limits }) => [
      { field: `guarantees of pool ${name}`, amounts: guarantees, chosen: 'larger' },
      { field: `limits of pool ${name}`, amounts: limits, chosen: 'lower' },
    ]),
  ];
  const notes = maps
    .filter(({ amounts }) => hasGpuConflict(amounts))
    .map(({ field, chosen }) => gpuConflictMessage(field, `the ${chosen} applies`));
  const first =
    over.status === 'True'
      ? 'the quota is in effect, but is not met now: see the condition OverCommitted'
      : IN_EFFECT.message;
  return { ...IN_EFFECT, message: [first, ...notes].join('; ') };
}

const tierRows = (role: string, tierLimits: TierAmounts, figures: QuotaFigures) =>
  TIERS.flatMap((tier) => {
    const limits = tierLimits[tier];
    return limits
      ? { tier, ...consumption({ role, tier }, { limits, guarantees: {} }, figures) }
      : [];
  });

function effectAfter(
  quota: QuotaObject,
  verdict: QuotaVerdict,
): NonNullable<QuotaStatus['inEffect']> {
  if (verdict.kind === 'inEffect')
    return { generation: quota.metadata.generation ?? 0, ...formatValues(quotaAsked(quota)) };
  if (quota.status?.inEffect && wasAccepted(quota)) return quota.status.inEffect;
  const inEffect = { generation: 0 };
  return { ...inEffect, ...formatValues(quotaInEffect({ ...quota, status: { inEffect } })) };
}

function formatValues(values: QuotaValues) {
  const { tierLimits, pools } = values;
  return {
    ...formatAmounts(values),
    ...(pools && { pools: pools.map((pool) => ({ name: pool.name, ...formatAmounts(pool) })) }),
    ...(tierLimits === undefined
      ? {}
      : {
          tierLimits: TIERS.flatMap((tier) => {
            const most = tierLimits[tier];
            return most === undefined ? [] : [{ tier, limits: formatWithZeros(most, most) }];
          }),
        }),
  };
}

const formatAmounts = ({ guarantees, limits }: QuotaValues) => ({
  guarantees: formatResources(guarantees),
  // Keeps zeros: a limit of zero forbids the resource.
  limits: formatWithZeros(limits, limits),
});

/** Adds up all guarantees with these values for a role: in the cluster, and in the role's pools. */
const guaranteedWith = (figures: QuotaFigures, role: string, values: QuotaValues) =>
  withTreesInEffect(figures, (trees, tryValues) => {
    const { guarantees, pools } = valuesIn(trees, role);
    const isCounted = equal(guarantees, values.guarantees) && equalJson(pools, values.pools);
    if (!isCounted && !figures.table.withoutRole.has(role)) tryValues(role, values);
    const inPools = values.pools?.map(({ name }) => [name, trees.inPool(name).ofAll()] as const);
    return { inCluster: trees.ofAll(), inPools: new Map(inPools) };
  });

function refusal(
  { reason, message }: Extract<QuotaVerdict, { kind: 'refused' }>,
  quota: QuotaObject,
): ConditionValue {
  const next = `Mezzo accepts the new amounts as soon as they fit. Until then ${meanwhile(quota)}`;
  return { type: 'Ready', status: 'False', reason, message: `${message}. ${next}.` };
}

function meanwhile(quota: QuotaObject): string {
  const values = quotaInEffect(quota);
  if (wasAccepted(quota)) return `the previous ones apply: ${listAmounts(values)}`;
  return hasLimits(values)
    ? 'the quota guarantees nothing, but no new Pod starts above its limits'
    : 'the quota has no effect';
}

function listAmounts(values: QuotaValues): string {
  const amounts = Object.entries(formatAmounts(values)).flatMap(([field, byName]) =>
    Object.entries(byName).map(([name, amount]) => `${field}.${name} ${amount}`),
  );
  if (values.tierLimits ?? values.pools)
    amounts.push('those of tiers and pools in status.inEffect');
  return amounts.join(', ') || 'none';
}

const IN_EFFECT: ConditionValue = {
  type: 'Ready',
  status: 'True',
  reason: 'InEffect',
  message: 'limits and guarantees hold for the role and its sub-roles',
};

/**
 * Computes the OverCommitted condition. It is True if the cluster cannot meet a quota that is in
 * effect, because it was forced or never accepted, Reservations exceed it, or agents are gone or closed.
 */
function overCommitted(role: string, values: QuotaValues, figures: QuotaFigures): ConditionValue {
  const { limits, guarantees, tierLimits } = values;
  const { capacity, reservedShares, poolObjects } = figures;
  const tierUse = figures.tierUse?.get(role) ?? {};
  const { inCluster, inPools } = guaranteedWith(figures, role, values);
  const excesses = (most: Resources, pool?: string) => {
    const has = consumedIn({ role, pool }, most, figures);
    const exceeded = Object.entries(most).filter(([name, limit]) => amountOf(has, name) > limit);
    const reserved = reservedShares(Object.fromEntries(exceeded), pool);
    return [
      ...aboveLimits(most, has, '').map(inPool(pool)),
      ...reserved.map((share) => describeWait([share])),
    ];
  };
  const parts = [
    ...excesses(limits),
    ...TIERS.flatMap((tier) =>
      aboveLimits(tierLimits?.[tier] ?? {}, tierUse[tier] ?? {}, ` of tier ${tier}`),
    ),
    ...aboveCapacity(guarantees, inCluster, capacity),
    ...existing(values, poolObjects).flatMap((pool) => {
      const use = useOfPool(figures, pool.name);
      return [
        ...excesses(pool.limits, pool.name),
        ...aboveCapacity(pool.guarantees, inPools.get(pool.name) ?? {}, use.capacity).map(
          inPool(pool.name),
        ),
      ];
    }),
  ];
  if (parts.length > 0)
    return {
      type: 'OverCommitted',
      status: 'True',
      reason: 'AboveBounds',
      message: parts.join('; '),
    };
  return {
    type: 'OverCommitted',
    status: 'False',
    reason: 'WithinBounds',
    message: 'consumption is within the limits',
  };
}

const inPool = (pool: string | undefined) => (part: string) =>
  pool === undefined ? part : `in pool ${pool}, ${part}`;

function aboveLimits(limits: Resources, consumed: Resources, of: string): readonly string[] {
  return Object.keys(limits)
    .toSorted()
    .flatMap((name) => {
      const [limit, has] = [amountOf(limits, name), amountOf(consumed, name)];
      if (has <= limit) return [];
      const over = formatQuantity(name, has - limit);
      return [
        `${name}: consumed ${formatQuantity(name, has)} is ${over} above the limit ${formatQuantity(name, limit)}${of}`,
      ];
    });
}

function aboveCapacity(own: Resources, all: Resources, capacity: Resources): readonly string[] {
  const missing = subtract(all, capacity);
  return Object.keys(own)
    .filter((name) => name in missing)
    .sort()
    .map(
      (name) =>
        `${name}: guarantees of all roles add up to ${formatQuantity(name, amountOf(all, name))}, ${formatQuantity(name, amountOf(missing, name))} more than the live nodes have`,
    );
}

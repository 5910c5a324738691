import { TIERS } from '../../../../common/model/job.ts';
import { memoize } from '../../../../common/model/memo.ts';
import { amountOf, equal, type Resources, subtract } from '../../../../common/model/resources.ts';
import type { QuotaObject } from '../../../../common/schema/mezzoKinds.ts';
import {
  formatQuantity,
  formatResources,
  gpuConflictMessage,
  hasGpuConflict,
} from '../../../../common/schema/quantity.ts';
import type { TierUse } from '../../allocator/tierCheck.ts';
import type { TierAmounts } from '../../allocator/types.ts';
import { formatWithZeros, shadowedBy } from '../../capacity/amountsInStatus.ts';
import type { ReservedShare } from '../../capacity/describeReserved.ts';
import {
  type QuotaValues,
  quotaAsked,
  quotaInEffect,
  type RoleTable,
  roleNotFound,
} from '../../capacity/roleTable.ts';
import { type ConditionValue, withCondition } from '../../runtime/rules/conditions.ts';
import { withMainCondition } from '../../runtime/rules/progressConditions.ts';
import { GuaranteeTree, type QuotaVerdict } from './judgeQuotas.ts';

export interface QuotaFigures {
  readonly table: RoleTable;
  readonly consumed: ReadonlyMap<string, Resources>;
  /** Usage of tasks by tier and role. */
  readonly tierUse?: TierUse;
  readonly capacity: Resources;
  /** Returns the Reservations that count against these limits of the Quota's role. */
  readonly reservedShares: (limits: Resources) => readonly ReservedShare[];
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
  const consumed = figures.consumed.get(quota.spec.role) ?? {};
  const tierUse = figures.tierUse?.get(quota.spec.role) ?? {};
  const tree = treeWith(table, decided);
  const over = overCommitted(values, { consumed, tierUse }, tree, figures);
  const unknown = table.withoutRole.has(quota.spec.role)
    ? roleNotFound(quota.spec.role)
    : undefined;
  const ready =
    verdict.kind === 'refused' ? refusal(verdict, inEffect) : (unknown ?? accepted(quota, over));
  const conditions = withMainCondition(quota.status?.conditions, ready, observation);
  return {
    observedGeneration: generation,
    conditions: withCondition(conditions, over, generation, nowIso),
    inEffect,
    consumed: formatWithZeros({ ...values.limits, ...values.guarantees }, consumed),
    headroom: formatWithZeros(values.limits, subtract(values.limits, consumed)),
    ...(values.tierLimits === undefined ? {} : { tiers: tierRows(values.tierLimits, tierUse) }),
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

function tierRows(limits: TierAmounts, use: TierAmounts): NonNullable<QuotaStatus['tiers']> {
  return TIERS.flatMap((tier) => {
    const most = limits[tier];
    if (most === undefined) return [];
    const has = use[tier] ?? {};
    return [
      {
        tier,
        consumed: formatWithZeros(most, has),
        headroom: formatWithZeros(most, subtract(most, has)),
      },
    ];
  });
}

function effectAfter(
  quota: QuotaObject,
  verdict: QuotaVerdict,
): NonNullable<QuotaStatus['inEffect']> {
  if (verdict.kind === 'refused') return quota.status?.inEffect ?? { generation: 0 };
  const { guarantees, limits, tierLimits } = quotaAsked(quota);
  return {
    generation: quota.metadata.generation ?? 0,
    guarantees: formatResources(guarantees),
    // Keeps zeros: a limit of zero forbids the resource.
    limits: formatWithZeros(limits, limits),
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

const valuesIn = memoize(
  (specs: RoleTable['specs']): ReadonlyMap<string, QuotaValues> =>
    new Map(specs.map((spec) => [spec.path, spec])),
);
const treeOf = memoize((specs: RoleTable['specs']) => new GuaranteeTree(valuesIn(specs)));

function treeWith({ specs, withoutRole }: RoleTable, decided: QuotaObject): GuaranteeTree {
  const [{ role }, values] = [decided.spec, quotaInEffect(decided)];
  const counted = valuesIn(specs).get(role)?.guarantees ?? {};
  if (withoutRole.has(role) || equal(counted, values.guarantees)) return treeOf(specs);
  return new GuaranteeTree(new Map(valuesIn(specs)).set(role, values));
}

function refusal(
  { reason, message }: Extract<QuotaVerdict, { kind: 'refused' }>,
  { generation }: { readonly generation: number },
): ConditionValue {
  const meanwhile =
    generation === 0
      ? 'Until then the quota has no effect.'
      : `Until then generation ${generation} stays in effect (status.inEffect).`;
  return { type: 'Ready', status: 'False', reason, message: `${message}. ${meanwhile}` };
}

const IN_EFFECT: ConditionValue = {
  type: 'Ready',
  status: 'True',
  reason: 'InEffect',
  message: 'limits and guarantees hold for the role and its sub-roles',
};

/**
 * Computes the OverCommitted condition. It is True if the cluster cannot meet a quota that is in
 * effect, because the quota was forced, Reservations exceed it, or agents are gone or closed.
 */
function overCommitted(
  { limits, guarantees, tierLimits }: QuotaValues,
  { consumed, tierUse }: { readonly consumed: Resources; readonly tierUse: TierAmounts },
  tree: GuaranteeTree,
  { capacity, reservedShares }: QuotaFigures,
): ConditionValue {
  const exceeded = Object.entries(limits).filter(
    ([name, limit]) => amountOf(consumed, name) > limit,
  );
  const parts = [
    ...aboveLimits(limits, consumed, ''),
    ...reservedShares(Object.fromEntries(exceeded)).map(({ message }) => message),
    ...TIERS.flatMap((tier) =>
      aboveLimits(tierLimits?.[tier] ?? {}, tierUse[tier] ?? {}, ` of tier ${tier}`),
    ),
  ];
  const all = tree.ofAll();
  for (const name of Object.keys(guarantees).toSorted()) {
    const missing = amountOf(all, name) - amountOf(capacity, name);
    if (missing > 0)
      parts.push(
        `${name}: guarantees of all roles add up to ${formatQuantity(name, amountOf(all, name))}, ${formatQuantity(name, missing)} more than the live agents have`,
      );
  }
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

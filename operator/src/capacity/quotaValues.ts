// Says which guarantees and limits of a Quota apply. They can differ from its spec, because Mezzo
// validates each spec, and records the last accepted one in `status.inEffect`.

import { memoize } from '../../../common/model/memo.ts';
import type { QuotaObject } from '../../../common/schema/mezzoKinds.ts';
import { parseLimits, parseResources } from '../../../common/schema/quantity.ts';
import type { RoleSpec } from '../allocator/types.ts';
import { hasSubstituteLimits } from '../runtime/rules/substituteLimits.ts';

/** The amounts of a quota, as the allocator applies them. */
export type QuotaValues = Pick<
  RoleSpec,
  'guarantees' | 'limits' | 'tierLimits' | 'pools' | 'fault'
>;

/**
 * Returns the values in effect. While a changed spec is rejected or not yet validated, the last
 * accepted values stay. The spec of a new Quota applies at once. If it is then refused, it loses
 * its guarantees but keeps its limits, so that a mistake lifts no limit.
 */
export function quotaInEffect(quota: QuotaObject | undefined): QuotaValues {
  if (quota === undefined) return NO_QUOTA;
  const { spec, status, metadata } = quota;
  // The cache gives a Quota with an invalid spec limits of 0, so that its role starts nothing.
  if (hasSubstituteLimits(quota))
    return { ...quotaAsked(quota), fault: { kind: 'unreadable', quota: metadata.name } };
  const recorded = status?.inEffect;
  const specApplies =
    spec.force === true ||
    recorded === undefined ||
    recorded.generation === (metadata.generation ?? 0);
  if (specApplies) return quotaAsked(quota);
  if (wasAccepted(quota)) return valuesOf(recorded);
  const fault = { kind: 'refused', quota: metadata.name } as const;
  return { ...withoutGuarantees(quotaAsked(quota)), fault };
}

/** True if any spec of this Quota was ever accepted. A refused new Quota records generation 0. */
export const wasAccepted = ({ status }: QuotaObject): boolean =>
  (status?.inEffect?.generation ?? 0) > 0;

/** True if the values limit anything: in the cluster, in a tier or in a pool. */
export const hasLimits = ({ limits, tierLimits = {}, pools = [] }: QuotaValues): boolean =>
  [limits, ...Object.values(tierLimits), ...pools.map((pool) => pool.limits)].some(
    (amounts) => Object.keys(amounts).length > 0,
  );

/** Returns the values in a quota's spec, whether or not they are in effect. */
export const quotaAsked = (quota: QuotaObject): QuotaValues => valuesOf(quota.spec);

/** Returns the values to display: the spec's until it has been validated, then those in effect. */
export const quotaShown = (quota: QuotaObject): QuotaValues =>
  quota.status?.observedGeneration === quota.metadata.generation
    ? quotaInEffect(quota)
    : quotaAsked(quota);

export const NO_QUOTA: QuotaValues = { guarantees: {}, limits: {} };

const valuesOf = memoize(
  ({
    guarantees,
    limits,
    tierLimits,
    pools,
  }: Pick<QuotaObject['spec'], Exclude<keyof QuotaValues, 'fault'>>): QuotaValues => ({
    guarantees: parseResources(guarantees),
    limits: parseLimits(limits),
    ...(pools && {
      pools: pools.map((pool) => ({
        name: pool.name,
        guarantees: parseResources(pool.guarantees),
        limits: parseLimits(pool.limits),
      })),
    }),
    ...(tierLimits && {
      tierLimits: Object.fromEntries(
        tierLimits.map((tierLimit) => [tierLimit.tier, parseLimits(tierLimit.limits)]),
      ),
    }),
  }),
);

export const withoutGuarantees = (values: QuotaValues): QuotaValues => ({
  ...values,
  guarantees: {},
  ...(values.pools && { pools: values.pools.map((pool) => ({ ...pool, guarantees: {} })) }),
});

import type { QuotaObject } from '../../../../common/schema/mezzoKinds.ts';
import { type Amounts, namesIn, RESOURCES, type Resource, readAmounts, sum } from './amounts.ts';

// The rules by which a Quota is accepted or refused. The safety checks apply them to the worst
// figures that a lagging operator can have seen, and `model/observed/quotaLedger.ts` to the exact ones.
// Source: docs/concepts/roles-and-quotas.md, "When a quota is refused".

export interface Quota {
  readonly role: string;
  readonly guarantees: Amounts;
  readonly limits: Amounts;
  readonly tierLimits: { readonly [tier: string]: Amounts };
  /** Set if the Quota was never accepted. */
  readonly isRefused?: boolean;
  readonly pools?: { readonly [pool: string]: Pick<Quota, 'guarantees' | 'limits'> };
}

export function readQuota(
  role: string,
  values: Pick<QuotaObject['spec'], 'guarantees' | 'limits' | 'tierLimits' | 'pools'>,
): Quota {
  const { guarantees, limits, tierLimits = [], pools } = values;
  return {
    role,
    guarantees: readAmounts(guarantees),
    limits: readAmounts(limits),
    tierLimits: Object.fromEntries(tierLimits.map((row) => [row.tier, readAmounts(row.limits)])),
    ...(pools && {
      pools: Object.fromEntries(
        pools.map((row) => [
          row.name,
          { guarantees: readAmounts(row.guarantees), limits: readAmounts(row.limits) },
        ]),
      ),
    }),
  };
}

export const hasGuarantee = (quota: Quota): boolean =>
  [quota, ...Object.values(quota.pools ?? {})].some(
    ({ guarantees }) => namesIn(guarantees).length > 0,
  );

/** Returns a Quota as if the pool were the whole cluster. */
export const quotaIn = ({ role, pools, isRefused }: Quota, pool: string): Quota => ({
  role,
  ...(isRefused && { isRefused }),
  guarantees: {},
  limits: {},
  tierLimits: {},
  ...pools?.[pool],
});

export const quotasIn = (quotas: readonly Quota[], pool: string): readonly Quota[] =>
  quotas.map((quota) => quotaIn(quota, pool));

/** Returns the pools for which one of the Quotas has an entry. */
export const poolsNamedBy = (quotas: readonly Quota[]): readonly string[] => [
  ...new Set(quotas.flatMap(({ pools = {} }) => Object.keys(pools))),
];

/** Returns the roles directly below `parent` that have a quota or a descendant with one. */
export function childrenOf(
  quotas: readonly Quota[],
  parent: string | undefined,
): readonly string[] {
  const depth = parent === undefined ? 1 : parent.split('/').length + 1;
  const children = quotas
    .filter(({ role }) => parent === undefined || role.startsWith(`${parent}/`))
    .map(({ role }) => role.split('/', depth).join('/'));
  return [...new Set(children)];
}

/**
 * Returns the amount that is guaranteed to the roles below `parent`, or to all roles. If a role has
 * several specs, the highest guarantee counts.
 */
export const guaranteedBelow = (
  quotas: readonly Quota[],
  parent: string | undefined,
  name: Resource,
): number => sum(childrenOf(quotas, parent), (child) => guaranteedTo(quotas, child, name));

const guaranteedTo = (quotas: readonly Quota[], path: string, name: Resource): number =>
  Math.max(
    guaranteedBelow(quotas, path, name),
    ...quotas.map(({ role, guarantees }) => (role === path && guarantees[name]) || 0),
  );

/** The figures with which a spec is compared. */
export interface Figures {
  /** The spec that the role has in effect. Without it, every amount counts as new. */
  readonly former?: Quota | undefined;
  /** The specs that count beside the new one. */
  readonly others: readonly Quota[];
  readonly consumed: (name: Resource, pool?: string) => number;
  readonly heldByTier: (tier: string, name: Resource) => number;
  /** Returns the sum over the live agents of the cluster or of a pool. */
  readonly capacity: (name: Resource, pool?: string) => number;
  readonly hasLiveAgents: (pool: string) => boolean;
}

/** Whether the spec is refused unless it is forced. */
export const isRefused = (asked: Quota, figures: Figures): boolean =>
  isRefusedInTree(asked, figures) ||
  poolsNamedBy([asked]).some((pool) =>
    isRefusedInTree(quotaIn(asked, pool), {
      ...figures,
      former: figures.former && quotaIn(figures.former, pool),
      others: quotasIn(figures.others, pool),
      consumed: (name) => figures.consumed(name, pool),
      capacity: (name) => (figures.hasLiveAgents(pool) ? figures.capacity(name, pool) : Infinity),
    }),
  ) ||
  RESOURCES.some((name) => isRefusedAcrossPools(asked, figures, name));

/** Whether the guarantees in pools add up to more than the cluster or one of its limits allows. */
function isRefusedAcrossPools(asked: Quota, figures: Figures, name: Resource): boolean {
  const { former = readQuota(asked.role, {}), others } = figures;
  const after = [...others, asked];
  const pools = poolsNamedBy(after);
  if (pools.length === 0) return false;
  const live = pools.filter(figures.hasLiveAgents);
  const own = ({ guarantees }: Quota): number => guarantees[name] ?? 0;
  const limit = ({ limits }: Quota): number => limits[name] ?? Infinity;
  const isRaisedIn = (pool: string) => own(quotaIn(asked, pool)) > own(quotaIn(former, pool));
  const inPools = (role: string, among = pools): number =>
    sum(among, (pool) => guaranteedTo(quotasIn(after, pool), role, name));
  const owedBelow = (parent?: string): number =>
    sum(childrenOf(after, parent), (role) =>
      Math.max(guaranteedTo(after, role, name), inPools(role, live), owedBelow(role)),
    );
  const ancestors = others.filter(({ role }) => asked.role.startsWith(`${role}/`));
  const reasons = {
    GuaranteeAboveLimit: sum(pools, (pool) => own(quotaIn(asked, pool))) > limit(asked),
    GuaranteesAboveParent:
      pools.some(isRaisedIn) && ancestors.some((quota) => inPools(quota.role) > limit(quota)),
    BelowGuaranteesOfChildren:
      (pools.some(isRaisedIn) || limit(asked) < limit(former)) &&
      inPools(asked.role) > limit(asked),
    GuaranteesAboveCapacity:
      (live.some(isRaisedIn) || own(asked) > own(former)) && owedBelow() > figures.capacity(name),
  };
  return Object.values(reasons).includes(true);
}

/** Applies the rules to the quotas of the cluster alone, or of one pool alone. */
function isRefusedInTree(asked: Quota, figures: Figures): boolean {
  const { former, others } = figures;
  const after = [...others, asked];
  return RESOURCES.some((name) => {
    const isLoweredBelow = (
      amount: () => number,
      field: (quota: Quota) => Amounts | undefined,
    ): boolean => {
      const bound = field(asked)?.[name] ?? Infinity;
      return bound < ((former && field(former)?.[name]) ?? Infinity) && bound < amount();
    };
    const isRaised = (asked.guarantees[name] ?? 0) > (former?.guarantees[name] ?? 0);
    const below = (parent?: string): number => guaranteedBelow(after, parent, name);
    const reasons = {
      LimitBelowConsumption: isLoweredBelow(
        () => figures.consumed(name),
        ({ limits }) => limits,
      ),
      TierLimitBelowConsumption: Object.keys(asked.tierLimits).some((tier) =>
        isLoweredBelow(
          () => figures.heldByTier(tier, name),
          ({ tierLimits }) => tierLimits[tier],
        ),
      ),
      GuaranteesAboveParent:
        isRaised &&
        others.some(
          ({ role, guarantees, limits }) =>
            asked.role.startsWith(`${role}/`) &&
            below(role) > (guarantees[name] ?? limits[name] ?? Infinity),
        ),
      BelowGuaranteesOfChildren: (['limits', 'guarantees'] as const).some((field) =>
        isLoweredBelow(
          () => below(asked.role),
          (quota) => quota[field],
        ),
      ),
      GuaranteesAboveCapacity: isRaised && below() > figures.capacity(name),
    };
    return Object.values(reasons).includes(true);
  });
}

import type { QuotaObject } from '../../../../common/schema/mezzoKinds.ts';
import { type Amounts, RESOURCES, type Resource, readAmounts, sum } from './amounts.ts';

// The rules by which a Quota is accepted or refused. The safety checks apply them to the worst
// figures that a lagging operator can have seen, and `untidy/quotas.ts` to the exact ones.
// Source: docs/concepts/roles-and-quotas.md, "When a quota is refused".

export interface Quota {
  readonly role: string;
  readonly guarantees: Amounts;
  readonly limits: Amounts;
  readonly tierLimits: { readonly [tier: string]: Amounts };
}

export function readQuota(
  role: string,
  values: Pick<QuotaObject['spec'], 'guarantees' | 'limits' | 'tierLimits'>,
): Quota {
  const { guarantees, limits, tierLimits = [] } = values;
  return {
    role,
    guarantees: readAmounts(guarantees),
    limits: readAmounts(limits),
    tierLimits: Object.fromEntries(tierLimits.map((row) => [row.tier, readAmounts(row.limits)])),
  };
}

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
): number =>
  sum(childrenOf(quotas, parent), (child) =>
    Math.max(
      guaranteedBelow(quotas, child, name),
      ...quotas.map(({ role, guarantees }) => (role === child && guarantees[name]) || 0),
    ),
  );

/** The figures with which a spec is compared. */
export interface Figures {
  /** The spec that the role has in effect. Without it, every amount counts as new. */
  readonly former?: Quota | undefined;
  /** The specs that count beside the new one. */
  readonly others: readonly Quota[];
  readonly consumed: (name: Resource) => number;
  readonly heldByTier: (tier: string, name: Resource) => number;
  /** Returns the sum over the live agents. */
  readonly capacity: (name: Resource) => number;
}

/** Whether the spec is refused unless it is forced. */
export function isRefused(asked: Quota, figures: Figures): boolean {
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

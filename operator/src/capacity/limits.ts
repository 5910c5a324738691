// The one check of limits that every start passes (`findOverrun`), and its parts: which limits
// apply to a task, and how much the task counts in each.

import { TIERS } from '../../../common/model/job.ts';
import { memoize } from '../../../common/model/memo.ts';
import { poolOf } from '../../../common/model/pools.ts';
import {
  add,
  amountOf,
  isEmpty,
  NO_RESOURCES,
  type Resources,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import { isWithin, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { formatQuantity } from '../../../common/schema/quantity.ts';
import { chargeReservations } from '../allocator/chargeReservations.ts';
import { specsByPath } from '../allocator/quotaCheck.ts';
import type {
  Allocation,
  AllocatorAgent,
  Charge,
  Inherited,
  QuotaScope,
  RoleSpec,
} from '../allocator/types.ts';

/** The limits of a role, of one of its tiers, or of its use of one pool. Sub-roles count in them. */
export interface Limit extends QuotaScope {
  readonly key: string;
  /** Empty if the Quota has only guarantees there. */
  readonly amounts: Resources;
}

/** The present use of all limits: live Pods, launches in flight and Reservations. */
export interface LimitUse {
  readonly roles: readonly RoleSpec[];
  used(limit: Limit): Resources;
  /** True if the Quota that sets the limit is forced, or the use exceeds the limit. */
  isOverCommitted(limit: Limit): boolean;
}

export interface Overrun {
  readonly limit: Limit;
  readonly resource: string;
  /** The use of the limit with the new task. It includes `promised`. */
  readonly total: number;
  readonly promised: number;
}

export const scopeKey = ({ role, tier, pool }: QuotaScope): string => `${role} ${tier} ${pool}`;

const limitsOf = memoize(({ path: role, tierLimits = {}, pools = [], ...own }: RoleSpec) =>
  [
    { role, ...own },
    ...TIERS.map((tier) => ({ role, tier, limits: tierLimits[tier] ?? {}, guarantees: {} })),
    ...pools.map(({ name: pool, ...quota }) => ({ role, pool, ...quota })),
  ]
    .filter(({ limits, guarantees }) => Object.keys(limits).length > 0 || !isEmpty(guarantees))
    .map(({ limits, ...scope }): Limit => ({ ...scope, key: scopeKey(scope), amounts: limits })),
);

/** True if the task counts in the scope. A scope without a tier or a pool has all tiers or pools. */
const covers = ({ role, tier, pool }: QuotaScope, task: QuotaScope): boolean =>
  (tier === undefined || tier === task.tier) &&
  (pool === undefined || pool === task.pool) &&
  isWithin(task.role, role);

/** Returns the limits that apply to a task, starting with the nearest role. */
export const limitsOn = (roles: readonly RoleSpec[], task: QuotaScope): readonly Limit[] =>
  pathAndAncestors(task.role)
    .flatMap((path) => specsByPath(roles).get(path) ?? [])
    .flatMap((spec) => limitsOf(spec).filter((limit) => covers(limit, task)));

/**
 * Returns how much a task counts in a limit. Its revocable resources, and those for which a
 * Reservation is charged already, count only in the limits of its tier.
 */
export function chargeOf(task: Charge | undefined, scope: QuotaScope): Resources {
  if (task === undefined || !covers(scope, task)) return NO_RESOURCES;
  const { resources, revocable = NO_RESOURCES, reserved = NO_RESOURCES } = task;
  return scope.tier === undefined ? subtract(resources, reserved) : add(resources, revocable);
}

export const totalChargeOf = (tasks: readonly Charge[], scope: QuotaScope): Resources =>
  sumOf(tasks.map((task) => chargeOf(task, scope)));

/** Returns the charge of a task on its agent. It gets the part of Reservations that `others` leave unused. */
export function chargeOn(
  agent: AllocatorAgent | undefined,
  task: Allocation,
  others: () => readonly Allocation[] = () => [],
): Charge {
  const charged = agent?.reservations.length ? chargeReservations(agent, [...others(), task]) : [];
  return { ...task, pool: poolOf(agent).name, reserved: charged.at(-1)?.reserved };
}

/**
 * The rule of every start: the present use and the new task together fit every limit of the task's
 * roles, tier and pool. Returns the first limit that they exceed. For new work, `promisedIn` adds
 * the quota that is promised to other tasks.
 *
 * There is one exception. Under a forced or over-committed Quota, a successor may take over the
 * amount of its old task. Otherwise an update would take the service down.
 */
export function findOverrun(
  use: LimitUse,
  task: Charge & { readonly inherits?: Inherited | undefined },
  promisedIn: (limit: Limit) => Resources = () => NO_RESOURCES,
): Overrun | undefined {
  // The charge of a successor's old task. Only an update sets its `mayPassLimit`.
  const { inherits } = task;
  for (const limit of limitsOn(use.roles, task)) {
    const takesOver =
      inherits?.mayPassLimit && (inherits.wasOverCommitted || use.isOverCommitted(limit));
    const charge = chargeOf(task, limit);
    const exempt = takesOver ? chargeOf(inherits, limit) : {};
    for (const [resource, amount] of Object.entries(limit.amounts)) {
      if (amountOf(charge, resource) <= amountOf(exempt, resource)) continue;
      const promised = amountOf(promisedIn(limit), resource);
      const total = amountOf(use.used(limit), resource) + promised + amountOf(charge, resource);
      if (total > amount) return { limit, resource, total, promised };
    }
  }
  return undefined;
}

/** Returns the end of a sentence: "takes role `web` to cpus 4, above its limit of 3". */
export function describeOverrun({ limit, resource, total, promised }: Overrun): string {
  const { role, tier, pool, amounts } = limit;
  const text = (amount: number): string => formatQuantity(resource, amount);
  const holder = `${tier === undefined ? '' : `tier ${tier} of `}role \`${role}\``;
  const where = pool === undefined ? '' : ` in pool ${pool}`;
  const counting = promised === 0 ? '' : ` (counting ${text(promised)} reserved for other tasks)`;
  return `takes ${holder} to ${resource} ${text(total)}${where}${counting}, above its limit of ${text(amountOf(amounts, resource))}`;
}

import type { RolePath } from '../../../common/model/ids.ts';
import { TIERS } from '../../../common/model/job.ts';
import { amountOf } from '../../../common/model/resources.ts';
import { consumptionWithoutOffers } from '../../../operator/src/allocator/quotaCheck.ts';
import {
  type TierTask,
  tierExcesses,
  tierUseOf,
} from '../../../operator/src/allocator/tierCheck.ts';
import type { AllocatorSnapshot, RoleSpec } from '../../../operator/src/allocator/types.ts';
import { amountsFault, inUnits } from './amounts.ts';
import type { EventOf } from './events.ts';
import { rolePathFault } from './faults.ts';

/** The quotas, weights and sorters of roles, in the allocator's input format. */
export class Policies {
  readonly #specs = new Map<RolePath, RoleSpec>();
  /** Roles that have a quota, even an empty one. */
  readonly withQuota = new Set<RolePath>();
  readonly #mode: 'mezzo' | 'mesos';

  constructor(mode: 'mezzo' | 'mesos') {
    this.#mode = mode;
  }

  specs(): readonly RoleSpec[] {
    return [...this.#specs.values()];
  }

  #change(path: RolePath, change: Partial<RoleSpec>): void {
    const before = this.#specs.get(path) ?? { path, weightMilli: 1000, guarantees: {}, limits: {} };
    this.#specs.set(path, { ...before, ...change });
  }

  setQuota(event: EventOf<'setQuota'>, snapshot: AllocatorSnapshot): string | undefined {
    const fault = this.#quotaFault(event, snapshot);
    if (fault !== undefined) return fault;
    const { role, guarantees, limits, tierLimits = {} } = event;
    this.#change(role, { guarantees, limits, tierLimits });
    this.withQuota.add(role);
    return undefined;
  }

  removeQuota(role: RolePath): void {
    if (!this.withQuota.delete(role)) return;
    const { tierLimits: _, ...rest } = this.#specs.get(role) as RoleSpec;
    this.#specs.set(role, { ...rest, guarantees: {}, limits: {} });
  }

  setWeight({ role, weightMilli }: EventOf<'setWeight'>): string | undefined {
    const fault = rolePathFault(role);
    if (fault !== undefined) return fault;
    if (!Number.isSafeInteger(weightMilli) || weightMilli <= 0)
      return `weight ${weightMilli / 1000} of role ${role} is not positive (in whole thousandths)`;
    this.#change(role, { weightMilli });
    return undefined;
  }

  setSorter({ role, sorter }: EventOf<'setSorter'>): string | undefined {
    const fault = rolePathFault(role);
    if (fault === undefined) this.#change(role, { sorter });
    return fault;
  }

  #quotaFault(event: EventOf<'setQuota'>, snapshot: AllocatorSnapshot): string | undefined {
    const { role, guarantees, limits } = event;
    const fault =
      rolePathFault(role) ??
      amountsFault(`guarantee of ${role}`, guarantees) ??
      amountsFault(`limit of ${role}`, limits);
    if (fault !== undefined) return fault;
    if (this.#mode === 'mesos' && role.includes('/'))
      return `quota on nested role ${role}: top-level roles only`;
    const tierFault = tierLimitsFault(event, snapshot);
    if (tierFault !== undefined) return tierFault;
    const used = consumptionWithoutOffers(snapshot).consumed.get(role) ?? {};
    for (const name in limits) {
      const limit = `limit ${name} ${inUnits(name, amountOf(limits, name))} of role ${role}`;
      if (amountOf(guarantees, name) > amountOf(limits, name))
        return `the guarantee of ${name} ${inUnits(name, amountOf(guarantees, name))} is above its limit: ${limit}`;
      if (event.force !== true && amountOf(used, name) > amountOf(limits, name))
        return `${limit} is below use: it consumes ${name} ${inUnits(name, amountOf(used, name))}`;
    }
    return undefined;
  }
}

/** Returns the running tasks with their tiers. */
export const tierTasksOf = (snapshot: AllocatorSnapshot): readonly TierTask[] =>
  snapshot.allocations
    .filter((allocation) => allocation.kind === 'task')
    .map((allocation) => ({ ...allocation, tier: allocation.tier ?? 'production' }));

function tierLimitsFault(
  { role, tierLimits, force }: EventOf<'setQuota'>,
  snapshot: AllocatorSnapshot,
): string | undefined {
  const use = tierUseOf(tierTasksOf(snapshot)).get(role);
  for (const tier of TIERS) {
    const limits = tierLimits?.[tier] ?? {};
    const fault = amountsFault(`limit of tier ${tier} of ${role}`, limits);
    if (fault !== undefined) return fault;
    for (const name in limits) {
      const [limit, used] = [amountOf(limits, name), amountOf(use?.[tier] ?? {}, name)];
      if (force !== true && used > limit)
        return `limit ${name} ${inUnits(name, limit)} of tier ${tier} of role ${role} is below use: its tasks hold ${name} ${inUnits(name, used)}`;
    }
  }
  return undefined;
}

/** Describes the tier limit that a launch would exceed, if any. */
export function launchFault(snapshot: AllocatorSnapshot, task: TierTask): string | undefined {
  const [excess = null] = tierExcesses(snapshot.roles, tierUseOf(tierTasksOf(snapshot)), task);
  if (excess === null) return undefined;
  const { role, tier, resource: name, limit, consumed, requested } = excess;
  const amount = (of: number): string => `${name} ${inUnits(name, of)}`;
  return (
    `the quota of role ${role} limits tier ${tier} to ${amount(limit)}: ` +
    `its tasks hold ${amount(consumed)}, and these take ${amount(requested)} more`
  );
}

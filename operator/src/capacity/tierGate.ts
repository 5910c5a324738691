import { rolePath } from '../../../common/model/ids.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { formatQuantity } from '../../../common/schema/quantity.ts';
import { type TierExcess, TierMeter } from '../allocator/tierCheck.ts';
import type { RoleSpec } from '../allocator/types.ts';
import type { World } from '../runtime/world.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import { isLaunchCached, ledgerOf } from './ledger.ts';
import { roleTableOf } from './roleTable.ts';
import { taskTableOf } from './taskTable.ts';

interface TierGateOptions {
  readonly world: Pick<World, 'pods' | 'roles' | 'quotas'>;
  readonly assumed: () => readonly Pod[];
}

/**
 * Enforces tier limits at launch. The allocator cannot enforce them alone, because Pods have a tier
 * but offers do not.
 */
export class TierGate {
  readonly #options: TierGateOptions;

  constructor(options: TierGateOptions) {
    this.#options = options;
  }

  /**
   * Returns a meter that counts live and launching tasks. Returns undefined if no tier limit
   * applies to the role.
   */
  meter(role?: string): TierMeter | undefined {
    const { world, assumed } = this.#options;
    const { specs } = this.#table();
    const limited = limitedRoles(specs);
    if (limited.size === 0) return undefined;
    if (role !== undefined && pathAndAncestors(role).every((path) => !limited.has(path)))
      return undefined;
    const launching = assumed().filter((pod) => !isLaunchCached(world.pods, pod));
    const limits = [...limited.values()];
    return new TierMeter(limits, ledgerOf([], launching).tasks, taskTableOf(world.pods).sums.tiers);
  }

  /**
   * Checks a Pod against the tier limits. If it may start, counts it and returns undefined.
   * Otherwise returns the reason.
   */
  admit(meter: TierMeter | undefined, pod: Pod): string | undefined {
    if (meter === undefined) return undefined;
    const task = taskViewOf(pod);
    const excess = meter.excess(task);
    if (excess === null) meter.take(task);
    else {
      const quota = this.#table().quotaOf.get(rolePath(excess.role));
      return tierExcessSentence(excess, quota?.metadata.name);
    }
    return undefined;
  }

  #table() {
    const { roles, quotas } = this.#options.world;
    return roleTableOf(roles.list(), quotas.list());
  }
}

/**
 * Cache of the roles with tier limits. Every call needs this map, and it changes only when a Role
 * or Quota changes.
 */
const limitedRolesCache = new WeakMap<readonly RoleSpec[], ReadonlyMap<string, RoleSpec>>();
function limitedRoles(specs: readonly RoleSpec[]): ReadonlyMap<string, RoleSpec> {
  const paths =
    limitedRolesCache.get(specs) ??
    new Map(specs.filter((spec) => spec.tierLimits !== undefined).map((spec) => [spec.path, spec]));
  limitedRolesCache.set(specs, paths);
  return paths;
}

/**
 * Formats a message such as `Quota q limits tier preemptible of role eng to cpus 2: its tasks hold
 * 1500m and one more needs 1`.
 */
export function tierExcessSentence(excess: TierExcess, quota?: string): string {
  const { role, tier, resource, limit, consumed, requested } = excess;
  const text = (amount: number): string => formatQuantity(resource, amount);
  const who = quota === undefined ? `the quota of role ${role}` : `Quota ${quota}`;
  return `${who} limits tier ${tier} of role ${role} to ${resource} ${text(limit)}: its tasks hold ${text(consumed)} and one more needs ${text(requested)}; raise spec.tierLimits or stop other tasks of the tier`;
}

import { TIERS } from '../../../common/model/job.ts';
import {
  consumptionIn,
  consumptionOf,
  hasQuota,
} from '../../../operator/src/allocator/quotaCheck.ts';
import { ledgerOf } from '../../../operator/src/capacity/ledger.ts';
import { scopeKey } from '../../../operator/src/capacity/limits.ts';
import { inChargeOrder, taskAllocation } from '../../../operator/src/capacity/snapshot.ts';
import type { Recount } from './recount.ts';
import { differenceOf } from './recountTaskSums.ts';

/** Compares the sums of the launcher's check with the allocator's count of the same tasks. */
export const recountLimitSums: Recount =
  ({ world, controllers: { allocation, launcher } }) =>
  ({ hasPodChange }) => {
    if (!hasPodChange || world.quotas.size === 0) return undefined;
    const { limits } = allocation;
    const { tasks } = ledgerOf(world.pods.list(), launcher.assumed());
    const agents = [...allocation.lastRecords().values()].flatMap(({ facts }) => facts.agent ?? []);
    const allocations = inChargeOrder(tasks).map(taskAllocation);
    const counted = consumptionOf({ agents, allocations, roles: limits.roles });
    // The allocator learns of a node's new pool only in its next cycle.
    const knowsPools =
      agents.length === world.nodes.size &&
      agents.every(
        ({ id, pool }) => world.nodes.get({ name: id })?.status?.pool?.name === pool?.name,
      );
    const expected = limits.roles
      .filter(hasQuota)
      .flatMap(({ path: role, pools = [], tierLimits }) => [
        { role, sum: counted.consumed.get(role) },
        ...(tierLimits ? TIERS : []).map((tier) => ({
          role,
          tier,
          sum: counted.tierUse?.get(role)?.[tier],
        })),
        ...(knowsPools ? pools : []).map(({ name: pool }) => ({
          role,
          pool,
          sum: consumptionIn(counted, pool).consumed.get(role),
        })),
      ]);
    for (const { sum = {}, ...scope } of expected) {
      const difference = differenceOf(limits.used({ key: scopeKey(scope) }), [sum]);
      if (difference !== undefined) return `the limit of ${JSON.stringify(scope)} ${difference}`;
    }
    return undefined;
  };

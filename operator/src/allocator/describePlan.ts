import type { FrameworkId, RolePath } from '../../../common/model/ids.ts';
import { DEFAULT_POOL } from '../../../common/model/pools.ts';
import { add, type Resources } from '../../../common/model/resources.ts';
import { comparePaths, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import type { Core } from './engine/core.ts';
import { rolesOf } from './engine/figures.ts';
import { whyNot } from './engine/why.ts';
import {
  type Allocation,
  type AllocationCount,
  type AllocatorFramework,
  type HeldBack,
  type PlannedOffer,
  type RoleShare,
} from './types.ts';

/** Converts the engine's columns to the parts of an `AllocationPlan`. */

/** Lists the reasons why agents were withheld, sorted by framework, then role, then check order. */
export function reasonsOf(
  core: Core,
  frameworks: readonly AllocatorFramework[],
): readonly HeldBack[] {
  const pairs = frameworks
    .flatMap((framework) => framework.roles.map((role) => ({ framework: framework.id, role })))
    .toSorted(
      (left, right) =>
        comparePaths(left.framework, right.framework) || comparePaths(left.role, right.role),
    );
  return pairs.flatMap(({ framework, role }) =>
    whyNot(core, framework, role).map((held) => ({ ...held, framework, role })),
  );
}

/** Returns the share of each role. `elsewhere` lists allocations on agents that no longer exist. */
export function sharesOf(core: Core, elsewhere: readonly Allocation[]): readonly RoleShare[] {
  const moreBy = new Map<
    string,
    { allocated: Resources; offered: Resources; revocable: Resources }
  >();
  for (const allocation of elsewhere) {
    for (const path of pathAndAncestors(allocation.role)) {
      const before = moreBy.get(path) ?? { allocated: {}, offered: {}, revocable: {} };
      moreBy.set(path, {
        allocated: add(before.allocated, allocation.resources),
        offered:
          allocation.kind === 'offer' ? add(before.offered, allocation.resources) : before.offered,
        revocable: add(before.revocable, allocation.revocable),
      });
    }
  }
  return rolesOf(core).map((role) => {
    const more = moreBy.get(role.role);
    return {
      role: role.role,
      dominantSharePpm: role.dominantSharePpm,
      weightMilli: role.weightMilli,
      allocated: add(role.allocated, more?.allocated ?? {}),
      offered: add(role.offered, more?.offered ?? {}),
      revocable: add(role.revocable, more?.revocable ?? {}),
      reserved: role.reserved,
      consumed: role.consumed,
    };
  });
}

export function countsOf(
  core: Core,
  frameworks: readonly AllocatorFramework[],
): readonly AllocationCount[] {
  const { clients, pools } = core.ledger;
  const names = [...new Set([DEFAULT_POOL, ...pools.specs].map(({ name }) => name))];
  const pairs: { readonly framework: FrameworkId; readonly role: RolePath }[] = frameworks.flatMap(
    (framework) => framework.roles.map((role) => ({ framework: framework.id, role })),
  );
  return pairs.flatMap((pair) => {
    const client = core.findClient(pair.framework, pair.role);
    if (client === undefined) return [];
    return names.flatMap((name) => {
      const count = (pools.find(name)?.clients ?? clients.shares).count[client] as number;
      return count === 0
        ? []
        : [{ ...pair, ...(name !== DEFAULT_POOL.name && { pool: name }), count }];
    });
  });
}

/** The order in which a plan lists its offers. */
export function compareOffers(left: PlannedOffer, right: PlannedOffer): number {
  return (
    comparePaths(left.framework, right.framework) ||
    comparePaths(left.role, right.role) ||
    comparePaths(left.agent, right.agent)
  );
}

import { rolePath } from '../../common/model/ids.ts';
import type { TaskGroup } from '../../common/model/job.ts';
import { DEFAULT_POOL } from '../../common/model/pools.ts';
import { DEFAULT_SHARING, type ReclaimPolicy } from '../../common/model/sharing.ts';
import type { RoleSpec } from '../../operator/src/allocator/types.ts';
import type { TaskIndex } from '../../operator/src/placement/preemption/taskIndex.ts';
import {
  decideEntitlements,
  type EntitlementInput,
  type Entitlements,
} from '../../operator/src/sharing/decideEntitlements.ts';
import { ShareBooks } from '../../operator/src/sharing/shareBooks.ts';
import { type CountedClass, classOf } from '../../operator/src/sharing/taskClasses.ts';
import { roleWith, waitingGroup } from './preemptionState.ts';

/** By default the tasks are preemptible and have one CPU. */
export function tasksOf(role: string, count: number, more: Partial<TaskGroup> = {}): CountedClass {
  const group = waitingGroup(
    { cpus: 1000 },
    { role: rolePath(role), tier: 'preemptible', ...more },
  );
  return { ...classOf(group, group), count };
}

/** By default the cluster has 12 CPUs. */
export const entitlementsOf = (input: Partial<EntitlementInput>): Entitlements =>
  decideEntitlements({
    roles: [],
    capacity: { cpus: 12_000 },
    demand: [],
    production: new Map(),
    reserved: new Map(),
    fairnessExclude: [],
    ...input,
  });

/** Sets the policy between the children of a role, or without a path between top-level roles. */
export function reclaiming(reclaim: ReclaimPolicy, path?: string): RoleSpec {
  const sharing = { ...DEFAULT_SHARING, reclaim };
  return path === undefined
    ? roleWith('*', { topLevelSharing: sharing })
    : roleWith(path, { sharing });
}

/** Returns the books of a cluster without Pools. */
export function booksOf(
  index: TaskIndex,
  roles: readonly RoleSpec[],
  waiting: readonly CountedClass[],
) {
  const running = index.kinds().flatMap(({ classes }) => [...classes.values()]);
  const production = new Map(
    index
      .kinds()
      .flatMap(({ rank, resources }) =>
        rank.tier === 'production' ? [[rank.role, resources] as const] : [],
      ),
  );
  const entitlements = entitlementsOf({ roles, production, demand: [...running, ...waiting] });
  const pools = new Map([[DEFAULT_POOL.name, entitlements]]);
  return new ShareBooks({ roles, running, entitlements: pools, waitingIn: () => waiting });
}

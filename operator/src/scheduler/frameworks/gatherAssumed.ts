import type { FrameworkId, RolePath } from '../../../../common/model/ids.ts';
import { DEFAULT_POOL } from '../../../../common/model/pools.ts';
import { fits, NO_RESOURCES, type Resources } from '../../../../common/model/resources.ts';
import type { AllocatorFramework } from '../../allocator/types.ts';
import { totalsIn } from '../../capacity/clusterTotals.ts';
import { type Sums, sumsKeyOf } from '../../capacity/sums.ts';
import { taskTableOf } from '../../capacity/taskTable.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import type { World } from '../../runtime/world.ts';
import type { Holds } from '../holds/holds.ts';
import type { AnswerHistory } from './answerHistory.ts';
import { hasGivenUpIn } from './decideBackOff.ts';
import type { Need } from './needs.ts';
import type { ClaimSources } from './templateClaims.ts';

export interface FrameworkSources extends ClaimSources {
  readonly world: World;
  readonly allocation: () => AllocationState;
  readonly holds: () => Pick<Holds, 'list' | 'comingRoom' | 'accumulated'>;
}

/** A connected framework in one role. `member` is the allocator's view of it. */
interface Client {
  readonly member: AllocatorFramework;
  readonly role: RolePath;
  readonly history: AnswerHistory;
  /** Its `spec.taskSize`. */
  readonly stated: Resources | undefined;
}

/**
 * Returns the task that a framework without a REQUEST is assumed to wait for, so that Mezzo can make
 * room for it. The task waits only in the pools in which the framework has not left such room unused.
 */
export function gatherAssumed(
  { allocation }: FrameworkSources,
  { member, role, history, stated }: Client,
): Need | undefined {
  const size = stated ?? history.lastTask;
  // Without the GPU capability, the framework would never be offered the room for a GPU task.
  if (size === undefined || (size['gpus'] && !member.capabilities.gpu)) return undefined;
  const totals = allocation().lastTotals();
  const all = [...(totals.pools?.keys() ?? [DEFAULT_POOL.name])];
  const pools = all.filter(
    (pool) =>
      !hasGivenUpIn(history.backOff, pool) &&
      !history.hasLeftUnused(pool, size) &&
      // A task of a stated size need not fit yet, because an autoscaler may add a node for it.
      (stated !== undefined || fits(size, totalsIn(totals, pool).total)),
  );
  if (pools.length === 0) return undefined;
  const source = stated ? 'stated' : 'lastTask';
  const need = { role, resources: size, revocable: NO_RESOURCES, source } as const;
  return pools.length < all.length ? { ...need, pools } : need;
}

export const runningOf = (
  { pods }: Pick<World, 'pods'>,
  framework: FrameworkId,
  role: string,
): Sums => taskTableOf(pods).sums.jobsIn(role).of(sumsKeyOf(framework));

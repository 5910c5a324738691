import { stableJson } from '../../../../common/model/hash.ts';
import type { AgentId, FrameworkId, OfferId, RolePath } from '../../../../common/model/ids.ts';
import { DEFAULT_POOL } from '../../../../common/model/pools.ts';
import {
  fits,
  isEmpty,
  max,
  min,
  NO_RESOURCES,
  type Resources,
  resources,
  subtract,
} from '../../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import { hasReclaim } from '../../allocator/sharingAt.ts';
import type { AllocatorFramework } from '../../allocator/types.ts';
import { totalsIn } from '../../capacity/clusterTotals.ts';
import { roomFor } from '../../capacity/roomFor.ts';
import { taskAllocation } from '../../capacity/snapshot.ts';
import type { Sums } from '../../capacity/sums.ts';
import { taskTableOf } from '../../capacity/taskTable.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import type { World } from '../../runtime/world.ts';
import { guaranteesOf } from '../../sharing/levels.ts';
import { mapBound } from '../../sharing/taskClasses.ts';
import type { Holds } from '../holds/holds.ts';
import type { AnswerHistory } from './answerHistory.ts';
import { type Assumed, decideAssumed, type Evidence, SMALLEST_TASK } from './decideAssumed.ts';
import { declinedIn } from './decideBackOff.ts';
import type { Need } from './needs.ts';
import type { ClaimSources } from './templateClaims.ts';

export interface FrameworkSources extends ClaimSources {
  readonly world: World;
  readonly allocation: () => AllocationState;
  readonly rescind: (offers: readonly OfferId[]) => void;
  readonly holds: () => Pick<Holds, 'list' | 'comingRoom' | 'gathered'>;
}

/** A connected framework in one role. */
interface Client {
  readonly member: AllocatorFramework;
  readonly role: RolePath;
  readonly history: AnswerHistory;
  /** Its `spec.taskSize`. */
  readonly stated: Resources | undefined;
}

/** Returns what a framework has shown in a pool, or undefined if it has only ever borrowed. */
export function gatherEvidence(
  { world, allocation }: FrameworkSources,
  { member, role, history, stated }: Client,
  pool: string,
): Evidence | undefined {
  const { tasks, allocated, revocable } = runningOf(world, member.id, role);
  // A new leader has seen no launch, so it takes the mean of the running tasks.
  if (tasks > 0 && isEmpty(revocable) && !isEmpty(allocated))
    history.lastTask ??= resources(mapBound(allocated, (amount) => Math.floor(amount / tasks)));
  history.lastTask ??= history.storedTask;
  const known = stated ?? history.lastTask;
  if (!known && (history.hasBorrowed || !isEmpty(revocable)) && !allocated['cpus'])
    return undefined;
  const [minimum] = member.minAllocatableByRole?.[role] ?? [];
  const totals = allocation().lastTotals();
  const { total, consumption } = totalsIn(totals, pool);
  const freeOn = (id: AgentId): Resources => {
    const { agent, ledger } = allocation().lastFigures(id) ?? {};
    return agent && ledger ? roomFor(agent, role, ledger.tasks.map(taskAllocation)).resources : {};
  };
  const unusedGuarantees = [totals.consumption, consumption].flatMap(({ roles, consumed }) =>
    pathAndAncestors(role).map((path) =>
      subtract(guaranteesOf(roles, path), consumed.get(path) ?? {}),
    ),
  );
  return {
    size: known ?? (minimum && { ...SMALLEST_TASK, ...minimum }),
    isStated: stated !== undefined,
    total: member.capabilities.gpu ? total : { ...total, gpus: 0 },
    unused: history.unusedIn(pool).map((room) => ({
      resources: room.resources,
      get stillFree() {
        return min(room.resources, freeOn(room.agent));
      },
    })),
    declined: history.backOff?.search && declinedIn(history.backOff, pool),
    unusedGuarantee: unusedGuarantees.reduce(max),
  };
}

/** Returns one need for each size of task that a framework without a REQUEST may be waiting for. */
export function gatherAssumed(sources: FrameworkSources, client: Client): readonly Need[] {
  // It could never use the room, nor the node that its task would bring.
  const lacksCapability = Boolean(client.stated?.['gpus']) && !client.member.capabilities.gpu;
  if (lacksCapability || client.history.hasStopped) return [];
  const { pools } = sources.allocation().lastTotals();
  const isReclaimOn = hasReclaim(sources.allocation().roles());
  const assumed = [...(pools?.keys() ?? [DEFAULT_POOL.name])].flatMap((pool) => {
    const evidence = gatherEvidence(sources, client, pool);
    if (evidence === undefined) return [];
    // A probe may keep room idle, which only a claim of the role justifies.
    const mayProbe = isReclaimOn || !isEmpty(evidence.unusedGuarantee);
    if (!mayProbe && evidence.size === undefined) return [];
    return (
      decideAssumed(evidence)
        .filter((task) => mayProbe || task.source !== 'probe')
        // A stated task may bring the node on which it fits.
        .filter((task) => evidence.isStated || fits(task.resources, evidence.total))
        .map((task) => ({ task, pool }))
    );
  });
  return Array.from(Map.groupBy(assumed, ({ task }) => stableJson(task)).values(), (equals) => ({
    ...(equals[0]?.task as Assumed),
    role: client.role,
    revocable: NO_RESOURCES,
    ...(pools &&
      (client.stated === undefined || equals.length < pools.size) && {
        pools: equals.map(({ pool }) => pool),
      }),
  }));
}

export const runningOf = (
  { pods }: Pick<World, 'pods'>,
  framework: FrameworkId,
  role: string,
): Sums => taskTableOf(pods).sums.jobsIn(role).of(`Framework//${framework}`);

import { isInMainPart } from '../../../../common/model/gang.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import { entryOf, memoize } from '../../../../common/model/memo.ts';
import { POOL_ATTRIBUTE } from '../../../../common/model/pools.ts';
import type { CancelTimer } from '../../../../common/ports/clock.ts';
import { POD_SETS } from '../../../../common/schema/mezzoKinds.ts';
import type { RoleConsumption } from '../../allocator/types.ts';
import { type Hold } from '../../capacity/hold.ts';
import { poolOfAgentOrDefault } from '../../capacity/poolBook.ts';
import type { AllocationLoop } from '../../offers/allocationLoop.ts';
import type { LedgerNews } from '../../offers/ownScheduler.ts';
import { isSpecChange } from '../../runtime/controller.ts';
import type { SchedulerTools } from '../schedulerTools.ts';
import type { Demand } from '../workload.ts';
import { decidePoolWait, fallbackMsOf, type PoolWait } from './decidePoolWait.ts';
import { PoolCatalog } from './poolCatalog.ts';
import { type RetryWait, RetryWaits } from './retryWaits.ts';

interface Options extends Pick<SchedulerTools, 'world' | 'workloads' | 'clock'> {
  readonly loop: Pick<AllocationLoop, 'state'>;
  readonly consumption: () => RoleConsumption;
  readonly mayUseReservations: (role: string) => boolean;
  readonly onDue: () => void;
}

/** The waits that close agents to a task now. */
interface TaskWaits {
  readonly pools: PoolWait | undefined;
  readonly retry: RetryWait | undefined;
}

/**
 * Applies `fallbackSeconds`: a task waits that long for a pool that it prefers, before it may use the
 * later pools. Until then, the queue has the task with one more constraint, which closes those pools.
 * So placement, passes and placeholders obey the wait without knowing of it. `RetryWaits` closes
 * single agents to a retry in the same way.
 *
 * The queue passes a workload's tasks through `apply`. When a wait ends, a timer calls `onDue`.
 * `review` then names the workloads whose waits have changed, and the queue applies them again.
 * Holds matter because a pool in which room is held for a task is never closed to it.
 * Guarantees: a wait for a pool follows from `PendingTask.sinceMs`, so a new leader continues it.
 */
export class PoolWaits {
  readonly catalog: PoolCatalog;
  readonly #options: Options;
  /** The pending tasks of each workload, and a fingerprint of the waits that `apply` gave them. */
  readonly #applied = new Map<string, { pending: readonly Demand[]; fingerprint: string }>();
  /** The workloads with a task whose fallback times have not all passed. `review` decides them again. */
  readonly #mayStillWait = new Set<string>();
  readonly #retries: RetryWaits;
  #holds: LedgerNews['holds'] = new Map();
  #timer: { readonly atMs: number; readonly cancel: CancelTimer } | undefined;

  constructor(options: Options) {
    this.#options = options;
    this.catalog = new PoolCatalog(options.world);
    this.#retries = new RetryWaits({
      ...options,
      allocation: options.loop.state,
      holdsOf: (key) => byWorkload(this.#holds).get(key) ?? [],
    });
    options.world.pools.subscribeToChanges((event) => {
      if (!isSpecChange(event) || this.#applied.size === 0) return;
      for (const key of this.#applied.keys()) this.#mayStillWait.add(key);
      options.onDue();
    });
  }

  /** Returns the pending tasks of a workload, with constraints that close pools and agents. */
  apply(key: string, pending: readonly Demand[]): readonly Demand[] {
    const waits = this.#refresh(key, pending);
    if (pending.length === 0) this.#applied.delete(key);
    else this.#applied.set(key, { pending, fingerprint: fingerprintOf(waits) });
    if (waits.size === 0) return this.#retries.apply(key, pending);
    const waitOf = new Map(
      [...waits].flatMap(([tasks, wait]) => tasks.map((each) => [each, wait])),
    );
    const inOpenPools = pending.map((demand) => ({
      ...demand,
      task: { ...demand.task, group: withPoolWait(demand.task.group, waitOf.get(demand)) },
    }));
    return this.#retries.apply(key, inOpenPools);
  }

  review(holds: LedgerNews['holds']): readonly string[] {
    this.#holds = holds;
    const retrying = this.#retries.review();
    this.#reviewNoLaterThan(this.#retries.nextEndMs());
    const withChangedPoolWaits = [...this.#mayStillWait].filter((key) => {
      const { pending = [], fingerprint } = this.#applied.get(key) ?? {};
      return fingerprintOf(this.#refresh(key, pending)) !== fingerprint;
    });
    return [...new Set([...withChangedPoolWaits, ...retrying])];
  }

  /** Returns the waits, if there are any, for the report of why a group is pending. */
  waitOf(group: TaskGroup, sinceMs: number): TaskWaits | undefined {
    const pools = this.#poolWaitOf(group, sinceMs);
    const retry = this.#retries.waitOf(group.jobKey);
    return pools || retry ? { pools, retry } : undefined;
  }

  /** A report covers all pending tasks, so outside a gang the holds count only if each task has one. */
  #poolWaitOf(group: TaskGroup, sinceMs: number): PoolWait | undefined {
    if (!this.#hasFallback() || !isInMainPart(group.gang)) return undefined;
    const { pending = [] } = this.#applied.get(group.jobKey) ?? {};
    const holds = byWorkload(this.#holds).get(group.jobKey) ?? [];
    return group.gang
      ? this.#decideWait(group, Math.min(sinceMs, oldestOf(pending)), holds)
      : this.#decideWait(group, sinceMs, holds.length < pending.length ? [] : holds);
  }

  /** Returns the present waits of a workload, and arranges for their next review. */
  #refresh(key: string, pending: readonly Demand[]): Waits {
    const waits = new Map<readonly Demand[], PoolWait>();
    this.#mayStillWait.delete(key);
    if (!this.#hasFallback()) return waits;
    const holds = byWorkload(this.#holds).get(key) ?? [];
    for (const { group, sinceMs, demands } of waitingAlike(pending)) {
      const longestMs = this.catalog
        .choicesOf(group)
        .reduce((sum, equallyLiked) => sum + fallbackMsOf(equallyLiked), 0);
      if (this.#options.clock.nowMs() >= sinceMs + longestMs) continue;
      this.#mayStillWait.add(key);
      for (const [ownHolds, alike] of byHolds(demands, holds)) {
        const wait = this.#decideWait(group, sinceMs, ownHolds);
        if (wait !== undefined) waits.set(alike, wait);
      }
    }
    for (const { untilMs } of waits.values()) this.#reviewNoLaterThan(untilMs);
    return waits;
  }

  #decideWait(group: TaskGroup, sinceMs: number, holds: readonly Hold[]): PoolWait | undefined {
    const { world, clock, consumption } = this.#options;
    // A job's successor waits for no pool: its instance is down, and its update has planned with all
    // pools. A guest's successor does wait. It exists while the old Pod still stops, and would
    // otherwise leave its held room for a later pool.
    const isSuccessor = holds.some(({ purpose }) => purpose.takesOver !== undefined);
    if (isSuccessor && parseJobKey(group.jobKey).kind !== POD_SETS.kind) return undefined;
    return decidePoolWait(group, {
      choices: this.catalog.choicesOf(group),
      consumption: consumption(),
      mayUseReservations: this.#options.mayUseReservations(group.role),
      sinceMs,
      nowMs: clock.nowMs(),
      heldIn: holds.map(({ agent }) => poolOfAgentOrDefault(world.nodes, agent)),
    });
  }

  #hasFallback(): boolean {
    return this.#options.world.pools.list().some(({ spec }) => (spec.fallbackSeconds ?? 0) > 0);
  }

  #reviewNoLaterThan(atMs: number): void {
    const { clock, onDue } = this.#options;
    if ((this.#timer?.atMs ?? Number.POSITIVE_INFINITY) <= atMs) return;
    this.#timer?.cancel();
    const cancel = clock.setTimer(atMs - clock.nowMs(), () => {
      this.#timer = undefined;
      onDue();
    });
    this.#timer = { atMs, cancel };
  }
}

/** Maps each list of tasks that wait alike to their wait. */
type Waits = ReadonlyMap<readonly Demand[], PoolWait>;

const fingerprintOf = (waits: Waits): string =>
  JSON.stringify(Array.from(waits, ([own, wait]) => [own[0]?.task.podName, own.length, wait]));

const byWorkload = memoize((holds: LedgerNews['holds']) =>
  Map.groupBy([...holds.values()].flat(), ({ jobKey }) => jobKey),
);

const oldestOf = (demands: readonly Demand[]): number =>
  demands.reduce((oldest, { task }) => Math.min(oldest, task.sinceMs), Number.POSITIVE_INFINITY);

/**
 * Divides tasks into lists with the same group and waiting time. A gang waits as one, by its *main*
 * (largest) part. Its other parts follow that part, and are left out.
 */
const waitingAlike = memoize((pending: readonly Demand[]) => {
  const main = pending.filter(({ task }) => isInMainPart(task.group.gang));
  const byGroup = Map.groupBy(main, ({ task: { group } }) => (group.gang ? 'gang' : group));
  const lists = [...byGroup.values()].flatMap((ofGroup) => [
    ...Map.groupBy(ofGroup, ({ task }) => (task.group.gang ? 'gang' : task.sinceMs)).values(),
  ]);
  return lists.map((demands) => ({
    group: (demands[0] as Demand).task.group,
    sinceMs: oldestOf(demands),
    demands,
  }));
});

const NO_HOLDS: readonly Hold[] = [];

/** Groups the tasks by their own holds. The members of a gang share all holds. */
function byHolds(demands: readonly Demand[], holds: readonly Hold[]) {
  if (holds.length === 0 || demands[0]?.task.group.gang) return new Map([[holds, demands]]);
  const byInstance = Map.groupBy(holds, ({ instance }) => instance);
  return Map.groupBy(demands, ({ task }) => byInstance.get(task.instance) ?? NO_HOLDS);
}

const groupsByClosedPools = memoize((_group: TaskGroup) => new Map<string, TaskGroup>());

/** Adds the constraint of a wait. Tasks with the same closed pools share one group object. */
export function withPoolWait(group: TaskGroup, wait: PoolWait | undefined): TaskGroup {
  if (wait === undefined) return group;
  const rule = { attribute: POOL_ATTRIBUTE, operator: 'NotIn', isPoolWait: true } as const;
  return entryOf(groupsByClosedPools(group), wait.closed.join(), () => ({
    ...group,
    constraints: [...group.constraints, { ...rule, values: wait.closed }],
  }));
}

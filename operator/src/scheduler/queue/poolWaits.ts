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
  /** Asks for a call of `review`. */
  readonly onDue: () => void;
}

/** The waits that close agents to a task now. */
interface TaskWaits {
  readonly pools: PoolWait | undefined;
  readonly retry: RetryWait | undefined;
}

/**
 * Applies `fallbackSeconds`. While later pools are closed to a task, the queue has it with one more
 * constraint, so that placement, passes and placeholders obey the wait without knowing of it.
 * `RetryWaits` then closes single agents to a retry in the same way.
 * Guarantees: a wait for a pool follows from `PendingTask.sinceMs`, so a new leader continues it.
 */
export class PoolWaits {
  readonly catalog: PoolCatalog;
  readonly #options: Options;
  /** The pending tasks of each workload, and the waits that `apply` gave them, as text. */
  readonly #applied = new Map<string, { pending: readonly Demand[]; waits: string }>();
  /** The workloads with a task that is young enough to wait. */
  readonly #young = new Set<string>();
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
      for (const key of this.#applied.keys()) this.#young.add(key);
      options.onDue();
    });
  }

  /** Returns the pending tasks of a workload, with the pools and agents that are closed to them now. */
  apply(key: string, pending: readonly Demand[]): readonly Demand[] {
    const waits = this.#decide(key, pending);
    if (pending.length === 0) this.#applied.delete(key);
    else this.#applied.set(key, { pending, waits: textOf(waits) });
    if (waits.size === 0) return this.#retries.apply(key, pending);
    const waitOf = new Map([...waits].flatMap(([own, wait]) => own.map((each) => [each, wait])));
    const inOpenPools = pending.map((demand) => ({
      ...demand,
      task: { ...demand.task, group: withPoolWait(demand.task.group, waitOf.get(demand)) },
    }));
    return this.#retries.apply(key, inOpenPools);
  }

  /** Returns the workloads whose waits have changed since `apply`. */
  review(holds: LedgerNews['holds']): readonly string[] {
    this.#holds = holds;
    const retrying = this.#retries.review();
    this.#reviewAt(this.#retries.nextEndMs());
    const falling = [...this.#young].filter((key) => {
      const { pending = [], waits } = this.#applied.get(key) ?? {};
      return textOf(this.#decide(key, pending)) !== waits;
    });
    return [...new Set([...falling, ...retrying])];
  }

  /** Returns the waits for a report, if there are any. */
  waitOf(group: TaskGroup, sinceMs: number): TaskWaits | undefined {
    const [pools, retry] = [this.#poolWaitOf(group, sinceMs), this.#retries.waitOf(group.jobKey)];
    return (pools ?? retry) && { pools, retry };
  }

  /** Holds count only if no task of the workload is without one. */
  #poolWaitOf(group: TaskGroup, sinceMs: number): PoolWait | undefined {
    if (!this.#hasFallback() || !isInMainPart(group.gang)) return undefined;
    const { pending = [] } = this.#applied.get(group.jobKey) ?? {};
    const holds = byWorkload(this.#holds).get(group.jobKey) ?? [];
    return group.gang
      ? this.#waitOf(group, Math.min(sinceMs, oldestOf(pending)), holds)
      : this.#waitOf(group, sinceMs, holds.length < pending.length ? [] : holds);
  }

  #decide(key: string, pending: readonly Demand[]): Waits {
    const waits = new Map<readonly Demand[], PoolWait>();
    this.#young.delete(key);
    if (!this.#hasFallback()) return waits;
    const holds = byWorkload(this.#holds).get(key) ?? [];
    for (const { group, sinceMs, demands } of cohortsOf(pending)) {
      const longestMs = this.catalog
        .choicesOf(group)
        .reduce((sum, step) => sum + fallbackMsOf(step), 0);
      if (this.#options.clock.nowMs() >= sinceMs + longestMs) continue;
      this.#young.add(key);
      for (const [own, alike] of byHolds(demands, holds)) {
        const wait = this.#waitOf(group, sinceMs, own);
        if (wait !== undefined) waits.set(alike, wait);
      }
    }
    for (const { untilMs } of waits.values()) this.#reviewAt(untilMs);
    return waits;
  }

  #waitOf(group: TaskGroup, sinceMs: number, holds: readonly Hold[]): PoolWait | undefined {
    const { world, clock, consumption } = this.#options;
    // The instance of a job's successor is down, and its update has planned with all pools. A guest's
    // successor exists while the old Pod still stops, and would leave its held room for a later pool.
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

  #reviewAt(atMs: number): void {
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

type Waits = ReadonlyMap<readonly Demand[], PoolWait>;

const textOf = (waits: Waits): string =>
  JSON.stringify(Array.from(waits, ([own, wait]) => [own[0]?.task.podName, own.length, wait]));

const byWorkload = memoize((holds: LedgerNews['holds']) =>
  Map.groupBy([...holds.values()].flat(), ({ jobKey }) => jobKey),
);

const oldestOf = (demands: readonly Demand[]): number =>
  demands.reduce((oldest, { task }) => Math.min(oldest, task.sinceMs), Number.POSITIVE_INFINITY);

/** Divides tasks into those that wait alike. In a gang the main part waits, and the others follow it. */
const cohortsOf = memoize((pending: readonly Demand[]) => {
  const main = pending.filter(({ task }) => isInMainPart(task.group.gang));
  return [...Map.groupBy(main, ({ task: { group } }) => (group.gang ? 'gang' : group)).values()]
    .flatMap((alike) => [
      ...Map.groupBy(alike, ({ task }) => (task.group.gang ? 0 : task.sinceMs)).values(),
    ])
    .map((demands) => ({
      group: (demands[0] as Demand).task.group,
      sinceMs: oldestOf(demands),
      demands,
    }));
});

const NO_HOLDS: readonly Hold[] = [];

function byHolds(demands: readonly Demand[], holds: readonly Hold[]) {
  if (holds.length === 0 || demands[0]?.task.group.gang) return new Map([[holds, demands]]);
  const byInstance = Map.groupBy(holds, ({ instance }) => instance);
  return Map.groupBy(demands, ({ task }) => byInstance.get(task.instance) ?? NO_HOLDS);
}

const narrowed = memoize((_group: TaskGroup) => new Map<string, TaskGroup>());

/** Adds the constraint of a wait. Tasks with the same closed pools share a group, and so a line. */
export function withPoolWait(group: TaskGroup, wait: PoolWait | undefined): TaskGroup {
  if (wait === undefined) return group;
  const rule = { attribute: POOL_ATTRIBUTE, operator: 'NotIn', isPoolWait: true } as const;
  return entryOf(narrowed(group), wait.closed.join(), () => ({
    ...group,
    constraints: [...group.constraints, { ...rule, values: wait.closed }],
  }));
}

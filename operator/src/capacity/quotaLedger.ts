/**
 * Derives the ledger of promises, which is never stored. A *promise* is quota that is set aside for
 * a later start. New work, and a new promise, must fit beside what is used and what is promised.
 * A promise has one entry for each *limit* over it: that of a role, maybe for one tier or pool.
 *
 * | kind       | promised to                                                                     |
 * |------------|---------------------------------------------------------------------------------|
 * | `hold`     | an instance with a hold                                                         |
 * | `start`    | a successor without a whole hold, or a Pod that is admitted without a node      |
 * | `rollback` | a job whose update has made it smaller                                          |
 *
 * Under each limit, an instance counts its size less the charge of the live tasks that it replaces.
 * Nothing counts twice: a second promise to an instance has only what exceeds the first, and a
 * rollback has only what exceeds the other promises to its job.
 *
 * Example: role `org/web` preempts 2 CPUs of `org/batch` for an instance with 3. While the victim
 * stops, the ledger has 3 CPUs under the limit of `org/web`, and 1 under that of `org`.
 */

import { equalJson } from '../../../common/model/hash.ts';
import { type AgentId, type FrameworkId, JOBS_FRAMEWORK } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { memoize } from '../../../common/model/memo.ts';
import { poolOf } from '../../../common/model/pools.ts';
import {
  add,
  isEmpty,
  min,
  type Resources,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import { patched } from '../allocator/patchedMap.ts';
import type {
  AgentFacts,
  Allocation,
  Charge,
  HeldInstance,
  RoleConsumption,
  RoleSpec,
} from '../allocator/types.ts';
import { chargeOf, chargeOn, type Limit, limitsOn, totalChargeOf } from './limits.ts';
import type { RollbackQuota } from './rollbackQuota.ts';

/** One promise under one limit. */
export interface LedgerEntry extends Promisee {
  readonly limit: Limit;
  readonly promised: Resources;
  /** Where an instance will start. */
  readonly room?: Pick<Allocation, 'agent' | 'role'>;
  /** The room that a hold keeps now. The allocator charges it to roles and pools like a task. */
  readonly held: Resources;
  /** The part of `promised` that a successor takes over from its ended task. */
  readonly inherited: Resources;
}

interface Promisee {
  readonly kind: 'hold' | 'start' | 'rollback';
  readonly jobKey: string;
  readonly instance?: number;
  readonly framework?: FrameworkId;
  /**
   * Lets a task that could preempt this one use the promise. Unset for a hold, which only a pass
   * can give away.
   */
  readonly rank?: Pick<TaskGroup, 'role' | 'tier' | 'priority'>;
}

export type QuotaLedger = readonly LedgerEntry[];

/** A promise of the kind `start`. */
export interface PromisedStart
  extends Omit<HeldInstance, 'tier'>,
    Pick<TaskGroup, 'jobKey' | 'role' | 'tier' | 'priority'> {
  readonly agent: AgentId;
  /** Set if the instance has no agent that names its pool. */
  readonly pool?: string;
}

/** The promises that no hold carries. */
export interface Promises {
  readonly starts: readonly PromisedStart[];
  readonly rollbacks: readonly RollbackQuota[];
  /** The launches in flight of the jobs in `rollbacks`, which counts only cached Pods. */
  readonly launches: readonly (Allocation & { readonly jobKey: string | undefined })[];
}

export const NO_PROMISES: Promises = { starts: [], rollbacks: [], launches: [] };

interface Cluster {
  readonly roles: readonly RoleSpec[];
  readonly holds: readonly Allocation[];
  readonly factsOf: (agent: AgentId) => AgentFacts | undefined;
}

/** Returns the entries of all promises. It reads the tasks only of agents with reservations. */
export function quotaLedgerOf(cluster: Cluster, promises: Promises): QuotaLedger {
  const { rollbacks } = promises;
  const ofInstances = instanceEntriesOf(cluster, promises.starts);
  const byJob = Map.groupBy(rollbacks.length === 0 ? [] : ofInstances, ({ jobKey }) => jobKey);
  const ofRollbacks = rollbacks.flatMap((quota) => {
    const launches = promises.launches
      .filter(({ jobKey }) => jobKey === quota.jobKey)
      .map((task) => chargeOn(cluster.factsOf(task.agent)?.agent, task));
    const alreadyCountedIn = (limit: Limit) =>
      add(promisedIn(byJob.get(quota.jobKey) ?? [], limit), totalChargeOf(launches, limit));
    return rollbackEntriesOf(cluster.roles, quota, alreadyCountedIn);
  });
  return ofInstances.concat(ofRollbacks.filter(({ promised }) => !isEmpty(promised)));
}

/** Returns the entries of holds and starts. `subtract` never goes below zero. */
function instanceEntriesOf(cluster: Cluster, starts: readonly PromisedStart[]): QuotaLedger {
  // An instance can have a second promise only from a start, or from a plan that is not stored yet.
  const mayRepeat = new Set([
    ...cluster.holds.filter(({ isAssumed }) => isAssumed).map(({ heldFor }) => heldFor),
    ...starts.map(({ jobKey }) => jobKey),
  ]);
  /** What is promised so far, by instance and limit. */
  const counted = new Map<string, Resources>();
  const entries: LedgerEntry[] = [];
  const enter = (ofOnePromise: QuotaLedger): void => {
    for (const entry of ofOnePromise) {
      if (!mayRepeat.has(entry.jobKey)) entries.push(entry);
      else {
        const key = `${entry.jobKey}#${entry.instance} ${entry.limit.key}`;
        const earlier = counted.get(key) ?? {};
        const promised = subtract(entry.promised, earlier);
        counted.set(key, add(promised, earlier));
        if (!isEmpty(promised) || !isEmpty(entry.held)) entries.push({ ...entry, promised });
      }
    }
  };
  for (const hold of cluster.holds) enter(entriesOfHold(cluster, hold));
  for (const start of starts) {
    const room = { ...start, ...EMPTY_HOLD, heldFor: start.jobKey };
    enter(entriesOf(cluster, { kind: 'start', jobKey: start.jobKey, rank: start }, room, start));
  }
  return entries;
}

const entryCacheFor = memoize(
  (_roles: readonly RoleSpec[]) =>
    new WeakMap<Allocation, { pool: string; entries: QuotaLedger }>(),
);

/** The entries of most holds depend only on the roles and the agent's pool, so they are derived once. */
function entriesOfHold(cluster: Cluster, hold: Allocation): QuotaLedger {
  const { heldFor: jobKey = '', framework, holder } = hold;
  if (holder === undefined) return [];
  const derive = () => entriesOf(cluster, { kind: 'hold', jobKey, framework }, hold, holder);
  const agent = cluster.factsOf(hold.agent)?.agent;
  const replacesElsewhere = holder.replaces.some((task) => task.agent !== hold.agent);
  if (replacesElsewhere || agent?.reservations.length) return derive();
  const cache = entryCacheFor(cluster.roles);
  const pool = poolOf(agent).name;
  const cached = cache.get(hold);
  if (cached?.pool === pool) return cached.entries;
  const entries = derive();
  cache.set(hold, { pool, entries });
  return entries;
}

/** A promised start keeps no room, so it is counted like a hold of size zero. */
const EMPTY_HOLD = {
  kind: 'hold',
  framework: JOBS_FRAMEWORK,
  resources: {},
  revocable: {},
} as const;

type Instance = HeldInstance & Pick<PromisedStart, 'pool'>;

/** Returns one entry for each limit of an instance. `room` is what its hold keeps so far. */
function entriesOf(
  { roles, factsOf }: Cluster,
  to: Promisee,
  room: Allocation,
  instance: Instance,
): QuotaLedger {
  const { agent, allocations = [] } = factsOf(room.agent) ?? {};
  const { tier, replaces, inherits, pool = poolOf(agent).name } = instance;
  const limits = limitsOn(roles, { role: room.role, tier, pool });
  if (limits.length === 0) return [];
  const chargeFor = (size: Size, others: () => readonly Allocation[]) => ({
    ...chargeOn(agent, asTask(room, size), others),
    tier,
    pool,
  });
  // What a Reservation covers is charged already, so the charge depends on how much of the agent's
  // Reservations is left. They go to the tasks first, and then to the holds in their order.
  const { task: tasks = [], hold: holds = [] } = Object.groupBy(
    agent?.reservations.length ? allocations : [],
    ({ kind }) => kind,
  );
  const ownAt = holds.findIndex(
    (each) => each.heldFor === room.heldFor && each.holder?.instance === instance.instance,
  );
  const earlierHolds = ownAt < 0 ? holds : holds.slice(0, ownAt);
  const ending = [...replaces, ...earlierHolds.flatMap(({ holder }) => holder?.replaces ?? [])];
  // Now, all tasks run, and the earlier holds have only the room that they keep so far.
  const heldNow = chargeFor(room, () => [
    ...tasks,
    ...earlierHolds.map((each) => asTask(each, each)),
  ]);
  // At the start, the replaced tasks have ended, and the earlier holds have their full sizes.
  const atStart = chargeFor(instance, () => [
    ...ending.reduce(without, tasks),
    ...earlierHolds.map((each) => asTask(each, each.holder ?? each)),
  ]);
  const replaced = replaces.map((task) => chargeOn(factsOf(task.agent)?.agent, task));
  const shared = {
    ...to,
    instance: instance.instance,
    room: { agent: room.agent, role: room.role },
  };
  return limits
    .map((limit) => {
      const promised = subtract(chargeOf(atStart, limit), totalChargeOf(replaced, limit));
      const inherited = min(promised, chargeOf(inherits, limit));
      return { ...shared, limit, promised, held: chargeOf(heldNow, limit), inherited };
    })
    .filter((entry) => !isEmpty(entry.promised) || !isEmpty(entry.held));
}

type Size = Pick<Allocation, 'resources' | 'revocable'>;

const asTask = (room: Allocation, { resources, revocable }: Size): Allocation => ({
  ...room,
  kind: 'task',
  resources,
  revocable,
  reserved: resources,
});

function without(tasks: Allocation[], task: Allocation): Allocation[] {
  const at = tasks.findIndex((each) => equalJson(each, task));
  return at < 0 ? tasks : tasks.toSpliced(at, 1);
}

/** Enters a rollback's total under the cluster-wide limits, and its part in each pool under that pool's limits. */
function rollbackEntriesOf(
  roles: readonly RoleSpec[],
  { jobKey, resources: total, inPools = [], ...rank }: RollbackQuota,
  countedIn: (limit: Limit) => Resources,
): QuotaLedger {
  const entry = { kind: 'rollback', jobKey, rank, held: {}, inherited: {} } as const;
  return [{ name: undefined, resources: total }, ...inPools].flatMap(({ name: pool, resources }) =>
    limitsOn(roles, { ...rank, pool })
      .filter((limit) => limit.pool === pool)
      .map((limit) => ({ ...entry, limit, promised: subtract(resources, countedIn(limit)) })),
  );
}

const byLimit = memoize((ledger: QuotaLedger) => Map.groupBy(ledger, ({ limit }) => limit.key));

export const entriesUnder = (ledger: QuotaLedger, { key }: Pick<Limit, 'key'>): QuotaLedger =>
  byLimit(ledger).get(key) ?? [];

export const promisedIn = (
  ledger: QuotaLedger,
  { key }: Pick<Limit, 'key'>,
  partOf = ({ promised }: LedgerEntry) => promised,
): Resources => sumOf(ledger.filter(({ limit }) => limit.key === key).map(partOf));

/**
 * Returns the ledger after a task has started. The task uses up the entries of its instance, and
 * takes the rest from its job's rollback quota.
 */
export function afterStart(
  ledger: QuotaLedger,
  task: Charge & { readonly jobKey?: string | undefined },
  instance?: number,
): QuotaLedger {
  const own = ledger.filter(({ jobKey }) => jobKey === task.jobKey);
  if (own.length === 0) return ledger;
  const spent = own.filter((entry) => entry.kind !== 'rollback' && entry.instance === instance);
  const rest = ledger.filter((entry) => entry.jobKey !== task.jobKey || !spent.includes(entry));
  return rest.map((entry) => {
    const { kind, jobKey, limit, promised } = entry;
    if (kind !== 'rollback' || jobKey !== task.jobKey) return entry;
    const taken = subtract(chargeOf(task, limit), promisedIn(spent, limit));
    return { ...entry, promised: subtract(promised, taken) };
  });
}

/**
 * Returns the part of an entry that the allocator's consumption does not include yet. The
 * consumption of roles and pools includes held room, and that of tiers does not.
 */
export const beyondConsumed = ({ limit, promised, held }: LedgerEntry): Resources =>
  limit.tier === undefined ? subtract(promised, held) : promised;

/**
 * Returns the consumption against which one task is checked. It adds the promises to `others`, and
 * subtracts the room that is held for the task itself (`own`), which would otherwise count twice.
 */
export function withPromised(
  use: RoleConsumption,
  others: QuotaLedger,
  own: QuotaLedger = [],
): RoleConsumption {
  let { consumed, tierUse = new Map() } = use;
  const isHere = ({ limit }: LedgerEntry): boolean => limit.pool === use.pool;
  for (const entry of others.filter(isHere)) {
    const { role, tier } = entry.limit;
    const more = beyondConsumed(entry);
    if (isEmpty(more)) continue;
    if (tier === undefined) consumed = patched(consumed, [role], (sum = {}) => add(sum, more));
    else
      tierUse = patched(tierUse, [role], (of) => ({ ...of, [tier]: add(of?.[tier] ?? {}, more) }));
  }
  for (const { limit, held } of own.filter(isHere))
    if (!limit.tier) consumed = patched(consumed, [limit.role], (sum = {}) => subtract(sum, held));
  return { ...use, consumed, tierUse };
}

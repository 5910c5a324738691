// Tracks how much each role and job has requested lately, as an exponential moving average. With a
// half-life of one hour, a role that held 8 CPUs for long, and none in the last hour, averages 4.
//
// A Role can set a half-life for its level, where its sub-roles and its own tasks compete. Their
// averages then adjust their weights, so that heavy recent users get less.

import { BoundedMap } from '../../../common/model/boundedMap.ts';
import { DEFAULT_POOL } from '../../../common/model/pools.ts';
import {
  add,
  amountOf,
  isEmpty,
  NO_RESOURCES,
  type Resources,
  subtract,
  times,
} from '../../../common/model/resources.ts';
import { parentPath, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import type { PastShares } from '../../../common/model/usageHistory.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { HalfLives } from '../allocator/sharingAt.ts';
import type { RoleSpec } from '../allocator/types.ts';
import { versionsIn } from '../runtime/cache.ts';
import type { World } from '../runtime/world.ts';
import { liveTaskOf } from './ledger.ts';
import { isInOtherPool } from './poolBook.ts';
import { DEFAULT_ROLE } from './roleTable.ts';
import { taskChanges } from './taskChanges.ts';

/** Use of this age counts half as much as current use, at a level without a half-life. */
const HALF_LIFE_MS = 3_600_000;
/** Tasks that run now are assumed to have run since the last save, but for no longer than this. */
const MAX_ASSUMED_MS = 3_600_000;
/** Maximum number of jobs, and of roles, that are remembered while they have no task. */
const MAX_IDLE = 10_000;

interface Account {
  /** The requests of the owner's live tasks. */
  readonly held: Resources;
  /** The exponential moving average of `held`, as of `atMs`. Its amounts are not integers. */
  readonly average: Resources;
  readonly atMs: number;
  readonly halfLifeMs: number;
}

interface SavedAverage extends Pick<Account, 'average' | 'halfLifeMs'> {
  readonly ageMs: number;
}

/** The key of an account. In the default pool it is just the owner, which is a role's path or a job's uid. */
const keyIn = (pool: string, owner: string): string =>
  pool === DEFAULT_POOL.name ? owner : `${pool} ${owner}`;

const ownerIn = (key: string): string => key.slice(key.indexOf(' ') + 1);

export class Accounts {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  /** The accounts that hold something now, by `keyIn`. The others are `#idle`. */
  readonly #active = new Map<string, Account>();
  readonly #idle = new BoundedMap<string, Account>(MAX_IDLE);
  readonly #halfLifeOf: (key: string) => number;

  constructor(
    clock: Pick<Clock, 'monotonicMs'>,
    halfLifeOf?: (owner: string) => number | undefined,
  ) {
    this.#halfLifeOf = (key) => halfLifeOf?.(ownerIn(key)) ?? HALF_LIFE_MS;
    this.#clock = clock;
  }

  held(key: string): Resources {
    return this.#active.get(key)?.held ?? NO_RESOURCES;
  }

  /** Without `pool`, `owner` may also be a whole key, which `keyIn` then leaves as it is. */
  average(owner: string, pool = DEFAULT_POOL.name): Resources {
    const key = keyIn(pool, owner);
    const account = this.#active.get(key) ?? this.#idle.get(key);
    if (account === undefined) return NO_RESOURCES;
    const oldWeight = 0.5 ** ((this.#clock.monotonicMs() - account.atMs) / account.halfLifeMs);
    const average = { ...account.average, ...account.held };
    for (const name in average)
      average[name] =
        oldWeight * amountOf(account.average, name) +
        (1 - oldWeight) * amountOf(account.held, name);
    return average;
  }

  charge(key: string, amounts: Resources, by: 1 | -1): void {
    const held = by === 1 ? add(this.held(key), amounts) : subtract(this.held(key), amounts);
    this.#set(key, { held, average: this.average(key), halfLifeMs: this.#halfLifeOf(key) });
  }

  /**
   * Continues from a saved average. The present tasks are assumed to have run for the last part of
   * the time since the save. In the time before that, the average only decays.
   */
  restore(key: string, { average, halfLifeMs, ageMs: sinceSaveMs }: SavedAverage): void {
    const assumedMs = Math.min(sinceSaveMs, MAX_ASSUMED_MS);
    const decayed = times(average, 0.5 ** ((sinceSaveMs - assumedMs) / halfLifeMs));
    this.#convert(key, this.held(key), { average: decayed, halfLifeMs, ageMs: assumedMs });
  }

  applyHalfLives(): void {
    for (const [key, { held, halfLifeMs }] of [...this.#active, ...this.#idle])
      if (halfLifeMs !== this.#halfLifeOf(key))
        this.#convert(key, held, { average: this.average(key), halfLifeMs, ageMs: 0 });
  }

  /** Stores an average that may have been taken with another half-life than the present one. */
  #convert(key: string, held: Resources, known: SavedAverage): void {
    const halfLifeMs = this.#halfLifeOf(key);
    // A longer half-life spreads the known use, so that a busy hour does not become a busy week.
    const average =
      halfLifeMs > known.halfLifeMs
        ? times(known.average, known.halfLifeMs / halfLifeMs)
        : known.average;
    this.#set(key, { held, average, halfLifeMs }, known.ageMs);
  }

  #set(key: string, { held, average, halfLifeMs }: Omit<Account, 'atMs'>, ageMs = 0): void {
    const isIdle = isEmpty(held);
    const from = isIdle ? this.#active : this.#idle;
    const to = isIdle ? this.#idle : this.#active;
    from.delete(key);
    to.set(key, { held, average, halfLifeMs, atMs: this.#clock.monotonicMs() - ageMs });
  }
}

/**
 * Charges each live task to the accounts of its role, of that role's ancestors and of its job.
 * An account has the half-life of the level where it competes: a subtree its parent's, and a role's
 * own tasks that role's. Only the accounts of levels with a half-life survive a restart.
 * A task counts in the present pool of its node, or in the last one if the node is gone.
 */
export class UsageHistory {
  /** Accounts by pool and role path. `subtrees` includes the roles below; `roles` does not. */
  readonly subtrees: Accounts;
  readonly roles: Accounts;
  readonly jobs: Accounts;
  readonly #nodes: World['nodes'];
  /** The pool that each live task outside the default pool was charged in, by the uid of its Pod. */
  readonly #pools = new Map<string | undefined, string>();
  #halfLives: HalfLives = new Map();
  /** The factors by which past use adjusts the weights. Another module computes them from the averages. */
  #factors: PastShares = new Map();
  #lastResult:
    | { readonly to: readonly RoleSpec[]; readonly roles: readonly RoleSpec[] }
    | undefined;

  constructor(clock: Pick<Clock, 'monotonicMs'>, { pods, nodes }: Pick<World, 'pods' | 'nodes'>) {
    this.#nodes = nodes;
    this.subtrees = new Accounts(clock, this.halfLifeMsOf);
    this.roles = new Accounts(clock, (path) => this.#halfLives.get(path));
    this.jobs = new Accounts(clock);
    taskChanges(pods, 'charge').subscribe(({ before, after }) => {
      this.#charge(before, -1);
      this.#charge(after, 1);
    });
    // Moves the tasks of a node that changes its pool. That also happens at the operator's start,
    // which may read Pods before their nodes or the Pools.
    nodes.subscribe((event) => {
      const [before, now] = versionsIn(event);
      if (now === undefined || !isInOtherPool(before, now)) return;
      for (const pod of pods.byIndex('node', now.metadata.name)) {
        this.#charge(pod, -1);
        this.#charge(pod, 1);
      }
    });
  }

  get hasHalfLives(): boolean {
    return this.#halfLives.size > 0;
  }

  setHalfLives(halfLives: HalfLives): void {
    if (halfLives === this.#halfLives) return;
    this.#halfLives = halfLives;
    this.subtrees.applyHalfLives();
    this.roles.applyHalfLives();
  }

  /** Returns the average use of a subtree, or of a role's own tasks under the path `role/.`. */
  readonly averageOf = (path: string, pool: string): Resources => {
    const [accounts, owner] = this.#accountsOf(path);
    return accounts.average(owner, pool);
  };

  /** Returns the half-life of the result of `averageOf`. */
  readonly halfLifeMsOf = (path: string): number =>
    this.#halfLives.get(parentPath(path)) ?? HALF_LIFE_MS;

  /** Replaces the result of `averageOf` with one that a former leader has saved. */
  restore(path: string, pool: string, saved: SavedAverage): void {
    const [accounts, owner] = this.#accountsOf(path);
    accounts.restore(keyIn(pool, owner), saved);
  }

  setShares(shares: PastShares): void {
    this.#factors = shares;
    this.#lastResult = undefined;
  }

  /**
   * Returns the roles with the factors of all roles attached to the default role's spec, as `past`.
   * The result is the same list until the roles or the factors change.
   */
  addTo(specs: readonly RoleSpec[]): readonly RoleSpec[] {
    if (this.#factors.size === 0) return specs;
    if (this.#lastResult?.to !== specs) {
      const past = { byPool: this.#factors };
      const roles = specs.map((spec) => (spec.path === DEFAULT_ROLE ? { ...spec, past } : spec));
      this.#lastResult = { to: specs, roles };
    }
    return this.#lastResult.roles;
  }

  #accountsOf(path: string): readonly [accounts: Accounts, owner: string] {
    return path.endsWith('/.') ? [this.roles, path.slice(0, -2)] : [this.subtrees, path];
  }

  #charge(pod: Pod | undefined, by: 1 | -1): void {
    const task = pod && liveTaskOf(pod);
    if (task === undefined) return;
    const { role, jobUid, resources, revocable } = task;
    const amounts = add(resources, revocable);
    const { uid } = task.pod.metadata;
    // A task is removed from the pool in which it was added, even if its node has left that pool.
    const entered = by === 1 ? this.#nodes.get({ name: task.agent })?.status?.pool : undefined;
    if (entered !== undefined) this.#pools.set(uid, entered.name);
    const pool = this.#pools.get(uid) ?? DEFAULT_POOL.name;
    if (by === -1) this.#pools.delete(uid);
    for (const path of pathAndAncestors(role)) this.subtrees.charge(keyIn(pool, path), amounts, by);
    this.roles.charge(keyIn(pool, role), amounts, by);
    if (jobUid !== undefined) this.jobs.charge(jobUid, amounts, by);
  }
}

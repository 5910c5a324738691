import { BoundedMap } from '../../../common/model/boundedMap.ts';
import { DEFAULT_POOL } from '../../../common/model/pools.ts';
import {
  add,
  amountOf,
  isEmpty,
  NO_RESOURCES,
  type Resources,
  subtract,
} from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { World } from '../runtime/world.ts';
import { liveTaskOf } from './ledger.ts';
import { taskChanges } from './taskChanges.ts';

/** Use of this age counts half as much as current use. */
const HALF_LIFE_MS = 3_600_000;
/** Maximum number of jobs, and of roles, that are remembered while they have no task. */
const MAX_IDLE = 10_000;

interface Account {
  readonly held: Resources;
  /** The exponential moving average of `held`, as of `atMs`. Its amounts are not integers. */
  readonly average: Resources;
  readonly atMs: number;
}

const keyIn = (pool: string, owner: string): string =>
  pool === DEFAULT_POOL.name ? owner : `${pool} ${owner}`;

/** The current and the average holdings of some owners of tasks. */
export class Accounts {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #active = new Map<string, Account>();
  readonly #idle = new BoundedMap<string, Account>(MAX_IDLE);

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  held(owner: string): Resources {
    return this.#active.get(owner)?.held ?? NO_RESOURCES;
  }

  average(owner: string, pool = DEFAULT_POOL.name): Resources {
    const key = keyIn(pool, owner);
    const account = this.#active.get(key) ?? this.#idle.get(key);
    if (account === undefined) return NO_RESOURCES;
    const kept = 0.5 ** ((this.#clock.monotonicMs() - account.atMs) / HALF_LIFE_MS);
    const average = { ...account.average, ...account.held };
    for (const name in average)
      average[name] =
        kept * amountOf(account.average, name) + (1 - kept) * amountOf(account.held, name);
    return average;
  }

  charge(owner: string, amounts: Resources, by: 1 | -1): void {
    const held = (by === 1 ? add : subtract)(this.held(owner), amounts);
    const account = { held, average: this.average(owner), atMs: this.#clock.monotonicMs() };
    const [to, from] = isEmpty(held) ? [this.#idle, this.#active] : [this.#active, this.#idle];
    from.delete(owner);
    to.set(owner, account);
  }
}

/**
 * Tracks the resources that the tasks of roles and jobs hold, and have held recently.
 * Does not: survive a restart, or follow a task's node into another pool. The history only breaks ties.
 */
export class PastUse {
  /** Accounts by pool and role path. `subtrees` includes the roles below; `roles` does not. */
  readonly subtrees: Accounts;
  readonly roles: Accounts;
  /** Accounts by job uid. */
  readonly jobs: Accounts;
  readonly #nodes: World['nodes'];
  /** The pool that each live task outside the default pool was charged in, by the uid of its Pod. */
  readonly #pools = new Map<string | undefined, string>();

  constructor(clock: Pick<Clock, 'monotonicMs'>, { pods, nodes }: Pick<World, 'pods' | 'nodes'>) {
    this.#nodes = nodes;
    this.subtrees = new Accounts(clock);
    this.roles = new Accounts(clock);
    this.jobs = new Accounts(clock);
    taskChanges(pods, 'charge').subscribe(({ before, after }) => {
      this.#charge(before, -1);
      this.#charge(after, 1);
    });
  }

  #charge(pod: Pod | undefined, by: 1 | -1): void {
    const task = pod && liveTaskOf(pod);
    if (task === undefined) return;
    const { role, jobUid, resources, revocable } = task;
    const amounts = add(resources, revocable);
    const { uid } = task.pod.metadata;
    const entered = by === 1 ? this.#nodes.get({ name: task.agent })?.status?.pool : undefined;
    if (entered !== undefined) this.#pools.set(uid, entered.name);
    const pool = this.#pools.get(uid) ?? DEFAULT_POOL.name;
    if (by === -1) this.#pools.delete(uid);
    for (const path of pathAndAncestors(role)) this.subtrees.charge(keyIn(pool, path), amounts, by);
    this.roles.charge(keyIn(pool, role), amounts, by);
    if (jobUid !== undefined) this.jobs.charge(jobUid, amounts, by);
  }
}

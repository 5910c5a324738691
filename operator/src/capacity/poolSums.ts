import { entryOf, memoizePair } from '../../../common/model/memo.ts';
import { DEFAULT_POOL } from '../../../common/model/pools.ts';
import {
  isEmpty,
  NO_RESOURCES,
  type Resources,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { World } from '../runtime/world.ts';
import { liveTaskOf } from './ledger.ts';
import { Tallies, taskSums } from './sums.ts';
import { changesCharge } from './taskChanges.ts';
import { type TaskTable, taskTableOf } from './taskTable.ts';

type Sources = Pick<World, 'pods' | 'nodes'>;
/** By role, and then by pool. */
type ByRole = Map<string, Tallies>;

/**
 * The resources of each role's live tasks in each pool. Only tasks outside the default pool are
 * counted, so a cluster without Pools keeps no sums; the default pool has the rest.
 */
class PoolSums {
  readonly #table: TaskTable;
  readonly #poolOfAgent = new Map<string, string>();
  readonly #roles: ByRole = new Map();
  readonly #subtrees: ByRole = new Map();

  constructor({ pods, nodes }: Sources) {
    this.#table = taskTableOf(pods);
    // `track` first replays the stored objects. No agent has a pool during the replay of the Pods,
    // so they are counted only once, by the replay of their nodes.
    pods.track((before, after) => {
      if (this.#poolOfAgent.size === 0 || !changesCharge({ before, after })) return;
      this.#count(before, -1);
      this.#count(after, 1);
    });
    nodes.track((before, after) => {
      const agent = (after ?? before)?.metadata.name ?? '';
      const pool = after?.status?.pool?.name;
      if (this.#poolOfAgent.get(agent) === pool) return;
      for (const pod of pods.byIndex('node', agent)) this.#count(pod, -1);
      if (pool === undefined) this.#poolOfAgent.delete(agent);
      else this.#poolOfAgent.set(agent, pool);
      for (const pod of pods.byIndex('node', agent)) this.#count(pod, 1);
    });
  }

  /** Returns the resources of a role's own tasks, by pool. */
  ofRole(role: string): ReadonlyMap<string, Resources> {
    return byPool(this.#table.sums.roles.of(role).allocated, this.#roles.get(role));
  }

  /** Like `ofRole`, including the sub-roles. */
  ofSubtree(role: string): ReadonlyMap<string, Resources> {
    return byPool(this.#table.sums.subtrees.of(role).allocated, this.#subtrees.get(role));
  }

  #count(pod: Pod | undefined, sign: 1 | -1): void {
    const task = pod && liveTaskOf(pod);
    const pool = task && this.#poolOfAgent.get(task.agent);
    if (task === undefined || pool === undefined) return;
    const part = taskSums(task, NO_RESOURCES);
    const countIn = (sums: ByRole, role: string): void => {
      const tallies = entryOf(sums, role, () => new Tallies());
      tallies.add(pool, part, sign);
      if (tallies.size === 0) sums.delete(role);
    };
    countIn(this.#roles, task.role);
    for (const path of pathAndAncestors(task.role)) countIn(this.#subtrees, path);
  }
}

function byPool(total: Resources, tallies: Tallies | undefined): ReadonlyMap<string, Resources> {
  const pools = new Map<string, Resources>();
  for (const [pool, tally] of tallies ?? []) pools.set(pool, tally.sums().allocated);
  const rest = subtract(total, sumOf(pools.values()));
  return isEmpty(rest) ? pools : pools.set(DEFAULT_POOL.name, rest);
}

const sumsOf = memoizePair(
  (pods: World['pods'], nodes: World['nodes']) => new PoolSums({ pods, nodes }),
);

export const poolSumsOf = ({ pods, nodes }: Sources): PoolSums => sumsOf(pods, nodes);

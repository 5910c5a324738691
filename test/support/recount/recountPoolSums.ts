import { poolOf } from '../../../common/model/pools.ts';
import type { Resources } from '../../../common/model/resources.ts';
import { isWithin } from '../../../common/model/rolePaths.ts';
import { liveTaskOf } from '../../../operator/src/capacity/ledger.ts';
import { poolSumsOf } from '../../../operator/src/capacity/poolSums.ts';
import type { Recount } from './recount.ts';
import { differenceOf } from './recountTaskSums.ts';

/** Compares the sums per role and pool with the cached Pods and Nodes, once a Pool has existed. */
export const recountPoolSums: Recount = ({ world }) => {
  let nodes: unknown;
  return ({ hasPodChange }) => {
    if (nodes === undefined && world.pools.size === 0) return undefined;
    if (!hasPodChange && nodes === world.nodes.list()) return undefined;
    nodes = world.nodes.list();
    const sums = poolSumsOf(world);
    const tasks = world.pods.list().flatMap((pod) => liveTaskOf(pod) ?? []);
    const differenceIn = (kept: ReadonlyMap<string, Resources>, own: typeof tasks) => {
      const byPool = Map.groupBy(
        own,
        ({ agent }) => poolOf(world.nodes.get({ name: agent })?.status).name,
      );
      for (const pool of new Set([...kept.keys(), ...byPool.keys()])) {
        const difference = differenceOf(
          kept.get(pool),
          (byPool.get(pool) ?? []).map((task) => task.resources),
        );
        if (difference !== undefined) return `in pool ${pool} ${difference}`;
      }
      return undefined;
    };
    for (const path of ['*', ...world.roles.list().map(({ spec }) => spec.path)]) {
      const difference =
        differenceIn(
          sums.ofRole(path),
          tasks.filter(({ role }) => role === path),
        ) ??
        differenceIn(
          sums.ofSubtree(path),
          tasks.filter(({ role }) => isWithin(role, path)),
        );
      if (difference !== undefined) return `role ${path} ${difference}`;
    }
    return undefined;
  };
};

import { equalJson } from '../../../common/model/hash.ts';
import type { RolePath } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { addCount, entryOf } from '../../../common/model/memo.ts';
import { add, type Resources, sumOf } from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { specsByPath } from '../allocator/quotaCheck.ts';
import type { ShareNode, ShareTree } from '../allocator/shareTree.ts';
import { gatherRoles } from '../capacity/namespaceRoles.ts';
import { byTurn, type JobShares, nextTurnOf } from '../placement/jobOrder.ts';
import { RoleOrder } from '../placement/roleOrder.ts';
import { preemptsFromMs } from '../scheduler/mayPreempt.ts';
import { preemptsByTier } from '../sharing/rank.ts';
import { headOf } from './lines.ts';
import type { SupposedCluster } from './supposeCluster.ts';
import type { Line } from './types.ts';

/** Returns how long the group's role waits before it preempts, or undefined if it never does. */
export const preemptionDelayMs = (
  { world }: SupposedCluster,
  { role, neverPreempts }: TaskGroup,
): number | undefined =>
  neverPreempts ? undefined : preemptsFromMs(gatherRoles(world).get(role), 0);

/**
 * Says which line has the next turn, while their tasks start one by one. `RoleOrder` compares roles
 * as the allocator does, and `byTurn` is the order of a role's queue.
 */
export class TurnOrder {
  readonly #cluster: SupposedCluster;
  readonly #roles: RoleOrder;
  readonly #shares: JobShares;
  readonly #started = new Map<string, number>();
  readonly #added = new Map<string, Resources>();

  constructor(cluster: SupposedCluster) {
    const { allocation, preemption, world } = cluster;
    const [tree, { jobs }] = [supposedTree(cluster), allocation.usageHistory()];
    const lacked = new Map<TaskGroup, number>();
    this.#cluster = cluster;
    this.#roles = new RoleOrder(tree, tree.total);
    this.#shares = {
      total: tree.total,
      lackedBy: (group) =>
        entryOf(lacked, group, () => preemption.lackedBy(group)) -
        (this.#started.get(group.jobUid) ?? 0),
      isFair: (role) => gatherRoles(world).get(role)?.spec.jobOrder === 'fair',
      heldBy: (uid) => sumOf([jobs.held(uid), this.#added.get(uid) ?? {}]),
      averageOf: (uid) => jobs.average(uid),
    };
  }

  /** Assumes: `lines` is not empty, and in the order of arrival. */
  first(lines: readonly Line[]): Line {
    const turns = lines.map((line, sinceMs) => ({
      line,
      ...nextTurnOf({ ...line.tasks[0], sinceMs }, this.#shares),
    }));
    const heads = Array.from(
      Map.groupBy(turns, ({ task }) => task.group.role).values(),
      (queue) => queue.reduce((best, turn) => (byTurn(turn, best) < 0 ? turn : best)).line,
    );
    return heads.reduce((best, line) =>
      this.#compare(headOf(line), headOf(best)) < 0 ? line : best,
    );
  }

  charge({ role, jobUid, resources, revocable }: TaskGroup): void {
    const amounts = add(resources, revocable);
    this.#roles.charge(role, amounts);
    this.#added.set(jobUid, add(this.#added.get(jobUid) ?? {}, amounts));
    addCount(this.#started, jobUid, 1);
  }

  /** No task takes room from which a waiting task could evict it at once: see `Precedence`. */
  #compare(left: TaskGroup, right: TaskGroup): number {
    const precedes = (group: TaskGroup, other: TaskGroup): number =>
      Number(
        preemptsByTier(group) &&
          other.tier !== 'production' &&
          preemptionDelayMs(this.#cluster, group) === 0,
      );
    return (
      precedes(right, left) - precedes(left, right) || this.#roles.compare(left.role, right.role)
    );
  }
}

/** Adds the roles of the manifest to the allocator's tree, and gives changed ones their new terms. */
function supposedTree({ allocation, roles }: SupposedCluster): ShareTree {
  const tree = allocation.shareTree();
  if (roles === undefined) return tree;
  const [before, after] = [specsByPath(allocation.roles()), specsByPath(roles)];
  const ids = new Map<string, number>();
  const nodeAt = (path: string, real: ShareNode | undefined): ShareNode => {
    const { weightMilli = 1000, guarantees = {} } = after.get(path) ?? {};
    if (real && equalJson(before.get(path), after.get(path))) return real;
    if (!ids.has(path)) ids.set(path, -1 - ids.size);
    return { id: ids.get(path) ?? 0, allocated: {}, ...real, weightMilli, guarantees };
  };
  return {
    total: tree.total,
    nodesOf(role) {
      const paths = pathAndAncestors(role).toReversed();
      const nodes = paths.map((path, depth) => nodeAt(path, tree.nodesOf(path as RolePath)[depth]));
      return [...nodes, ...tree.nodesOf(role).slice(paths.length)];
    },
  };
}

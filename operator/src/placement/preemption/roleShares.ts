import { dominantShare } from '../../../../common/model/dominantShare.ts';
import { entryOf, memoize } from '../../../../common/model/memo.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import {
  add,
  amountOf,
  isEmpty,
  type Resources,
  subtract,
  sumsByKey,
} from '../../../../common/model/resources.ts';
import { comparePaths, pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import { effectiveWeightMilli } from '../../allocator/effectiveWeight.ts';
import { rolesIn } from '../../allocator/poolRoles.ts';
import { specsByPath } from '../../allocator/quotaCheck.ts';
import type { AllocatorAgent, RoleSpec } from '../../allocator/types.ts';
import { ownPath } from '../../sharing/decideEntitlements.ts';
import { sumOfTasks } from '../../sharing/taskClasses.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { compareDamage } from './damage.ts';
import type { Forecast } from './forecast.ts';
import type { TaskKind } from './taskIndex.ts';

/** Bounds the cost of sorting: 20 roles are sorted after each victim, 40 after every second, and so on. */
const ROLES_PER_LOSS = 20;

/**
 * The weighted shares of the roles once the victims have ended, in one pool or in the cluster. A
 * search prefers victims from the role with the highest share, so each victim can change the order.
 */
export class RoleShares {
  readonly #forecast: Forecast;
  readonly #roles: readonly RoleSpec[];
  /** For the shares in one pool: those in the cluster, and the pool. Otherwise both are unset. */
  readonly #cluster: RoleShares | undefined;
  readonly #pool: string | undefined;
  /** For each role, the shares of the subtrees from the top down to it, then of its own tasks. */
  readonly #shares = new Map<string, readonly number[]>();
  readonly #held = new Map<string, Resources>();
  /** The calls of `noteLoss` that are not yet applied to the sums in `#held`. */
  #unsummed: { readonly task: TaskView; readonly by: 1 | -1 }[] = [];
  #unsortedLosses = 0;
  #positions: ReadonlyMap<string, number> | undefined;

  constructor(
    forecast: Forecast,
    roles: readonly RoleSpec[],
    part?: { readonly pool: string; readonly cluster: RoleShares },
  ) {
    this.#forecast = forecast;
    this.#roles = part ? rolesIn(roles, part.pool) : roles;
    this.#pool = part?.pool;
    this.#cluster = part?.cluster;
  }

  /** Records that a task will end (1), or will stay after all (-1). */
  noteLoss(task: TaskView, by: 1 | -1): void {
    this.#unsummed.push({ task, by });
    this.#unsortedLosses += 1;
    const isSortDue = this.#unsortedLosses * ROLES_PER_LOSS >= (this.#positions?.size ?? 0);
    if (isSortDue) {
      this.#positions = undefined;
      this.#unsortedLosses = 0;
      this.#shares.clear();
    }
  }

  /** Returns a role's position when the roles are sorted by share. The highest share has position 0. */
  placeOf(role: string): number {
    this.#positions ??= this.#orderRoles();
    return this.#positions.get(role) ?? 0;
  }

  /**
   * Compares the weighted shares of two roles, as the allocator does. The result is positive if
   * `left` has the higher share. The comparison descends the role tree from the root. At each
   * level, a role within its guarantee ranks below a role that is not.
   */
  compareShares(left: string, right: string): number {
    // `compareDamage` compares any two lists of numbers, at the first number that differs.
    return compareDamage(this.#sharesOf(left), this.#sharesOf(right));
  }

  #sharesOf(role: string): readonly number[] {
    return entryOf(this.#shares, role, () =>
      this.#pathsOf(role).map((path) => this.#shareOf(path)),
    );
  }

  #pathsOf(role: string): readonly string[] {
    return pathsByRole(this.#forecast.index.kinds()).get(role) ?? pathsDownTo(role);
  }

  #shareOf(path: string): number {
    const weightMilli = effectiveWeightMilli(this.#roles, path);
    const total = totalsByPool(this.#forecast.agents).get(this.#pool);
    const { share } = dominantShare(this.#heldAfterLosses().get(path) ?? {}, total ?? {});
    // Subtracting 1 ranks a role within its guarantee below the roles that are not.
    return share / weightMilli - (this.#isGuaranteed(path) ? 1 : 0);
  }

  /** Whether a role is within its guarantee of a resource that it uses, in this pool or the cluster. */
  #isGuaranteed(path: string): boolean {
    const { guarantees = {} } = specsByPath(this.#roles).get(path) ?? {};
    const held = this.#heldAfterLosses().get(path) ?? {};
    for (const name in guarantees) {
      const isUsed = name in held || isEmpty(held);
      if (isUsed && amountOf(held, name) <= amountOf(guarantees, name)) return true;
    }
    return this.#cluster !== undefined && this.#cluster.#isGuaranteed(path);
  }

  #orderRoles(): ReadonlyMap<string, number> {
    const roles = Array.from(pathsByRole(this.#forecast.index.kinds()).keys(), (role) => ({
      role,
      shares: this.#sharesOf(role),
    })).sort(
      (left, right) =>
        compareDamage(right.shares, left.shares) || comparePaths(left.role, right.role),
    );
    return new Map(roles.map(({ role }, place) => [role, place]));
  }

  /**
   * Returns the resources that each role uses once the victims have ended. The entry for a role
   * includes its sub-roles, and the entry for `ownPath(role)` does not.
   */
  #heldAfterLosses(): ReadonlyMap<string, Resources> {
    const isFirstCall = this.#held.size === 0;
    if (isFirstCall)
      for (const kind of this.#forecast.index.kinds())
        this.#charge(kind.rank.role, amountsIn(kind, this.#pool), add);
    for (const { task, by } of this.#unsummed)
      this.#charge(task.role, task.resources, by === 1 ? subtract : add);
    this.#unsummed = [];
    return this.#held;
  }

  #charge(role: string, resources: Resources, adjust: typeof add): void {
    for (const path of this.#pathsOf(role))
      this.#held.set(path, adjust(this.#held.get(path) ?? {}, resources));
  }
}

const pathsDownTo = (role: string) => pathAndAncestors(ownPath(role)).toReversed();
const pathsByRole = memoize(
  (kinds: readonly TaskKind[]) =>
    new Map<string, readonly string[]>(
      kinds.map(({ rank: { role } }) => [role, pathsDownTo(role)]),
    ),
);

/** The key of the whole cluster is undefined. */
const totalsByPool = memoize((agents: Forecast['agents']) => {
  const keysOf = (agent: AllocatorAgent) => [undefined, poolOf(agent).name];
  return sumsByKey(agents.values().flatMap((at) => keysOf(at).map((key) => [key, at.total])));
});

function amountsIn(kind: TaskKind, pool: string | undefined): Resources {
  if (pool === undefined) return kind.resources;
  return sumOfTasks([...kind.classes.values()].filter((running) => running.pool === pool));
}

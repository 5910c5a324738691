import type { TaskGroup } from '../../../../common/model/job.ts';
import { listedPools } from '../../../../common/model/pools.ts';
import { amountOf, sumOf } from '../../../../common/model/resources.ts';
import { isAllocatableTo, isWithin, pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import { rolesIn } from '../../allocator/poolRoles.ts';
import { specsByPath } from '../../allocator/quotaCheck.ts';
import type { AgentReservation, RoleSpec } from '../../allocator/types.ts';

/** Returns the reservations in which tasks of the group may run. */
export const usableBy = (
  group: TaskGroup,
  reservations: readonly AgentReservation[],
): readonly AgentReservation[] =>
  reservations.filter(
    ({ role, volume }) => volume === undefined && isAllocatableTo(role, group.role),
  );

/** The roles with their quotas, and the pools that exist. */
export interface PoolPolicy {
  readonly specs: readonly RoleSpec[];
  readonly hasPool: (name: string) => boolean;
}

/**
 * Returns the excess that `find` reports for the cluster's limits, or else for the first pool of the
 * group's own list if each pool of that list has one. `where` names the pool in a message.
 */
export function excessEverywhere(
  group: TaskGroup,
  { specs, hasPool }: PoolPolicy,
  find: (specs: readonly RoleSpec[]) => Excess | undefined,
): (Excess & { readonly where: string }) | undefined {
  const ofCluster = find(specs);
  if (ofCluster !== undefined) return { ...ofCluster, where: '' };
  const pools = listedPools(group)?.filter(hasPool) ?? [];
  const [first, ...others] = pools.map((pool) => find(rolesIn(specs, pool)));
  if (first === undefined || others.includes(undefined)) return undefined;
  const more = others.length === 0 ? '' : ', and too low in the other listed pools';
  return { ...first, where: ` in pool ${pools[0]}${more}` };
}

/** Returns the limits of a role and its ancestors that are below `resources`, the topmost first. */
export const limitsBelow = (
  specs: readonly RoleSpec[],
  { role, resources }: TaskGroup,
): readonly Excess[] =>
  pathAndAncestors(role)
    .toReversed()
    .flatMap((path) => specsByPath(specs).get(path) ?? [])
    .flatMap(({ path, limits }) =>
      Object.entries(limits).map(([name, limit]) => ({
        path,
        name,
        limit,
        needed: amountOf(resources, name),
      })),
    )
    .filter(({ needed, limit }) => needed > limit);

/** A resource of which an instance or a gang needs more than the limit of the role `path`. */
interface Excess {
  readonly path: string;
  readonly name: string;
  readonly needed: number;
  readonly limit: number;
}

/**
 * Only the unreserved part of a task is charged. It must fit beside the reservations within the
 * limited role, which count against the limit already; those of roles above it do not.
 */
export function isMadeUpBy(usable: readonly AgentReservation[], excess: Excess): boolean {
  const { path, name, needed, limit } = excess;
  const sum = (reservations: readonly AgentReservation[]): number =>
    amountOf(sumOf(reservations.map(({ resources }) => resources)), name);
  const consumed = sum(usable.filter(({ role }) => isWithin(role, path)));
  return needed - sum(usable) <= Math.max(0, limit - consumed);
}

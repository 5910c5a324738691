import type { RolePath } from '../../../common/model/ids.ts';
import {
  add,
  amountOf,
  max,
  type Resources,
  subtract,
  sumOf,
} from '../../../common/model/resources.ts';
import {
  comparePaths,
  isAllocatableTo,
  parentPath,
  pathAndAncestors,
} from '../../../common/model/rolePaths.ts';
import { consumptionOf, type RoleConsumption } from './quotaCheck.ts';
import type { Allocation, AllocatorSnapshot, RoleSpec } from './types.ts';

/** What roles consume, and the free resources of the cluster that are neither reserved nor held. */
export interface ClusterRoom {
  readonly consumption: RoleConsumption;
  readonly free: Resources;
}

/** A guarantee that the cluster could no longer meet. */
export interface GuaranteeHold {
  readonly role: RolePath;
  readonly resource: string;
  /** What the role still lacks of it. */
  readonly lacking: number;
}

/** Input: everything that counts as taken, offers among it or not. */
export function clusterRoomOf(snapshot: AllocatorSnapshot): ClusterRoom {
  const taken = Map.groupBy(snapshot.allocations, (one) => one.agent);
  const free = snapshot.agents
    .filter((agent) => agent.schedulable)
    .map((agent) =>
      subtract(
        agent.total,
        sumOf([
          ...agent.reservations.map((one) => one.resources),
          ...(taken.get(agent.id) ?? []).map(openPart),
        ]),
      ),
    );
  return { consumption: consumptionOf(snapshot), free: sumOf(free) };
}

/** The unreserved part of an allocation, without the part from a hold, which is counted already. */
const openPart = ({ resources, reserved = {}, fromHold = {} }: Allocation): Resources =>
  subtract(subtract(resources, reserved), fromHold);

/**
 * The guarantee of another role that forbids `extra` to a role, though an agent has that much free; null when none does.
 * Amounts under a guarantee of the role, or of one above it, are always allowed. The same rule as for offers
 * (`QuotaColumns.heldFrom`).
 */
export function guaranteeInTheWay(
  { consumption: { roles, consumed }, free }: ClusterRoom,
  role: RolePath,
  extra: Resources,
): GuaranteeHold | null {
  const names = Object.keys(extra).filter((name) =>
    roles.some((one) => amountOf(one.guarantees, name) > 0),
  );
  if (names.length === 0) return null;
  const charged = new Map(consumed);
  for (const path of pathAndAncestors(role))
    charged.set(path, add(consumed.get(path) ?? {}, extra));
  const before = unmetGuarantees(roles, consumed);
  const after = unmetGuarantees(roles, charged);
  for (const name of names.toSorted(comparePaths)) {
    const own = amountOf(before, name) - amountOf(after, name);
    const left = amountOf(free, name) - amountOf(extra, name);
    if (amountOf(extra, name) > own && amountOf(after, name) > left)
      return largestLack(roles, charged, role, name);
  }
  return null;
}

function largestLack(
  roles: readonly RoleSpec[],
  consumed: ReadonlyMap<string, Resources>,
  asking: RolePath,
  resource: string,
): GuaranteeHold | null {
  const lackOf = ({ path, guarantees }: RoleSpec): number =>
    amountOf(guarantees, resource) - amountOf(consumed.get(path) ?? {}, resource);
  const [most] = roles
    .filter((one) => lackOf(one) > 0 && !isAllocatableTo(one.path, asking))
    .toSorted((left, right) => lackOf(right) - lackOf(left) || comparePaths(left.path, right.path));
  return most === undefined ? null : { role: most.path, resource, lacking: lackOf(most) };
}

/** The sum of unmet guarantees; a role's own and those below it overlap. */
export function unmetGuarantees(
  roles: readonly RoleSpec[],
  consumed: ReadonlyMap<string, Resources>,
): Resources {
  const below = new Map<string | undefined, Resources>();
  const paths = new Set(roles.flatMap((role) => pathAndAncestors(role.path)));
  const deepestFirst = [...paths].toSorted(
    (left, right) => right.split('/').length - left.split('/').length,
  );
  const specs = new Map<string, RoleSpec>(roles.map((role) => [role.path, role]));
  for (const path of deepestFirst) {
    const spec = specs.get(path);
    const own = subtract(spec?.guarantees ?? {}, consumed.get(path) ?? {});
    let unmet = max(own, below.get(path) ?? {});
    for (const name in spec?.limits ?? {}) {
      const room = amountOf(spec?.limits ?? {}, name) - amountOf(consumed.get(path) ?? {}, name);
      if (amountOf(unmet, name) > room) unmet = { ...unmet, [name]: Math.max(0, room) };
    }
    const parent = parentPath(path);
    below.set(parent, add(below.get(parent) ?? {}, unmet));
  }
  return below.get(undefined) ?? {};
}

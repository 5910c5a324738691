import type { RolePath } from '../../../common/model/ids.ts';
import { memoize } from '../../../common/model/memo.ts';
import { amountOf, type Resources } from '../../../common/model/resources.ts';
import { comparePaths, pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { keptOnTainted } from './backing.ts';
import { KeptGuarantees } from './keptGuarantees.ts';
import type { Backing, RoleConsumption } from './types.ts';
import { guaranteedRoles } from './unmetGuarantees.ts';

/** The consumption of each role, and the free resources that are neither reserved nor held. */
export interface ClusterRoom {
  readonly consumption: RoleConsumption;
  /** Free resources of the untainted agents. */
  readonly free: Resources;
  /** Free resources of the tainted agents, and the result of `excessGuarantees`. */
  readonly tainted?: { readonly free: Resources; readonly excess: Resources } | undefined;
  /** True if the room is for a preemptible task, which may borrow the guarantees that are lent. */
  readonly isPreemptible?: boolean;
  /**
   * The pools in which the task may run. The cluster's guarantees never block what is guaranteed
   * there.
   */
  readonly pools?: readonly RoleConsumption[];
}

/** A guarantee that could no longer be met. */
export interface GuaranteeHold {
  readonly role: RolePath;
  readonly resource: string;
  /** Set if the guarantee needs room below this role's limit, and not free capacity. */
  readonly limitOf?: string;
}

/**
 * Checks whether another role's guarantee prevents `role` from taking `extra` on an agent of the
 * group `backing`, even if the agent has that much free. Returns the blocking guarantee, or null.
 * Amounts covered by the role's own guarantee or an ancestor's are always allowed. Offers follow
 * the same rule (`QuotaColumns` and `Headroom`).
 * Does not: check the limits themselves, or the guarantees of other pools (`PoolGuarantees`).
 */
export function blockingGuarantee(
  room: ClusterRoom,
  role: RolePath,
  extra: Resources,
  backing: Backing = 'untainted',
): GuaranteeHold | null {
  const { resourceNames } = guaranteedRoles(room.consumption.roles);
  if (resourceNames.size === 0) return null;
  for (const resource of Object.keys(extra).toSorted(comparePaths)) {
    if (!resourceNames.has(resource)) continue;
    const amount = amountOf(extra, resource);
    const { guaranteeRoom, unmet, holder, belowLimit } = standingOf(room, role, resource);
    if (amount <= guaranteeRoom || holder === undefined) continue;
    const isGuaranteedIn = (consumption: RoleConsumption): boolean =>
      amount <= standingOf({ ...room, consumption }, role, resource).guaranteeRoom;
    if (room.pools?.some(isGuaranteedIn) === true) continue;
    if (belowLimit !== undefined && amount > belowLimit.room)
      return { role: belowLimit.holder, resource, limitOf: belowLimit.limitOf };
    if (unmet > 0 && amount > leftIn(backing, room, resource, unmet))
      return { role: holder, resource };
  }
  return null;
}

/** Returns the amount that the role's own guarantee or an ancestor's still covers. */
export const guaranteeRoomOf = (room: ClusterRoom, role: RolePath, resource: string): number =>
  standingOf(room, role, resource).guaranteeRoom;

/** Returns how much of a resource is free in a group of agents and not kept for `unmet`. */
function leftIn(backing: Backing, room: ClusterRoom, resource: string, unmet: number): number {
  const untaintedFree = amountOf(room.free, resource);
  if (backing === 'untainted') return untaintedFree - unmet;
  if (backing === 'none' || room.tainted === undefined) return Number.POSITIVE_INFINITY;
  const kept = keptOnTainted(unmet, untaintedFree, amountOf(room.tainted.excess, resource));
  return kept > 0 ? amountOf(room.tainted.free, resource) - kept : Number.POSITIVE_INFINITY;
}

/** What guarantees mean for one role and one resource, on any agent. */
interface Standing {
  /** The amount that the role's own guarantee or an ancestor's still covers. */
  guaranteeRoom: number;
  /** The amount that is kept for other roles' guarantees, and the role with the largest of them. */
  unmet: number;
  holder?: RolePath;
  /** The least room that other roles' guarantees leave below a limit that they share. */
  belowLimit?: { readonly room: number; readonly limitOf: string; readonly holder: RolePath };
}

interface Standings {
  readonly roles: RoleConsumption['roles'];
  readonly byKey: Map<string, Standing>;
}

/** Callers check one consumption for many roles and agents, so each figure is computed once. */
const standings = new WeakMap<RoleConsumption['consumed'], Standings>();
/** The figures of the last check, by resource. The next consumption usually differs in a few roles. */
const lastKept = memoize((_roles: RoleConsumption['roles']) => new Map<string, KeptGuarantees>());

function standingOf(
  { consumption, isPreemptible = false }: ClusterRoom,
  role: RolePath,
  resource: string,
): Standing {
  const { roles, consumed } = consumption;
  let cached = standings.get(consumed);
  if (cached?.roles !== roles) {
    cached = { roles, byKey: new Map() };
    standings.set(consumed, cached);
  }
  const key = `${role} ${resource} ${isPreemptible}`;
  const known = cached.byKey.get(key);
  if (known !== undefined) return known;
  const kept = lastKept(roles).get(resource) ?? new KeptGuarantees(consumption, resource);
  lastKept(roles).set(resource, kept);
  kept.moveTo(consumption);
  const standing = readStanding(kept, role, isPreemptible);
  cached.byKey.set(key, standing);
  return standing;
}

/** Walks from the role to the top, and adds the unmet guarantees that branch off at each level. */
function readStanding(kept: KeptGuarantees, role: RolePath, isPreemptible: boolean): Standing {
  const figures = kept.unmet;
  const standing: Standing = { guaranteeRoom: 0, unmet: 0 };
  // The guarantee room leaves the siblings all of their guarantees, lent or not.
  let [ofSiblings, limitRoom] = [0, Number.POSITIVE_INFINITY];
  let room = Number.POSITIVE_INFINITY;
  let largest = 0;
  let below: string | undefined;
  const keptUpTo = kept.upwards(isPreemptible);
  for (const path of [...pathAndAncestors(role), undefined]) {
    const keptHere = kept.below(path, below, isPreemptible);
    standing.unmet = keptUpTo(path);
    for (const child of figures.childrenOf(path)) {
      const unmet = child === below ? 0 : figures.of(child);
      ofSiblings += unmet;
      if (unmet > largest && keptHere > 0 && kept.keeps(child, isPreemptible))
        [largest, standing.holder] = [unmet, figures.holderIn(child)];
    }
    if (path === undefined) break;
    const { unmet, holder } = standing;
    const guaranteeRoom = Math.min(figures.guaranteeLeft(path) - ofSiblings, limitRoom);
    standing.guaranteeRoom = Math.max(standing.guaranteeRoom, guaranteeRoom);
    limitRoom = Math.min(limitRoom, figures.limitLeft(path) - ofSiblings);
    const left = figures.limitLeft(path) - unmet;
    if (left < room && holder !== undefined)
      standing.belowLimit = { room: left, limitOf: path, holder };
    room = Math.min(room, left);
    below = path;
  }
  return standing;
}

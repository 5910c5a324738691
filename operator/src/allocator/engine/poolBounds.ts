import type { RolePath } from '../../../../common/model/ids.ts';
import type { ClusterRoom } from '../guaranteeCheck.ts';
import { type Asker, linkedResources, PoolGuarantees, withPoolHolders } from '../poolGuarantees.ts';
import { rolesIn, rolesWithPools } from '../poolRoles.ts';
import type { RoleConsumption, RoleSpec } from '../types.ts';
import { guaranteedRoles } from '../unmetGuarantees.ts';
import type { VectorSpace } from './columns.ts';
import type { EngineOptions } from './options.ts';
import type { PoolSums, PoolTable, Scope } from './poolTable.ts';
import type { RoleTree } from './roleTree.ts';

interface Ledger extends Scope {
  readonly options: EngineOptions;
  readonly space: VectorSpace;
  readonly roles: RoleTree;
  readonly pools: PoolTable;
}

type PreemptibleIn = (pool: string | undefined) => RoleConsumption['preemptible'];

interface Terms {
  readonly borrows: boolean;
  /** Undefined for a pool without quotas. */
  readonly pool: PoolSums | undefined;
  /** The `BACKING_ROW` of the agent. */
  readonly row: number;
}

const BACKINGS = ['untainted', 'tainted', 'none'] as const;

/** Applies `PoolGuarantees` to the sums of the ledger. */
export class PoolBounds {
  readonly #ledger: Ledger;
  #roles: readonly RoleSpec[] = [];
  #isLinked = false;
  #preemptibleIn: PreemptibleIn | undefined;
  #read: { readonly version: number; readonly guarantees: PoolGuarantees } | undefined;

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  /** Call it after the roles or the preemptible tasks have changed. */
  renew(roles: readonly RoleSpec[], preemptibleIn?: PreemptibleIn): void {
    this.#roles = roles;
    const mayLink = this.#ledger.options.mode === 'mezzo' && rolesWithPools(roles).length > 0;
    this.#isLinked = mayLink && linkedResources(roles).length > 0;
    this.#preemptibleIn = preemptibleIn;
    this.#read = undefined;
  }

  /** Returns the most that a role may take of each resource, or undefined if there is no bound. */
  of(role: number, { borrows, pool, row }: Terms): Float64Array | undefined {
    if (!this.#isLinked) return undefined;
    const { space, roles } = this.#ledger;
    const bounds = this.#guarantees().boundsFor({
      role: roles.paths[role] as RolePath,
      pool: pool?.spec.name ?? '',
      backing: BACKINGS[row] as Asker['backing'],
      isPreemptible: borrows,
    });
    const most = new Float64Array(space.stride).fill(Number.POSITIVE_INFINITY);
    for (const { resource, amount } of bounds) {
      const k = space.positionOf(resource);
      most[k] = Math.min(most[k] as number, amount);
    }
    return most;
  }

  #guarantees(): PoolGuarantees {
    const { quota, headroom, pools } = this.#ledger;
    const version = quota.version + headroom.version;
    if (this.#read?.version !== version) {
      const rooms = pools.withQuota.map((pool) => this.#roomOf(pool, pool.spec.name));
      this.#read = { version, guarantees: new PoolGuarantees(this.#roomOf(this.#ledger), rooms) };
    }
    return this.#read.guarantees;
  }

  #roomOf({ quota, headroom }: Scope, pool?: string): ClusterRoom {
    const { space, roles: tree } = this.#ledger;
    const roles = pool === undefined ? this.#roles : rolesIn(this.#roles, pool);
    const holders = [...guaranteedRoles(withPoolHolders(roles)).children.values()].flat();
    const rows = [...holders.flatMap((path) => tree.find(path) ?? []), ...quota.limited];
    const consumedBy = (row: number) => space.write(quota.consumed.data, row * space.stride);
    const consumed = new Map(rows.map((row) => [tree.paths[row] as string, consumedBy(row)]));
    const preemptible = this.#preemptibleIn?.(pool);
    return {
      consumption: { roles, consumed, ...(pool && { pool }), ...(preemptible && { preemptible }) },
      ...headroom.room(),
    };
  }
}

import type { Tier } from '../../../../common/model/job.ts';
import type { RoleConstraints } from '../../../../common/model/offerConstraints.ts';
import type { Toleration } from '../../../../common/model/taints.ts';
import type { AllocatorFramework } from '../types.ts';
import { grownBytes, grownInts, RowNumbers } from './columns.ts';
import { OrderedGroup } from './orderedGroup.ts';
import { NONE } from './roleTree.ts';
import { type ClusterTotals, ShareTable } from './shareTable.ts';
import { ALL_TIERS, PREEMPTIBLE_TIER } from './tierColumns.ts';

/**
 * The engine's record of a framework. `known` is false if the engine has only seen the framework's
 * allocations.
 */
export interface FrameworkRecord {
  readonly id: string;
  known: boolean;
  active: boolean;
  roles: Set<string>;
  suppressed: ReadonlySet<string>;
  capabilities: AllocatorFramework['capabilities'];
  /** Tiers that the framework's tasks may use. */
  tiers: readonly Tier[];
  protectedRoles?: readonly string[] | undefined;
  readonly clients: Map<string, number>;
}

/**
 * Columnar table of clients. A client is a framework in one role. Clients are the items that the
 * framework sorters sort.
 */
export class ClientTable {
  readonly shares: ShareTable;
  readonly framework: FrameworkRecord[] = [];
  /** The path of the client's role; undefined for a row that is not in use. */
  readonly paths: (string | undefined)[] = [];
  role = new Int32Array(16);
  /** The client's capabilities, as `Need` bits. */
  handles = new Int32Array(16);
  /** Tiers that the client's tasks may use, as a bit mask over `TIERS`. */
  tiers = new Uint8Array(16);
  /** Row in `MinimumTable` with the client's minimum offer sizes. */
  minimum = new Int32Array(16);
  /**
   * 1 if the framework is active, is subscribed to the role, and has not suppressed offers for the
   * role.
   */
  eligible = new Uint8Array(16);
  /**
   * Number of the client's rows in `HoldingTable`. A client without such rows is removed when its
   * framework leaves the role.
   */
  holdings = new Int32Array(16);
  /** Head of the client's linked list of filters. */
  firstFilter = new Int32Array(16).fill(NONE);
  filters = new Int32Array(16);
  readonly constraints: (RoleConstraints | undefined)[] = [];
  readonly tolerations: (readonly Toleration[] | undefined)[] = [];
  /** The eligible clients of each role in sorted order, indexed by role row. */
  readonly groups: OrderedGroup[] = [];
  /** Eligible clients as bits, for comparison with a row of a `BitTable`. */
  eligibleBits = new Int32Array(1);
  readonly #rows = new RowNumbers();

  constructor(totals: ClusterTotals) {
    this.shares = new ShareTable(totals);
  }

  get rowCount(): number {
    return this.#rows.count;
  }

  /** Whether the row is the client of this framework and role. */
  matches(row: number, id: string, path: string): boolean {
    return this.paths[row] === path && this.shares.names[row] === id;
  }

  /** Whether the client is offered the guarantees that are lent. */
  borrows(client: number): boolean {
    if (((this.tiers[client] as number) & PREEMPTIBLE_TIER) === 0) return false;
    return this.framework[client]?.protectedRoles?.includes(this.paths[client] as string) !== true;
  }

  add(framework: FrameworkRecord, role: number, path: string): number {
    const row = this.#rows.take();
    if (row >= this.role.length) {
      this.role = grownInts(this.role, row + 1);
      this.handles = grownInts(this.handles, row + 1);
      this.minimum = grownInts(this.minimum, row + 1);
      this.holdings = grownInts(this.holdings, row + 1);
      this.firstFilter = grownInts(this.firstFilter, row + 1, NONE);
      this.filters = grownInts(this.filters, row + 1);
      this.eligible = grownBytes(this.eligible, row + 1);
      this.tiers = grownBytes(this.tiers, row + 1);
    }
    if (row >> 5 >= this.eligibleBits.length)
      this.eligibleBits = grownInts(this.eligibleBits, (row >> 5) + 1);
    this.shares.open(row, framework.id, 1000);
    this.framework[row] = framework;
    this.paths[row] = path;
    this.role[row] = role;
    this.handles[row] = 0;
    this.tiers[row] = ALL_TIERS;
    this.minimum[row] = 0;
    this.holdings[row] = 0;
    this.firstFilter[row] = NONE;
    this.filters[row] = 0;
    this.eligible[row] = 0;
    this.constraints[row] = undefined;
    this.tolerations[row] = undefined;
    framework.clients.set(path, row);
    return row;
  }

  remove(row: number, path: string): void {
    (this.framework[row] as FrameworkRecord).clients.delete(path);
    this.paths[row] = undefined;
    this.#rows.release(row);
  }

  groupOf(role: number): OrderedGroup {
    const known = this.groups[role];
    if (known !== undefined) return known;
    const made = new OrderedGroup(this.shares);
    this.groups[role] = made;
    return made;
  }

  setEligible(row: number, eligible: boolean): void {
    const role = this.role[row] as number;
    this.eligible[row] = eligible ? 1 : 0;
    const word = row >> 5;
    const bit = 1 << (row & 31);
    const bits = this.eligibleBits[word] as number;
    this.eligibleBits[word] = eligible ? bits | bit : bits & ~bit;
    if (eligible) this.groupOf(role).add(row);
    else this.groupOf(role).remove(row);
  }
}

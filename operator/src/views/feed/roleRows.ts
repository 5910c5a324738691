import { rolePath } from '../../../../common/model/ids.ts';
import { entryOf } from '../../../../common/model/memo.ts';
import { roleBounds } from '../../../../common/model/roleBounds.ts';
import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { ROLES } from '../../../../common/schema/mezzoKinds.ts';
import { specsByPath } from '../../allocator/quotaCheck.ts';
import type { ClusterTotals } from '../../allocator/types.ts';
import { liveTaskOf } from '../../capacity/ledger.ts';
import { DEFAULT_ROLE, roleTableOf, storedRole } from '../../capacity/roleTable.ts';
import { withOffers } from '../../capacity/sums.ts';
import { taskChanges } from '../../capacity/taskChanges.ts';
import type { UsageBoard } from '../../capacity/usage.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import type { Offer } from '../../offers/types.ts';
import { rememberFor } from '../../runtime/rememberFor.ts';
import type { World } from '../../runtime/world.ts';
import type { ShareBooks } from '../../sharing/shareBooks.ts';
import { poolShares, quotaInPool } from '../poolViews.ts';
import { decideRoleRow, type SchedulerFigures } from './decideRoleRow.ts';
import { roundedSums } from './decideRows.ts';
import type { FeedTables } from './feedTables.ts';
import { readMarked } from './readMarked.ts';

interface RoleRowsOptions {
  readonly world: Pick<World, 'roles' | 'quotas' | 'pods' | 'nodes'>;
  readonly allocation: Pick<AllocationState, 'totals' | 'offers' | 'quotaLedger'>;
  readonly shares: () => ShareBooks | undefined;
  readonly clock: Clock;
  readonly tables: FeedTables;
  readonly usage: Pick<UsageBoard, 'sums'>;
}

/** Usage, entitlement and headroom change without an event of the role, so all rows are read again at this interval. */
const FIGURES_MS = 5_000;

/** Updates the rows of roles that have an object, a quota, tasks or offers. */
export class RoleRows {
  readonly #options: RoleRowsOptions;
  readonly #marked = new Set<string>([DEFAULT_ROLE]);
  readonly #shown = new Set<string>();
  readonly #book: () => ShareBooks | undefined;
  /** The offers of the last refresh, by role and including sub-roles. */
  #offers = new Map<string, Offer[]>();

  constructor(options: RoleRowsOptions) {
    this.#options = options;
    this.#book = rememberFor(options.clock, FIGURES_MS, () => {
      for (const path of this.#shown) this.#marked.add(path);
      return options.shares();
    });
  }

  /**
   * Marks every role for refresh immediately, and again whenever it changes. Returns a function
   * that unsubscribes.
   */
  follow(): () => void {
    const { roles, quotas, pods } = this.#options.world;
    for (const path of this.#options.usage.sums().subtrees.keys()) this.#marked.add(path);
    const stops = [
      taskChanges(pods, 'charge').subscribeToChanges(({ before, after }) => {
        for (const task of [before && liveTaskOf(before), after && liveTaskOf(after)])
          for (const path of task ? pathAndAncestors(task.role) : []) this.#marked.add(path);
      }),
      roles.subscribe(({ object }) => this.#marked.add(object.spec.path)),
      quotas.subscribe(({ object }) => this.#marked.add(object.spec.role)),
    ];
    return () => {
      for (const stop of stops) stop();
    };
  }

  /** Updates the rows of roles that are marked or have offers. */
  *refresh(): Generator<void, void> {
    const { allocation } = this.#options;
    const offers = new Map<string, Offer[]>();
    for (const offer of allocation.offers())
      for (const path of pathAndAncestors(offer.role)) entryOf(offers, path, () => []).push(offer);
    for (const path of [...this.#offers.keys(), ...offers.keys()]) this.#marked.add(path);
    this.#offers = offers;
    const totals = allocation.totals();
    const { total, consumption } = totals;
    const ledger = allocation.quotaLedger();
    const figures = { total, ledger, consumed: consumption.consumed, book: this.#book() };
    yield;
    yield* readMarked(this.#marked, (path) => this.#read(path, figures, totals));
  }

  #read(path: string, figures: SchedulerFigures, totals: ClusterTotals): void {
    const { world, tables, usage } = this.#options;
    const table = roleTableOf(world.roles.list(), world.quotas.list());
    const specs = specsByPath(table.specs);
    const sums = withOffers(usage.sums().subtrees.of(path), this.#offers.get(path));
    if (!specs.has(path) && sums.tasks === 0 && !this.#offers.has(path)) {
      this.#shown.delete(path);
      tables.delete('roles', path);
      return;
    }
    const role = rolePath(path);
    const objects = { object: storedRole(table, role), quota: table.quotaOf.get(role) };
    const row = decideRoleRow(path, { ...figures, ...objects, specs }, roundedSums(sums));
    const pools = poolShares({ ...figures, world, totals }, path)?.map((share) => ({
      ...share,
      bounds: roleBounds(path, (above) => quotaInPool({ ...figures, totals }, share.pool, above)),
    }));
    this.#shown.add(path);
    tables.set('roles', path, { row: { ...row, pools }, access: { ref: ROLES } });
  }
}

import { rolePath } from '../../../../common/model/ids.ts';
import { sumOf } from '../../../../common/model/resources.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { ROLES } from '../../../../common/schema/mezzoKinds.ts';
import { consumptionWithoutOffers } from '../../allocator/quotaCheck.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import { DEFAULT_ROLE, type RoleTable, roleTableOf } from '../../capacity/roleTable.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { rememberFor } from '../../runtime/rememberFor.ts';
import type { World } from '../../runtime/world.ts';
import type { ShareBook } from '../../sharing/shareBook.ts';
import { decideRoleRow, type SchedulerFigures } from './decideRoleRow.ts';
import type { FeedTables } from './feedTables.ts';
import { readMarked } from './readMarked.ts';
import type { RunningSums } from './runningSums.ts';

interface RoleRowsOptions {
  readonly world: Pick<World, 'roles' | 'quotas'>;
  readonly allocation: Pick<AllocationState, 'snapshot'>;
  readonly shares: () => ShareBook | undefined;
  readonly clock: Clock;
  readonly tables: FeedTables;
  readonly sums: RunningSums;
}

/** Entitlement and headroom change with other roles, so all rows are read again at this interval. */
const FIGURES_MS = 5_000;

/** Updates the rows of roles that have an object, a quota, tasks or offers. */
export class RoleRows {
  readonly #options: RoleRowsOptions;
  readonly #marked = new Set<string>([DEFAULT_ROLE]);
  readonly #shown = new Set<string>();
  readonly #figures: () => SchedulerFigures;
  #table: RoleTable | undefined;
  #specs: ReadonlyMap<string, RoleSpec> = new Map();

  constructor(options: RoleRowsOptions) {
    this.#options = options;
    this.#figures = rememberFor(options.clock, FIGURES_MS, () => {
      for (const path of this.#shown) this.#marked.add(path);
      return gatherFigures(options);
    });
  }

  /**
   * Marks every role for refresh immediately, and again whenever it changes. Returns a function
   * that unsubscribes.
   */
  follow(): () => void {
    const { roles, quotas } = this.#options.world;
    const stops = [
      roles.subscribe(({ object }) => this.#marked.add(object.spec.path)),
      quotas.subscribe(({ object }) => this.#marked.add(object.spec.role)),
    ];
    return () => {
      for (const stop of stops) stop();
    };
  }

  /** Updates the rows of roles that are marked or whose sums changed. */
  *refresh(): Generator<void, void> {
    for (const path of this.#options.sums.roles.takeChanged()) this.#marked.add(path);
    const figures = this.#figures();
    yield;
    yield* readMarked(this.#marked, (path) => this.#read(path, figures));
  }

  #read(path: string, figures: SchedulerFigures): void {
    const { tables, sums } = this.#options;
    const table = this.#tableNow();
    const specs = this.#specs;
    if (!specs.has(path) && !sums.roles.has(path)) {
      this.#shown.delete(path);
      tables.delete('roles', path);
      return;
    }
    const role = rolePath(path);
    const objects = { object: table.roleOf.get(role), quota: table.quotaOf.get(role) };
    const row = decideRoleRow(path, { ...figures, ...objects, specs }, sums.roles.of(path));
    this.#shown.add(path);
    tables.set('roles', path, { row, access: { ref: ROLES } });
  }

  #tableNow(): RoleTable {
    const { roles, quotas } = this.#options.world;
    const table = roleTableOf(roles.list(), quotas.list());
    if (table !== this.#table) this.#specs = new Map(table.specs.map((spec) => [spec.path, spec]));
    this.#table = table;
    return table;
  }
}

function gatherFigures({ allocation, shares }: RoleRowsOptions): SchedulerFigures {
  const { snapshot } = allocation.snapshot();
  return {
    total: sumOf(snapshot.agents.map((agent) => agent.total)),
    consumed: consumptionWithoutOffers(snapshot).consumed,
    book: shares(),
  };
}

import { rolePath } from '../../../../common/model/ids.ts';
import { ROLES } from '../../../../common/schema/mezzoKinds.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import { DEFAULT_ROLE, type RoleTable, roleTableOf } from '../../capacity/roleTable.ts';
import type { World } from '../../runtime/world.ts';
import { roleRow } from './decideRows.ts';
import type { FeedTables } from './feedTables.ts';
import { readMarked } from './readMarked.ts';
import type { RunningSums } from './runningSums.ts';

interface RoleRowsOptions {
  readonly world: Pick<World, 'roles' | 'quotas'>;
  readonly tables: FeedTables;
  readonly sums: RunningSums;
}

/** Updates the rows of roles that have an object, a quota, tasks or offers. */
export class RoleRows {
  readonly #options: RoleRowsOptions;
  readonly #marked = new Set<string>([DEFAULT_ROLE]);
  #table: RoleTable | undefined;
  #specs: ReadonlyMap<string, RoleSpec> = new Map();

  constructor(options: RoleRowsOptions) {
    this.#options = options;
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
    yield* readMarked(this.#marked, (path) => this.#read(path));
  }

  #read(path: string): void {
    const { tables, sums } = this.#options;
    const table = this.#tableNow();
    const spec = this.#specs.get(path);
    if (spec === undefined && !sums.roles.has(path)) {
      tables.delete('roles', path);
      return;
    }
    const role = rolePath(path);
    const of = { spec, object: table.roleOf.get(role), quota: table.quotaOf.get(role) };
    const row = roleRow(path, of, sums.roles.of(path));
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

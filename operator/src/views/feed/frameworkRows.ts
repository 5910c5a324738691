import { JOBS_FRAMEWORK } from '../../../../common/model/ids.ts';
import {
  AGENTS,
  FRAMEWORKS,
  type FrameworkObject,
  frameworkIdOf,
} from '../../../../common/schema/mezzoKinds.ts';
import type { World } from '../../runtime/world.ts';
import { frameworkRow } from './decideRows.ts';
import type { FeedTables } from './feedTables.ts';
import { readMarked } from './readMarked.ts';
import type { RunningSums } from './runningSums.ts';

interface FrameworkRowsOptions {
  readonly frameworks: World['frameworks'];
  readonly tables: FeedTables;
  readonly sums: RunningSums;
}

/** Updates the rows of frameworks, and finds their objects by framework id. */
export class FrameworkRows {
  readonly #options: FrameworkRowsOptions;
  readonly #objects = new Map<string, FrameworkObject>();
  readonly #marked = new Set<string>();

  constructor(options: FrameworkRowsOptions) {
    this.#options = options;
  }

  object(id: string): FrameworkObject | undefined {
    return this.#objects.get(id);
  }

  /**
   * Marks every framework for refresh immediately, and again whenever it changes. Returns a
   * function that unsubscribes.
   */
  follow(): () => void {
    return this.#options.frameworks.subscribe(({ kind, object }) => {
      const id = frameworkIdOf(object);
      if (id === undefined) return;
      if (kind === 'deleted') this.#objects.delete(id);
      else this.#objects.set(id, object);
      this.#marked.add(id);
    });
  }

  /** Updates the rows of frameworks that are marked or whose sums changed. */
  *refresh(): Generator<void, void> {
    for (const id of this.#options.sums.frameworks.takeChanged()) this.#marked.add(id);
    yield* readMarked(this.#marked, (id) => this.#read(id));
  }

  #read(id: string): void {
    const { tables, sums } = this.#options;
    const object = this.#objects.get(id);
    const isOwn = id === JOBS_FRAMEWORK && sums.frameworks.has(id);
    if (object === undefined && !isOwn) {
      tables.delete('frameworks', id);
      return;
    }
    const row = frameworkRow(id, object, sums.frameworks.of(id));
    const { metadata, spec } = object ?? {};
    const access = isOwn
      ? { ref: AGENTS }
      : { ref: FRAMEWORKS, namespace: metadata?.namespace, owner: spec?.principal };
    tables.set('frameworks', id, { row, access });
  }
}

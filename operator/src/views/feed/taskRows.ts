import type { ObjectKey } from '../../../../common/ports/kubeApi.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { cacheKey } from '../../runtime/objectIndex.ts';
import type { World } from '../../runtime/world.ts';
import { chargedTaskOf } from '../../tasks/taskView.ts';
import { taskRow } from './decideRows.ts';
import type { FeedTables } from './feedTables.ts';
import { readMarked } from './readMarked.ts';

interface TaskRowsOptions {
  readonly world: Pick<World, 'pods' | 'keptPods'>;
  readonly tables: FeedTables;
  /** The principal of a framework. */
  readonly ownerOf: (framework: string) => string | undefined;
}

/** Updates the rows of tasks. */
export class TaskRows {
  readonly #options: TaskRowsOptions;
  /** Pods whose rows must be updated, by uid. */
  readonly #marked = new Map<string, Pod>();
  /** Pods that existed at startup and have not been read yet. */
  #unread: Iterable<Pod> = [];

  constructor(options: TaskRowsOptions) {
    this.#options = options;
  }

  /**
   * Marks each changed Pod for refresh, and returns a function that unsubscribes. Existing Pods are
   * not marked, because marking them all in one step would take too long.
   */
  follow(): () => void {
    const { pods, keptPods } = this.#options.world;
    this.#unread = pods.list().concat(keptPods.list()).values();
    const stops = [pods, keptPods].map((cache) =>
      cache.subscribeToChanges(({ object }) => this.#mark(object)),
    );
    return () => {
      for (const stop of stops) stop();
    };
  }

  #mark(pod: Pod): void {
    this.#marked.set(pod.metadata.uid ?? pod.metadata.name, pod);
  }

  /** Updates the rows of marked Pods. The first call reads all Pods. */
  *refresh(): Generator<void, void> {
    for (const { metadata } of this.#unread) {
      this.#read(metadata);
      yield;
    }
    yield* readMarked(this.#marked, ({ metadata }) => this.#read(metadata));
  }

  #read(of: ObjectKey): void {
    const { world, tables, ownerOf } = this.#options;
    const key = cacheKey(of);
    const pod = world.pods.get(of) ?? world.keptPods.get(of);
    const task = pod && chargedTaskOf(pod);
    if (task === undefined) return tables.delete('tasks', key);
    const access = { ref: PODS, namespace: of.namespace, owner: ownerOf(task.framework) };
    tables.set('tasks', task.key, { row: taskRow(task), access });
  }
}

import { equalJson } from '../../../../common/model/hash.ts';
import type { ObjectKey } from '../../../../common/ports/kubeApi.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { hasEnded } from '../../capacity/ledger.ts';
import { type Sums, taskSums } from '../../capacity/sums.ts';
import type { UsageBoard } from '../../capacity/usage.ts';
import { cacheKey } from '../../runtime/objectIndex.ts';
import type { World } from '../../runtime/world.ts';
import { isLostWithNode } from '../../tasks/endCause.ts';
import { shownJobOf } from '../../tasks/shownJob.ts';
import { chargedTaskOf, type TaskView } from '../../tasks/taskView.ts';
import { taskRow } from './decideRows.ts';
import type { FeedTables } from './feedTables.ts';
import { readMarked } from './readMarked.ts';
import type { RunningSums } from './runningSums.ts';

interface TaskRowsOptions {
  readonly pods: World['pods'];
  readonly usage: Pick<UsageBoard, 'usedBy'>;
  readonly tables: FeedTables;
  readonly sums: RunningSums;
  /** The principal of a framework. */
  readonly ownerOf: (framework: string) => string | undefined;
}

/** Updates the rows of tasks, and each task's contribution to the sums. */
export class TaskRows {
  readonly #options: TaskRowsOptions;
  /** Pods whose rows must be updated, by uid. */
  readonly #marked = new Map<string, Pod>();
  /** Pods that existed at startup and have not been read yet. */
  #unread: Iterable<Pod> = [];
  /**
   * The tasks counted in the sums, by Pod key. `#used` has the usage that is counted for each task.
   */
  readonly #counted = new Map<string, TaskView>();
  readonly #used = new Map<TaskView, Sums['used']>();

  constructor(options: TaskRowsOptions) {
    this.#options = options;
  }

  /**
   * Marks each changed Pod for refresh, and returns a function that unsubscribes. Existing Pods are
   * not marked, because marking them all in one step would take too long.
   */
  follow(): () => void {
    const { pods } = this.#options;
    this.#unread = pods.list().values();
    return pods.subscribeToChanges(({ object }) => this.#mark(object));
  }

  /**
   * Updates a task's usage in the sums. If the sums hold a different version of its Pod, the update
   * waits for the next refresh.
   */
  measure(task: TaskView): void {
    if (this.#used.has(task)) this.#measure(task);
    else this.#mark(task.pod);
  }

  #measure(task: TaskView): void {
    const used = this.#options.usage.usedBy(task);
    if (equalJson(used, this.#used.get(task))) return;
    this.#add(task, -1);
    this.#used.set(task, used);
    this.#add(task, 1);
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
    const { pods, usage, tables, ownerOf } = this.#options;
    const key = cacheKey(of);
    const pod = pods.get(of);
    const task = pod && chargedTaskOf(pod);
    const former = this.#counted.get(key);
    if (task === former) {
      if (task !== undefined) this.#measure(task);
      return;
    }
    if (former !== undefined) {
      this.#add(former, -1);
      this.#used.delete(former);
    }
    if (task === undefined) {
      this.#counted.delete(key);
      tables.delete('tasks', key);
      return;
    }
    const { namespace, uid = '' } = task.pod.metadata;
    this.#counted.set(key, task);
    this.#used.set(task, usage.usedBy(uid));
    this.#add(task, 1);
    const access = { ref: PODS, namespace, owner: ownerOf(task.framework) };
    tables.set('tasks', key, { row: taskRow(task), access });
  }

  #add(task: TaskView, sign: 1 | -1): void {
    if (hasEnded(task.pod) || isLostWithNode(task.pod)) return;
    const owners = { role: task.role, framework: task.framework, jobKey: shownJobOf(task) };
    this.#options.sums.add(owners, taskSums(task, this.#used.get(task)), sign);
  }
}

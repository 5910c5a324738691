import { type BackOff, backOffMs } from '../../../../../common/model/backOff.ts';
import type { TaskId } from '../../../../../common/model/ids.ts';
import { type Clock, sleep } from '../../../../../common/ports/clock.ts';
import { isKubeError, type KubeApi, type ObjectKey } from '../../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../../common/ports/logger.ts';
import { PODS } from '../../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import { pauseAfter, REQUEUE_RULES, toOperatorError } from '../../../../../common/system/errors.ts';
import type { CacheReader } from '../../../runtime/cache.ts';
import { compareVersions } from '../../../runtime/resourceVersion.ts';
import { isShrinkRefused, ledgerAnnotations, resizePatch } from './executorAmounts.ts';
import {
  annotationsFor,
  type ExecutorView,
  executorViewOf,
  MAX_RECORD_BYTES,
  recordBytes,
  type StoredTask,
} from './executorRecord.ts';

/**
 * Changes the record in place. Returns false if the record would get too large. An edit must be
 * repeatable, since it runs again after a conflict.
 */
export type RecordEdit = (tasks: Map<TaskId, StoredTask>, view: ExecutorView) => boolean;

export type EditResult =
  /** The change is stored on the Pod. */
  | 'written'
  /** The record would get too large. */
  | 'full'
  /** The Pod is gone, or this process is no longer the leader. */
  | 'gone';

export interface ExecutorWriterOptions {
  readonly kube: KubeApi;
  readonly pods: CacheReader<Pod>;
  readonly clock: Clock;
  readonly log: Logger;
  /** Called when the API server rejects a resize of the Pod. */
  readonly onResizeRefused: (pod: Pod, message: string) => void;
}

interface PendingEdit {
  readonly edit: RecordEdit;
  readonly resolve: (result: EditResult) => void;
}

interface Queue {
  readonly uid: string;
  readonly where: ObjectKey;
  waiting: PendingEdit[];
  /** The newest version written or read; the cache may be older. */
  latest: Pod;
  isRunning: boolean;
}

const RETRY: BackOff = { firstMs: 200, longestMs: 10_000 };

/**
 * Writes executor records, one write at a time per Pod. Changes that arrive during a write are
 * merged into the next write. Retries after conflicts, lost replies and API server outages, until
 * the change is stored.
 */
export class ExecutorWriter {
  readonly #options: ExecutorWriterOptions;
  readonly #queues = new Map<string, Queue>();
  readonly #stopped = new AbortController();
  /** Resources that the API server refuses to lower for running containers. */
  readonly #keeps = new Set<string>();

  constructor(options: ExecutorWriterOptions) {
    this.#options = options;
  }

  change(pod: Pod, edit: RecordEdit): Promise<EditResult> {
    return new Promise((resolve) => {
      this.#queueOf(pod).waiting.push({ edit, resolve });
      this.#start(pod);
    });
  }

  /** Resizes the Pod to the needs of its tasks. */
  poke(pod: Pod): void {
    this.#queueOf(pod);
    this.#start(pod);
  }

  stop(): void {
    this.#stopped.abort(new Error('the master stops'));
  }

  #queueOf(pod: Pod): Queue {
    const uid = pod.metadata.uid ?? '';
    const { name, namespace } = pod.metadata;
    const where = { name, ...(namespace === undefined ? {} : { namespace }) };
    const queue = this.#queues.get(uid) ?? {
      uid,
      where,
      waiting: [],
      latest: pod,
      isRunning: false,
    };
    this.#queues.set(uid, queue);
    queue.latest = newer(queue.latest, pod);
    return queue;
  }

  #start(pod: Pod): void {
    const queue = this.#queueOf(pod);
    if (queue.isRunning) return;
    queue.isRunning = true;
    this.#run(queue).catch((error: unknown) => {
      this.#options.log.error('executor record not written because of a bug', {
        pod: queue.where.name,
        error,
      });
      this.#end(queue);
    });
  }

  async #run(queue: Queue): Promise<void> {
    let failures = 0;
    for (;;) {
      const cached = this.#options.pods.get(queue.where);
      if (cached?.metadata.uid === queue.uid) queue.latest = newer(queue.latest, cached);
      try {
        if (!(await this.#writeOnce(queue)) && queue.waiting.length === 0) break;
        failures = 0;
      } catch (error) {
        failures += 1;
        if (!(await this.#mayTryAgain(queue, error, backOffMs(RETRY, failures)))) {
          this.#end(queue);
          return;
        }
      }
    }
    queue.isRunning = false;
    this.#queues.delete(queue.uid);
  }

  /** Resolves all waiting changes as `gone`, because the Pod can no longer be written. */
  #end(queue: Queue): void {
    queue.isRunning = false;
    this.#queues.delete(queue.uid);
    for (const pendingEdit of queue.waiting.splice(0)) pendingEdit.resolve('gone');
  }

  /** Makes one write. Returns true if it made progress, in which case more may be left to write. */
  async #writeOnce(queue: Queue): Promise<boolean> {
    const pod = queue.latest;
    const view = executorViewOf(pod);
    if (view === undefined) {
      const hadWaiting = queue.waiting.length > 0;
      for (const pendingEdit of queue.waiting.splice(0)) pendingEdit.resolve('gone');
      return hadWaiting;
    }
    const taken = queue.waiting.splice(0);
    const { tasks, done, full } = applyEdits(view, taken);
    for (const pendingEdit of full) pendingEdit.resolve('full');
    try {
      const annotations = {
        ...annotationsFor(view.framework, view.tasks, tasks),
        ...ledgerAnnotations(pod, { ...view, tasks }),
      };
      if (Object.keys(annotations).length > 0) {
        const { uid, resourceVersion } = pod.metadata;
        const body = { metadata: { uid, resourceVersion, annotations } };
        queue.latest = await this.#options.kube.patch<Pod>(PODS, queue.where, 'merge', body);
      }
      const isResized = await this.#resize(queue);
      for (const pendingEdit of done) pendingEdit.resolve('written');
      return taken.length > 0 || isResized;
    } catch (error) {
      // Edits are repeatable, so they run again on the newer record.
      queue.waiting.unshift(...done);
      throw error;
    }
  }

  /** The patch that resizes the Pod; undefined when its size is right. */
  resizeOf(pod: Pod, view: ExecutorView): readonly object[] | undefined {
    return resizePatch(pod, view, this.#keeps);
  }

  async #resize(queue: Queue): Promise<boolean> {
    const pod = queue.latest;
    const view = executorViewOf(pod);
    const { phase } = pod.status ?? {};
    if (view === undefined || pod.metadata.deletionTimestamp !== undefined) return false;
    if (phase === 'Succeeded' || phase === 'Failed') return false;
    const patch = this.resizeOf(pod, view);
    if (patch === undefined) return false;
    try {
      queue.latest = await this.#options.kube.patch<Pod>(PODS, queue.where, 'json', patch, {
        subresource: 'resize',
      });
      return true;
    } catch (error) {
      if (!isKubeError(error, 'invalid', 'forbidden', 'quotaExceeded', 'badRequest')) throw error;
      if (isShrinkRefused(error.message) && !this.#keeps.has('mem')) {
        // The rest of the resize is still possible.
        this.#keeps.add('mem');
        return true;
      }
      this.#options.log.warn('an executor cannot be resized', { pod: queue.where.name, error });
      this.#options.onResizeRefused(pod, error.message);
      return false;
    }
  }

  async #mayTryAgain(queue: Queue, error: unknown, delayMs: number): Promise<boolean> {
    if (isKubeError(error, 'notFound')) return false;
    const known = toOperatorError(error);
    if (REQUEUE_RULES[known.code].kind === 'drop') return false;
    try {
      if (!isKubeError(error, 'conflict', 'unknownOutcome')) {
        this.#options.log.warn('executor record not written, will be tried again', {
          pod: queue.where.name,
          delayMs,
          error,
        });
        await sleep(this.#options.clock, pauseAfter(known, delayMs), this.#stopped.signal);
      }
      const read = await this.#options.kube.get<Pod>(PODS, queue.where);
      if (read.metadata.uid !== queue.uid) return false;
      queue.latest = read;
      return true;
    } catch (readError) {
      if (this.#stopped.signal.aborted || isKubeError(readError, 'notFound')) return false;
      const pauseMs = pauseAfter(readError, delayMs);
      await sleep(this.#options.clock, pauseMs, this.#stopped.signal).catch(() => undefined);
      return !this.#stopped.signal.aborted;
    }
  }
}

function applyEdits(
  view: ExecutorView,
  taken: readonly PendingEdit[],
): {
  readonly tasks: ReadonlyMap<TaskId, StoredTask>;
  readonly done: readonly PendingEdit[];
  readonly full: readonly PendingEdit[];
} {
  let tasks = new Map(view.tasks);
  const done: PendingEdit[] = [];
  const full: PendingEdit[] = [];
  for (const pendingEdit of taken) {
    const next = new Map(tasks);
    const fits = pendingEdit.edit(next, view) && hasRoom(view, tasks, next);
    (fits ? done : full).push(pendingEdit);
    if (fits) tasks = next;
  }
  return { tasks, done, full };
}

/** A change that does not make the record longer is always accepted. */
function hasRoom(
  { info }: ExecutorView,
  before: ReadonlyMap<TaskId, StoredTask>,
  after: ReadonlyMap<TaskId, StoredTask>,
): boolean {
  const bytes = recordBytes(info, after.values());
  return bytes <= MAX_RECORD_BYTES || bytes <= recordBytes(info, before.values());
}

const newer = (left: Pod, right: Pod): Pod =>
  compareVersions(left.metadata.resourceVersion ?? '', right.metadata.resourceVersion ?? '') >= 0
    ? left
    : right;

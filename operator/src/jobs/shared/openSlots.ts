import { equalJson } from '../../../../common/model/hash.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { CacheEvent, CacheReader } from '../../runtime/cache.ts';
import { isLingering } from '../../tasks/program.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import type { JobFacts, JobPart, SteadyJob } from './types.ts';

interface OpenSlot {
  readonly pods: Set<string>;
  /** The slot is part of every decision from this time on. */
  readonly dueMs: number;
}

type Facts = JobFacts<unknown, unknown>;

/**
 * The slots of a steady job that need a decision, now or when a dead Pod is due for release.
 * Guarantees: every other slot has exactly one Pod, which is ready, so a decision only counts it.
 */
export class OpenSlots {
  readonly #job: Pick<Facts, 'uid' | 'namespace' | 'generation'>;
  readonly #slots = new Map<number, OpenSlot>();
  /** Undefined once the whole job must be decided again. */
  #sample: TaskView | undefined;

  constructor({ uid, namespace, generation }: Facts) {
    this.#job = { uid, namespace, generation };
  }

  /** Closes the slots for which a decision has left nothing to do. Returns when the next is due. */
  record({ tasks, retentionMs, nowMs }: Facts, { instances, sample, failed }: SteadyJob): number {
    this.#sample = sample;
    const bySlot = Map.groupBy(tasks, ({ instance }) => instance);
    for (const instance of instances) {
      const own = bySlot.get(instance) ?? [];
      const pods = own.map(({ pod }) => pod.metadata.name);
      const isNeeded = instance === sample.instance || pods.some((name) => failed.includes(name));
      const dueMs = isNeeded ? 0 : restsUntilMs(own, retentionMs);
      if (dueMs === Infinity) this.#slots.delete(instance);
      else this.#slots.set(instance, { pods: new Set(pods), dueMs });
    }
    const times = [...this.#slots.values()].map(({ dueMs }) => dueMs);
    return times.reduce((first, ms) => (ms > nowMs ? Math.min(first, ms) : first), Infinity);
  }

  /** Opens the slot of a changed Pod. */
  see(event: CacheEvent<Pod>): void {
    const task = taskViewOf(event.object);
    const { name, labels } = event.object.metadata;
    const slot = this.#slots.get(task.instance);
    const isAsReady =
      event.kind !== 'deleted' &&
      task.state.state === 'RUNNING' &&
      task.readySinceMs === this.#sample?.readySinceMs;
    const isUnexpected =
      task.jobUid !== this.#job.uid ||
      (task.key === this.#sample?.key && !isAsReady) ||
      (event.kind === 'added' && slot === undefined) ||
      (event.kind === 'modified' && !equalJson(labels, event.previous.metadata.labels));
    if (isUnexpected) this.#sample = undefined;
    this.#slots.set(task.instance, { pods: new Set(slot?.pods).add(name), dueMs: 0 });
  }

  /** Returns the slots that are due, or undefined if the whole job must be decided. */
  partOf(job: JobObject, cache: CacheReader<Pod>, nowMs: number): JobPart | undefined {
    const { uid, namespace, generation } = this.#job;
    const isSame = job.metadata.uid === uid && job.metadata.generation === generation;
    if (this.#sample === undefined || !isSame || job.metadata.deletionTimestamp) return undefined;
    const due = [...this.#slots].filter(([, { dueMs }]) => dueMs <= nowMs);
    const names = due.flatMap(([, { pods }]) => [...pods]);
    return {
      instances: due.map(([instance]) => instance).toSorted((left, right) => left - right),
      tasks: names.flatMap((name) => cache.get({ namespace, name }) ?? []).map(taskViewOf),
      others: (job.spec.instances ?? 1) - due.length,
    };
  }
}

/** A slot rests if its newest task is ready, and its other Pods are only kept for their logs. */
function restsUntilMs(tasks: readonly TaskView[], retentionMs: number): number {
  const [newest, ...dead] = tasks.toSorted((left, right) => right.generation - left.generation);
  if (newest?.state.state !== 'RUNNING' || newest.deleting) return 0;
  const keptUntilMs = ({ terminalAtMs, deleting, state, pod }: TaskView): number =>
    terminalAtMs === undefined || deleting || state.state === 'LOST' || isLingering(pod)
      ? 0
      : terminalAtMs + retentionMs;
  return Math.min(...dead.map(keptUntilMs));
}

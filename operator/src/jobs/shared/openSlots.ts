import { equalJson } from '../../../../common/model/hash.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { JobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { CacheEvent, CacheReader } from '../../runtime/cache.ts';
import { isLingering } from '../../tasks/program.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import type { JobFacts, JobPart, SteadyJob } from './types.ts';

type Facts = JobFacts<unknown, unknown>;

/**
 * The slots of a steady job that need a decision, now or when a dead Pod is due for release.
 * Guarantees: every other slot has a ready task, which a decision only counts. In an AdhocJob it may
 * also have a recorded result, or no Pod yet.
 */
export class OpenSlots {
  readonly #job: Pick<Facts, 'uid' | 'namespace' | 'generation'>;
  /** The names of the Pods of each slot that is part of the next decision. */
  readonly #open = new Map<number, string[]>();
  /** The slots that open again when a dead Pod is due, and a time before which none does. */
  readonly #resting = new Map<number, { readonly pods: string[]; readonly dueMs: number }>();
  #restsUntilMs = Infinity;
  /** The instances that are ready, and whose slots are not open. */
  readonly #others = new Set<number>();
  /** Undefined once the whole job must be decided again. */
  #sample: TaskView | undefined;

  constructor({ uid, namespace, generation }: Facts) {
    this.#job = { uid, namespace, generation };
  }

  /** Closes the slots for which a decision has left nothing to do. Returns when the next is due. */
  record({ tasks, retentionMs, nowMs }: Facts, steady: SteadyJob): number {
    const { instances, sample, ended } = steady;
    const needed = new Set([sample.pod.metadata.name, ...steady.failed]);
    const bySlot = Map.groupBy(tasks, ({ instance }) => instance);
    this.#sample = sample;
    this.#open.clear();
    for (const instance of instances) {
      const own = bySlot.get(instance) ?? [];
      const names = own.map(({ pod }) => pod.metadata.name);
      const hasEnded = ended?.has(instance) === true;
      const dueMs = (hasEnded ? keptUntilMs : restsUntilMs)(own, retentionMs);
      if (dueMs <= nowMs || names.some((name) => needed.has(name))) {
        this.#open.set(instance, names);
        continue;
      }
      if (!hasEnded) this.#others.add(instance);
      if (dueMs < Infinity) this.#resting.set(instance, { pods: names, dueMs });
      this.#restsUntilMs = Math.min(this.#restsUntilMs, dueMs);
    }
    return this.#restsUntilMs;
  }

  /** Opens the slot of a changed Pod. */
  see(event: CacheEvent<Pod>): void {
    const task = taskViewOf(event.object);
    const { name, labels } = event.object.metadata;
    const isAsReady =
      event.kind !== 'deleted' &&
      task.state.state === 'RUNNING' &&
      task.readySinceMs === this.#sample?.readySinceMs;
    const isUnexpected =
      task.jobUid !== this.#job.uid ||
      (task.key === this.#sample?.key && !isAsReady) ||
      (event.kind === 'added' && !this.#open.has(task.instance)) ||
      (event.kind === 'modified' && !equalJson(labels, event.previous.metadata.labels));
    if (isUnexpected) this.#sample = undefined;
    const pods = this.#reopen(task.instance);
    if (!pods.includes(name)) pods.push(name);
  }

  /** Returns the slots that are due, or undefined if the whole job must be decided. */
  partOf(
    job: Pick<JobObject, 'metadata'>,
    cache: CacheReader<Pod>,
    nowMs: number,
  ): JobPart | undefined {
    const { uid, namespace, generation } = this.#job;
    const isSame = job.metadata.uid === uid && job.metadata.generation === generation;
    if (this.#sample === undefined || !isSame || job.metadata.deletionTimestamp) return undefined;
    if (nowMs >= this.#restsUntilMs) this.#reopenDue(nowMs);
    const names = [...this.#open.values()].flat();
    return {
      instances: [...this.#open.keys()].sort((left, right) => left - right),
      tasks: names.flatMap((name) => cache.get({ namespace, name }) ?? []).map(taskViewOf),
      others: this.#others,
    };
  }

  #reopenDue(nowMs: number): void {
    this.#restsUntilMs = Infinity;
    for (const [instance, { dueMs }] of this.#resting)
      if (dueMs <= nowMs) this.#reopen(instance);
      else this.#restsUntilMs = Math.min(this.#restsUntilMs, dueMs);
  }

  #reopen(instance: number): string[] {
    const pods = this.#open.get(instance) ?? this.#resting.get(instance)?.pods ?? [];
    this.#open.set(instance, pods);
    this.#resting.delete(instance);
    this.#others.delete(instance);
    return pods;
  }
}

/** A slot rests if its newest task is ready, and its other Pods are only kept for their logs. */
function restsUntilMs(tasks: readonly TaskView[], retentionMs: number): number {
  const [newest, ...dead] = tasks.toSorted((left, right) => right.generation - left.generation);
  return newest?.state.state !== 'RUNNING' || newest.deleting ? 0 : keptUntilMs(dead, retentionMs);
}

function keptUntilMs(dead: readonly TaskView[], retentionMs: number): number {
  const times = dead.map(({ terminalAtMs, deleting, state, pod }) =>
    terminalAtMs === undefined || deleting || state.state === 'LOST' || isLingering(pod)
      ? 0
      : terminalAtMs + retentionMs,
  );
  return Math.min(...times);
}

import { ANNOTATION, LABEL } from '../../common/model/labels.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';

/** The name of a job begins with its sort. */
export const JOB_SORTS = ['plain', 'spread', 'large', 'updating', 'short'] as const;
export const OWNERS = [...JOB_SORTS, 'frameworks', 'guests'] as const;
export type Owner = (typeof OWNERS)[number];

/** A task and its successor have the same key: a job's instance, a framework or a ReplicaSet. */
export interface Slot {
  readonly owner: Owner | undefined;
  readonly key: string;
}

export const jobSlot = (job: string, instance: number): Slot => ({
  owner: JOB_SORTS.find((sort) => job.startsWith(sort)),
  key: `${job}/${instance}`,
});

export function slotOf({ metadata: { namespace, labels = {}, annotations = {} } }: Pod): Slot {
  if (namespace === 'guests') return { owner: 'guests', key: labels['app'] ?? '' };
  const framework = annotations[ANNOTATION.frameworkId];
  if (framework !== undefined) return { owner: 'frameworks', key: framework };
  return jobSlot(labels[LABEL.job] ?? '', Number(labels[LABEL.instance]));
}

export interface Wait {
  readonly owner: Owner;
  readonly fromMs: number;
  /** Absent while the slot has no successor. */
  untilMs?: number;
  onFilled?: () => void;
}

/** Times each end of a task until its successor exists. */
export class Successors {
  readonly waits: Wait[] = [];
  readonly #open = new Map<string, Wait[]>();

  get isComplete(): boolean {
    return this.#open.size === 0;
  }

  vacate({ owner, key }: Slot, nowMs: number): void {
    if (owner === undefined) return;
    const wait = { owner, fromMs: nowMs };
    this.waits.push(wait);
    this.#open.set(key, [...(this.#open.get(key) ?? []), wait]);
  }

  /** Ends the slot's oldest wait. A Pod that follows no end is no successor. */
  occupy({ key }: Slot, nowMs: number): void {
    const [wait, ...later] = this.#open.get(key) ?? [];
    if (wait === undefined) return;
    if (later.length === 0) this.#open.delete(key);
    else this.#open.set(key, later);
    wait.untilMs = nowMs;
    wait.onFilled?.();
  }
}

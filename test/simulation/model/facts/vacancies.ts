import { LABEL } from '../../../../common/model/labels.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { podKey } from '../../podFacts.ts';
import type { Facts, PodChange } from './facts.ts';
import { deploymentOf, instanceOf, type PodRecord, stopIntent } from './podRecord.ts';

/** The last instances of an update are stopped, started and watched within this time. */
const WATCH_MS = 60_000;

const slotOf = (record: PodRecord): string =>
  record.kind === 'guest' ? podKey(record.pod) : `${record.owner} ${instanceOf(record)}`;
const revisionOf = ({ pod: { metadata } }: PodRecord) =>
  metadata.labels?.['controller-revision-hash'] ?? metadata.labels?.['pod-template-hash'];
const templateOf = ({ pod }: PodRecord) => pod.metadata.labels?.[LABEL.templateHash];

/** The tasks that have ended during an update, and whose quota nobody has used since. */
export class Vacancies {
  readonly #facts: Facts;
  readonly #bySlot = new Map<string, PodRecord>();

  constructor(facts: Facts) {
    this.#facts = facts;
  }

  note({ before, after }: PodChange): void {
    const isEnd = before?.endedMs === undefined && after.endedMs !== undefined;
    if (!isEnd) return;
    const isVacancy =
      after.kind === 'task'
        ? stopIntent(after) === 'restart' || this.#hasFailedInUpdate(after)
        : revisionOf(after) !== undefined;
    if (isVacancy) this.#bySlot.set(slotOf(after), after);
  }

  /** Returns the old task whose quota a new task takes over, if there is one. */
  fill(launched: PodRecord): PodRecord | undefined {
    const name = deploymentOf(launched);
    // The new Pod of a Deployment may replace any of its old Pods.
    const isPredecessor = (other: PodRecord): boolean =>
      name === undefined
        ? slotOf(other) === slotOf(launched)
        : deploymentOf(other) === name && this.#isUpdate(other, launched);
    const old = [...this.#bySlot.values()].findLast(isPredecessor);
    if (old !== undefined) this.#bySlot.delete(slotOf(old));
    return old?.kind === 'guest' && !this.#isUpdate(old, launched) ? undefined : old;
  }

  /**
   * Only another revision shows that a guest was deleted for an update. After an undo, that is the
   * revision of a Pod that has waited at the gate since the guest was stopped.
   */
  #isUpdate(old: PodRecord, launched: PodRecord): boolean {
    const leftMs = old.stopped?.atMs ?? old.endedMs ?? Infinity;
    const waited = this.#facts
      .podsOf(old.owner ?? '')
      .filter(({ placed, endedMs }) => (placed?.atMs ?? endedMs ?? Infinity) >= leftMs);
    return [launched, ...waited].some((other) => revisionOf(other) !== revisionOf(old));
  }

  /** Forgets the old tasks whose quota another launch has used. */
  forfeit(isUsed: (old: PodRecord) => boolean): void {
    for (const [slot, old] of this.#bySlot) if (isUsed(old)) this.#bySlot.delete(slot);
  }

  /**
   * An update is in progress if the job has got another template or a restart since the task was
   * created, or if a task with another template still runs or has just been replaced.
   */
  #hasFailedInUpdate(task: PodRecord): boolean {
    const sinceMs = this.#facts.nowMs - WATCH_MS;
    const isOther = (other: PodRecord): boolean =>
      templateOf(other) !== templateOf(task) && (other.endedMs ?? Infinity) >= sinceMs;
    const versions = this.#facts.jobs.get(task.owner ?? '')?.since(task.createdMs) ?? [];
    const wanted = (versions as readonly ServiceJobObject[]).map(({ spec }) =>
      JSON.stringify([spec.template, spec.podTemplate, spec.update?.restart]),
    );
    const isOutdated = wanted[0] !== wanted.at(-1);
    return (
      task.stopped === undefined &&
      (isOutdated || this.#facts.podsOf(task.owner ?? '').some(isOther))
    );
  }
}

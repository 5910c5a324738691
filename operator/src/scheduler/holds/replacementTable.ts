import { entryOf, removeFrom } from '../../../../common/model/memo.ts';
import { type Hold, holdKey } from '../../capacity/hold.ts';
import { ownerKeyOfPod } from '../../tasks/shownJob.ts';
import type { Replacement } from './replacement.ts';

export type Instance = Pick<Hold, 'jobKey' | 'instance'>;

/** The place of one replacement. It stays the same object while the replacement changes its state. */
export interface Entry extends Instance {
  readonly serial: number;
  replacement: Replacement;
  /** Counts the calls of `update`. */
  version: number;
}

export const MAX_REPLACEMENTS = 10_000;

/**
 * A `Replacement` records that a stopped task's room and quota are kept for its successor. This
 * table has them by instance, with indexes by workload and owner. All lists are oldest first.
 */
export class ReplacementTable {
  /** By `holdKey`. Only this class changes it. */
  readonly entries = new Map<string, Entry>();
  readonly #byJob = new Map<string, Set<Entry>>();
  readonly #byOwner = new Map<string | undefined, Set<Entry>>();
  readonly #onChange: (jobKey: string) => void;
  #serial = 0;

  /** `onChange` is called when a replacement of the workload is added, updated or deleted. */
  constructor(onChange: (jobKey: string) => void) {
    this.#onChange = onChange;
  }

  get(instance: Instance): Entry | undefined {
    return this.entries.get(holdKey(instance));
  }

  list(): Entry[] {
    return [...this.entries.values()];
  }

  /** Supersedes the instance's former replacement. A full table drops its oldest entry. */
  add(replacement: Replacement): void {
    const { jobKey, old } = replacement;
    this.#serial += 1;
    const entry = { jobKey, instance: old.instance, replacement, serial: this.#serial, version: 0 };
    this.delete(entry);
    this.entries.set(holdKey(entry), entry);
    entryOf(this.#byJob, jobKey, () => new Set()).add(entry);
    entryOf(this.#byOwner, ownerKeyOfPod(old.pod), () => new Set()).add(entry);
    if (this.entries.size > MAX_REPLACEMENTS) this.delete(oldestOf(this.entries));
    this.#onChange(jobKey);
  }

  /** Stores the next state of a replacement. The new `version` outdates its cached hold. */
  update(entry: Entry, replacement: Replacement): void {
    Object.assign(entry, { replacement, version: entry.version + 1 });
    this.#onChange(entry.jobKey);
  }

  delete(instance: Instance): void {
    const entry = this.get(instance);
    if (entry === undefined) return;
    this.entries.delete(holdKey(entry));
    removeFrom(this.#byJob, entry.jobKey, entry);
    removeFrom(this.#byOwner, ownerKeyOfPod(entry.replacement.old.pod), entry);
    this.#onChange(entry.jobKey);
  }

  hasJob(jobKey: string): boolean {
    return this.#byJob.has(jobKey);
  }

  ofJob(jobKey: string): Entry[] {
    return [...(this.#byJob.get(jobKey) ?? [])];
  }

  ofOwner(ownerKey: string): Entry[] {
    return [...(this.#byOwner.get(ownerKey) ?? [])];
  }

  /** Groups the entries by workload. The workload with the oldest entry comes first. */
  byJob() {
    return Array.from(this.#byJob, ([jobKey, entries]) => {
      return { jobKey, entries, serial: oldestOf(entries).serial };
    }).sort((left, right) => left.serial - right.serial);
  }
}

const oldestOf = (entries: { values(): Iterator<Entry> }): Entry => entries.values().next().value;

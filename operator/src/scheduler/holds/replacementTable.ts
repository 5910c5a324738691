import { BoundedMap } from '../../../../common/model/boundedMap.ts';
import { entryOf, removeFrom } from '../../../../common/model/memo.ts';
import { ownerKeyOfPod } from '../../tasks/shownJob.ts';
import type { OldTask } from './storedReplacements.ts';

interface Indexed {
  readonly jobKey: string;
  readonly old: OldTask;
}

/** The replacements by their `holdKey`, with indexes by workload and owner. All lists are oldest first. */
export class ReplacementTable<Entry extends Indexed> extends BoundedMap<string, Entry> {
  /** Each entry has its serial number here. */
  readonly #byJob = new Map<string | undefined, Map<Entry, number>>();
  readonly #byOwner = new Map<string | undefined, Map<Entry, number>>();
  readonly #onChange: (jobKey: string) => void;
  #serial = 0;

  constructor(maxSize: number, onChange: (jobKey: string) => void) {
    super(maxSize);
    this.#onChange = onChange;
  }

  override set(key: string, entry: Entry): this {
    super.set(key, entry);
    this.#serial += 1;
    for (const [index, value] of this.#placesOf(entry))
      entryOf(index, value, () => new Map()).set(entry, this.#serial);
    this.#onChange(entry.jobKey);
    return this;
  }

  override delete(key: string): boolean {
    const entry = this.get(key);
    if (entry === undefined) return false;
    super.delete(key);
    for (const [index, value] of this.#placesOf(entry)) removeFrom(index, value, entry);
    this.#onChange(entry.jobKey);
    return true;
  }

  hasJob(jobKey: string): boolean {
    return this.#byJob.has(jobKey);
  }

  ofJob(jobKey: string): Entry[] {
    return [...(this.#byJob.get(jobKey)?.keys() ?? [])];
  }

  ofOwner(ownerKey: string): Entry[] {
    return [...(this.#byOwner.get(ownerKey)?.keys() ?? [])];
  }

  /** Groups the entries of some workloads. The workload with the oldest entry comes first. */
  ofJobs(jobKeys: Iterable<string>): Map<string, Entry[]> {
    const entries = [...jobKeys]
      .flatMap((jobKey) => [...(this.#byJob.get(jobKey) ?? [])])
      .sort(([, left], [, right]) => left - right)
      .map(([entry]) => entry);
    return Map.groupBy(entries, ({ jobKey }) => jobKey);
  }

  #placesOf({ jobKey, old }: Entry) {
    return [
      [this.#byJob, jobKey],
      [this.#byOwner, ownerKeyOfPod(old.pod)],
    ] as const;
  }
}

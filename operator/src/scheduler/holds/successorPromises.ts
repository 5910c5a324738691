import { equalJson } from '../../../../common/model/hash.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { isSameList } from '../../capacity/changes.ts';
import { type HoldTarget, PURPOSES } from '../../capacity/hold.ts';
import type { PromisedStart } from '../../capacity/quotaLedger.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import type { World } from '../../runtime/world.ts';
import { jobOfPod } from '../../tasks/jobOfPod.ts';
import { evictedPodOf } from './decideSuccessorHold.ts';
import type { Replacement } from './replacement.ts';
import type { ReplacementTable } from './replacementTable.ts';

interface Options {
  readonly world: Pick<World, 'pods'>;
  readonly allocation: () => Pick<AllocationState, 'launches' | 'unspent'>;
}

/**
 * A successor whose room is held only in part, or not at all, still keeps its quota, as a promise
 * in its `Replacement`. This class lists those promises, and caches them by workload. The launch of
 * a successor spends its promise, so any change of a workload's Pods or launches outdates its list.
 */
export class SuccessorPromises {
  readonly #options: Options;
  readonly #table: ReplacementTable;
  readonly #byJob = new Map<string, readonly PromisedStart[]>();
  readonly #outdated = new Set<string>();
  #launches: readonly Pod[] = [];
  #list: readonly PromisedStart[] | undefined;

  constructor(options: Options, table: ReplacementTable) {
    this.#options = options;
    this.#table = table;
    options.world.pods.track((...versions) => this.#outdateJobsOf(versions));
  }

  /** Call this when a workload's replacements or their promises have changed. */
  outdate(jobKey: string): void {
    if (this.#table.hasJob(jobKey)) this.#outdated.add(jobKey);
    else {
      this.#outdated.delete(jobKey);
      this.#set(jobKey, []);
    }
  }

  /** Reads only the workloads that have changed. The list is the same object until it changes. */
  list(): readonly PromisedStart[] {
    const launches = this.#table.entries.size === 0 ? [] : this.#options.allocation().launches();
    if (!isSameList(launches, this.#launches))
      this.#outdateJobsOf([...launches, ...this.#launches]);
    this.#launches = launches;
    const entries = [...this.#outdated].flatMap((key) => this.#table.ofJob(key));
    const changed = this.derive(entries.map(({ replacement }) => replacement));
    const byJob = Map.groupBy(changed, ({ jobKey }) => jobKey);
    for (const jobKey of this.#outdated) this.#set(jobKey, byJob.get(jobKey) ?? []);
    this.#outdated.clear();
    this.#list ??= [...this.#byJob.values()].flat();
    return this.#list;
  }

  /** Returns the promises of these replacements, except those whose instance has a task by now. */
  derive(replacements: readonly Replacement[]): readonly (PromisedStart & HoldTarget)[] {
    const promises = replacements.flatMap((each) => {
      const promise = each.lastCheck?.promise;
      if (promise === undefined) return [];
      // A guest's replacement may have passed to another PodSet or number since the promise was made.
      const target = { jobKey: each.jobKey, instance: each.old.instance, ...evictedPodOf(each) };
      return { ...promise, ...target, purpose: PURPOSES.successor };
    });
    return this.#options.allocation().unspent(promises);
  }

  #set(jobKey: string, promises: readonly PromisedStart[]): void {
    if (equalJson(promises, this.#byJob.get(jobKey) ?? [])) return;
    if (promises.length === 0) this.#byJob.delete(jobKey);
    else this.#byJob.set(jobKey, promises);
    this.#list = undefined;
  }

  #outdateJobsOf(pods: Iterable<Pod | undefined>): void {
    if (this.#table.entries.size === 0) return;
    for (const pod of pods) {
      const jobKey = pod && jobOfPod(pod)?.key;
      if (jobKey !== undefined) this.outdate(jobKey);
    }
  }
}

import { equalJson } from '../../../../common/model/hash.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { type Hold, type HoldTarget, PURPOSES } from '../../capacity/hold.ts';
import type { PromisedStart } from '../../capacity/quotaLedger.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import type { World } from '../../runtime/world.ts';
import { jobOfPod } from '../../tasks/jobOfPod.ts';
import { isSameList } from './holdTable.ts';
import type { Replacement, Replacements } from './replacements.ts';

/** An evicted Pod may have its successor's number, and has no annotation that tells them apart. */
export const evictedPodOf = ({ old, isEvicted }: Replacement): Pick<Hold, 'movedPod'> =>
  isEvicted || old.stored ? { movedPod: old.pod.metadata.uid ?? '' } : {};

interface Options {
  readonly world: Pick<World, 'pods'>;
  readonly allocation: () => Pick<AllocationState, 'launches' | 'unspent'>;
}

/** Lists the quota of the successors that have no whole hold, and have not been launched. */
export class SuccessorPromises {
  readonly #options: Options;
  readonly #table: Replacements['byInstance'];
  readonly #byJob = new Map<string, readonly PromisedStart[]>();
  readonly #outdated = new Set<string>();
  #launches: readonly Pod[] = [];
  #list: readonly PromisedStart[] | undefined;

  constructor(options: Options, table: Replacements['byInstance']) {
    this.#options = options;
    this.#table = table;
    options.world.pods.track((...versions) => this.#notePods(versions));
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
    const launches = this.#table.size === 0 ? [] : this.#options.allocation().launches();
    if (!isSameList(launches, this.#launches)) this.#notePods([...launches, ...this.#launches]);
    this.#launches = launches;
    const changed = this.derive([...this.#outdated].flatMap((key) => this.#table.ofJob(key)));
    const byJob = Map.groupBy(changed, ({ jobKey }) => jobKey);
    for (const jobKey of this.#outdated) this.#set(jobKey, byJob.get(jobKey) ?? []);
    this.#outdated.clear();
    return (this.#list ??= [...this.#byJob.values()].flat());
  }

  derive(replacements: readonly Replacement[]): readonly (PromisedStart & HoldTarget)[] {
    const promises = replacements.flatMap((each) => {
      // A vacancy may have gone to another PodSet or number since its promise was made.
      const target = { jobKey: each.jobKey, instance: each.old.instance, ...evictedPodOf(each) };
      return each.promise ? { ...each.promise, ...target, purpose: PURPOSES.successor } : [];
    });
    return this.#options.allocation().unspent(promises);
  }

  #set(jobKey: string, promises: readonly PromisedStart[]): void {
    if (equalJson(promises, this.#byJob.get(jobKey) ?? [])) return;
    if (promises.length === 0) this.#byJob.delete(jobKey);
    else this.#byJob.set(jobKey, promises);
    this.#list = undefined;
  }

  #notePods(pods: Iterable<Pod | undefined>): void {
    for (const pod of this.#table.size === 0 ? [] : pods) {
      const jobKey = pod && jobOfPod(pod)?.key;
      if (jobKey !== undefined) this.outdate(jobKey);
    }
  }
}

// Keeps running sums of the requests and the measured usage of all live tasks, by agent, role and
// job, so that no reader has to add up Pods. `auditTaskTable` checks the numbers of tasks and the
// sums of requests against a recount. It does not check the sums of usage.

import { equalJson } from '../../../common/model/hash.ts';
import { memoize } from '../../../common/model/memo.ts';
import type { PodUsage } from '../../../common/model/podUsage.ts';
import { type Resources, resources } from '../../../common/model/resources.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { CacheReader } from '../runtime/cache.ts';
import { forEachInSteps } from '../runtime/inSlices.ts';
import type { World } from '../runtime/world.ts';
import { liveTaskOf } from './ledger.ts';
import { type Tally, TaskSums, taskSums } from './sums.ts';
import { changesCharge, type PodChange } from './taskChanges.ts';

const NO_TALLIES: readonly Tally[] = [];

/** A Pod with its usage. The row stays the same object through all versions of the Pod. */
export class PodRow {
  pod: Pod;
  /** Undefined once the row has left its table. */
  uid: string | undefined;
  #isMeasured = false;
  #cpuMillis = 0;
  #memoryBytes = 0;
  /** The sums in which the Pod counts, so that a usage report needs no lookups. */
  #tallies = NO_TALLIES;

  constructor(pod: Pod) {
    this.pod = pod;
    this.uid = pod.metadata.uid;
  }

  get used(): Resources | undefined {
    if (!this.#isMeasured) return undefined;
    return resources({ cpus: this.#cpuMillis, mem: this.#memoryBytes });
  }

  /** Adds the Pod to the sums or removes it from them, if it is a live task. */
  countIn(sums: TaskSums, sign: 1 | -1): void {
    const task = liveTaskOf(this.pod);
    const tallies = task && sums.count(task, this.used, sign);
    this.#tallies = sign === 1 && tallies ? tallies : NO_TALLIES;
  }

  /** Replaces the usage, in the row and in its sums. Undefined means that it is not known. */
  measure(usage: PodUsage | undefined): void {
    const { cpuMillis = 0, memoryBytes = 0 } = usage ?? {};
    // Usually only the amounts change. If the Pod gains or loses its measurement, it is taken out
    // of its sums and added again, because they count unmeasured tasks separately.
    const staysMeasured = this.#isMeasured && usage !== undefined;
    if (staysMeasured)
      for (const tally of this.#tallies)
        tally.addUsage(cpuMillis - this.#cpuMillis, memoryBytes - this.#memoryBytes);
    else this.#addToTallies(-1);
    this.#isMeasured = usage !== undefined;
    this.#cpuMillis = cpuMillis;
    this.#memoryBytes = memoryBytes;
    if (!staysMeasured) this.#addToTallies(1);
  }

  #addToTallies(sign: 1 | -1): void {
    const task = liveTaskOf(this.pod);
    if (task === undefined) return;
    const part = taskSums(task, this.used);
    for (const tally of this.#tallies) tally.add(part, sign);
  }
}

/**
 * One row for each cached Pod, and the sums of the live tasks among them.
 * Guarantees: it agrees with the cache at all times, and a change of a Pod reads no other Pod.
 * Does not: count launches that the cache lacks, holds or offers.
 */
export class TaskTable {
  readonly #rows = new Map<string | undefined, PodRow>();
  sums = new TaskSums();

  constructor(pods: Pick<CacheReader<Pod>, 'track'>) {
    pods.track((before, after) => this.#apply({ before, after }));
  }

  /** Starts again from these Pods. Their usage returns with the next reports. */
  rebuild(pods: readonly Pod[]): void {
    for (const row of this.#rows.values()) this.#remove(row);
    this.sums = new TaskSums();
    for (const after of pods) this.#apply({ before: undefined, after });
  }

  row(uid: string | undefined): PodRow | undefined {
    return this.#rows.get(uid);
  }

  #remove(row: PodRow): void {
    this.#rows.delete(row.uid);
    row.uid = undefined;
  }

  #apply({ before, after }: PodChange): void {
    const known = before && this.#rows.get(before.metadata.uid);
    const isRecounted = changesCharge({ before: known?.pod, after });
    if (isRecounted) known?.countIn(this.sums, -1);
    if (after === undefined) {
      if (known !== undefined) this.#remove(known);
      return;
    }
    const row = known ?? new PodRow(after);
    if (known === undefined) this.#rows.set(after.metadata.uid, row);
    row.pod = after;
    if (isRecounted) row.countIn(this.sums, 1);
  }
}

export const taskTableOf = memoize((pods: Pick<CacheReader<Pod>, 'track'>) => new TaskTable(pods));

/**
 * Recounts the tasks and their requests, but not their usage, from the cached Pods. Returns the
 * differences, and repairs the table.
 */
export function* auditTaskTable(pods: World['pods']): Generator<void, readonly string[]> {
  const table = taskTableOf(pods);
  // The sums and the Pods are taken in one step, because both change between steps.
  const kept = amountsIn(table.sums);
  const sums = new TaskSums();
  yield* forEachInSteps(pods.list(), (pod) => new PodRow(pod).countIn(sums, 1));
  const counted = amountsIn(sums);
  const differences: string[] = [];
  yield* forEachInSteps([...new Set([...kept.keys(), ...counted.keys()])], (name) => {
    const has = kept.get(name) ?? {};
    const should = counted.get(name) ?? {};
    if (!equalJson(has, should))
      differences.push(
        `${name}: the task table has ${JSON.stringify(has)}, not ${JSON.stringify(should)}`,
      );
  });
  if (differences.length > 0) table.rebuild(pods.list());
  return differences;
}

function amountsIn({ agents, roles, jobs }: TaskSums): ReadonlyMap<string, object> {
  const amounts = new Map<string, object>();
  for (const [kind, tallies] of Object.entries({ agent: agents, role: roles, job: jobs }))
    for (const [key, tally] of tallies) {
      const { tasks, allocated, revocable } = tally.sums();
      amounts.set(`${kind} ${key}`, { tasks, allocated, revocable });
    }
  return amounts;
}

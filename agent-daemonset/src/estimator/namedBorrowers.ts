import { borrowersIn } from '../actuator/borrowerFile.ts';
import type { Borrowers } from '../actuator/types.ts';
import type { UsageSample } from '../usage/usageSample.ts';

/**
 * Remembers which Pods the operator has named as borrowers, in its answers to usage reports. Nothing
 * on the node tells a borrower from another Pod without a CPU request. A Pod that is not named counts
 * as an owner, so without an operator the node lends less, never more.
 */
export class NamedBorrowers {
  #latest: Borrowers = new Map();
  /** The borrowers of the last sample. The operator forgets one before its cgroup is removed. */
  #present: Borrowers = new Map();

  learn(answer: string): void {
    this.#latest = borrowersIn(answer) ?? new Map();
  }

  /** Returns the sample with `borrowedMillis` set on each borrower. */
  mark(sample: UsageSample): UsageSample {
    if (sample.pods.kind !== 'read') return sample;
    const present: Borrowers = new Map(
      sample.pods.pods.flatMap(({ uid }) => {
        const borrower = this.#latest.get(uid) ?? this.#present.get(uid);
        return borrower === undefined ? [] : [[uid, borrower] as const];
      }),
    );
    this.#present = present;
    const pods = sample.pods.pods.map((pod) => {
      const borrower = present.get(pod.uid);
      return borrower === undefined ? pod : { ...pod, borrowedMillis: borrower.cpuMillis };
    });
    return { ...sample, pods: { ...sample.pods, pods } };
  }
}

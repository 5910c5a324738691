import type { CgroupFiles } from '../ports/cgroupFiles.ts';

/** A lease expires after four missed readings, which leaves time to protect owners within 2 s. */
const EXPIRY_MS = 1000;
/** Counters stay below this value. A later modification time is a real one: the lease is free. */
const FREE = 1_000_000_000;

export type LeaseRole =
  | 'holder'
  /** Another actuator was seen to renew the lease. */
  | 'standby'
  /** The lease is taken, but perhaps by a process that was killed. */
  | 'undecided';

/**
 * Elects the one actuator of a node that may write.
 *
 * Actuators in different Pods share nothing writable but the BestEffort cgroup, where no file can be
 * created, and they must agree while the operator is down. So the lease is a counter in the
 * modification time of a file of that cgroup, which the kernel stores and does not use. The holder
 * raises the counter at every reading. An odd counter means that the holder reaches the operator.
 *
 * Guarantees: an actuator that cannot write the counter still acts, unless another one renews it.
 * Does not: prevent that two actuators which take the lease at the same instant act for one
 * reading.
 */
export class NodeLease {
  readonly #files: CgroupFiles;
  #role: LeaseRole = 'undecided';
  #path: string | undefined;
  /** The counter that this process last read or wrote. */
  #counter: number | undefined;
  #changedMs = -Infinity;

  constructor(files: CgroupFiles) {
    this.#files = files;
  }

  /** Acquires or renews the lease. An actuator with the operator displaces a holder without it. */
  renew(path: string, nowMs: number, hasOperator: boolean): LeaseRole {
    this.#path = path;
    const found = this.#read(path);
    if (found !== this.#counter) {
      this.#role = this.#counter === undefined ? 'undecided' : 'standby';
      this.#counter = found;
      this.#changedMs = nowMs;
    }
    const isVacant = found === FREE || nowMs - this.#changedMs >= EXPIRY_MS;
    if (isVacant || (hasOperator && found % 2 === 0)) this.#role = 'holder';
    if (this.#role === 'holder') {
      const next = (found - (found % 2) + 2 + Number(hasOperator)) % FREE;
      if (this.#files.touch(path, next) === undefined) this.#counter = next;
    }
    return this.#role;
  }

  /** Frees the lease if this process holds it. Returns false if another actuator is in charge. */
  release(): boolean {
    if (this.#path === undefined) return true;
    const found = this.#read(this.#path);
    if (found === FREE) return true;
    if (this.#role === 'standby' || found !== this.#counter) return false;
    if (this.#role === 'holder') this.#files.touch(this.#path, FREE);
    return true;
  }

  #read(path: string): number {
    return Math.min(FREE, this.#files.modifiedSeconds(path) ?? FREE);
  }
}

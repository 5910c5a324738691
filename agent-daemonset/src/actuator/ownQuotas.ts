import type { StateFile } from './borrowerFile.ts';
import { isOurs, NO_QUOTA, type Quota } from './cpuLimit.ts';

/**
 * Remembers the quotas that the actuator has replaced, by the path of the cgroup. They come from the
 * CPU limits in a borrower's spec, and are written back when the actuator lifts its limit.
 *
 * A quota is saved before it is replaced, so the next process finds it. If the file is lost too, the
 * quota is lifted altogether. The Pod then keeps the limits on the level that the actuator does not
 * write: those of its containers on cgroup v2, and their sum on cgroup v1.
 */
export class OwnQuotas {
  readonly #file: StateFile;
  readonly #quotas: Map<string, Quota>;

  constructor(file: StateFile) {
    this.#file = file;
    this.#quotas = quotasIn(file.read());
  }

  /** Returns the quota that a cgroup has without the actuator, given the one that it has now. */
  of(path: string, found: Quota): Quota {
    const isOwn = found.quotaUsec !== undefined && !isOurs(found);
    return isOwn ? found : (this.#quotas.get(path) ?? NO_QUOTA);
  }

  /** Saves a quota that is about to be replaced. */
  keep(path: string, own: Quota): void {
    if (own.quotaUsec === undefined || this.#quotas.get(path) === own) return;
    this.#quotas.set(path, own);
    this.#file.write(JSON.stringify([...this.#quotas]));
  }

  /** Forgets the cgroups that no longer exist. The file follows at the next `keep`. */
  retain(exists: (path: string) => boolean): void {
    for (const path of this.#quotas.keys()) if (!exists(path)) this.#quotas.delete(path);
  }
}

function quotasIn(text = '[]'): Map<string, Quota> {
  try {
    return new Map(JSON.parse(text) as [string, Quota][]);
  } catch {
    return new Map();
  }
}

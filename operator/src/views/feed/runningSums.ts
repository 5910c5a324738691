import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import { NO_SUMS, type Sums, Tally } from '../../capacity/sums.ts';
import { roundedSums } from './decideRows.ts';

/** One tally for each key that has tasks or offers. */
class TallyTable {
  readonly #tallies = new Map<string, Tally>();
  #changed = new Set<string>();

  add(key: string, part: Sums, sign: 1 | -1): void {
    const tally = this.#tallies.get(key) ?? new Tally();
    tally.add(part, sign);
    if (tally.isEmpty) this.#tallies.delete(key);
    else this.#tallies.set(key, tally);
    this.#changed.add(key);
  }

  has(key: string): boolean {
    return this.#tallies.has(key);
  }

  /** Returns the sums as a row shows them. */
  of(key: string): Sums {
    return roundedSums(this.#tallies.get(key)?.sums() ?? NO_SUMS);
  }

  /** Returns the keys whose sums changed since the last call. */
  takeChanged(): ReadonlySet<string> {
    const changed = this.#changed;
    this.#changed = new Set();
    return changed;
  }
}

interface Owners {
  readonly role: string;
  readonly framework: string;
  readonly jobKey?: string | undefined;
}

/**
 * Sums by role (including sub-roles), job and framework. They are updated with each change, so
 * that the feed never iterates over all tasks.
 */
export class RunningSums {
  readonly roles = new TallyTable();
  readonly jobs = new TallyTable();
  readonly frameworks = new TallyTable();

  /** A `sign` of -1 removes a part that was added before. */
  add({ role, framework, jobKey }: Owners, part: Sums, sign: 1 | -1): void {
    for (const path of pathAndAncestors(role)) this.roles.add(path, part, sign);
    this.frameworks.add(framework, part, sign);
    if (jobKey !== undefined) this.jobs.add(jobKey, part, sign);
  }
}

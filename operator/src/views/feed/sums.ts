import { type Resources, resources } from '../../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../../common/model/rolePaths.ts';
import type { FeedSums } from '../../../../common/schema/http/feed.ts';
import { roundedUse } from './decideRows.ts';

/** The contribution of one task or offer to the sums. */
export interface Part {
  readonly tasks: 0 | 1;
  readonly allocated: Resources;
  readonly revocable: Resources;
  /** Measured usage; undefined until it has been measured. */
  readonly used: Resources | undefined;
  readonly offered: Resources;
}

/** The role, framework and job of a part. */
export interface PartOwners {
  readonly role: string;
  readonly framework: string;
  readonly jobKey?: string | undefined;
}

type Amounts = { [name: string]: number };

interface Group {
  parts: number;
  tasks: number;
  measured: number;
  readonly allocated: Amounts;
  readonly revocable: Amounts;
  readonly used: Amounts;
  readonly offered: Amounts;
}

/** Sums by name, updated with each change, so that nothing iterates over all tasks. */
class GroupSums {
  readonly #groups = new Map<string, Group>();
  #changed = new Set<string>();

  /** `sign`: -1 removes a part that was added before. */
  add(name: string, part: Part, sign: 1 | -1): void {
    const group = this.#groups.get(name) ?? emptyGroup();
    this.#groups.set(name, group);
    this.#changed.add(name);
    group.parts += sign;
    group.tasks += sign * part.tasks;
    addTo(group.allocated, part.allocated, sign);
    addTo(group.revocable, part.revocable, sign);
    addTo(group.offered, part.offered, sign);
    addUse(group, part.used, sign);
    if (group.parts === 0) this.#groups.delete(name);
  }

  /** Changes the usage of a counted task. */
  measure(name: string, former: Part['used'], now: Part['used']): void {
    const group = this.#groups.get(name);
    if (group === undefined) return;
    this.#changed.add(name);
    addUse(group, former, -1);
    addUse(group, now, 1);
  }

  has(name: string): boolean {
    return this.#groups.has(name);
  }

  of(name: string): FeedSums {
    const group = this.#groups.get(name);
    if (group === undefined) return NOTHING;
    return {
      tasks: group.tasks,
      allocated: resources(group.allocated),
      revocable: resources(group.revocable),
      // Undefined while nothing was measured.
      used: group.tasks > 0 && group.measured === 0 ? undefined : roundedUse(group.used),
      offered: resources(group.offered),
    };
  }

  /** Names whose sums changed since the last call. */
  takeChanged(): ReadonlySet<string> {
    const changed = this.#changed;
    this.#changed = new Set();
    return changed;
  }
}

/** Sums over live tasks and offers by role (including the roles below), by job and by framework. */
export class Sums {
  readonly roles = new GroupSums();
  readonly jobs = new GroupSums();
  readonly frameworks = new GroupSums();

  add({ role, framework, jobKey }: PartOwners, part: Part, sign: 1 | -1): void {
    for (const path of pathAndAncestors(role)) this.roles.add(path, part, sign);
    this.frameworks.add(framework, part, sign);
    if (jobKey !== undefined) this.jobs.add(jobKey, part, sign);
  }

  measure({ role, framework, jobKey }: PartOwners, former: Part['used'], now: Part['used']): void {
    for (const path of pathAndAncestors(role)) this.roles.measure(path, former, now);
    this.frameworks.measure(framework, former, now);
    if (jobKey !== undefined) this.jobs.measure(jobKey, former, now);
  }
}

const NOTHING: FeedSums = { tasks: 0, allocated: {}, revocable: {}, used: {}, offered: {} };

const emptyGroup = (): Group => ({
  parts: 0,
  tasks: 0,
  measured: 0,
  allocated: {},
  revocable: {},
  used: {},
  offered: {},
});

function addUse(group: Group, used: Part['used'], sign: 1 | -1): void {
  if (used === undefined) return;
  group.measured += sign;
  addTo(group.used, used, sign);
}

function addTo(sum: Amounts, of: Resources, sign: 1 | -1): void {
  for (const name in of) sum[name] = (sum[name] ?? 0) + sign * (of[name] ?? 0);
}

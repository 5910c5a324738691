import { entryOf } from '../../../common/model/memo.ts';
import {
  add,
  isDevice,
  isEmpty,
  NO_RESOURCES,
  type Resources,
  resources,
  resourcesOf,
  sizeKey,
  subtract,
} from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { chargeTier } from '../allocator/tierCheck.ts';
import type { TierAmounts } from '../allocator/types.ts';
import { shownJobOf } from '../tasks/shownJob.ts';
import type { TaskView } from '../tasks/taskView.ts';

// This file is the single definition of the totals for a role, job, framework or agent.

/** Totals over live tasks and outstanding offers. Adding several `Sums` gives another `Sums`. */
export interface Sums {
  readonly tasks: number;
  /** Non-revocable resources of the tasks. */
  readonly allocated: Resources;
  readonly revocable: Resources;
  /** Usage of the measured tasks. Undefined, not zero, if there are tasks and none is measured. */
  readonly used: Resources | undefined;
  /**
   * CPU and memory, revocable or not, of the tasks that `used` leaves out; undefined if there are
   * none. Subtract it from an allocation before comparing that with `used`.
   */
  readonly unmeasured?: Resources | undefined;
  /** Non-revocable resources of the offers. */
  readonly offered: Resources;
}

const NO_SUMS: Sums = {
  tasks: 0,
  allocated: NO_RESOURCES,
  revocable: NO_RESOURCES,
  used: NO_RESOURCES,
  offered: NO_RESOURCES,
};

export const taskSums = (task: TaskView, used: Sums['used']): Sums => ({
  tasks: 1,
  allocated: task.resources,
  revocable: task.revocable,
  used,
  unmeasured: used === undefined ? measurableOf(task) : undefined,
  offered: NO_RESOURCES,
});

/** The part of a task's resources whose usage node agents can measure. */
const measurableOf = ({ resources: own, revocable }: TaskView): Resources => ({
  cpus: (own['cpus'] ?? 0) + (revocable['cpus'] ?? 0),
  mem: (own['mem'] ?? 0) + (revocable['mem'] ?? 0),
});

type Amounts = { [name: string]: number };

/** A running total. Amounts are integers, so removing a part restores the total exactly. */
export class Tally {
  #parts = 0;
  #measuredParts = 0;
  #tasks = 0;
  readonly #allocated: Amounts = {};
  readonly #revocable: Amounts = {};
  #usedMillis = 0;
  #usedBytes = 0;
  readonly #unmeasured: Amounts = {};
  readonly #offered: Amounts = {};

  get isEmpty(): boolean {
    return this.#parts === 0;
  }

  /** A `sign` of -1 removes a part that was added before. */
  add(part: Sums, sign: 1 | -1 = 1): void {
    this.#parts += sign;
    this.#tasks += sign * part.tasks;
    addTo(this.#allocated, part.allocated, sign);
    addTo(this.#revocable, part.revocable, sign);
    addTo(this.#offered, part.offered, sign);
    if (part.unmeasured !== undefined) addTo(this.#unmeasured, part.unmeasured, sign);
    if (part.tasks === 0 || part.used === undefined) return;
    this.#measuredParts += sign;
    this.addUsage(sign * (part.used['cpus'] ?? 0), sign * (part.used['mem'] ?? 0));
  }

  /** Changes the usage of a part that is already counted as measured. */
  addUsage(cpuMillis: number, memoryBytes: number): void {
    this.#usedMillis += cpuMillis;
    this.#usedBytes += memoryBytes;
  }

  sums(): Sums {
    return {
      tasks: this.#tasks,
      allocated: resources(this.#allocated),
      revocable: resources(this.#revocable),
      used:
        this.#tasks > 0 && this.#measuredParts === 0
          ? undefined
          : resources({ cpus: this.#usedMillis, mem: this.#usedBytes }),
      unmeasured: isEmpty(this.#unmeasured) ? undefined : resources(this.#unmeasured),
      offered: resources(this.#offered),
    };
  }
}

/** One tally for each key that has tasks or offers. */
export class Tallies extends Map<string, Tally> {
  of(key: string): Sums {
    return this.get(key)?.sums() ?? NO_SUMS;
  }

  add(key: string, part: Sums, sign: 1 | -1 = 1): Tally {
    const tally = entryOf(this, key, () => new Tally());
    tally.add(part, sign);
    if (tally.isEmpty) this.delete(key);
    return tally;
  }
}

function addTo(total: Amounts, amounts: Resources, sign: 1 | -1): void {
  for (const name in amounts) total[name] = (total[name] ?? 0) + sign * (amounts[name] ?? 0);
}

type Offered = { readonly resources: Resources };

export const withOffers = (sums: Sums, offers: readonly Offered[] = []): Sums => ({
  ...sums,
  offered: resourcesOf(offers),
});

/** Adds up live tasks and offers. No task counts as measured. */
export function countSums(tasks: readonly TaskView[], offers: readonly Offered[]): Sums {
  const tally = new Tally();
  for (const task of tasks) tally.add(taskSums(task, undefined));
  return withOffers(tally.sums(), offers);
}

/** Takes each role's own totals, and returns a function for its totals with all sub-roles. */
export function withSubRoles(
  roles: readonly (Sums & { readonly role: string })[],
): (role: string) => Sums {
  const tallies = new Tallies();
  for (const own of roles) for (const path of pathAndAncestors(own.role)) tallies.add(path, own);
  return (role) => tallies.of(role);
}

const OF_FRAMEWORK = 'Framework//';

/** The key of a framework in `TaskSums.jobs`. It has only the id, and is not for users to see. */
export const sumsKeyOf = (framework: string): string => `${OF_FRAMEWORK}${framework}`;

/** The inverse of `sumsKeyOf`; undefined for the key of a job or an owner. */
export const frameworkOfSums = (key: string): string | undefined =>
  key.startsWith(OF_FRAMEWORK) ? key.slice(OF_FRAMEWORK.length) : undefined;

/** The running sums of live tasks. A key without tasks has no entry. */
export class TaskSums {
  readonly agents = new Tallies();
  /** By role path. `subtrees` and `tiers` include the roles below; `roles` does not. */
  readonly roles = new Tallies();
  readonly subtrees = new Tallies();
  readonly tiers = new Map<string, TierAmounts>();
  readonly frameworks = new Tallies();
  /** By `kind/namespace/name` of a job or an owner of guests, or by `sumsKeyOf`. */
  readonly jobs = new Tallies();
  /** The tasks with devices, by `sizeKey`. */
  readonly deviceSizes = new Tallies();
  /** The tasks that run on lent CPU, by agent. */
  readonly borrowers = new Tallies();
  readonly #jobsByRole = new Map<string, Tallies>();

  /** Like `jobs`, for the tasks that one role pays for. */
  jobsIn(role: string): Tallies {
    return this.#jobsByRole.get(role) ?? new Tallies();
  }

  /** Adds or removes a task, and returns the tallies in which it counts. */
  count(task: TaskView, used: Sums['used'], sign: 1 | -1): readonly Tally[] {
    const { role, framework } = task;
    const part = taskSums(task, used);
    const paths = pathAndAncestors(role);
    const job = shownJobOf(task) ?? sumsKeyOf(framework);
    const tallies = [
      this.agents.add(task.agent, part, sign),
      this.roles.add(role, part, sign),
      this.frameworks.add(framework, part, sign),
      this.jobs.add(job, part, sign),
      entryOf(this.#jobsByRole, role, () => new Tallies()).add(job, part, sign),
    ].concat(paths.map((path) => this.subtrees.add(path, part, sign)));
    if (Object.keys(task.resources).some(isDevice))
      tallies.push(this.deviceSizes.add(sizeKey(task.resources), part, sign));
    if (task.revocable['cpus'] !== undefined)
      tallies.push(this.borrowers.add(task.agent, part, sign));
    chargeTier(this.tiers, task, sign === 1 ? add : subtract);
    if (!this.roles.has(role)) this.#jobsByRole.delete(role);
    for (const path of paths) if (!this.subtrees.has(path)) this.tiers.delete(path);
    return tallies;
  }
}

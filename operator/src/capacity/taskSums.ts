import { entryOf } from '../../../common/model/memo.ts';
import { add, isDevice, sizeKey, subtract } from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { chargeTier } from '../allocator/tierCheck.ts';
import type { TierAmounts } from '../allocator/types.ts';
import { shownJobOf } from '../tasks/shownJob.ts';
import type { TaskView } from '../tasks/taskView.ts';
import { type Sums, Tallies, type Tally, taskSums } from './sums.ts';

/** The running sums of live tasks. A key without tasks has no entry. */
export class TaskSums {
  readonly agents = new Tallies();
  /** By role path. `subtrees` and `tiers` include the roles below; `roles` does not. */
  readonly roles = new Tallies();
  readonly subtrees = new Tallies();
  readonly tiers = new Map<string, TierAmounts>();
  readonly frameworks = new Tallies();
  /** By `kind/namespace/name` of a job, a framework or an owner of guests. */
  readonly jobs = new Tallies();
  /** The tasks with devices, by `sizeKey`. */
  readonly deviceSizes = new Tallies();
  readonly #jobsByRole = new Map<string, Tallies>();

  /** Like `jobs`, for the tasks that one role pays for. */
  jobsIn(role: string): Tallies {
    return this.#jobsByRole.get(role) ?? new Tallies();
  }

  /** Adds or removes a task, and returns the tallies in which it counts. */
  count(task: TaskView, used: Sums['used'], sign: 1 | -1): readonly Tally[] {
    const { role, framework } = task;
    const [part, paths] = [taskSums(task, used), pathAndAncestors(role)];
    const job = shownJobOf(task) ?? `Framework//${framework}`;
    const tallies = [
      this.agents.add(task.agent, part, sign),
      this.roles.add(role, part, sign),
      this.frameworks.add(framework, part, sign),
      this.jobs.add(job, part, sign),
      entryOf(this.#jobsByRole, role, () => new Tallies()).add(job, part, sign),
    ].concat(paths.map((path) => this.subtrees.add(path, part, sign)));
    if (Object.keys(task.resources).some(isDevice))
      tallies.push(this.deviceSizes.add(sizeKey(task.resources), part, sign));
    chargeTier(this.tiers, task, sign === 1 ? add : subtract);
    if (!this.roles.has(role)) this.#jobsByRole.delete(role);
    for (const path of paths) if (!this.subtrees.has(path)) this.tiers.delete(path);
    return tallies;
  }
}

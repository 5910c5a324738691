import { max } from '../../../../../common/model/resources.ts';
import type { Allowance } from '../../../../../common/schema/crd/allowance.ts';
import { formatResources } from '../../../../../common/schema/quantity.ts';
import {
  allowsTask,
  type Closure,
  describeAllowance,
  describeClosed,
  noAllowance,
  type TaskSize,
  totalOf,
} from '../../../capacity/allowance.ts';

/**
 * Returns what a framework may still run in the closed role `*`.
 * Input: its Pods in that role, and the number of its tasks in all roles.
 */
export function decideAllowance(
  inRole: readonly TaskSize[],
  tasks: number,
  since: string,
): Allowance {
  if (inRole.length === 0) return noAllowance(since);
  return {
    since,
    tasks,
    resources: formatResources(inRole.map(totalOf).reduce(max)),
    tier: inRole.some(({ tier }) => tier === 'production') ? 'production' : 'preemptible',
  };
}

/** Returns why a launch in `*` is refused. `tasks` includes the tasks of the launch. */
export function launchFault(closure: Closure, size: TaskSize, tasks: number): string | undefined {
  const { allowance } = closure;
  if (tasks <= allowance.tasks && allowsTask(allowance, size)) return undefined;
  return `${describeClosed(closure)}; the framework may go on with at most ${describeAllowance(allowance)}; subscribe it to one of these roles`;
}

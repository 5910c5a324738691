import type { Allowance } from '../../../../../common/schema/crd/allowance.ts';
import {
  allowanceFor,
  allowsTask,
  describeAllowance,
  type TaskSize,
} from '../../../capacity/allowance.ts';

/** Returns what a framework may still run in `*`. Input: its Pods and its number of tasks there. */
export function decideAllowance(
  pods: readonly TaskSize[],
  tasks: number,
  since: string,
): Allowance {
  // Launches are compared by the tier of the framework, which is never `revocable`.
  const sizes = pods.map(
    (pod): TaskSize => (pod.tier === 'revocable' ? { ...pod, tier: 'preemptible' } : pod),
  );
  return { since, ...allowanceFor(tasks, sizes) };
}

/** Returns why a launch in `*` is refused. `tasks` includes the tasks of the launch. */
export function launchFault(
  allowance: Allowance,
  size: TaskSize,
  tasks: number,
): string | undefined {
  if (tasks <= allowance.tasks && allowsTask(allowance, size)) return undefined;
  return `the offer is for the framework's allowance of ${describeAllowance(allowance)}; launch the task on a later offer, for which the role of the namespace pays`;
}

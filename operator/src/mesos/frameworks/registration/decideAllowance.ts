import type { Tier } from '../../../../../common/model/job.ts';
import { NO_RESOURCES, sumOf } from '../../../../../common/model/resources.ts';
import type { Allowance } from '../../../../../common/schema/crd/allowance.ts';
import type { ReservationObject } from '../../../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../../../common/schema/quantity.ts';
import {
  type AllowedSize,
  allowanceFor,
  allowsTask,
  describeAllowance,
  type TaskSize,
} from '../../../capacity/allowance.ts';
import type { TaskView } from '../../../tasks/taskView.ts';

/**
 * Returns a task for each node on which a framework has reserved resources, but runs none. Without it
 * the framework would get no offer of its volumes there.
 */
export function idleReservations(
  reservations: readonly ReservationObject[],
  pods: readonly Pick<TaskView, 'agent' | 'terminal'>[],
  tier: Tier,
): readonly TaskSize[] {
  const used = new Set(pods.flatMap(({ agent, terminal }): string[] => (terminal ? [] : [agent])));
  const idle = reservations.filter(({ spec }) => !spec.volume && !used.has(spec.agent ?? ''));
  return Array.from(Map.groupBy(idle, ({ spec }) => spec.agent).values(), (onAgent) => ({
    tier,
    resources: sumOf(onAgent.map(({ spec }) => parseResources(spec.resources))),
    revocable: NO_RESOURCES,
  }));
}

/** Returns what a framework may still run in a closed role. Input: its Pods and its number of tasks there. */
export function decideAllowance(pods: readonly TaskSize[], tasks: number): AllowedSize {
  // Launches are compared by the tier of the framework, which is never `revocable`.
  const sizes = pods.map(
    (pod): TaskSize => (pod.tier === 'revocable' ? { ...pod, tier: 'preemptible' } : pod),
  );
  return allowanceFor(tasks, sizes);
}

/** Returns why a launch in a closed role is refused. `tasks` includes the tasks of the launch. */
export function launchFault(
  allowance: Allowance,
  size: TaskSize,
  tasks: number,
): string | undefined {
  if (tasks <= allowance.tasks && allowsTask(allowance, size)) return undefined;
  const remedy =
    allowance.role === undefined
      ? 'launch the task on a later offer, for which the role of the namespace pays'
      : `role '${allowance.role}' is closed to its namespace, so use the role of the namespace, or have it listed in spec.namespaces of the Role`;
  return `the offer is for the framework's allowance of ${describeAllowance(allowance)}; ${remedy}`;
}

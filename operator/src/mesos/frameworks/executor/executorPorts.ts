import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import type { TaskInfo } from '../../../../../common/schema/mesos/task.ts';
import { takenPorts } from '../pod/ports.ts';
import { executorViewOf, hasTaskEnded } from './executorRecord.ts';

/**
 * Ports of an executor's tasks. The host ports of a Pod with its own network are fixed when it is
 * created. A Pod on the host network can listen on any port, so each of its tasks holds its ports
 * until it ends.
 */

/** Ports held by the live tasks of an executor; none for other Pods. */
export function portsInExecutor(pod: Pod): readonly number[] {
  const view = executorViewOf(pod);
  if (view === undefined) return [];
  return [...view.tasks.values()]
    .filter((task) => !hasTaskEnded(task))
    .flatMap((task) => portsIn(task.info));
}

export function portsIn({ resources }: Pick<TaskInfo, 'resources'>): readonly number[] {
  const taken = takenPorts(resources);
  return taken.ok ? taken.value : [];
}

/** Why the ports of a task cannot be added to a running executor. */
export function joiningPortsFault(info: TaskInfo, pod: Pod): string | undefined {
  return portsIn(info).length === 0 || pod.spec.hostNetwork === true
    ? undefined
    : "resources: 'ports' cannot be added to a running executor; add them to executor.resources, or run the executor in the network of its node (executor.container.docker.network HOST)";
}

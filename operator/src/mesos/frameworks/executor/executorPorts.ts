import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import type { TaskInfo } from '../../../../../common/schema/mesos/task.ts';
import { takenPorts } from '../pod/ports.ts';
import { executorViewOf, hasTaskEnded } from './executorRecord.ts';

/**
 * Ports of an executor's tasks. If a Pod has its own network, its host ports are fixed when the Pod
 * is created. A Pod on the host network can listen on any port, so each task holds its ports only
 * until the task ends.
 */

/** Ports held by the live tasks in an executor's Pod. Empty if the Pod is not an executor. */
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

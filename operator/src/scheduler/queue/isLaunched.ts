import type { PendingTask } from '../../../../common/model/job.ts';
import type { World } from '../../runtime/world.ts';
import { keysOf } from '../taskKey.ts';

/**
 * True if the task's Pod is in the cache, or a guest has left its gate. The launch is then
 * complete, and the workload's controller decides the next step.
 */
export function isLaunched({ pods }: Pick<World, 'pods'>, task: PendingTask): boolean {
  const pod = pods.get(keysOf(task).pod);
  if (task.gatedUid === undefined) return pod !== undefined;
  return pod?.guest?.isGated !== true || pod.metadata.uid !== task.gatedUid;
}

import type { PendingTask } from '../../../../common/model/job.ts';
import type { World } from '../../runtime/world.ts';
import { keysOf } from '../taskKey.ts';

/**
 * True if the task's launch is complete. A job's task is launched once its Pod is in the cache. A
 * guest's Pod exists from the start, so a guest is launched once its Pod no longer waits for
 * room.
 */
export function isLaunched({ pods }: Pick<World, 'pods'>, task: PendingTask): boolean {
  const pod = pods.get(keysOf(task).pod);
  if (task.gatedUid === undefined) return pod !== undefined;
  return pod?.guest?.isWaiting !== true || pod.metadata.uid !== task.gatedUid;
}

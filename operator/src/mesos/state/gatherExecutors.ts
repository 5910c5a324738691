import { ANNOTATION } from '../../../../common/model/labels.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { isCreatedByMezzo, taskViewOf } from '../../tasks/taskView.ts';
import type { ViewedExecutor } from './types.ts';

/**
 * Returns the custom executors and the default executors of task groups. A group's Pod also
 * represents its executor.
 */
export function viewedExecutors(pods: readonly Pod[]): readonly ViewedExecutor[] {
  const executors = new Map<string, ViewedExecutor>();
  for (const pod of pods) {
    const { annotations = {}, namespace = '' } = pod.metadata;
    const id = annotations[ANNOTATION.executorId];
    if (id === undefined || !isCreatedByMezzo(pod)) continue;
    const { agent, framework, terminal } = taskViewOf(pod);
    if (terminal) continue;
    const type = annotations[ANNOTATION.executorInfo] === undefined ? 'DEFAULT' : 'CUSTOM';
    executors.set([framework, id, agent].join('\u0000'), { id, framework, namespace, agent, type });
  }
  return [...executors.values()];
}

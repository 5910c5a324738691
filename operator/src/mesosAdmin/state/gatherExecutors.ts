import { ANNOTATION } from '../../../../common/model/labels.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { forEachInSteps } from '../../runtime/inSlices.ts';
import { isCreatedByMezzo, taskViewOf } from '../../tasks/taskView.ts';
import type { ViewedExecutor } from './types.ts';

/**
 * Returns the custom executors and the default executors of task groups. A group's Pod also
 * represents its executor.
 */
export function* viewedExecutors(pods: readonly Pod[]): Generator<void, readonly ViewedExecutor[]> {
  const executors = new Map<string, ViewedExecutor>();
  yield* forEachInSteps(pods, (pod) => {
    const { annotations = {}, namespace = '' } = pod.metadata;
    const id = annotations[ANNOTATION.executorId];
    if (id === undefined || !isCreatedByMezzo(pod)) return;
    const { agent, framework, terminal } = taskViewOf(pod);
    if (terminal) return;
    const type = annotations[ANNOTATION.executorInfo] === undefined ? 'DEFAULT' : 'CUSTOM';
    executors.set([framework, id, agent].join('\u0000'), { id, framework, namespace, agent, type });
  });
  return [...executors.values()];
}

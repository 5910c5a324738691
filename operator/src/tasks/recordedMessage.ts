import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { TASK_CONTAINER } from './containerFacts.ts';
import { runnerOutcomeOf } from './program.ts';
import type { PodTaskState } from './rules/podState.ts';
import { diedUnhealthy, endedLikeUnhealthy } from './taskHealth.ts';

/**
 * Returns the message of a state for records that outlive the Pod. After a failed health check the
 * state itself has only an exit code.
 */
export function recordedMessage(pod: Pod, { state, reason, message }: PodTaskState): string {
  const wasUnhealthy =
    state === 'FAILED' &&
    reason === 'Error' &&
    endedLikeUnhealthy(pod, TASK_CONTAINER) &&
    diedUnhealthy(pod, TASK_CONTAINER) &&
    runnerOutcomeOf(pod)?.result !== 'Failed';
  return wasUnhealthy ? `${message}; its health check had failed` : message;
}

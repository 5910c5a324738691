import { isWritten, type TaskGroup } from '../../../../../common/model/job.ts';
import { LABEL } from '../../../../../common/model/labels.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import type { Workload } from '../../workload.ts';

/** Without it, Cluster Autoscaler moves no Pod of a controller that it does not know. */
const SAFE_TO_EVICT = 'cluster-autoscaler.kubernetes.io/safe-to-evict';
/** Without it, Karpenter moves any Pod. */
const DO_NOT_DISRUPT = 'karpenter.sh/do-not-disrupt';

/**
 * True if the task has rules that its Pod does not show. An autoscaler would evict it in favour of a
 * node that it cannot use, add a node for its placeholder, and start over.
 */
const hasHiddenRules = ({ gang, constraints }: TaskGroup): boolean =>
  !constraints.some(({ perAgent }) => perAgent) &&
  (gang !== undefined || constraints.some(isWritten));

/**
 * Marks whether autoscalers may evict a job's Pod, unless its template has either annotation.
 * Services may be moved within their budgets, and batch tasks may finish.
 */
export function withScaleDownHints(pod: Pod, workload: Workload | undefined): Pod {
  const { labels, annotations = {} } = pod.metadata;
  const kind = labels?.[LABEL.jobKind];
  if (!kind || pod.guest || SAFE_TO_EVICT in annotations || DO_NOT_DISRUPT in annotations)
    return pod;
  const group = workload?.pending[0]?.task.group;
  const isBatch = workload?.deadlineMs !== undefined;
  const stays = isBatch || (group !== undefined && hasHiddenRules(group));
  const hint = { [stays ? DO_NOT_DISRUPT : SAFE_TO_EVICT]: 'true' };
  return { ...pod, metadata: { ...pod.metadata, annotations: { ...annotations, ...hint } } };
}

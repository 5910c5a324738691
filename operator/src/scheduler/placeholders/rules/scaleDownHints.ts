import { isWritten, type TaskGroup } from '../../../../../common/model/job.ts';
import { LABEL } from '../../../../../common/model/labels.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import type { Workload } from '../../workload.ts';

/**
 * Cluster Autoscaler does not know Mezzo's kinds of jobs, so it evicts their Pods only if they have
 * this annotation.
 */
const SAFE_TO_EVICT = 'cluster-autoscaler.kubernetes.io/safe-to-evict';
/** Karpenter may evict any Pod that does not have this annotation. */
const DO_NOT_DISRUPT = 'karpenter.sh/do-not-disrupt';

/**
 * True if the task has placement rules that are not visible in its Pod. An autoscaler must not
 * evict such a task, or this loop could follow: the autoscaler expects the task to fit on another
 * node and evicts it, the rules forbid that node, and the autoscaler adds a node again.
 */
const hasHiddenRules = ({ gang, constraints }: TaskGroup): boolean =>
  !constraints.some(({ perAgent }) => perAgent) &&
  (gang !== undefined || constraints.some(isWritten));

/**
 * Adds an annotation that tells autoscalers whether they may evict a job's Pod to remove its node.
 * A service's Pod may be evicted, within its disruption budget. A batch task is left to finish. A
 * Pod that already has one of the two annotations is not changed.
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

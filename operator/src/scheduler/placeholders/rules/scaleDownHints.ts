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
 * True if the task has placement rules that its Pod does not show. An autoscaler must not evict
 * this task, or it could loop: it expects the task to fit on another node and removes the task's
 * node, Mezzo's rules forbid the other node, and the autoscaler adds a node again.
 */
const hasHiddenRules = ({ gang, constraints }: TaskGroup): boolean =>
  !constraints.some(({ perAgent }) => perAgent) &&
  (gang !== undefined || constraints.some(isWritten));

/**
 * Adds an annotation that tells autoscalers whether they may evict a job's Pod to remove its node.
 * They may evict a service's Pod within its disruption budget, unless `hasHiddenRules` is true.
 * They must let a batch task finish. A Pod that already has either annotation is not changed.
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

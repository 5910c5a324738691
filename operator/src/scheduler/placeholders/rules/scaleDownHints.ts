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
 * True if the task has placement rules that an autoscaler cannot see in the Pod. Evicting such a
 * task could cause a loop:
 * 1. The autoscaler expects the task to fit on another node, and removes the task's node.
 * 2. The hidden rules forbid the other node, so the task stays pending.
 * 3. The autoscaler adds a node again.
 */
const hasHiddenRules = ({ gang, constraints }: TaskGroup): boolean =>
  !constraints.some(({ perAgent }) => perAgent) &&
  (gang !== undefined || constraints.some(isWritten));

/**
 * Annotates a job's Pod to tell autoscalers whether they may evict the Pod when they remove a node.
 * - A service's Pod may be evicted within its disruption budget, unless `hasHiddenRules` is true.
 * - A batch task must be left to finish.
 * A Pod is not changed if it already has `SAFE_TO_EVICT` or `DO_NOT_DISRUPT`.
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

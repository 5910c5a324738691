import { parseGoDuration } from '../../../common/model/goDuration.ts';
import { isWritten, type TaskGroup } from '../../../common/model/job.ts';
import { LABEL } from '../../../common/model/labels.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { timeOf } from './podTimes.ts';

/**
 * Cluster Autoscaler does not know Mezzo's kinds of jobs, so it evicts their Pods only if they have
 * this annotation.
 */
const SAFE_TO_EVICT = 'cluster-autoscaler.kubernetes.io/safe-to-evict';
/** Cluster Autoscaler treats a Pod with this annotation as a DaemonSet's: it keeps no node. */
const DAEMON_POD = 'cluster-autoscaler.kubernetes.io/daemonset-pod';
/** Karpenter may evict any Pod that does not have this annotation. */
const DO_NOT_DISRUPT = 'karpenter.sh/do-not-disrupt';

/** Like Karpenter, this ignores a value that is no positive duration. */
function hintDurationMsOf({ metadata }: Pod): number | undefined {
  const text = metadata.annotations?.[DO_NOT_DISRUPT];
  const ms = text === undefined ? undefined : parseGoDuration(text);
  return ms !== undefined && ms > 0 ? ms : undefined;
}

/** Returns when the duration in `DO_NOT_DISRUPT` runs out. It counts from the start of the Pod. */
export function hintEndMsOf(pod: Pod): number | undefined {
  const durationMs = hintDurationMsOf(pod);
  if (durationMs === undefined) return undefined;
  const startMs = timeOf(pod.status?.startTime);
  return startMs === undefined ? undefined : startMs + durationMs;
}

/**
 * True if a guest tells an autoscaler not to evict it now. `followHintEnds` records the end of a duration.
 * Source: Karpenter, `IsDoNotDisruptActive`; Cluster Autoscaler, the drainability rule `oncompletion`.
 */
export function forbidsDisruption(pod: Pod): boolean {
  const { [SAFE_TO_EVICT]: safe, [DO_NOT_DISRUPT]: disrupt } = pod.metadata.annotations ?? {};
  if (safe === 'false' || safe === 'on-completion' || disrupt === 'true') return true;
  if (hintDurationMsOf(pod) === undefined) return false;
  return (hintEndMsOf(pod) ?? Infinity) > (pod.guest?.hintEndedMs ?? -Infinity);
}

/**
 * True if the task has placement rules that an autoscaler cannot see in the Pod. Evicting such a
 * task could cause a loop:
 * 1. The autoscaler expects the task to fit on another node, and removes the task's node.
 * 2. The hidden rules forbid the other node, so the task stays pending.
 * 3. The autoscaler adds a node again.
 */
const hasHiddenRules = ({ gang, constraints }: TaskGroup): boolean =>
  gang !== undefined || constraints.some(isWritten);

/**
 * Annotates a job's Pod to tell autoscalers whether they may evict the Pod when they remove a node.
 * - A service's Pod may be evicted within its disruption budget, unless `hasHiddenRules` is true.
 * - The Pod of a `perAgent` service goes with its node.
 * - A batch task must be left to finish.
 * A Pod is not changed if it already has `SAFE_TO_EVICT` or `DO_NOT_DISRUPT`.
 */
export function withScaleDownHints(pod: Pod, group: TaskGroup): Pod {
  const { labels, annotations = {} } = pod.metadata;
  if (SAFE_TO_EVICT in annotations || DO_NOT_DISRUPT in annotations) return pod;
  const hints = hintsFor(group, labels?.[LABEL.jobKind] === 'AdhocJob');
  return { ...pod, metadata: { ...pod.metadata, annotations: { ...hints, ...annotations } } };
}

function hintsFor(group: TaskGroup, isBatch: boolean): { readonly [key: string]: string } {
  if (!isBatch && group.constraints.some(({ perAgent }) => perAgent))
    return { [SAFE_TO_EVICT]: 'true', [DAEMON_POD]: 'true' };
  return isBatch || hasHiddenRules(group)
    ? { [SAFE_TO_EVICT]: 'false', [DO_NOT_DISRUPT]: 'true' }
    : { [SAFE_TO_EVICT]: 'true' };
}

import { ANNOTATION } from '../../../common/model/labels.ts';
import type { Logger } from '../../../common/ports/logger.ts';
import type { Metrics } from '../../../common/ports/metrics.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { CacheReader } from '../runtime/cache.ts';
import { isAmbiguousEnd } from './endCause.ts';
import { killCauseOf } from './killCause.ts';
import { isReachable } from './rules/taskLifecycle.ts';
import { isCreatedByMezzo, taskViewOf } from './taskView.ts';

/**
 * Counts the Pods that kubelets refuse, and reports illegal task transitions. An illegal transition
 * means that a Pod's previous or current state was misjudged. Returns a function that stops the
 * monitoring.
 */
export function monitorTransitions(
  pods: CacheReader<Pod>,
  metrics: Pick<Metrics, 'nodeRefusal' | 'illegalTransition'>,
  log: Pick<Logger, 'error'>,
): () => void {
  return pods.subscribeToChanges((event) => {
    if (event.kind !== 'modified' || !isCreatedByMezzo(event.object)) return;
    const { object: pod, previous } = event;
    const refusal = previous.status?.phase === 'Failed' ? undefined : kubeletRefusal(pod);
    if (refusal !== undefined) metrics.nodeRefusal(refusal);
    if (isAmbiguousEnd(pod) || isAmbiguousEnd(previous)) return;
    const from = taskViewOf(previous).state.state;
    const to = taskViewOf(pod).state.state;
    if (isReachable(from, to) || isStoppedAgain(previous, pod)) return;
    if (from === 'KILLING' && mayBeSpared(previous) && to === 'RUNNING') return;
    const { name, namespace } = pod.metadata;
    metrics.illegalTransition(from, to);
    log.error('illegal task transition', { name, namespace, from, to });
  });
}

/** A stop that failed before the Pod's deletion may be repeated with another intent. */
function isStoppedAgain(previous: Pod, pod: Pod): boolean {
  const [was, is] = [previous, pod].map(
    ({ metadata }) => metadata.annotations?.[ANNOTATION.intent],
  );
  return !previous.metadata.deletionTimestamp && was !== undefined && (is ?? was) !== was;
}

const mayBeSpared = (pod: Pod): boolean =>
  pod.metadata.deletionTimestamp === undefined && killCauseOf(pod) === 'ScaledDown';

/** Returns the failure reason if the Pod failed before any of its containers had started. */
function kubeletRefusal(pod: Pod): string | undefined {
  if (pod.status?.phase !== 'Failed') return undefined;
  const { state, startedAtMs } = taskViewOf(pod);
  return state.state === 'LOST' && startedAtMs === undefined ? state.reason : undefined;
}

import type { PreviewedPod, Victim } from '../../common/schema/changePreview.ts';
import { workloadOf } from '../../common/schema/guestOwner.ts';
import { EVENTS, PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import type { MemoryApiServer } from '../fakeApi/memoryApiServer.ts';
import { type CopiedOperator, STOP_EVENTS } from './copiedOperator.ts';
import { isActive, isHelper, isOfNode } from './newPods.ts';

/** Names a stop by Kubernetes. */
function disruptionOf({ status }: Pod): string | undefined {
  const disruption = status?.conditions?.find(({ type }) => type === 'DisruptionTarget')?.reason;
  if (disruption === 'DeletionByPodGC') return 'NodeRemoved';
  return disruption === 'PreemptionByScheduler' ? disruption : undefined;
}

const isRunning = (pod?: Pod) => pod?.status?.phase === 'Running';

export type PodLog = ReturnType<typeof logPods>;

/** Notes from now on which of the present Pods lose their nodes, and which Pods start. */
export function logPods(
  api: MemoryApiServer,
  operator: Pick<CopiedOperator, 'roleOf' | 'stopOf'>,
  fromMs: number,
) {
  const pods = [...api.all(PODS)] as Pod[];
  const placed = new Set(
    pods.filter((pod) => isActive(pod) && pod.spec.nodeName).map(({ metadata }) => metadata.uid),
  );
  const stops = new Map<string | undefined, Omit<Victim, 'rule'> & { rule: string | undefined }>();
  const starts = new Map<unknown, PreviewedPod>();
  const events = new Map<unknown, string>();
  const rowOf = (pod: Pod): PreviewedPod => ({
    pod: `${pod.metadata.namespace}/${pod.metadata.name}`,
    workload: workloadOf(pod),
    role: operator.roleOf(pod),
    node: pod.spec.nodeName ?? '',
  });
  api.onCommit(({ ref, change: { type, object, previous } }) => {
    const { reason = '', regarding } = object as { reason?: string; regarding?: { uid?: string } };
    if (ref === EVENTS && STOP_EVENTS.has(reason)) events.set(regarding?.uid, reason);
    const pod = object as Pod;
    const { uid } = pod.metadata;
    if (ref !== PODS || isHelper(pod)) return;
    if (type !== 'deleted' && isActive(pod)) {
      if (isRunning(pod) && !isRunning(previous as Pod)) starts.set(uid, rowOf(pod));
      return;
    }
    starts.delete(uid);
    const stop = operator.stopOf(pod);
    const rule = disruptionOf(pod) ?? stop.rule;
    if (!placed.delete(uid) || (rule === 'NodeRemoved' && isOfNode(pod))) return;
    const afterSeconds = Math.max(0, Math.round((api.clock.nowMs() - fromMs) / 1000));
    stops.set(uid, { ...rowOf(pod), rule, why: stop.why ?? '', afterSeconds });
  });
  return {
    starts: () => [...starts.values()],
    victims: (): readonly Victim[] =>
      Array.from(stops, ([uid, stop]) => ({
        ...stop,
        rule: stop.rule ?? events.get(uid) ?? 'TaskKilled',
      })),
  };
}

/**
 * Subtracts `others`, the run without the change, from `rows`. Each of `others` cancels one row of
 * the same workload: that of the same Pod if there is one, or else any, because replicas are alike.
 * A stop cancels nothing if it comes much later, since the change has then brought it forward. The
 * copy's jumps can double a time, so "much later" is more than twice as late plus a minute.
 */
export function beyond<Row extends PreviewedPod & Partial<Victim>>(
  rows: readonly Row[],
  others: readonly Row[],
) {
  const spare = Map.groupBy(others, ({ workload }) => workload);
  const take = ({ workload, afterSeconds = 0 }: Row, pod?: string) => {
    const own = spare.get(workload) ?? [];
    const isSoon = (other: Row) => (other.afterSeconds ?? 0) <= 2 * afterSeconds + 60;
    const at = own.findIndex((other) => other.pod === (pod ?? other.pod) && isSoon(other));
    return at >= 0 && own.splice(at, 1);
  };
  return rows.filter((row) => !take(row, row.pod)).filter((row) => !take(row));
}

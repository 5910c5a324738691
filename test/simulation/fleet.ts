import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../common/schema/kubeObjects.ts';
import { timestamp } from '../../sandbox/fakeApi/objectRules.ts';
import type { FakeApiServer } from '../support/fakeApiServer.ts';
import { tolerant } from '../support/fakeApiServer.ts';
import { podsIn } from './podFacts.ts';

/** Time that kube-controller-manager waits before removing the Pods of a deleted node. */
const POD_GC_MS = 40_000;

/**
 * Deletes the Pods of a node that no longer exists after `afterMs`, and those that a stale writer
 * binds to it later.
 * Source: kube-controller-manager's Pod garbage collector, which runs periodically.
 */
export function collectOrphans(api: FakeApiServer, nodeName: string, afterMs: number): void {
  const isGone = (): boolean => api.peek(NODES, { name: nodeName }) === undefined;
  let isScheduled = false;
  const collectAfter = (delayMs: number): void => {
    isScheduled = true;
    api.clock.setTimer(delayMs, () => {
      if (isGone()) deletePodsOn(api, nodeName);
      isScheduled = false;
    });
  };
  collectAfter(afterMs);
  api.onCommit(({ ref, change }) => {
    if (isScheduled || ref.plural !== PODS.plural || change.type === 'deleted') return;
    const { spec, metadata } = change.object as Pod;
    if (spec.nodeName === nodeName && metadata.deletionGracePeriodSeconds !== 0 && isGone())
      collectAfter(POD_GC_MS);
  });
}

function deletePodsOn(api: FakeApiServer, nodeName: string): void {
  for (const { metadata, status } of podsIn(api).filter(({ spec }) => spec.nodeName === nodeName)) {
    const key = { name: metadata.name, namespace: metadata.namespace ?? '' };
    const by = 'pod-gc';
    const isOver = status?.phase === 'Succeeded' || status?.phase === 'Failed';
    const over = { status: { phase: 'Failed', reason: 'NodeLost' } };
    if (!isOver) tolerant(() => api.patch(PODS, key, 'merge', over, { subresource: 'status', by }));
    tolerant(() => api.delete(PODS, key, { gracePeriodSeconds: 0, uid: metadata.uid ?? '', by }));
  }
}

/** Sets the Ready condition and the taints of an unreachable node, as the node controller does. */
export function setNodeReady(
  api: FakeApiServer,
  name: string,
  status: 'True' | 'Unknown',
  sinceMs: number,
): void {
  const node: Node | undefined = api.peek(NODES, { name });
  if (node === undefined) return;
  const by = 'node-controller';
  const key = 'node.kubernetes.io/unreachable';
  const effects = status === 'True' ? [] : ['NoSchedule', 'NoExecute'];
  const taints = [
    ...(node.spec?.taints ?? []).filter((taint) => taint.key !== key),
    ...effects.map((effect) => ({ key, effect })),
  ];
  const conditions = [ready(status, sinceMs)];
  api.patch(NODES, { name }, 'merge', { status: { conditions } }, { subresource: 'status', by });
  api.patch(
    NODES,
    { name },
    'merge',
    { spec: { taints: taints.length > 0 ? taints : null } },
    { by },
  );
}

function ready(
  status: string,
  nowMs: number,
): NonNullable<NonNullable<Node['status']>['conditions']>[number] {
  const reason = status === 'True' ? 'KubeletReady' : 'NodeStatusUnknown';
  return { type: 'Ready', status, reason, lastTransitionTime: timestamp(nowMs) };
}

import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Node } from '../../common/schema/kubeObjects.ts';
import { timestamp } from '../../sandbox/fakeApi/objectRules.ts';
import type { FakeApiServer } from '../support/fakeApiServer.ts';
import { tolerant } from '../support/fakeApiServer.ts';
import { podsIn } from './podFacts.ts';

/** Time that kube-controller-manager waits before removing the Pods of a deleted node. */
const POD_GC_MS = 40_000;

/**
 * Deletes the Pods of a node that no longer exists.
 * Source: kube-controller-manager's Pod garbage collector.
 */
export function collectOrphans(api: FakeApiServer, nodeName: string, afterMs = POD_GC_MS): void {
  if (nodeName === '' || api.peek(NODES, { name: nodeName }) !== undefined) return;
  api.clock.setTimer(afterMs, () => {
    if (api.peek(NODES, { name: nodeName }) !== undefined) return;
    const orphans = podsIn(api).filter(({ spec }) => spec.nodeName === nodeName);
    for (const { metadata, status } of orphans) {
      const key = { name: metadata.name, namespace: metadata.namespace ?? '' };
      const by = 'pod-gc';
      const isOver = status?.phase === 'Succeeded' || status?.phase === 'Failed';
      const over = { status: { phase: 'Failed', reason: 'NodeLost' } };
      if (!isOver)
        tolerant(() => api.patch(PODS, key, 'merge', over, { subresource: 'status', by }));
      tolerant(() => api.delete(PODS, key, { gracePeriodSeconds: 0, uid: metadata.uid ?? '', by }));
    }
  });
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

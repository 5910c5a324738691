import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { type Provisioning, provisionAndBind } from '../../sandbox/controllers/provisionAndBind.ts';

export { makeVolume, provisionAndBind } from '../../sandbox/controllers/provisionAndBind.ts';

export interface PretendSchedulerOptions extends Provisioning {
  /** Nodes on which no volume can be provisioned. */
  readonly barren?: ReadonlySet<string>;
  /** Delay from when a Pod becomes schedulable until it is bound. */
  readonly delayMs?: number;
}

/**
 * Minimal simulation of kube-scheduler. It handles Pods that have no node and no scheduling gates.
 * It picks the Pod's nominated node, or else the first node, provisions the Pod's volumes there,
 * and binds the Pod.
 * Does not: check capacity, affinity or taints; retry a Pod that it could not bind.
 * `KubeScheduler` does both.
 */
export function pretendScheduler({ delayMs = 50, ...options }: PretendSchedulerOptions): void {
  const { api } = options;
  const seen = new Set<string>();
  api.onCommit(({ ref, change }) => {
    if (ref.plural !== 'pods' || ref.group !== '') return;
    const { metadata, spec } = change.object as Pod;
    const isReady = !spec.nodeName && (spec.schedulingGates ?? []).length === 0;
    if (change.type === 'deleted' || !isReady || seen.has(metadata.uid ?? '')) return;
    seen.add(metadata.uid ?? '');
    api.clock.setTimer(delayMs, () => schedule(options, change.object as Pod));
  });
}

function schedule(options: PretendSchedulerOptions, { metadata }: Pod): void {
  const { api, barren = new Set() } = options;
  const key = { name: metadata.name, namespace: metadata.namespace ?? '' };
  const pod = api.peek(PODS, key) as Pod | undefined;
  if (pod === undefined || pod.metadata.uid !== metadata.uid) return;
  const node = pod.status?.nominatedNodeName ?? [...api.all(NODES)][0]?.metadata.name ?? '';
  if (api.peek(NODES, { name: node }) !== undefined && !barren.has(node))
    provisionAndBind(options, pod, node);
}

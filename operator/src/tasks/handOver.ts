import { keyOf } from '../../../common/model/keys.ts';
import { AGENT_GATE } from '../../../common/model/labels.ts';
import { isKubeError, type KubeApi } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { agentOfPod } from './agentOfPod.ts';

/**
 * Nominates the chosen agent for a Pod, then removes Mezzo's scheduling gate so that kube-scheduler
 * can bind the Pod. If this is interrupted between the two steps, the Pod still has its gate, and
 * the next reconcile continues. Other controllers' gates are kept.
 * Source: Kubernetes, `pkg/scheduler/schedule_one.go`, evaluateNominatedNode.
 */
export async function handOver(kube: Pick<KubeApi, 'patch'>, pod: Pod): Promise<void> {
  try {
    const nominated = await nominate(kube, pod, agentOfPod(pod));
    const schedulingGates = nominated.spec.schedulingGates?.filter(
      (gate) => gate.name !== AGENT_GATE,
    );
    await kube.patch(PODS, keyOf(pod), 'merge', {
      metadata: versionOf(nominated),
      spec: { schedulingGates },
    });
  } catch (error) {
    // The Pod was deleted or has changed; its watch event triggers the next reconcile.
    if (!isKubeError(error, 'notFound', 'conflict')) throw error;
  }
}

/** The metadata that makes a patch apply only to this version of the Pod. */
export const versionOf = ({ metadata: { uid, resourceVersion } }: Pod) => ({
  uid,
  resourceVersion,
});

/** Sets or clears the node that kube-scheduler tries first. Returns the current Pod. */
export async function nominate(
  kube: Pick<KubeApi, 'patch'>,
  pod: Pod,
  node: string | undefined,
): Promise<Pod> {
  if (pod.status?.nominatedNodeName === node) return pod;
  const patch = { metadata: versionOf(pod), status: { nominatedNodeName: node ?? null } };
  return await kube.patch<Pod>(PODS, keyOf(pod), 'merge', patch, { subresource: 'status' });
}

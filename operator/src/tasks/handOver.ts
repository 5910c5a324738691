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
  const { name, namespace = '', uid } = pod.metadata;
  const key = { name, namespace };
  const nominatedNodeName = agentOfPod(pod);
  const versionOf = ({ metadata }: Pod) => ({ uid, resourceVersion: metadata.resourceVersion });
  try {
    const nominated =
      pod.status?.nominatedNodeName === nominatedNodeName
        ? pod
        : await kube.patch<Pod>(
            PODS,
            key,
            'merge',
            { metadata: versionOf(pod), status: { nominatedNodeName } },
            { subresource: 'status' },
          );
    const schedulingGates = nominated.spec.schedulingGates?.filter(
      (gate) => gate.name !== AGENT_GATE,
    );
    await kube.patch(PODS, key, 'merge', {
      metadata: versionOf(nominated),
      spec: { schedulingGates },
    });
  } catch (error) {
    // The Pod was deleted or has changed; its watch event triggers the next reconcile.
    if (!isKubeError(error, 'notFound', 'conflict')) throw error;
  }
}

import { ANNOTATION } from '../../../../common/model/labels.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { KubeApi } from '../../../../common/ports/kubeApi.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../../../common/schema/kubeObjects.ts';
import { notReadySinceMs } from '../../capacity/agents.ts';
import { tryEach } from '../../runtime/tryEach.ts';
import type { World } from '../../runtime/world.ts';
import { hasNode } from '../../tasks/agentOfPod.ts';
import { isCreatedByMezzo, taskViewOf } from '../../tasks/taskView.ts';

export interface LostOptions {
  readonly world: World;
  readonly kube: KubeApi;
  readonly clock: Clock;
  /** Tasks on a node that has not been ready for this long are declared lost and replaced. */
  readonly lostAfterMs: number;
}

/**
 * Declares a node's tasks lost once Kubernetes has reported the node as not ready for
 * `lostAfterMs`. Jobs then replace the tasks (`decideSlots`), and frameworks get a status update.
 * New tasks already avoid the node before that (`decideSuspects`).
 */
export async function maybeDeclareLost(options: LostOptions, node: Node): Promise<void> {
  const sinceMs = notReadySinceMs(node);
  const nowMs = options.clock.nowMs();
  if (sinceMs === undefined || nowMs - sinceMs < options.lostAfterMs) return;
  const tasks = losable(options.world.pods.byIndex('node', node.metadata.name));
  await tryEach(tasks, (pod) => declareLost(options.kube, pod, nowMs));
}

/**
 * Returns a node's live tasks that have not been declared lost yet. Omits tasks that are not bound
 * to the node, because they may still start elsewhere.
 */
function losable(pods: readonly Pod[]): readonly Pod[] {
  return pods.filter(
    (pod) => isCreatedByMezzo(pod) && hasNode(pod) && !taskViewOf(pod).terminal && mayRunTwice(pod),
  );
}

/**
 * An instance with state must not run twice. Its task is lost only after a forced deletion, by
 * which a user asserts that it has stopped.
 * Source: Kubernetes, "Force Delete StatefulSet Pods".
 */
const mayRunTwice = ({ metadata }: Pod): boolean =>
  metadata.annotations?.[ANNOTATION.hasState] === undefined ||
  metadata.deletionGracePeriodSeconds === 0;

/**
 * Marks a task as lost, so that its instance is replaced even though the task may still run behind
 * the network partition. The write is conditional on the resourceVersion that was read, so it fails
 * if the node has come back since.
 * Source: Aurora declares a partitioned task LOST after a delay and kills it when it comes back.
 */
async function declareLost(kube: KubeApi, pod: Pod, nowMs: number): Promise<void> {
  const { name, namespace, uid, resourceVersion } = pod.metadata;
  await kube.patch(PODS, { name, ...(namespace === undefined ? {} : { namespace }) }, 'merge', {
    metadata: { uid, resourceVersion, annotations: { [ANNOTATION.lost]: isoTime(nowMs) } },
  });
}

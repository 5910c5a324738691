import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { VOLUME_LABEL } from '../../reservations/volumes/volumeNames.ts';
import type { World } from '../../runtime/world.ts';
import { hasNode } from '../../tasks/agentOfPod.ts';
import { isCreatedByMezzo } from '../../tasks/taskView.ts';

/** Pods on an agent that are neither tasks nor daemons. */
export function otherPodsOn({ pods }: Pick<World, 'pods'>, agent: string): readonly Pod[] {
  return pods
    .byIndex('node', agent)
    .filter((pod) => hasNode(pod) && !isCreatedByMezzo(pod) && !isDaemon(pod) && !hasEnded(pod));
}

const hasEnded = ({ status }: Pod): boolean =>
  status?.phase === 'Succeeded' || status?.phase === 'Failed';

/** True if the Pod belongs to a DaemonSet, is a static Pod, or manages a volume's directory. */
const isDaemon = ({ metadata }: Pod): boolean =>
  metadata.ownerReferences?.some(({ kind }) => kind === 'DaemonSet' || kind === 'Node') === true ||
  metadata.labels?.[VOLUME_LABEL] !== undefined;

import { attached } from '../../../common/model/attached.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { agentOfPod } from '../tasks/agentOfPod.ts';
import { readPlacement } from './podRules/placementOf.ts';
import type { SeenPod } from './podRules/seen.ts';

const pods = attached<Pod, SeenPod>();

/**
 * Converts a Pod to the form that the placement rules read. The result is cached per Pod object.
 */
export function seenPodOf(pod: Pod): SeenPod {
  const known = pods.get(pod);
  if (known !== undefined) return known;
  const made = {
    node: agentOfPod(pod) ?? '',
    leaving: pod.metadata.deletionTimestamp !== undefined,
    placement: readPlacement(pod, pod.metadata.namespace ?? ''),
  };
  pods.set(pod, made);
  return made;
}

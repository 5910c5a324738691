import { memoizeInKey } from '../../../common/model/memo.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { agentOfPod } from '../tasks/agentOfPod.ts';
import { readPlacement } from './podRules/placementOf.ts';
import type { SeenPod } from './podRules/seen.ts';

/** Converts a Pod to the form that the placement rules see. The result is not cached. */
export const readSeenPod = (pod: Pod): SeenPod => ({
  node: agentOfPod(pod) ?? '',
  leaving: pod.metadata.deletionTimestamp !== undefined,
  placement: readPlacement(pod, pod.metadata.namespace ?? ''),
});

/** Like `readSeenPod`, but keeps the result for as long as the Pod object lives. */
export const seenPodOf = memoizeInKey(readSeenPod);

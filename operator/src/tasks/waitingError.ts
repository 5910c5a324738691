import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { allStatusesOf } from './containerFacts.ts';
import { STUCK_REASONS } from './rules/podState.ts';

/**
 * Returns the kubelet's reason if a container or init container of the Pod waits with an error,
 * such as `ImagePullBackOff` or `CrashLoopBackOff`. A slow pull or start is no error.
 */
export const waitingErrorOf = (pod: Pod): string | undefined =>
  allStatusesOf(pod).find(({ state }) => STUCK_REASONS.has(state?.waiting?.reason ?? ''))?.state
    ?.waiting?.reason;

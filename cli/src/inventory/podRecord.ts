import { type GuestOwner, isSystemPod } from '../../../common/model/guest.ts';
import type { Resources } from '../../../common/model/resources.ts';
import { guestOwnerOf } from '../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { podRequests } from '../../../common/schema/podRequests.ts';
import { stateSignOf } from '../../../common/schema/stateSigns.ts';
import type { ListScope } from './inventory.ts';

/** What is kept of a Pod. */
export interface PodRecord {
  readonly namespace: string;
  readonly name: string;
  readonly owner: GuestOwner;
  readonly requests: Resources;
  /** Undefined while the Pod waits for a node. */
  readonly node: string | undefined;
  readonly createdAt: string | undefined;
  /** True if its node or the cluster needs the Pod, so that Mezzo never preempts it. */
  readonly isSystem: boolean;
  /** Why the Pod looks like a database or holds other state. */
  readonly stateSign: string | undefined;
}

/** Spares the transfer of Pods that have ended. */
export const LIVE_PODS: ListScope = {
  fieldSelector: 'status.phase!=Succeeded,status.phase!=Failed',
};

/** Returns undefined for a Pod that neither holds room nor waits for it. */
export function podRecordOf(pod: Pod): PodRecord | undefined {
  const { metadata, spec, status } = pod;
  if (status?.phase === 'Succeeded' || status?.phase === 'Failed') return undefined;
  if (!spec.nodeName && metadata.deletionTimestamp !== undefined) return undefined;
  return {
    namespace: metadata.namespace ?? '',
    name: metadata.name,
    owner: guestOwnerOf(pod),
    requests: podRequests(pod),
    node: spec.nodeName || undefined,
    createdAt: metadata.creationTimestamp,
    isSystem: isSystemPod(pod),
    stateSign: stateSignOf(pod),
  };
}

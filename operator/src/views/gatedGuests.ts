import type { StoredWaitCauses } from '../../../common/model/causes/storedWaitCause.ts';
import type { Guest } from '../../../common/model/guest.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { PodSetObject } from '../../../common/schema/mezzoKinds.ts';
import { PENDING } from '../guests/decideDemand.ts';
import { podSetKeysOf } from '../guests/guestBook.ts';
import type { World } from '../runtime/world.ts';
import { foreignGateOf } from '../tasks/agentOfPod.ts';
import { timeOf } from '../tasks/podTimes.ts';

/** A guest that waits behind Mezzo's scheduling gate. */
export interface GatedGuest {
  readonly pod: Pod;
  readonly guest: Guest;
  readonly sinceMs: number | undefined;
  /** Undefined until the scheduler has explained it. */
  readonly why: string | undefined;
  /** Set if `why` is the summary of its PodSet. */
  readonly causes: StoredWaitCauses;
  /** The reason code, if the Pod stays gated until a person corrects something. */
  readonly fault: string | undefined;
  /** False if free resources would not help: it has a fault, or another scheduling gate. */
  readonly needsRoom: boolean;
}

type Sources = Pick<World, 'pods' | 'podSets'>;

/** Returns the gated guests among `pods`; by default, those of the whole cluster. */
export function gatedGuests(
  world: Sources,
  pods = world.pods.byIndex('unboundGuest', 'gated'),
): readonly GatedGuest[] {
  const faultySets = new Set(
    pods.filter(({ guest }) => guest?.isWaiting && guest.fault).flatMap(podSetKeysOf),
  );
  // A PodSet reports the fault of one member first, which does not apply to the other members.
  const statusOf = (pod: Pod) =>
    podSetKeysOf(pod).some((key) => faultySets.has(key))
      ? undefined
      : world.podSets.get({ namespace: pod.metadata.namespace ?? '', name: pod.guest?.set ?? '' })
          ?.status;
  return pods.flatMap((pod) => gatedGuestOf(pod, statusOf(pod)) ?? []);
}

/** Returns a fault of all members, such as an admission that the API server refuses. */
const faultIn = (status: PodSetObject['status']) =>
  status?.conditions?.find(
    (condition) =>
      condition.type === 'Ready' && condition.status === 'False' && condition.reason !== PENDING,
  );

function gatedGuestOf(pod: Pod, status: PodSetObject['status']): GatedGuest | undefined {
  const { guest } = pod;
  const { creationTimestamp, deletionTimestamp } = pod.metadata;
  if (guest?.isWaiting !== true || deletionTimestamp !== undefined) return undefined;
  const fault = guest.fault ?? faultIn(status);
  const gate = foreignGateOf(pod);
  const otherGate = gate && `the scheduling gate ${gate} must be removed first`;
  const needsRoom = fault === undefined && gate === undefined;
  return {
    pod,
    guest,
    sinceMs: timeOf(creationTimestamp),
    why: fault?.message ?? otherGate ?? status?.pending?.summary,
    causes: needsRoom ? status?.pending?.causes : undefined,
    fault: fault?.reason,
    needsRoom,
  };
}

/** Returns the guest whose reason stands for several gated guests. A fault comes first. */
export const firstWithReason = (gated: readonly GatedGuest[]): GatedGuest | undefined =>
  gated.find(({ fault }) => fault) ?? gated.find(({ why }) => why);

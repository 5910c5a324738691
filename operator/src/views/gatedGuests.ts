import type { Guest } from '../../../common/model/guest.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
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
  /** The reason code, if the Pod stays gated until a person corrects something. */
  readonly fault: string | undefined;
  /** False if free resources would not help: it has a fault, or another scheduling gate. */
  readonly needsRoom: boolean;
}

type Sources = Pick<World, 'pods' | 'podSets'>;

/** Returns the gated guests among `pods`; by default, those of the whole cluster. */
export const gatedGuests = (
  world: Sources,
  pods = world.pods.byIndex('unboundGuest', 'gated'),
): readonly GatedGuest[] => pods.flatMap((pod) => gatedGuestOf(world, pod) ?? []);

function gatedGuestOf({ podSets }: Sources, pod: Pod): GatedGuest | undefined {
  const { guest } = pod;
  const { namespace = '', creationTimestamp, deletionTimestamp } = pod.metadata;
  if (guest?.isGated !== true || deletionTimestamp !== undefined) return undefined;
  const { status } = podSets.get({ namespace, name: guest.set }) ?? {};
  const fault = guest.fault;
  const gate = foreignGateOf(pod);
  const otherGate = gate && `the scheduling gate ${gate} must be removed first`;
  return {
    pod,
    guest,
    sinceMs: timeOf(creationTimestamp),
    why: fault?.message ?? otherGate ?? status?.pending?.summary,
    fault: fault?.reason,
    needsRoom: fault === undefined && gate === undefined,
  };
}

/** Returns one reason for several gated guests. A fault comes first. */
export const whyGated = (gated: readonly GatedGuest[]): string | undefined =>
  (gated.find(({ fault }) => fault) ?? gated.find(({ why }) => why))?.why;

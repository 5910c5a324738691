/**
 * Decides how Mezzo admits the Pods of a PodGroup, which is Kubernetes's own kind of gang.
 * kube-scheduler binds no Pod of a PodGroup while another one has a gate. So if a group of 10 Pods
 * needs 4, and only 6 have room, Mezzo must bind those 6 itself.
 * Source: Kubernetes 1.37, `pkg/scheduler/backend/queue/scheduling_queue.go`, `runPreEnqueuePlugins`.
 */
import { ADMISSION_GATE, type GroupReading } from '../../../../common/model/guest.ts';
import { MAX_GANG_SIZE } from '../../../../common/schema/crd/gang.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { hasNode, isUnbound } from '../../tasks/agentOfPod.ts';
import { hasClaims } from '../../tasks/hasClaims.ts';
import { type GuestPod, isGuestPod } from '../rules/members.ts';
import { isInGang } from '../rules/owners.ts';

export interface PodGroupSpec {
  readonly schedulingPolicy?: { readonly gang?: { readonly minCount: number } };
  readonly schedulingConstraints?: object;
  readonly parentCompositePodGroupName?: string;
}

/** The other members of a group that has room are admitted within this time. */
export const ADMIT_GROUP_MS = 2_000;

/** Returns how many of a PodGroup's live Pods Mezzo admits together, and whether it may bind them. */
export function decidePodGroup(spec: PodGroupSpec, pods: readonly Pod[]): GroupReading {
  const { minCount = 1 } = spec.schedulingPolicy?.gang ?? {};
  const mayBind = !spec.schedulingConstraints && !spec.parentCompositePodGroupName;
  // Only kube-scheduler can bind a group with constraints or claims, and only once no Pod has a
  // gate. A part of such a group would keep its room from others without starting, so all Pods go
  // together.
  const needsAll = minCount > 1 && (!mayBind || pods.some(hasClaims)) && !pods.some(hasNode);
  // Pods that started outside Mezzo's gang count towards Kubernetes's minimum. If the gang's size
  // included them, it would wait for them for ever.
  const outside = pods.filter((pod) => !isInGang(pod)).length;
  const size = Math.max(minCount, needsAll ? pods.length : 0) - outside;
  return { kind: 'read', minCount, mayBind, size: Math.min(size, MAX_GANG_SIZE) };
}

interface BindingFacts {
  /** True if the Pod still has room on its node, and needs nothing of kube-scheduler there. */
  readonly canStart: (pod: GuestPod) => boolean;
  readonly nowMs: number;
}

/**
 * Returns the Pods of a group that Mezzo binds itself: the admitted ones that kube-scheduler holds
 * back only because other members still have Mezzo's gate. They must reach the group's minimum.
 */
export function decideBindings(
  pods: readonly Pod[],
  { canStart, nowMs }: BindingFacts,
): readonly GuestPod[] {
  const gates = pods.flatMap(({ spec }) => spec.schedulingGates ?? []);
  if (gates.length === 0 || gates.some(({ name }) => name !== ADMISSION_GATE)) return [];
  const ready = pods
    .filter(isGuestPod)
    .filter(
      (pod) =>
        isUnbound(pod) &&
        (pod.guest.admittedAtMs ?? nowMs) + ADMIT_GROUP_MS <= nowMs &&
        canStart(pod),
    );
  const group = ready[0]?.guest.reading?.group;
  if (group?.kind !== 'read' || !group.mayBind) return [];
  return ready.length + pods.filter(hasNode).length >= group.minCount ? ready : [];
}

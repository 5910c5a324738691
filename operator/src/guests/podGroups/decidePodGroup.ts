/**
 * kube-scheduler binds no Pod of a PodGroup while another one has a gate. So if only a part of a group
 * has room, Mezzo must bind that part itself.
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

/** Returns what a PodGroup means for its live Pods. */
export function decidePodGroup(spec: PodGroupSpec, pods: readonly Pod[]): GroupReading {
  const { minCount = 1 } = spec.schedulingPolicy?.gang ?? {};
  const mayBind = !spec.schedulingConstraints && !spec.parentCompositePodGroupName;
  // A part that nobody can bind would only keep its room from others.
  const needsAll = minCount > 1 && (!mayBind || pods.some(hasClaims)) && !pods.some(hasNode);
  // Pods that started outside the gang count for Kubernetes, and would be expected for ever.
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
 * Returns those of a group's live Pods that Mezzo binds: admitted ones that wait only for its gate
 * on others.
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

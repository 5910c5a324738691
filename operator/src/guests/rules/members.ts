import type { Guest } from '../../../../common/model/guest.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { hasEnded } from '../../capacity/ledger.ts';
import { isServing } from '../../placement/preemption/quorums.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { taskViewOf } from '../../tasks/taskView.ts';

export type GuestPod = Pod & { readonly guest: Guest };

/** The Pods of a PodSet by state. `gated` has all waiting Pods, also the few that have no gate. */
export type Members = Readonly<
  Record<'gated' | 'staying' | 'leaving' | 'ended', readonly GuestPod[]>
>;

export const isGuestPod = (pod: Pod): pod is GuestPod => pod.guest !== undefined;

export const isLive = (pod: Pod): boolean =>
  !hasEnded(pod) && pod.metadata.deletionTimestamp === undefined;

export const createdMsOf = ({ metadata }: KubeObject): number =>
  timeOf(metadata.creationTimestamp) ?? 0;

export const startOf = (pod: GuestPod): number => taskViewOf(pod).createdAtMs;

export const serves = (pod: GuestPod): boolean => isServing(taskViewOf(pod));

export function stateOf(pod: GuestPod): keyof Members {
  if (hasEnded(pod)) return 'ended';
  if (pod.metadata.deletionTimestamp !== undefined) return 'leaving';
  return pod.guest.isWaiting ? 'gated' : 'staying';
}

export const membersAmong = (pods: readonly Pod[]): Members => ({
  gated: [],
  staying: [],
  leaving: [],
  ended: [],
  ...Object.groupBy(pods.filter(isGuestPod), stateOf),
});

// On a full cluster, a Deployment's rollout can stand still: its new Pod has no room, and its
// controller stops no old Pod first. This file says whether Mezzo may then evict an old Pod.

import { isoTime } from '../../../common/model/timestamps.ts';
import { TIME_LIMITS } from '../scheduler/holds/decideReplacement.ts';
import type { OwnerObject } from '../tasks/ownerKinds.ts';
import { CREATING } from '../tasks/rules/podState.ts';
import { type Owner, replicaSetOf } from './decideSuccession.ts';
import { type GuestPod, type Members, serves, startOf } from './rules/members.ts';

export interface Progress {
  /** The number of the Deployment's Pods that serve. */
  readonly serving: number;
  /** How many of these have the new template. */
  readonly renewed: number;
  /** See `RolloutFacts.taken`. */
  readonly taken: number;
}

export interface RolloutFacts {
  readonly deployment: Owner;
  readonly ofOwner: Members;
  /** The name of the ReplicaSet of the new template. */
  readonly current: string;
  /** True while the room of an old Pod is held for a successor that may still start in it. */
  readonly hasVacancy: boolean;
  /** Counts the Pods and the holds of the Deployment that Mezzo has taken for other work. */
  readonly taken: number;
  /** The progress before the last eviction, until a Pod has made up for that eviction. */
  readonly beforeEviction: Progress | undefined;
  readonly nowMs: number;
}

export type RolloutStep =
  | { readonly kind: 'evict'; readonly candidates: readonly GuestPod[] }
  | { readonly kind: 'wait'; readonly note?: string };

export function progressOf({ ofOwner, current, taken }: RolloutFacts): Progress {
  const serving = ofOwner.staying.filter(serves);
  const renewed = serving.filter((pod) => replicaSetOf(pod) === current);
  return { serving: serving.length, renewed: renewed.length, taken };
}

/**
 * True if the last eviction has cost the Deployment a Pod: 4 served before it, 3 serve now, and no
 * more of them are new. It is false if Mezzo has since `taken` a Pod, which explains the loss.
 */
export function isOwedPod(facts: RolloutFacts): boolean {
  const { beforeEviction: before } = facts;
  const { serving, renewed, taken } = progressOf(facts);
  if (before === undefined) return false;
  const hasLostPod = serving + taken < before.serving + before.taken;
  return hasLostPod && renewed <= before.renewed;
}

/**
 * Decides whether one old Pod may be evicted for a new Pod that has no room. A note explains a wait
 * that may need the user.
 *
 * Example: there is room for 4 of 5 replicas, and `maxUnavailable` is 1. The controller keeps
 * 4 Pods available, so it stops none. If Mezzo evicts an old Pod and a new one becomes available in
 * its room, the controller wants one old Pod less, and the next eviction can follow.
 * Source: Kubernetes `pkg/controller/deployment/rolling.go`.
 */
export function decideRolloutStep(facts: RolloutFacts): RolloutStep {
  const { deployment, ofOwner, current, hasVacancy } = facts;
  const { gated, staying, leaving } = ofOwner;
  const { replicas = 1, paused } = deployment.spec ?? {};
  const old = staying.filter((pod) => replicaSetOf(pod) !== current);
  const unready = staying.filter((pod) => !serves(pod));
  const { serving } = progressOf(facts);
  if (paused === true) return waitBecause('is paused; kubectl rollout resume continues it');
  // Room is already becoming free.
  if (hasVacancy || leaving.some(({ guest }) => !guest.isLost)) return WAIT;
  // There is no Pod to evict, or the controller has yet to create some.
  if (staying.length === 0 || staying.length + gated.length < replicas) return WAIT;
  if (unready.some((pod) => !old.includes(pod)))
    return waitBecause('waits for a new Pod to become ready; if none does, undo the rollout');
  // The controller does not count all serving Pods as available yet.
  if ((deployment.status?.availableReplicas ?? 0) < serving) return WAIT;
  if (old.length === 0)
    return waitBecause(
      `has replaced all running Pods, but ends only when ${replicas} run; add capacity, or scale the Deployment to ${serving}`,
    );
  // More Pods serve than the controller must keep, so it is about to stop an old one itself.
  if (serving < replicas && serving > replicas - maxUnavailableOf(deployment)) return WAIT;
  // After an undo, the controller keeps the broken Pod for as long as too few Pods are available.
  if (unready.length > 0) return stepForUnready(unready, facts);
  if (serving < 2)
    return waitBecause(
      'needs capacity beside the last serving Pod, which Mezzo does not evict for it; unless a spare task of its role frees capacity, add capacity, or accept downtime with the strategy Recreate',
    );
  if (isOwedPod(facts))
    return waitBecause(
      'has stopped, because no Pod serves in place of the one that was evicted for it; add capacity, or restart the rollout',
    );
  return { kind: 'evict', candidates: old };
}

/**
 * An unready old Pod can be evicted at once, because the user has replaced its template. But a
 * rollout that has lost its last serving Pod `fallsBack`: that Pod's template counts as `current`.
 * The "old" Pod then has the user's new template, and is evicted only once it fails or is overdue.
 */
function stepForUnready(unready: readonly GuestPod[], facts: RolloutFacts): RolloutStep {
  const { spec, fallsBack } = facts.deployment;
  const bound = unready.filter((pod) => pod.spec.nodeName);
  if (!fallsBack || bound.length === 0) return { kind: 'evict', candidates: bound };
  const deadlineMs = Math.min(
    TIME_LIMITS.rolloutMs,
    1000 * (spec?.progressDeadlineSeconds ?? Number.POSITIVE_INFINITY),
  );
  const broken = bound.filter((pod) => hasFailed(pod) || startOf(pod) + deadlineMs <= facts.nowMs);
  if (broken.length > 0) return { kind: 'evict', candidates: broken };
  const until = isoTime(Math.min(...bound.map(startOf)) + deadlineMs);
  return waitBecause(
    `waits until ${until} for its new Pod to become ready; undo the rollout to restore the old template now`,
  );
}

/** True for the reasons for which a container waits while its start goes well. */
const isStarting = (reason?: string): boolean => reason === undefined || CREATING.has(reason);

const hasFailed = ({ status }: GuestPod): boolean =>
  [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].some(
    ({ restartCount = 0, state }) => restartCount > 0 || !isStarting(state?.waiting?.reason),
  );

const WAIT: RolloutStep = { kind: 'wait' };

const waitBecause = (state: string): RolloutStep => ({
  kind: 'wait',
  note: `the rollout ${state}`,
});

function maxUnavailableOf({ spec }: OwnerObject): number {
  const { maxUnavailable = '25%' } = spec?.strategy?.rollingUpdate ?? {};
  return typeof maxUnavailable === 'number'
    ? maxUnavailable
    : Math.floor(((spec?.replicas ?? 1) * Number.parseInt(maxUnavailable, 10)) / 100);
}

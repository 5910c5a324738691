import { canShrink, type Owner, replicaSetOf, type SuccessionFacts } from './decideSuccession.ts';
import type { Members } from './rules/members.ts';
import { ordinalOf } from './rules/owners.ts';

export interface RolloutNeeds {
  /** How many live Pods the service needs. Preemption tries to leave it that many. */
  readonly size: number;
  readonly replicas: number;
}

/**
 * Outside of a rollout, one Pod keeps a service up. A rollout needs more live Pods, or preemption
 * could keep it from ever ending. Returns how many; undefined outside of a rollout.
 */
export function decideRolloutNeeds(
  ofOwner: Members,
  owner: SuccessionFacts['owner'],
): RolloutNeeds | undefined {
  const size = rolloutSizeOf(ofOwner, owner);
  if (size === 0) return undefined;
  const { staying } = ofOwner;
  const spec = owner === 'gone' ? undefined : owner?.spec;
  const { replicas = 1 } = spec ?? {};
  // The extra protection is meant for a new Pod. While only old Pods run, and enough of them, it
  // must not protect a second old Pod.
  const runsOneRevision = staying.length >= size && new Set(staying.map(replicaSetOf)).size === 1;
  return { size: runsOneRevision ? 1 : size, replicas };
}

/**
 * Returns how many live Pods a service needs for its rollout: one that serves and one that is being
 * replaced, or one more than its replicas if it cannot shrink.
 */
function rolloutSizeOf(ofOwner: Members, owner: SuccessionFacts['owner']): number {
  if (typeof owner === 'object' && hasGap(ofOwner)) return sizeForScaleDown(ofOwner, owner);
  if (!hasRevisions(ofOwner) || owner === 'gone' || owner?.spec?.paused) return 0;
  // Only new Pods run. A Deployment that lacks room may still have waiting Pods of its old template.
  if (ofOwner.staying.every((pod) => replicaSetOf(pod) === owner?.current)) return 0;
  return owner === undefined || canShrink(owner) ? 2 : (owner.spec?.replicas ?? 1) + 1;
}

/** True while a service has live or waiting replicas of several ReplicaSets. */
export const hasRevisions = ({ gated, staying }: Members): boolean =>
  new Set([...gated, ...staying].map(replicaSetOf)).size > 1;

/** True if a member of a StatefulSet waits while a later one runs. An ordered set cannot scale down then. */
export function hasGap({ gated, staying }: Members): boolean {
  if (gated[0]?.guest.owner.kind !== 'StatefulSet') return false;
  const first = Math.min(...gated.map((pod) => ordinalOf(pod) ?? Infinity));
  return staying.some((pod) => (ordinalOf(pod) ?? 0) > first);
}

/**
 * Returns how many live Pods a StatefulSet needs before it removes the members beyond `replicas`; 0
 * if it has no such members.
 */
function sizeForScaleDown({ staying }: Members, { spec }: Owner): number {
  const { replicas = 1, ordinals: { start = 0 } = {} } = spec ?? {};
  const surplus = staying.filter((pod) => (ordinalOf(pod) ?? 0) >= start + replicas).length;
  return surplus === 0 ? 0 : replicas + surplus;
}

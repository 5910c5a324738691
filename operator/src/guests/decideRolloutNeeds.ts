import { canShrink, type Owner, replicaSetOf, type SuccessionFacts } from './decideSuccession.ts';
import type { Members } from './rules/members.ts';
import { ordinalOf } from './rules/owners.ts';

export interface RolloutNeeds {
  /** How many live Pods the service needs. Preemption tries to leave it that many. */
  readonly size: number;
  /** The owner's `spec.replicas`. */
  readonly replicas: number;
}

/** One Pod that serves, and one that is being replaced. */
const SERVING_AND_REPLACED = 2;

/**
 * Outside of a rollout, one Pod keeps a service up. A rollout needs more live Pods, or preemption
 * could keep it from ever ending. Returns how many; undefined outside of a rollout.
 * `owner` is the Deployment or the like. It is `gone` if deleted, and undefined if it cannot be read.
 */
export function decideRolloutNeeds(
  pods: Members,
  owner: SuccessionFacts['owner'],
): RolloutNeeds | undefined {
  if (owner === 'gone') return undefined;
  const size = owner && hasGap(pods) ? sizeForScaleDown(pods, owner) : sizeForUpdate(pods, owner);
  if (size === undefined) return undefined;
  // While enough Pods run and all have one revision, a `size` above 1 would protect no new Pod.
  const hasEnough = pods.staying.length >= size;
  const needsOnlyOne = hasEnough && new Set(pods.staying.map(replicaSetOf)).size === 1;
  return { size: needsOnlyOne ? 1 : size, replicas: owner?.spec?.replicas ?? 1 };
}

function sizeForUpdate(pods: Members, owner: Owner | undefined): number | undefined {
  if (!hasRevisions(pods) || owner?.spec?.paused) return undefined;
  // A Deployment that lacks room may still have waiting Pods of its old template.
  const runsOnlyNewPods = pods.staying.every((pod) => replicaSetOf(pod) === owner?.current);
  if (runsOnlyNewPods) return undefined;
  if (owner === undefined || canShrink(owner)) return SERVING_AND_REPLACED;
  // It has one replica or `maxUnavailable: 0`, so a new Pod must run beside all the old ones.
  return (owner.spec?.replicas ?? 1) + 1;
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

/** A StatefulSet removes its members beyond `replicas` only once all others run, so all are needed. */
function sizeForScaleDown({ staying }: Members, { spec }: Owner): number | undefined {
  const { replicas = 1, ordinals: { start = 0 } = {} } = spec ?? {};
  const surplus = staying.filter((pod) => (ordinalOf(pod) ?? 0) >= start + replicas).length;
  return surplus === 0 ? undefined : replicas + surplus;
}

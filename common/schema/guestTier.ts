import { type Guest, isInfrastructure, isSystemPod, NAMESPACE_TIER } from '../model/guest.ts';
import { controllerOf } from './guestOwner.ts';
import type { Pod } from './kubeObjects.ts';
import type { RoleObject } from './mezzoKinds.ts';
import { isProtectedStateful } from './stateSigns.ts';

// The tier of a guest, and whether it may be evicted. The operator and `mezzo doctor` share the rules.

interface TierFacts {
  /** True if the namespace has the label that protects its databases. */
  readonly protectsStateful?: boolean;
  /** True if the Pod is known to have been created with its node. */
  readonly hasOwnNode?: boolean;
}

/** Reads a setting of a guest from its labels, or else from its annotations. */
export const settingOf = ({ metadata }: Pick<Pod, 'metadata'>, key: string): string | undefined =>
  (metadata.labels?.[key] ?? metadata.annotations?.[key])?.trim() || undefined;

/** True if an administrator lets other roles evict the essential Pods of this namespace. */
export const waivesProtection = (namespace: Pick<Pod, 'metadata'> | undefined): boolean =>
  namespace !== undefined && settingOf(namespace, NAMESPACE_TIER) === 'preemptible';

/** The names under which kube-scheduler runs. GKE gives the second to Pods that name none. */
const KUBE_SCHEDULER: ReadonlySet<string | undefined> = new Set([
  undefined,
  'default-scheduler',
  'gke.io/optimize-utilization-scheduler',
]);

/** True if the Pod names a scheduler that may ignore Mezzo's nomination, or may not exist. */
export const hasOtherScheduler = ({ spec }: Pod): boolean =>
  !KUBE_SCHEDULER.has(spec.schedulerName);

/** A protected or system Pod stays preemptible in name if its role would refuse it as production. */
export function defaultTier(
  pod: Pod,
  role: RoleObject | undefined,
  facts: TierFacts,
): Guest['tier'] {
  const isAllowed = role?.spec.tiers?.includes('production') ?? true;
  if (isSystemPod(pod)) return isAllowed ? 'production' : 'preemptible';
  if (controllerOf(pod) === undefined) return 'production';
  return isAllowed && isProtectedStateful(pod, facts.protectsStateful === true)
    ? 'production'
    : 'preemptible';
}

/** Assumes: Mezzo admits the guest, accepts its settings, and the guest has a node. */
export function evictability(
  pod: Pod,
  tier: Guest['tier'],
  facts: TierFacts,
): Pick<Guest, 'isEvictable' | 'isProtected'> {
  // Where the Role forbids production, a class does not protect a Pod from other roles either.
  const isNeeded = tier === 'production' ? isSystemPod(pod) : isInfrastructure(pod);
  if (!mayEvict(pod, tier, facts) || isNeeded) return { isEvictable: false };
  // Lent CPU must come back, also if the Pod has dropped the label of its tier since its release.
  return tier !== 'revocable' && isProtectedStateful(pod, facts.protectsStateful === true)
    ? { isEvictable: false, isProtected: true }
    : { isEvictable: true };
}

function mayEvict(pod: Pod, tier: Guest['tier'], { hasOwnNode }: TierFacts): boolean {
  if (controllerOf(pod) === undefined) return tier !== 'production';
  // Mezzo could not keep the replacement of such a Pod out of the freed room.
  return !(hasOwnNode || hasOtherScheduler(pod)) || tier === 'revocable';
}

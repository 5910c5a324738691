import { podSetKeyOf } from '../../../common/model/guest.ts';
import { Budgets } from '../placement/preemption/budgets.ts';
import { tryEach } from '../runtime/tryEach.ts';
import type { ClaimsVerdict } from '../workloads/claims/decideClaims.ts';
import { gatherJobPolicy } from '../workloads/gatherJobPolicy.ts';
import { type DemandFacts, decideDemand, type PodSetDemand } from './decideDemand.ts';
import { decideGuestGang } from './decideGuestGang.ts';
import { decideQueueEntries } from './decideQueueEntries.ts';
import { gatherGangBounds } from './gatherGangBounds.ts';
import type { ReadTools } from './guestTools.ts';
import { CONCURRENT_READS, gatherClaimsOf } from './podSetClaims.ts';
import { type GuestPod, membersAmong } from './rules/members.ts';
import { needsOf } from './rules/needs.ts';

/** Reads the volume and device claims of Pods of one namespace, once for all Pods of equal needs. */
export async function gatherSupposedClaims(
  sources: ReadTools,
  pods: readonly GuestPod[],
): Promise<DemandFacts['claims']> {
  const claims = new Map<string, ClaimsVerdict | undefined>();
  const read = async ([shape, pod]: readonly [string, GuestPod]): Promise<void> => {
    claims.set(shape, await gatherClaimsOf(sources, pod));
  };
  await tryEach(new Map(pods.map((pod) => [needsOf(pod).shape, pod])), read, CONCURRENT_READS);
  return claims;
}

/**
 * Returns the pending tasks that these waiting Pods would become, for a preview. It makes the same
 * decisions as a reconcile, for a PodSet that has no other Pods, no held room and no history.
 */
export function supposeDemand(
  { world, clock }: ReadTools,
  pods: readonly GuestPod[],
  claims: DemandFacts['claims'],
): PodSetDemand {
  const facts = {
    ...WITHOUT_HISTORY,
    claims,
    members: membersAmong(pods),
    policy: gatherJobPolicy(world),
    nowMs: clock.nowMs(),
  };
  const gang = decideGuestGang({ ...facts, promised: 0 });
  const bounds = gang && gatherGangBounds(world, gang, facts);
  return decideDemand({ ...facts, ...decideQueueEntries(facts), gang, bounds });
}

const WITHOUT_HISTORY = {
  // No real PodSet has this key, so what the operator remembers of their pools stays as it is.
  key: podSetKeyOf('', ''),
  parts: new Map(),
  staying: [],
  former: new Map<string, never>(),
  promised: new Map<number, never>(),
  admitting: new Set<never>(),
  vacancies: [],
  vacated: [],
  gathering: undefined,
  incompleteSinceMs: undefined,
  wouldLetStart: () => false,
  preempted: undefined,
  leadsSinceMs: 0,
  victims: () => new Set<never>(),
  budgets: () => new Budgets([], new Map()),
  mayStartOn: () => true,
  succession: { unneeded: [], ofRollout: [], own: [], overtaken: [] },
  overtakenSinceMs: Infinity,
};

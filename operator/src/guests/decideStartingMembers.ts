import { largestFirst } from '../../../common/model/gang.ts';
import type { JobFault } from '../../../common/model/job.ts';
import { fits, sumOf } from '../../../common/model/resources.ts';
import { isReplica } from '../tasks/ownerKinds.ts';
import { PENDING, type PodSetDemand } from './decideDemand.ts';
import { decideGuestGang, type GuestGangFacts, type GuestGangPlan } from './decideGuestGang.ts';
import type { Tickets } from './decideTickets.ts';
import { sizeOfPart } from './rules/gangParts.ts';
import { needsOf } from './rules/needs.ts';

interface StartingMembers extends PodSetDemand {
  readonly gang: GuestGangPlan | undefined;
}

const AWAITS_SMALLER: JobFault = {
  reason: PENDING,
  message: 'its gang starts with its smallest Pods, and this Pod follows once the gang runs',
};

const sizeOf = ({ parts }: GuestGangPlan) => sumOf(parts.map(sizeOfPart));

/**
 * Decides which waiting Pods ask for room. Any Pods may make up a `gang-size`. Replicas are
 * interchangeable, so the smallest ones ask. Among other Pods the oldest may lead the rest, so the
 * smallest ask only if the oldest can never start together. The others follow once the gang runs.
 */
export function decideStartingMembers(
  facts: GuestGangFacts,
  { gang, tickets }: Pick<StartingMembers, 'gang'> & Pick<Tickets, 'tickets'>,
  demandOf: (gang: GuestGangPlan | undefined, tickets: Tickets['tickets']) => PodSetDemand,
): StartingMembers {
  const oldest = { ...demandOf(gang, tickets), gang };
  if (!gang?.isForming || !gang.gang?.parts) return oldest;
  const canStart = oldest.pending.length > 0;
  if (canStart && !facts.members.gated.every(isReplica)) return oldest;
  const { minCount, needsEachPart } = gang.gang;
  if (needsEachPart || gang.head.guest.gang?.childResources || tickets.size <= minCount)
    return oldest;
  const bySize = Array.from(tickets.values(), ({ pod }) => pod).sort((left, right) =>
    largestFirst(needsOf(right).group.resources, needsOf(left).group.resources),
  );
  const chosen = new Set(bySize.slice(0, minCount));
  const smallest = decideGuestGang({ ...facts, members: { ...facts.members, gated: [...chosen] } });
  if (smallest?.gang?.minCount !== minCount) return oldest;
  if (canStart && fits(sizeOf(gang), sizeOf(smallest))) return oldest;
  const { pending, blocked } = demandOf(
    smallest,
    new Map([...tickets].filter(([, { pod }]) => chosen.has(pod))),
  );
  if (pending.length === 0) return oldest;
  const others = bySize.slice(minCount).map((pod) => [pod, AWAITS_SMALLER] as const);
  return { gang: smallest, pending, blocked: new Map([...blocked, ...others]) };
}

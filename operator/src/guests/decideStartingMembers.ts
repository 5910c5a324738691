import { largestFirst } from '../../../common/model/gang.ts';
import type { JobFault } from '../../../common/model/job.ts';
import { fits, sumOf } from '../../../common/model/resources.ts';
import { isReplica } from '../tasks/ownerKinds.ts';
import { PENDING, type PodSetDemand } from './decideDemand.ts';
import { decideGuestGang, type GuestGangFacts, type GuestGangPlan } from './decideGuestGang.ts';
import type { NumberedQueue } from './decideQueueEntries.ts';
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
 * Chooses the Pods with which a gang starts, if it has more waiting Pods than its minimum and they
 * differ in size. Any Pods may make up a `gang-size`. The others follow once the gang runs.
 * - By default, the oldest Pods start.
 * - Replicas are interchangeable, so the smallest ones start.
 * - Among other Pods the oldest may lead the rest, so the smallest start only if the oldest can
 *   never start together.
 *
 * Input: `demandFor` decides which of the given Pods can ask for room.
 */
export function decideStartingMembers(
  facts: GuestGangFacts,
  { gang, entries }: Pick<StartingMembers, 'gang'> & Pick<NumberedQueue, 'entries'>,
  demandFor: (gang: GuestGangPlan | undefined, entries: NumberedQueue['entries']) => PodSetDemand,
): StartingMembers {
  const oldest = { ...demandFor(gang, entries), gang };
  // A gang has `parts` if its Pods differ. If its owner declares the parts, there is no choice.
  if (!gang?.isForming || !gang.gang?.parts) return oldest;
  const canOldestStart = oldest.pending.length > 0;
  if (canOldestStart && !facts.members.gated.every(isReplica)) return oldest;
  const { minCount, needsEachPart } = gang.gang;
  if (needsEachPart || gang.head.guest.gang?.childResources || entries.size <= minCount)
    return oldest;
  const smallestFirst = Array.from(entries.values(), ({ pod }) => pod).sort((left, right) =>
    largestFirst(needsOf(right).group.resources, needsOf(left).group.resources),
  );
  const chosen = new Set(smallestFirst.slice(0, minCount));
  const smallest = decideGuestGang({ ...facts, members: { ...facts.members, gated: [...chosen] } });
  if (smallest?.gang?.minCount !== minCount) return oldest;
  if (canOldestStart && fits(sizeOf(gang), sizeOf(smallest))) return oldest;
  const { pending, blocked } = demandFor(
    smallest,
    new Map([...entries].filter(([, { pod }]) => chosen.has(pod))),
  );
  if (pending.length === 0) return oldest;
  const others = smallestFirst.slice(minCount).map((pod) => [pod, AWAITS_SMALLER] as const);
  return { gang: smallest, pending, blocked: new Map([...blocked, ...others]) };
}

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
 * differ in size. The others follow once the gang runs.
 * - If the Pods are replicas, which are interchangeable, the smallest ones start.
 * - Otherwise the oldest start, as one may lead the rest. If they can never start, the smallest do.
 *
 * Input: `gang` is planned with the oldest Pods. `demandFor` decides which Pods can ask for room.
 */
export function decideStartingMembers(
  facts: GuestGangFacts,
  { gang, entries }: Pick<StartingMembers, 'gang'> & Pick<NumberedQueue, 'entries'>,
  demandFor: (gang: GuestGangPlan | undefined, entries: NumberedQueue['entries']) => PodSetDemand,
): StartingMembers {
  const oldest = { ...demandFor(gang, entries), gang };
  if (!gang?.isForming || gang.gang === undefined) return oldest;
  const { minCount, parts, needsEachPart } = gang.gang;
  const hasDifferentPods = parts !== undefined;
  const areMembersPrescribed = needsEachPart || gang.head.guest.gang?.childResources !== undefined;
  const hasChoice = hasDifferentPods && !areMembersPrescribed && entries.size > minCount;
  if (!hasChoice) return oldest;
  const canOldestStart = oldest.pending.length > 0;
  if (canOldestStart && !facts.members.gated.every(isReplica)) return oldest;

  // Plan the gang again with only its smallest Pods. Use that plan if it is better, and can start.
  const smallestFirst = Array.from(entries.values(), ({ pod }) => pod).sort((left, right) =>
    largestFirst(needsOf(right).group.resources, needsOf(left).group.resources),
  );
  const chosen = new Set(smallestFirst.slice(0, minCount));
  const smallest = decideGuestGang({ ...facts, members: { ...facts.members, gated: [...chosen] } });
  if (smallest?.gang?.minCount !== minCount) return oldest;
  const areOldestAsGood = canOldestStart && fits(sizeOf(gang), sizeOf(smallest));
  if (areOldestAsGood) return oldest;
  const chosenEntries = new Map([...entries].filter(([, { pod }]) => chosen.has(pod)));
  const { pending, blocked } = demandFor(smallest, chosenEntries);
  if (pending.length === 0) return oldest;
  const others = smallestFirst.slice(minCount).map((pod) => [pod, AWAITS_SMALLER] as const);
  return { gang: smallest, pending, blocked: new Map([...blocked, ...others]) };
}

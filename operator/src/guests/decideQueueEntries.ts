import { NO_INSTANCE } from '../../../common/model/guest.ts';
import { comparePaths } from '../../../common/model/rolePaths.ts';
import { partNameOf } from '../placement/gangParts.ts';
import { timeOf } from '../tasks/podTimes.ts';
import { fitsIn, type OfferedVacancy } from './decideSuccession.ts';
import type { GuestPod, Members } from './rules/members.ts';
import { ordinalOf } from './rules/owners.ts';

/** The place of a gated Pod in the queue. */
export interface QueueEntry {
  readonly pod: GuestPod;
  /** Its *number* in the PodSet. Room is held for a number, and not for a Pod. */
  readonly instance: number;
  /** The start of its wait, or of the wait of a deleted Pod that it replaces. */
  readonly sinceMs: number;
  /** When this process first saw it. */
  readonly seenMs: number;
}

export interface QueueEntryFacts {
  readonly members: Members;
  /** The entries of the last decision, by Pod uid. */
  readonly former: ReadonlyMap<string, QueueEntry>;
  /** The numbers for which stored records hold room, each with its Pod's name if that is stored. */
  readonly promised: ReadonlyMap<number, string | undefined>;
  /** The `promised` numbers whose room is still being accumulated. */
  readonly partial?: readonly number[];
  /** The part of the gang, such as its workers, for which the room of each number is meant. */
  readonly parts: ReadonlyMap<number, string>;
  readonly vacancies: readonly OfferedVacancy[];
  /** The numbers of failed Pods. Whichever Pod takes one counts as that Pod's retry. */
  readonly failed?: readonly number[] | undefined;
  /** The uids of the Pods that are being admitted. They keep their numbers. */
  readonly admitting: ReadonlySet<string | undefined>;
  /** The `sinceMs` of Pods that were deleted while they waited, oldest first. */
  readonly vacated: readonly number[];
  readonly nowMs: number;
}

export interface NumberedQueue {
  /** By Pod uid, in the order of the queue. */
  readonly entries: ReadonlyMap<string, QueueEntry>;
  /** What is left of `QueueEntryFacts.vacated`. */
  readonly vacated: readonly number[];
  /** Takes a free number. It prefers one with room for the part, then any with room, then a failed Pod's. */
  readonly unused: (part: string | undefined) => number;
}

/**
 * Orders and numbers the gated Pods of a PodSet. Held room and the place in the queue belong to the
 * set, so a new Pod takes those of a Pod that was deleted or only expected, and a new leader needs
 * no memory.
 *
 * Example: a preemption has made room for number 3, but that Pod is deleted while it waits. Its
 * replacement gets number 3, and with it the room. It also counts as waiting since the deleted Pod
 * did.
 */
export function decideQueueEntries(facts: QueueEntryFacts): NumberedQueue {
  const { members, former, promised, vacated, nowMs } = facts;
  const used = new Set([...members.staying, ...members.leaving].map(({ guest }) => guest.instance));
  const byName = new Map(Array.from(promised, ([instance, name]) => [name, instance]));
  const kept: QueueEntry[] = [];
  const added: QueueEntry[] = [];
  // 1. Each Pod keeps its former number if it can. If not, it has `NO_INSTANCE` until step 3.
  for (const pod of members.gated) {
    const { uid = '', name, creationTimestamp } = pod.metadata;
    const known = former.get(uid);
    const wanted = known?.instance ?? byName.get(name) ?? pod.guest.instance;
    const ownPart = pod.guest.gang?.part;
    const heldFor = facts.parts.get(wanted);
    const isForOtherPart = ownPart !== undefined && heldFor !== undefined && heldFor !== ownPart;
    const instance = used.has(wanted) || isForOtherPart ? NO_INSTANCE : wanted;
    used.add(instance);
    if (known !== undefined) kept.push({ ...known, pod, instance });
    else {
      const sinceMs = Math.min(nowMs, timeOf(creationTimestamp) ?? nowMs);
      added.push({ pod, instance, sinceMs, seenMs: nowMs });
    }
  }
  // 2. New Pods take the places of deleted ones in the queue.
  const newcomers = added
    .sort(byAge)
    .map((entry, at) => ({ ...entry, sinceMs: vacated[at] ?? entry.sinceMs }));
  // 3. Pods take the numbers of vacancies, and the remaining Pods get unused numbers.
  const waiting = inVacancies([...kept, ...newcomers].sort(byAge), facts);
  const unused = unusedNumbers(facts, used, waiting);
  const partOf = ({ pod }: QueueEntry) => (facts.parts.size === 0 ? undefined : partNameOf(pod));
  const queue = waiting.map((entry) =>
    entry.instance === NO_INSTANCE ? { ...entry, instance: unused(partOf(entry)) } : entry,
  );
  const entries = new Map(queue.map((entry) => [entry.pod.metadata.uid ?? '', entry]));
  return { entries, vacated: vacated.slice(newcomers.length), unused };
}

/**
 * Gives each vacancy to the first Pod in the queue that may take it, and has no room yet. A Pod whose
 * room is still being accumulated changes to a vacancy in which it fits at once. The next Pod without
 * room then gets the accumulated room.
 */
function inVacancies(queue: readonly QueueEntry[], facts: QueueEntryFacts): readonly QueueEntry[] {
  const { vacancies, promised, admitting } = facts;
  if (vacancies.length === 0) return queue;
  const takers = new Map(vacancies.map((vacancy) => [vacancy.instance, new Set(vacancy.takers)]));
  const partial = new Set(facts.partial);
  const accumulates = ({ pod, instance }: QueueEntry) => partial.has(instance) && !pod.guest.gang;
  // A Pod with an ordinal, as in a StatefulSet, has a fixed number.
  const keepsNumber = (entry: QueueEntry): boolean =>
    ordinalOf(entry.pod) !== undefined ||
    (promised.has(entry.instance) && !accumulates(entry)) ||
    admitting.has(entry.pod.metadata.uid);
  // A Pod loses the number of a vacancy that it may no longer take.
  const checked = queue.map((entry) =>
    !keepsNumber(entry) && takers.get(entry.instance)?.has(entry.pod) === false
      ? { ...entry, instance: NO_INSTANCE }
      : entry,
  );
  const taken = new Set(checked.map(({ instance }) => instance));
  const byNumber = new Map(vacancies.map((each) => [each.instance, each]));
  const untaken = [...byNumber.values()].filter(({ instance }) => !taken.has(instance));
  // The numbers with accumulated room whose Pods have changed to a vacancy.
  const givenUp: number[] = [];
  const renumbered: QueueEntry[] = [];
  for (const entry of checked) {
    const { pod } = entry;
    let { instance } = entry;
    const hasVacancy = takers.has(instance);
    if (!keepsNumber(entry) && !hasVacancy) {
      const isAccumulating = accumulates(entry);
      const vacancy = untaken.find(
        (each) => takers.get(each.instance)?.has(pod) && (!isAccumulating || suffices(each, pod)),
      );
      if (vacancy !== undefined) {
        untaken.splice(untaken.indexOf(vacancy), 1);
        if (isAccumulating) givenUp.push(instance);
        instance = vacancy.instance;
      } else if (!isAccumulating) instance = givenUp.shift() ?? instance;
    }
    renumbered.push(instance === entry.instance ? entry : { ...entry, instance });
  }
  return renumbered;
}

/** True if the Pod can start in the vacancy. One with an `heir` was made in the size of the new Pods. */
const suffices = ({ old, heir, isUnusable, isRoomless }: OfferedVacancy, pod: GuestPod): boolean =>
  !isUnusable && !isRoomless && (heir !== undefined || fitsIn(pod, old));

const byAge = (left: QueueEntry, right: QueueEntry): number =>
  left.sinceMs - right.sinceMs || comparePaths(left.pod.metadata.name, right.pod.metadata.name);

/** Returns `NumberedQueue.unused`. Each call of that function takes the number that it returns. */
function unusedNumbers(
  { promised, parts, vacancies, members, failed = [] }: QueueEntryFacts,
  used: ReadonlySet<number>,
  waiting: readonly QueueEntry[],
): NumberedQueue['unused'] {
  const taken = new Set(waiting.map(({ instance }) => instance));
  const promisedWithoutPod = [...promised.keys()].filter((instance) => !used.has(instance));
  // The vacancies of a gang's parts count even if `used`, because the old Pod may still have the number.
  const vacant = vacancies.flatMap(({ instance }) => (parts.has(instance) ? instance : []));
  const withRoom = [...new Set([...promisedWithoutPod, ...vacant])]
    .filter((instance) => !taken.has(instance))
    .sort((left, right) => left - right);
  const hasDeclaredParts = [...members.gated, ...members.staying].some(
    ({ guest }) => guest.gang?.parts,
  );
  const isFree = (instance: number) =>
    ![used, taken, promised, parts].some((of) => of.has(instance));
  let lowestFree = 0;
  return (part) => {
    let at = withRoom.findIndex((instance) => parts.get(instance) === part);
    // If the owner declares the parts of its gang, no Pod takes the room of another part.
    if (at < 0) at = withRoom.findIndex((instance) => !hasDeclaredParts || !parts.has(instance));
    if (at >= 0) return withRoom.splice(at, 1)[0] as number;
    while (!isFree(lowestFree)) lowestFree += 1;
    const instance = failed.find(isFree) ?? lowestFree;
    taken.add(instance);
    return instance;
  };
}

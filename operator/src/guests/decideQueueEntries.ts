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
  /** The number by which room is held for it. */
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
  /** Those of these numbers whose room is only being accumulated. */
  readonly partial?: readonly number[];
  /** The part of the gang for which each number has room, if the gang has parts. */
  readonly parts: ReadonlyMap<number, string>;
  /** The room of old Pods, which is held for their successors by these numbers. */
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
  readonly vacated: readonly number[];
  /** Takes a free number: one with room for the part, a promised one, a failed Pod's, or the lowest. */
  readonly unused: (part: string | undefined) => number;
}

/**
 * Numbers the gated Pods of a PodSet. Held room and the place in the queue belong to the set, so a
 * new Pod takes those of a Pod that was deleted or only expected, and a new leader needs no memory.
 */
export function decideQueueEntries(facts: QueueEntryFacts): NumberedQueue {
  const { members, former, promised, vacated, nowMs } = facts;
  const used = new Set([...members.staying, ...members.leaving].map(({ guest }) => guest.instance));
  const byName = new Map(Array.from(promised, ([instance, name]) => [name, instance]));
  const [kept, added]: [QueueEntry[], QueueEntry[]] = [[], []];
  for (const pod of members.gated) {
    const { uid = '', name, creationTimestamp } = pod.metadata;
    const known = former.get(uid);
    const wanted = known?.instance ?? byName.get(name) ?? pod.guest.instance;
    const declared = pod.guest.gang?.part;
    const isForOther = declared !== undefined && (facts.parts.get(wanted) ?? declared) !== declared;
    const instance = used.has(wanted) || isForOther ? NO_INSTANCE : wanted;
    used.add(instance);
    if (known !== undefined) kept.push({ ...known, pod, instance });
    else {
      const sinceMs = Math.min(nowMs, timeOf(creationTimestamp) ?? nowMs);
      added.push({ pod, instance, sinceMs, seenMs: nowMs });
    }
  }
  const heirs = added
    .sort(byAge)
    .map((entry, at) => ({ ...entry, sinceMs: vacated[at] ?? entry.sinceMs }));
  const waiting = inVacancies([...kept, ...heirs].sort(byAge), facts);
  const unused = unusedNumbers(facts, used, waiting);
  const partOf = ({ pod }: QueueEntry) => (facts.parts.size === 0 ? undefined : partNameOf(pod));
  const queue = waiting.map((entry) =>
    entry.instance === NO_INSTANCE ? { ...entry, instance: unused(partOf(entry)) } : entry,
  );
  const entries = new Map(queue.map((entry) => [entry.pod.metadata.uid ?? '', entry]));
  return { entries, vacated: vacated.slice(heirs.length), unused };
}

/**
 * Gives the room of old Pods to the first Pods in the queue that may take it, and have no room yet.
 * A Pod exchanges room that is still being accumulated for a whole vacancy, and leaves it to the
 * next Pod.
 */
function inVacancies(queue: readonly QueueEntry[], facts: QueueEntryFacts): readonly QueueEntry[] {
  const { vacancies, promised, admitting } = facts;
  if (vacancies.length === 0) return queue;
  const takers = new Map(vacancies.map((vacancy) => [vacancy.instance, new Set(vacancy.takers)]));
  const partial = new Set(facts.partial);
  const accumulates = ({ pod, instance }: QueueEntry) => partial.has(instance) && !pod.guest.gang;
  const isFixed = (entry: QueueEntry): boolean =>
    ordinalOf(entry.pod) !== undefined ||
    (promised.has(entry.instance) && !accumulates(entry)) ||
    admitting.has(entry.pod.metadata.uid);
  const checked = queue.map((entry) =>
    !isFixed(entry) && takers.get(entry.instance)?.has(entry.pod) === false
      ? { ...entry, instance: NO_INSTANCE }
      : entry,
  );
  const taken = new Set(checked.map(({ instance }) => instance));
  const open = [...new Map(vacancies.map((each) => [each.instance, each])).values()].filter(
    ({ instance }) => !taken.has(instance),
  );
  const left: number[] = [];
  return checked.map((entry) => {
    if (isFixed(entry) || takers.has(entry.instance)) return entry;
    const at = open.findIndex(
      (each) =>
        takers.get(each.instance)?.has(entry.pod) &&
        (!accumulates(entry) || isWholeFor(entry.pod, each)),
    );
    const [vacancy] = at < 0 ? [] : open.splice(at, 1);
    if (vacancy && accumulates(entry)) left.push(entry.instance);
    const instance = vacancy?.instance ?? (accumulates(entry) ? undefined : left.shift());
    return instance === undefined ? entry : { ...entry, instance };
  });
}

/** A vacancy with an heir was made in the size of the new Pods. */
const isWholeFor = (
  pod: GuestPod,
  { old, heir, isUnusable, isRoomless }: OfferedVacancy,
): boolean => !isUnusable && !isRoomless && (heir !== undefined || fitsIn(pod, old));

const byAge = (left: QueueEntry, right: QueueEntry): number =>
  left.sinceMs - right.sinceMs || comparePaths(left.pod.metadata.name, right.pod.metadata.name);

function unusedNumbers(
  { promised, parts, vacancies, members, failed = [] }: QueueEntryFacts,
  used: ReadonlySet<number>,
  waiting: readonly QueueEntry[],
): NumberedQueue['unused'] {
  const taken = new Set(waiting.map(({ instance }) => instance));
  // The old Pod of a vacancy may still have its number.
  const vacant = vacancies.flatMap(({ instance }) => (parts.has(instance) ? instance : []));
  const open = [
    ...new Set([...promised.keys()].filter((instance) => !used.has(instance)).concat(vacant)),
  ]
    .filter((instance) => !taken.has(instance))
    .sort((left, right) => left - right);
  const areDeclared = [...members.gated, ...members.staying].some(({ guest }) => guest.gang?.parts);
  const isFree = (instance: number) =>
    ![used, taken, promised, parts].some((of) => of.has(instance));
  let next = 0;
  return (part) => {
    const own = open.findIndex((instance) => parts.get(instance) === part);
    const at = own >= 0 ? own : open.findIndex((instance) => !areDeclared || !parts.has(instance));
    if (at >= 0) return open.splice(at, 1)[0] as number;
    while (!isFree(next)) next += 1;
    const instance = failed.find(isFree) ?? next;
    taken.add(instance);
    return instance;
  };
}

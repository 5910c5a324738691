import { expect, test } from '@jest/globals';
import { gangMember, partOf } from '../../../test/support/guestGang.ts';
import { type GuestShape, guestPod } from '../../../test/support/guestPod.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import { decideQueueEntries, type QueueEntryFacts } from './decideQueueEntries.ts';
import type { OfferedVacancy } from './decideSuccession.ts';
import { type GuestPod, membersAmong } from './rules/members.ts';

const gated = (name: string, seconds: number, shape: GuestShape = {}) =>
  guestPod(name, 'gated', { createdMs: seconds * 1000, ...shape });
const [A, B] = [gated('a', 10), gated('b', 20)];
const holding = (instance: number) => ({ guest: { instance } });
const had = (...entries: [GuestPod, number][]) =>
  new Map(
    entries.map(([pod, instance], at) => [
      pod.metadata.name,
      { pod, instance, sinceMs: (at + 1) * 1000, seenMs: 0 },
    ]),
  );
const promised = (...numbers: number[]) => new Map(numbers.map((number) => [number, undefined]));
const vacancy = (
  instance: number,
  takers: GuestPod[],
  more: Partial<OfferedVacancy> = {},
  cpus = 1,
): OfferedVacancy => ({
  jobKey: 'set',
  instance,
  old: taskViewOf(guestPod('old', 'leaving', { cpus })),
  takers,
  ...more,
});
const inPart = (name: string, part: string) =>
  gangMember(name, 'gated', { size: 2, part, parts: [partOf('head', 1), partOf('worker', 1)] });
const ACCUMULATES = { former: had([A, 3]), promised: promised(3), partial: [3] };
const MEMBER = gangMember('a', 'gated', { size: 2 });
const NUMBERED = gated('db-1', 10, { owner: 'StatefulSet/db', ...holding(1) });

// biome-ignore format: a table
test.each<Partial<QueueEntryFacts> & { when: string; pods: GuestPod[]; queue: string }>([
  { when: 'Pods are new', pods: [B, gated('c', 10), A], queue: 'a 0 at 10, c 1 at 10, b 2 at 20' },
  { when: 'a creation time is in the future', pods: [gated('a', 500)], queue: 'a 0 at 100' },
  { when: 'live Pods have numbers', pods: [A, guestPod('r', 'ready', holding(0)), guestPod('l', 'leaving', holding(1)), guestPod('e', 'failed', holding(2))], queue: 'a 2 at 10' },
  { when: 'a Pod has a ticket', pods: [A, B], former: had([B, 5]), queue: 'b 5 at 1, a 0 at 10' },
  { when: 'a live Pod has its number', pods: [A, guestPod('r', 'ready', holding(5))], former: had([A, 5]), queue: 'a 0 at 1' },
  { when: 'two Pods want one number', pods: [A, B], former: had([A, 5], [B, 5]), queue: 'a 5 at 1, b 0 at 2' },
  { when: 'a waiting Pod was deleted', pods: [B, A], vacated: [3000], queue: 'a 0 at 3, b 1 at 20' },
  { when: 'a record names a Pod', pods: [A, B], promised: new Map([[7, 'b']]), queue: 'a 0 at 10, b 7 at 20' },
  { when: 'capacity is reserved', pods: [A, B, guestPod('r', 'ready', holding(1))], promised: promised(9, 1, 4), queue: 'a 4 at 10, b 9 at 20' },
  { when: 'a Pod has failed', pods: [A, B], failed: [6], queue: 'a 6 at 10, b 0 at 20' },
  { when: 'capacity is reserved for each part', pods: [inPart('a', 'head'), inPart('b', 'worker')], promised: promised(1, 2), parts: new Map([[1, 'worker'], [2, 'head']]), queue: 'a 2 at 0, b 1 at 0' },
  { when: 'capacity is reserved for another part', pods: [inPart('a', 'head')], former: had([A, 0]), promised: promised(0), parts: new Map([[0, 'worker']]), queue: 'a 1 at 1' },
  { when: 'a vacancy has a part', pods: [inPart('a', 'head')], vacancies: [vacancy(4, [])], parts: new Map([[4, 'head']]), queue: 'a 4 at 0' },
  { when: 'both may take a vacancy', pods: [A, B], vacancies: [vacancy(8, [B, A])], queue: 'a 8 at 10, b 0 at 20' },
  { when: 'the later Pod has it already', pods: [A, B], former: had([A, 0], [B, 8]), vacancies: [vacancy(8, [A, B])], queue: 'a 0 at 1, b 8 at 2' },
  { when: 'a Pod has one of two vacancies', pods: [A], former: had([A, 9]), vacancies: [vacancy(8, [A]), vacancy(9, [A])], queue: 'a 9 at 1' },
  { when: 'a Pod may no longer take its vacancy', pods: [A, B], former: had([A, 8]), vacancies: [vacancy(8, [B])], queue: 'a 0 at 1, b 8 at 20' },
  { when: 'that Pod is being admitted', pods: [A, B], former: had([A, 8]), admitting: new Set('a'), vacancies: [vacancy(8, [B])], queue: 'a 8 at 1, b 0 at 20' },
  { when: 'the first Pod has capacity elsewhere', pods: [A, B], former: had([A, 3]), promised: promised(3), vacancies: [vacancy(8, [A, B])], queue: 'a 3 at 1, b 8 at 20' },
  { when: 'its capacity is still being reserved', pods: [A, B], ...ACCUMULATES, former: had([A, 3], [B, 1]), vacancies: [vacancy(8, [A, B])], queue: 'a 8 at 1, b 3 at 2' },
  { when: 'the vacancy is too small for that exchange', pods: [A], ...ACCUMULATES, vacancies: [vacancy(8, [A], {}, 0.5)], queue: 'a 3 at 1' },
  { when: 'the small vacancy has an heir', pods: [A], ...ACCUMULATES, vacancies: [vacancy(8, [A], { heir: 'web-new' }, 0.5)], queue: 'a 8 at 1' },
  { when: 'the vacancies have no usable capacity', pods: [A], ...ACCUMULATES, vacancies: [vacancy(8, [A], { isUnusable: true }), vacancy(9, [A], { isRoomless: true })], queue: 'a 3 at 1' },
  { when: 'a gang reserves capacity', pods: [MEMBER], ...ACCUMULATES, vacancies: [vacancy(8, [MEMBER])], queue: 'a 3 at 1' },
  { when: 'a Pod has an ordinal', pods: [NUMBERED], vacancies: [vacancy(8, [NUMBERED])], queue: 'db-1 1 at 10' },
])('if $when, the queue is: $queue', ({ pods, queue, ...facts }) => {
  const nothing = { former: had(), promised: promised(), parts: new Map(), vacancies: [], admitting: new Set<string>(), vacated: [] };
  const { entries, vacated } = decideQueueEntries({ ...nothing, members: membersAmong(pods), nowMs: 100_000, ...facts });
  expect(Array.from(entries, ([uid, { instance, sinceMs }]) => `${uid} ${instance} at ${sinceMs / 1000}`).join(', ')).toBe(queue);
  expect(vacated).toEqual([]);
});

import { expect, test } from '@jest/globals';
import { guestPod, namesOf } from '../../../test/support/guestPod.ts';
import { limitedTo } from '../../../test/support/limitedRole.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import { decideMissedGate } from './decideMissedGate.ts';
import type { RoleTasks } from './rules/givingWay.ts';

/** Each letter is a Pod of one CPU. */
type Row = Partial<Record<keyof RoleTasks | 'missed' | 'others', string>> & {
  readonly when: string;
  readonly limit: number;
  readonly stopped: string;
  readonly repaid?: string;
};

// biome-ignore format: a table
test.each<Row>([
  { when: 'all fit', limit: 2, missed: 'ab', spare: 'ab', stopped: '' },
  { when: 'a needed Pod came last', limit: 1, missed: 'ab', spare: 'a', needed: 'b', stopped: 'a' },
  { when: 'a leaving Pod came first', limit: 1, missed: 'ab', leaving: 'a', spare: 'b', stopped: 'a' },
  { when: 'both are spare', limit: 1, missed: 'ab', spare: 'ab', stopped: 'a' },
  { when: 'a Pod avoided the gate', limit: 1, missed: 'a', others: 'b', spare: 'ab', stopped: 'b' },
  { when: 'there was no outage', limit: 1, others: 'ab', spare: 'ab', stopped: 'b' },
  { when: 'an older spare Pod can give way', limit: 1, missed: 'b', spare: 'a', evictable: 'a', needed: 'b', stopped: '', repaid: 'b' },
  { when: 'it frees capacity for only one', limit: 1, missed: 'bc', spare: 'a', evictable: 'a', needed: 'bc', stopped: 'b', repaid: 'c' },
  { when: 'it cannot be evicted', limit: 1, missed: 'b', spare: 'a', needed: 'b', stopped: 'b' },
  { when: 'the spare Pod is stopped anyway', limit: 1, missed: 'bc', spare: 'b', evictable: 'b', needed: 'ac', stopped: 'c b' },
  { when: 'only a spare Pod lacks quota', limit: 2, missed: 'bc', spare: 'ba', evictable: 'ba', needed: 'c', stopped: 'b' },
])('if $when, "$stopped" is stopped', ({ limit, stopped, repaid = '', ...row }) => {
  const all = new Map(['a', 'b', 'c'].map((name) => [name, taskViewOf(guestPod(name, 'ready'))]));
  const tasks = (names = '') => names.split('').flatMap((name) => all.get(name) ?? []);
  const role = { leaving: tasks(row.leaving), spare: tasks(row.spare), evictable: tasks(row.evictable), needed: tasks(row.needed) };
  const growths = (names = '') => tasks(names).map((after) => ({ after }));
  const consumption = limitedTo(limit, [...role.leaving, ...role.spare, ...role.needed]);
  const plan = decideMissedGate(consumption, { missed: growths(row.missed), others: growths(row.others) }, () => role);
  expect(namesOf(Array.from(plan.overruns.keys(), ({ after }) => after))).toBe(stopped);
  expect(namesOf(plan.repaid.map(({ after }) => after))).toBe(repaid);
});

import { expect, test } from '@jest/globals';
import { rolePath } from '../../../common/model/ids.ts';
import type { TaskGroup } from '../../../common/model/job.ts';
import { waitingGroup } from '../../../test/support/preemptionState.ts';
import {
  type Contender,
  sortPeers,
  withEssentials,
  withPassedUsers,
} from '../scheduler/passes/decideSearchOrder.ts';
import { byTurn, type JobShares, nextTurnOf } from './jobOrder.ts';
import { UserShares } from './userShares.ts';

type Cpus = Readonly<Record<string, number>>;
const TOTAL = { cpus: 100 };

/** The name `a/x/1` is job 1 of user x in namespace a. */
const groupOf = (name: string, more: Partial<TaskGroup> = {}) =>
  waitingGroup({ cpus: 2 }, { jobKey: name, jobUid: name, ...more });
const taskOf = (group: TaskGroup, sinceMs = 0) => ({
  group,
  instance: 0,
  generation: 0,
  podName: group.jobKey,
  sinceMs,
});
const usersWith = (held: Cpus = {}, past: Cpus = {}) =>
  new UserShares({
    total: () => TOTAL,
    accountsOf: ({ jobKey, role }) =>
      role === 'web' ? [jobKey.slice(0, 1), jobKey.slice(0, 3)] : undefined,
    held: (account) => ({ cpus: held[account] ?? 0 }),
    average: (account) => ({ cpus: past[account] ?? 0 }),
  });

// biome-ignore format: a table
test.each<{ rule: string; first: string; held?: Cpus; past?: Cpus; shares?: Partial<JobShares> }>([
  { rule: 'its namespace holds less', first: 'b/y/2', held: { a: 2, b: 1, 'b/y': 1 }, past: { b: 9 } },
  { rule: 'its namespace has used less', first: 'b/y/2', held: { 'b/y': 1 }, past: { a: 2, b: 1 } },
  { rule: 'its user holds less', first: 'a/y/2', held: { 'a/x': 2, 'a/y': 1, 'a/y/2': 1 } },
  { rule: 'its job holds less', first: 'a/x/2', held: { 'a/x/1': 2, 'a/x/2': 1 }, past: { 'a/x/2': 9 } },
  { rule: 'its job has used less', first: 'a/x/2', past: { 'a/x/1': 2, 'a/x/2': 1 } },
  { rule: 'it was drained', first: 'b/y/2', held: { b: 9 }, shares: { isDrained: ({ podName }) => podName === 'b/y/2' } },
  { rule: 'it is essential', first: 'b/y/2', shares: { lackedBy: ({ jobKey }) => Number(jobKey === 'b/y/2'), isDrained: ({ podName }) => podName === 'a/x/1' } },
])('in a fair role, a task passes an older one if $rule', ({ first, held = {}, past = {}, shares: more }) => {
  const shares = { total: TOTAL, users: usersWith(held, past), isFair: () => true, heldBy: (uid: string) => ({ cpus: held[uid] ?? 0 }), averageOf: (uid: string) => ({ cpus: past[uid] ?? 0 }), ...more };
  const order = (terms: JobShares) => byTurn(nextTurnOf(taskOf(groupOf(first), 9), terms), nextTurnOf(taskOf(groupOf('a/x/1')), terms));
  expect(order(shares)).toBeLessThan(0);
  expect(order({ ...shares, isFair: () => false }) < 0).toBe(more !== undefined);
});

test('users are compared only within one role, tier and priority, and by what they have started', () => {
  const users = usersWith({ a: 1 });
  const rivals = [
    {},
    { priority: 1 },
    { tier: 'preemptible' },
    { role: rolePath('other') },
  ] as const;
  expect(
    rivals.map((more) => Math.sign(users.compare(groupOf('a/x'), groupOf('b/y', more)))),
  ).toEqual([1, 0, 0, 0]);
  users.charge(groupOf('b/y'));
  expect(users.compare(groupOf('a/x'), groupOf('b/y'))).toBeLessThan(0);
});

const contender = (
  name: string,
  sinceMs = 0,
  more: Partial<Contender> = {},
  group: Partial<TaskGroup> = {},
): Contender => {
  const task = taskOf(groupOf(name, group), sinceMs);
  return { tasks: [task, task, task], queues: [], ...more };
};
const namesOf = (all: readonly Contender[]) => all.map(({ tasks }) => tasks[0].podName).join(' ');

test('peers search in the order in which their namespaces and users would take turns', () => {
  const order = ['a/x/1', 'a/x/2', 'a/y/1', 'b/z/1', 'b/z/2'].map((name) => contender(name));
  expect(namesOf(sortPeers(order, usersWith({ b: 1 })))).toBe('a/x/1 b/z/1 a/y/1 b/z/2 a/x/2');
  expect(sortPeers(order, undefined)).toEqual(order);
});

test('among peers, successors go first, and then the essential tasks of services', () => {
  const all = [
    contender('job'),
    contender('high', 0, {}, { priority: 1 }),
    contender('service'),
    contender('gang', 0, {}, { gang: { minCount: 3 } }),
    contender('successor', 0, { isSuccessor: true }),
  ];
  const cut = withEssentials(all, ({ jobKey }) => (jobKey === 'job' ? 0 : 2));
  expect(cut.map(({ tasks }) => tasks.length)).toEqual([3, 3, 2, 3, 3]);
  expect(namesOf(sortPeers(cut, undefined))).toBe('successor high service gang job');
});

test('a user whom the chosen groups would pass counts as having waited as long as they have', () => {
  const [early, late, passed, behind] = [
    contender('a/x/1', 5),
    contender('a/x/2', 7),
    contender('b/y/1', 8),
    contender('b/y/2', 9),
  ];
  const all = [early, late, behind, passed];
  expect(withPassedUsers([late, early], all, usersWith({ a: 1 }))).toEqual([
    late,
    early,
    { ...passed, behindSinceMs: 5 },
  ]);
  expect(withPassedUsers([late], all, usersWith())).toEqual([late]);
});

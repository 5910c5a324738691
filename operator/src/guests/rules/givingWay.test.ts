import { expect, test } from '@jest/globals';
import { type GuestShape, guestPod, namesOf } from '../../../../test/support/guestPod.ts';
import { Essentials } from '../../placement/preemption/essentials.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { sortRoleTasks, spareFirst } from './givingWay.ts';

const task = (name: string, shape: GuestShape = {}, more: Partial<TaskView> = {}) => ({
  ...taskViewOf(guestPod(name, 'ready', { owner: `Job/${name}`, ...shape })),
  ...more,
});
const replica = (name: string) => task(name, { owner: 'Deployment/web' });
const sorted = (tasks: readonly TaskView[]) =>
  sortRoleTasks(tasks, {
    isLeaving: ({ deleting }) => deleting,
    termsOf: ({ key }) => (key === 'apps/member' ? { gang: { minCount: 2 } } : undefined),
  });

test.each([
  [
    'the lower tier',
    task('z', { guest: { priority: 9 } }),
    task('a', { guest: { tier: 'production' } }),
  ],
  [
    'the lower priority',
    task('z', { guest: { priority: 1 } }),
    task('a', { guest: { priority: 2 }, createdMs: 1000 }),
  ],
  ['the younger Pod', task('z', { createdMs: 2000 }), task('a', { createdMs: 1000 })],
  ['the first name', task('a'), task('z')],
])('%s gives way first', (_rule, first, second) => {
  expect(sorted([second, first]).spare).toEqual([first, second]);
  expect(sorted([first, second]).spare).toEqual([first, second]);
});

test.each([
  ['is protected', task('a', {}, { protectedBy: 'a budget' })],
  ['cannot be evicted', task('a', { guest: { isEvictable: false } })],
  ['is in a gang', task('a', { guest: { gang: { size: 2 } } })],
  ['is in the gang of its workload', task('member')],
  ['is production', task('a', { guest: { tier: 'production' } })],
  ['uses a reservation', task('a', {}, { reserved: { cpus: 1000 } })],
])('a spare task that %s is not evicted', (_why, spare) => {
  expect(sorted([spare])).toEqual({ leaving: [], spare: [spare], evictable: [], needed: [] });
});

test('a service needs its last replica, and the cluster its system Pods', () => {
  const system = task('agent', { owner: 'DaemonSet/agent' });
  const lists = sorted([system, replica('b'), replica('c'), task('d', {}, { deleting: true })]);
  expect(Object.values(lists).map(namesOf)).toEqual(['d', 'b', 'b', 'c agent']);
});

test('the last replica of a service goes after all spare tasks', () => {
  const tasks = [task('c'), replica('a'), task('b')];
  expect(
    namesOf(
      spareFirst(
        tasks,
        Essentials.among(tasks, () => undefined),
      ),
    ),
  ).toBe('b c a');
});

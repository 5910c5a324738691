import { expect, test } from '@jest/globals';
import { rolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import type { Burst } from '../../../../common/schema/crd/accumulation.ts';
import { serviceKey } from '../../../../test/support/placement/serviceKey.ts';
import { cpuAgent, cpuTask, poolAgent } from '../../../../test/support/placement/smallCluster.ts';
import {
  preemptionState,
  type TaskSetting,
  waitingGroup,
} from '../../../../test/support/preemptionState.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { sharesPool, workloadUidOf } from './burstCover.ts';

const owner = (uid: string, more: Partial<Burst> = {}) => ({
  uid,
  key: `key/${uid}`,
  records: {
    burst: {
      phase: 'Running',
      role: 'batch',
      resources: { cpus: '2' },
      tasks: 1,
      since: '',
      until: '',
      against: ['ahead'],
      ...more,
    } as Burst,
  },
});
const task = (name: string, cpus = 2, more: TaskSetting = {}) =>
  cpuTask(name, cpus, 'A', { job: 'big', ...more });
const coverOf = (tasks: readonly TaskView[], ...bursts: ReturnType<typeof owner>[]) =>
  preemptionState({ agents: [cpuAgent('A', 9)], tasks, bursts }).forecast.bursts;
const groupOf = (role: string, cpus = 2, more: Partial<TaskGroup> = {}) =>
  waitingGroup({ cpus: cpus * 1000 }, { role: rolePath(role), jobUid: 'big', ...more });
const SMALL = [task('a', 1), task('b', 1)];

// biome-ignore format: a table
test.each<{ when: string; tasks: TaskView[]; count?: number; minCount?: number; isNeeded: boolean; awaits: boolean }>([
  { when: 'it is the only task', tasks: [task('a')], isNeeded: true, awaits: false },
  { when: 'another task could stand for it', tasks: [task('a'), task('b')], isNeeded: false, awaits: false },
  { when: 'that one is smaller', tasks: [task('a'), task('b', 1)], isNeeded: true, awaits: false },
  { when: 'it is smaller itself', tasks: [task('a', 1)], isNeeded: false, awaits: true },
  { when: 'it is stopping', tasks: [task('a', 2, { deleting: true })], isNeeded: false, awaits: true },
  { when: 'it runs in another role', tasks: [task('a', 2, { role: 'other' })], isNeeded: false, awaits: true },
  { when: 'it belongs to other work', tasks: [task('a', 2, { job: 'other' })], isNeeded: false, awaits: true },
  { when: 'its gang is at its minimum', tasks: SMALL, count: 2, minCount: 2, isNeeded: true, awaits: false },
  { when: 'its gang has a spare member', tasks: [...SMALL, task('c', 1)], count: 2, minCount: 2, isNeeded: false, awaits: false },
  { when: 'the minimum has grown beyond the burst', tasks: SMALL, count: 2, minCount: 3, isNeeded: false, awaits: false },
  { when: 'its gang lacks a member', tasks: SMALL, count: 3, minCount: 3, isNeeded: true, awaits: true },
])('if $when, a burst of 2 CPUs needs a task: $isNeeded, and awaits work: $awaits', ({ tasks, count = 1, minCount, isNeeded, awaits }) => {
  const cover = coverOf(tasks, owner('big', { tasks: count }));
  expect(cover.needs(tasks[0] as TaskView, minCount ? { minCount } : undefined)).toBe(isNeeded);
  expect([cover.awaits(groupOf('batch')), cover.keepsRoomFor(groupOf('batch'))]).toEqual([awaits, awaits]);
  expect(cover.awaits(groupOf('other'))).toBe(false);
});

// biome-ignore format: a table
test.each([
  ['a role that was ahead', groupOf('ahead'), false],
  ['another role', groupOf('behind'), true],
  ['a service that is down', groupOf('ahead', 1, { jobKey: serviceKey('s'), jobUid: 's' }), true],
  ['a task that a framework may not want', groupOf('behind', 1, { offer: { isGuess: true } as never }), false],
])('whether a burst yields to %s', (_who, rival, yields) => {
  const running = task('a');
  const cover = coverOf([running], owner('big'));
  expect([cover.yieldsTo(running, rival), cover.yieldsTo(groupOf('batch'), rival), cover.anyYieldsTo(rival)]).toEqual([yields, yields, yields]);
  expect(cover.yieldsTo(task('b', 2, { job: 'other' }), rival)).toBe(false);
});

test('a follower keeps no room while the burst before it runs', () => {
  const bursts = [owner('first'), owner('third'), owner('big', { follows: 'key/first' })];
  const keeps = (job: string) =>
    coverOf([task('a', 2, { job })], ...bursts).keepsRoomFor(groupOf('batch'));
  expect(['first', 'third'].map(keeps)).toEqual([false, true]);
});

test('a burst without a pool may use any', () => {
  expect([
    sharesPool({}, 'a'),
    sharesPool({ pool: 'a' }, undefined),
    sharesPool({ pool: 'a' }, 'a'),
    sharesPool({ pool: 'a' }, 'b'),
  ]).toEqual([true, true, true, false]);
});

test('one burst that yields is enough, and a workload without a burst has no tasks in one', () => {
  const owners = [
    owner('big'),
    owner('open', { against: [] }),
    { uid: 'none', key: 'none', records: {} },
  ];
  const { bursts } = preemptionState({
    agents: [cpuAgent('A', 9)],
    tasks: [],
    bursts: owners,
  }).forecast;
  expect([bursts.anyYieldsTo(groupOf('ahead')), bursts.tasksOf('none')]).toEqual([true, []]);
});

test('a victim no longer counts in its burst', () => {
  const tasks = [task('a'), task('b')];
  const { forecast } = preemptionState({
    agents: [cpuAgent('A', 9)],
    tasks,
    bursts: [owner('big')],
  });
  forecast.toggle(tasks[0] as TaskView);
  expect(forecast.bursts.tasksOf('big')).toEqual(tasks.slice(1));
});

// biome-ignore format: a table
test.each([['a', 1, true], ['b', 1, false], ['b', 2, true]])('a burst in pool %s for %d tasks has a task in pool a: %s', (pool, tasks, has) => {
  const running = task('a');
  const { forecast } = preemptionState({ agents: [poolAgent('A', 9, 'a')], tasks: [running], bursts: [owner('big', { pool, tasks })] });
  expect(forecast.bursts.has(running)).toBe(has);
});

test("a task without a job belongs to its Pod's owner", () => {
  const bare = task('a', 2, { jobUid: undefined });
  const owners = [undefined, [], [{ apiVersion: 'v1', kind: 'Set', name: 'set', uid: 'owner' }]];
  const uids = owners.map((ownerReferences) =>
    workloadUidOf({
      ...bare,
      pod: {
        ...bare.pod,
        metadata: { ...bare.pod.metadata, ...(ownerReferences && { ownerReferences }) },
      },
    }),
  );
  expect(uids).toEqual(['', '', 'owner']);
});

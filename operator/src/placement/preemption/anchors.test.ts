import { expect, test } from '@jest/globals';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { keysOf, task } from '../../../../test/support/placement/evictions.ts';
import {
  awayFrom,
  cpuAgent,
  nearTo,
  spreadOver,
} from '../../../../test/support/placement/smallCluster.ts';
import { preemptionState, waitingGroup } from '../../../../test/support/preemptionState.ts';
import type { AllocatorAgent } from '../../allocator/types.ts';
import type { TaskView } from '../../tasks/taskView.ts';

const [A, B, C] = [
  cpuAgent('A', 4, { zone: 'x' }),
  cpuAgent('B', 4, { zone: 'x' }),
  cpuAgent('C', 4, { zone: 'y' }),
];
const groupWith = (more: Partial<TaskGroup>) => waitingGroup({ cpus: 1000 }, more);
const [NEAR, SPREAD, AWAY] = [nearTo('db', 'zone'), spreadOver('zone'), awayFrom('db', 'zone')];
const db = (name: string, agent: string) => task(name, 1, agent, { job: 'db' });
const vip = (name: string, agent: string) => task(name, 1, agent, { job: 'vip' });
const OTHER_JOB = { jobKey: 'Job/apps/other' };

// biome-ignore format: a table
test.each<{ when: string; rules: Partial<TaskGroup>; searching?: Partial<TaskGroup>; on?: AllocatorAgent[]; tasks: TaskView[]; anchors: string; mayExist?: boolean }>([
  { when: 'it needs a Pod in its zone', rules: NEAR, tasks: [db('b', 'B'), db('c', 'C'), task('x', 1)], anchors: 'b' },
  { when: 'that Pod has a twin', rules: NEAR, tasks: [db('a', 'A'), db('b', 'B')], anchors: '' },
  { when: 'another job searches', rules: NEAR, searching: OTHER_JOB, tasks: [db('a', 'A'), db('b', 'B'), db('c', 'C'), task('x', 1)], anchors: 'a b' },
  { when: 'its rule fails anyway', rules: NEAR, tasks: [db('c', 'C')], anchors: '' },
  { when: 'a second one needs a Pod in the other zone', rules: NEAR, on: [A, C], tasks: [db('b', 'B'), db('c', 'C')], anchors: 'b c' },
  { when: 'a Pod in the other zone keeps the spread', rules: SPREAD, tasks: [vip('b', 'B'), vip('c', 'C')], anchors: 'c' },
  { when: 'the spread has capacity without it', rules: SPREAD, tasks: [vip('c', 'C')], anchors: '' },
  { when: 'another job meets that spread', rules: SPREAD, searching: OTHER_JOB, tasks: [vip('b', 'B'), vip('c', 'C')], anchors: '', mayExist: false },
  { when: 'it only avoids Pods', rules: AWAY, tasks: [db('c', 'C')], anchors: '', mayExist: false },
  { when: 'it has no rules', rules: {}, tasks: [db('b', 'B')], anchors: '', mayExist: false },
])('a task that is planned on A needs "$anchors" if $when', ({ rules, searching: other, on = [A], tasks, anchors, mayExist = true }) => {
  const { forecast } = preemptionState({ agents: [A, B, C], tasks });
  const group = groupWith(rules);
  const searching = other ? groupWith(other) : group;
  const found = () => keysOf(tasks.filter((each) => forecast.anchors?.has(each, searching)));
  const placed = on.map((agent) => forecast.place(group, agent));
  expect([found(), found(), forecast.anchors?.mayExistFor(searching)]).toEqual([anchors, anchors, mayExist]);
  for (const each of placed) forecast.unplace(each);
  expect(found()).toBe('');
});

const FOREIGN = {
  ...vip('foreign', 'A'),
  pod: {
    ...vip('foreign', 'A').pod,
    metadata: { name: 'foreign', namespace: 'other', labels: { app: 'vip' } },
  },
};

// biome-ignore format: a table
test.each<[string, Partial<TaskGroup>, string]>([
  ['an affinity', NEAR, 'db'],
  ['a spread rule', SPREAD, 'vip'],
  ['an anti-affinity', AWAY, ''],
  ['no rule', {}, ''],
])('the Pods that count for %s', (_what, rules, counted) => {
  const tasks = [db('db', 'C'), vip('vip', 'C'), FOREIGN];
  const { anchors } = preemptionState({ agents: [A, C], tasks }).forecast;
  expect(keysOf(tasks.filter((each) => anchors?.countsFor(each, groupWith(rules))))).toBe(counted);
});

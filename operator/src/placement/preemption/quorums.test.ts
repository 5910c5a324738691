import { expect, test } from '@jest/globals';
import { GRADE } from '../../../../common/model/grade.ts';
import { agentId } from '../../../../common/model/ids.ts';
import {
  asGuest,
  keysOf,
  type Setting,
  several,
  task,
} from '../../../../test/support/placement/evictions.ts';
import { serviceKey } from '../../../../test/support/placement/serviceKey.ts';
import { groupOf } from '../../../../test/support/placement/sharedCluster.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { Essentials } from './essentials.ts';
import { Members, Quorums } from './quorums.ts';
import { TaskIndex } from './taskIndex.ts';

const replica = (name: string, cpus: number, more: Setting = {}) =>
  task(name, cpus, 'A', { job: 's', isService: true, ...more });
const underBudget = (desiredHealthy: number, ...tasks: TaskView[]) =>
  tasks.map((own) => ({ ...own, pod: { ...own.pod, budget: { name: 'pdb', desiredHealthy } } }));
const inOrder = (more: Setting) => [
  replica('a', 1, more),
  replica('b', 1, more),
  replica('c', 2, more),
];

/** Gives the tasks to an index, and then the first `kept` of them. */
function indexOf(tasks: readonly TaskView[], kept = tasks.length): TaskIndex {
  const index = new TaskIndex();
  for (const some of [tasks, tasks.slice(0, kept)])
    index.update([[agentId('A'), some]], (each) => each, 0);
  return index;
}

// biome-ignore format: a table
test.each<{ when: string; tasks: TaskView[]; kept?: number; graded: string }>([
  { when: 'a service has two sizes', tasks: inOrder({}), graded: '0/0 0/0 1/1' },
  { when: 'it needs two', tasks: inOrder({ rolloutSize: 2 }), graded: '0/1 0/1 1/1' },
  { when: 'its large replica has ended', tasks: inOrder({}), kept: 2, graded: '1/1 1/1' },
  { when: 'that replica is stopping', tasks: [replica('a', 1), replica('c', 2, { deleting: true })], graded: '1/1 0/0' },
  { when: 'equal replicas differ in their tolerations', tasks: ['z', 'a'].map((key) => replica(key, 1, { spec: { tolerations: [{ key }] } })), graded: '0/0 1/1' },
  { when: 'a budget covers two services', tasks: underBudget(0, replica('a', 1), replica('b', 1, { job: 't' }), replica('c', 1, { job: 't' })), graded: '2/2 2/2 2/2' },
  { when: 'a budget needs more than the service', tasks: underBudget(1, ...inOrder({})), graded: '1/1 1/1 1/1' },
  { when: 'a replica is essential by itself', tasks: [asGuest(task('a', 1), { ownsPods: true, isTierNamed: true }, 'Deployment')], graded: '0/1' },
])('if $when, the classes of the tasks count $graded as exempt/essential', ({ tasks, kept, graded }) => {
  const index = indexOf(tasks, kept);
  const counts = tasks.slice(0, kept).map((each) => [GRADE.exempt, GRADE.essential].map((grade) => index.classOf(each).graded?.[grade] ?? 0).join('/'));
  expect(counts.join(' ')).toBe(graded);
});

// biome-ignore format: a table
test.each([[0, 1, []], [2, 1, ['s']], [2, 0, []]])('with a rollout of %d and %d Pods, the services %j roll out', (rolloutSize, kept, keys) => {
  expect([...indexOf(underBudget(1, replica('a', 1, { rolloutSize })), kept).quorums.rollingOut]).toEqual(keys);
});

test('a task that has ended has no stake, and leaves no quorum behind', () => {
  const last = replica('a', 1);
  const { quorums } = indexOf([last], 0);
  expect(quorums.stakeOf(last)).toEqual({ grade: GRADE.spare });
  expect(quorums.membersOf('s')).toBe(quorums.membersOf('unknown'));
});

test('members count each task once, and only the serving ones as ready', () => {
  const [members, ready, gone] = [new Members(), replica('a', 1), replica('b', 1)];
  for (const each of [
    ready,
    ready,
    gone,
    replica('c', 1, { readySinceMs: undefined }),
    replica('d', 1, { terminal: true }),
  ])
    members.change(each, 1);
  for (const each of [gone, gone]) members.change(each, -1);
  expect([
    keysOf(members.tasks),
    members.reached.serving,
    members.byAgent.get(agentId('A')),
  ]).toEqual(['a c d', 1, 3]);
});

test("a service without Pods lacks what its workload's terms say", () => {
  const essentials = new Essentials(new Quorums(() => ({ minAvailable: 2 })));
  expect(essentials.lackedBy(groupOf('web', 1, { jobKey: serviceKey('s') }))).toBe(3);
});

// biome-ignore format: a table
test.each([[['a'], GRADE.exempt], [['a', 'b'], GRADE.spare]])('in a service of the gangs %j, a member takes its whole gang with it', (jobs, grade) => {
  const tasks = jobs.flatMap((job) => several(job, 2, 1)).map((each) => {
    const guest = asGuest(each, { owner: { kind: 'LeaderWorkerSet', name: 'llm' } }, 'StatefulSet');
    return { ...guest, pod: { ...guest.pod, budget: { name: 'pdb', desiredHealthy: 0 } } };
  });
  expect(Essentials.among(tasks).judge(tasks[0] as TaskView).grade).toBe(grade);
});

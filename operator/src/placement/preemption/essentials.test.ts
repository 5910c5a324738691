import { expect, test } from '@jest/globals';
import { GRADE } from '../../../../common/model/grade.ts';
import { ADMISSION_GATE } from '../../../../common/model/guest.ts';
import { rolePath } from '../../../../common/model/ids.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { serviceKey } from '../../../../test/support/placement/serviceKey.ts';
import { cpuTask } from '../../../../test/support/placement/smallCluster.ts';
import { type TaskSetting, waitingGroup } from '../../../../test/support/preemptionState.ts';
import type { OwnerTerms } from '../../tasks/essential.ts';
import { stakeOf } from '../../tasks/essential.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { Essentials } from './essentials.ts';
import { type GradedClass, Quorums } from './quorums.ts';

const replica = (name: string, more: TaskSetting = {}) =>
  cpuTask(name, 1, 'A', { job: 's', isService: true, ...more });
const [A, B, C] = ['a', 'b', 'c'].map((name) => replica(name)) as [TaskView, TaskView, TaskView];
const UNREADY = replica('u', { readySinceMs: undefined });
const launching = (pod: Partial<Pod>): TaskView => ({
  ...replica('l', { readySinceMs: undefined }),
  pod: { ...UNREADY.pod, ...pod },
});
const UNCREATED = launching({ metadata: { name: 'l', namespace: 'apps' } });
const GATED = launching({
  spec: { ...UNREADY.pod.spec, schedulingGates: [{ name: ADMISSION_GATE }] },
});
const underBudget = (task: TaskView, desiredHealthy: number): TaskView => ({
  ...task,
  pod: { ...task.pod, budget: { name: 'pdb', desiredHealthy } },
});
const SERVICE = waitingGroup({}, { jobKey: serviceKey('s'), jobUid: 's' });

// biome-ignore format: a table
test.each<{ when: string; tasks: TaskView[]; terms?: OwnerTerms; removed?: TaskView[]; beside?: TaskView[]; grade: keyof typeof GRADE; isMargin: boolean; isForBudget?: boolean }>([
  { when: 'it is the last', tasks: [A, replica('d', { deleting: true }), replica('e', { terminal: true })], grade: 'exempt', isMargin: false },
  { when: 'another serves', tasks: [A, B], grade: 'spare', isMargin: true },
  { when: 'the other is not ready', tasks: [A, UNREADY], grade: 'exempt', isMargin: false },
  { when: 'it is not ready itself', tasks: [UNREADY, replica('v', { readySinceMs: undefined })], grade: 'spare', isMargin: true },
  { when: 'it is not ready, and the other has no Pod yet', tasks: [UNREADY, UNCREATED], grade: 'exempt', isMargin: false },
  { when: 'it is not ready, and the other still has its gate', tasks: [UNREADY, GATED], grade: 'exempt', isMargin: false },
  { when: 'it still has its gate, and the other has no Pod yet', tasks: [GATED, UNCREATED], grade: 'spare', isMargin: true },
  { when: 'only one with a gate is a victim', tasks: [UNREADY, A, GATED, UNCREATED], removed: [GATED], beside: [UNCREATED], grade: 'spare', isMargin: true },
  { when: 'the other is a victim', tasks: [A, B], removed: [B], grade: 'exempt', isMargin: false },
  { when: 'the other is about to be one', tasks: [UNREADY, A], beside: [A], grade: 'exempt', isMargin: false },
  { when: 'a victim is named twice', tasks: [A, B, C], removed: [B], beside: [B, replica('x', { job: 'other' })], grade: 'spare', isMargin: true },
  { when: 'the service needs two', tasks: [A, B], terms: { minAvailable: 2 }, grade: 'essential', isMargin: false },
  { when: 'only a drain needs it', tasks: [A, B, C], terms: { minAvailable: 2 }, grade: 'essential', isMargin: true },
  { when: 'a budget needs it', tasks: [A, B].map((task) => underBudget(task, 1)), grade: 'exempt', isMargin: true, isForBudget: true },
  { when: 'the others are stopping or have ended, and it is not ready', tasks: [UNREADY, replica('d', { deleting: true }), replica('e', { terminal: true })], grade: 'exempt', isMargin: false },
  { when: 'it is not ready, and the other is a victim', tasks: [UNREADY, A], removed: [A], grade: 'exempt', isMargin: false },
  { when: 'only an unready one is about to be a victim', tasks: [A, B, UNREADY], beside: [UNREADY], grade: 'spare', isMargin: true },
])('a replica is $grade if $when', ({ tasks, terms, removed = [], beside, grade, isMargin, isForBudget = false }) => {
  const essentials = Essentials.among(tasks, () => terms);
  for (const task of removed) essentials.setRemoved(task, true);
  expect(essentials.judge(tasks[0] as TaskView, beside)).toMatchObject({ grade: GRADE[grade], isMargin, isForBudget });
});

test('a waiting task has the grade that it will have once it runs', () => {
  const essentials = Essentials.among([A], () => ({ minAvailable: 1 }));
  expect(essentials.lackedBy(SERVICE)).toBe(1);
  expect([essentials.place(SERVICE, 1), essentials.place(SERVICE, 1)]).toEqual([
    GRADE.essential,
    GRADE.spare,
  ]);
  expect(essentials.lackedBy(SERVICE)).toBe(0);
  expect([essentials.place(SERVICE, -1), essentials.place(SERVICE, -1)]).toEqual([
    GRADE.spare,
    GRADE.essential,
  ]);
  expect([
    essentials.setRemoved(A, true),
    essentials.lackedBy(SERVICE),
    essentials.setRemoved(A, false),
  ]).toEqual([GRADE.exempt, 2, GRADE.exempt]);
  expect(essentials.lackedBy(waitingGroup({}))).toBe(0);
});

test('a rollout grows up to its bound, but not at the cost of another rollout', () => {
  const grows = (growsTo?: number) =>
    Essentials.among([A, B]).isGrowing({ ...SERVICE, ...(growsTo && { growsTo }) });
  expect([undefined, 2, 3].map(grows)).toEqual([false, false, true]);
  expect(
    [0, 2].map((rolloutSize) => Essentials.among([A], () => ({ rolloutSize })).yieldsToGrowth(A)),
  ).toEqual([true, false]);
});

test('an agent is sparse if it has less than its part of a service', () => {
  const lone = replica('l', { agent: 'B' });
  const essentials = Essentials.among([A, B, lone]);
  const cases = [
    [lone, []],
    [A, []],
    [lone, [A]],
    [B, [A]],
  ] as const;
  expect(cases.map(([task, beside]) => essentials.isOnSparseAgent(task, beside))).toEqual([
    true,
    false,
    false,
    false,
  ]);
  essentials.setRemoved(A, true);
  expect([lone, B].map((task) => essentials.isOnSparseAgent(task, []))).toEqual([false, false]);
});

function counted(tasks: readonly TaskView[], terms: OwnerTerms) {
  const quorums = new Quorums();
  const running: GradedClass = {
    id: 'c',
    key: 'c',
    role: rolePath('batch'),
    tier: 'preemptible',
    priority: 0,
    resources: {},
    minCount: 1,
  };
  const count = (task: TaskView, by: 1 | -1) =>
    quorums.count(task, { stake: stakeOf(task, terms), running }, by);
  for (const task of tasks) count(task, 1);
  quorums.regrade();
  return { quorums, running, count };
}

// biome-ignore format: a table
test.each<[string, TaskView[], OwnerTerms, number, number]>([
  ['its last Pod', [A, B, C], {}, 1, 1],
  ['its minimum and one more', [A, B, C, UNREADY], { minAvailable: 2 }, 1, 3],
  ['no more than it has', [A, B], { minAvailable: 5 }, 1, 2],
  ['a Pod once, if a budget needs it too', [A, B, C].map((task) => underBudget(task, 1)), {}, 2, 2],
])('as exempt, and as at least essential, a service counts %s', (_what, tasks, terms, exempt, essential) => {
  const { quorums, running, count } = counted(tasks, terms);
  const counts = () => [GRADE.exempt, GRADE.essential].map((grade) => running.graded?.[grade] ?? 0);
  expect(counts()).toEqual([exempt, essential]);
  for (const task of tasks) count(task, -1);
  quorums.regrade();
  expect(counts()).toEqual([0, 0]);
});

test.each([
  { rolloutSize: 3, role: 'batch', extra: 'young' },
  { rolloutSize: 3, role: 'other', extra: undefined },
  { rolloutSize: 4, role: 'batch', extra: undefined },
  { rolloutSize: 0, role: 'batch', extra: undefined },
])(
  'with three of $rolloutSize Pods of a rollout, the extra Pod in $role is $extra',
  ({ rolloutSize, role, extra }) => {
    const { quorums } = counted([A, replica('young', { createdAtMs: 5 }), B], { rolloutSize });
    expect(new Essentials(quorums).extraPodIn(role)?.key).toBe(extra);
  },
);

test('an agent becomes sparse with its victims', () => {
  const far = ['x', 'y'].map((name) => replica(name, { agent: 'B' }));
  const essentials = Essentials.among([A, B, ...far]);
  expect([[], [B]].map((beside) => essentials.isOnSparseAgent(A, beside))).toEqual([false, true]);
  essentials.setRemoved(B, true);
  expect(essentials.isOnSparseAgent(A, [])).toBe(true);
});

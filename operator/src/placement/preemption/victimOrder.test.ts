import { expect, test } from '@jest/globals';
import { rolePath } from '../../../../common/model/ids.ts';
import { type GuestShape, guestPod } from '../../../../test/support/guestPod.ts';
import { asGuest, budgetOf } from '../../../../test/support/placement/evictions.ts';
import { cpuAgent, cpuTask } from '../../../../test/support/placement/smallCluster.ts';
import {
  type ClusterSetting,
  preemptionState,
  roleWith,
  type TaskSetting,
} from '../../../../test/support/preemptionState.ts';
import { type TaskView, taskViewOf } from '../../tasks/taskView.ts';
import { compareDamage } from './damage.ts';
import { COUNT } from './searchVictims.ts';
import { expectEnd } from './state.ts';
import type { Standing } from './taskIndex.ts';

const AGENTS = [cpuAgent('A', 50), cpuAgent('B', 50)];
/** The fixture reads a task's standing from the task itself. */
const task = (name: string, more: TaskSetting & Partial<Omit<Standing, 'role'>> = {}, cpus = 1) =>
  cpuTask(name, cpus, 'A', more);
const several = (job: string, count: number, more: Parameters<typeof task>[1] = {}) =>
  Array.from({ length: count }, (_, at) => task(`${job}${at}`, { job, ...more }));
const guest = (name: string, shape: GuestShape = {}, more: Partial<Standing> = {}): TaskView => ({
  ...taskViewOf(
    guestPod(name, 'ready', {
      owner: `Deployment/${name}`,
      ...shape,
      spec: { nodeName: 'A', ...shape.spec },
      guest: { role: rolePath('batch'), set: name, ...shape.guest },
    }),
  ),
  ...more,
});
const SERVICE = { isService: true };
const TWO = [task('x'), task('y')];
const [GANG, ELASTIC] = [
  several('g', 3, { gang: { minCount: 3 } }),
  several('e', 3, { gang: { minCount: 2 } }),
];
const DRAINABLE = several('d', 2, SERVICE);
const SPREAD = [
  ...several('s', 2, SERVICE),
  task('lone', { ...SERVICE, job: 's', agent: 'B', createdAtMs: 9 }),
];
const slow = (terminationGracePeriodSeconds: number) => ({
  spec: { terminationGracePeriodSeconds },
});
const OWNS = { guest: { ownsPods: true } } as const;
const [R1, R2] = [{ role: 'r1' }, { role: 'r2' }];
const PARTS = ['a', 'b'].map((name) => ({ name, minCount: 1, resources: {} }));
const ofPart = (part: string, count: number) =>
  several(part, count, {
    jobUid: 'g',
    gang: { minCount: 2, parts: PARTS, part, needsEachPart: true },
  }).map((each) => asGuest(each, { gang: { size: 2, part } }));
const [WORKERS, LAUNCHER] = [ofPart('a', 3), ofPart('b', 1)];
const STOPPING = task('stopping', { role: 'r', deleting: true }, 2);
const LARGE = [task('large', R1, 5)];

interface Row extends Partial<ClusterSetting> {
  readonly rule: string;
  readonly better: readonly TaskView[];
  readonly worse: readonly TaskView[];
  readonly others?: readonly TaskView[];
  /** Those of the others that are victims already. */
  readonly lost?: readonly TaskView[];
  /** Those of the others that were victims for a while. */
  readonly kept?: readonly TaskView[];
}

// In each row, a later criterion would choose the other way.
// biome-ignore format: a table
test.each<Row>([
  { rule: 'fewer production tasks', better: [task('a')], worse: [task('b', { tier: 'production' })], refusedBefore: ['a'] },
  { rule: 'no refused task', better: [task('a')], worse: [task('b', { tier: 'revocable' })], refusedBefore: ['b'] },
  { rule: 'a lower tier', better: several('r', 2, { tier: 'revocable' }), worse: [task('b')] },
  { rule: 'no last replica', better: TWO, worse: [task('b', SERVICE)] },
  { rule: 'not both replicas', better: [...TWO, task('z')], worse: DRAINABLE },
  { rule: 'not the replica that a victim leaves', better: TWO, worse: DRAINABLE.slice(1), others: DRAINABLE.slice(0, 1), lost: DRAINABLE.slice(0, 1) },
  { rule: 'fewer dependent Pods', better: [guest('a', OWNS, { dependants: 1 })], worse: [guest('b', { ...OWNS, createdMs: 9000 }, { dependants: 2 })] },
  { rule: 'no task whose replacement would take a last replica', better: TWO, worse: [task('b', { priority: 1, role: 'r' })], others: [task('c', { ...SERVICE, role: 'r' }), task('big', { role: 'other' }, 9)] },
  { rule: 'that one, if its role has a spare task too', better: [task('b', { priority: 1, role: 'r' })], worse: TWO, others: [task('c', { ...SERVICE, role: 'r' }), task('d', { role: 'r' }, 2)] },
  { rule: 'that one, if the replica is too small for it', better: [task('b', { priority: 1, role: 'r' }, 2)], worse: TWO, others: [task('c', { ...SERVICE, role: 'r' })] },
  { rule: 'no store', better: [guest('a')], worse: [guest('b', { createdMs: 9000, spec: { containers: [{ name: 'db', image: 'postgres' }] } })] },
  { rule: 'a margin before a last replica', better: DRAINABLE.slice(1), worse: [task('b', { ...SERVICE, createdAtMs: 9 })], others: DRAINABLE.slice(0, 1), minAvailable: { d: 1 } },
  { rule: 'a task without retries before a margin', better: [task('a', { hasNoRetries: true }), task('c')], worse: DRAINABLE.slice(1), others: DRAINABLE.slice(0, 1), minAvailable: { d: 1 } },
  { rule: 'a gang before a task without retries', better: GANG, worse: [task('b', { hasNoRetries: true })] },
  { rule: 'no broken gang', better: several('p', 4, slow(999)), worse: GANG.slice(0, 1), others: GANG.slice(1) },
  { rule: 'the smaller gang', better: ELASTIC.slice(1, 2), worse: GANG.slice(0, 1), others: [...GANG.slice(1), ...ELASTIC.toSpliced(1, 1)], lost: ELASTIC.slice(0, 1) },
  { rule: 'a spare member', better: ELASTIC.slice(0, 1), worse: TWO, others: ELASTIC.slice(1) },
  { rule: 'not the member after it', better: TWO, worse: ELASTIC.slice(1, 2), others: ELASTIC.toSpliced(1, 1), lost: ELASTIC.slice(0, 1) },
  { rule: 'the members of a gang that is broken anyway', better: GANG.slice(1), worse: [task('b', { createdAtMs: 9 })], others: GANG.slice(0, 1), lost: GANG.slice(0, 1) },
  { rule: 'no slow task', better: several('p', 2, slow(120)), worse: [task('b', slow(121))] },
  { rule: 'the role with the higher share', better: [task('a', { ...R2, priority: 9 }, 2)], worse: [task('b', R1)] },
  { rule: 'the role with the higher weighted share', better: [task('a', R2, 2)], worse: [task('b', { ...R1, createdAtMs: 9 }, 3)], roles: [roleWith('r1', { weightMilli: 2000 })] },
  { rule: 'a role beyond its guarantee', better: [task('a', R2)], worse: [task('b', { ...R1, createdAtMs: 9 }, 3)], roles: [roleWith('r1', { guarantees: { cpus: 3000 } })] },
  { rule: 'a role whose guarantee is for other resources', better: [task('a', R2, 3)], worse: [task('b', { ...R1, createdAtMs: 9 })], roles: [roleWith('r2', { guarantees: { gpus: 3000 } })] },
  { rule: 'the role with the higher share after its losses', better: [task('a', R2, 2)], worse: [task('b', { ...R1, createdAtMs: 9 })], others: LARGE, lost: LARGE },
  { rule: 'lower priorities', better: [task('a', { priority: 1 })], worse: [task('b', { priority: 2, createdAtMs: 9 })] },
  { rule: 'a replica that leaves its service spread', better: SPREAD.slice(0, 1), worse: SPREAD.slice(2), others: SPREAD.slice(1, 2) },
  { rule: 'the task that started later', better: [task('a', { startedAtMs: 9 }, 2)], worse: [task('b', { createdAtMs: 8 })] },
  { rule: 'the smaller task, with 4 GiB as one CPU', better: [task('a', {}, 2)], worse: [{ ...task('b'), resources: { cpus: 1000, mem: 4 * 2 ** 30 } }] },
  { rule: 'one production task, not two', better: [task('a', { tier: 'production' })], worse: several('p', 2, { tier: 'production' }), refusedBefore: ['a'] },
  { rule: 'the spare members of one part, not the last of another', better: WORKERS.slice(1), worse: [...WORKERS.slice(0, 1), ...LAUNCHER] },
  { rule: 'those, even after a loss', better: WORKERS.slice(1, 2), worse: LAUNCHER, others: WORKERS.toSpliced(1, 1), lost: WORKERS.slice(0, 1) },
  { rule: 'a spare member of each of two gangs', better: [ELASTIC[0] as TaskView, task('f0', { job: 'f', gang: { minCount: 1 } })], worse: [...TWO, task('z')], others: [...ELASTIC.slice(1), task('f1', { job: 'f', gang: { minCount: 1 } })] },
  { rule: 'no member of a gang that has never had its minimum', better: TWO, worse: GANG.slice(0, 1), others: GANG.slice(1, 2) },
  { rule: 'no task without retries', better: TWO, worse: [task('b', { hasNoRetries: true })] },
  { rule: 'a spare member of a store', better: [guest('a', { owner: 'Job/a', spec: { containers: [{ name: 'db', image: 'postgres' }] } })], worse: TWO },
  { rule: 'no task whose replacement would find only a stopping one beside a last replica', better: TWO, worse: [task('b', { priority: 1, role: 'r' })], others: [task('c', { ...SERVICE, role: 'r' }), STOPPING] },
  { rule: 'the task with fewer CPUs', better: [{ ...task('a'), resources: { cpus: 1000, mem: 2 ** 30 } }], worse: [task('b', {}, 2)] },
  { rule: 'a member of the smaller of two gangs beside a spare member', better: [ELASTIC[0] as TaskView, task('f0', { job: 'f', gang: { minCount: 1 } })], worse: GANG.slice(0, 1), others: [...ELASTIC.slice(1), ...GANG.slice(1)] },
  { rule: 'the replica whose twin stays after all', better: DRAINABLE.slice(1), worse: TWO, others: DRAINABLE.slice(0, 1), kept: DRAINABLE.slice(0, 1) },
])('the better victims are $rule', ({ better, worse, others = [], lost = [], kept = [], ...cluster }) => {
  const state = preemptionState({ agents: AGENTS, tasks: [...better, ...worse, ...others], ...cluster });
  for (const each of [...lost, ...kept]) expectEnd(state, each);
  for (const each of kept) expectEnd(state, each, -1);
  expect(compareDamage(state.order.damageOf(better), state.order.damageOf(worse))).toBeLessThan(0);
});

test('the run time of a member counts from when its gang had its minimum', () => {
  const members = [3, 1, 4, 2].map((createdAtMs) =>
    task(`m${createdAtMs}`, { job: 'g', gang: { minCount: 3 }, createdAtMs }),
  );
  const stopping = task('old', { job: 'g', gang: { minCount: 2 }, deleting: true });
  const { order } = preemptionState({ agents: AGENTS, tasks: [...members, stopping] });
  expect(members.map((each) => order.runsSinceMs(each))).toEqual([3, 3, 4, 3]);
  expect(members.map((each) => [order.membersLeft(each), order.spareMembers(each)])[0]).toEqual([
    4, 1,
  ]);
});

test("the run time counts from the Pod's creation, plus the startup that its node reports", () => {
  const made = task('a', { createdAtMs: 1000, startedAtMs: 507_000 });
  const containerStatuses = [
    { name: 'app', restartCount: 0, state: { running: { startedAt: '1970-01-01T00:08:27Z' } } },
  ];
  const late = {
    ...made,
    pod: { ...made.pod, status: { startTime: '1970-01-01T00:08:20Z', containerStatuses } },
  };
  expect(preemptionState({ agents: AGENTS, tasks: [late] }).order.runsSinceMs(late)).toBe(8000);
});

// biome-ignore format: a table
test.each([{ members: GANG, lost: 0, count: 3 }, { members: ELASTIC, lost: 1, count: 2 }])('a victim that breaks its gang after $lost losses counts as $count', ({ members, lost, count }) => {
  const state = preemptionState({ agents: AGENTS, tasks: members });
  for (const each of members.slice(0, lost)) expectEnd(state, each);
  expect(state.order.damageOf(members.slice(-1))[COUNT]).toBe(count);
});

test('a gain lowers the damage', () => {
  const { order } = preemptionState({ agents: AGENTS, tasks: TWO });
  expect(compareDamage(order.damageOf(TWO, 5, 1), order.damageOf(TWO))).toBeLessThan(0);
});

test('a task that is in no gang runs since its own start', () => {
  const tasks = [1, 5].map((createdAtMs) => task(`t${createdAtMs}`, { job: 'j', createdAtMs }));
  const { order } = preemptionState({ agents: AGENTS, tasks });
  expect(tasks.map((each) => order.runsSinceMs(each))).toEqual([1, 5]);
});

test('an end counts once against a budget, and is returned if the task stays', () => {
  const [x] = TWO as [TaskView];
  const state = preemptionState({ agents: AGENTS, tasks: TWO, budgets: [budgetOf('x', 2)] });
  const left = ([1, 1, -1, -1] as const).map((by) => {
    expectEnd(state, x, by);
    return state.budgets.limitOf(x.pod)?.left;
  });
  expect(left).toEqual([1, 1, 2, 2]);
});

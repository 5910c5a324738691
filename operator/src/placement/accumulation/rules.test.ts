import { expect, test } from '@jest/globals';
import { rolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import {
  FIXED,
  guaranteed,
  type Setting,
  several,
  task,
} from '../../../../test/support/placement/evictions.ts';
import { serviceKey } from '../../../../test/support/placement/serviceKey.ts';
import { FAIR, groupOf, sharedState } from '../../../../test/support/placement/sharedCluster.ts';
import { cpuAgent, poolAgent, withRules } from '../../../../test/support/placement/smallCluster.ts';
import { type ClusterSetting, preemptionState } from '../../../../test/support/preemptionState.ts';
import { reclaiming } from '../../../../test/support/shareBooks.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { isOvertaken } from './isOvertaken.ts';
import { precedes } from './rules.ts';
import { rightsAsWhole, wouldBeReclaimed } from './wouldBeReclaimed.ts';

const A = cpuAgent('A', 12);
const SERVED_FIRST = { input: { isServedFirst: () => true } };
const POOLS = [poolAgent('A', 12, 'a'), poolAgent('B', 12, 'b')];
const late = (name: string, cpus: number, agent = 'A', more: Setting = {}) =>
  task(name, cpus, agent, { createdAtMs: 6000, ...more });
const OWN = { role: 'web' };

// biome-ignore format: a table
test.each<Partial<ClusterSetting> & { when: string; tasks: TaskView[]; pool?: string; ahead?: { untilMs: number; areMore: boolean }; is: boolean }>([
  { when: 'a small task has started beside an old one', tasks: [late('a', 1), task('b', 2)], is: true },
  { when: 'it has started in the same pool', agents: POOLS, tasks: [late('a', 1)], pool: 'a', is: true },
  { when: 'it has started in another', agents: POOLS, tasks: [task('a', 1), late('b', 1, 'B')], pool: 'a', is: false },
  { when: 'any pool counts', agents: POOLS, tasks: [late('b', 1, 'B')], is: true },
  { when: 'the two roles have equal shares', tasks: [late('a', 1), task('b', 1, 'A', OWN)], is: false },
  { when: 'it is served first', tasks: [late('a', 1), task('b', 3, 'A', OWN)], ...SERVED_FIRST, is: true },
  { when: "a peer has started after the job's own last start", tasks: [late('a', 1, 'A', OWN), task('b', 3, 'A', { ...OWN, job: 'web' })], is: true },
  { when: 'a peer has started that was ahead', tasks: [late('a', 1, 'A', OWN)], ahead: { untilMs: 6000, areMore: false }, is: false },
  { when: 'a peer has started outside the queue', tasks: [late('a', 1, 'A', OWN)], ahead: { untilMs: 5999, areMore: true }, is: true },
  { when: 'a lower priority has started', tasks: [late('a', 1, 'A', { ...OWN, priority: -1 })], ahead: { untilMs: 6000, areMore: true }, is: true },
  { when: 'another role has started while peers wait ahead', tasks: [late('a', 1)], ahead: { untilMs: 6000, areMore: true }, is: false },
  { when: 'those peers have stopped starting', tasks: [late('a', 1)], ahead: { untilMs: 5000, areMore: true }, is: true },
  { when: 'no peer is ahead any more', tasks: [late('a', 1)], ahead: { untilMs: 6000, areMore: false }, is: true },
])('a task of 3 CPUs is overtaken if $when: $is', ({ agents = [A], pool, ahead, is, ...cluster }) => {
  expect(isOvertaken(preemptionState({ agents, ...cluster }), groupOf('web', 3), { sinceMs: 5000, pool, ahead })).toBe(is);
});

const ORG = reclaiming('FairShare', 'org');
const SHARED_LIMIT = { ...ORG, limits: { cpus: 6000 } };
const running = (role: string, count = 2) => several(role, count, 3, 'A', { role });
const SERVICE = { jobKey: serviceKey('s') };
const NO_SHARES = { input: { hasReclaim: false, hasGuarantees: false } };

// The accumulating workload has a high priority, so its role's share would cover it, and no reclaim
// would take it. biome-ignore format: a table
test.each<
  Partial<ClusterSetting> & {
    when: string;
    group?: Partial<TaskGroup>;
    accumulating?: Partial<TaskGroup>;
    goesFirst: boolean;
  }
>([
  { when: "the gatherer's role borrows a limit that both share", goesFirst: true },
  {
    when: 'it borrows capacity instead',
    roles: [ORG],
    tasks: running('org/b', 4),
    goesFirst: true,
  },
  {
    when: 'it borrows capacity, but the gatherer is owed a GPU',
    agents: [{ ...A, total: { ...A.total, gpus: 2000 } }],
    roles: [ORG],
    tasks: running('org/b', 4),
    accumulating: { resources: { cpus: 1000, gpus: 1000 } },
    goesFirst: false,
  },
  {
    when: 'a third role borrows that limit',
    tasks: [...running('org/c'), task('b', 1, 'A', { role: 'org/b' })],
    goesFirst: false,
  },
  {
    when: 'the gatherer is outside that limit',
    roles: [FAIR, SHARED_LIMIT],
    tasks: [...running('org/c'), ...running('batch', 3)],
    accumulating: { role: rolePath('batch') },
    goesFirst: false,
  },
  { when: 'the gatherer is production', accumulating: FIXED, goesFirst: false },
  { when: 'the gatherer is served first', ...SERVED_FIRST, goesFirst: false },
  { when: 'reclaim is off', ...NO_SHARES, goesFirst: false },
  { when: 'it is production itself', ...NO_SHARES, group: FIXED, goesFirst: true },
  {
    when: 'it is production that only reclaims',
    ...NO_SHARES,
    group: { ...FIXED, onlyReclaims: true },
    goesFirst: false,
  },
  {
    when: "that is in the gatherer's role",
    ...NO_SHARES,
    group: { ...FIXED, onlyReclaims: true, role: rolePath('org/b') },
    goesFirst: false,
  },
  {
    when: 'it is an essential task of a lower priority there',
    group: { ...SERVICE, role: rolePath('org/b') },
    goesFirst: false,
  },
  {
    when: "only it fits into their role's guarantee",
    roles: [guaranteed('org/a', 3)],
    accumulating: { role: rolePath('org/a'), resources: { cpus: 6000 } },
    goesFirst: false,
  },
  {
    when: 'it is essential, but in another role',
    ...NO_SHARES,
    group: { ...SERVICE, priority: 1 },
    goesFirst: false,
  },
  {
    when: "the gatherer's role shares no more than its own limit",
    group: { role: rolePath('org/b') },
    tasks: [...running('org/b', 1), task('r', 3, 'A', { role: 'org/b', tier: 'revocable' })],
    goesFirst: false,
  },
])(
  'a task goes before a gatherer if $when: $goesFirst',
  ({ group: more, accumulating: other, goesFirst, ...cluster }) => {
    const [group, accumulating] = [
      groupOf('org/a', 3, more),
      groupOf('org/b', 1, { priority: 1, ...other }),
    ];
    const state = sharedState(
      { agents: [A], tasks: running('org/b'), roles: [SHARED_LIMIT], ...cluster },
      [
        [group, 1],
        [accumulating, 1],
      ],
    );
    expect(precedes({ state, group, accumulating, pool: 'default' })).toBe(goesFirst);
  },
);

const gangOf = (part: string, count: number, cpus: number) => ({
  gang: {
    minCount: count + 1,
    part,
    parts: [
      { name: 'main', minCount: 1, resources: { cpus: 3000 } },
      { name: 'rest', minCount: count, resources: { cpus: cpus * 1000 } },
    ],
  },
});

// biome-ignore format: a table
test.each<{ when: string; group: Partial<TaskGroup>; tasks?: TaskView[]; isOwed: boolean }>([
  { when: 'it is in no gang', group: {}, isOwed: true },
  { when: 'its other part fits beside it', group: gangOf('main', 1, 3), isOwed: true },
  { when: 'the members of that part do not', group: gangOf('main', 2, 2), isOwed: false },
  { when: 'that gang has started', group: gangOf('main', 2, 2), tasks: [task('first', 1, 'A', { ...OWN, job: 'web' })], isOwed: true },
  { when: 'it is production', group: { ...gangOf('main', 1, 3), ...FIXED }, isOwed: false },
])('with a share of 6 CPUs, a task of 3 is owed room if $when: $isOwed', ({ group, tasks = [], isOwed }) => {
  const state = sharedState({ agents: [A], tasks: [...running('batch', 3), ...tasks] }, [[groupOf('web', 1), 12]]);
  expect(rightsAsWhole(state, groupOf('web', 3, group), {}).isOwed).toBe(isOwed);
  expect(state.forecast.books?.heldBy('web')['cpus'] ?? 0).toBe(tasks.length * 1000);
});

// biome-ignore format: a table
test.each<Partial<ClusterSetting> & { when: string; held?: Partial<TaskGroup>; rival?: Partial<TaskGroup>; is: boolean }>([
  { when: 'it is the main part of a new gang', held: gangOf('main', 1, 1), is: true },
  { when: 'it is another part', held: gangOf('rest', 1, 3), is: false },
  { when: 'its job runs, but is no gang', held: { jobUid: 'batch' }, is: true },
  { when: 'it is served first', ...SERVED_FIRST, is: false },
  { when: 'it is revocable', held: { tier: 'revocable' }, is: false },
  { when: 'reclaim is off', ...NO_SHARES, is: false },
  { when: 'only a guarantee wants the capacity of its share', tasks: [], roles: [FAIR, guaranteed('web', 3)], is: false },
  { when: 'the rival has a higher priority in its role', rival: { role: rolePath('batch'), priority: 1 }, is: false },
  { when: 'the rival is production', rival: FIXED, is: false },
  { when: 'the rival can use only another node', agents: [A, cpuAgent('B', 1)], rival: { ...withRules({ nodeSelector: { hostname: 'B' } }), resources: { cpus: 1000 } }, is: false },
  { when: 'the rival is owed capacity only in another pool', agents: POOLS, tasks: [...running('batch'), task('own', 6, 'A', OWN)], is: false },
])('room for a task of 3 CPUs is gathered in vain if $when: $is', ({ held, rival: more, is, ...cluster }) => {
  const [accumulating, rival] = [groupOf('batch', 3, { jobUid: 'new', ...held }), groupOf('web', 3, more)];
  const state = sharedState({ agents: [A], tasks: running('batch'), ...cluster }, [[accumulating, 1], [groupOf('web', 3), 4]]);
  const instance = state.forecast.place(accumulating, cluster.agents?.[0] ?? A);
  expect(wouldBeReclaimed(state, instance, { groups: () => [rival], canRun: () => true }, () => [])).toBe(is);
});

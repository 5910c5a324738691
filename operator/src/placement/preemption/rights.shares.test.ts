import { expect, test } from '@jest/globals';
import type { Gang } from '../../../../common/model/gang.ts';
import { rolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { inPools } from '../../../../common/model/pools.ts';
import type { ReclaimPolicy } from '../../../../common/model/sharing.ts';
import {
  asGuest,
  FIXED,
  guaranteed,
  keysOf,
  type Setting,
  several,
  task,
} from '../../../../test/support/placement/evictions.ts';
import { serviceKey } from '../../../../test/support/placement/serviceKey.ts';
import {
  burstOf,
  FAIR,
  groupOf,
  sharedState,
  waited,
} from '../../../../test/support/placement/sharedCluster.ts';
import { cpuAgent, poolAgent } from '../../../../test/support/placement/smallCluster.ts';
import { type ClusterSetting, roleWith } from '../../../../test/support/preemptionState.ts';
import { reclaiming } from '../../../../test/support/shareBooks.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { hasVictims } from './hasVictims.ts';
import type { Supposed } from './protection.ts';
import { Rights } from './rights.ts';
import type { Terms } from './terms.ts';

const A = cpuAgent('A', 12);

interface Case extends Partial<ClusterSetting> {
  readonly when?: string;
  readonly group?: Partial<TaskGroup>;
  readonly terms?: Terms;
  readonly others?: readonly TaskGroup[];
}

/** By default `batch` fills 12 CPUs, and `web` waits with tasks of 3, so each has a share of 6. */
function situation({
  tasks = several('a', 4, 3, 'A', { createdAtMs: 1000 }),
  group: more,
  terms,
  others = [],
  ...cluster
}: Case) {
  const group = groupOf('web', 3, more);
  const state = sharedState(
    { agents: [A], tasks, ...cluster },
    [group, ...others].map((each) => [each, 4]),
  );
  return { state, group, tasks, rights: new Rights(state, group, terms) };
}

const SERVICE = { jobKey: serviceKey('web') };
const GUARANTEE = [FAIR, guaranteed('web', 3)];
const OWN = { role: 'web' };
const slowOrg = (reclaim: ReclaimPolicy) => ({
  group: { ...SERVICE, role: rolePath('org/web') },
  roles: [FAIR, roleWith('org', { sharing: { reclaim, afterMs: 60_000, minRunMs: 600_000 } })],
  terms: waited(1000, 1100),
});

// biome-ignore format: a table
test.each<Case & { changesAt: number; has: boolean; isGuaranteed?: boolean }>([
  { when: 'it has a guarantee', roles: GUARANTEE, changesAt: 1200, has: true, isGuaranteed: true },
  { when: 'its parent role has one', group: { role: rolePath('org/web') }, roles: [FAIR, guaranteed('org', 3)], changesAt: 1200, has: true, isGuaranteed: true },
  { when: 'waiting brings no victims', changesAt: Infinity, has: true },
  { when: 'it does', terms: waited(1000, 1100), changesAt: 9000, has: false },
  { when: 'it is owed nothing', roles: [reclaiming('Never')], changesAt: Infinity, has: false },
  { when: 'it is production', group: FIXED, changesAt: Infinity, has: false },
  { when: 'it is essential, and those victims ran when it became due', group: SERVICE, terms: waited(1000, 1100), changesAt: 1330, has: false },
  { when: 'they have started since', group: SERVICE, terms: waited(1000, 1100), changesAt: 1331, has: true },
  { when: 'the time is unknown', group: SERVICE, changesAt: 1331, has: false },
  { when: 'its parent role has longer delays', ...slowOrg('FairShare'), changesAt: 1660, has: false },
  { when: 'those are only for guarantees', ...slowOrg('Guarantee'), changesAt: 1660, has: true },
])('a task has a last resort if $when: $has', ({ changesAt, has, isGuaranteed = false, ...row }) => {
  const { rights } = situation(row);
  expect([rights.hasLastResort(changesAt * 1000), rights.isGuaranteed]).toEqual([has, isGuaranteed]);
});

const MIXED = [
  task('borrowed', 8),
  task('revocable', 1, 'A', { tier: 'revocable' }),
  task('lower', 1, 'A', { ...OWN, priority: -1 }),
  task('peer', 1, 'A', OWN),
  task('entitled', 1, 'A', { role: 'small' }),
  task('production', 1, 'A', { ...FIXED, role: 'other' }),
  task('lowerProduction', 0, 'A', { ...FIXED, ...OWN, priority: -1 }),
  task('stopping', 0, 'A', { role: 'ending', deleting: true }),
];
const ONE_CPU = { resources: { cpus: 1000 } };

// biome-ignore format: a table
test.each<Case & { all: string; inWeb?: string; inTier?: string; borrowers?: string }>([
  { when: 'it reclaims', group: ONE_CPU, all: 'borrowed revocable lower', inWeb: 'lower', inTier: 'borrowed lower', borrowers: 'revocable' },
  { when: 'reclaim is off', input: { hasReclaim: false }, all: 'lower', inWeb: 'lower', inTier: 'lower' },
  { when: 'it is essential then', group: SERVICE, input: { hasReclaim: false }, all: 'lower peer', inWeb: 'lower peer', inTier: 'lower peer' },
  { when: 'it is a growing rollout then', group: { growsTo: 1 }, input: { hasReclaim: false }, all: 'lower peer', inWeb: 'lower peer', inTier: 'lower peer' },
  { when: 'its role runs nothing', group: { role: rolePath('new') }, input: { hasReclaim: false }, all: '' },
  { when: 'it is production', group: FIXED, all: 'borrowed revocable lower peer entitled lowerProduction', inWeb: 'lower peer lowerProduction', inTier: 'lowerProduction' },
  { when: 'it may stop nothing', group: FIXED, terms: { stopsNothing: true }, all: '' },
])('a task may find victims among "$all" if $when', ({ all, inWeb = '', inTier = '', borrowers = '', ...row }) => {
  const { rights, state } = situation({ tasks: MIXED, ...row });
  const covered = state.forecast.index.kinds().filter((kind) => rights.covers(kind));
  const lists = [rights.kinds(), covered, rights.kinds('web'), rights.kindsInTier(), rights.reclaimedBorrowers()];
  expect(lists.map((kinds) => keysOf(kinds.flatMap(({ tasks }) => [...tasks])))).toEqual([all, all, inWeb, inTier, borrowers]);
  expect(rights.hasKinds()).toBe(all !== '');
});

// biome-ignore format: a table
test.each<Case & { visits: number }>([
  { when: 'it is owed capacity by all roles', group: ONE_CPU, visits: 20 + MIXED.length },
  { when: 'it is owed none', roles: [reclaiming('Never')], visits: 20 + 3 },
  { when: 'it may stop nothing', terms: { stopsNothing: true }, visits: 20 },
  { when: 'it needs no shares', group: FIXED, visits: 0 },
])('listing the kinds costs $visits visits, once, if $when', ({ visits, ...row }) => {
  const { rights, state } = situation({ tasks: MIXED, ...row });
  state.forecast.visits = 0;
  expect([rights.kinds() === rights.kinds(), state.forecast.visits]).toEqual([true, visits]);
});

// biome-ignore format: a table
test.each([[false, 1, 0], [true, 50, 2], [true, 51, 3]])('with reclaim (%s), preparing for %d kinds pauses %d times', (hasReclaim, length, pauses) => {
  const tasks = Array.from({ length }, (_, priority) => task(`t${priority}`, 0.2, 'A', { priority }));
  const { state, group } = situation({ tasks, input: { hasReclaim } });
  expect([...Rights.prepare(state, group, {})]).toHaveLength(pauses);
});

const replica = (name: string, cpus: number, more: Setting = {}) =>
  task(name, cpus, 'A', { ...OWN, job: 's', isService: true, ...more });
const [LARGE, SMALL] = [replica('large', 3), replica('small', 2)];

// The large replica is booked as the essential one, and the guarantee covers only the small one.
// biome-ignore format: a table
test.each<Case & { has: boolean }>([
  { when: 'the small replica could serve alone', tasks: [LARGE, SMALL], has: true },
  { when: 'the taker is a growing rollout', tasks: [LARGE, SMALL], group: { growsTo: 1 }, has: true },
  { when: 'the taker is spare', tasks: [LARGE, SMALL], group: {}, has: false },
  { when: 'the small replica is not ready', tasks: [LARGE, { ...SMALL, readySinceMs: undefined }], has: false },
  { when: 'the small task is no replica', tasks: [LARGE, task('small', 2, 'A', OWN), replica('old', 3, { deleting: true })], has: false },
  { when: 'the guarantee covers both', tasks: [LARGE, SMALL], roles: [reclaiming('Guarantee'), guaranteed('web', 5)], group: { ...SERVICE, resources: { cpus: 6000 } }, has: false },
  { when: 'a large replica is stopping beside the last one', tasks: [replica('old', 4, { deleting: true }), SMALL], has: false },
])('a task has a spare peer if $when: $has', ({ has, ...row }) => {
  expect(situation({ group: SERVICE, roles: [reclaiming('Guarantee'), guaranteed('web', 2)], ...row }).rights.hasKinds()).toBe(has);
});

// biome-ignore format: a table
test.each<Case & { changesAt: number; visits: number }>([
  { when: 'a victim is too young', terms: waited(0, 100), changesAt: 301, visits: 4 },
  { when: 'all are old enough', terms: waited(0, 400), changesAt: Infinity, visits: 2 * 4 },
  { when: 'the time is ignored', changesAt: Infinity, visits: 0 },
  { when: 'the task does not reclaim', group: FIXED, terms: waited(0, 100), changesAt: Infinity, visits: 0 },
])('the search for young tasks on two agents reads $visits tasks if $when', ({ changesAt, visits, ...row }) => {
  const { rights, state } = situation(row);
  rights.kinds();
  state.forecast.visits = 0;
  rights.noteYoungOn([A, A]);
  expect([rights.changesAtMs, state.forecast.visits]).toEqual([changesAt * 1000, visits]);
});

/** A Pod that starts 400 s into this contest is safe until 800 s. */
const IN_CONTEST = {
  input: { contestOf: () => ({ sinceMs: 0, reclaimedMs: Infinity, endsMs: Infinity }) },
  tasks: [task('a', 12, 'A', { createdAtMs: 400_000 })],
};
const gangOf = (count: number, cpus: number, gang: Gang = { minCount: 2 }) =>
  several('g', count, cpus, 'A', { gang, createdAtMs: 1000 });
const partOf = (part: string, count: number, cpus: number) => {
  const parts = [
    { name: 'a', minCount: 1, resources: { cpus: 6000 } },
    { name: 'b', minCount: 1, resources: {} },
  ];
  return gangOf(count, cpus, { minCount: 2, part, parts }).map((each) =>
    asGuest(each, { gang: { size: 2, part, parts: { a: 1, b: 1 } as never } }),
  );
};
const BEYOND_BASE = { tasks: several('a', 4, 2), group: { resources: { cpus: 1000 } } };
const LATER = { terms: waited(0, 500) };
const GROWING = { group: { growsTo: 1 } };
const replicaGuest = asGuest(task('a', 3, 'A', { createdAtMs: 1000 }), {}, 'Deployment');

// biome-ignore format: a table
test.each<Case & { joins?: true; rule?: string; changesAt?: number; isExempt?: boolean }>([
  { when: 'it is safe in a contest', ...IN_CONTEST, terms: waited(0, 799), changesAt: 800, isExempt: true },
  { when: 'that time is over', ...IN_CONTEST, terms: waited(0, 800), rule: 'FairShare' },
  { when: 'a guarantee meets that contest', ...IN_CONTEST, roles: GUARANTEE, terms: waited(0, 799), rule: 'Guarantee' },
  { when: 'a drained essential task does', ...IN_CONTEST, group: SERVICE, terms: { ...waited(0, 799), drained: 1 }, rule: 'FairShare' },
  { when: 'an essential task was not drained', group: SERVICE, terms: waited(2, 2), changesAt: 32 },
  { when: 'its gang borrows', tasks: gangOf(2, 6), ...LATER, rule: 'FairShare' },
  { when: 'its gang borrows only with a member that is about to start', tasks: gangOf(2, 3), joins: true, ...LATER },
  { when: 'that gang has a spare member', tasks: gangOf(3, 2), joins: true, ...LATER, rule: 'FairShare' },
  { when: 'its part of a gang awaits a member', tasks: [...partOf('a', 1, 6), ...partOf('b', 1, 0)], joins: true, ...LATER },
  { when: 'it is in no gang, and a peer is about to start', tasks: [task('g', 6, 'A', { createdAtMs: 1000 })], joins: true, ...LATER, rule: 'FairShare' },
  { when: 'it is a guest that cannot be evicted', tasks: [asGuest(task('a', 12), { isEvictable: false })] },
  { when: 'it is the peer of a rollout, and rolls out too', tasks: [task('a', 12, 'A', { ...OWN, rolloutSize: 2 })], ...GROWING },
  { when: 'a rollout meets it in another role', ...GROWING, rule: 'FairShare' },
  { when: 'a rollout meets it at a lower priority', tasks: [task('a', 12, 'A', { ...OWN, priority: -1 })], ...GROWING, rule: 'HigherPriority' },
  { when: 'it is the peer of a rollout, within a guarantee', tasks: [task('a', 2, 'A', OWN)], roles: [FAIR, guaranteed('web', 2)], ...GROWING },
  { when: 'it is too young for the guarantee of production', tasks: [replicaGuest], group: FIXED, roles: GUARANTEE, terms: waited(0, 100), changesAt: 301, isExempt: true },
  { when: 'production meets that guest beyond its share', tasks: [{ ...replicaGuest, resources: { cpus: 12_000 } }], group: FIXED, others: [groupOf('other', 3)], rule: 'HigherTier' },
  { when: 'production meets it without any shares', tasks: [replicaGuest], group: FIXED, input: { books: undefined }, rule: 'HigherTier' },
  { when: "production meets Mezzo's own last replica", tasks: [task('a', 3, 'A', { isService: true })], group: FIXED, rule: 'HigherTier' },
  { when: 'a task of a default rank meets it under a budget', tasks: [{ ...LARGE, pod: { ...LARGE.pod, budget: { name: 'pdb', desiredHealthy: 1 } } }], group: { priority: 1, isRankedByDefault: true }, isExempt: true },
  { when: 'it is entitled beyond its base share', ...BEYOND_BASE },
  { when: 'the last resort meets it', ...BEYOND_BASE, terms: { isLastResort: true }, rule: 'BaseShare' },
  { when: 'nothing is known about Pods', input: { cluster: undefined }, rule: 'FairShare' },
])('the rule that evicts a task if $when: $rule', ({ joins, rule, changesAt = Infinity, isExempt = false, ...row }) => {
  const { rights, state, tasks } = situation(row);
  const victim = tasks[0] as TaskView;
  const { gang } = state.order.standingOf(victim);
  if (joins) state.forecast.place(groupOf('batch', 0, { jobUid: 'g', resources: victim.resources, ...(gang && { gang }) }), A);
  expect([rights.ruleFor(victim)?.name, rights.changesAtMs, rights.hasMetExempt]).toEqual([rule, changesAt * 1000, isExempt]);
});

const rollout = (count: number) =>
  Array.from({ length: count }, (_, at) =>
    task(`r${at}`, 2, 'A', { job: 'r', isService: true, createdAtMs: at, rolloutSize: 4 }),
  );
/** The share of 6 covers the extra Pod of 5 first, and then no old Pod. */
const withLargerExtra = (readySinceMs: number | undefined) =>
  rollout(4).map((each, at) =>
    at < 3 ? each : { ...each, resources: { ...each.resources, cpus: 5000 }, readySinceMs },
  );
// biome-ignore format: a table
test.each<Case & { of?: number; extra: string | undefined }>([
  { when: 'it is an old Pod', extra: 'r3' },
  { when: 'it is the extra Pod itself', of: 3, extra: undefined },
  { when: 'it is a spare task of the role', tasks: [task('spare', 2), ...rollout(4)], extra: undefined },
  { when: 'reclaim is off', input: { hasReclaim: false }, extra: undefined },
  { when: 'the share covers a larger extra Pod that is ready', tasks: withLargerExtra(3), extra: undefined },
  { when: 'that Pod is not ready', tasks: withLargerExtra(undefined), extra: 'r3' },
])('the extra Pod that shields a task if $when: $extra', ({ of = 0, extra, ...row }) => {
  const { rights, tasks } = situation({ tasks: rollout(4), ...row });
  expect(rights.extraPodBeside(tasks[of] as TaskView)?.key).toBe(extra);
});

const HELD_GUEST = { jobKey: 'PodSet/apps/set', service: 'set' };
const SPARE_BURST = { bursts: [burstOf('batch', 3, ['other'])] };

// biome-ignore format: a table
test.each<Case & { held?: Partial<TaskGroup>; supposed?: Supposed; may: boolean }>([
  { when: 'the held task is revocable', held: { tier: 'revocable' }, terms: waited(0, 30), may: true },
  { when: 'it has a lower priority in the same role', held: { role: rolePath('web'), priority: -1 }, terms: waited(0, 0), may: true },
  { when: 'its workload is in a contest', input: IN_CONTEST.input, ...LATER, may: false },
  { when: 'that contest is over', input: { contestOf: () => ({ sinceMs: 0, reclaimedMs: 0, endsMs: 0 }) }, ...LATER, may: true },
  { when: 'a guarantee meets that contest', input: IN_CONTEST.input, roles: GUARANTEE, ...LATER, may: true },
  { when: 'a drained essential task does', input: IN_CONTEST.input, group: SERVICE, terms: { ...waited(0, 500), drained: 1 }, may: true },
  { when: 'it has a burst against others', ...SPARE_BURST, terms: waited(0, 330), may: true },
  { when: 'the taker still looks beside that burst', ...SPARE_BURST, terms: waited(0, 329), may: false },
  { when: 'the time is unknown', ...SPARE_BURST, may: false },
  { when: 'it is a last replica', held: { jobKey: serviceKey('s'), resources: { cpus: 9000 } }, may: false },
  { when: 'production meets an essential guest within its share', held: HELD_GUEST, group: FIXED, may: false },
  { when: 'that capacity saves an essential task of its role', held: HELD_GUEST, group: FIXED, supposed: { savesEssential: true }, may: true },
  { when: 'there are no shares', held: HELD_GUEST, group: FIXED, input: { books: undefined }, may: true },
  { when: 'a task of a default rank meets a last replica', held: { jobKey: serviceKey('s') }, group: { ...FIXED, isRankedByDefault: true }, may: true },
  { when: 'a budget needs that replica', held: { jobKey: serviceKey('s'), budget: { name: 'pdb', desiredHealthy: 1 } }, group: { ...FIXED, isRankedByDefault: true }, may: false },
  { when: 'it borrows only as the extra Pod of a rollout', tasks: rollout(3), held: { jobKey: serviceKey('r'), jobUid: 'r', resources: { cpus: 2000 } }, may: false },
])('a task may take held room if $when: $may', ({ held, supposed, may, ...row }) => {
  for (const isWhole of [true, false]) {
    const holder = groupOf('batch', 3, held);
    const { state, rights } = situation({ tasks: several('a', 3, 3), others: [holder], ...row });
    const placed = state.forecast.place(holder, A, { isWhole });
    expect([rights.mayDisplace(placed, supposed), state.forecast.placedOf(holder.jobKey)]).toEqual([may, [placed]]);
  }
});

// biome-ignore format: a table
test.each<Case & { has: boolean }>([
  { when: 'it has just begun to wait', terms: waited(0, 0), has: false },
  { when: 'the time is ignored', has: true },
  { when: 'it does not reclaim', group: FIXED, terms: waited(0, 0), has: true },
  { when: 'it replaces a drained essential task', group: SERVICE, terms: { ...waited(0, 0), drained: 1 }, has: true },
])('a task has waited long enough to end a burst if $when: $has', ({ has, ...row }) => {
  expect(situation(row).rights.hasWaitedFor('batch')).toBe(has);
});

/** The role has its share in pool `a`, and none of it in pool `b`. */
const POOLS = {
  agents: [poolAgent('A', 6, 'a'), poolAgent('B', 6, 'b')],
  tasks: [
    task('own', 3, 'A', OWN),
    task('a', 3),
    ...several('b', 2, 3, 'B', { createdAtMs: 1000 }),
  ],
};
const WITHIN_GUARANTEE = {
  tasks: [task('a', 2, 'A', { ...OWN, priority: -1 })],
  roles: [reclaiming('Guarantee'), guaranteed('web', 2)],
};

// biome-ignore format: a table
test.each<Case & { is: Partial<ReturnType<typeof hasVictims>> }>([
  { when: 'one of its pools owes it capacity', ...POOLS, is: { now: true } },
  { when: 'it asks about the other', ...POOLS, terms: { pool: 'a' }, is: {} },
  { when: 'it has not waited long enough there', ...POOLS, terms: waited(0, 10), is: { changesAtMs: 30_000 } },
  { when: 'the rate of reclaim is used up', ...POOLS, terms: { fairShareVictims: 0 }, is: { isPaced: true } },
  { when: 'only the last resort is left', tasks: [task('a', 12, 'A', { isService: true })], roles: GUARANTEE, is: { now: true } },
  { when: 'a guarantee protects a lower priority of its role', ...WITHIN_GUARANTEE, is: { sparesLowerPriority: true } },
  { when: 'it can use no pool anyway', ...WITHIN_GUARANTEE, agents: [poolAgent('A', 12, 'default')], roles: [reclaiming('Guarantee'), roleWith('web', { pools: [{ name: 'default', limits: {}, guarantees: { cpus: 2000 } }] })], group: { constraints: [inPools(['none'])] }, is: {} },
])('whether a task has victims if $when', ({ is, ...row }) => {
  const { state, group } = situation(row);
  expect(hasVictims(state, group, row.terms)).toEqual({ now: false, changesAtMs: Infinity, isPaced: false, sparesLowerPriority: false, ...is });
});

// biome-ignore format: a table
test.each([[undefined, true], ['a', false], ['b', true]])('asked about pool %s, a task is owed room: %s', (pool, isOwed) => {
  expect(situation({ ...POOLS, terms: { pool } }).rights).toMatchObject({ isOwed, pool });
});

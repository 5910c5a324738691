import { expect, test } from '@jest/globals';
import { describeWait } from '../../../common/explain/waits/describeWait.ts';
import { rolePath } from '../../../common/model/ids.ts';
import { cpus, guaranteed } from '../../../test/support/handBooks.ts';
import {
  closedAgent,
  type SmallSetting,
  taintedAgent,
  useOf,
} from '../../../test/support/placement/simulate.ts';
import { cpuAgent, cpuTask, poolAgent } from '../../../test/support/placement/smallCluster.ts';
import { roleWith, runningTask, waitingGroup } from '../../../test/support/preemptionState.ts';
import { reclaiming } from '../../../test/support/shareBooks.ts';
import type { RoleSpec } from '../allocator/types.ts';
import type { TaskView } from '../tasks/taskView.ts';
import { exceededLimitCauses, type QuotaUse, quotaVeto, withTask } from './quotaChecks.ts';
import { useIn, withoutVictim } from './quotaUse.ts';

type Request = Partial<Parameters<typeof quotaVeto>[1]>;
const request = (more: Request = {}) => ({ ...waitingGroup(cpus(2)), ...more });

const [A, T] = [cpuAgent('A', 4), taintedAgent(cpuAgent('T', 4))];
const [IN_A, IN_B] = [poolAgent('A', 4, 'a'), poolAgent('B', 4, 'b')];
const inPool = (path: string, name: string, count: number) =>
  roleWith(path, { pools: [{ name, guarantees: cpus(count), limits: {} }] });
const LENT = [reclaiming('Guarantee'), guaranteed('db', 3)];
const [LIMIT, TIER_LIMIT] = [{ limits: cpus(4) }, { tierLimits: { production: cpus(4) } }].map(
  (more) => [roleWith('web', more)],
) as [RoleSpec[], RoleSpec[]];
const THREE = { promised: cpus(3) };
const ROLLBACK = { ...THREE, kind: 'rollback' } as const;
const SAME_SIZE = { replaces: { unreserved: cpus(2) } };
const own = (count: number) => [cpuTask('own', count, 'A', { role: 'web', tier: 'production' })];
const withheld = (here: number, all: number) => ({
  withheld: { resources: cpus(here), reservedIn: () => cpus(all) },
});

// biome-ignore format: a table
test.each<SmallSetting & { when: string; asks?: Request; holder?: string; veto?: string }>([
  { when: 'it leaves a guarantee enough', roles: [guaranteed('db', 2)] },
  { when: 'it does not', roles: [guaranteed('db', 3)], veto: 'HeldForGuarantee db' },
  { when: 'a reservation covers the difference', roles: [guaranteed('db', 3)], asks: { reserved: cpus(1) } },
  { when: 'it may borrow the guarantee', roles: LENT, asks: { tier: 'preemptible' } },
  { when: 'a budget protects it', roles: LENT, asks: { tier: 'preemptible', protectedBy: 'pdb' }, veto: 'HeldForGuarantee db' },
  { when: 'it might run on a tainted node', agents: [A, T], roles: [guaranteed('db', 3)] },
  { when: 'the only other node is closed', agents: [A, closedAgent(cpuAgent('C', 4))], roles: [guaranteed('db', 3)], veto: 'HeldForGuarantee db' },
  { when: 'it asks for the untainted node', agents: [A, T], roles: [guaranteed('db', 3)], asks: { agent: A }, veto: 'HeldForGuarantee db' },
  { when: 'the guarantee needs half of the tainted node', agents: [A, T], roles: [guaranteed('db', 6)], asks: { agent: T } },
  { when: 'it needs more of it', agents: [A, T], roles: [guaranteed('db', 7)], asks: { agent: T }, veto: 'HeldForGuarantee db' },
  { when: 'its own guarantee in a pool covers it', agents: [IN_A], roles: [guaranteed('db', 4), inPool('web', 'a', 2)] },
  { when: 'it asks for another pool than that', agents: [IN_A, IN_B], roles: [guaranteed('db', 7), inPool('web', 'a', 2)], asks: { pool: 'b' }, veto: 'HeldForGuarantee db' },
  { when: 'guarantees of a pool and the cluster leave enough', agents: [IN_A, IN_B], roles: [guaranteed('db', 3), inPool('ops', 'a', 3)], asks: { agent: IN_B } },
  { when: 'together they do not', agents: [IN_A, IN_B], roles: [guaranteed('db', 4), inPool('ops', 'a', 3)], asks: { agent: IN_B }, veto: 'HeldForGuarantee db' },
  { when: 'another job is promised half of the limit', roles: LIMIT, promises: [{ promised: cpus(2) }] },
  { when: 'it is promised more', roles: LIMIT, promises: [THREE], veto: 'RoleLimit' },
  { when: "that counts in the tier's limit", roles: TIER_LIMIT, promises: [THREE], veto: 'TierLimit' },
  { when: 'that counts in the limit of its pool', agents: [IN_A], roles: [roleWith('web', { pools: [{ name: 'a', guarantees: {}, limits: cpus(4) }] })], promises: [THREE], asks: { pool: 'a' }, veto: 'RoleLimit a' },
  { when: 'the promise is to its own job', roles: LIMIT, promises: [{ ...THREE, jobKey: 'Job/apps/vip' }] },
  { when: 'its own held capacity fills the limit', roles: LIMIT, tasks: own(3), promises: [{ held: cpus(2), jobKey: 'Job/apps/vip' }], holder: 'Job/apps/vip' },
  { when: "another job's held capacity does", roles: LIMIT, tasks: own(3), promises: [{ held: cpus(2) }], holder: 'Job/apps/vip', veto: 'RoleLimit' },
  { when: 'a rollback keeps the quota', roles: LIMIT, promises: [ROLLBACK], veto: 'KeptForRollback' },
  { when: 'the limit is reached without the rollback', roles: LIMIT, tasks: own(3), promises: [ROLLBACK], veto: 'RoleLimit' },
  { when: 'it needs no more than the task that it replaces', roles: LIMIT, promises: [ROLLBACK], asks: SAME_SIZE },
  { when: 'it takes over nothing in the tier', roles: TIER_LIMIT, promises: [ROLLBACK], asks: SAME_SIZE, veto: 'TierLimit' },
  { when: 'it needs only reserved capacity that returns past the limit', roles: LIMIT, tasks: own(3), asks: withheld(2, 5) },
  { when: 'less of that is on the node', roles: LIMIT, tasks: own(3), asks: withheld(1, 5), veto: 'RoleLimit' },
  { when: 'the role would exceed all that is reserved', roles: LIMIT, tasks: own(3), asks: withheld(2, 4), veto: 'RoleLimit' },
])('the quota veto of a task of 2 CPUs if $when: $veto', ({ asks, holder, veto, ...setting }) => {
  const found = quotaVeto({ ...useOf(setting), holder }, request(asks));
  expect(found && [found.code, found.detail ?? []].flat().join(' ')).toBe(veto);
});

const task = (role: string, more = {}) => cpuTask('t', 1, 'A', { role, ...more });
const WITHOUT_CPU = runningTask('t', { mem: 1 }, { role: 'web' });
const DB = guaranteed('db', 4);
const IN_ORG = {
  roles: [roleWith('org', { limits: cpus(4) }), guaranteed('org/db', 3)],
  asks: { role: rolePath('org/web') },
};
const [NO_CPU, NO_TIER] = [
  roleWith('web', { limits: cpus(1) }),
  roleWith('web', { tierLimits: { preemptible: cpus(1) } }),
];
const REFUSED = { fault: { kind: 'refused', quota: 'q' } } as const;
const PREEMPTIBLE = { tier: 'preemptible' } as const;

// biome-ignore format: a table
test.each<SmallSetting & { of: string; asks?: Request; stops: TaskView; effect: 'eases' | 'is futile' | 'does nothing' }>([
  { of: 'a task without a guarantee', roles: [DB], stops: task('ops'), effect: 'eases' },
  { of: 'a task in a reservation', roles: [DB], stops: task('ops', { reserved: cpus(1) }), effect: 'does nothing' },
  { of: 'a task within its guarantee', roles: [DB, guaranteed('ops', 1)], stops: task('ops'), effect: 'is futile' },
  { of: 'a task beyond it', roles: [DB, guaranteed('ops', 0.5)], stops: task('ops'), effect: 'eases' },
  { of: "a task within its parent's guarantee", roles: [DB, guaranteed('ops', 1), guaranteed('ops/x', 0.5)], stops: task('ops/x'), effect: 'is futile' },
  { of: 'such a task, if that is also above the waiting task', roles: [DB, guaranteed('web', 1)], stops: task('web/x'), effect: 'eases' },
  { of: 'such a task, if a sibling has a guarantee', roles: [DB, guaranteed('ops', 1), guaranteed('ops/x', 0.5), guaranteed('ops/y', 0.5)], stops: task('ops/x'), effect: 'eases' },
  { of: "such a task, if a sibling's sub-role has one", roles: [DB, guaranteed('ops', 1), guaranteed('ops/y/z', 1)], stops: task('ops/x'), effect: 'eases' },
  { of: 'such a task, if that is for another resource', roles: [DB, guaranteed('ops', 1), roleWith('ops/y', { guarantees: { mem: 1 } })], stops: task('ops/x'), effect: 'is futile' },
  { of: 'a guaranteed task, for a tainted node', agents: [A, T], roles: [guaranteed('db', 7), guaranteed('ops', 1)], asks: { agent: T }, stops: task('ops'), effect: 'eases' },
  { of: 'a task below the limit that a guarantee needs', ...IN_ORG, stops: task('org/x'), effect: 'eases' },
  { of: 'a task outside that limit', ...IN_ORG, stops: task('ops'), effect: 'does nothing' },
  { of: 'a guaranteed task below it, for a tainted node', ...IN_ORG, agents: [A, T], asks: { ...IN_ORG.asks, agent: T }, stops: task('org/db'), effect: 'is futile' },
  { of: 'a task below a limit', roles: [NO_CPU], stops: task('web/x'), effect: 'eases' },
  { of: 'a task outside it', roles: [NO_CPU], stops: task('ops'), effect: 'does nothing' },
  { of: 'a task without the resource', roles: [NO_CPU], stops: WITHOUT_CPU, effect: 'does nothing' },
  { of: 'a task below a refused limit', roles: [{ ...NO_CPU, ...REFUSED }], stops: task('web'), effect: 'does nothing' },
  { of: 'a task of a limited tier', roles: [NO_TIER], asks: PREEMPTIBLE, stops: task('web'), effect: 'eases' },
  { of: 'a task of another tier', roles: [NO_TIER], asks: PREEMPTIBLE, stops: task('web', { tier: 'production' }), effect: 'does nothing' },
  { of: 'a task of that tier in another role', roles: [NO_TIER], asks: PREEMPTIBLE, stops: task('ops'), effect: 'does nothing' },
  { of: 'a task of that tier without the resource', roles: [NO_TIER], asks: PREEMPTIBLE, stops: WITHOUT_CPU, effect: 'does nothing' },
  { of: 'a task with revocable CPU', roles: [roleWith('web', { tierLimits: { revocable: cpus(1) } })], asks: { tier: 'revocable' }, stops: { ...WITHOUT_CPU, tier: 'revocable', revocable: cpus(1) }, effect: 'eases' },
])('for a veto, stopping $of $effect', ({ asks, stops, effect, ...setting }) => {
  const veto = quotaVeto(useOf({ ...setting, tasks: [stops] }), request(asks));
  expect([veto?.isEasedBy(stops), veto?.isFutile?.(stops) ?? false]).toEqual([effect !== 'does nothing', effect === 'is futile']);
});

const atLimit = (role: string, limit: number, consumed: number) =>
  `role ${role} is at its limit: cpus limit ${limit}, consumed ${consumed}, one instance needs 2; raise the Quota or stop other work of the role`;
const KEPT = '; capacity kept for rolling back these updates also counts as consumed:';
const rollbacksOf = (names: string) =>
  names.split('').map((name) => ({ ...ROLLBACK, jobKey: `Job/apps/${name}`, promised: cpus(1) }));

// biome-ignore format: a table
test.each<SmallSetting & { when: string; asks?: Request; text: string }>([
  { when: 'a role and its parent are at their limits', roles: [NO_CPU, roleWith('web/x', { limits: cpus(0) })], asks: { role: rolePath('web/x') }, text: `${atLimit('web/x', 0, 0)}; ${atLimit('web', 1, 0)}` },
  { when: 'only a guarantee is in the way', roles: [DB], text: '' },
  { when: 'five updates keep quota', roles: LIMIT, promises: rollbacksOf('abcde'), text: `${atLimit('web', 4, 5)}${KEPT} apps/a, apps/b, apps/c, apps/d` },
  { when: 'one has used its quota up', roles: LIMIT, promises: [ROLLBACK, { kind: 'rollback', jobKey: 'Job/apps/done' }], text: `${atLimit('web', 4, 3)}${KEPT} apps/other` },
  { when: 'an update keeps quota under another limit', roles: [roleWith('web', { limits: cpus(9) }), roleWith('web/x', { limits: cpus(1) })], promises: [ROLLBACK], asks: { role: rolePath('web/x') }, text: atLimit('web/x', 1, 0) },
  { when: 'it keeps quota in the tier', roles: TIER_LIMIT, promises: [ROLLBACK], text: `the quota of role web limits tier production of role web to cpus 4: its tasks hold 3 and one more needs 2; raise spec.tierLimits or stop other tasks of the tier${KEPT} apps/other` },
  { when: 'the Quota was refused', roles: [{ ...NO_CPU, ...REFUSED }], text: `${atLimit('web', 1, 0)}; the Quota of web was refused, so it evicts nothing: correct it as \`mezzo quota\` says` },
  { when: "the parent's Quota cannot be read", roles: [{ ...NO_CPU, fault: { kind: 'unreadable', quota: 'q' } }, roleWith('web/x', { limits: cpus(1) })], asks: { role: rolePath('web/x') }, text: 'Quota `q` cannot be read, so role `web` gets no further resources; have an administrator correct the field that its event Unreadable names' },
])('the description of the limits if $when', ({ asks, text, ...setting }) => {
  expect(describeWait(exceededLimitCauses(useOf(setting), request(asks)))).toBe(text);
});

const GPUS = { cpus: 4000, gpus: 4000 };
const MIXED = {
  agents: [IN_A, taintedAgent(poolAgent('T', 4, 'a')), IN_B, closedAgent(cpuAgent('C', 4))].map(
    (agent) => ({ ...agent, total: GPUS }),
  ),
  roles: [...LENT, inPool('ops', 'a', 1), NO_TIER],
  tasks: [cpuTask('old', 1, 'A', { role: 'web/x' })],
};
const sumsOf = (use: QuotaUse | undefined) =>
  use && [
    ...['web', 'web/x'].flatMap((path) => [use.consumed.get(path), use.preemptible?.get(path)]),
    use.free,
    use.tainted?.free,
  ];
const figuresOf = (use: QuotaUse) => [
  sumsOf(use),
  sumsOf(useIn(use, 'a')),
  use.tierUse?.get('web')?.preemptible,
];

test.each<[string, Parameters<typeof runningTask>[2]]>([
  ['on an untainted node', {}],
  ['on a tainted node', { agent: 'T' }],
  ['on a closed node', { agent: 'C' }],
  ['in a pool without quotas', { agent: 'B' }],
  ['of production', { tier: 'production' }],
  ['that is protected', { protectedBy: 'pdb' }],
])('adding or removing a task %s gives the sums of a new snapshot', (_what, more) => {
  const added = runningTask('new', { cpus: 2000, gpus: 1000 }, { role: 'web/x', ...more });
  const [before, after] = [useOf(MIXED), useOf({ ...MIXED, tasks: [...MIXED.tasks, added] })];
  expect(figuresOf(withTask(before, added, 1))).toEqual(figuresOf(after));
  expect(figuresOf(withTask(after, added, -1))).toEqual(figuresOf(before));
  expect(withoutVictim(after, added).consumed.get('web')).toEqual(cpus(1));
  expect(withoutVictim(after, added).free).toEqual(after.free);
});

test('a task without an agent takes untainted room, unless its pool has none', () => {
  const use = useOf({
    agents: [IN_A, taintedAgent(poolAgent('T', 4, 'a')), taintedAgent(IN_B)],
    roles: [DB, inPool('x', 'a', 1), inPool('y', 'b', 1)],
  });
  const after = withTask(use, waitingGroup(cpus(2)), 1, ['a', 'b']);
  const free = [after, useIn(after, 'a'), useIn(after, 'b')].map((scope) => [
    scope?.free,
    scope?.tainted?.free,
  ]);
  expect(free).toEqual([
    [cpus(2), cpus(8)],
    [cpus(2), cpus(4)],
    [{}, cpus(2)],
  ]);
});

test("a job's task uses up its rollback quota when it starts, but not when it ends", () => {
  const use = useOf({ roles: LIMIT, promises: [{ ...ROLLBACK, jobKey: 'Job/apps/vip' }] });
  const promised = ([1, -1] as const).map(
    (by) => withTask(use, waitingGroup(cpus(2)), by).kept[0]?.promised,
  );
  expect(promised).toEqual([cpus(1), cpus(3)]);
});

import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { NO_RESOURCES, type Resources } from '../../../../common/model/resources.ts';
import { isWithin } from '../../../../common/model/rolePaths.ts';
import { NODES, PODS } from '../../../../common/schema/kubeKinds.ts';
import {
  AGENTS,
  QUOTAS,
  type QuotaObject,
  ROLES,
  type RoleObject,
  SERVICE_JOBS,
} from '../../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../../test/support/controllers.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { nodeOf, OperatorWorld, taskPod } from '../../../../test/support/operatorWorld.ts';
import { liveCapacity } from '../../capacity/agents.ts';
import { roleTableOf } from '../../capacity/roleTable.ts';
import type { RoleView } from '../../capacity/roleView.ts';
import { FairKeys } from '../../runtime/fairKeys.ts';
import { createQuotaController } from './quotaController.ts';
import { createRoleController } from './roleController.ts';

const view = (role: string, more: Partial<RoleView> = {}): RoleView => ({
  role,
  weight: 1,
  dominantSharePpm: 0,
  guaranteed: NO_RESOURCES,
  limit: NO_RESOURCES,
  reserved: NO_RESOURCES,
  consumed: NO_RESOURCES,
  allocated: NO_RESOURCES,
  offered: NO_RESOURCES,
  used: NO_RESOURCES,
  revocable: NO_RESOURCES,
  saves: NO_RESOURCES,
  tasks: 0,
  ...more,
});

let all: OperatorWorld;
let views: RoleView[];
let consumed: Map<string, Resources>;
beforeEach(() => {
  all = new OperatorWorld(new FakeClock());
  views = [];
  consumed = new Map();
  all.node('node-1', { cpu: '8' });
});

const tools = () => ({
  world: all.world,
  kube: all.kube,
  clock: all.api.clock,
  shares: () => undefined,
});
const roleController = () =>
  createRoleController({
    ...tools(),
    roleViews: (root) => views.filter(({ role }) => isWithin(role, root)),
  });
const totals = () => ({
  consumption: { roles: [], consumed },
  liveCapacity: liveCapacity(all.world, new Set()),
});
const quotaController = () => createQuotaController({ ledger: () => [], ...tools(), totals });
const reconcile = async (key: string): Promise<void> => {
  const [kind, name = ''] = key.split('/');
  await (kind === 'Role' ? roleController() : quotaController()).reconcile(name);
};
const roleStatus = (name: string) => (all.api.get(ROLES, { name }) as RoleObject).status;
const quotaStatus = (name: string) => (all.api.get(QUOTAS, { name }) as QuotaObject).status;

describe('a Role', () => {
  test('reports its own policy, and resource amounts that include its sub-roles', async () => {
    all.make(ROLES, 'eng', { path: 'eng' });
    views = [
      view('eng', {
        allocated: { cpus: 1000 },
        used: { cpus: 420 },
        tasks: 1,
        dominantSharePpm: 125_000,
        limit: { cpus: 4000 },
        consumed: { cpus: 1500 },
      }),
      view('eng/web', {
        allocated: { cpus: 500 },
        offered: { mem: 2 ** 30 },
        used: undefined,
        tasks: 2,
      }),
      view('engine', { allocated: { cpus: 9000 }, tasks: 9 }),
    ];
    await reconcile('Role/eng');
    expect(roleStatus('eng')).toMatchObject({
      observedGeneration: 1,
      dominantShare: '12.5%',
      allocated: { cpus: '1500m' },
      offered: { mem: '1Gi' },
      used: { cpus: '400m' },
      limit: { cpus: '4' },
      consumed: { cpus: '1500m', mem: '0' },
      headroom: { cpus: '2500m' },
      tasks: 3,
      conditions: [{ type: 'Ready', status: 'True', reason: 'InEffect' }],
    });
  });
  test('reports in its condition that it uses the random sorter', async () => {
    all.make(ROLES, 'eng', { path: 'eng', sorter: 'random' });
    await reconcile('Role/eng');
    expect(roleStatus('eng')?.conditions).toMatchObject([
      {
        status: 'True',
        reason: 'InEffect',
        message: expect.stringContaining('take turns at random by weight'),
      },
    ]);
    const table = roleTableOf(all.world.roles.list(), all.world.quotas.list());
    expect(table.specs.find((spec) => spec.path === 'eng')?.sorter).toBe('random');
  });
  test('omits usage when nothing was measured', async () => {
    all.make(ROLES, 'eng', { path: 'eng' });
    views = [view('eng', { tasks: 1, used: undefined })];
    await reconcile('Role/eng');
    expect(roleStatus('eng')).not.toHaveProperty('used');
  });
  test('reports near-zero usage as 0, to distinguish it from unmeasured usage', async () => {
    all.make(ROLES, 'eng', { path: 'eng' });
    views = [view('eng', { tasks: 1, used: { cpus: 3, mem: 2 ** 20 } })];
    await reconcile('Role/eng');
    expect(roleStatus('eng')?.used).toEqual({ cpus: '0', mem: '0' });
  });
});

const quotaOf = (name: string) => all.api.get(QUOTAS, { name }) as QuotaObject;
const change = (name: string, spec: object): void => {
  const quota = quotaOf(name);
  all.api.update(QUOTAS, { ...quota, spec: { ...quota.spec, ...spec } } as QuotaObject);
};
const inForce = (path: string) =>
  roleTableOf(all.world.roles.list(), all.world.quotas.list()).specs.find(
    (spec) => spec.path === path,
  );

describe('a Quota', () => {
  test('reports its headroom, including zeros', async () => {
    all.make(ROLES, 'web', { path: 'web' });
    all.make(QUOTAS, 'web', { role: 'web', limits: { cpus: '2', mem: '2Gi' } });
    consumed.set('web', { cpus: 2000 });
    await reconcile('Quota/web');
    expect(quotaStatus('web')).toMatchObject({
      consumed: { cpus: '2', mem: '0' },
      headroom: { cpus: '0', mem: '2Gi' },
      inEffect: { generation: 1, limits: { cpus: '2', mem: '2Gi' } },
      conditions: [
        { type: 'OverCommitted', status: 'False', reason: 'WithinBounds' },
        { type: 'Ready', status: 'True', reason: 'InEffect' },
      ],
    });
  });
  test('reports the excess when consumption grows beyond its limit after the Quota was accepted', async () => {
    all.make(QUOTAS, 'web', { role: 'web', limits: { cpus: '2' } });
    await reconcile('Quota/web');
    consumed.set('web', { cpus: 2500 });
    await reconcile('Quota/web');
    expect(quotaStatus('web')?.conditions).toMatchObject([
      {
        type: 'OverCommitted',
        status: 'True',
        reason: 'AboveBounds',
        message: 'cpus: consumed 2500m is 500m above the limit 2',
      },
      {
        type: 'Ready',
        status: 'False',
        reason: 'RoleNotFound',
        message: expect.stringContaining('spec.role `web` does not exist'),
      },
      { type: 'Reconciling' },
    ]);
  });
  test('is Ready once its role or a sub-role exists', async () => {
    const ready = async () => {
      await reconcile('Quota/eng');
      return quotaStatus('eng')?.conditions?.find((condition) => condition.type === 'Ready')
        ?.status;
    };
    all.make(ROLES, 'engine', { path: 'engine' });
    all.make(QUOTAS, 'eng', { role: 'eng', limits: { cpus: '2' } });
    expect(await ready()).toBe('False');
    all.make(ROLES, 'web', { path: 'eng/web' });
    expect(await ready()).toBe('True');
  });
  test('is refused when lowered below consumption, and keeps its previous values until the change fits or is forced', async () => {
    all.make(ROLES, 'web', { path: 'web' });
    all.make(QUOTAS, 'web', { role: 'web', limits: { cpus: '4' } });
    consumed.set('web', { cpus: 3000 });
    await reconcile('Quota/web');
    change('web', { limits: { cpus: '2' } });
    expect(inForce('web')?.limits).toEqual({ cpus: 4000 });
    await reconcile('Quota/web');
    expect(quotaStatus('web')).toMatchObject({
      observedGeneration: 2,
      inEffect: { generation: 1, limits: { cpus: '4' } },
      headroom: { cpus: '1' },
      conditions: [
        { type: 'OverCommitted', status: 'False' },
        {
          type: 'Ready',
          status: 'False',
          reason: 'LimitBelowConsumption',
          message:
            'limits.cpus 2 is below the 3 that role web already consumes; raise the limit, free 1 cpus (for example by stopping Pods), ' +
            'or set spec.force to true, which lets Mezzo evict the excess for Pods that wait. ' +
            'Mezzo accepts the new amounts as soon as they fit. Until then the previous ones apply: limits.cpus 4.',
        },
        { type: 'Reconciling' },
      ],
    });
    expect(inForce('web')?.limits).toEqual({ cpus: 4000 });
    consumed.set('web', { cpus: 2000 });
    await reconcile('Quota/web');
    expect(inForce('web')?.limits).toEqual({ cpus: 2000 });
    change('web', { limits: { cpus: '1' }, force: true });
    expect(inForce('web')?.limits).toEqual({ cpus: 1000 });
    await reconcile('Quota/web');
    expect(quotaStatus('web')?.conditions).toMatchObject([
      { type: 'OverCommitted', status: 'True' },
      { type: 'Ready', status: 'True', message: expect.stringContaining('is not met now') },
    ]);
  });
  test('is checked against current consumption, not cached values', async () => {
    all.make(QUOTAS, 'web', { role: 'web', limits: { cpus: '2' } });
    all.make(QUOTAS, 'ops', { role: 'ops', limits: { cpus: '1' }, force: true });
    const caching = quotaController();
    await caching.reconcile('ops');
    consumed = new Map([['web', { cpus: 3000 }]]);
    await caching.reconcile('web');
    expect(quotaStatus('web')?.inEffect).toMatchObject({ generation: 0 });
  });
  test('keeps its limits, but not its guarantees, if it is new and was refused', async () => {
    all.make(ROLES, 'web', { path: 'web' });
    const amounts = { guarantees: { cpus: '1' }, limits: { cpus: '2' } };
    const tierLimits = [{ tier: 'production', limits: { cpus: '0' } }];
    all.make(QUOTAS, 'web', {
      role: 'web',
      ...amounts,
      tierLimits,
      pools: [{ name: 'p', ...amounts }],
    });
    consumed = new Map([['web', { cpus: 3000 }]]);
    await reconcile('Quota/web');
    await reconcile('Quota/web');
    const limits = { cpus: '2' };
    expect(quotaStatus('web')?.inEffect).toEqual({
      generation: 0,
      guarantees: {},
      limits,
      tierLimits,
      pools: [{ name: 'p', guarantees: {}, limits }],
    });
    expect(quotaStatus('web')?.conditions).toMatchObject([
      { type: 'OverCommitted', status: 'True' },
      { reason: 'LimitBelowConsumption', message: expect.stringContaining('no new Pod starts') },
      { type: 'Reconciling' },
    ]);
    expect([inForce('web')?.guarantees, inForce('web')?.limits]).toEqual([{}, { cpus: 2000 }]);
  });
  test('has no effect if it is new, has no limit and was refused', async () => {
    all.make(QUOTAS, 'web', { role: 'web', guarantees: { cpus: '10' } });
    await reconcile('Quota/web');
    expect(quotaStatus('web')).toMatchObject({
      inEffect: { generation: 0 },
      conditions: [
        { type: 'OverCommitted', status: 'False' },
        {
          type: 'Ready',
          status: 'False',
          reason: 'GuaranteesAboveCapacity',
          message:
            'guarantees.cpus of all roles add up to 10 including this quota, but the live nodes have only 8; lower guarantees by 2, add nodes, ' +
            'or set spec.force. Mezzo accepts the new amounts as soon as they fit. Until then the quota has no effect.',
        },
        { type: 'Reconciling' },
      ],
    });
    expect(inForce('web')?.guarantees).toEqual({});
  });
  test("reports guarantees above the cluster's capacity when it is forced", async () => {
    all.make(ROLES, 'web', { path: 'web' });
    all.make(QUOTAS, 'web', { role: 'web', guarantees: { cpus: '10' }, force: true });
    await reconcile('Quota/web');
    expect(quotaStatus('web')?.conditions).toMatchObject([
      {
        type: 'OverCommitted',
        status: 'True',
        message: 'cpus: guarantees of all roles add up to 10, 2 more than the live nodes have',
      },
      { type: 'Ready', status: 'True' },
    ]);
    expect(inForce('web')?.guarantees).toEqual({ cpus: 10_000 });
  });
  const overCommitted = (name: string) =>
    quotaStatus(name)?.conditions?.find(({ type }) => type === 'OverCommitted')?.status;
  const tainted = (key: string) => ({ spec: { taints: [{ key, effect: 'NoSchedule' as const }] } });
  const dead = { allocatable: { cpu: '8' }, conditions: [{ type: 'Ready', status: 'Unknown' }] };
  test.each([
    { state: 'not ready', more: { status: dead }, is: 'True' },
    { state: 'cordoned', more: { spec: { unschedulable: true } }, is: 'True' },
    { state: 'short of disk', more: tainted('node.kubernetes.io/disk-pressure'), is: 'True' },
    { state: 'frozen', more: {}, is: 'True' },
    { state: 'dedicated by a taint', more: tainted('team'), is: 'False' },
  ])(
    'has OverCommitted $is if its guarantee needs a node that is $state',
    async ({ state, more, is }) => {
      all.api.create(NODES, nodeOf('node-2', { cpu: '8' }, more));
      all.make(AGENTS, 'node-2', { freeze: state === 'frozen' });
      all.make(ROLES, 'web', { path: 'web' });
      all.make(QUOTAS, 'web', { role: 'web', guarantees: { cpus: '10' }, force: true });
      await reconcile('Quota/web');
      expect(overCommitted('web')).toBe(is);
    },
  );
  test('holds no guarantee until its role exists', async () => {
    all.make(QUOTAS, 'typo', { role: 'typo', guarantees: { cpus: '8' } });
    await reconcile('Quota/typo');
    all.make(ROLES, 'web', { path: 'web' });
    all.make(QUOTAS, 'web', { role: 'web', guarantees: { cpus: '8' } });
    await reconcile('Quota/web');
    expect(inForce('typo')?.guarantees).toEqual({});
    expect(inForce('web')?.guarantees).toEqual({ cpus: 8000 });
    expect(overCommitted('web')).toBe('False');
    all.make(ROLES, 'typo.sub', { path: 'typo/sub' });
    await reconcile('Quota/web');
    expect(inForce('typo')?.guarantees).toEqual({ cpus: 8000 });
    expect(overCommitted('web')).toBe('True');
  });
  test('reports the usage of each tier that has a limit, including usage by sub-roles', async () => {
    const tierLimits = [
      { tier: 'production', limits: { cpus: '3' } },
      { tier: 'revocable', limits: { cpus: '0' } },
    ];
    all.make(QUOTAS, 'web', { role: 'web', tierLimits });
    all.api.create(PODS, taskPod({ job: 'a', role: 'web', tier: 'production', cpus: '2' }));
    all.api.create(PODS, taskPod({ job: 'b', role: 'web/eu', tier: 'production', cpus: '500m' }));
    all.api.create(PODS, taskPod({ job: 'c', role: 'web', tier: 'preemptible', cpus: '7' }));
    await reconcile('Quota/web');
    expect(quotaStatus('web')).toMatchObject({
      inEffect: {
        tierLimits: [
          { tier: 'production', limits: { cpus: '3' } },
          { tier: 'revocable', limits: { cpus: '0' } },
        ],
      },
      tiers: [
        { tier: 'production', consumed: { cpus: '2500m' }, headroom: { cpus: '500m' } },
        { tier: 'revocable', consumed: { cpus: '0' }, headroom: { cpus: '0' } },
      ],
      conditions: [
        { type: 'OverCommitted', status: 'False' },
        { type: 'Ready', status: 'False', reason: 'RoleNotFound' },
        { type: 'Reconciling' },
      ],
    });
    expect(inForce('web')?.tierLimits).toEqual({
      production: { cpus: 3000 },
      revocable: { cpus: 0 },
    });
  });
  test.each([
    [
      false,
      'False',
      'TierLimitBelowConsumption',
      'True',
      'cpus: consumed 2 is 1 above the limit 1 of tier production',
    ],
    [
      true,
      'True',
      'InEffect',
      'True',
      'cpus: consumed 2 is 1 above the limit 1 of tier production',
    ],
  ])(
    'with a tier limit below usage (forced: %s) has Ready=%s',
    async (force, status, reason, over, message) => {
      all.api.create(PODS, taskPod({ job: 'a', role: 'web', tier: 'production', cpus: '2' }));
      const tierLimits = [{ tier: 'production', limits: { cpus: '1' } }];
      all.make(ROLES, 'web', { path: 'web' });
      all.make(QUOTAS, 'web', { role: 'web', tierLimits, force });
      await reconcile('Quota/web');
      expect(quotaStatus('web')?.conditions).toMatchObject([
        { type: 'OverCommitted', status: over, message },
        { type: 'Ready', status, reason },
        ...(status === 'True' ? [] : [{ reason }]),
      ]);
    },
  );
  test('is marked DuplicatePath if an older Quota has the same role', async () => {
    all.make(QUOTAS, 'a-web', { role: 'web', limits: { cpus: '2' } });
    all.make(QUOTAS, 'b-web', { role: 'web', limits: { cpus: '4' } });
    await reconcile('Quota/b-web');
    expect(quotaStatus('b-web')?.conditions).toMatchObject([
      { type: 'Ready', status: 'False', reason: 'DuplicatePath' },
      { type: 'Reconciling' },
    ]);
  });
});

test('many Quotas with tier limits are refreshed without a scan of the Pods', async () => {
  const tierLimits = [{ tier: 'production', limits: { cpus: '3' } }];
  const roles = ['a', 'b', 'c'];
  for (const role of roles) all.make(QUOTAS, role, { role, tierLimits, force: true });
  const scans = jest.spyOn(all.world.pods, 'list');
  const shared = quotaController();
  for (const role of roles) await shared.reconcile(role);
  expect(scans).not.toHaveBeenCalled();
});

test('reconciles each role less often when there are many roles', async () => {
  const delayOf = async () => {
    const result = await roleController().reconcile('eng');
    return result.kind === 'requeueAfter' ? result.delayMs : undefined;
  };
  all.make(ROLES, 'eng', { path: 'eng' });
  expect(await delayOf()).toBe(5_000);
  for (let index = 0; index < 199; index++) all.make(ROLES, `r${index}`, { path: `r${index}` });
  expect(await delayOf()).toBe(10_000);
});

test('does not write a status whose values are unchanged', async () => {
  all.make(ROLES, 'eng', { path: 'eng' });
  views = [view('eng', { allocated: { cpus: 1000 }, tasks: 1 })];
  await reconcile('Role/eng');
  const before = all.api.resourceVersion;
  await reconcile('Role/eng');
  expect(all.api.resourceVersion).toBe(before);
});

test('an edited Quota does not wait for the refreshes of all others', async () => {
  const queue = new FairKeys(quotaController().isUrgent);
  for (const role of ['a', 'b', 'c']) {
    all.make(QUOTAS, role, { role, limits: { cpus: '1' } });
    await reconcile(`Quota/${role}`);
    queue.push(role, 0);
  }
  all.api.patch(QUOTAS, { name: 'c' }, 'merge', { spec: { limits: { cpus: '2' } } });
  queue.push('c', 0);
  expect([queue.shift(), queue.shift()]).toEqual(['c', 'a']);
});

test('in a large cluster, statuses show a task and a node that have only just changed', async () => {
  jest.spyOn(all.world.pods, 'size', 'get').mockReturnValue(100_000);
  jest.spyOn(all.world.nodes, 'size', 'get').mockReturnValue(5_000);
  all.make(ROLES, 'web', { path: 'web' });
  all.make(QUOTAS, 'web', { role: 'web', guarantees: { cpus: '4' } });
  const operator = new ControllersByHand(all, all.api.clock);
  const shown = async () => {
    for (const name of ['role', 'quota', 'quota']) await operator.reconcile(name, 'web');
    const { consumed: amounts, conditions } = quotaStatus('web') ?? {};
    const over = conditions?.find(({ type }) => type === 'OverCommitted');
    return [roleStatus('web')?.tasks, amounts?.['cpus'], over?.status];
  };
  expect(await shown()).toEqual([0, '0', 'False']);
  all.pod(taskPod({ role: 'web/shop' }));
  all.pod(taskPod({ role: 'webby', instance: 1 }));
  all.api.patch(NODES, { name: 'node-1' }, 'merge', { spec: { unschedulable: true } });
  expect(await shown()).toEqual([1, '1', 'True']);
});

test('with 1,000 roles, the entitlement follows an edited weight without waiting for the next refresh', async () => {
  const clock = new FakeClock();
  all = new OperatorWorld(clock);
  all.node('node-1', { cpu: '8' });
  jest.spyOn(all.world.roles, 'size', 'get').mockReturnValue(1_000);
  const operator = new ControllersByHand(all, clock);
  const template = { image: 'app:1', resources: { cpus: '1' } };
  for (const role of ['eng', 'ops']) {
    all.make(ROLES, role, { path: role });
    all.make(SERVICE_JOBS, role, { role, tier: 'preemptible', instances: 8, template });
    await operator.reconcile('serviceJob', `apps/${role}`);
  }
  const refresh = async () => {
    const [next] = await Promise.all([operator.reconcile('role', 'eng'), clock.advance(1)]);
    return { ...next, cpus: roleStatus('eng')?.entitlement?.['cpus'] };
  };
  expect(await refresh()).toMatchObject({ cpus: '4', delayMs: 50_000 });
  await clock.advance(600);
  all.api.patch(ROLES, { name: 'eng' }, 'merge', { spec: { weight: 3 } });
  expect(await refresh()).toMatchObject({ delayMs: 5_000 });
  await clock.advance(10_000);
  expect(await refresh()).toMatchObject({ cpus: '6', delayMs: 50_000 });
});

test('a Quota is refused beside one whose acceptance is still being written', async () => {
  const controller = quotaController();
  const writes = ['web', 'batch'].map((role) => {
    all.make(ROLES, role, { path: role });
    all.make(QUOTAS, role, { role, guarantees: { cpus: '5' } });
    return controller.reconcile(role);
  });
  await Promise.all(writes);
  expect(quotaStatus('web')?.inEffect?.guarantees).toEqual({ cpus: '5' });
  expect(quotaStatus('batch')?.conditions?.map(({ reason }) => reason)).toContain(
    'GuaranteesAboveCapacity',
  );
});

describe('Quotas that were refused for the capacity', () => {
  const reasonsOf = (name: string) => quotaStatus(name)?.conditions?.map(({ reason }) => reason);
  beforeEach(async () => {
    for (const [role, cpus] of Object.entries({ a: '2', b: '7', c: '7' })) {
      all.make(ROLES, role, { path: role });
      all.make(QUOTAS, role, { role, guarantees: { cpus } });
      await reconcile(`Quota/${role}`);
    }
  });

  test('count for no other Quota while they are tried again', async () => {
    const version = all.api.resourceVersion;
    for (const role of ['b', 'c', 'a']) await reconcile(`Quota/${role}`);
    expect(reasonsOf('a')).toEqual(['WithinBounds', 'InEffect']);
    expect(all.api.resourceVersion).toBe(version);
  });

  test('get new capacity by their age, whichever is tried first', async () => {
    all.node('node-2', { cpu: '2' });
    for (const role of ['c', 'b']) await reconcile(`Quota/${role}`);
    expect(reasonsOf('b')).toContain('InEffect');
    expect(reasonsOf('c')).toContain('GuaranteesAboveCapacity');
  });
});

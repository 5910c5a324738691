import { describe, expect, test } from '@jest/globals';
import { isoTime } from '../../../common/model/timestamps.ts';
import type { ChangePreview } from '../../../common/schema/changePreview.ts';
import { DISRUPTION_BUDGETS, NODES, PODS, REPLICA_SETS } from '../../../common/schema/kubeKinds.ts';
import { FRAMEWORKS, ROLES, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { previewChange } from '../../../sandbox/preview/previewChange.ts';
import type { JobPlan } from '../model/changes.ts';
import { managedBy, mezzo, namespaceOf, startOriginal } from './original.ts';
import { listIn } from './previewOf.ts';

const reclaim = (policy: string, minRunSeconds = 0) => [
  `--reclaim=${policy}`,
  '--reclaim-after-seconds=0',
  `--reclaim-min-run-seconds=${minRunSeconds}`,
];
const GUARANTEE = mezzo('Quota', 'b', { role: 'b', guarantees: { cpus: '2' } });
const TEMPLATE = { image: 'busybox:1.36', resources: { cpus: '1', mem: '1Mi' } };
const rulesOf = ({ victims = [] }: ChangePreview) => victims.map(({ rule }) => rule);
const risksOf = ({ notSimulated }: ChangePreview) =>
  notSimulated.filter(({ mayEvict }) => mayEvict).map(({ what }) => what);

/** The Deployment `first` of a fills two nodes of 2 CPUs, and the Deployment `late` of b waits. */
async function full(args = reclaim('Guarantee'), late: Partial<JobPlan> = {}, isGuest = true) {
  const world = await startOriginal({ nodes: [2, 2], args });
  world.submit({ name: 'first', role: 'a', instances: 4, cpus: 1, isGuest });
  await world.clock.advance(15_000);
  world.submit({ name: 'late', role: 'b', instances: 2, cpus: 1, isGuest: true, ...late });
  await world.clock.advance(5_000);
  return world;
}

/** A window drains only the Pods of Mezzo's own jobs. */
const fullOfTasks = () => full(undefined, {}, false);

const drain = (startMs: number) =>
  mezzo('MaintenanceWindow', 'repair', {
    start: isoTime(startMs),
    durationSeconds: 600,
    agents: ['node-1'],
  });

test('names the victims of a guarantee, the starts and the shares, twice alike, and writes nothing', async () => {
  const world = await full();
  const version = world.api.resourceVersion;
  const preview = await world.preview({ objects: [GUARANTEE] });
  const victim = { workload: 'Deployment/a/first', role: 'a', rule: 'ReclaimGuarantee' };
  expect(preview).toMatchObject({
    victims: [victim, victim],
    starts: [{ workload: 'Deployment/b/late' }, { role: 'b' }],
    refused: [],
  });
  expect(preview.roles?.filter(({ role }) => /[ab]/.test(role))).toMatchObject([
    { before: { share: 1, pods: 4 }, after: { share: 0.5, pods: 2 } },
    { before: { share: 0, pods: 0 }, after: { share: 0.5, fairShare: { cpus: '2' } } },
  ]);
  expect(risksOf(preview)).toEqual([]);
  expect(await world.preview({ objects: [GUARANTEE] })).toEqual(preview);
  expect(world.api.resourceVersion).toBe(version);
});

test('counts the Pods of sub-roles for their parent, as its share does', async () => {
  const world = await startOriginal({ nodes: [2, 2], args: [] });
  world.submit({ name: 'own', role: 'a', instances: 1, cpus: 1, isGuest: false });
  await world.clock.advance(15_000);
  const below = { role: 'a/sub', instances: 2, template: TEMPLATE };
  world.api.create(ROLES, mezzo('Role', 'a-sub', { path: 'a/sub' }));
  const job = mezzo('ServiceJob', 'below', below);
  world.api.create(SERVICE_JOBS, { ...job, metadata: { name: 'below', namespace: 'a' } });
  await world.clock.advance(15_000);
  const { roles = [] } = await world.preview({ objects: [GUARANTEE] });
  expect(roles.filter(({ role }) => role.startsWith('a'))).toMatchObject([
    { before: { share: 0.75, pods: 3, allocated: { cpus: '3' } } },
    { before: { share: 0.5, pods: 2, allocated: { cpus: '2' } } },
  ]);
});

test.each([
  { name: 'reclaim is off', args: reclaim('Never'), victims: 0 },
  { name: 'Pods are safe for 30 days', args: reclaim('Guarantee', 30 * 86_400), victims: 2 },
])("follows the operator's settings if $name", async ({ args, victims }) => {
  const preview = await (await full(args)).preview({ objects: [GUARANTEE] });
  expect(preview.victims).toHaveLength(victims);
  expect(risksOf(preview)).toEqual([]);
});

test('does not blame the change for evictions that come anyway', async () => {
  const world = await full(reclaim('FairShare', 600));
  const preview = await world.preview({ objects: [mezzo('Role', 'c', { path: 'c', weight: 2 })] });
  expect(preview).toMatchObject({ victims: [], starts: [], evictedAnyway: 2 });
});

test('blames the change for evictions that would otherwise come much later', async () => {
  const world = await full(reclaim('FairShare', 86_400));
  const preview = await world.preview({ removeNodes: ['node-2'] });
  expect(rulesOf(preview).filter((rule) => rule === 'NodeRemoved')).toHaveLength(2);
});

test.each([60, 600])('counts apart what the change prevents after %d seconds', async (seconds) => {
  const world = await full(reclaim('FairShare', seconds));
  const preview = await world.preview({ reclaim: { policy: 'Never' } });
  expect(preview).toMatchObject({ victims: [], evictedAnyway: 0, spared: 2, keptWaiting: 2 });
});

test('waits until a Pod may fall back to the next pool', async () => {
  const world = await startOriginal({ nodes: [1, 2], args: reclaim('Never') });
  const pool = (at: number, spec = {}) =>
    mezzo('Pool', `pool-${at}`, { selector: { 'kubernetes.io/hostname': `node-${at}` }, ...spec });
  world.put(pool(1, { fallbackSeconds: 3_600 }), pool(2));
  await world.clock.advance(5_000);
  const job = { instances: 1, isGuest: true, tier: 'production' } as const;
  world.submit({ ...job, name: 'fixed', role: 'c', cpus: 1, pools: ['pool-1'] });
  world.submit({ ...job, name: 'low', role: 'a', cpus: 2, tier: 'preemptible' });
  world.put(mezzo('Quota', 'b', { role: 'b', limits: { cpus: '0' } }));
  await world.clock.advance(10_000);
  world.submit({ ...job, name: 'high', role: 'b', cpus: 1, pools: ['pool-1', 'pool-2'] });
  await world.clock.advance(5_000);
  const preview = await world.preview({ objects: [GUARANTEE] });
  expect(preview.victims).toMatchObject([{ workload: 'Deployment/a/low' }]);
});

test('waits for all evictions that the limit on their rate spreads out', async () => {
  const world = await startOriginal({ nodes: [100], args: reclaim('Never') });
  for (const role of ['a', 'b']) {
    world.submit({ name: role, role, instances: 100, cpus: 1, isGuest: true });
    await world.clock.advance(10_000);
  }
  expect((await world.preview({ reclaim: { policy: 'FairShare' } })).victims).toHaveLength(50);
});

describe('nodes', () => {
  test('a removed node loses its Pods', async () => {
    const preview = await (await full()).preview({ removeNodes: ['node-2'] });
    expect(preview.victims).toMatchObject(
      [1, 2].map(() => ({ node: 'node-2', rule: 'NodeRemoved' })),
    );
  });

  test('an added node has the DaemonSets of its model', async () => {
    const world = await startOriginal({ nodes: [3], args: [] });
    const owner = { apiVersion: 'apps/v1', kind: 'DaemonSet', name: 'logs' };
    const { metadata } = world.api.create(
      { ...REPLICA_SETS, plural: 'daemonsets' },
      { metadata: { name: 'logs', namespace: 'kube-system' } },
    );
    world.api.create(PODS, {
      metadata: {
        name: 'logs-1',
        namespace: 'kube-system',
        ownerReferences: [{ ...owner, uid: metadata.uid ?? '', controller: true }],
      },
      spec: {
        nodeName: 'node-1',
        containers: [{ name: 'main', image: 'logs', resources: { requests: { cpu: '1' } } }],
      },
    } as never);
    world.submit({ name: 'web', role: 'a', instances: 9, cpus: 1, isGuest: true });
    await world.clock.advance(15_000);
    const { starts = [] } = await world.preview({ addNodes: ['node-1'] });
    expect(starts.map(({ workload, node }) => `${workload} ${node}`).toSorted()).toEqual([
      'DaemonSet/kube-system/logs node-1-new-1',
      ...Array(2).fill('Deployment/a/web node-1-new-1'),
    ]);
  });

  test('a drain of next week is previewed as if it began now', async () => {
    const world = await fullOfTasks();
    const preview = await world.preview({ objects: [drain(world.clock.nowMs() + 7 * 86_400_000)] });
    expect(rulesOf(preview)).toEqual(['Drain', 'Drain']);
  });

  test('a drain that is stored already makes no difference', async () => {
    const world = await fullOfTasks();
    const window = drain(world.clock.nowMs() + 7 * 86_400_000);
    world.put(window);
    expect(rulesOf(await world.preview({ objects: [window], isAsWritten: true }))).toEqual([]);
  });

  test('a budget in per cent with an expression stops a drain', async () => {
    const world = await fullOfTasks();
    const selector = { matchExpressions: [{ key: 'app', operator: 'In', values: ['first'] }] };
    const metadata = { name: 'first', namespace: 'a' };
    world.api.create(DISRUPTION_BUDGETS, {
      metadata,
      spec: { selector, minAvailable: '75%' },
    } as never);
    const status = { expectedPods: 4, desiredHealthy: 3 };
    world.api.patch(DISRUPTION_BUDGETS, metadata, 'merge', { status }, { subresource: 'status' });
    expect(rulesOf(await world.preview({ objects: [drain(world.clock.nowMs())] }))).toEqual([
      'Drain',
    ]);
  });

  // With its sidecar, a replacement does not fit on the other node.
  test.each([true, false])(
    'a replacement has the size of its siblings (managed Pod: %s)',
    async (isGuest) => {
      const world = await startOriginal({ nodes: [2], args: [], sidecar: '500m' });
      world.submit({ name: 'web', role: 'a', instances: 1, cpus: 1, isGuest });
      await world.clock.advance(15_000);
      const startsWith = async (name: string, cpu: string) => {
        const node = {
          metadata: { name },
          spec: {},
          status: {
            allocatable: { cpu, memory: '8Gi', pods: '10' },
            conditions: [{ type: 'Ready', status: 'True' }],
          },
        };
        world.api.create(NODES, node);
        await world.clock.advance(15_000);
        return (await world.preview({ removeNodes: ['node-1'] })).starts?.map((pod) => pod.node);
      };
      expect(await startsWith('small', '1400m')).toEqual([]);
      expect(await startsWith('large', '1500m')).toEqual(['large']);
    },
  );

  test('a replacement is not bound to the pool of its predecessor', async () => {
    const world = await startOriginal({ nodes: [2, 2], args: [] });
    world.put(
      ...['1', '2'].map((at) =>
        mezzo('Pool', `pool-${at}`, { selector: { 'kubernetes.io/hostname': `node-${at}` } }),
      ),
    );
    await world.clock.advance(5_000);
    world.submit({
      name: 'web',
      role: 'a',
      instances: 1,
      cpus: 1,
      isGuest: true,
      pools: ['pool-1', 'pool-2'],
    });
    await world.clock.advance(15_000);
    expect(JSON.stringify([...world.api.all(PODS)])).toContain('nodeAffinity');
    expect((await world.preview({ removeNodes: ['node-1'] })).starts).toMatchObject([
      { node: 'node-2' },
    ]);
  });
});

test('the label of a namespace exposes its Pods to reclaim', async () => {
  const world = await startOriginal({ nodes: [2], args: reclaim('FairShare') });
  world.put(namespaceOf('a', {}));
  world.submit({ name: 'first', role: 'a', instances: 2, cpus: 1, isGuest: true });
  await world.clock.advance(15_000);
  world.submit({ name: 'late', role: 'b', instances: 1, cpus: 1, isGuest: true });
  await world.clock.advance(15_000);
  const preview = await world.preview({ objects: [namespaceOf('a', managedBy('a'))] });
  expect(preview.victims).toMatchObject([{ role: 'a', rule: 'ReclaimFairShare' }]);
});

test('reports a Quota that the operator would refuse', async () => {
  const objects = [mezzo('Quota', 'a', { role: 'a', limits: { cpus: 0.5 } })];
  expect(await (await full()).preview({ objects, isAsWritten: true })).toMatchObject({
    victims: [],
    refused: [{ object: 'Quota a', reason: 'LimitBelowConsumption' }],
  });
});

test.each([60, 3_600])('reports a window of %i s for an unknown node', async (durationSeconds) => {
  const world = await fullOfTasks();
  const spec = { start: isoTime(world.clock.nowMs()), durationSeconds, agents: ['typo'] };
  const { refused } = await world.preview({
    objects: [mezzo('MaintenanceWindow', 'repair', spec)],
  });
  expect(refused).toMatchObject([{ reason: 'AgentNotFound' }]);
});

test.each([
  [{ removeNodes: ['typo'] }, 'has no node typo'],
  [{ reclaim: { policy: 'FairShare', role: 'typo' } }, 'no Role has the path typo'],
  [{ objects: [mezzo('Role', 'a', { path: 'a', weight: -1 })], isAsWritten: true }, 'weight'],
  [{ objects: [mezzo('Role', 'a', { path: 'a', wieght: 2 })], isAsWritten: true }, 'wieght'],
] as const)('fails for the change %j', async (change, message) => {
  const world = await startOriginal({ nodes: [2], args: [] });
  await expect(world.preview(change)).rejects.toThrow(message);
});

describe('what is not simulated', () => {
  test('a job without Pods could be larger than its template', async () => {
    const world = await full(reclaim('Never'), { isGuest: false });
    expect(risksOf(await world.preview({ addNodes: ['node-1'] }))).toEqual([
      expect.stringMatching(/no Pod yet: ServiceJob\/\w+\/late$/),
    ]);
  });

  test('a new half-life changes weights only in the course of time', async () => {
    const role = mezzo('Role', 'a', { path: 'a', sharing: { halfLifeSeconds: 86_400 } });
    const world = await full();
    expect(risksOf(await world.preview({ objects: [role] }))).toEqual([
      expect.stringMatching(/usage history.*: Role\/a$/),
    ]);
    world.put(role);
    expect(risksOf(await world.preview({ objects: [role] }))).toEqual([]);
  });

  test('a framework without a tier could still reclaim', async () => {
    const world = await full();
    const metadata = { name: 'spark', namespace: 'c' };
    world.api.create(FRAMEWORKS, {
      metadata,
      spec: { name: 'spark', roles: ['c'] },
    } as never);
    expect((await world.preview({})).notSimulated).toContainEqual({
      what: expect.stringContaining('Framework/c/spark'),
      mayEvict: true,
    });
  });

  test('an operator of another version could decide otherwise', async () => {
    const { api, clock } = await startOriginal({ nodes: [2], args: [] });
    const request = {
      list: listIn(api),
      nowMs: () => clock.nowMs(),
      change: { objects: [], others: ['LimitRange small'] },
    };
    expect(risksOf(await previewChange({ ...request, operator: { version: '0.1.0' } }))).toEqual([
      expect.stringContaining('LimitRange small'),
      expect.stringContaining('0.1.0'),
    ]);
  });
});

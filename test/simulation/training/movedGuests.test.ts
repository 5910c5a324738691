import { expect, test } from '@jest/globals';
import { DISRUPTION_BUDGETS } from '../../../common/schema/kubeKinds.ts';
import { SERVICE_JOBS, type ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { BatchJob, Deployment, StatefulSet } from '../guests/controllers.ts';
import { type GuestPlan, onHost } from '../guests/guestPlan.ts';
import type { GuestWorld } from '../guests/guestWorld.ts';
import type { OwnerOptions, PodOwner } from '../guests/podOwner.ts';
import {
  breakNewPods,
  heldRoom,
  recordsOf,
  startWithMoves,
  uidsOf,
  untilRuns,
  watchFewest,
} from './moveFixtures.ts';

interface Scene {
  readonly name?: string;
  readonly Owner?: new (options: OwnerOptions) => PodOwner;
  readonly replicas?: number;
  readonly plan?: GuestPlan;
  readonly isCounted?: true;
  /** The nodes that can mount the claim `data`. */
  readonly volumeOn?: readonly string[];
}

const MOVABLE = { annotations: { 'mezzo.dev/movable': 'true' } };
const GANG = { labels: { 'mezzo.dev/gang-size': '2' } };
const CLAIM = {
  podSpec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
};

/** The guests run on the only node that is large enough for `big`. */
async function inTheWay({ Owner = Deployment, replicas = 2, plan, isCounted, volumeOn }: Scene) {
  const world = await startWithMoves([4]);
  if (isCounted) world.namespace('web', 'web', 'counted');
  if (volumeOn) {
    const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: volumeOn }];
    const accessMode = replicas === 1 ? 'ReadWriteOnce' : 'ReadWriteMany';
    world.boundClaim('web/data', accessMode, { matchExpressions });
  }
  const owner = await world.launch(Owner, 'web/web', replicas, plan);
  world.apply({ kind: 'node', name: 'node-2', cpus: 2 });
  world.quota('web', { limits: { cpus: replicas } });
  world.service('big', 'batch', 1, { cpus: 4 });
  return { world, owner, before: uidsOf(world.api, 'web'), fewest: watchFewest(world.api, 'web') };
}

test.each<Scene>([
  { name: 'a Deployment' },
  { name: 'a production Deployment', plan: { tier: 'production' } },
  { name: 'a StatefulSet', Owner: StatefulSet },
  { name: 'a movable only replica', replicas: 1, plan: MOVABLE },
  { name: 'a movable gang', Owner: BatchJob, plan: { ...GANG, ...MOVABLE } },
  {
    name: 'a movable Job with a claim',
    Owner: BatchJob,
    replicas: 1,
    plan: { ...CLAIM, ...MOVABLE },
    volumeOn: ['node-1', 'node-2'],
  },
])('$name at its limit moves one Pod at a time, into held room', async (scene) => {
  const { world, owner, before, fewest } = await inTheWay(scene);
  await world.until(() => recordsOf(world).length > 0, 20);
  world.service('rival', 'batch', 4);
  await untilRuns(world, 'big');
  await world.pass(20);
  expect(owner.running.map(({ spec }) => spec.nodeName)).toEqual(before.map(() => 'node-2'));
  expect(fewest()).toEqual(before.length - 1);
  expect(recordsOf(world)).toEqual(['Move Completed']);
  expect(heldRoom(world)).toEqual([]);
});

test.each<Scene>([
  { name: 'the only replica', replicas: 1 },
  { name: 'a Pod that is only counted', isCounted: true, plan: MOVABLE },
  { name: 'a Pod that is not movable', plan: { labels: { 'mezzo.dev/movable': 'false' } } },
  {
    name: 'a Pod that forbids disruption',
    plan: { annotations: { 'karpenter.sh/do-not-disrupt': 'true' } },
  },
  { name: 'a Job', Owner: BatchJob },
  { name: 'a gang', plan: GANG },
  { name: 'a Pod with a claim', plan: CLAIM, volumeOn: ['node-1', 'node-2'] },
  {
    name: 'a movable Pod with a local volume',
    plan: { ...CLAIM, ...MOVABLE },
    volumeOn: ['node-1'],
  },
])('$name stays', async (scene) => {
  const { world, before } = await inTheWay(scene);
  await world.pass(25);
  expect(uidsOf(world.api, 'web')).toEqual(before);
  expect(world.why('big')).toContain('moving tasks would not help');
});

test('the reason names the budget that alone prevents a move', async () => {
  const world = await startWithMoves([4]);
  await world.deploy('web/web', 2);
  world.budget('web/web', { maxUnavailable: 0 });
  world.apply({ kind: 'node', name: 'node-2', cpus: 4 });
  await world.launch(BatchJob, 'web/wide', 1, { cpus: 3, ...MOVABLE });
  world.apply({ kind: 'node', name: 'node-3', cpus: 2 });
  world.service('big', 'batch', 1, { cpus: 4 });
  await world.pass(25);
  expect(world.why('big')).toContain('moving tasks is blocked by PodDisruptionBudget');
});

test('the second Pod stays if the replacement of the first does not start', async () => {
  const { world, fewest } = await inTheWay({});
  breakNewPods(world, 'web');
  await world.pass(620);
  expect([fewest(), recordsOf(world), heldRoom(world)]).toEqual([1, ['Move Abandoned'], []]);
});

test('the new place stays held if the waiting job is scaled to 0 after the eviction', async () => {
  const { world, owner, fewest } = await inTheWay({ plan: { stopSeconds: 10 } });
  await world.until(() => fewest() === 1, 20);
  world.editService('big', { instances: 0 });
  await world.pass(5);
  expect(heldRoom(world).map(({ agent }) => agent)).toContain('node-2');
  await world.pass(25);
  expect(owner.running.map(({ spec }) => spec.nodeName ?? '').sort()).toEqual(['node-1', 'node-2']);
  expect([recordsOf(world), heldRoom(world)]).toEqual([['Move Abandoned'], []]);
});

test('tasks move for a gang of guests of two sizes', async () => {
  const world = await startWithMoves();
  await world.deploy('web/web', 3);
  world.apply({ kind: 'node', name: 'node-4', cpus: 2 });
  const fewest = watchFewest(world.api, 'web');
  const labels = { 'mezzo.dev/gang': 'train', 'mezzo.dev/gang-size': '3' };
  const head = world.run(BatchJob, 'batch/head', 1, { labels });
  const workers = world.run(BatchJob, 'batch/workers', 2, { labels, cpus: 4 });
  await world.until(() => head.running.length + workers.running.length === 3, 120);
  expect(fewest()).toBe(2);
});

test('a Deployment on two nodes is not moved onto one', async () => {
  const world = await startWithMoves([4, 4]);
  await world.deploy('web/web', 2);
  world.service('big', 'batch', 1, { cpus: 4 });
  await world.pass(25);
  expect(recordsOf(world)).toEqual([]);
  expect(world.why('big')).toContain('on a single node');
});

test.each([
  { Owner: Deployment, records: ['Move Completed'] },
  { Owner: StatefulSet, records: [] },
])('a $Owner.name with a lost Pod moves only if it has replaced it', async ({ Owner, records }) => {
  const world = await startWithMoves([4, 4, 4, 4]);
  const web = world.run<PodOwner>(Owner, 'web/web', 4);
  await world.until(() => web.running.length === 4, 30);
  world.apply({ kind: 'nodeDies', name: 'node-4' });
  world.service('big', 'batch', 1, { cpus: 4 });
  await world.pass(60);
  expect(recordsOf(world)).toEqual(records);
});

const whyBigWaits = ({ api }: GuestWorld) =>
  (api.get(SERVICE_JOBS, { namespace: 'apps', name: 'big' }) as ServiceJobObject).status?.pending
    ?.summary;

test('the reason says that a Pod is the only replica, and how it may move', async () => {
  const { world } = await inTheWay({ replicas: 1 });
  await world.pass(45);
  expect(whyBigWaits(world)).toContain('it is the only replica; mezzo.dev/movable: "true"');
});

test('the reason names the budget that prevents a move, and not a task that need not move', async () => {
  const world = await startWithMoves([4]);
  await world.deploy('web/web', 1, MOVABLE);
  await world.deploy('web/pinned', 1, { ...MOVABLE, ...onHost('node-1') });
  const spec = { minAvailable: 1, selector: { matchLabels: { app: 'web' } } };
  const budget = { metadata: { namespace: 'web', name: 'keep' }, spec };
  world.api.create(DISRUPTION_BUDGETS, budget);
  world.apply({ kind: 'node', name: 'node-2', cpus: 2 });
  world.service('big', 'batch', 1, { cpus: 3 });
  await world.pass(45);
  expect(whyBigWaits(world)).toMatch(/moving tasks is blocked.*keep/);
});

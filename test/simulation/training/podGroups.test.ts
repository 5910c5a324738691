import { expect, test } from '@jest/globals';
import { customKind } from '../../../operator/src/tasks/gangKinds/gangKind.ts';
import { objectOf } from '../../support/trainingManifests.ts';
import { BatchJob, Deployment } from '../guests/controllers.ts';
import { GuestWorld } from '../guests/guestWorld.ts';

const ref = customKind('scheduling.k8s.io', 'v1beta1', 'PodGroup');
const MEMBER = { podSpec: { schedulingGroup: { podGroupName: 'ring' } } };
const gangOf = (minCount: number) => ({ schedulingPolicy: { gang: { minCount } } });

async function start(cpus: number, first?: object) {
  const world = await GuestWorld.start({ nodes: [cpus] });
  world.api.register({ ref });
  const create = (spec: object) =>
    world.api.create(ref, objectOf({ ref, spec }, { name: 'ring', namespace: 'batch' }));
  if (first) create(first);
  return { world, create };
}

test('the Pods of two owners start together once their PodGroup fits', async () => {
  const { world } = await start(4, gangOf(4));
  const filler = await world.deploy('batch/filler', 1);
  const owners = [
    world.run(BatchJob, 'batch/a', 2, MEMBER),
    world.run(Deployment, 'batch/b', 2, MEMBER),
  ];
  await world.pass(5);
  world.replaceLeader();
  await world.pass(25);
  expect(owners.map(({ gated }) => gated.length)).toEqual([2, 2]);
  filler.remove();
  await world.until(() => owners.every(({ running }) => running.length === 2));
});

test.each([
  { group: 'a gang of 2', spec: gangOf(2), runs: 3 },
  { group: 'no gang', spec: { schedulingPolicy: { basic: {} } }, runs: 3 },
  {
    group: 'a gang of 2 with constraints',
    spec: { ...gangOf(2), schedulingConstraints: {} },
    runs: 0,
  },
  {
    group: 'larger than the gang of their label',
    spec: gangOf(4),
    labels: { 'mezzo.dev/gang-size': '2' },
    runs: 0,
  },
])(
  'with room for 3 of 4 Pods, $runs start if their PodGroup is $group',
  async ({ spec, labels = {}, runs }) => {
    const { world } = await start(3, spec);
    // kube-scheduler does not look at a group that has a gated Pod.
    world.scheduler.isPaused = true;
    const job = world.run(BatchJob, 'batch/a', 4, { ...MEMBER, labels });
    await world.pass(10);
    expect([job.running.length, job.gated.length]).toEqual([runs, 4 - runs]);
  },
);

const IN_KUEUE_GROUP = {
  labels: { 'kueue.x-k8s.io/pod-group-name': 'a' },
  annotations: { 'kueue.x-k8s.io/pod-group-total-count': '4' },
};
const sized = (size: number) => ({ labels: { 'mezzo.dev/gang-size': `${size}` } });

test.each([
  { source: 'PodGroup ring', plan: MEMBER },
  { source: 'PodGroup ring', plan: { ...MEMBER, ...sized(2) } },
  { source: 'mezzo.dev/gang-size', plan: { ...MEMBER, ...sized(4) } },
  { source: 'kueue.x-k8s.io/pod-group-total-count', plan: IN_KUEUE_GROUP },
])('a gang that is too large names $source, which sets its size (%#)', async ({ source, plan }) => {
  const { world } = await start(3, gangOf(4));
  const job = world.run(BatchJob, 'batch/a', 4, plan);
  await world.untilEvent(() => job.gated[0], /GangTooLarge/);
  expect(world.events(job.gated[0])).toContain(`GangTooLarge: ${source}: 4 Pods must run together`);
});

test('Pods wait for their PodGroup, and say so', async () => {
  const { world, create } = await start(2);
  const job = world.run(BatchJob, 'batch/a', 2, MEMBER);
  await world.untilEvent(() => job.gated[0], /PodGroup ring does not exist/);
  create(gangOf(2));
  await world.until(() => job.running.length === 2, 10);
});

test.each(['forbidden', undefined] as const)(
  'Pods are released singly where PodGroups cannot be read (fault: %s)',
  async (fault) => {
    const world = await GuestWorld.start({ nodes: [3] });
    world.network.faultOf = (call) => (call.startsWith('get podgroups') ? fault : undefined);
    world.scheduler.isPaused = true;
    const job = world.run(BatchJob, 'batch/a', 4, MEMBER);
    await world.untilEvent(() => job.pods[0], /OwnerUnreadable.*PodGroup ring/);
    await world.until(() => job.gated.length === 1);
  },
);

test('members that started before the admission count towards the minimum', async () => {
  const { world } = await start(3, gangOf(3));
  world.namespace('batch', 'batch', 'counted');
  const job = await world.launch(BatchJob, 'batch/a', 3, MEMBER);
  world.namespace('batch', 'batch', 'admitted');
  for (const pod of job.pods.slice(0, 1)) job.deletePod(pod);
  await world.until(() => job.created === 4 && job.running.length === 3, 40);
});

import { expect, test } from '@jest/globals';
import { keyOf } from '../../../common/model/keys.ts';
import { GANG_OWNER_KINDS } from '../../../common/schema/gangOwner.ts';
import { DISRUPTION_BUDGETS, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { BatchJob, Deployment, StatefulSet } from '../guests/controllers.ts';
import type { GuestPlan } from '../guests/guestPlan.ts';
import { GuestWorld } from '../guests/guestWorld.ts';
import type { OwnerOptions, PodOwner } from '../guests/podOwner.ts';
import { installOwnerCrds, JobSet, LeaderWorkerSet, RayCluster } from './gangOwners.ts';
import { stickPod } from './stickPod.ts';

const PULL = 'ImagePullBackOff';
const SIZED = { labels: { 'mezzo.dev/gang-size': '4' } };
const container = (name: string, cpu: string) => ({
  name,
  image: 'app:1',
  resources: { requests: { cpu } },
});
const [MAIN, SIDECAR] = [container('main', '900m'), container('proxy', '100m')];

interface Case {
  readonly Owner?: new (options: OwnerOptions) => PodOwner;
  readonly replicas?: number;
  readonly plan?: GuestPlan;
}

/** Four Pods with a time-out of 40 s fill the cluster. */
async function start({ Owner = JobSet, replicas = 4, plan }: Case = {}) {
  const world = await GuestWorld.start({ nodes: [2, 2], config: { gangsOf: GANG_OWNER_KINDS } });
  installOwnerCrds(world.api);
  const annotations = { 'mezzo.dev/gang-timeout-seconds': '40' };
  const gang = world.run(Owner, 'batch/a', replicas, { stopSeconds: 1, annotations, ...plan });
  await world.until(() => gang.running.length === 4, 40);
  const stick = (at = -1) => stickPod(world.api, gang.running.at(at), PULL);
  const reason = () => world.podSets('batch')[0]?.conditions?.[0]?.reason;
  const untilBackOff = () => world.until(() => reason() === 'GangBackOff', 60);
  return { world, gang, stick, untilBackOff };
}

test.each<Case & { title: string }>([
  { title: 'a member of a JobSet' },
  { title: 'a member of a Job', Owner: BatchJob, plan: SIZED },
  { title: 'the leader of a group', Owner: LeaderWorkerSet, replicas: 1 },
  { title: 'the head of a RayCluster', Owner: RayCluster, replicas: 3 },
  { title: 'a program beside a sidecar', plan: { podSpec: { containers: [MAIN, SIDECAR] } } },
])('a gang gives its room up if $title is stuck', async (row) => {
  const { world, gang, stick } = await start(row);
  const [first] = gang.running;
  const rival = world.run(Deployment, 'web/rival', 4);
  stick(0);
  await world.pass(35);
  expect(gang.running.length).toBe(4);
  expect(world.events(first)).toMatch(
    /member a-.* on node-. is stuck \(ImagePullBackOff\); .*evicted unless/,
  );
  await world.until(() => rival.running.length === 4, 20);
  expect(world.events(first)).toContain(`timed out: member ${first?.metadata.name}`);
});

test.each<Case & { title: string }>([
  { title: 'an elastic worker', Owner: RayCluster, replicas: 3 },
  { title: 'a worker of a ready leader', Owner: LeaderWorkerSet, replicas: 1 },
  { title: 'one replica of a service', Owner: StatefulSet, plan: SIZED },
  { title: 'a sidecar', plan: { podSpec: { containers: [SIDECAR, MAIN] } } },
])('a gang stays if only $title is stuck', async (row) => {
  const { world, gang, stick } = await start(row);
  stick();
  await world.pass(60);
  expect([gang.created, gang.running.length]).toEqual([4, 4]);
});

test('an init container with an error counts, and a slow start does not', async () => {
  const { world, gang, untilBackOff } = await start();
  const pod = gang.running[0] as Pod;
  stickPod(world.api, pod, 'PodInitializing');
  await world.pass(60);
  expect(gang.created).toBe(4);
  const state = { waiting: { reason: 'CrashLoopBackOff' } };
  world.setStatus(PODS, keyOf(pod), { initContainerStatuses: [{ name: 'fetch', state }] });
  await untilBackOff();
});

test.each([
  { runSeconds: 10, created: 8 },
  { runSeconds: 45, created: 4 },
])(
  'a member runs for $runSeconds s between two crashes, and $created Pods are created',
  async ({ runSeconds, created }) => {
    const { world, gang } = await start();
    for (const reason of ['CrashLoopBackOff', undefined, 'CrashLoopBackOff']) {
      stickPod(world.api, gang.running[0], reason);
      await world.pass(reason ? 20 : runSeconds);
    }
    expect(gang.created).toBe(created);
  },
);

test('the back-off doubles, survives the leader, and ends when the Pods are replaced', async () => {
  const { world, gang, stick, untilBackOff } = await start();
  stick();
  await untilBackOff();
  await world.until(() => gang.running.length === 4, 40);
  stick();
  await untilBackOff();
  world.replaceLeader();
  await world.pass(42);
  expect(gang.gated.length).toBe(4);
  for (const pod of gang.gated) gang.deletePod(pod);
  await world.until(() => gang.running.length === 4, 10);
  await world.until(() => world.podSets('batch').length === 0, 60);
});

test('a new leader keeps the time-out, and completes the stop', async () => {
  const { world, gang, stick } = await start();
  const rival = world.run(Deployment, 'web/rival', 4);
  stick(0);
  await world.pass(15);
  world.replaceLeader();
  await world.pass(20);
  await world.killAfter(({ object }) => object.metadata.deletionTimestamp !== undefined);
  expect(gang.running.length).toBe(3);
  world.startOperator();
  await world.until(() => rival.running.length === 4, 25);
});

test('no member is evicted while a budget allows only some', async () => {
  const { world, gang, stick, untilBackOff } = await start();
  const metadata = { name: 'a', namespace: 'batch' };
  const budget = { metadata, spec: { minAvailable: 1, selector: { matchLabels: { app: 'a' } } } };
  world.api.create(DISRUPTION_BUDGETS, budget);
  stick();
  await world.untilEvent(() => gang.running.at(-1), /PodDisruptionBudget forbids/, 60);
  expect([gang.created, gang.running.length]).toEqual([4, 4]);
  world.api.delete(DISRUPTION_BUDGETS, metadata);
  await untilBackOff();
});

test('no member is evicted while the API server refuses that for one', async () => {
  const { world, gang, stick } = await start();
  world.network.faultOf = (call) => (/^evict.*train-2/.test(call) ? 'forbidden' : undefined);
  stick();
  await world.untilEvent(() => gang.running.at(-1), /a-train-2-0 cannot be evicted/, 60);
  expect([gang.created, gang.running.length]).toEqual([4, 4]);
});

test('a gang that an older release started only gets a warning', async () => {
  const { world, gang, stick } = await start();
  const key = 'mezzo.dev/admitted-as';
  for (const pod of gang.running) {
    const terms = pod.metadata.annotations?.[key]?.replace(',"timesOut":true', '');
    world.patchPod(pod, { metadata: { annotations: { [key]: terms } } });
  }
  stick();
  await world.pass(60);
  expect(gang.created).toBe(4);
  expect(world.events(gang.running.at(-1))).toContain('before Mezzo was upgraded');
});

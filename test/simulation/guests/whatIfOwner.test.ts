import { expect, test } from '@jest/globals';
import { describeAnswer } from '../../../common/model/whatIfText.ts';
import { GANG_OWNER_KINDS } from '../../../common/schema/gangOwner.ts';
import { NAMESPACES } from '../../../common/schema/kubeKinds.ts';
import type { WrittenOwner } from '../../../operator/src/whatIf/imaginePods.ts';
import {
  dependsOn,
  jobSet,
  leaderWorkerSet,
  type Manifest,
  mpiJob,
  objectOf,
  pyTorchJob,
  rayCluster,
  rayJob,
  replicatedJob,
} from '../../support/trainingManifests.ts';
import { podKey } from '../podFacts.ts';
import { Deployment } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

// Two nodes have 4 CPUs each. The queue `small` leads to a role with a limit of 3 CPUs.

const sized = (cpus: number, labels = {}) => ({
  metadata: { labels },
  spec: { containers: [{ name: 'app', image: 'app', resources: { limits: { cpu: `${cpus}` } } }] },
});
const template = sized(1);
const of = (group: string, kind: string, spec: object): Manifest => ({
  ref: { group, version: 'v1', kind, plural: '', namespaced: true },
  spec,
});
const workers = (replicas: number) => ({ replicas, template });

async function start(gangsOf: readonly string[] = GANG_OWNER_KINDS) {
  const world = await GuestWorld.start({
    nodes: [4, 4],
    roles: { web: {}, batch: {}, small: { namespaces: ['small', 'web'] } },
    limits: { small: 3 },
    config: { gangsOf },
  });
  const annotations = { 'mezzo.dev/queues': 'small=small' };
  world.api.patch(NAMESPACES, { name: 'web' }, 'merge', { metadata: { annotations } });
  await world.pass(1);
  return world;
}

async function ask(world: GuestWorld, manifest: Manifest, queue = '') {
  const labels = { 'kueue.x-k8s.io/queue-name': queue };
  const object = objectOf(manifest, { name: 'a', namespace: 'web', labels }) as WrittenOwner;
  const [answer] = await Promise.all([
    world.leader.operator.whatIf({ object, mayReadClaims: true }),
    world.pass(1),
  ]);
  return { ...answer, text: describeAnswer('a', answer) };
}

test.each<{ name: string; manifest: Manifest; queue?: string; text: RegExp }>([
  {
    name: 'a Deployment starts in part',
    manifest: of('apps', 'Deployment', workers(10)),
    text: /8 of 10 .*role web, tier preemptible$/s,
  },
  {
    name: 'a huge StatefulSet is cut',
    manifest: of('apps', 'StatefulSet', workers(1e9)),
    text: /8 of 100 .* 999999900 more/,
  },
  {
    name: 'a Job takes the role of its queue',
    manifest: of('batch', 'Job', { parallelism: 5, suspend: true, template }),
    queue: 'small',
    text: /3 of 5 .*limit.*role small, tier preemptible$/s,
  },
  {
    name: 'an unknown queue is named',
    manifest: of('batch', 'Job', { template }),
    queue: 'typo',
    text: /0 of 1 .*queue `typo`/s,
  },
  {
    name: 'a Job without a queue stays suspended',
    manifest: of('batch', 'Job', { suspend: true, template }),
    text: /once it is resumed/,
  },
  {
    name: 'a CronJob is one run',
    manifest: of('batch', 'CronJob', {
      jobTemplate: { spec: { parallelism: 4, completions: 2, template } },
    }),
    text: /2 of 2 /,
  },
  {
    name: 'a Job may be a gang',
    manifest: of('batch', 'Job', {
      parallelism: 3,
      template: sized(2.5, { 'mezzo.dev/gang-size': '3' }),
    }),
    text: /0 of 3 .*at most 2/s,
  },
  {
    name: 'a JobSet over its limit starts nothing',
    manifest: jobSet([replicatedJob('w', 4, template)]),
    queue: 'small',
    text: /0 of 4 .*limit/s,
  },
  {
    name: 'a later step is left out',
    manifest: jobSet([
      replicatedJob('a', 8, template),
      replicatedJob('b', 8, template, dependsOn('a', 'Complete')),
    ]),
    text: /8 of 8 .*not evaluated: the jobs/s,
  },
  {
    name: 'workers need their launcher',
    manifest: mpiJob(sized(2), { replicas: 2, template: sized(3) }),
    text: /0 of 3 .*capacity for 2/s,
  },
  {
    name: 'elastic workers may wait',
    manifest: pyTorchJob(
      { Master: { template: sized(2) }, Worker: workers(9) },
      { elasticPolicy: { minReplicas: 3 } },
    ),
    text: /7 of 10 .*gang of 3/s,
  },
  {
    name: 'a RayJob has a submitter',
    manifest: rayJob(rayCluster(template, workers(2))),
    text: /4 of 4 .*gang of 4/s,
  },
  {
    name: 'groups start whole',
    manifest: leaderWorkerSet(3, template, { replicas: 3 }),
    text: /6 of 9 .*capacity for 2/s,
  },
  {
    name: 'a malformed spec is reported',
    manifest: jobSet([{ name: 'a' }]),
    text: /not evaluated: its spec is not that of a JobSet/,
  },
])('$name', async ({ manifest, queue, text }) => {
  expect((await ask(await start(), manifest, queue)).text).toMatch(text);
});

test('the Pods of a kind without gangs start one by one', async () => {
  const { text } = await ask(await start([]), jobSet([replicatedJob('w', 9, template)]));
  expect(text).toMatch(/8 of 9 .*one by one/s);
});

test('the predicted preemption comes true, and running Pods are subtracted', async () => {
  const world = await start();
  await world.deploy('batch/holder', 8);
  const before = world.pods.map(podKey);
  const stopped = () => before.filter((key) => !world.pods.map(podKey).includes(key));
  const urgent = (replicas: number) =>
    of('apps', 'Deployment', { replicas, template: sized(1, { 'mezzo.dev/tier': 'production' }) });
  const { preempts, text } = await ask(world, urgent(3));
  expect(text.split('\n  ')).toEqual([
    'a: 3 of 3 instances would start after evicting 3 Pods',
    expect.stringMatching(/evict batch\/\S+ of Deployment\/holder \(rule: TierAboveVictims\)$/),
    'role web, tier production',
  ]);
  expect(preempts?.inAll).toEqual({ instances: 3, victims: 3 });
  expect(stopped()).toEqual([]);
  const web = world.run(Deployment, 'web/a', 3, { tier: 'production' });
  await world.until(() => web.running.length === 3, 120);
  expect(stopped()).toHaveLength(3);
  expect(stopped()).toContain(preempts?.victims[0]?.pod);
  expect(await ask(world, urgent(5))).toMatchObject({ running: 3, wanted: 2, asked: 2 });
});

test('the Pods of an existing PodGroup are judged as a gang', async () => {
  const world = await start();
  const ref = {
    group: 'scheduling.k8s.io',
    version: 'v1beta1',
    kind: 'PodGroup',
    plural: 'podgroups',
    namespaced: true,
  };
  const group = { ref, spec: { schedulingPolicy: { gang: { minCount: 10 } } } };
  world.api.register({ ref });
  world.api.create(ref, objectOf(group, { name: 'ring', namespace: 'web' }));
  const spec = { ...template.spec, schedulingGroup: { podGroupName: 'ring' } };
  const { text } = await ask(world, of('batch', 'Job', { parallelism: 10, template: { spec } }));
  expect(text).toMatch(/\b0 of 10 /);
});

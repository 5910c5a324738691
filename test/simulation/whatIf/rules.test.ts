import { expect, test } from '@jest/globals';
import { describeAnswer } from '../../../common/model/whatIfText.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import type { ImaginedManifest } from '../../../operator/src/whatIf/types.ts';
import { guestTemplate } from '../guests/guestPlan.ts';
import { GuestWorld } from '../guests/guestWorld.ts';
import { buildJobSpec } from '../model/changes.ts';

// Two nodes have 4 CPUs each, and every task asks for one.

type Workload = ImaginedManifest['workloads'][number];

const start = (limits = {}) => GuestWorld.start({ nodes: [4, 4], limits });

const deployment = (name: string, replicas: number, namespace = 'web') =>
  ({
    mayReadClaims: true,
    object: {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name, namespace },
      spec: { replicas, template: guestTemplate(name, {}) },
    },
  }) as Workload;

const job = (name: string, instances: number, spec: object = {}) =>
  ({
    mayReadClaims: true,
    kind: 'AdhocJob',
    job: {
      metadata: { name, namespace: 'web' },
      spec: buildJobSpec({ name, role: 'web', instances, cpus: 1, isAdhoc: true, spec }),
    },
  }) as Workload;

const object = (apiVersion: string, kind: string, metadata: KubeObject['metadata'], spec = {}) => ({
  apiVersion,
  kind,
  metadata,
  spec,
});
const quota = (cpus: number) =>
  object('mezzo.dev/v1alpha1', 'Quota', { name: 'web' }, { role: 'web', limits: { cpus } });

async function ask(world: GuestWorld, workloads: Workload[], objects: KubeObject[] = []) {
  const [{ answers, notes }] = await Promise.all([
    world.leader.operator.whatIfManifest({ workloads, objects }),
    world.pass(1),
  ]);
  return { texts: answers.map((answer) => describeAnswer('it', answer)), notes };
}

test('workloads of one rank share the room, and say that they race', async () => {
  const { texts } = await ask(await start(), [deployment('a', 8), deployment('b', 8, 'batch')]);
  expect(texts[0]).toMatch(/4 of 8 .*competes with b, and the order/s);
  expect(texts[1]).toMatch(/4 of 8 .*competes with a, and the order/s);
});

test('a higher priority gets the room wherever it stands in the manifest, without a race', async () => {
  const { texts } = await ask(await start(), [job('low', 8), job('high', 6, { priority: 1 })]);
  expect(texts.join()).toMatch(/2 of 8 .*6 of 6 /s);
  expect(texts.join()).not.toContain('otherwise');
});

const LOW = guestTemplate('low', { cpus: 3, tier: 'production' });
const FAIL_JOB = { action: 'FailJob', onExitCodes: { operator: 'NotIn', values: [0] } };

test.each([
  object('v1', 'Pod', { ...LOW.metadata, name: 'low', namespace: 'web' }, LOW.spec),
  object(
    'batch/v1',
    'Job',
    { name: 'low', namespace: 'web' },
    { template: LOW, podFailurePolicy: { rules: [FAIL_JOB] } },
  ),
])('a higher priority races with a $kind that is never preempted', async (low) => {
  const { texts } = await ask(await start(), [
    { mayReadClaims: true, object: low },
    job('high', 8, { tier: 'production', priority: 1 }),
  ]);
  expect(texts[0]).toContain('competes with high, and the order');
  expect(texts[1]).toContain('competes with low, and the order');
});

test('a job that waits for a parent takes no room from the others', async () => {
  const child = job('child', 8, { priority: 1, after: [{ job: 'parent' }] });
  const { texts } = await ask(await start(), [child, job('parent', 6)]);
  expect(texts.join()).toMatch(/2 of 8 .*spec\.after.*6 of 6 /s);
});

test('an imagined Quota counts, and changes neither later answers nor the cluster', async () => {
  const world = await start({ web: 2 });
  expect((await ask(world, [job('a', 8)], [quota(6)])).texts[0]).toContain('6 of 8');
  expect((await ask(world, [job('a', 8)])).texts[0]).toContain('2 of 8');
  world.service('real', 'web', 8);
  await world.pass(5);
  expect(world.runningTasks('real')).toHaveLength(2);
});

test('a new Quota that would be refused still limits its role, and the answer says why', async () => {
  const world = await start();
  await world.deploy('web/old', 4);
  const { texts, notes } = await ask(world, [job('a', 4)], [quota(2)]);
  expect(texts[0]).toMatch(/role web is at its limit/);
  expect(notes).toEqual([
    expect.stringMatching(/^Quota web would be refused: limits.cpus 2 is below/),
  ]);
});

test('a LimitRange makes only the answers of its namespace uncertain, and a Pool all', async () => {
  const world = await start();
  const both = [deployment('a', 1), deployment('b', 1, 'batch')];
  const range = object('v1', 'LimitRange', { name: 'sizes', namespace: 'web' });
  const { texts } = await ask(world, both, [range]);
  expect(texts.map((text) => text.includes('LimitRange sizes'))).toEqual([true, false]);
  const pooled = await ask(world, both, [object('mezzo.dev/v1alpha1', 'Pool', { name: 'gpu' })]);
  expect(pooled.texts.map((text) => text.includes('Pool gpu'))).toEqual([true, true]);
});

test('a Namespace that gives running Pods another role is reported', async () => {
  const world = await start();
  await world.deploy('web/old', 1);
  const annotations = { 'mezzo.dev/role': 'batch' };
  const namespace = object('v1', 'Namespace', { name: 'web', annotations });
  const { texts } = await ask(world, [deployment('a', 1)], [namespace]);
  expect(texts[0]).toMatch(/new terms of the Pods that exist in namespace web.*role batch/s);
});

test('a large manifest is cut, and the answers say so', async () => {
  const world = await start();
  const many = Array.from({ length: 11 }, (_, index) => deployment(`d${index}`, 100));
  const { texts } = await ask(world, many);
  expect(texts[0]).toContain('not all instances of d10 were evaluated');
  expect(texts[10]).toContain('already ask for 1000 instances');
});

test('the queues that a Namespace of the manifest adds make a Job a gang in their role', async () => {
  const annotations = { 'mezzo.dev/queues': 'main=batch' };
  const labels = { 'kueue.x-k8s.io/queue-name': 'main' };
  const spec = { parallelism: 3, suspend: true, template: guestTemplate('a', {}) };
  const minimum = { 'kueue.x-k8s.io/job-min-parallelism': '3' };
  const metadata = { name: 'a', namespace: 'web', labels, annotations: minimum };
  const queued = object('batch/v1', 'Job', metadata, spec);
  const world = await start();
  world.role('batch', { namespaces: ['batch', 'web'] });
  await world.pass(1);
  const { texts } = await ask(
    world,
    [{ mayReadClaims: true, object: queued }],
    [object('v1', 'Namespace', { name: 'web', annotations })],
  );
  expect(texts[0]).toMatch(/3 of 3 .*role batch, tier preemptible, in a gang of 3$/s);
});

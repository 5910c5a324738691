import { expect, test } from '@jest/globals';
import { gpuNodes, nodesOf, PACKING_ROWS } from '../../../bench/fairness/packingRows.ts';
import { job, nodes, role, Trial } from '../../support/trial.ts';
import { onHost } from '../guests/guestPlan.ts';
import { cordon, type JobPlan } from '../model/changes.ts';

test.each([...PACKING_ROWS])('$situation', async ({ config, hasGuests, measure }) => {
  const trial = new Trial(config, hasGuests);
  const { seen, isRight } = await measure(trial);
  expect({ seen, isRight }).toEqual({ seen, isRight: true });
});

test.each<{ name: string; plan: Partial<JobPlan>; count: number }>([
  { name: 'spread: false', plan: { spec: { spread: false } }, count: 1 },
  { name: 'a gang', plan: { spec: { gang: { minCount: 4 } } }, count: 2 },
  { name: 'MaxPerValue', plan: { onePer: 'host' }, count: 4 },
])('a GPU service with $name uses $count nodes', async ({ plan, count }) => {
  const trial = new Trial();
  await trial.play([...gpuNodes(4), role('a'), job('a', 4, { gpus: 1, ...plan })], 15);
  expect(nodesOf(trial, 'a')).toHaveLength(count);
});

test('the second node of a GPU service is in another zone', async () => {
  const trial = new Trial();
  const zones = ['east', 'west'].flatMap((zone) => nodes(2, { name: zone, zone, gpus: 8 }));
  await trial.play([...zones, role('a'), job('a', 4, { gpus: 1 })]);
  expect(nodesOf(trial, 'a').toSorted()).toEqual(['east-1', 'west-1']);
});

test.each([0, 1])(
  'a GPU service stays on two nodes in an update with maxSurge %i',
  async (maxSurge) => {
    const trial = new Trial();
    const spec = { update: { maxSurge, watchSeconds: 1 } };
    await trial.play([...gpuNodes(4), role('a'), job('a', 2, { gpus: 1, spec })]);
    const podTemplate = { metadata: { labels: { version: '2' } } };
    await trial.play([{ kind: 'edit', of: 'service', name: 'a', spec: { podTemplate } }], 90);
    expect(trial.started('a')).toBeGreaterThanOrEqual(4);
    expect([trial.running('a'), nodesOf(trial, 'a').length]).toEqual([2, 2]);
  },
);

test('a task leaves the CPUs that the common size needs beside free GPUs', async () => {
  const trial = new Trial();
  const common = (node: string) => job(node, 1, { role: 'a', gpus: 1, cpus: 8, ...onHost(node) });
  await trial.play([
    ...nodes(1, { name: 'tight', cpus: 40, gpus: 5 }),
    ...nodes(1, { name: 'wide', cpus: 96, gpus: 8 }),
    role('a'),
    ...['tight-1', 'wide-1'].map(common),
  ]);
  await trial.play([job('a', 1, { gpus: 1, cpus: 24 })]);
  expect(nodesOf(trial, 'a')).toEqual(['wide-1']);
});

test('a Deployment with GPUs stays on two nodes in a rollout', async () => {
  const trial = new Trial({}, true);
  await trial.play([...gpuNodes(4), role('a'), job('a', 2, { gpus: 1, isGuest: true })]);
  await trial.play([{ kind: 'restart', name: 'a' }], 40);
  expect([trial.starts.length, trial.running('a'), nodesOf(trial, 'a').length]).toEqual([4, 2, 2]);
});

test('a cordoned node is not one of the two nodes of a GPU service', async () => {
  const trial = new Trial();
  await trial.play([...gpuNodes(3), role('a'), job('a', 2, { gpus: 1 })]);
  await trial.play([cordon('node-2')], 1);
  await trial.play([{ kind: 'edit', of: 'service', name: 'a', spec: { instances: 3 } }]);
  expect(nodesOf(trial, 'a')).toContain('node-3');
});

import { beforeEach, expect, test } from '@jest/globals';
import { PODS } from '../../common/schema/kubeKinds.ts';
import { SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { waitFor } from '../support/waitFor.ts';
import { ExampleWorld, plainWorld } from './exampleWorld.ts';
import { ONE_CPU, podTemplateOf } from './jobs.ts';

let world: ExampleWorld;
beforeEach(async () => {
  world = plainWorld();
  await world.startLeader();
});

const addNode = (name: string, fields = {}) => world.addNode(name, { cpu: '4' }, fields);
const webServer = (image: string, more: object = {}) =>
  podTemplateOf(image, { ports: [{ containerPort: 8080, hostPort: 8080 }], ...ONE_CPU }, more);
const makeJob = (instances: number, podTemplate: object): void => {
  const spec = { role: '*', instances, podTemplate, update: { watchSeconds: 1 } };
  world.make(SERVICE_JOBS, 'shop', spec);
};
const places = (): readonly string[] =>
  world.live.map(({ spec }) => `${spec.containers[0]?.image} on ${spec.nodeName}`).toSorted();

test('a host port is never assigned twice on a node, even during an update', async () => {
  for (const name of ['node-1', 'node-2', 'node-3']) addNode(name);
  const doubles: string[] = [];
  world.api.onCommit(() => {
    const taken = world.live.map(({ spec }) => spec.nodeName);
    if (new Set(taken).size < taken.length) doubles.push(taken.join());
  });
  makeJob(4, webServer('shop:1'));
  await world.clock.advance(30_000);
  expect(places()).toEqual(['shop:1 on node-1', 'shop:1 on node-2', 'shop:1 on node-3']);
  expect(world.why('shop')).toBe('none of 3 nodes fits; 3 nodes have port 8080 taken');

  world.editService('shop', { instances: 3, podTemplate: webServer('shop:2') });
  await world.clock.advance(5 * 60_000);
  expect(places()).toEqual(['shop:2 on node-1', 'shop:2 on node-2', 'shop:2 on node-3']);
  expect(doubles).toEqual([]);
});

test('when a job with a host port is updated, its surge instance starts on the agent where the port is free', async () => {
  for (const name of ['node-1', 'node-2']) addNode(name);
  makeJob(2, webServer('shop:1'));
  await world.clock.advance(30_000);
  addNode('node-3');
  world.editService('shop', { podTemplate: webServer('shop:2') });
  await waitFor(world.clock, () => world.live.length !== 2, 10_000);
  expect(places()).toEqual(['shop:1 on node-1', 'shop:1 on node-2', 'shop:2 on node-3']);
});

test('instances are spread over the agents by default', async () => {
  for (const name of ['node-1', 'node-2', 'node-3']) addNode(name);
  makeJob(3, { spec: { containers: [{ name: 'web', image: 'shop:1' }] } });
  await world.clock.advance(30_000);
  expect(places()).toEqual(['shop:1 on node-1', 'shop:1 on node-2', 'shop:1 on node-3']);
});

test.each([
  ['taint', 'gpu', { taints: [{ key: 'gpu', value: 'yes', effect: 'NoSchedule' }] }],
  ['1 node is cordoned', 'node.kubernetes.io/unschedulable', { unschedulable: true }],
])('a task is told "%s" until it tolerates %s', async (why, key, spec) => {
  addNode('node-1');
  addNode('node-2', { spec });
  makeJob(2, webServer('shop:1'));
  await world.clock.advance(30_000);
  expect(places()).toEqual(['shop:1 on node-1']);
  expect(world.why('shop')).toContain(why);
  const tolerations = [{ key, operator: 'Exists' }];
  world.editService('shop', { podTemplate: webServer('shop:2', { tolerations }) });
  await world.clock.advance(5 * 60_000);
  expect(places()).toEqual(['shop:2 on node-1', 'shop:2 on node-2']);
});

test('tasks do not use capacity that kube-scheduler has freed for a nominated Pod', async () => {
  addNode('node-1');
  const resources = { requests: { cpu: '4' } };
  world.make(PODS, 'apps/db', { containers: [{ name: 'db', image: 'db:1', resources }] });
  const status = { nominatedNodeName: 'node-1' };
  world.setStatus(PODS, { name: 'db', namespace: 'apps' }, status);
  makeJob(1, webServer('shop:1'));
  await world.clock.advance(30_000);
  expect(world.why('shop')).toContain('1 unmanaged Pod (apps/db) requests 4 cpus');
  world.api.delete(PODS, { name: 'db', namespace: 'apps' });
  await world.clock.advance(30_000);
  expect(places()).toEqual(['shop:1 on node-1']);
});

import { beforeEach, expect, test } from '@jest/globals';
import { AGENTS, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import type { Operator } from '../../operator/src/manager/operator.ts';
import { waitFor } from '../support/waitFor.ts';
import { ExampleWorld, plainWorld } from './exampleWorld.ts';
import { isRunning } from './guests/guestFacts.ts';

/** Node names. Each node has capacity for four instances. */
const NAMES = ['node-1', 'node-2', 'node-3'];
const MAX_INSTANCES = 12;
const REPORT_MS = 5_000;

let world: ExampleWorld;
let operator: Operator;
/** Nodes whose agents report. */
let reporting: Set<string>;

beforeEach(async () => {
  world = plainWorld([4, 4, 4]);
  operator = await world.startLeader();
  reporting = new Set(NAMES);
  const report = (): void => {
    for (const name of reporting) operator.usage.report(name, []);
    world.clock.setTimer(REPORT_MS, report);
  };
  report();
  const template = { image: 'shop:1', resources: { cpus: '1', mem: '64Mi' } };
  world.make(SERVICE_JOBS, 'shop', { role: '*', instances: 3, template });
  await world.clock.advance(30_000);
});

/** Returns the running Pods, optionally only on one node. */
const running = (node?: string): readonly string[] =>
  world.pods
    .filter((pod) => isRunning(pod) && (node === undefined || node === pod.spec.nodeName))
    .map(({ metadata }) => metadata.uid ?? '');
/** Returns the reason why the agent accepts no tasks, or undefined if it accepts them. */
const closedFor = (name: string): string | undefined => {
  const ready = world.conditionOf(AGENTS, name);
  return ready?.status === 'True' ? undefined : ready?.reason;
};

test('a node whose node agent stops reporting keeps its tasks, but gets no new tasks until reports resume', async () => {
  const before = running('node-3');
  expect(before).toHaveLength(1);
  reporting.delete('node-3');
  await world.clock.advance(25_000);
  expect(NAMES.map(closedFor)).toEqual([undefined, undefined, 'AgentSuspect']);
  world.editService('shop', { instances: MAX_INSTANCES });
  await world.clock.advance(20_000);
  expect(running('node-3')).toEqual(before);
  expect(running()).toHaveLength(8 + before.length);
  expect(world.why('shop')).toContain(
    '1 node may be down, since its node agent has stopped reporting',
  );

  reporting.add('node-3');
  await waitFor(world.clock, () => running().length === MAX_INSTANCES, 15_000);
  expect(running('node-3')).toEqual(expect.arrayContaining([...before]));
  expect(closedFor('node-3')).toBeUndefined();
});

test('a node that is still Ready two minutes after its node agent stopped reporting gets new tasks again', async () => {
  reporting.delete('node-3');
  await world.clock.advance(25_000);
  world.editService('shop', { instances: MAX_INSTANCES });
  await world.clock.advance(60_000);
  expect(running().length).toBeLessThan(MAX_INSTANCES);
  await waitFor(world.clock, () => running().length === MAX_INSTANCES, 60_000);
});

test('while no agent can reach the operator, tasks still start on every node', async () => {
  reporting.clear();
  await world.clock.advance(25_000);
  expect(NAMES.map(closedFor)).toEqual([undefined, undefined, undefined]);
  world.editService('shop', { instances: MAX_INSTANCES });
  await waitFor(world.clock, () => running().length === MAX_INSTANCES, 15_000);
});

import { describe, expect, test } from '@jest/globals';
import { isoTime } from '../../../common/model/timestamps.ts';
import { POOLS } from '../../../common/schema/mezzoKinds.ts';
import { BatchJob, Deployment } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

type WorldPlan = Parameters<typeof GuestWorld.start>[0];

const ofSize = (size: number, more: object = {}) => ({
  annotations: { 'mezzo.dev/gang-size': String(size), ...more },
});

/** A gang of three has 2 CPUs on each of the first three nodes, and one of these is drained. */
async function drained(plan: Partial<WorldPlan> = {}, annotations: object = {}) {
  const world = await GuestWorld.start({ nodes: [2, 2, 2], ...plan });
  for (const node of ['node-1', 'node-2', 'node-3']) world.labelNode(node, { rack: 'a' });
  const train = world.run(BatchJob, 'batch/train', 3, { cpus: 2, ...ofSize(3, annotations) });
  await world.until(() => train.running.length === 3, 15);
  world.cordon('node-1');
  for (const pod of train.running) if (pod.spec.nodeName === 'node-1') train.evictPod(pod);
  await world.until(() => train.gated.length === 1 && train.pods.length === 3, 40);
  return { world, train };
}

describe('a gang that lacks a member', () => {
  test('keeps running if nothing else waits, and names a deadline of 30 minutes', async () => {
    const { world, train } = await drained();
    await world.pass(90);
    const { gang, pending } = world.podSets('batch')[0] ?? {};
    const deadlineMs = Date.parse(gang?.incompleteSince ?? '') + 1_800_000;
    expect(pending?.summary).toContain(`have started by ${isoTime(deadlineMs)}`);
    expect(train.created).toBe(4);
  });

  test('is stopped after a timeout that it names itself', async () => {
    const { world, train } = await drained({}, { 'mezzo.dev/gang-timeout-seconds': '90' });
    await world.pass(70);
    expect(train.created).toBe(4);
    await world.until(() => train.created === 6, 45);
  });

  test.each([
    ['is too large for its nodes', 1, { cpus: 3 }],
    ['is at the limit of its own role', 3, { cpus: 1 }],
    ['is a gang that needs more than it frees', 3, { cpus: 2, ...ofSize(3) }],
  ])('keeps running beside work that %s', async (name, count, plan) => {
    const { world, train } = await drained({ limits: { web: name.includes('limit') ? 0 : 9 } });
    world.run(BatchJob, 'web/other', count, plan);
    await world.pass(120);
    world.cordon('node-1', false);
    await world.until(() => train.running.length === 3, 45);
    expect(train.created).toBe(4);
  });

  test('is stopped after 60 s for a Pod that needs its capacity', async () => {
    const { world, train } = await drained();
    const other = world.run(Deployment, 'web/other', 1, { cpus: 2 });
    await world.pass(40);
    expect(train.created).toBe(4);
    await world.until(() => other.running.length === 1, 40);
  });

  test('is stopped at once for a gang that comes later', async () => {
    const { world } = await drained();
    await world.pass(120);
    const other = world.run(BatchJob, 'web/other', 2, { cpus: 2, ...ofSize(2) });
    await world.until(() => other.running.length === 2, 30);
  });

  test("is stopped for a job of Mezzo's own that needs only its quota", async () => {
    const { world } = await drained({ limits: { batch: 6 } });
    world.quota('batch', { limits: { cpus: 4 }, force: true });
    world.apply({ kind: 'node', name: 'small', cpus: 1 });
    world.service('api', 'batch', 1);
    await world.until(() => world.runningTasks('api').length === 1, 90);
  });

  test("starts as a whole in another pool, within its role's limit", async () => {
    const { world, train } = await drained({ limits: { batch: 6 } });
    world.make(POOLS, 'large', { selector: { size: 'large' } });
    await world.pass(2);
    world.apply({ kind: 'node', name: 'large', cpus: 6 });
    world.cordon('large');
    world.labelNode('large', { size: 'large' });
    await world.pass(2);
    world.cordon('large', false);
    await world.until(() => train.running.length === 3, 90);
    expect(train.running.map(({ spec }) => spec.nodeName)).toEqual(['large', 'large', 'large']);
  });

  test('starts as a whole in another rack, once that has enough nodes', async () => {
    const { world, train } = await drained({}, { 'mezzo.dev/topology-key': 'rack' });
    const addNode = (name: string) => {
      world.apply({ kind: 'node', name, cpus: 2 });
      world.labelNode(name, { rack: 'b' });
    };
    for (const name of ['b-1', 'b-2']) addNode(name);
    await world.pass(120);
    expect(train.created).toBe(4);
    addNode('b-3');
    await world.until(() => train.running.length === 3, 45);
  });
});

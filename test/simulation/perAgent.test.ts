import { describe, expect, test } from '@jest/globals';
import { NODES } from '../../common/schema/kubeKinds.ts';
import { MAINTENANCE_WINDOWS, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { onNode } from './jobs.ts';
import { placeOf } from './podFacts.ts';
import { imageOf, KEY, Shop, shortTemplate } from './shop.ts';

const NOT_RETIRED = [{ attribute: 'retired', operator: 'DoesNotExist' as const }];
const only = (agent: string) => onNode(agent).constraints;

const agentsOf = (shop: Shop): string =>
  shop.podsOf('shop').map(placeOf).toSorted().join(' ').replaceAll('node-', '');
const uidsOf = (shop: Shop) => shop.podsOf('shop').map(({ metadata }) => metadata.uid);
const runsOn = (shop: Shop, agents: string): Promise<void> =>
  shop.until(
    `instances on ${agents}`,
    () => agentsOf(shop) === agents && shop.report.startsWith('AllInstancesRunning'),
  );

/** Returns a list that collects every placement with two instances on one agent. */
function watchDoubles(shop: Shop): readonly string[] {
  const doubles: string[] = [];
  shop.api.onCommit(() => {
    if (/(\d) \1/.test(agentsOf(shop))) doubles.push(agentsOf(shop));
  });
  return doubles;
}

/** Creates a job whose only task takes all CPUs of an agent. */
function fill(shop: Shop, agent: string, tier: string): void {
  shop.addService('filler', { tier, template: shortTemplate('good:1', '8'), ...onNode(agent) });
}

test('instances follow the agents that join, stop matching and leave', async () => {
  const shop = new Shop({ perAgent: true, constraints: NOT_RETIRED });
  const doubles = watchDoubles(shop);
  await runsOn(shop, '1 2');
  expect(shop.report).toBe(
    'AllInstancesRunning: 2 of 2 instances run (one per matching node; spec.instances has no effect)',
  );
  shop.addNode('node-3');
  await runsOn(shop, '1 2 3');
  const before = uidsOf(shop);
  shop.labelNode('node-1', { retired: 'yes' });
  await runsOn(shop, '2 3');
  shop.api.delete(NODES, { name: 'node-2' });
  await runsOn(shop, '3');
  expect(before).toContain(uidsOf(shop)[0]);
  shop.labelNode('node-3', { retired: 'yes' });
  await shop.untilReason('NoAgentMatches: 0 of 0');
  expect(doubles).toEqual([]);
});

test('a cordoned agent keeps its instance, and a drained one gets it back afterwards', async () => {
  const shop = new Shop({ perAgent: true });
  await runsOn(shop, '1 2');
  shop.cordon('node-1', true);
  await shop.clock.advance(5_000);
  expect(agentsOf(shop)).toBe('1 2');
  shop.deletePod(shop.podsOf('shop').find(({ spec }) => spec.nodeName === 'node-1'));
  await runsOn(shop, '2');
  shop.cordon('node-1', false);
  await runsOn(shop, '1 2');
  const start = new Date(shop.clock.nowMs()).toISOString();
  shop.make(MAINTENANCE_WINDOWS, 'kernel', { agents: ['node-2'], start, durationSeconds: 30 });
  await runsOn(shop, '1');
  await runsOn(shop, '1 2');
});

test('turning perAgent on stops only the second instance of each agent', async () => {
  const shop = new Shop({
    constraints: [{ attribute: 'hostname', operator: 'MaxPerValue', limit: 2 }],
  });
  await runsOn(shop, '1 1 2 2');
  const before = uidsOf(shop);
  shop.change({ perAgent: true });
  await runsOn(shop, '1 2');
  expect(before).toEqual(expect.arrayContaining(uidsOf(shop)));
});

test('an update starts no extra instance, and stops none for a selector that matches nothing', async () => {
  const specOf = (image: string, nodeSelector: object | null = null) => ({
    podTemplate: { spec: { containers: [{ name: 'web', image }], nodeSelector } },
  });
  const shop = new Shop({ perAgent: true, ...specOf('good:1') });
  const doubles = watchDoubles(shop);
  await shop.untilRolledOut('good:1');
  shop.change(specOf('good:2'));
  await shop.untilRolledOut('good:2');
  const before = uidsOf(shop);
  shop.change(specOf('good:3', { pool: 'edge' }));
  await shop.untilReport('not selected by nodeSelector');
  expect(uidsOf(shop)).toEqual(before);
  expect(shop.job.status?.numbers).toBe('0-1');
  shop.labelNode('node-2', { pool: 'edge' });
  await shop.untilRolledOut('good:3');
  await runsOn(shop, '2');
  expect(doubles).toEqual([]);
});

test('an update moves to other agents, and a failed one returns to the former agents', async () => {
  const shop = await Shop.running({ perAgent: true, constraints: only('node-1') });
  shop.change({ image: 'crashes:2', constraints: only('node-2') });
  await shop.untilState('ROLLED_BACK');
  await shop.until('back', () => agentsOf(shop) === '1' && shop.job.status?.counts?.desired === 1);
  await shop.rollOut('good:3');
  await runsOn(shop, '2');
});

test('the instance of a full agent waits, says why, and lets the other instances update', async () => {
  const shop = await Shop.running({ perAgent: true });
  // The waiting instance has the lower number, so it is first in the queue for a freed agent.
  const first = shop
    .podsOf('shop')
    .find(({ metadata }) => metadata.labels?.['mezzo.dev/instance'] === '0');
  const agent = first?.spec.nodeName ?? '';
  fill(shop, agent, 'production');
  await shop.untilReport(`nearest: ${agent}`);
  expect(shop.report).toMatch(/1 of 2 instances run.*1 node already has an instance of the job/);
  shop.change({ image: 'good:2' });
  await shop.until('updated', () => shop.podsOf('shop').map(imageOf).join() === 'good:2');
  expect(shop.podsOf('shop')[0]?.metadata.labels?.['mezzo.dev/instance']).toBe('1');
  shop.api.delete(SERVICE_JOBS, { ...KEY, name: 'filler' });
  await shop.untilState('ROLLED_FORWARD');
});

test('the instance of a full agent preempts there by its tier', async () => {
  const shop = new Shop({ instances: 0 });
  fill(shop, 'node-1', 'preemptible');
  await shop.until('filled', () => shop.ready().length === 1);
  shop.change({ perAgent: true, tier: 'production' });
  await runsOn(shop, '1 2');
});

test('perAgent together with strictNumbers is refused and stops nothing', async () => {
  const shop = new Shop({ strictNumbers: true });
  await shop.until('running', () => shop.ready().length === 4);
  shop.change({ perAgent: true });
  await shop.untilReason('PerAgentConflict');
  expect(shop.ready()).toHaveLength(4);
});

describe('an update that gives up agents', () => {
  const onePer = (attribute: string) => [{ attribute, operator: 'MaxPerValue' as const, limit: 1 }];
  const approvalAt = (instances: number | string) => ({ steps: [{ instances, approval: true }] });

  /** Runs the job on two racks, with the agents 1 and 2, and 3 and 4. */
  async function inRacks(spec: object = {}): Promise<Shop> {
    const shop = new Shop({ perAgent: true, ...spec });
    for (const name of ['node-3', 'node-4']) shop.addNode(name);
    for (const [at, rack] of ['a', 'a', 'b', 'b'].entries())
      shop.labelNode(`node-${at + 1}`, { rack });
    await shop.untilRolledOut('good:1');
    return shop;
  }

  type Constraints = ReturnType<typeof only | typeof onePer>;

  test.each<[string, string, Constraints, number | string, number, number]>([
    ['a new image', 'good:2', only('node-2'), 1, 4, 1],
    ['the same image', 'good:1', only('node-2'), 1, 4, 1],
    ['a step above the number of its nodes', 'good:2', only('node-2'), 3, 4, 1],
    ['a step of all instances', 'good:2', only('node-2'), '100%', 4, 1],
    ['a new limit', 'good:1', onePer('rack'), 1, 4, 2],
    // The successor fits only in a rack that both old instances have left.
    ['a new limit and image', 'good:2', onePer('rack'), 1, 3, 2],
  ])('waits for approval, with %s', async (_what, ...[image, constraints, step, before, after]) => {
    const shop = await inRacks();
    shop.change({ image, constraints, update: approvalAt(step) });
    await shop.until('paused', () => shop.job.status?.update?.approval === '2/1');
    shop.replaceOperator('two');
    await shop.clock.advance(60_000);
    expect(shop.ready()).toHaveLength(before);
    expect(shop.fewestReady).toBeGreaterThanOrEqual(before - 1);
    shop.change({ update: { approved: '2/1' } });
    await shop.untilState('ROLLED_FORWARD');
    await shop.clock.advance(20_000);
    expect(shop.images).toEqual(Array.from({ length: after }, () => image));
  });

  test.each([{ paused: true }, { abort: 2 }, { pulseSeconds: 2 }])(
    'keeps them with %j',
    async (update) => {
      const shop = await inRacks();
      shop.change({ image: 'good:2', constraints: only('node-2') });
      await shop.until('started', () => shop.images.includes('good:2'));
      shop.change({ update });
      await shop.clock.advance(1_000);
      shop.replaceOperator('two');
      await shop.clock.advance(60_000);
      expect(agentsOf(shop)).toBe('1 2 3 4');
    },
  );

  test('keeps them if another update supersedes it', async () => {
    const shop = await inRacks();
    shop.change({ image: 'good:2', constraints: only('node-2'), update: approvalAt(1) });
    await shop.until('paused', () => shop.job.status?.update?.approval === '2/1');
    shop.change({ image: 'good:3' });
    await shop.until('paused again', () => shop.job.status?.update?.approval === '3/1');
    await shop.clock.advance(20_000);
    expect(agentsOf(shop)).toBe('1 2 3 4');
  });

  test.each([{}, approvalAt(2)])('starts on a new agent first, with %j', async (update) => {
    const shop = await inRacks({ constraints: only('node-1') });
    const constraints = only('node-2');
    shop.change({ image: 'good:2', constraints, update: { ...update, batchSize: 2 } });
    await shop.clock.advance(8_000);
    expect([agentsOf(shop), shop.fewestReady]).toEqual(['1 2', 1]);
  });

  test('changes nothing if it limits a label that no agent has', async () => {
    const shop = await inRacks({ constraints: onePer('rack') });
    const before = uidsOf(shop);
    shop.change({ constraints: onePer('rak') });
    await shop.clock.advance(60_000);
    expect([shop.job.status?.counts?.desired, uidsOf(shop)]).toEqual([2, before]);
    expect(shop.report).toMatch(/^UpdateHeld.*rak/);
  });
});

import { afterEach, expect, jest, test } from '@jest/globals';
import { PlacementRules } from '../../operator/src/placement/podRules/placementRules.ts';
import { Forecast } from '../../operator/src/placement/preemption/forecast.ts';
import { waitFor } from '../support/waitFor.ts';
import { QueueWorld, taskOf } from './queueWorld.ts';

afterEach(() => void jest.restoreAllMocks());

const production = (cpus: string) => ({ ...taskOf(0, { cpus }), tier: 'production' });
const nowhere = (zone: string) => ({
  ...production('1'),
  constraints: [{ attribute: 'zone', operator: 'In', values: [zone] }],
});

/** Production services take half of two large agents, and short tasks come and go. */
async function busyWorld(smallNodes: number): Promise<QueueWorld> {
  const world = new QueueWorld({ team: {}, limited: {}, other: {} });
  world.nodes('large', 2, { cpu: '8' }).nodes('small', smallNodes);
  // These tests are about the pace of counting, so no status waits for other jobs.
  await world.startLeader({ recounts: false, config: { fewChangingJobs: Infinity } });
  world.quota('limited', { limits: { cpus: '2' } });
  world.service('small', 'limited', 1, production('100m'));
  for (const name of ['first', 'second']) world.service(name, 'other', 1, production('5'));
  await world.untilStarts(3, 5_000);
  world.batch('short', 'other', 500, { ...taskOf(2), parallelism: 2 });
  return world;
}

test.each([
  { why: 'is larger than every node', role: 'team', spec: production('64'), searches: 0 },
  { why: 'no node matches', role: 'team', spec: nowhere('none'), searches: 0 },
  // These two search once per report, for the figures of "preemption would not help".
  { why: 'exceeds its limit', role: 'limited', spec: production('2'), searches: 3 },
  { why: 'production services keep out', role: 'team', spec: production('6'), searches: 3 },
])('passes do not search for a job that $why', async ({ role, spec, searches }) => {
  const world = await busyWorld(1);
  world.batch('hopeless', role, 1, spec);
  await world.clock.advance(40_000);
  const search = jest.spyOn(Forecast.prototype, 'agentsFor');
  await world.clock.advance(30_000);
  const own = search.mock.calls.filter(([{ jobKey }]) => jobKey.endsWith('/hopeless'));
  expect(world.starts.length).toBeGreaterThan(30);
  expect(world.pendingOf('hopeless')?.heldBack).toBeDefined();
  expect(own.length).toBeLessThanOrEqual(searches);
});

test('a job names a new obstacle within 3 s, whenever that appears', async () => {
  const world = await new QueueWorld({ team: {} }).nodes('node', 2).start();
  world.quota('team', { limits: { cpus: '6' } });
  world.service('filler', 'team', 3);
  for (const cpus of ['4', '5', '6']) world.batch(`of-${cpus}`, 'team', 1, taskOf(0, { cpus }));
  await world.clock.advance(60_000);
  for (const cpu of ['4', '5', '6']) {
    expect(world.pendingOf(`of-${cpu}`)?.summary).toContain('even when empty');
    world.nodes(`with-${cpu}`, 1, { cpu });
    await world.clock.advance(3_000);
    expect(world.pendingOf(`of-${cpu}`)?.summary).toContain('role team is at its limit');
  }
});

/** Each job has its own shape, and is too large for the room beside the production services. */
async function backlogOf(agents: number, jobs: number) {
  const world = await busyWorld(agents - 2);
  const names = Array.from({ length: jobs }, (_none, job) => `job-${job}`);
  for (const [job, name] of names.entries())
    world.batch(name, 'team', 1, production(`${6000 + job}m`));
  await world.clock.advance(5_000);
  return { world, reports: () => names.map((name) => world.pendingOf(name)) };
}

test('a large backlog counts the agents once in 10 s, and delays no new reason', async () => {
  const [agents, jobs] = [400, 150];
  const { world, reports } = await backlogOf(agents, jobs);
  const examine = jest.spyOn(PlacementRules.prototype, 'nodeFault');
  world.service('third', 'other', 2, production('2500m'));
  await world.clock.advance(20_000);
  expect(examine.mock.calls.length).toBeLessThan(2.2 * agents * jobs);
  examine.mockRestore();
  await world.clock.advance(10_000);
  for (const report of reports()) expect(report?.summary).toMatch(/which lacks 5\d+m cpus/);
  world.batch('new', 'limited', 1, production('2'));
  await world.clock.advance(500);
  expect(world.pendingOf('new')?.summary).toContain('role limited is at its limit');
});

test('in a large cluster, old figures carry their time', async () => {
  const { world, reports } = await backlogOf(2_000, 17);
  const dated = /^none of 2000 nodes fits; .*; the nodes were counted at \S+Z$/;
  await waitFor(world.clock, () => dated.test(reports()[0]?.summary ?? ''), 30_000);
});

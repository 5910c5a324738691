import { afterEach, expect, jest, test } from '@jest/globals';
import { QUOTAS } from '../../common/schema/mezzoKinds.ts';
import { PlacementRules } from '../../operator/src/placement/podRules/placementRules.ts';
import { Forecast } from '../../operator/src/placement/preemption/forecast.ts';
import { startOperatorIn } from '../support/testOperator.ts';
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
  await startOperatorIn(world.all.api, world.clock, { recounts: false });
  world.all.make(QUOTAS, 'limited', { role: 'limited', limits: { cpus: '2' } });
  world.service('small', 'limited', 1, production('100m'));
  for (const name of ['first', 'second']) world.service(name, 'other', 1, production('5'));
  await world.untilStarts(3, 5_000);
  world.batch('short', 'other', 500, { ...taskOf(2), parallelism: 2 });
  return world;
}

test.each([
  { why: 'is larger than every agent', role: 'team', spec: production('64'), searches: 0 },
  { why: 'no agent matches', role: 'team', spec: nowhere('none'), searches: 0 },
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
  world.all.make(QUOTAS, 'team', { role: 'team', limits: { cpus: '6' } });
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

test('a large backlog examines few agents, dates old figures, and delays no new reason', async () => {
  const [agents, jobs] = [400, 150];
  const world = await busyWorld(agents - 2);
  for (let job = 0; job < jobs; job++)
    world.batch(`job-${job}`, 'team', 1, production(`${6000 + job}m`));
  await world.clock.advance(5_000);
  const examine = jest.spyOn(PlacementRules.prototype, 'nodeFault');
  await world.clock.advance(20_000);
  expect(examine.mock.calls.length).toBeLessThan((agents * jobs) / 5);
  examine.mockRestore();
  const summary = () => world.pendingOf('job-0')?.summary ?? '';
  expect(summary()).toMatch(/^none of 400 agents fits; .*; the agents were counted at \S+Z$/);
  world.batch('new', 'limited', 1, production('2'));
  await world.clock.advance(500);
  expect(world.pendingOf('new')?.summary).toContain('role limited is at its limit');
  // The figures last for 30 s here, and the statuses of so many jobs are up to 10 s late.
  const dated = summary();
  await waitFor(world.clock, () => summary() !== dated, 30_000);
});

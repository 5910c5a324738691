/** The operator explains no wait whose explanation nobody would store or read. */
import { describe, expect, jest, test } from '@jest/globals';
import { ADHOC_JOBS, type AdhocJobObject } from '../../common/schema/mezzoKinds.ts';
import { plainWorld } from './exampleWorld.ts';
import { BatchJob, Deployment } from './guests/controllers.ts';
import { GuestWorld } from './guests/guestWorld.ts';

const BUSY = { fewChangingJobs: -100 };

test('an AdhocJob behind the front of a backlog is explained only when its reason changes', async () => {
  const world = plainWorld([1]);
  world.role('eng');
  const { preemption } = (await world.startLeader()).parts().controllers;
  const template = { image: 'good:1', resources: { cpus: '1', mem: '64Mi' } };
  for (let at = 100; at <= 112; at++)
    world.make(ADHOC_JOBS, `run-${at}`, { role: 'eng', template });
  await world.clock.advance(20_000);
  const reason = () =>
    (world.get(ADHOC_JOBS, 'run-112') as AdhocJobObject).status?.pending?.summary;
  expect(reason()).toContain('ahead of it, and wait for free capacity;');

  const explained = jest.spyOn(preemption.backlogReasons, 'of');
  await world.clock.advance(30_000);
  const keys = explained.mock.calls.map(([{ jobKey }]) => jobKey);
  expect(keys).toContain('AdhocJob/apps/run-101');
  expect(keys).not.toContain('AdhocJob/apps/run-112');

  world.cordon('node-1');
  await world.clock.advance(3_000);
  expect(reason()).toContain('wait for a node that suits them, or for free capacity;');
  world.addNode('node-2', { cpu: '2' });
  await world.clock.advance(3_000);
  expect(reason()).toMatch(/^none of 2 nodes/);
});

describe('a PodSet with a second waiting Pod', () => {
  async function grown(config: { readonly fewChangingJobs?: number }) {
    const world = await GuestWorld.start({ nodes: [2], config });
    await world.launch(BatchJob, 'web/filler', 2);
    const web = world.run(Deployment, 'batch/app', 1);
    await world.pass(30);
    web.scale(2);
    await world.pass(2);
    const { operator } = world.leader;
    const explained = jest.spyOn(operator.parts().controllers.preemption.obstacles, 'read');
    const stored = () => world.podSets('batch')[0]?.pending?.instances;
    return { world, web, operator, explained, stored };
  }

  test('is stored at once in a quiet cluster', async () => {
    expect((await grown({})).stored()).toBe(2);
  });

  test('is not explained again in a busy cluster until its status is due', async () => {
    const { world, explained, stored } = await grown(BUSY);
    await world.pass(7);
    expect([stored(), explained.mock.calls.length]).toEqual([1, 0]);
    await world.pass(4);
    expect(stored()).toBe(2);
  });

  test('is explained in a busy cluster if somebody asks', async () => {
    const { world, web, operator, stored } = await grown(BUSY);
    const names = web.gated.map(({ metadata }) => metadata.name);
    const reports = operator.views.why({ kind: 'Pod', namespace: 'batch', names });
    await world.pass(2);
    expect(await reports).toMatchObject([{ status: { pending: { instances: 2 } } }]);
    expect(stored()).toBe(1);
  });

  test('gets a Warning in a busy cluster as soon as in a quiet one', async () => {
    const { world, web } = await grown(BUSY);
    world.quota('batch', { limits: { cpus: '500m' } });
    await world.untilEvent(() => web.gated[0], /QuotaExceeded/, 4);
    await world.pass(0.1);
    expect(world.podSets('batch')[0]?.conditions).toMatchObject([{ reason: 'QuotaExceeded' }]);
  });
});

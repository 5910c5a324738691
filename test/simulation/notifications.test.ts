import { describe, expect, test } from '@jest/globals';
import { ADHOC_JOBS, CRON_JOBS, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import type { Notification } from '../../operator/src/notifications/types.ts';
import { Shop, shortTemplate } from './shop.ts';

const notify = [{ name: 'team', url: 'https://gate.test/team', longWaitSeconds: 20 }];
const FAILING = { role: 'eng', template: shortTemplate('crashes') };

function listen(shop: Shop, { refusals = 0 } = {}): Notification[] {
  const heard: Notification[] = [];
  shop.gate = (body) => {
    if (shop.asked.length <= refusals) return Promise.resolve({ status: 503, body: '' });
    heard.push(...(body as { notices: Notification[] }).notices);
    return Promise.resolve({ status: 200, body: '' });
  };
  return heard;
}

const runs = (shop: Shop) => [...shop.api.all(ADHOC_JOBS)];

describe('a failed run', () => {
  test('with a TTL of 0 is notified under one id, whichever write the operator is killed at', async () => {
    const deliveries: number[] = [];
    for (let killAt = 1, writes = 1; writes >= killAt - 1; killAt += 1) {
      const shop = new Shop({ instances: 0 });
      const heard = listen(shop, { refusals: 1 });
      writes = 0;
      shop.refusal = (what, identity) => {
        if (/^(update|delete) adhocjobs/.test(what) && ++writes === killAt)
          shop.replaceOperator('two');
        return identity === 'one' && writes >= killAt ? 'killed' : undefined;
      };
      shop.make(ADHOC_JOBS, 'run', { ...FAILING, notify, ttlSecondsAfterFinished: 0 });
      await shop.until('deleted', () => runs(shop).length === 0);
      expect(new Set(heard.map((notification) => JSON.stringify(notification))).size).toBe(1);
      expect(heard[0]).toMatchObject({ event: 'RunFailed', name: 'run', role: 'eng' });
      deliveries.push(heard.length);
    }
    expect(new Set(deliveries)).toEqual(new Set([1, 2]));
  });

  test('outlives a history limit of 0 while the receiver of its CronJob is down', async () => {
    const shop = new Shop({ instances: 0 });
    const cron = { schedule: '* * * * *', historyLimits: { failed: 0 }, notify };
    shop.make(CRON_JOBS, 'nightly', { ...cron, jobTemplate: { spec: FAILING } });
    await shop.until('tried twice', () => shop.asked.length === 2);
    shop.replaceOperator('two');
    const heard = listen(shop);
    await shop.until('deleted', () => runs(shop).length === 0);
    expect(heard).toMatchObject([
      { event: 'RunFailed', partOf: { kind: 'CronJob', name: 'nightly' } },
    ]);
  });
});

test('a new receiver restarts nothing, and gets later rollbacks and failed updates only', async () => {
  const shop = new Shop({ instances: 1 });
  const heard = listen(shop);
  const rollBack = async (image: string) => {
    shop.change({ image });
    await shop.untilState('ROLLING_FORWARD');
    await shop.untilState('ROLLED_BACK');
  };
  await shop.untilRolledOut('good:1');
  await rollBack('crashes:1');
  const before = shop.live;
  shop.change({ notify });
  await shop.clock.advance(5_000);
  expect([shop.live, heard]).toEqual([before, []]);
  await rollBack('crashes:2');
  shop.change({ image: 'crashes:3', update: { rollbackOnFailure: false } });
  await shop.until('notified', () => heard.length === 2);
  expect(heard.map(({ event }) => event)).toEqual(['RollBack', 'UpdateFailed']);
  expect(heard[0]?.message).toMatch(/^revision 3: /);
});

test('a role is notified of every preempted task, and then of the wait', async () => {
  const shop = new Shop({ instances: 16 });
  const heard = listen(shop);
  shop.role('eng', { notify });
  await shop.untilRolledOut('good:1');
  const urgent = {
    role: 'eng',
    tier: 'production',
    instances: 2,
    template: shortTemplate('good', '7'),
  };
  shop.make(SERVICE_JOBS, 'urgent', urgent);
  await shop.clock.advance(60_000);
  const total = (event: string) =>
    heard.filter((it) => it.event === event).reduce((sum, { count = 0 }) => sum + count, 0);
  expect([total('Preempted'), total('LongWait')]).toEqual([14, 14]);
});

test('instances that take turns under spec.parallelism are no long wait', async () => {
  const shop = new Shop({ instances: 0 });
  const heard = listen(shop);
  const turns = { instances: 3, parallelism: 1, ttlSecondsAfterFinished: 0 };
  shop.make(ADHOC_JOBS, 'run', { role: 'eng', template: shortTemplate('tires'), notify, ...turns });
  await shop.until('deleted', () => runs(shop).length === 0);
  expect(heard.map(({ event }) => event)).toEqual(['RunFailed']);
});

describe('a CronJob that does not run', () => {
  const EVERY_MINUTE = { schedule: '* * * * *' };
  const after = (job: string) => ({ after: [{ job }] });
  const runOf = (image: string, role = 'eng') => ({
    jobTemplate: { spec: { role, template: shortTemplate(image) } },
  });

  function shopWith(crons: Record<string, object>) {
    const shop = new Shop({ instances: 0 });
    for (const [name, spec] of Object.entries(crons))
      shop.make(CRON_JOBS, name, { notify, ...runOf('completes'), ...spec });
    return { shop, heard: listen(shop) };
  }

  test.each([
    { spec: { ...EVERY_MINUTE, ...runOf('good') }, event: 'RunSkipped', cause: 'had not ended' },
    { spec: after('misspelt'), event: 'LongWait', cause: 'misspelt, which does not exist' },
    { spec: after('child'), event: 'LongWait', cause: 'cycle' },
    { spec: { ...EVERY_MINUTE, timeZone: 'Mars/Base' }, event: 'LongWait', cause: 'Mars/Base' },
    { spec: { onDemand: true, ...runOf('good', 'unknown') }, event: 'LongWait', cause: 'unknown' },
  ])('sends one $event over a change of leader: $cause', async ({ spec, event, cause }) => {
    const { shop, heard } = shopWith({ backup: spec, child: { ...after('backup'), notify: [] } });
    await shop.clock.advance(130_000);
    shop.replaceOperator('two');
    await shop.clock.advance(130_000);
    expect(heard).toMatchObject([
      { event, kind: 'CronJob', name: 'backup', message: expect.stringContaining(cause) },
    ]);
  });

  test('reports a follower whose runs the API server forbids', async () => {
    const { shop, heard } = shopWith({ parent: EVERY_MINUTE, child: after('parent') });
    shop.refusal = (what) => (/^create adhocjobs.*child/.test(what) ? 'no owner' : undefined);
    await shop.clock.advance(200_000);
    expect(heard).toMatchObject([{ name: 'child', message: expect.stringContaining('no owner') }]);
  });

  test('reports each skip of a follower behind its hung run only once', async () => {
    const { shop, heard } = shopWith({
      parent: EVERY_MINUTE,
      child: { ...after('parent'), ...runOf('good') },
    });
    await shop.clock.advance(170_000);
    expect(heard).toMatchObject([{ message: expect.stringContaining('was still active') }]);
  });

  test('sends nothing while it is suspended, nor do its followers', async () => {
    const { shop, heard } = shopWith({
      idle: { ...EVERY_MINUTE, suspend: true },
      parent: EVERY_MINUTE,
      child: { ...after('parent'), suspend: true },
      grandchild: after('child'),
    });
    await shop.clock.advance(170_000);
    expect(runs(shop).filter(({ metadata }) => metadata.name.startsWith('parent'))).toHaveLength(2);
    expect(heard).toEqual([]);
  });
});

test('a new leader repeats the alerts that still fire', async () => {
  const shop = new Shop({ instances: 0 });
  shop.gate = () => Promise.resolve({ status: 200, body: '' });
  shop.make(ADHOC_JOBS, 'run', {
    ...FAILING,
    notify: [{ ...notify[0], format: 'Alertmanager' }],
  });
  await shop.clock.advance(20_000);
  shop.replaceOperator('two');
  await shop.clock.advance(110_000);
  expect(shop.asked).toEqual(Array(3).fill(shop.asked[0]));
});

import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { load } from 'js-yaml';
import { SERVICE_JOBS, type ServiceJobObject } from '../../common/schema/mezzoKinds.ts';
import { imageOf, KEY, Shop } from './shop.ts';

const six = { instances: 6 };
const message = (shop: Shop): string => shop.job.status?.update?.message ?? '';
/** Waits until the update pauses for a decision. */
const stops = (shop: Shop): Promise<void> => shop.untilState('ROLL_FORWARD_PAUSED');

describe('an update in steps', () => {
  test('replaces as many instances as each step specifies, and continues automatically after the watch period', async () => {
    const steps = [{ instances: 1 }, { instances: '34%' }];
    const shop = await Shop.running({ ...six, update: { steps, batchSize: 6 } });
    const seen: number[] = [];
    shop.change({ image: 'good:2' });
    await shop.until('done', () => {
      const now = shop.count('good:2');
      if (seen.at(-1) !== now) seen.push(now);
      return shop.state('ROLLED_FORWARD')();
    });
    expect(seen.filter((count) => [1, 3, 6].includes(count))).toEqual([1, 3, 6]);
  });

  test('pauses until a user approves, and reports the approval command', async () => {
    const steps = [
      { instances: 1, approval: true },
      { instances: 3, approval: true },
    ];
    const shop = await Shop.updatingTo('good:2', { ...six, update: { steps } });
    await stops(shop);
    expect(message(shop)).toBe(
      'step 1 of 2 is done, 1 of 6 instances run revision 2; to continue: ' +
        `kubectl patch sj shop -n apps --type=merge -p '{"spec":{"update":{"approved":"2/1"}}}'`,
    );
    expect(shop.report).toContain(message(shop));
    await shop.clock.advance(3_600_000);
    expect(shop.count('good:2')).toBe(1);
    shop.change({ update: { approved: '1/all' } });
    await shop.clock.advance(60_000);
    expect(shop.count('good:2')).toBe(1);
    shop.change({ update: { approved: '2/1' } });
    await shop.until('step 2', () => shop.count('good:2') === 3);
    await shop.clock.advance(600_000);
    expect(shop.count('good:2')).toBe(3);
    shop.change({ update: { approved: '2/all' } });
    await shop.untilRolledOut('good:2');
    expect(shop.job.status?.update?.events).toMatchObject([
      { state: 'ROLLED_FORWARD', revision: 2 },
      { state: 'ROLLING_FORWARD', message: 'step 2 is done' },
      { state: 'ROLL_FORWARD_PAUSED' },
      { state: 'ROLLING_FORWARD', message: 'step 1 is done' },
      { state: 'ROLL_FORWARD_PAUSED' },
      { state: 'ROLLING_FORWARD' },
    ]);
  });

  test.each([
    ['by this release', {}],
    ['by a release that did not record the causes', { causes: null }],
    ['by a release that did not record the approval', { approval: null, causes: null }],
    ['with another wording', { message: 'other words' }],
    ['after nodes were lost and accepted', { lostAgents: ['node-9'], acceptedAgents: 1 }],
  ])('repeats no event under a new leader when it was paused %s', async (_how, update) => {
    const steps = [{ instances: 1 }, { instances: 2, approval: true }];
    const shop = await Shop.updatingTo('good:2', { update: { steps } });
    await stops(shop);
    const events = shop.job.status?.update?.events;
    shop.refusal = (_what, identity) => (identity === 'one' ? 'it has ended' : undefined);
    shop.replaceOperator('next');
    shop.setStatus(SERVICE_JOBS, KEY, { update });
    expect(await shop.clock.runUntil(shop.state('ROLLING_FORWARD'), 120_000)).toBe(false);
    expect(shop.job.status?.update).toMatchObject({ approval: '2/2', events });
  });

  test('reports the end of a step once, also if the update is paused and resumed later', async () => {
    const shop = await Shop.updatingTo('good:2', { ...six, update: { steps: [{ instances: 1 }] } });
    await shop.until('step 1 is done', () => shop.job.status?.update?.step === 1);
    shop.change({ update: { paused: true } });
    await stops(shop);
    shop.change({ update: { paused: false } });
    await shop.untilRolledOut('good:2');
    const messages = shop.job.status?.update?.events?.map((event) => event.message);
    expect(messages?.filter((text) => text === 'step 1 is done')).toHaveLength(1);
  });

  test('rolls out a fix to the first instance of a crashing job without waiting for the other instances', async () => {
    const shop = await Shop.running({ update: { steps: [{ instances: 1, approval: true }] } });
    shop.gone.add('good:1');
    for (const pod of shop.live) shop.deletePod(pod);
    await shop.clock.advance(60_000);
    expect(shop.ready()).toHaveLength(0);
    shop.change({ image: 'good:2' });
    await stops(shop);
    expect(shop.ready().map(imageOf)).toEqual(['good:2']);
    shop.change({ update: { approved: '2/1' } });
    await shop.untilRolledOut('good:2');
  });

  test('starts again from the first step when a newer update supersedes it, and rolls back to the last good revision on failure', async () => {
    const steps = [{ instances: 1, approval: true }];
    const shop = await Shop.updatingTo('good:2', { ...six, update: { steps } });
    await stops(shop);
    shop.change({ update: { approved: '2/1' } });
    await shop.until('half of them', () => shop.count('good:2') === 3);
    shop.change({ image: 'good:3' });
    await stops(shop);
    expect(shop.count('good:3')).toBe(1);
    expect(shop.count('good:2')).toBeLessThanOrEqual(3);
    expect(shop.job.status?.update?.events).toContainEqual(
      expect.objectContaining({
        revision: 2,
        state: 'ABORTED',
        message: 'superseded by revision 3',
      }),
    );
    await shop.rollBackFrom('crashes:4');
    expect(shop.count('good:1')).toBe(6);
    expect(shop.fewestReady).toBe(5);
  });

  test('replaces lost instances with their previous revision while it waits for approval', async () => {
    const update = {
      steps: [{ instances: 1, approval: true }],
      maxSurge: 1,
      rollbackOnFailure: false,
    };
    const shop = await Shop.updatingTo('good:2', { instances: 3, update });
    await stops(shop);
    expect(shop.images).toEqual(['good:1', 'good:1', 'good:1', 'good:2']);
    shop.gone.add('good:2');
    for (const pod of shop.live) shop.deletePod(pod);
    for (let round = 0; round < 10; round++) {
      await shop.clock.advance(60_000);
      expect(shop.count('good:1')).toBe(3);
      expect(shop.count('good:2')).toBeLessThanOrEqual(1);
      if (round === 5) shop.replaceOperator('next');
    }
  });

  test.each([
    { steps: [{ instances: 1, approval: true }] },
    { steps: [{ instances: 1, webhook: 'https://gate.test/shop' }], watchSeconds: 60, maxSurge: 0 },
  ])('is rolled back if its canary crashes before the decision: %j', async (update) => {
    const shop = await Shop.updatingTo('good:2', { update });
    await stops(shop);
    shop.gone.add('good:2');
    const canary = shop.live.find((pod) => imageOf(pod) === 'good:2');
    shop.deletePod(canary);
    await shop.untilState('ROLLED_BACK');
    expect(shop.count('good:1')).toBe(4);
  });
});

describe('a rollback requested by a user', () => {
  test('skips the steps, needs no approval, and is not blocked by spec.update.paused', async () => {
    const steps = [{ instances: 2, approval: true }];
    const shop = await Shop.running({ ...six, update: { steps } });
    const uids = shop.live.map(({ metadata }) => metadata.uid);
    shop.change({ image: 'good:2' });
    await stops(shop);
    shop.change({ update: { paused: true } });
    await shop.clock.advance(10_000);
    shop.change({ update: { revision: 1 } });
    await shop.untilState('ROLLING_BACK', 5_000);
    await shop.untilState('ROLLED_BACK');
    expect(shop.count('good:1')).toBe(6);
    expect(shop.live.filter(({ metadata }) => uids.includes(metadata.uid))).toHaveLength(4);
    expect(shop.report).toContain('AllInstancesRunning: 6 of 6 instances run revision 1');
  });

  test('ends in FAILED if it fails, without a further rollback', async () => {
    const shop = await Shop.updatingTo('good:2');
    await shop.until('one is new', () => shop.images[0] === 'good:2');
    shop.gone.add('good:1');
    shop.change({ image: 'good:1' });
    await shop.untilState('FAILED');
    const written = shop.job.metadata.resourceVersion;
    await shop.clock.advance(1_000);
    expect(shop.job.metadata.resourceVersion).toBe(written);
    expect(shop.ready()).toHaveLength(3);
  });
});

describe('an update that is aborted', () => {
  test('leaves all instances unchanged, and reports the commands to roll back or continue', async () => {
    const shop = await Shop.updatingTo('good:2', { instances: 5 });
    await shop.until('3 of 5', () => shop.count('good:2') === 3);
    shop.change({ update: { abort: 2 } });
    await shop.untilState('ABORTED', 5_000);
    expect(message(shop)).toBe(
      'the update was aborted: 3 of 5 instances run revision 2 and keep it; ' +
        `to roll back: kubectl patch sj shop -n apps --type=merge -p '{"spec":{"update":{"revision":1}}}'; ` +
        `to continue: kubectl patch sj shop -n apps --type=merge -p '{"spec":{"update":{"abort":null}}}'`,
    );
    await shop.clock.advance(600_000);
    expect(shop.count('good:2')).toBe(3);
    shop.editService('shop', { update: { abort: null } });
    await shop.untilRolledOut('good:2');
  });

  test('removes its surge instances', async () => {
    const steps = [
      { instances: 2, approval: true },
      { instances: 4, approval: true },
    ];
    const shop = await Shop.updatingTo('good:2', { instances: 5, update: { steps, maxSurge: 4 } });
    await stops(shop);
    expect(shop.images).toHaveLength(7);
    shop.change({ update: { approved: '2/1' } });
    await shop.until('4 more', () => shop.count('good:2') === 4);
    await stops(shop);
    expect(shop.count('good:1')).toBe(5);
    shop.change({ update: { abort: 2 } });
    await shop.untilState('ABORTED', 5_000);
    await shop.clock.advance(30_000);
    expect(shop.images).toEqual(['good:1', 'good:1', 'good:1', 'good:1', 'good:1']);
    expect(shop.fewestReady).toBe(5);
  });
});

test('an update that requires pulses (heartbeats) pauses when they stop, and resumes on the next pulse', async () => {
  const shop = await Shop.updatingTo('good:2', { update: { pulseSeconds: 5, pulse: 'a' } });
  await stops(shop);
  expect(message(shop)).toContain('no new spec.update.pulse since');
  const updated = shop.count('good:2');
  await shop.clock.advance(600_000);
  expect(shop.count('good:2')).toBe(updated);
  for (let beat = 0; !shop.state('ROLLED_FORWARD')(); beat++) {
    expect(beat).toBeLessThan(40);
    shop.change({ update: { pulse: `beat ${beat}` } });
    await shop.clock.advance(4_000);
  }
});

describe('a webhook that approves or denies an update step', () => {
  const steps = [{ instances: 1, webhook: 'https://gate.test/shop' }];
  const asks = (more = {}) => Shop.updatingTo('good:2', { update: { steps, ...more } });
  const says = (allowed: boolean | undefined, text?: string) => () =>
    Promise.resolve({ status: 200, body: JSON.stringify({ allowed, message: text }) });

  test('lets the update continue when it approves', async () => {
    const shop = await asks();
    shop.gate = says(true);
    await shop.untilRolledOut('good:2');
    expect(shop.asked).toEqual([
      { namespace: 'apps', job: 'shop', revision: 2, step: 1, image: 'good:2' },
    ]);
  });

  test('rolls the update back when it denies', async () => {
    const shop = await asks();
    shop.gate = says(false, 'too many errors');
    await shop.untilState('ROLLED_BACK');
    expect(shop.report).toContain('https://gate.test/shop decides whether the update continues');
    expect(shop.report).toContain('last answer: too many errors');
    expect(shop.count('good:1')).toBe(4);
  });

  test.each([
    ['refuses', () => Promise.reject(new Error('connection refused')), 'connection refused'],
    ['never answers', () => new Promise<never>(() => undefined), 'none within 10 s'],
    ['fails', () => Promise.resolve({ status: 500, body: '' }), 'HTTP status 500'],
    ['has not decided', says(undefined), 'not decided yet'],
  ])(
    'is called again every minute if it %s, and the update stays paused',
    async (_what, gate, why) => {
      const shop = await asks();
      shop.gate = gate;
      await stops(shop);
      await shop.clock.advance(30 * 60_000);
      expect(shop.count('good:2')).toBe(1);
      expect(message(shop)).toContain(`last answer: ${why}`);
      expect(shop.asked.length).toBeGreaterThan(25);
      expect(shop.asked.length).toBeLessThan(35);
      shop.change({ update: { abort: 2 } });
      await shop.untilState('ABORTED', 5_000);
      const { length } = shop.asked;
      await shop.clock.advance(300_000);
      expect(shop.asked).toHaveLength(length);
    },
  );

  test('rolls the update back if it has not decided within maxWaitSeconds', async () => {
    const shop = await asks({ steps: [{ ...steps[0], maxWaitSeconds: 300 }] });
    await stops(shop);
    await shop.clock.advance(290_000);
    expect(shop.job.status?.update?.state).toBe('ROLL_FORWARD_PAUSED');
    await shop.untilState('ROLLING_BACK', 15_000);
    await shop.untilState('ROLLED_BACK');
    expect(shop.report).toMatch(/no decision of https:..gate.test.shop within 300 s .*: refused/);
    expect(shop.count('good:1')).toBe(4);
  });

  test('is never called unless operator.updateWebhooks lists it', async () => {
    const shop = await asks({ steps: [{ instances: 1, webhook: 'https://other.test/' }] });
    await shop.until('reported', () => message(shop).includes('operator.updateWebhooks'));
    expect(shop.asked).toEqual([]);
  });
});

test('examples/jobs/canary.yaml rolls back a crashing version, and pauses a working version for approval', async () => {
  const { spec } = load(readFileSync('examples/jobs/canary.yaml', 'utf8')) as ServiceJobObject;
  const shop = new Shop(spec);
  await shop.untilRolledOut(spec.template?.image ?? '');
  shop.gone.add('busybox:bad');
  await shop.rollBackFrom('busybox:bad');
  expect(shop.fewestReady).toBe(3);
  shop.change({ image: 'busybox:1.37' });
  await stops(shop);
  expect(shop.count('busybox:1.37')).toBe(2);
});

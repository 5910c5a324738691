import { describe, expect, test } from '@jest/globals';
import { ANNOTATION } from '../../common/model/labels.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { ROLES, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { kubeError } from '../support/fakeApi/errors.ts';
import { ONE_CPU, podTemplateOf } from './jobs.ts';
import { imageOf, KEY, Shop, shortTemplate } from './shop.ts';

test.each(['missing:1', 'hangs:1'])(
  'the rollout of a corrected template does not wait for broken instances (%s) to stop, however slow the kubelet is',
  async (image) => {
    const podTemplate = (of: string) => podTemplateOf(of, ONE_CPU);
    for (const broken of [{ image }, { podTemplate: podTemplate(image) }]) {
      const shop = new Shop({ instances: 2, ...broken });
      shop.stopMs.set(image, 45_000);
      await shop.until('both are there', () => shop.live.length === 2);
      await shop.clock.advance(20_000);
      shop.change('image' in broken ? { image: 'good:2' } : { podTemplate: podTemplate('good:2') });
      await shop.until('both work', () => shop.ready().length === 2, 10_000);
      await shop.untilRolledOut('good:2');
      expect(shop.live).toHaveLength(2);
    }
  },
);

describe('an update in progress', () => {
  const half = async (): Promise<Shop> => {
    const shop = await Shop.updatingTo('good:2');
    await shop.until('half is new', () => shop.count('good:2') === 2);
    return shop;
  };

  test('is immediately superseded by the next update, and this is recorded', async () => {
    const shop = await half();
    shop.change({ image: 'good:3' });
    await shop.until('it begins', () => shop.job.status?.update?.revision === 3, 5_000);
    expect(shop.job.status?.update?.events).toMatchObject([
      { revision: 3, state: 'ROLLING_FORWARD' },
      { revision: 2, state: 'ABORTED', message: 'superseded by revision 3' },
      { revision: 2, state: 'ROLLING_FORWARD' },
    ]);
    await shop.untilRolledOut('good:3');
  });

  test('continues when the job is scaled up or down', async () => {
    const shop = await half();
    shop.change({ instances: 6 });
    await shop.untilRolledOut('good:2');
    expect(shop.images).toHaveLength(6);
    shop.change({ image: 'good:3' });
    await shop.until('it begins', () => shop.count('good:3') === 1);
    shop.change({ instances: 2 });
    await shop.untilRolledOut('good:3');
    expect(shop.images).toHaveLength(2);
  });

  test.each(['hangs:2', 'crashes:2'])(
    'stays in progress while the job is scaled to 0, and rolls back the broken image %s after the job is scaled up again',
    async (image) => {
      const shop = await Shop.updatingTo(image, {
        update: { progressDeadlineSeconds: 60, maxFailedInstances: 1 },
      });
      await shop.until('it is tried', () => shop.count(image) === 1);
      shop.change({ instances: 0 });
      await shop.clock.advance(300_000);
      expect(shop.job.status?.update?.state).toBe('ROLLING_FORWARD');
      shop.change({ instances: 4 });
      await shop.untilState('ROLLED_BACK', 300_000);
      expect(shop.count('good:1')).toBe(4);
    },
  );

  test('does not block deletion of the job', async () => {
    const shop = await half();
    shop.api.delete(SERVICE_JOBS, KEY);
    await shop.until('nothing runs', () => shop.live.length === 0, 40_000);
  });
});

test('an update to a working version replaces broken instances first, and keeps the healthy instances available', async () => {
  const shop = await Shop.running({ update: { rollbackOnFailure: false, batchSize: 2 } });
  shop.change({ image: 'missing:2', update: { progressDeadlineSeconds: 60 } });
  await shop.untilState('FAILED');
  shop.change({ image: 'good:3' });
  await shop.until(
    'the broken ones go first',
    () => !shop.images.includes('missing:2') && shop.images.includes('good:3'),
    5_000,
  );
  await shop.untilRolledOut('good:3');
  expect(shop.fewestReady).toBeGreaterThanOrEqual(2);
});

test('an update stops an old instance first if a constraint leaves no place for a surge instance', async () => {
  const constraints = [{ attribute: 'hostname', operator: 'MaxPerValue' as const, limit: 1 }];
  const shop = await Shop.updatingTo('good:2', {
    instances: 2,
    constraints,
    update: { maxSurge: 1 },
  });
  await shop.until('reported', () => shop.why('shop').includes('constraint on hostname'), 10_000);
  await shop.untilState('ROLLED_FORWARD');
});

test('status.replicas counts all Pods that the selector matches, including surge instances', async () => {
  const shop = await Shop.updatingTo('good:2', { update: { maxSurge: 2 } });
  let most = 0;
  while (!shop.state('ROLLED_FORWARD')()) {
    await shop.clock.advance(1_000);
    const { replicas = 0 } = shop.job.status ?? {};
    expect(Math.abs(replicas - shop.live.length)).toBeLessThanOrEqual(1);
    most = Math.max(most, replicas);
  }
  expect(most).toBeGreaterThan(4);
  expect(shop.job.spec.instances).toBe(4);
});

describe("a role's quota limit", () => {
  test('is reported when it blocks a surge instance, and the update continues without surge', async () => {
    const shop = new Shop({ update: { maxSurge: 1 } });
    shop.quota('eng', { limits: { cpus: 4 } });
    await shop.untilRolledOut('good:1');
    shop.change({ image: 'good:2' });
    const why = 'role eng is at its limit: cpus limit 4, consumed 4, one instance needs 1';
    await shop.until('reported', () => shop.why('shop').includes(why), 10_000);
    await shop.untilState('ROLLED_FORWARD');
  });

  test.each([1_800, 3_000])(
    'that is reached does not hold up an update that begins %d ms after another',
    async (laterMs) => {
      const shop = new Shop();
      shop.quota('eng', { limits: { cpus: 5 } });
      await shop.untilRolledOut('good:1');
      const { metadata } = shop.addService('other', {
        instances: 1,
        template: shortTemplate('good:a'),
      });
      await shop.clock.advance(20_000);
      const reports: string[] = [];
      shop.api.onCommit(() => reports.push(shop.report));
      shop.callMs = 600;
      shop.api.patch(SERVICE_JOBS, metadata, 'merge', {
        spec: { template: shortTemplate('good:b') },
      });
      await shop.clock.advance(laterMs);
      shop.change({ image: 'good:2' });
      await shop.until('both are under way', () => shop.count('good:2') * shop.count('good:b') > 0);
      expect(reports.find((report) => report.includes('at its limit'))).toBeUndefined();
    },
  );

  test('counts the capacity needed for a rollback as consumed during an update to a template with smaller requests', async () => {
    const shop = new Shop();
    shop.quota('eng', { limits: { cpus: 4 } });
    await shop.untilRolledOut('good:1');
    shop.change({ template: { image: 'good:2', resources: { cpus: '500m', mem: '64Mi' } } });
    await shop.until('half is new', () => shop.count('good:2') === 2);
    shop.change({ update: { paused: true } });
    shop.make(ROLES, 'eng.ads', { path: 'eng/ads' });
    shop.addService('other', { role: 'eng/ads', template: shortTemplate('other:1') });
    await shop.clock.advance(60_000);
    expect(shop.count('other:1')).toBe(0);
    expect(shop.why('other')).toContain(
      'capacity kept for rolling back these updates also counts as consumed: apps/shop',
    );
    shop.change({ update: { revision: 1 } });
    await shop.untilState('ROLLED_BACK');
    expect(shop.count('good:1')).toBe(4);
    shop.editService('shop', { update: { revision: null, paused: false } });
    await shop.until('the other finds capacity once it is over', () => shop.count('other:1') === 1);
  });
});

test('a ResourceQuota that blocks a surge instance is reported, and the update continues without surge', async () => {
  const shop = await Shop.running({ update: { maxSurge: 1 } });
  const amounts = 'requested: pods=1, used: pods=4, limited: pods=4';
  const refusal = `ResourceQuota four of the namespace refuses the Pod: ${amounts}`;
  shop.admit = (ref) => {
    if (ref === PODS && shop.live.length >= 4)
      throw kubeError('quotaExceeded', `exceeded quota: four, ${amounts}`);
  };
  shop.change({ image: 'good:2' });
  await shop.untilReport(refusal, 10_000);
  const message = (): string => shop.job.status?.update?.message ?? '';
  await shop.until('the update says so too', () => message().includes(refusal), 10_000);
  await shop.untilState('ROLLED_FORWARD');
  expect(shop.fewestReady).toBe(3);
});

test("a node's rejection of new Pods does not count as a failure of the new version", async () => {
  const shop = await Shop.running();
  shop.refusing.add('node-2');
  shop.change({ image: 'good:2' });
  await shop.untilState('ROLLED_FORWARD', 600_000);
  expect(shop.job.status?.update?.failed).toBeUndefined();
  const refused = shop.pods.filter((pod) => pod.status?.reason === 'OutOfcpu');
  expect(refused.length).toBeLessThanOrEqual(4);
});

test("an update's failure counts survive a pause and a leader change", async () => {
  const shop = await Shop.updatingTo('crashes:2', {
    instances: 6,
    update: { maxFailedInstances: 2, batchSize: 3 },
  });
  await shop.until('two failed', () => /[,-]/.test(shop.job.status?.update?.failed ?? ''));
  const failed = shop.job.status?.update?.failed;
  shop.change({ update: { paused: true } });
  await shop.clock.advance(5_000);
  shop.replaceOperator('next');
  await shop.clock.advance(120_000);
  expect(shop.job.status?.update?.state).toBe('ROLL_FORWARD_PAUSED');
  expect(shop.job.status?.update?.failed).toBe(failed);
  shop.change({ update: { paused: false } });
  await shop.untilState('ROLLED_BACK', 300_000);
  expect(shop.count('good:1')).toBe(6);
});

test('an update that waits for capacity does not fail, and continues when a node is added', async () => {
  const shop = await Shop.running({ instances: 2, update: { progressDeadlineSeconds: 60 } });
  const resources = { cpus: '10', mem: '64Mi' };
  shop.change({ template: { image: 'good:2', resources } });
  await shop.clock.advance(300_000);
  expect(shop.job.status?.update?.state).toBe('ROLLING_FORWARD');
  expect(shop.report).toContain('no node has 10 cpus even when empty; the largest has 8');
  expect(shop.fewestReady).toBe(2);
  shop.addNode('node-3', { cpu: '32' });
  await shop.until('it goes on', () => shop.count('good:2') === 1, 15_000);
  await shop.untilRolledOut('good:2');
});

describe('an update that never gets capacity', () => {
  const MINUTE_MS = 60_000;
  const stalled = async (update: object): Promise<Shop> => {
    const shop = await Shop.running({ instances: 2, update });
    shop.change({ template: { image: 'good:2', resources: { cpus: '10', mem: '64Mi' } } });
    return shop;
  };

  test.each([0, 1])(
    'is rolled back after an hour, even across a leader change (maxSurge %i)',
    async (maxSurge) => {
      const shop = await stalled({ maxSurge });
      await shop.clock.advance(30 * MINUTE_MS);
      shop.replaceOperator('two');
      await shop.clock.advance(29 * MINUTE_MS);
      expect(shop.job.status?.update?.state).toBe('ROLLING_FORWARD');
      await shop.untilState('ROLLED_BACK', 3 * MINUTE_MS);
      expect(shop.report).toMatch(/no capacity within 3600 s .* no node has 10 cpus/);
      expect(shop.images).toEqual(['good:1', 'good:1']);
      expect(shop.fewestReady).toBe(2);
    },
  );

  test('waits indefinitely with maxWaitSeconds 0', async () => {
    const shop = await stalled({ maxWaitSeconds: 0 });
    await shop.clock.advance(65 * MINUTE_MS);
    expect(shop.job.status?.update?.state).toBe('ROLLING_FORWARD');
  });

  test('restarts its wait timeout after a pause', async () => {
    const shop = await stalled({ maxWaitSeconds: 300 });
    await shop.clock.advance(4 * MINUTE_MS);
    shop.change({ update: { paused: true } });
    await shop.clock.advance(4 * MINUTE_MS);
    shop.change({ update: { paused: false } });
    await shop.clock.advance(4 * MINUTE_MS);
    expect(shop.job.status?.update?.state).toBe('ROLLING_FORWARD');
    await shop.untilState('ROLLED_BACK', 2 * MINUTE_MS);
  });
});

test('an update on a full cluster does not time out while it makes progress, or if the only pending instances were pending before', async () => {
  const update = { batchSize: 8, watchSeconds: 90, maxWaitSeconds: 60 };
  const shop = new Shop({ instances: 18, sla: { minAvailable: 12 }, update });
  await shop.until('the cluster is full', () => shop.ready().length === 16);
  shop.change({ image: 'good:2' });
  await shop.until('all that fit are new', () => shop.count('good:2') === 16, 900_000);
  shop.change({ sla: { minAvailable: 16 } });
  await shop.clock.advance(600_000);
  expect(shop.job.status?.update?.failedAt).toBeUndefined();
  expect(shop.count('good:2')).toBe(16);
});

test('a recreated job does not inherit the revisions of the deleted job', async () => {
  const shop = await Shop.running({ instances: 1 });
  await shop.rollOut('good:2');
  shop.api.delete(SERVICE_JOBS, KEY);
  await shop.until('nothing runs', () => shop.live.length === 0);
  shop.addService('shop', { template: shortTemplate('good:7') });
  await shop.untilRolledOut('good:7');
  await shop.rollBackFrom('crashes:8');
  expect(shop.live.map(imageOf)).toEqual(['good:7']);
  expect(shop.job.status?.revisions?.map((entry) => entry.revision)).toEqual([2, 1]);
});

test("the progress deadline is measured from the start of the update's first instance, not from the start of the job", async () => {
  const shop = await Shop.running({ update: { progressDeadlineSeconds: 60 } });
  await shop.clock.advance(3_600_000);
  shop.change({ instances: 5 });
  await shop.until('five', () => shop.ready().length === 5);
  expect(shop.job.status?.update).toBeUndefined();
  shop.change({ image: 'hangs:2' });
  await shop.clock.advance(50_000);
  expect(shop.job.status?.update?.state).toBe('ROLLING_FORWARD');
  await shop.untilState('ROLLED_BACK', 120_000);
});

test.each([3_600_000, -3_600_000])(
  'a wall-clock jump of %d ms neither speeds up nor fails an update',
  async (byMs) => {
    const shop = await Shop.updatingTo('good:2', { instances: 2, update: { watchSeconds: 30 } });
    await shop.until('one is new', () => shop.images[0] === 'good:2' && shop.ready().length === 2);
    const sinceMs = shop.clock.monotonicMs();
    await shop.clock.advance(10_000);
    shop.clock.stepWall(byMs);
    await shop.until('the other follows', () => shop.ready().length < 2);
    const tookMs = shop.clock.monotonicMs() - sinceMs;
    expect(tookMs).toBeGreaterThanOrEqual(30_000);
    expect(tookMs).toBeLessThanOrEqual(33_000);
    await shop.untilRolledOut('good:2');
  },
);

test('a new leader takes back an interrupted stop if the extra instance has failed since', async () => {
  const shop = await Shop.running({ instances: 2, update: { maxSurge: 1 } });
  const before = shop.live.map(({ metadata }) => metadata.uid);
  shop.refusal = (what, identity) =>
    identity === 'one' && what.startsWith('delete pods') ? 'no answer' : undefined;
  shop.change({ image: 'tires:2', update: { watchSeconds: 30, batchSize: 2 } });
  const isMarked = ({ metadata }: Pod) => metadata.annotations?.[ANNOTATION.intent] !== undefined;
  await shop.until('a stop has begun', () => shop.live.some(isMarked));
  await shop.until('the extra instance has failed', () => !shop.images.includes('tires:2'));
  shop.replaceOperator('two');
  await shop.untilState('ROLLED_BACK');
  expect([shop.fewestReady, shop.live.filter(isMarked)]).toEqual([2, []]);
  expect(shop.live.map(({ metadata }) => metadata.uid)).toEqual(before);
});

test('a paused update in steps replaces an instance that never had room once it resumes', async () => {
  const update = { maxSurge: 1, steps: [{ instances: 1 }], paused: true };
  const tooLarge = { image: 'good:1', resources: { cpus: '64' } };
  const shop = new Shop({ instances: 1, template: tooLarge, update });
  await shop.clock.advance(20_000);
  shop.change({ template: shortTemplate('good:2') });
  await shop.clock.advance(1_000);
  shop.change({ update: { paused: false } });
  await shop.until('it runs', () => shop.ready().length === 1, 5_000);
  expect(shop.images).toEqual(['good:2']);
});

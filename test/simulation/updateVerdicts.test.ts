import { describe, expect, test } from '@jest/globals';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { setNodeReady } from './fleet.ts';
import { imageOf, Shop, shortTemplate } from './shop.ts';

/** Tests when a version counts as failed or as good, and what an update leaves behind. */

const numbersOf = (shop: Shop): string =>
  shop.live
    .map(({ metadata }) => metadata.labels?.['mezzo.dev/instance'] ?? '')
    .toSorted((left, right) => left.localeCompare(right))
    .join(' ');

test.each([
  ['gets ready late and then exits', 'late:2', /exited with 1/],
  ['exits after the watch without having been ready', 'unstarted:2', /exited with 1/],
  ['loses its readiness within the watch', 'falters:2', /did not stay ready for 10 s/],
  ['exits before its Pod ends', 'quits:2', /^instance 0 on \S+: Error: exited with 1$/],
  ['passes the watch and keeps crashing', 'tires:2', /exited with 1/],
])('a version that %s is rolled back, and is never Ready', async (_what, image, cause) => {
  const shop = await Shop.updatingTo(image, { instances: 8 });
  await shop.untilState('ROLLING_FORWARD');
  const isOver = () => shop.state('ROLLING_BACK')() || shop.condition('Ready')?.status === 'True';
  await shop.until('it fails', isOver);
  expect(shop.job.status?.update?.state).toBe('ROLLING_BACK');
  expect(shop.job.status?.update?.message).toMatch(cause);
});

test.each([
  ['retries', 'crashes:2', () => undefined],
  ['a new leader', 'hangs:2', (shop: Shop) => shop.replaceOperator('next')],
])('the progress deadline is not renewed by %s', async (_what, image, disturb) => {
  const update = { maxPerInstanceFailures: 100, progressDeadlineSeconds: 100 };
  const shop = await Shop.updatingTo(image, { update });
  await shop.clock.advance(60_000);
  expect(shop.job.status?.update?.state).toBe('ROLLING_FORWARD');
  disturb(shop);
  await shop.until('it fails', () => shop.job.status?.update?.failedAt !== undefined, 50_000);
});

test('a first version that is ready is the way back, although its watch is not over', async () => {
  const shop = new Shop();
  await shop.untilReason('AllInstancesRunning');
  await shop.rollBackFrom('unstarted:2');
  expect(shop.ready().map(imageOf)).toEqual(['good:1', 'good:1', 'good:1', 'good:1']);
});

test('a version is good although one instance never finds room', async () => {
  const shop = await Shop.running({ instances: 3, template: shortTemplate('good:1', '6') });
  await shop.rollOut('good:2');
  await shop.rollBackFrom('crashes:3');
  expect(shop.images).toEqual(['good:2', 'good:2']);
});

test('a first version that keeps crashing is Stalled after the deadline, until it is corrected', async () => {
  const shop = new Shop({ image: 'crashes:1', update: { progressDeadlineSeconds: 60 } });
  await shop.clock.advance(50_000);
  expect(shop.condition('Stalled')).toBeUndefined();
  await shop.clock.advance(20_000);
  expect(shop.condition('Stalled')?.reason).toBe('ProgressDeadlineExceeded');
  expect(shop.report).toContain('exited with 3');
  shop.change({ image: 'good:2' });
  await shop.clock.advance(1_000);
  expect(shop.condition('Stalled')).toBeUndefined();
  await shop.untilRolledOut('good:2');
});

describe('an update with an extra instance', () => {
  test.each([
    ['capacity for it', '1', 4],
    ['no capacity for it', '4', 3],
  ])('keeps the instance numbers on a cluster with %s', async (_what, cpus, fewest) => {
    const shop = await Shop.updatingTo('good:2', {
      template: shortTemplate('good:1', cpus),
      update: { maxSurge: 1 },
    });
    await shop.untilState('ROLLED_FORWARD');
    await shop.until('the extra instance is gone', () => shop.live.length === 4);
    expect(numbersOf(shop)).toBe('0 1 2 3');
    expect(shop.fewestReady).toBe(fewest);
  });
});

test('scaling down during an update stops the unproven instance', async () => {
  const shop = await Shop.updatingTo('good:2', { instances: 2, update: { watchSeconds: 60 } });
  await shop.until('one is new', () => shop.ready().some((pod) => imageOf(pod) === 'good:2'));
  shop.change({ instances: 1, update: { maxSurge: 1 } });
  await shop.clock.advance(5_000);
  expect(shop.ready().map(imageOf)).toContain('good:1');
});

test('scaling down at an approval keeps the canary, and replaces nothing', async () => {
  const shop = await Shop.updatingTo('good:2', {
    update: { steps: [{ instances: 1, approval: true }] },
  });
  await shop.until('it waits', () => shop.job.status?.update?.approval === '2/1');
  const before = shop.ready().map(({ metadata }) => metadata.uid);
  shop.change({ instances: 3 });
  await shop.clock.advance(30_000);
  expect(shop.images).toEqual(['good:2', 'good:1', 'good:1']);
  expect(before).toEqual(expect.arrayContaining(shop.ready().map(({ metadata }) => metadata.uid)));
});

test('a rollback without room keeps the cause of the failure, and says why an instance waits', async () => {
  const shop = await Shop.running({
    instances: 2,
    template: shortTemplate('good:1', '6'),
    sla: { minAvailable: 1 },
  });
  shop.change({ template: { image: 'crashes:2', resources: { cpus: '1' } } });
  await shop.until('it starts', () => shop.images.includes('crashes:2'));
  const resources = { cpus: '5', mem: '64Mi' };
  shop.addService('rival', { template: { image: 'good:9', resources } });
  await shop.clock.advance(60_000);
  expect(shop.report).toMatch(
    /1 of 2 instances run, 1 waits: .*revision 2 failed \(.*exited with 3/,
  );
});

test('an update pauses when agents die where it starts, names them, and continues on approval', async () => {
  const shop = new Shop({ template: { image: 'good:1', resources: { cpus: '6', mem: '64Mi' } } });
  for (const name of ['node-3', 'node-4']) shop.addNode(name);
  await shop.untilRolledOut('good:1');
  shop.change({ image: 'good:2' });
  const isNew = (pod: Pod): boolean => imageOf(pod) === 'good:2';
  await shop.until('two are new', () => shop.ready().filter(isNew).length === 2);
  const doomed = shop.ready().filter(isNew);
  const setReady = (status: 'True' | 'Unknown'): void => {
    for (const { spec } of doomed)
      setNodeReady(shop.api, spec.nodeName ?? '', status, shop.clock.nowMs());
    for (const { metadata } of doomed)
      shop.setStatus(PODS, metadata, { conditions: [{ type: 'Ready', status }] });
  };
  setReady('Unknown');
  await shop.until('paused', () => shop.condition('Stalled')?.reason === 'AgentsFailing');
  for (const { spec } of doomed) expect(shop.report).toContain(spec.nodeName);
  setReady('True');
  shop.replaceOperator('next');
  await shop.lose(4);
  await shop.clock.advance(60_000);
  expect(shop.images).toEqual(['good:1', 'good:1', 'good:1', 'good:1']);
  shop.change({ update: { approved: shop.job.status?.update?.approval } });
  await shop.untilRolledOut('good:2');
});

// The first new instance crashes after a second, at about the time when the second old task ends.
test.each([1_200, 1_300, 1_400])(
  'no instance starts with a version that has failed, if an old task stops in %i ms',
  async (stopMs) => {
    const shop = await Shop.running({ update: { batchSize: 2 } });
    shop.api.onCommit(() => {
      const isFirstStopping = shop.live.some(({ metadata }) => metadata.deletionTimestamp);
      if (isFirstStopping) shop.stopMs.set('good:1', stopMs);
    });
    shop.callMs = 100;
    shop.change({ image: 'crashes:2' });
    await shop.untilState('ROLLING_BACK');
    const earlier = new Set(shop.live.map(({ metadata }) => metadata.uid));
    const later = new Set<string>();
    shop.api.onCommit(() => {
      for (const pod of shop.live) if (!earlier.has(pod.metadata.uid)) later.add(imageOf(pod));
    });
    await shop.untilState('ROLLED_BACK');
    expect([...later]).toEqual(['good:1']);
  },
);

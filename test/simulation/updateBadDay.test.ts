import { describe, expect, test } from '@jest/globals';
import { onNode } from './jobs.ts';
import { imageOf, Shop, type ShopChange, shortTemplate } from './shop.ts';

/** Tests updates that meet an autoscaler, a refusal or new constraints. */

describe.each([0, 1])('with maxSurge %i', (maxSurge) => {
  test('a broken update fails at its deadline while the job is scaled, and tries one instance', async () => {
    const shop = await Shop.running({
      instances: 8,
      update: { maxSurge, progressDeadlineSeconds: 100 },
    });
    const starts = shop.watchStarts();
    shop.change({ image: 'hangs:2' });
    await shop.until('it starts', () => starts.length > 0);
    for (const instances of [7, 6, 9, 4]) {
      shop.change({ instances });
      await shop.clock.advance(20_000);
      // Only while the job grows does the broken instance take the place of a working one.
      expect(shop.ready()).toHaveLength(instances === 9 ? 8 + maxSurge : instances);
    }
    await shop.until('it fails', () => shop.job.status?.update?.failedAt !== undefined, 25_000);
    expect(starts.filter((image) => image === 'hangs:2')).toHaveLength(1);
  });

  test('scaling down keeps the instance that waits for approval', async () => {
    const steps = [{ instances: 1, approval: true }];
    const shop = await Shop.running({ instances: 3, update: { maxSurge, steps } });
    shop.change({ image: 'good:2', instances: 4 - maxSurge });
    await shop.untilState('ROLL_FORWARD_PAUSED');
    const starts = shop.watchStarts();
    shop.change({ instances: 2 });
    await shop.clock.advance(30_000);
    expect(starts).toEqual([]);
    expect(shop.images).toContain('good:2');
    expect(shop.fewestReady).toBe(2 + maxSurge);
  });

  test('scaling down does not begin the watch of a good instance again', async () => {
    const shop = await Shop.running({ instances: 6 });
    shop.change({ image: 'good:2', update: { maxSurge, watchSeconds: 100 } });
    for (const instances of [5, 4, 3]) {
      await shop.clock.advance(30_000);
      shop.change({ instances });
    }
    const hasSecond = () => shop.images.filter((image) => image === 'good:2').length === 2;
    await shop.until('the update goes on', hasSecond, 20_000);
  });
});

test('the status names the last instance of an update while it is not ready', async () => {
  const shop = await Shop.running({ instances: 1, update: { maxSurge: 1 } });
  shop.change({ image: 'good:2' });
  await shop.until('the extra one runs', () => shop.ready().length === 2);
  shop.tags.set('good:2', 'hangs:2');
  await shop.clock.advance(30_000);
  expect(shop.report).toMatch(/1 of 1 instances run, 1 not ready; instance 0 on/);
});

test('a perAgent job keeps its former agents until the new template has passed its watch', async () => {
  const shop = await Shop.running({ perAgent: true, sla: { minAvailable: 1 } });
  shop.change({
    image: 'late:2',
    constraints: [{ attribute: 'hostname', operator: 'In', values: ['node-2'] }],
  });
  await shop.untilState('ROLLED_BACK');
  expect(shop.fewestReady).toBe(1);
});

test('a refused template is not ROLLED_FORWARD until it can start', async () => {
  const shop = await Shop.running();
  await shop.rollOut('good:2');
  shop.refuseImage('good:3', 'no such volume');
  shop.change({ image: 'good:3' });
  await shop.clock.advance(5_000);
  const message = expect.stringMatching(/^the update did not begin: .*no such volume/);
  expect(shop.job.status?.update).toMatchObject({ state: 'ABORTED', revision: 3, message });
  shop.admit = () => undefined;
  await shop.untilRolledOut('good:3');
  expect(shop.job.status?.update).toMatchObject({ state: 'ROLLED_FORWARD', revision: 3 });
});

describe('new constraints', () => {
  const twoPerAgent: ShopChange = {
    constraints: [{ attribute: 'hostname', operator: 'MaxPerValue', limit: 2 }],
  };
  const both = onNode('node-1', 'node-2');

  test.each<[string, ShopChange, ShopChange, number]>([
    ['that allow more restart nothing', onNode('node-1'), both, 0],
    ['move only the instances that break them', {}, onNode('node-1'), 2],
    ['move only the instances above a limit', onNode('node-1'), twoPerAgent, 2],
    ['do not swallow a restart', onNode('node-1'), { ...both, update: { restart: 'now' } }, 4],
    ['do not swallow a new image', onNode('node-1'), { ...both, image: 'good:2' }, 4],
  ])('%s', async (_what, before, after, restarts) => {
    const shop = await Shop.running(before);
    const starts = shop.watchStarts();
    shop.change(after);
    await shop.untilState('ROLLED_FORWARD');
    expect(starts).toHaveLength(restarts);
    const hashes = shop.live.map(({ metadata }) => metadata.labels?.['mezzo.dev/template-hash']);
    expect(new Set(hashes)).toEqual(new Set([shop.job.status?.templateHash]));
  });

  test.each<[string, ShopChange]>([
    ['they are changed back', both],
    ['their update fails', { update: { maxWaitSeconds: 20 } }],
  ])('that leave too little room restart nothing when %s', async (_what, next) => {
    const shop = await Shop.running({ ...both, template: shortTemplate('good:1', '4') });
    const starts = shop.watchStarts();
    shop.change(onNode('node-1'));
    await shop.untilReason('UpdateHeld');
    shop.change(next);
    await shop.until('over', () => shop.job.status?.update?.finishedAt !== undefined);
    await shop.clock.advance(30_000);
    expect(starts).toEqual([]);
    expect(shop.ready()).toHaveLength(4);
  });
});

test('deleting the failed Pods of an update does not renew maxPerInstanceFailures', async () => {
  const shop = await Shop.running({ instances: 1, update: { maxPerInstanceFailures: 2 } });
  const starts = shop.watchStarts();
  const failedPod = () =>
    shop.pods.find((pod) => imageOf(pod) === 'crashes:2' && pod.status?.phase === 'Failed');
  shop.change({ image: 'crashes:2' });
  for (const leader of ['two', 'three']) {
    await shop.until('a task fails', () => failedPod() !== undefined);
    for (const node of ['node-1', 'node-2']) shop.cordon(node);
    shop.deletePod(failedPod());
    await shop.until('its Pod is gone', () => failedPod() === undefined);
    shop.replaceOperator(leader);
    for (const node of ['node-1', 'node-2']) shop.cordon(node, false);
  }
  await shop.untilState('ROLLED_BACK', 300_000);
  expect(starts.filter((image) => image === 'crashes:2')).toHaveLength(3);
  expect(shop.job.status?.update).not.toHaveProperty('retrying');
});

import { describe, expect, test } from '@jest/globals';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { kubeError } from '../support/fakeApi/errors.ts';
import { imageOf, Shop } from './shop.ts';

/** Tests updates that meet an autoscaler, a refusal or new constraints. */

type Change = Parameters<Shop['change']>[0];

async function running(spec: Change = {}): Promise<Shop> {
  const shop = new Shop(spec);
  await shop.untilRolledOut('good:1');
  return shop;
}

/** Returns a list to which the image of every further Pod is added. */
function watchStarts(shop: Shop): readonly string[] {
  const images: string[] = [];
  shop.all.api.onCommit(({ ref, change }) => {
    if (ref.plural === PODS.plural && change.type === 'added')
      images.push(imageOf(change.object as Pod));
  });
  return images;
}

describe.each([0, 1])('with maxSurge %i', (maxSurge) => {
  test('a broken update fails at its deadline while the job is scaled, and tries one instance', async () => {
    const shop = await running({
      instances: 8,
      update: { maxSurge, progressDeadlineSeconds: 100 },
    });
    const starts = watchStarts(shop);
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
    const shop = await running({ instances: 3, update: { maxSurge, steps } });
    shop.change({ image: 'good:2', instances: 4 - maxSurge });
    await shop.until('it waits', shop.state('ROLL_FORWARD_PAUSED'));
    const starts = watchStarts(shop);
    shop.change({ instances: 2 });
    await shop.clock.advance(30_000);
    expect(starts).toEqual([]);
    expect(shop.images).toContain('good:2');
    expect(shop.fewestReady).toBe(2 + maxSurge);
  });

  test('scaling down does not begin the watch of a good instance again', async () => {
    const shop = await running({ instances: 6 });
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
  const shop = await running({ instances: 1, update: { maxSurge: 1 } });
  shop.change({ image: 'good:2' });
  await shop.until('the extra one runs', () => shop.ready().length === 2);
  shop.tags.set('good:2', 'hangs:2');
  await shop.clock.advance(30_000);
  expect(shop.report).toMatch(/1 of 1 instances run, 1 not ready; instance 0 on/);
});

test('a perAgent job keeps its former agents until the new template has passed its watch', async () => {
  const shop = await running({ perAgent: true, sla: { minAvailable: 1 } });
  shop.change({
    image: 'late:2',
    constraints: [{ attribute: 'hostname', operator: 'In', values: ['node-2'] }],
  });
  await shop.until('rolled back', shop.state('ROLLED_BACK'));
  expect(shop.fewestReady).toBe(1);
});

test('a refused template is not ROLLED_FORWARD until it can start', async () => {
  const shop = await running();
  shop.change({ image: 'good:2' });
  await shop.untilRolledOut('good:2');
  shop.admit = (ref, object) => {
    if (ref === PODS && imageOf(object as Pod) === 'good:3')
      throw kubeError('invalid', 'no such volume');
  };
  shop.change({ image: 'good:3' });
  await shop.clock.advance(5_000);
  const message = expect.stringMatching(/^the update did not begin: .*no such volume/);
  expect(shop.job.status?.update).toMatchObject({ state: 'ABORTED', revision: 3, message });
  shop.admit = () => undefined;
  await shop.untilRolledOut('good:3');
  expect(shop.job.status?.update).toMatchObject({ state: 'ROLLED_FORWARD', revision: 3 });
});

describe('new constraints', () => {
  const on = (...values: string[]): Change => ({
    constraints: [{ attribute: 'hostname', operator: 'In', values }],
  });
  const twoPerAgent: Change = {
    constraints: [{ attribute: 'hostname', operator: 'MaxPerValue', limit: 2 }],
  };
  const both = on('node-1', 'node-2');

  test.each<[string, Change, Change, number]>([
    ['that allow more restart nothing', on('node-1'), both, 0],
    ['move only the instances that break them', {}, on('node-1'), 2],
    ['move only the instances above a limit', on('node-1'), twoPerAgent, 2],
    ['do not swallow a restart', on('node-1'), { ...both, update: { restart: 'now' } }, 4],
    ['do not swallow a new image', on('node-1'), { ...both, image: 'good:2' }, 4],
  ])('%s', async (_what, before, after, restarts) => {
    const shop = await running(before);
    const starts = watchStarts(shop);
    shop.change(after);
    await shop.until('rolled out', shop.state('ROLLED_FORWARD'));
    expect(starts).toHaveLength(restarts);
    const hashes = shop.live.map(({ metadata }) => metadata.labels?.['mezzo.dev/template-hash']);
    expect(new Set(hashes)).toEqual(new Set([shop.job.status?.templateHash]));
  });

  test.each<[string, Change]>([
    ['they are changed back', both],
    ['their update fails', { update: { maxWaitSeconds: 20 } }],
  ])('that leave too little room restart nothing when %s', async (_what, next) => {
    const template = { image: 'good:1', resources: { cpus: '4', mem: '64Mi' } };
    const shop = await running({ ...both, template });
    const starts = watchStarts(shop);
    shop.change(on('node-1'));
    await shop.until('held', () => shop.report.startsWith('UpdateHeld'));
    shop.change(next);
    await shop.until('over', () => shop.job.status?.update?.finishedAt !== undefined);
    await shop.clock.advance(30_000);
    expect(starts).toEqual([]);
    expect(shop.ready()).toHaveLength(4);
  });
});

import { describe, expect, test } from '@jest/globals';
import { SECRETS } from '../../common/schema/kubeKinds.ts';
import { Shop, type ShopChange } from './shop.ts';

/** Tests which revision runs after a sequence of requests. */

const resources = { cpus: '1', mem: '64Mi' };

async function afterReleases(images: readonly string[], spec: ShopChange = {}): Promise<Shop> {
  const shop = await Shop.running({ instances: 2, ...spec });
  for (const image of images) await shop.rollOut(image);
  return shop;
}

async function untilAllReplaced(shop: Shop, act: () => void): Promise<readonly string[]> {
  const before = shop.readyUids;
  const starts = shop.watchStarts();
  act();
  await shop.until(
    'all are replaced',
    () => shop.readyUids.filter((uid) => !before.includes(uid)).length === 2,
  );
  await shop.clock.advance(30_000);
  return starts;
}

describe('a rollback by hand', () => {
  const rolledBack = async (): Promise<Shop> => {
    const shop = await afterReleases(['good:2']);
    shop.change({ update: { revision: 1 } });
    await shop.untilRolledOut('good:1');
    return shop;
  };

  test('ends with the next template, and can be repeated', async () => {
    const shop = await rolledBack();
    await shop.rollOut('good:3');
    expect(shop.job.spec.update?.revision).toBeUndefined();
    expect(shop.job.status?.rollback).toBeUndefined();
    shop.change({ update: { revision: 1 } });
    await shop.untilRolledOut('good:1');
  });

  test('that is seen together with a new template holds, and the job is not ready', async () => {
    const shop = await afterReleases([]);
    shop.change({ image: 'good:2', update: { revision: 1 } });
    await shop.clock.advance(60_000);
    expect(shop.images).toEqual(['good:1', 'good:1']);
    expect(shop.report).toMatch(/^TemplateHeldBack: .* keeps the job at revision 1/);
  });

  test('restarts the revision that runs, which is not restarted again when it is applied', async () => {
    const shop = await rolledBack();
    const starts = await untilAllReplaced(shop, () => shop.change({ update: { restart: 'now' } }));
    shop.change({ image: 'good:1' });
    await shop.clock.advance(60_000);
    expect(starts).toEqual(['good:1', 'good:1']);
    expect(shop.report).toBe('AllInstancesRunning: 2 of 2 instances run');
  });

  test('gives the revision that a restart adds its cause', async () => {
    const shop = await rolledBack();
    shop.change({ update: { restart: 'now' } });
    await shop.until('recorded', () => shop.job.status?.revisions?.length === 3);
    expect(shop.job.status?.revisions?.[0]?.cause).toBe('restart during a rollback to revision 1');
  });

  test('leaves no claim about spec.update.revision in the status after it has ended', async () => {
    const shop = await rolledBack();
    shop.change({ image: 'good:1' });
    await shop.until('ended', () => shop.job.spec.update?.revision === undefined);
    await shop.clock.advance(5_000);
    expect(JSON.stringify(shop.job.status)).not.toContain('spec.update.revision');
  });
});

test('a template that failed is tried again when it is applied again', async () => {
  const shop = await afterReleases([]);
  shop.gone.add('good:2');
  await shop.rollBackFrom('good:2');
  shop.change({ image: 'good:1' });
  await shop.untilReason('AllInstancesRunning');
  shop.gone.clear();
  await shop.rollOut('good:2');
});

test('a restart of the revision that an update returned to does not make the job ready', async () => {
  const shop = await afterReleases([]);
  await shop.rollBackFrom('crashes:2');
  const restart = () => shop.change({ update: { revision: 1, restart: 'now' } });
  expect(await untilAllReplaced(shop, restart)).toEqual(['good:1', 'good:1']);
  expect(shop.report).toMatch(/^TemplateHeldBack: 2 of 2/);
});

test('a template that was aborted goes out when it is applied again', async () => {
  const shop = await afterReleases([]);
  shop.change({ image: 'good:2' });
  await shop.untilState('ROLLING_FORWARD');
  shop.change({ update: { abort: 2 } });
  await shop.untilState('ABORTED');
  await shop.rollOut('good:1');
  await shop.rollOut('good:2');
});

test('any template that once was good needs no approval', async () => {
  const shop = await afterReleases(['good:2', 'good:3']);
  shop.change({ image: 'good:1', update: { steps: [{ instances: 1, approval: true }] } });
  await shop.untilRolledOut('good:1');
  expect(shop.job.status?.revisions?.map(({ worked }) => worked)).toEqual([true, true, true]);
});

describe('followed config reaches the revision that runs', () => {
  const reading = (image: string, ...secrets: readonly string[]) => ({
    template: { image, resources, envFrom: secrets.map((name) => ({ secretRef: { name } })) },
  });
  const rotate =
    (shop: Shop, name: string, password = 'bmV3') =>
    (): void => {
      const change = { data: { password } };
      shop.api.patch(SECRETS, { name, namespace: 'apps' }, 'merge', change);
    };
  const running = async (): Promise<Shop> => {
    const shop = new Shop({
      instances: 2,
      ...reading('good:1', 'db'),
      update: { followConfig: true },
    });
    for (const name of ['db', 'api']) shop.make(SECRETS, name, {}, { data: { password: 'b2xk' } });
    await shop.untilRolledOut('good:1');
    return shop;
  };

  test.each([[['db']], [[]]])(
    'after a rollback from a template that reads %j, which is not tried again',
    async (secrets) => {
      const shop = await running();
      shop.change(reading('crashes:2', ...secrets));
      await shop.untilState('ROLLED_BACK');
      expect(await untilAllReplaced(shop, rotate(shop, 'db'))).toEqual(['good:1', 'good:1']);
      expect(shop.report).toMatch(/^RolledBack: 2 of 2 instances run; revision 1 runs/);
    },
  );

  test('and is named if instances fail with it, until it is corrected', async () => {
    const shop = await running();
    shop.change(reading('crashes:2', 'db'));
    await shop.untilState('ROLLED_BACK');
    shop.gone.add('good:1');
    rotate(shop, 'db')();
    await shop.untilState('FAILED');
    expect(shop.report).toMatch(/Secret db changed at .*; fix the config/);
    expect(shop.report).not.toContain('change the template');
    shop.gone.clear();
    await untilAllReplaced(shop, rotate(shop, 'db', 'Z29vZA=='));
    expect(shop.report).toMatch(/^RolledBack: 2 of 2/);
  });

  test('while the new template is refused', async () => {
    const shop = await running();
    shop.refuseImage('good:2');
    shop.change(reading('good:2'));
    await shop.untilReason('PodInvalid');
    expect(await untilAllReplaced(shop, rotate(shop, 'db'))).toEqual(['good:1', 'good:1']);
  });

  test('and a change that only the failed template reads tries it again', async () => {
    const shop = await running();
    shop.gone.add('good:2');
    shop.change(reading('good:2', 'db', 'api'));
    await shop.untilState('ROLLED_BACK');
    shop.gone.clear();
    rotate(shop, 'api')();
    await shop.untilRolledOut('good:2');
    expect(shop.images).toEqual(['good:2', 'good:2']);
  });
});

test('a lost instance gets the former template while the new one finds no room', async () => {
  const shop = await afterReleases([]);
  shop.change({ template: { image: 'good:2', resources: { cpus: '64' } } });
  await shop.untilReason('UpdateHeld');
  await shop.lose(1);
  await shop.until('replaced', () => shop.ready().length === 2, 30_000);
  expect(shop.images).toEqual(['good:1', 'good:1']);
});

test('a lost instance gets the former template after the new one has used up the room', async () => {
  const shop = await Shop.running();
  shop.change({ template: { image: 'good:2', resources: { cpus: '6' } } });
  await shop.clock.advance(90_000);
  const halfway = ['good:1', 'good:1', 'good:2', 'good:2'];
  expect(shop.images.toSorted()).toEqual(halfway);
  await shop.lose(1);
  await shop.until('replaced', () => shop.ready().length === 4, 30_000);
  const restored = shop.readyUids;
  await shop.clock.advance(120_000);
  expect([shop.images.toSorted(), shop.readyUids]).toEqual([halfway, restored]);
});

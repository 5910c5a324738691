import { describe, expect, test } from '@jest/globals';
import { Shop } from './shop.ts';

/** Tests images whose tag has moved, or that were removed from the registry. */

test.each([
  ['the job by itself', { restart: 'new' }, 'ROLLED_BACK'],
  ['somebody who asks for it', { restart: 'new', rollbackOnFailure: false }, 'FAILED'],
])(
  '%s restores the image digest that ran before, even if the tag now points to a broken image',
  async (_who, update, state) => {
    const shop = new Shop({ image: 'app:latest' });
    shop.tags.set('app:latest', 'good:1');
    await shop.untilRolledOut('app:latest');
    shop.tags.set('app:latest', 'crashes:2');
    shop.change({ update });
    await shop.untilState(state);
    if (state === 'FAILED') shop.change({ update: { revision: 1 } });
    await shop.until('all work again', () => shop.ready().length === 4);
    const [ran = ''] = shop.job.status?.revisions?.find((revision) => revision.good)?.ran ?? [];
    expect(ran).toMatch(/^app:latest@sha256:[0-9a-f]{64}$/);
    expect(shop.images).toEqual([ran, 'app:latest', 'app:latest', 'app:latest']);
    const [, first] = shop.live;
    shop.deletePod(first);
    await shop.clock.advance(60_000);
    expect(shop.ready()).toHaveLength(4);
  },
);

test('a rollback to an image whose digest is unknown warns before it stops any instance', async () => {
  const shop = new Shop({ image: 'good' });
  await shop.untilRolledOut('good');
  await shop.rollOut('good:2');
  const messages: (string | undefined)[] = [];
  shop.api.onCommit(() => {
    if (shop.live.some(({ metadata }) => metadata.deletionTimestamp !== undefined))
      messages.push(shop.job.status?.update?.message);
  });
  shop.change({ update: { revision: 1 } });
  await shop.untilRolledOut('good');
  expect(new Set(messages)).toEqual(
    new Set([
      'a rollback to revision 1 was requested; good is started by tag, since its digest is unknown; it may differ from what ran before',
    ]),
  );
});

describe('a rollback to an image that was removed from the registry', () => {
  const after = async (second: string): Promise<Shop> => {
    const shop = new Shop({ image: 'app:1' });
    shop.tags.set('app:1', 'good:1').set('app:2', second);
    await shop.untilRolledOut('app:1');
    shop.change({ image: 'app:2' });
    return shop;
  };

  test('is reported immediately with a remedy, both during the rollback and after it fails', async () => {
    const shop = await after('crashes:2');
    shop.removed.add('good:1');
    const remedy =
      /the image of revision 1, the last good one, cannot be pulled any more; push app:1@sha256:\w+ to its registry again, or change the template/;
    await shop.until('reported', () => remedy.test(shop.report));
    expect(shop.report).toMatch(/^RollingBack: 3 of 4 instances run; revision 2 failed/);
    await shop.untilState('FAILED', 700_000);
    expect(shop.report).toMatch(
      /^UpdateFailed: .*; the rollback failed too: not ready within 600 s/,
    );
    expect(shop.report).toMatch(remedy);
    expect(shop.ready()).toHaveLength(3);
  });

  test('is also reported when a user requested the rollback', async () => {
    const shop = await after('good:2');
    await shop.untilRolledOut('app:2');
    shop.removed.add('good:1');
    shop.change({ update: { revision: 1 } });
    await shop.untilReport('cannot be pulled any more');
    expect(shop.report).toMatch(
      /^ErrImagePull: 3 of 4 instances run; instance \d on node-\d: the image of revision 1 cannot be .* or name another revision in spec.update.revision/,
    );
  });
});

import { expect, test } from '@jest/globals';
import { SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { Shop } from './shop.ts';

test('a rolling update makes few status writes, and the counts in status are never more than one second out of date', async () => {
  const shop = new Shop();
  await shop.untilRolledOut('good:1');
  let writes = 0;
  let oldestMs = 0;
  let trueAtMs = shop.clock.nowMs();
  const judge = (): void => {
    const nowMs = shop.clock.nowMs();
    if (shop.job.status?.counts?.running === shop.ready().length) trueAtMs = nowMs;
    oldestMs = Math.max(oldestMs, nowMs - trueAtMs);
  };
  shop.all.api.onCommit(({ ref }) => {
    if (ref.plural === SERVICE_JOBS.plural) writes += 1;
    judge();
  });
  shop.change({ image: 'good:2' });
  await shop.until('updated', () => {
    judge();
    return shop.state('ROLLED_FORWARD')();
  });
  expect(writes).toBeLessThan(16);
  expect(oldestMs).toBeGreaterThan(0);
  expect(oldestMs).toBeLessThanOrEqual(1_000);
});

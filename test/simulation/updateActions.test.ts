import { expect, test } from '@jest/globals';
import { decideUpdateAction } from '../../common/model/update/actions.ts';
import type { UpdateAction } from '../../common/model/update/outcome.ts';
import { type Situation, situationOf } from '../../common/model/update/situation.ts';
import { Shop } from './shop.ts';

// The table of actions predicts what the operator does. These tests hold it to the operator.

function act(shop: Shop, action: UpdateAction): void {
  const request = { nowIso: String(shop.clock.nowMs()), nameOf: String };
  const outcome = decideUpdateAction(action, shop.job, request);
  if (outcome.kind !== 'Change') throw new Error(`${action}: ${outcome.text}`);
  shop.editService('shop', { update: outcome.fields });
}

const reaches = (shop: Shop, situation: Situation): Promise<void> =>
  shop.until(situation, () => situationOf(shop.job) === situation);

const running = () => Shop.running({ instances: 2, update: { watchSeconds: 2 } });

test('an aborted update is resumed, and goes out again after a rollback has been undone', async () => {
  const shop = await running();
  shop.change({ image: 'good:2' });
  await reaches(shop, 'rolling');
  act(shop, 'abort');
  await shop.untilState('ABORTED');
  act(shop, 'resume');
  await shop.untilRolledOut('good:2');
  act(shop, 'rollback');
  await shop.untilState('ROLLED_BACK');
  expect(shop.images).toEqual(['good:1', 'good:1']);
  act(shop, 'follow');
  await shop.untilRolledOut('good:2');
});

test('a retry rolls out the template that has failed', async () => {
  const shop = await running();
  shop.gone.add('good:2');
  shop.change({ image: 'good:2' });
  await reaches(shop, 'rolledBack');
  shop.gone.clear();
  act(shop, 'retry');
  await shop.untilRolledOut('good:2');
  expect(situationOf(shop.job)).toBe('idle');
});

test('a rollback from a refused template keeps the revision that runs', async () => {
  const shop = await running();
  shop.refuseImage('good:2');
  shop.change({ image: 'good:2' });
  await reaches(shop, 'refused');
  act(shop, 'rollback');
  await shop.untilReason('AllInstancesRunning');
  expect([situationOf(shop.job), ...shop.images]).toEqual(['rolledBackByHand', 'good:1', 'good:1']);
});

test('a restart after an automatic rollback restarts the revision that runs', async () => {
  const shop = await running();
  shop.gone.add('good:2');
  await shop.rollBackFrom('good:2');
  shop.gone.clear();
  const old = new Set(shop.live.map(({ metadata }) => metadata.uid));
  act(shop, 'restart');
  await shop.until('replaced', () => !shop.live.some(({ metadata }) => old.has(metadata.uid)));
  await shop.until('over', () => shop.job.status?.update?.finishedAt !== undefined);
  expect(shop.images).toEqual(['good:1', 'good:1']);
  act(shop, 'retry');
  await shop.untilRolledOut('good:2');
});

test('an approval continues the update that waits for it', async () => {
  const shop = await running();
  shop.change({ image: 'good:2', update: { steps: [{ instances: 1, approval: true }] } });
  await reaches(shop, 'awaitsApproval');
  act(shop, 'approve');
  await shop.untilRolledOut('good:2');
  expect(situationOf(shop.job)).toBe('idle');
});

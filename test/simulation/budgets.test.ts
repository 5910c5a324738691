import { expect, test } from '@jest/globals';
import { keyOf } from '../../common/model/keys.ts';
import { isKubeError, type KubeObject } from '../../common/ports/kubeApi.ts';
import { DISRUPTION_BUDGETS } from '../../common/schema/kubeKinds.ts';
import type { DisruptionBudget, Pod } from '../../common/schema/kubeObjects.ts';
import { evictPod } from '../support/fakeApi/podSubresources.ts';
import { Shop } from './shop.ts';

const OWN = { namespace: 'apps', name: 'shop-mezzo-sla' };
const MINE = { namespace: 'apps', name: 'mine' };
const MY_BUDGET = {
  metadata: MINE,
  spec: { selector: { matchLabels: { 'mezzo.dev/job': 'shop' } }, minAvailable: 2 },
} as KubeObject;

const budgetsOf = (shop: Shop): readonly string[] =>
  ([...shop.api.all(DISRUPTION_BUDGETS)] as DisruptionBudget[]).map(
    ({ metadata, spec }) => `${metadata.name} ${spec?.minAvailable}`,
  );
const hasBudgets = (shop: Shop, budgets: string): Promise<void> =>
  shop.until(`the budgets are ${budgets}`, () => budgetsOf(shop).join() === budgets, 20_000);
function slaOf({ job }: Shop): string {
  const condition = job.status?.conditions?.find(({ type }) => type === 'SlaEnforced');
  return `${condition?.status} ${condition?.reason}: ${condition?.message}`;
}
const reports = (shop: Shop, text: RegExp): Promise<void> =>
  shop.until(`SlaEnforced matches ${text}`, () => text.test(slaOf(shop)), 20_000);
const podsOn = ({ live }: Shop, node: string): readonly Pod[] =>
  live.filter(({ spec }) => spec.nodeName === node);

async function shopOfTwo(minAvailable: number, spec: object = {}) {
  const shop = new Shop({ instances: 2, sla: { minAvailable }, ...spec });
  await shop.until('both are ready', () => shop.ready().length === 2);
  await shop.clock.advance(1_000);
  shop.fewestReady = 2;
  return { shop, node: shop.live[0]?.spec.nodeName ?? '' };
}

/** Cordons the node and evicts its Pods every five seconds, as `kubectl drain` does. */
async function drain(shop: Shop, node: string, tries = 12): Promise<void> {
  shop.cordon(node);
  for (let left = tries; left > 0 && podsOn(shop, node).length > 0; left--) {
    for (const pod of podsOn(shop, node))
      try {
        evictPod(shop.api, keyOf(pod), {});
      } catch (error) {
        if (!isKubeError(error, 'disruptionForbidden')) throw error;
      }
    await shop.clock.advance(5_000);
  }
}

test.each([2, 3])(
  'kubectl drain ends and keeps both instances ready if minAvailable is %d of 2',
  async (minAvailable) => {
    const { shop, node } = await shopOfTwo(minAvailable);
    await drain(shop, node);
    expect(podsOn(shop, node)).toEqual([]);
    await shop.until('the extra instance is gone', () => shop.live.length === 2);
    expect(shop.fewestReady).toBe(2);
  },
);

test('a job reports why it blocks kubectl drain, and a window moves it at its deadline', async () => {
  const { shop, node } = await shopOfTwo(2, { update: { maxSurge: 0 } });
  await drain(shop, node, 2);
  expect(shop.fewestReady).toBe(2);
  expect(slaOf(shop)).toMatch(`a drain of ${node} must wait: spec.update.maxSurge 0 allows no`);
  shop.drain([node], { deadlineSeconds: 5 });
  await shop.until('the node is empty', () => podsOn(shop, node).length === 0, 20_000);
  expect(budgetsOf(shop)).toEqual(['shop-mezzo-sla 2']);
});

test("a job's own budget does not prevent its preemption, and a user's budget does", async () => {
  const template = { image: 'good:1', resources: { cpus: '6', mem: '64Mi' } };
  const { shop } = await shopOfTwo(2, { template });
  shop.api.create(DISRUPTION_BUDGETS, MY_BUDGET);
  shop.addService('urgent', { tier: 'production', template });
  const runs = (): boolean => shop.live.some(({ metadata }) => metadata.name.startsWith('urgent'));
  await shop.clock.advance(30_000);
  expect(runs()).toBe(false);
  shop.api.delete(DISRUPTION_BUDGETS, MINE);
  await shop.until('the production job runs', runs, 30_000);
  expect(budgetsOf(shop)).toEqual(['shop-mezzo-sla 2']);
});

test("the budget is restored after an edit or deletion, and gives way to a user's", async () => {
  const { shop } = await shopOfTwo(1);
  const { api } = shop;
  api.patch(DISRUPTION_BUDGETS, OWN, 'merge', { spec: { minAvailable: 0 } });
  await hasBudgets(shop, 'shop-mezzo-sla 1');
  api.delete(DISRUPTION_BUDGETS, OWN);
  await hasBudgets(shop, 'shop-mezzo-sla 1');
  api.create(DISRUPTION_BUDGETS, MY_BUDGET);
  await hasBudgets(shop, 'mine 2');
  await reports(shop, /^False OtherBudget: PodDisruptionBudget mine selects the Pods/);
  api.delete(DISRUPTION_BUDGETS, MINE);
  await hasBudgets(shop, 'shop-mezzo-sla 1');
  await reports(shop, /^True BudgetKept/);
});

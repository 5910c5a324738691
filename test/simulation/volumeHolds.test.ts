import { expect, test } from '@jest/globals';
import { PODS } from '../../common/schema/kubeKinds.ts';
import {
  QUOTAS,
  ROLES,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../common/schema/mezzoKinds.ts';
import { StatefulShop } from './stateWorld.ts';

/** Each instance of the job fills one of the two nodes, and another job waits for a whole node. */

type Spec = Partial<ServiceJobObject['spec']>;

async function contestedShop(spec: Spec = {}, rival: Spec = {}): Promise<StatefulShop> {
  const shop = new StatefulShop(spec, '8');
  shop.all.make(ROLES, 'lab', { path: 'lab' });
  await shop.untilRolledOut('good:1');
  shop.rival('rival', '8', { role: 'lab', ...rival });
  await shop.clock.advance(2_000);
  return shop;
}

const remove = (shop: StatefulShop, name: string): unknown =>
  shop.all.api.delete(SERVICE_JOBS, { name, namespace: 'apps' });

test('a production instance gets its room back before waiting production work, also from a new operator', async () => {
  const shop = await contestedShop({ tier: 'production' }, { tier: 'production' });
  const { data } = shop;
  shop.stopMs.set('good:1', 3_000);
  await shop.lose(1);
  await shop.untilReady();
  shop.all.api.delete(PODS, { name: shop.pod(0)?.metadata.name ?? '', namespace: 'apps' });
  shop.replaceOperator('two');
  await shop.clock.advance(5_000);
  await shop.untilReady();
  expect(shop.data).toEqual(data);
});

test('a preempted instance gets its room and its data back when the preemptor has ended', async () => {
  const shop = await contestedShop();
  const { data } = shop;
  shop.rival('urgent', '8', { tier: 'production' });
  await shop.until('preempted', () => shop.podsOf('urgent').length === 1);
  await shop.clock.advance(3_000);
  remove(shop, 'urgent');
  await shop.untilReady();
  expect(shop.data).toEqual(data);
});

test('the room of a crashing instance is kept from equal work, but not from work that could preempt it', async () => {
  const shop = await contestedShop();
  const node = shop.pod(1)?.spec.nodeName;
  shop.breaks = ({ spec }) => spec.nodeName === node && spec.volumes !== undefined;
  await shop.lose(1);
  await shop.until('backing off', () => shop.job.status?.counts?.throttled === 1);
  await shop.clock.advance(3_000);
  expect(shop.podsOf('rival')).toEqual([]);
  const constraints = [{ attribute: 'hostname', operator: 'In' as const, values: [node ?? ''] }];
  shop.rival('urgent', '8', { tier: 'production', constraints });
  await shop.until('started', () => shop.podsOf('urgent').length === 1, 4_000);
});

test('no room is held for an instance whose role is at its limit', async () => {
  const shop = await contestedShop();
  shop.all.make(QUOTAS, 'eng', { role: 'eng', limits: { cpus: '8' }, force: true });
  await shop.clock.advance(1_000);
  await shop.lose(1);
  await shop.until('the room is used', () => shop.podsOf('rival').length === 1, 20_000);
});

test('a production instance preempts on the node of its volume', async () => {
  const shop = await contestedShop({ tier: 'production' }, { instances: 2 });
  const [first] = shop.data;
  shop.change({ instances: 0 });
  await shop.until('taken', () => shop.podsOf('rival').length === 2);
  shop.change({ instances: 1 });
  await shop.untilReady(1);
  expect(shop.data).toEqual([first]);
});

test('an instance gets the room of the StatefulSet Pod that it replaces', async () => {
  const shop = new StatefulShop({}, '8');
  shop.statefulSetPod(0, 'node-1', '8');
  shop.statefulSetPod(1, 'node-2', '8');
  shop.all.make(ROLES, 'lab', { path: 'lab' });
  shop.rival('rival', '8', { role: 'lab' });
  await shop.clock.advance(2_000);
  shop.all.api.delete(PODS, { name: 'shop-0', namespace: 'apps' });
  await shop.until(
    'the room is used',
    () => shop.pod(0) !== undefined || shop.podsOf('rival').length > 0,
  );
  expect(shop.podsOf('rival')).toEqual([]);
});

import { expect, test } from '@jest/globals';
import {
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
  STORAGE_CLASSES,
} from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import {
  MAINTENANCE_WINDOWS,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../common/schema/mezzoKinds.ts';
import { setNodeReady } from './fleet.ts';
import { onNode, podTemplateOf } from './jobs.ts';
import { claimTemplates, StatefulShop } from './stateWorld.ts';

const keyOf = (name = '') => ({ name, namespace: 'apps' });
const namesOf = (shop: StatefulShop) => shop.claims.map(({ metadata }) => metadata.name);

test('each instance keeps its claim and its node through an update, a deleted Pod and scaling', async () => {
  const shop = new StatefulShop();
  await shop.untilRolledOut('good:1');
  const { data } = shop;
  expect(namesOf(shop)).toEqual(['data-shop-0', 'data-shop-1']);
  shop.change({ image: 'good:2' });
  await shop.untilState('ROLLED_FORWARD');
  expect(shop.fewestReady).toBe(1);
  await shop.lose(2);
  await shop.untilReady();
  shop.change({ instances: 0 });
  await shop.until('stopped', () => shop.live.length === 0);
  shop.change({ instances: 2 });
  await shop.untilReady();
  expect(shop.data).toEqual(data);
  expect(shop.mountedTwice.size).toBe(0);
});

test('an existing claim is used once the Pod of its StatefulSet has ended', async () => {
  const shop = new StatefulShop({ instances: 1 });
  const { api } = shop;
  shop.statefulSetPod(0, 'node-2');
  await shop.untilReport('still mounted by Pod shop-0');
  api.delete(PODS, keyOf('shop-0'));
  await shop.untilReady(1);
  expect(shop.pod(0)?.spec.nodeName).toBe('node-2');
  expect(shop.mountedTwice.size).toBe(0);
});

test('an instance on a lost node is replaced only after its Pod is deleted by force', async () => {
  const shop = new StatefulShop();
  await shop.untilReady();
  const { metadata, spec } = shop.pod(0) as Pod;
  setNodeReady(shop.api, spec.nodeName ?? '', 'Unknown', shop.clock.nowMs() - 3_600_000);
  await shop.until('reported', () => shop.volumeReport.startsWith('NodeUnreachable: instance 0'));
  expect(shop.report).toContain(`kubectl delete node ${spec.nodeName}`);
  expect(shop.pod(0)?.metadata).toEqual(metadata);
  shop.api.delete(PODS, keyOf(metadata.name), { gracePeriodSeconds: 0 });
  const where = `instance 0 can run only on node ${spec.nodeName}, which has the volume of PersistentVolumeClaim data-shop-0`;
  await shop.untilReport(where);
});

test('a refused claim is reported, and created when the refusal ends', async () => {
  const shop = new StatefulShop();
  shop.refusal = (what) =>
    /create.*persistentvolumeclaims/i.test(what) ? 'no storage left' : undefined;
  await shop.until('reported', () =>
    /data-shop-0 cannot be created: .*no storage left/.test(shop.report),
  );
  expect(shop.live).toEqual([]);
  shop.refusal = () => undefined;
  await shop.untilReady();
});

test('OrderedReady starts an instance only while the lower numbers are ready', async () => {
  const shop = new StatefulShop({ podManagementPolicy: 'OrderedReady' });
  shop.change({ image: 'hangs:1' });
  await shop.clock.advance(10_000);
  expect(shop.live).toHaveLength(1);
  expect(shop.job.status?.pending?.summary).toContain('starts instance 1 when instance 0 is ready');
  shop.change({ image: 'good:1' });
  await shop.untilReady();
});

test('whenScaled Delete deletes only the claims of the instances that were removed', async () => {
  const shop = new StatefulShop({ persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' } });
  await shop.untilReady();
  shop.change({ instances: 1, volumeClaimTemplates: claimTemplates('2Gi') });
  await shop.until('deleted', () => shop.claims.length === 1);
  expect(shop.claims).toMatchObject([
    { metadata: { name: 'data-shop-0' }, spec: { resources: { requests: { storage: '2Gi' } } } },
  ]);
});

test('a deleted claim is reported and holds the update, and its instance then starts with a new one', async () => {
  const shop = new StatefulShop({ instances: 1 });
  await shop.untilRolledOut('good:1');
  const { api } = shop;
  const claim = keyOf('data-shop-0');
  const protect = (finalizers: string[]) =>
    api.patch(PERSISTENT_VOLUME_CLAIMS, claim, 'merge', { metadata: { finalizers } });
  protect(['kubernetes.io/pvc-protection']);
  api.delete(PERSISTENT_VOLUME_CLAIMS, claim);
  shop.change({ image: 'good:2' });
  await shop.clock.advance(5_000);
  expect(shop.volumeReport).toMatch(/^ClaimUnusable: .*data-shop-0 is being deleted/);
  expect(shop.images).toEqual(['good:1']);
  await shop.lose(1);
  await shop.until('no Pod names the claim', () => [...api.all(PODS)].length === 0);
  protect([]);
  api.delete(PERSISTENT_VOLUMES, { name: 'pv-data-shop-0' });
  await shop.untilReady(1);
});

test('an update does not stop an instance whose successor would not fit on the node of its volume', async () => {
  const volumeMounts = [{ name: 'data', mountPath: '/data' }];
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'placeholder' } }];
  const podTemplate = (cpu: string) =>
    podTemplateOf('good:1', { resources: { requests: { cpu } }, volumeMounts }, { volumes });
  const shop = new StatefulShop({
    instances: 1,
    template: undefined,
    podTemplate: podTemplate('2'),
  });
  await shop.untilRolledOut('good:1');
  shop.rival('neighbour', '6', onNode(shop.pod(0)?.spec.nodeName ?? ''));
  await shop.clock.advance(2_000);
  shop.change({ podTemplate: podTemplate('4') });
  await shop.clock.advance(5_000);
  expect(shop.report).toContain('cannot mount PersistentVolumeClaim data-shop-0');
  expect(shop.ready()).toHaveLength(2);
});

test('a volume is created in a zone that its storage class allows', async () => {
  const shop = new StatefulShop();
  const { api } = shop;
  api.patch(NODES, { name: 'node-2' }, 'merge', { metadata: { labels: { zone: 'b' } } });
  const allowedTopologies = [{ matchLabelExpressions: [{ key: 'zone', values: ['b'] }] }];
  api.patch(STORAGE_CLASSES, { name: 'local' }, 'merge', { allowedTopologies });
  await shop.untilReady();
  expect(shop.live.map(({ spec }) => spec.nodeName)).toEqual(['node-2', 'node-2']);
});

test('neither a drain nor an update stops an instance while another is down', async () => {
  const shop = new StatefulShop({}, '8');
  await shop.untilRolledOut('good:1');
  const agents = ['node-1', 'node-2'];
  shop.drain(agents);
  await shop.clock.advance(35_000);
  const window = shop.conditionOf(MAINTENANCE_WINDOWS, 'repair');
  expect(window?.message).toContain('only when all others are ready');
  const drained = agents.filter((agent) => agent !== shop.live[0]?.spec.nodeName);
  shop.edit(MAINTENANCE_WINDOWS, 'repair', { agents: drained });
  await shop.clock.advance(2_000);
  shop.change({ image: 'good:2' });
  await shop.clock.advance(5_000);
  expect(shop.fewestReady).toBe(1);
  expect(shop.job.status?.update?.message).toContain('raise spec.update.batchSize');
  shop.api.delete(MAINTENANCE_WINDOWS, { name: 'repair' });
  await shop.untilRolledOut('good:2');
});

test('a claim that is being deleted is reported before the Pods that still mount claims', async () => {
  const shop = new StatefulShop();
  shop.statefulSetPod(0, 'node-1');
  shop.statefulSetPod(1, 'node-2');
  const metadata = { finalizers: ['kubernetes.io/pvc-protection'] };
  shop.api.patch(PERSISTENT_VOLUME_CLAIMS, keyOf('data-shop-1'), 'merge', { metadata });
  shop.api.delete(PERSISTENT_VOLUME_CLAIMS, keyOf('data-shop-1'));
  await shop.clock.advance(2_000);
  expect(shop.volumeReport).toMatch(/^ClaimUnusable: \S+ data-shop-1 is being deleted/);
  expect(shop.report).toContain('data-shop-1 is being deleted');
});

test('OrderedReady is named as the reason to wait while a lower instance backs off', async () => {
  const shop = new StatefulShop({ podManagementPolicy: 'OrderedReady' });
  await shop.untilRolledOut('good:1');
  shop.gone.add('good:1');
  shop.api.delete(PODS, keyOf(shop.pod(0)?.metadata.name));
  await shop.until('backing off', () => shop.job.status?.counts?.throttled === 1);
  await shop.lose(1);
  await shop.until('both wait', () => shop.job.status?.pending?.instances === 2);
  expect(shop.job.status?.counts?.throttled).toBe(1);
  expect(shop.job.status?.pending?.summary).toContain('starts instance 1 when instance 0 is ready');
});

const setProvisioner = (shop: StatefulShop, provisioner: string): unknown =>
  shop.api.patch(STORAGE_CLASSES, { name: 'local' }, 'merge', { provisioner });

/** Starts an update in which the new Pod of instance 0 finds that the volumes are used up. */
async function updateWithoutVolume(instances: number): Promise<StatefulShop> {
  const update = { watchSeconds: 1, progressDeadlineSeconds: 35, maxWaitSeconds: 10 };
  const shop = new StatefulShop({ instances, update });
  await shop.untilRolledOut('good:1');
  shop.barren.add('node-1').add('node-2');
  shop.api.delete(PERSISTENT_VOLUME_CLAIMS, keyOf('data-shop-0'));
  shop.api.delete(PERSISTENT_VOLUMES, { name: 'pv-data-shop-0' });
  shop.change({ image: 'good:2' });
  await shop.until('created', () => shop.images[0] === 'good:2');
  setProvisioner(shop, 'kubernetes.io/no-provisioner');
  return shop;
}

test('an update waits up to maxWaitSeconds for an instance that finds no volume', async () => {
  const shop = await updateWithoutVolume(2);
  await shop.until('ended', () => shop.job.status?.update?.failedAt !== undefined);
  expect(shop.job.status?.update?.message).toContain('no capacity within 10 s');
  expect(shop.volumeReport).toContain('data-shop-0 finds no volume');
});

test('an update whose only instance finds no volume is stalled until there is one', async () => {
  const shop = await updateWithoutVolume(1);
  await shop.clock.advance(40_000);
  expect(shop.job.status?.conditions).toContainEqual(
    expect.objectContaining({ type: 'Stalled', reason: 'ProgressDeadlineExceeded' }),
  );
  shop.barren.clear();
  setProvisioner(shop, 'disks.example');
  await shop.untilRolledOut('good:2');
});

type Spec = Partial<ServiceJobObject['spec']>;

/** Each instance of the job fills one of the two nodes, and another job waits for a whole node. */
async function contestedShop(spec: Spec = {}, rival: Spec = {}): Promise<StatefulShop> {
  const shop = new StatefulShop(spec, '8');
  shop.role('lab');
  await shop.untilRolledOut('good:1');
  shop.rival('rival', '8', { role: 'lab', ...rival });
  await shop.clock.advance(2_000);
  return shop;
}

const remove = (shop: StatefulShop, name: string): unknown =>
  shop.api.delete(SERVICE_JOBS, { name, namespace: 'apps' });

test('a production instance gets its room back before waiting production work, also from a new operator', async () => {
  const shop = await contestedShop({ tier: 'production' }, { tier: 'production' });
  const { data } = shop;
  shop.stopMs.set('good:1', 3_000);
  await shop.lose(1);
  await shop.untilReady();
  shop.deletePod(shop.pod(0));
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
  shop.quota('eng', { limits: { cpus: '8' }, force: true });
  await shop.clock.advance(1_000);
  await shop.lose(1);
  await shop.until('the capacity is used', () => shop.podsOf('rival').length === 1, 20_000);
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
  shop.role('lab');
  shop.rival('rival', '8', { role: 'lab' });
  await shop.clock.advance(2_000);
  shop.api.delete(PODS, { name: 'shop-0', namespace: 'apps' });
  await shop.until(
    'the capacity is used',
    () => shop.pod(0) !== undefined || shop.podsOf('rival').length > 0,
  );
  expect(shop.podsOf('rival')).toEqual([]);
});

import { expect, test } from '@jest/globals';
import type { ResourceRef } from '../../common/ports/kubeApi.ts';
import { CONFIG_MAPS, SECRETS } from '../../common/schema/kubeKinds.ts';
import { SERVICE_JOBS, type ServiceJobObject } from '../../common/schema/mezzoKinds.ts';
import { Shop } from './shop.ts';

/** Tests jobs that read a ConfigMap or Secret, and replace their instances when it changes. */

const edit = (shop: Shop, ref: ResourceRef, name: string, change: object): void => {
  shop.api.patch(ref, { name, namespace: 'apps' }, 'merge', change);
};
const setLevel = (shop: Shop, level: string): void =>
  edit(shop, CONFIG_MAPS, 'web', { data: { level } });

/** A job that reads ConfigMap web and Secret db. */
function shopWithConfig(spec: Partial<ServiceJobObject['spec']> = {}): Shop {
  const template = {
    image: 'good:1',
    resources: { cpus: '1', mem: '64Mi' },
    env: [{ name: 'LEVEL', valueFrom: { configMapKeyRef: { name: 'web', key: 'level' } } }],
    envFrom: [{ secretRef: { name: 'db' } }],
  };
  const shop = new Shop({ template, ...spec, update: { followConfig: true, ...spec.update } });
  shop.make(CONFIG_MAPS, 'web', {}, { data: { level: 'info' } });
  shop.make(SECRETS, 'db', {}, { data: { password: 'b2xk' } });
  return shop;
}

const isDone = (shop: Shop, before: readonly (string | undefined)[]) => (): boolean =>
  shop.state('ROLLED_FORWARD')() && !shop.readyUids.some((uid) => before.includes(uid));

test.each([
  ['config map', CONFIG_MAPS, 'web', 'ConfigMap web', { data: { level: 'debug' } }],
  ['secret', SECRETS, 'db', 'Secret db', { data: { password: 'bmV3' } }],
])(
  'a changed %s triggers a rolling update, and the job reports the cause',
  async (_what, ref, name, source, change) => {
    const shop = shopWithConfig();
    await shop.untilRolledOut('good:1');
    const before = shop.readyUids;
    edit(shop, ref, name, { metadata: { labels: { seen: 'yes' } } });
    await shop.clock.advance(60_000);
    expect(shop.readyUids).toEqual(before);

    edit(shop, ref, name, change);
    await shop.untilState('ROLLING_FORWARD', 10_000);
    const why = new RegExp(`^${source} changed at [-0-9T:]+Z`);
    expect(shop.job.status?.update?.cause).toMatch(why);
    expect(shop.condition('ConfigFollowed')).toMatchObject({
      status: 'True',
      reason: 'ConfigChanged',
      message: expect.stringMatching(why),
    });
    await shop.until('done', isDone(shop, before));
    expect(shop.fewestReady).toBe(3);

    const after = shop.readyUids;
    shop.replaceOperator('next');
    await shop.clock.advance(60_000);
    expect(shop.readyUids).toEqual(after);
  },
);

test('a config change respects spec.sla.minAvailable and the update steps', async () => {
  const update = { steps: [{ instances: 1, approval: true }] };
  const shop = shopWithConfig({ sla: { minAvailable: 4 }, update });
  await shop.untilRolledOut('good:1');
  const before = shop.readyUids;
  setLevel(shop, 'debug');
  await shop.untilState('ROLL_FORWARD_PAUSED');
  await shop.clock.advance(60_000);
  expect(shop.readyUids.filter((uid) => before.includes(uid)).length).toBeGreaterThanOrEqual(3);
  shop.change({ update: { approved: '2/all' } });
  await shop.until('done', isDone(shop, before));
  expect(shop.fewestReady).toBe(4);
});

test('a broken config reaches only one instance and is reported, and reverting it leaves the other instances untouched', async () => {
  const shop = shopWithConfig();
  await shop.untilRolledOut('good:1');
  let isBad = true;
  shop.breaks = () => isBad;
  setLevel(shop, 'nonsense');
  await shop.untilState('FAILED');
  const kept = shop.readyUids;
  await shop.clock.advance(300_000);
  expect(shop.readyUids).toEqual(kept);
  expect(kept).toHaveLength(3);
  expect(shop.report).toMatch(
    /^UpdateFailed: 3 of 4 instances run; revision 2 failed \(ConfigMap web changed at \S+Z; fix the config, .*exited with 3/,
  );

  isBad = false;
  setLevel(shop, 'info');
  await shop.until('all work', () => shop.ready().length === 4, 15_000);
  await shop.clock.advance(60_000);
  expect(shop.readyUids).toEqual(expect.arrayContaining([...kept]));
});

test('a config change does not resume an aborted update', async () => {
  const shop = shopWithConfig();
  await shop.untilRolledOut('good:1');
  shop.change({ image: 'good:2' });
  await shop.until('one is new', () => shop.images.includes('good:2'));
  shop.change({ update: { abort: 2 } });
  await shop.clock.advance(60_000);
  const before = shop.readyUids;
  expect(before).toHaveLength(4);
  setLevel(shop, 'debug');
  await shop.clock.advance(600_000);
  expect(shop.readyUids).toEqual(before);
  edit(shop, SERVICE_JOBS, 'shop', { spec: { update: { abort: null } } });
  await shop.until('done', isDone(shop, before));
});

test('a rollback to an earlier template reports that the config is not rolled back', async () => {
  const shop = shopWithConfig();
  await shop.untilRolledOut('good:1');
  setLevel(shop, 'debug');
  await shop.untilState('ROLLING_FORWARD');
  shop.change({ image: 'crashes:2' });
  await shop.until('reported', () =>
    /^RollingBack: .*ConfigMap web changed at \S+Z, and is not rolled back/.test(shop.report),
  );
  await shop.untilState('ROLLED_BACK');
  expect(shop.ready()).toHaveLength(4);
});

test('a job whose config the operator may not read keeps running, and reports the commands that grant the permission', async () => {
  const shop = shopWithConfig();
  shop.refusal = (what) =>
    what.startsWith('get secrets')
      ? 'secrets "db" is forbidden: User "system:serviceaccount:mezzo-system:mezzo-operator" cannot get resource "secrets" in API group "" in the namespace "apps"'
      : undefined;
  await shop.untilRolledOut('good:1');
  expect(shop.condition('ConfigFollowed')).toMatchObject({
    status: 'False',
    reason: 'Forbidden',
    message:
      'Mezzo may not read Secret db, so changes do not replace instances; to allow it, an administrator of namespace apps runs: ' +
      'kubectl create role mezzo-reads-db -n apps --verb=get --resource=secrets --resource-name=db && ' +
      'kubectl create rolebinding mezzo-reads-db -n apps --role=mezzo-reads-db --serviceaccount=mezzo-system:mezzo-operator',
  });
  const before = shop.readyUids;
  shop.refusal = () => undefined;
  await shop.until('it follows', () => shop.condition('ConfigFollowed')?.status === 'True', 10_000);
  await shop.clock.advance(60_000);
  expect(shop.readyUids).toEqual(before);
});

test('with followConfig off, the operator never reads the config and a change restarts nothing', async () => {
  const shop = shopWithConfig({ update: { followConfig: false } });
  const read: string[] = [];
  shop.refusal = (what) => {
    if (/^\w+ (configmaps|secrets)/.test(what)) read.push(what);
    return undefined;
  };
  await shop.untilRolledOut('good:1');
  const before = shop.readyUids;
  setLevel(shop, 'debug');
  await shop.clock.advance(60_000);
  expect(shop.readyUids).toEqual(before);
  expect(read).toEqual([]);
  expect(shop.condition('ConfigFollowed')).toBeUndefined();

  shop.change({ update: { followConfig: true } });
  await shop.until('it follows', () => shop.condition('ConfigFollowed')?.reason === 'Following');
  await shop.clock.advance(60_000);
  expect(shop.readyUids).toEqual(before);
});

test('repeated config changes do not push earlier templates out of the revision history', async () => {
  const shop = shopWithConfig({ instances: 1 });
  await shop.untilRolledOut('good:1');
  await shop.rollOut('good:2');
  for (let round = 0; round < 12; round++) {
    const before = shop.readyUids;
    setLevel(shop, `level ${round}`);
    await shop.until(`round ${round}`, isDone(shop, before));
  }
  const images = shop.job.status?.revisions?.map(({ image }) => image) ?? [];
  expect(images).toContain('good:1');
  expect(images.length).toBeLessThanOrEqual(12);
});

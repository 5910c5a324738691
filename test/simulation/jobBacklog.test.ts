import { expect, test } from '@jest/globals';
import { NODES } from '../../common/schema/kubeKinds.ts';
import { ADHOC_JOBS, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { imageOf, Shop } from './shop.ts';

const JOBS = 80;
const BATCH = {
  role: 'eng',
  template: { image: 'good:batch', resources: { cpus: '10m', mem: '16Mi' } },
};

const having = (shop: Shop, image: string) => shop.ready().filter((pod) => imageOf(pod) === image);

test('in a backlog, a production instance is replaced before batch work of either kind', async () => {
  const shop = new Shop({ instances: 1, tier: 'production' });
  shop.quota('eng', { guarantees: { cpus: '4', mem: '4Gi' } });
  for (let at = 0; at < JOBS; at += 1) {
    shop.make(SERVICE_JOBS, `service-${at}`, BATCH);
    shop.make(ADHOC_JOBS, `adhoc-${at}`, BATCH);
  }
  await shop.until('started', () => shop.ready().length === 2 * JOBS + 1);
  await shop.clock.advance(60_000);
  const created: string[] = [];
  shop.api.onCommit(({ ref, change }) => {
    if (ref.kind === 'Pod' && change.type === 'added') created.push(change.object.metadata.name);
  });
  shop.callMs = 10;
  // A deleted Pod takes writes, which keep the workers busy.
  for (const pod of [...having(shop, 'good:batch'), ...having(shop, 'good:1')]) shop.deletePod(pod);
  await shop.until('all are replaced', () => created.length === 2 * JOBS + 1);
  expect(created.findIndex((name) => name.startsWith('shop-'))).toBe(0);
});

test('an update watches its successor and takes its next step while replacements are stuck', async () => {
  const shop = new Shop({ instances: 2, update: { watchSeconds: 2, maxSurge: 0 } });
  for (let at = 0; at < JOBS; at += 1) shop.make(SERVICE_JOBS, `service-${at}`, BATCH);
  await shop.until('started', () => shop.ready().length === JOBS + 2);
  await shop.clock.advance(15_000);
  shop.change({ image: 'late:2' });
  await shop.until('the successor', () => shop.images.includes('late:2'));
  await shop.clock.advance(5_000);
  shop.hangs = (what) => what.includes(' service-');
  for (const pod of having(shop, 'good:batch')) shop.deletePod(pod);
  await shop.until('the next stop', () => having(shop, 'good:1').length === 0, 10_500);
  expect(having(shop, 'good:batch')).toEqual([]);
});

test('a slow API server gets 16 concurrent status writes for new jobs, and 24 more for instances', async () => {
  const shop = new Shop({ instances: 0 });
  const template = { image: 'good:1', resources: { cpus: '10m', mem: '16Mi' } };
  const create = (prefix: string): void => {
    for (let job = 0; job < 50; job++)
      shop.addService(`${prefix}-${job}`, { instances: 1, template });
  };
  create('old');
  await shop.clock.advance(60_000);
  let unanswered = 0;
  shop.hangs = (what) => what.startsWith('update servicejobs') && ++unanswered > 0;
  create('new');
  await shop.clock.advance(5_000);
  expect(unanswered).toBe(16);
  // No successor finds a node, so that every status stays changed.
  const nodes = [...shop.api.all(NODES)];
  for (const { metadata } of nodes)
    shop.api.patch(NODES, metadata, 'merge', { spec: { unschedulable: true } });
  for (const pod of shop.live) shop.deletePod(pod);
  await shop.clock.advance(15_000);
  expect(unanswered).toBe(16 + 24);
});

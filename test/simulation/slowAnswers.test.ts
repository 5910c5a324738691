import { expect, test } from '@jest/globals';
import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import { SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { Shop } from './shop.ts';

test('a slow API server gets 16 concurrent status writes for new jobs, and 24 more for instances', async () => {
  const shop = new Shop({ instances: 0 });
  const template = { image: 'good:1', resources: { cpus: '10m', mem: '16Mi' } };
  const create = (prefix: string): void => {
    for (let job = 0; job < 50; job++)
      shop.all.make(SERVICE_JOBS, `${prefix}-${job}`, { role: 'eng', instances: 1, template });
  };
  create('old');
  await shop.clock.advance(60_000);
  let unanswered = 0;
  shop.hangs = (what) => what.startsWith('update servicejobs') && ++unanswered > 0;
  create('new');
  await shop.clock.advance(5_000);
  expect(unanswered).toBe(16);
  // No successor finds a node, so that every status stays changed.
  const nodes = [...shop.all.api.all(NODES)];
  for (const { metadata } of nodes)
    shop.all.api.patch(NODES, metadata, 'merge', { spec: { unschedulable: true } });
  for (const { metadata } of shop.live) shop.all.api.delete(PODS, metadata);
  await shop.clock.advance(15_000);
  expect(unanswered).toBe(16 + 24);
});

import { expect, test } from '@jest/globals';
import { createMetrics } from '../../../operator/src/views/metrics.ts';
import { Deployment } from './controllers.ts';
import { GuestWorld } from './guestWorld.ts';

test('5,000 gated Pods are released with two writes each', async () => {
  const metrics = createMetrics();
  const world = await GuestWorld.start({ nodes: Array.from({ length: 50 }, () => 100), metrics });
  for (const node of world.kubelets.nodeNames) world.kubelets.remove(node);
  const shop = world.run(Deployment, 'web/shop', 5000);
  await world.pass(5);
  expect(shop.pods.filter(({ spec }) => spec.nodeName).length).toBe(5000);
  expect(world.network.writes.filter((what) => what.includes(' pods ')).length).toBe(10_000);
  expect(world.network.writes.length).toBeLessThan(10_500);
  const text = await metrics.render(world.leader.operator.views);
  expect(text).toMatch(/^mezzo_pod_release_seconds_count\S* 5000$/m);
});

import { expect, jest, test } from '@jest/globals';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import { QUOTAS } from '../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { ended, OperatorWorld, RUNNING, taskPod } from '../../../test/support/operatorWorld.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import { TierGate } from './tierGate.ts';

test('counts each live or launching task once, without listing the Pods again', () => {
  const all = new OperatorWorld(new FakeClock());
  const launching = taskPod({ job: 'mail', cpus: '2' });
  const task = taskViewOf(launching);
  const tierLimits = [{ tier: task.tier, limits: { cpus: '1' } }];
  all.make(QUOTAS, 'limit', { role: task.role, tierLimits });
  all.pod(taskPod({ job: 'shop', cpus: '1' }));
  const gate = new TierGate({ world: all.world, assumed: () => [launching] });
  gate.meter()?.take(task);
  const list = jest.spyOn(all.world.pods, 'list');
  const shop = { namespace: 'apps', name: 'shop-0-0' };
  const consumed = [
    () => all.report(shop.name, RUNNING),
    () => all.pod(launching),
    () => all.report('mail-0-0', ended(0)),
    () => all.api.patch(PODS, shop, 'merge', { metadata: { finalizers: null } }),
    () => all.api.delete(PODS, shop, { gracePeriodSeconds: 0 }),
  ].map((change) => {
    change();
    return gate.meter()?.excess(task)?.consumed;
  });
  expect(consumed).toEqual([3000, 3000, 1000, 1000, 0]);
  expect(list).not.toHaveBeenCalled();
});

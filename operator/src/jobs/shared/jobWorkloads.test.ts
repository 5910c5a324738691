import { expect, test } from '@jest/globals';
import { SERVICE_JOBS } from '../../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../../test/support/controllers.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../../test/support/operatorWorld.ts';

test('the pending instances of a deleted job do not carry over to a new job with its name', async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const operator = new ControllersByHand(all, clock);
  const { scheduler } = operator.set;
  const spec = { role: '*', template: { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } } };
  all.make(SERVICE_JOBS, 'shop', spec);
  await operator.reconcile('serviceJob', 'apps/shop');
  expect(scheduler.waiting()).toHaveLength(1);

  all.api.delete(SERVICE_JOBS, { name: 'shop', namespace: 'apps' });
  all.make(SERVICE_JOBS, 'shop', spec);
  scheduler.sync('ServiceJob/apps/shop');
  expect(scheduler.waiting()).toEqual([]);
});

import { expect, test } from '@jest/globals';
import { FRAMEWORKS, type FrameworkObject } from '../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../test/support/operatorWorld.ts';
import { createTaskSizeController } from './taskSizeController.ts';

test('a Framework reports a taskSize that fits no node, until such a node joins', async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const key = { namespace: 'apps', name: 'spark' };
  const conditions = async () => {
    const { world, kube } = all;
    await createTaskSizeController({ world, kube, clock }).reconcile('apps/spark');
    return (all.api.get(FRAMEWORKS, key) as FrameworkObject).status?.conditions ?? [];
  };
  all.make(FRAMEWORKS, 'spark', { taskSize: { cpus: '12' } });
  expect(await conditions()).toEqual([]);
  all.node('small', { cpu: '8', memory: '8Gi' });
  expect(await conditions()).toMatchObject([
    {
      type: 'TaskSizeFits',
      status: 'False',
      reason: 'TaskSizeTooLarge',
      message: expect.stringContaining('no node has 12 cpus even when empty; the largest has 8'),
    },
  ]);
  all.node('large', { cpu: '16', memory: '8Gi' });
  expect(await conditions()).toEqual([]);
});

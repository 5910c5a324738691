import { expect, test } from '@jest/globals';
import { microTime } from '../../common/model/timestamps.ts';
import { FLOW_SCHEMAS, LEASES } from '../../common/schema/kubeKinds.ts';
import type { Lease } from '../../operator/src/runtime/lease.ts';
import { allowErrors } from '../support/failures/judgedLog.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { flowSchemaOf } from '../support/installedRelease.ts';
import { createTestOperator } from '../support/testOperator.ts';
import { ExampleWorld } from './exampleWorld.ts';

function setUp() {
  const { clock, api } = new ExampleWorld();
  const start = (identity: string, namespace: string) => {
    const operator = createTestOperator({
      kube: directClient(api, 'operator'),
      clock,
      config: { identity, namespace },
    });
    void operator.start();
    return operator;
  };
  return { clock, api, start };
}

test("a tenant's older Lease of the same name does not keep Mezzo from leading", async () => {
  const { clock, api, start } = setUp();
  const metadata = { name: 'mezzo-operator', namespace: 'team' };
  api.create(LEASES, { metadata, spec: { renewTime: microTime(clock.nowMs()) } } as Lease);
  await clock.advance(2_000);
  const operator = start('own', 'mezzo-system');
  await clock.advance(20_000);
  expect(operator.isLeader()).toBe(true);
  await Promise.all([operator.stop(), clock.advance(5_000)]);
});

test('a second Mezzo installation reports that it is on standby, and leads while the first installation is gone', async () => {
  const { clock, api, start } = setUp();
  for (const namespace of ['mezzo-system', 'another'])
    api.create(FLOW_SCHEMAS, flowSchemaOf(namespace));
  const first = start('first', 'mezzo-system');
  await clock.advance(5_000);
  const second = start('second', 'another');
  await clock.advance(5 * 60_000);
  expect([first.isLeader(), second.isLeader()]).toEqual([true, false]);
  expect(first.readiness()).toEqual([]);
  expect(second.readiness()).toEqual([
    'the Mezzo in namespace mezzo-system was installed first and runs the jobs; this one stands by',
  ]);

  await Promise.all([first.stop(), clock.advance(70_000)]);
  expect(second.isLeader()).toBe(true);
  expect(second.readiness()).toEqual([]);

  allowErrors(clock, 'leadership lost');
  const again = start('first again', 'mezzo-system');
  await clock.advance(20_000);
  expect([again.isLeader(), second.isLeader()]).toEqual([true, false]);
  expect(await second.exited).toBe('leadership lost: olderMezzoLeads');
  await Promise.all([again.stop(), second.stop(), clock.advance(5_000)]);
});

import { expect, test } from '@jest/globals';
import { allowErrors } from '../support/failures/judgedLog.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { createTestOperator } from '../support/testOperator.ts';
import { ExampleWorld } from './exampleWorld.ts';

test('a second Mezzo installation reports that it is on standby, and leads while the first installation is gone', async () => {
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

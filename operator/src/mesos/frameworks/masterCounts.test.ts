import { expect, test } from '@jest/globals';
import { frameworkId } from '../../../../common/model/ids.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { FrameworkHarness, launchOf, taskInfo } from '../../../../test/support/frameworkHarness.ts';
import { nodeOf } from '../../../../test/support/operatorWorld.ts';
import { MasterCounts } from './masterCounts.ts';

const above0 = (counts: MasterCounts): object =>
  Object.fromEntries(
    Object.entries(counts.figures())
      .filter(([, count]) => count > 0)
      .map(([key, count]) => [key.replace('master/', ''), count]),
  );

test('calls, updates and rejected tasks are counted under Mesos master metric names', async () => {
  const clock = new FakeClock();
  const world = new FrameworkHarness(clock);
  const who = await world.subscribe();
  const offer = (): string =>
    world.scheduling.offer(frameworkId(who.id), { resources: { cpus: 1000, mem: 2 ** 30 } }).id;
  const tasks = [taskInfo('good'), taskInfo('bad', { command: undefined })];
  world.call(who, 'ACCEPT', launchOf([offer()], tasks));
  world.call(who, 'ACCEPT', launchOf(['gone'], [taskInfo('late')]));
  world.call(who, 'ACCEPT', { offer_ids: [{ value: offer() }], operations: [] });
  await clock.settle();
  const status = who.sink.updates('good')[0];
  for (const uuid of [status?.uuid, Buffer.alloc(16).toString('base64')])
    world.call(who, 'ACKNOWLEDGE', { ...status, uuid });
  world.stop();
  expect(above0(world.counts)).toEqual({
    messages_register_framework: 1,
    messages_launch_tasks: 2,
    messages_decline_offers: 1,
    messages_status_update: 1,
    valid_status_updates: 1,
    messages_status_update_acknowledgement: 2,
    valid_status_update_acknowledgements: 1,
    invalid_status_update_acknowledgements: 1,
    tasks_error: 1,
    'task_error/source_master/reason_task_invalid': 1,
    tasks_lost: 1,
    'task_lost/source_master/reason_invalid_offers': 1,
  });
});

test('counts agents that register, become unreachable, reregister and are removed', () => {
  const counts = new MasterCounts();
  const node = (ready: string): ReturnType<typeof nodeOf> =>
    nodeOf('node-1', {}, { status: { conditions: [{ type: 'Ready', status: ready }] } });
  const [fine, silent] = [node('True'), node('Unknown')];
  counts.observeNode({ kind: 'added', object: fine });
  expect(above0(counts)).toEqual({ slave_reregistrations: 1, messages_reregister_slave: 1 });
  counts.startAgents();
  counts.observeNode({ kind: 'added', object: { ...fine, metadata: { name: 'node-2' } } });
  counts.observeNode({ kind: 'modified', object: silent, previous: fine });
  counts.observeNode({ kind: 'modified', object: silent, previous: silent });
  counts.observeNode({ kind: 'modified', object: fine, previous: silent });
  counts.observeNode({ kind: 'deleted', object: fine, learntFrom: 'watch' });
  expect(counts.figures()).toMatchObject({
    'master/slave_registrations': 1,
    'master/slave_reregistrations': 2,
    'master/slave_unreachable_completed': 1,
    'master/slave_removals': 1,
  });
});

import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { rolePath } from '../../../../../common/model/ids.ts';
import type { ReservationObject } from '../../../../../common/schema/mezzoKinds.ts';
import {
  EXECUTOR,
  ExecutorHarness,
  inExecutor,
} from '../../../../../test/support/executorHarness.ts';
import { FakeClock } from '../../../../../test/support/fakeClock.ts';
import { taskViewOf } from '../../../tasks/taskView.ts';

/**
 * Tests persistent volumes in an executor, with an exclusive 16 MB volume and a shared 8 MB volume.
 */

const MB = 2 ** 20;
type Volume = NonNullable<ReservationObject['spec']['volume']>;

let all: ExecutorHarness;
beforeEach(async () => {
  const info = { capabilities: [{ type: 'MULTI_ROLE' }], roles: ['eng'] };
  all = await ExecutorHarness.start(new FakeClock(), {}, (world) => world.addRole('eng'), info);
  known('own', '16Mi', { id: 'data', containerPath: 'data' });
  known('common', '8Mi', { id: 'all', containerPath: '/all', shared: true });
});
afterEach(() => all.world.stop());

function known(name: string, disk: string, described: Omit<Volume, 'from'>): void {
  const from = [{ reservation: 'r', disk }];
  const spec = {
    role: 'eng',
    agent: 'node-1',
    resources: { disk },
    volume: { ...described, from },
  };
  all.world.scheduling.reservationObjects.set(name, { metadata: { name }, spec });
}

const volume = (id: string, mb: number, container_path: string, more: object = {}): object => ({
  name: 'disk',
  type: 'SCALAR',
  scalar: { value: mb },
  role: 'eng',
  disk: { persistence: { id }, volume: { container_path, mode: 'RW' } },
  ...more,
});
const DATA = volume('data', 16, 'data');
const SHARED = volume('all', 8, '/all', { shared: {} });
const holding = (task: string, ...volumes: readonly object[]): object =>
  inExecutor(task, { resources: [...EXECUTOR.resources, ...volumes] });

const launch = (...tasks: readonly object[]): Promise<void> => {
  const part = (reservationId: string, mb: number) => ({
    role: rolePath('eng'),
    resources: { disk: mb * MB },
    reservationId,
  });
  return all.launchOn(
    {
      resources: { cpus: 4000, mem: 2 ** 30, disk: 64 * MB },
      reserved: { disk: 16 * MB },
      reservedBy: [part('own', 16), part('common', 8)],
      role: rolePath('eng'),
    },
    ...tasks,
  );
};

test("the first task's volumes are mounted and held until the executor ends", async () => {
  await launch(holding('one', DATA, SHARED), inExecutor('two'));
  expect(all.world.pods()).toHaveLength(1);
  const { containers, volumes } = all.pod().spec;
  expect(volumes?.flatMap((podVolume) => podVolume.persistentVolumeClaim?.claimName ?? [])).toEqual(
    ['mezzo-own', 'mezzo-common'],
  );
  expect(containers[0]?.volumeMounts).toEqual([
    { name: 'sandbox', mountPath: '/mnt/mesos/sandbox' },
    { name: 'own', mountPath: '/mnt/mesos/sandbox/data' },
    { name: 'common', mountPath: '/all' },
  ]);
  const held = { volumes: ['own', 'common'], reserved: { disk: 16 * MB } };
  expect(taskViewOf(all.pod())).toMatchObject({ ...held, resources: { disk: 16 * MB } });
  all.run();
  await all.subscribe();
  await all.update('one', 'TASK_FINISHED', 1);
  await all.acknowledgeAll();
  expect(taskViewOf(all.pod())).toMatchObject({ ...held, resources: { disk: 16 * MB } });
});

test("the executor's own volume is mounted once, although every task names it", async () => {
  const executor = { ...EXECUTOR, resources: [...EXECUTOR.resources, DATA] };
  await launch(inExecutor('one', { executor }), inExecutor('two', { executor }));
  expect(all.statesOf('two')).toEqual([]);
  expect(all.pod().spec.containers[0]?.volumeMounts).toHaveLength(2);
  expect(taskViewOf(all.pod()).resources['disk']).toBe(16 * MB);
});

test('a task that joins a running executor may use only volumes that are already mounted', async () => {
  await launch(holding('one', SHARED));
  await launch(
    holding('same', SHARED),
    holding('other', DATA),
    holding('elsewhere', volume('all', 8, '/b', { shared: {} })),
    holding('foreign', volume('none', 8, 'x')),
  );
  expect(all.statesOf('same')).toEqual([]);
  for (const task of ['other', 'elsewhere', 'foreign'])
    expect(all.statesOf(task)).toEqual(['TASK_ERROR REASON_TASK_INVALID']);
  const said = (task: string): string | undefined => all.who.sink.updates(task)[0]?.message;
  expect(said('other')).toContain('use another executor_id');
  expect(said('foreign')).toContain('is not among the accepted offers');
  expect(taskViewOf(all.pod()).resources['disk']).toBeUndefined();
});

test("a task that joins while the executor's Pod is being created is validated against that Pod", async () => {
  await launch(inExecutor('one'), holding('two', DATA));
  expect(all.statesOf('two')).toEqual(['TASK_ERROR REASON_TASK_INVALID']);
  expect(all.statesOf('one')).toEqual([]);
});

test('an executor that requests shared resources is rejected', async () => {
  const executor = { ...EXECUTOR, resources: [...EXECUTOR.resources, SHARED] };
  await launch(inExecutor('one', { executor }));
  expect(all.who.sink.updates('one')[0]?.message).toContain(
    'an executor cannot use shared resources',
  );
});

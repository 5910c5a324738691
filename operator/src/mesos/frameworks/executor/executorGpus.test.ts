import { afterEach, beforeEach, expect, test } from '@jest/globals';
import {
  EXECUTOR,
  ExecutorHarness,
  inExecutor,
} from '../../../../../test/support/executorHarness.ts';
import { FakeClock } from '../../../../../test/support/fakeClock.ts';
import { taskViewOf } from '../../../tasks/taskView.ts';

/**
 * Tests for resources that cannot be added to a running container: GPUs and other extended
 * resources.
 */

let all: ExecutorHarness;
beforeEach(async () => {
  all = await ExecutorHarness.start(new FakeClock());
});
afterEach(() => all.world.stop());

const gpus = (value: number): object => ({ name: 'gpus', type: 'SCALAR', scalar: { value } });
const OFFERED = { resources: { cpus: 4000, mem: 2 ** 30, gpus: 4000 } };

test("an executor holds its own GPUs and its first task's GPUs until the executor ends", async () => {
  const executor = { ...EXECUTOR, resources: [...EXECUTOR.resources, gpus(1)] };
  const first = inExecutor('one', { executor, resources: [...EXECUTOR.resources, gpus(2)] });
  const second = inExecutor('two', { executor });
  const third = inExecutor('three', { executor, resources: [...EXECUTOR.resources, gpus(1)] });
  await all.launchOn(OFFERED, first, second, third);
  const requested = (): unknown =>
    all.pod().spec.containers[0]?.resources?.requests?.['nvidia.com/gpu'];
  expect(requested()).toBe('3');
  expect(all.statesOf('two')).toEqual([]);
  expect(all.statesOf('three')).toEqual(['TASK_ERROR REASON_TASK_INVALID']);
  expect(all.who.sink.updates('three')[0]?.message).toContain("'gpus' cannot be added");
  all.run();
  await all.subscribe();
  await all.update('one', 'TASK_FINISHED', 1);
  expect(requested()).toBe('3');
  expect(taskViewOf(all.pod()).resources['gpus']).toBe(3000);
});

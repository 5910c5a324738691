import { expect, test } from '@jest/globals';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { taskPod } from '../../../../test/support/operatorWorld.ts';
import type { Workload } from '../workload.ts';
import { AdmissionCheck, type AdmissionOptions } from './admittedCount.ts';

test('a bug is logged although no pass waits for its check any more', async () => {
  const [clock, error, pod] = [new FakeClock(), new TypeError('a bug'), taskPod()];
  const logged: unknown[] = [];
  const quotas = Promise.withResolvers();
  const check = new AdmissionCheck({
    clock,
    kube: { create: () => Promise.resolve(pod), list: () => quotas.promise },
    workloads: { preempting: () => [], accumulating: () => [] },
    log: { error: (_message: string, fields: unknown) => logged.push(fields) },
  } as unknown as AdmissionOptions);
  const pending = [{ task: { podName: 'web-0' } }];
  const workload = { object: pod, pending, buildPod: () => pod } as unknown as Workload;
  const count = check.count(
    workload,
    workload.pending.map(({ task }) => task),
    1,
  );
  await clock.advance(3_000);
  expect(await count).toBe(0);
  quotas.reject(error);
  await clock.advance(1);
  expect(logged).toEqual([{ error }]);
});

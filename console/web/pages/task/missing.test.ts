import { expect, test } from '@jest/globals';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { missingWithout } from './missing.ts';

const job = (running: number, minAvailable?: number): ServiceJobObject => ({
  metadata: { name: 'web' },
  spec: { role: 'eng', ...(minAvailable === undefined ? {} : { sla: { minAvailable } }) },
  status: { counts: { running } },
});

test('warns if replacing a task would bring its job below the minimum number of available instances', () => {
  expect(missingWithout(job(2, 2))).toEqual([
    'its job has 2 running and needs 2 at any time (sla.minAvailable)',
  ]);
  expect(missingWithout(job(3, 2))).toEqual([]);
  expect(missingWithout(job(1))).toEqual([]);
  // A job with no running instances and no minimum gets no warning.
  expect(missingWithout(job(0))).toEqual([]);
});

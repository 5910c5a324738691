import { expect, test } from '@jest/globals';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { QUOTAS, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../test/support/operatorWorld.ts';
import { rollbackQuotasIn } from './rollbackQuota.ts';

test("an update sets capacity aside for a rollback only if the job's role or an ancestor role has a quota", () => {
  const all = new OperatorWorld(new FakeClock());
  const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };
  const job = all.make(SERVICE_JOBS, 'shop', { role: 'eng/web', instances: 2, template });
  const update = {
    state: 'ROLLING_FORWARD',
    targetHash: 'new',
    updatedInstances: 0,
    startedAt: '2026-01-01T00:00:00Z',
    held: { cpus: '2' },
  };
  all.api.update(SERVICE_JOBS, { ...job, status: { update } } as KubeObject, {
    subresource: 'status',
  });
  all.make(QUOTAS, 'ops', { role: 'ops', limits: { cpus: '10' } });
  expect(rollbackQuotasIn(all.world)).toEqual([]);
  all.make(QUOTAS, 'eng', { role: 'eng', limits: { cpus: '10' } });
  expect(rollbackQuotasIn(all.world)).toMatchObject([
    { jobKey: 'ServiceJob/apps/shop', role: 'eng/web', resources: { cpus: 2_000 } },
  ]);
});

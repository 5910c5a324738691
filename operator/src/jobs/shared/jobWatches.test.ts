import { expect, test } from '@jest/globals';
import { QUOTAS, ROLES, SERVICE_JOBS } from '../../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld } from '../../../../test/support/operatorWorld.ts';
import { watchRoles } from './jobWatches.ts';

const AT = '2026-01-01T00:00:00Z';
const ready = (status: string) => ({
  conditions: [{ type: 'Ready', status, reason: 'Any', message: '', lastTransitionTime: AT }],
});
const JOBS = {
  sibling: ['eng/db', ready('True')],
  elsewhere: ['sales', ready('True')],
  refused: ['sales', ready('False')],
  waiting: ['sales', { ...ready('True'), pending: { instances: 1, since: AT, summary: 'full' } }],
} as const;

test.each([
  { ref: ROLES, spec: { path: 'eng/web' } },
  { ref: QUOTAS, spec: { role: 'eng/web', limits: { cpus: '1' } } },
])('a $ref.kind wakes the jobs of its top-level role, and those that wait', ({ ref, spec }) => {
  const all = new OperatorWorld(new FakeClock());
  const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };
  for (const [name, [role, status]] of Object.entries(JOBS)) {
    const { metadata } = all.make(SERVICE_JOBS, name, { role, template });
    all.api.patch(SERVICE_JOBS, metadata, 'merge', { status }, { subresource: 'status' });
  }
  all.make(ROLES, 'sales', { path: 'sales' });
  const woken: string[] = [];
  for (const watch of watchRoles(all.world, all.world.serviceJobs, (job) => job.spec.role))
    watch((key) => woken.push(key));
  all.make(ref, 'web', spec);
  expect([...new Set(woken)]).toEqual(['apps/sibling', 'apps/refused', 'apps/waiting']);
});

import { expect, test } from '@jest/globals';
import { explainJob } from '../../cli/src/job/show.ts';
import type { JobObject } from '../../cli/src/objects.ts';
import {
  ADHOC_JOBS,
  QUOTAS,
  ROLES,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../common/schema/mezzoKinds.ts';
import { decideWhy } from '../../console/web/pages/job/decideWhy.ts';
import { ControllersByHand } from '../support/controllers.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { OperatorWorld } from '../support/operatorWorld.ts';

const CONTROLLERS = {
  ServiceJob: [SERVICE_JOBS, 'serviceJob'],
  AdhocJob: [ADHOC_JOBS, 'adhocJob'],
} as const;

interface JobRequest {
  readonly kind: keyof typeof CONTROLLERS;
  readonly role: string;
  readonly instances: number;
  readonly cpus: string;
}

/**
 * Returns a job whose last instance is pending. Two agents each have 1 of 4 CPUs free, and the role
 * `small` is limited to 0.5 CPU.
 */
async function waitingJob({ kind, role, instances, cpus }: JobRequest): Promise<ServiceJobObject> {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const operator = new ControllersByHand(all, clock);
  for (const path of ['small', 'web']) all.make(ROLES, path, { path });
  all.make(QUOTAS, 'small', { role: 'small', limits: { cpus: '500m' } });
  for (const node of ['node-1', 'node-2']) all.node(node, { cpu: '4', memory: '8Gi', pods: '20' });
  const templateOf = (amount: string): object => ({
    image: 'app:1',
    resources: { cpus: amount, mem: '64Mi' },
  });
  all.make(SERVICE_JOBS, 'others', { role: 'web', instances: 2, template: templateOf('3') });
  await operator.reconcile('serviceJob', 'apps/others');
  await clock.advance(1_000);
  const [ref, controller] = CONTROLLERS[kind];
  all.make(ref, 'shop', { role, instances, template: templateOf(cpus) });
  for (let pass = 0; pass < 2; pass += 1) {
    await operator.reconcile(controller, 'apps/shop');
    await clock.advance(1_000);
  }
  return all.api.get(ref, { name: 'shop', namespace: 'apps' }) as ServiceJobObject;
}

test.each<[JobRequest, RegExp]>([
  [
    { kind: 'ServiceJob', role: 'small', instances: 2, cpus: '400m' },
    /^role small is at its limit: cpus limit 500m, consumed 400m/,
  ],
  [
    { kind: 'ServiceJob', role: 'small', instances: 1, cpus: '1' },
    /one instance needs 1, the limit of role `small` is 500m/,
  ],
  [
    { kind: 'ServiceJob', role: 'web', instances: 1, cpus: '2' },
    /^none of 2 nodes fits; 2 nodes have too little cpus free/,
  ],
  [{ kind: 'ServiceJob', role: 'web', instances: 1, cpus: '16' }, /^no node has 16 cpus/],
  [{ kind: 'AdhocJob', role: 'web', instances: 1, cpus: '2' }, /^none of 2 nodes fits/],
])(
  "kubectl describe, mezzo job why and the console's job page give the same reason for a pending job: %j",
  async (asked, reason) => {
    const job = await waitingJob(asked);
    const { pending = { instances: 0, summary: '' }, conditions = [] } = job.status ?? {};
    const { summary } = pending;
    expect(summary).toMatch(reason);
    // `kubectl describe` shows the whole status, but users read the condition first.
    expect(conditions[0]?.message).toContain(summary);
    expect(explainJob(job as unknown as JobObject)).toContain(summary);
    // The page uses the first sentence as its title and shows the per-agent details as a table.
    const { title, text } = decideWhy(pending, 2);
    expect(`1 instance waits: ${summary}`.startsWith(title)).toBe(true);
    for (const sentence of text.split('. '))
      expect(summary.toLowerCase()).toContain(sentence.toLowerCase());
  },
);

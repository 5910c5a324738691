import { beforeEach, expect, test } from '@jest/globals';
import { rolePath } from '../../../common/model/ids.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import type { KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import {
  ADHOC_JOBS,
  AGENTS,
  CRON_JOBS,
  QUOTAS,
  ROLES,
  SERVICE_JOBS,
} from '../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { OperatorWorld, RUNNING, taskPod } from '../../../test/support/operatorWorld.ts';
import type { RoleConsumption } from '../allocator/types.ts';
import { type ClusterHealth, clusterHealth } from './gatherHealth.ts';
import { unstartedSeries } from './unstartedSeries.ts';

/** Tests of the values on which cluster alerts are based. */

const MINUTE_MS = 60_000;
const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };

let clock: FakeClock;
let all: OperatorWorld;
beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
});

const health = (roles: RoleConsumption['roles'] = []): ClusterHealth =>
  clusterHealth(all.world, { roles, consumed: new Map() }, clock.nowMs());

function make(ref: ResourceRef, name: string, spec: object, status: object): void {
  const made = all.make(ref, name, spec);
  all.api.update(ref, { ...made, status } as KubeObject, { subresource: 'status' });
}

test('sums pending instances by role and tier, with the longest wait', () => {
  const wait = (ref: ResourceRef, name: string, tier: string, seconds: number): void => {
    const since = isoTime(clock.nowMs() - seconds * 1000);
    const pending = { instances: 2, since, summary: 'no node has capacity' };
    make(ref, name, { role: 'web', tier, template }, { counts: { pending: 2 }, pending });
  };
  wait(SERVICE_JOBS, 'a', 'production', 90);
  wait(SERVICE_JOBS, 'b', 'preemptible', 10);
  wait(ADHOC_JOBS, 'c', 'production', 120);
  all.make(SERVICE_JOBS, 'calm', { role: 'web', tier: 'production', template });
  expect(health().waiting).toEqual([
    { role: 'web', tier: 'production', tasks: 4, oldestSeconds: 120 },
    { role: 'web', tier: 'preemptible', tasks: 2, oldestSeconds: 10 },
  ]);
});

test("counts pending non-revocable instances in their role's owedTasks, whether the job has a template or a podTemplate", () => {
  const wait = (name: string, spec: object): void =>
    make(SERVICE_JOBS, name, { role: 'web', ...spec }, { counts: { pending: 2 } });
  const resources = { requests: { cpu: '500m' } };
  const podTemplate = { spec: { containers: [{ name: 'task', image: 'app:1', resources }] } };
  wait('short', { template });
  wait('whole', { podTemplate });
  wait('borrower', { template, tier: 'revocable' });
  const web = { path: rolePath('web'), weightMilli: 1000, guarantees: { cpus: 9000 }, limits: {} };
  expect([...health([web]).owedTasks]).toEqual([['web', 4]]);
});

test('counts a deleted task in heldTasks if its Pod still exists ten minutes after it should have been removed', async () => {
  const { name } = all.pod(taskPod({ status: RUNNING })).metadata;
  await clock.advance(60 * MINUTE_MS);
  expect(health().heldTasks).toBe(0);
  all.api.delete(PODS, { name, namespace: 'apps' });
  await clock.advance(9 * MINUTE_MS);
  expect(health().heldTasks).toBe(0);
  await clock.advance(3 * MINUTE_MS);
  expect(health().heldTasks).toBe(1);
});

test('reports skipped runs for every CronJob, including zero', () => {
  const spec = { schedule: '@hourly', jobTemplate: { spec: { role: 'web', template } } };
  make(CRON_JOBS, 'tick', spec, { missed: 5, skipped: 3 });
  all.make(CRON_JOBS, 'calm', spec);
  expect(health().missedRuns).toEqual([
    { namespace: 'apps', cronJob: 'tick', runs: 3 },
    { namespace: 'apps', cronJob: 'calm', runs: 0 },
  ]);
});

test('reads missed and overdue runs from what is stored, unless the CronJob is suspended', async () => {
  const spec = { schedule: '@hourly', jobTemplate: { spec: { role: 'web', template } } };
  const at = isoTime(clock.nowMs());
  const metadata = { annotations: { 'mezzo.dev/scheduled-at': at } };
  make(CRON_JOBS, 'missed', spec, { lastSkip: { at, cause: 'too late' } });
  make(CRON_JOBS, 'refused', spec, { nextScheduleTime: at });
  make(CRON_JOBS, 'blocked', spec, { waitingScheduleTime: at });
  make(CRON_JOBS, 'suspended', { ...spec, suspend: true }, { nextScheduleTime: at });
  for (const [name, status] of Object.entries({ starving: {}, running: { startedAt: at } })) {
    make(CRON_JOBS, name, spec, { active: [`${name}-1`] });
    make(ADHOC_JOBS, `${name}-1`, spec.jobTemplate.spec, status);
    all.api.patch(ADHOC_JOBS, { namespace: 'apps', name: `${name}-1` }, 'merge', { metadata });
  }
  await clock.advance(MINUTE_MS);
  const series = unstartedSeries(health().missedRuns, 10);
  expect(series.map(({ name, labels, seconds }) => [name, labels.cron_job, seconds])).toEqual([
    ['mezzo_missed_run_age_seconds', 'missed', 60],
    ...['refused', 'blocked', 'starving'].map((cron) => ['mezzo_overdue_run_seconds', cron, 60]),
  ]);
});

test('counts silent and suspect agents from their Ready condition', () => {
  const ready = (reason: string, status: string): object => ({
    conditions: [
      { type: 'Ready', status, reason, message: 'x', lastTransitionTime: isoTime(clock.nowMs()) },
    ],
  });
  make(AGENTS, 'node-1', {}, ready('NodeAgentSilent', 'False'));
  make(AGENTS, 'node-2', {}, ready('NodeCordoned', 'False'));
  make(AGENTS, 'node-3', {}, ready('Offering', 'True'));
  make(AGENTS, 'node-4', {}, ready('UsageNotReported', 'False'));
  for (const name of ['node-5', 'node-6']) make(AGENTS, name, {}, ready('AgentSuspect', 'False'));
  expect(health()).toMatchObject({ silentAgents: 2, suspectAgents: 2 });
});

test('does not double-count the guarantees of a role and its child roles', () => {
  all.make(ROLES, 'eng-web', { path: 'eng/web' });
  all.make(ROLES, 'ops', { path: 'ops' });
  all.make(QUOTAS, 'eng', { role: 'eng', guarantees: { cpus: '4' } });
  all.make(QUOTAS, 'eng-web', { role: 'eng/web', guarantees: { cpus: '3' } });
  all.make(QUOTAS, 'ops', { role: 'ops', guarantees: { cpus: '1' } });
  expect(health().guaranteed).toEqual({ cpus: 5000 });
});

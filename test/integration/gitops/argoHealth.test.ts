import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, beforeEach, expect, test } from '@jest/globals';
import { load } from 'js-yaml';
import type { ResourceRef } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  AGENTS,
  CRON_JOBS,
  MAINTENANCE_WINDOWS,
  QUOTAS,
  RESERVATIONS,
  ROLES,
  SERVICE_JOBS,
} from '../../../common/schema/mezzoKinds.ts';
import { ensureAssets } from '../../../local-cluster/assets/ensure.ts';
import { exec } from '../../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { ALL_RESERVATIONS } from '../../../operator/src/reservations/reservationController.ts';
import { ControllersByHand } from '../../support/controllers.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import { ended, OperatorWorld, RUNNING } from '../../support/operatorWorld.ts';

const { data: SCRIPTS } = load(
  readFileSync(join(REPOSITORY, 'gitops/argocd/argocd-cm.yaml'), 'utf8'),
) as { data: { [key: string]: string } };

let lua: string;
let clock: FakeClock;
let all: OperatorWorld;
let operator: ControllersByHand;

beforeAll(async () => {
  ({ lua } = await ensureAssets(['lua']));
}, 20 * 60_000);

beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  operator = new ControllersByHand(all, clock);
  all.node('node-1', { cpu: '4', memory: '8Gi', pods: '20' });
});

function toLua(value: unknown): string {
  if (value === null || value === undefined) return 'nil';
  if (typeof value !== 'object') return JSON.stringify(value);
  if (Array.isArray(value)) return `{${value.map(toLua).join(',')}}`;
  const fields = Object.entries(value).map(([key, field]) => `[${toLua(key)}]=${toLua(field)}`);
  return `{${fields.join(',')}}`;
}

/** Runs the shipped script over the only object of a kind, without Lua's libraries. */
async function healthOf(ref: ResourceRef): Promise<string> {
  const script = SCRIPTS[`resource.customizations.health.mezzo.dev_${ref.kind}`];
  const globals = `{obj = ${toLua([...all.api.all(ref)][0])}, ipairs = ipairs}`;
  const input = `local health = setfenv(function() ${script} end, ${globals})()
    io.write(health.status, ": ", health.message)`;
  return await exec(lua, ['-'], { input });
}

const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };
const JOB = { role: '*', template };
const CRON = { schedule: '0 12 * * *', jobTemplate: { spec: JOB } };
const WINDOW = { start: '2026-06-01T00:00:00Z', durationSeconds: 60, agents: ['node-1'] };

test.each<[string, string, ResourceRef, string, string, object]>([
  ['a Role', 'Healthy', ROLES, 'role', 'node-1', { path: 'web' }],
  ['a Quota whose Role is yet to come', 'Progressing', QUOTAS, 'quota', 'node-1', { role: 'web' }],
  [
    'a Reservation that is too large',
    'Progressing',
    RESERVATIONS,
    'reservation',
    'node-1',
    { role: 'web', agent: 'node-1', resources: { cpus: '9' } },
  ],
  [
    'a suspended CronJob',
    'Healthy',
    CRON_JOBS,
    'cronJob',
    'apps/node-1',
    { ...CRON, suspend: true },
  ],
  [
    'a CronJob that never fires',
    'Degraded',
    CRON_JOBS,
    'cronJob',
    'apps/node-1',
    { ...CRON, schedule: '0 0 30 2 *' },
  ],
  ['a future MaintenanceWindow', 'Healthy', MAINTENANCE_WINDOWS, 'maintenance', 'node-1', WINDOW],
  ['a frozen Agent', 'Healthy', AGENTS, 'agent', 'node-1', { freeze: true }],
])('%s is %s', async (...[, health, ref, controller, key, spec]) => {
  all.make(ref, 'node-1', spec);
  expect(await healthOf(ref)).toMatch(/^Progressing: waiting for the Mezzo operator/);
  if (ref === RESERVATIONS) await operator.reconcile(controller, ALL_RESERVATIONS);
  await operator.reconcile(controller, key);
  expect(await healthOf(ref)).toMatch(new RegExp(`^${health}: (?!waiting for the Mezzo)`));
});

/** Starts the job's Pods, gives them a status, and lets the operator report it. */
async function run(controller: string, status: NonNullable<Pod['status']>): Promise<void> {
  await operator.reconcile(controller, 'apps/job');
  await clock.advance(100);
  const pods = [...all.api.all(PODS)];
  for (const { metadata } of pods) all.report(metadata.name, status);
  for (const waitMs of [2_000, 120_000]) {
    await clock.advance(waitMs);
    await operator.reconcile(controller, 'apps/job');
  }
}

test.each([
  ['runs', RUNNING, /^Progressing: .* 1 run/],
  ['has finished', ended(0, '2026-01-01T00:00:01Z'), /^Healthy: 1 of 1/],
  ['has failed', ended(3, '2026-01-01T00:00:01Z'), /^Degraded: .*exited with 3/],
])('an AdhocJob that %s has the health and message of its state', async (_what, status, health) => {
  all.make(ADHOC_JOBS, 'job', JOB);
  await run('adhocJob', status ?? {});
  expect(await healthOf(ADHOC_JOBS)).toMatch(health);
});

test.each([
  ['is paused', { paused: true }, /^Suspended: /],
  ['goes on', {}, /^Progressing: .*instances run/],
  ['names an unknown revision', { revision: 9 }, /^Degraded: .*not a stored revision/],
])('a healthy ServiceJob changes its health when its update %s', async (_what, update, health) => {
  all.make(SERVICE_JOBS, 'job', JOB);
  await run('serviceJob', RUNNING ?? {});
  expect(await healthOf(SERVICE_JOBS)).toMatch(/^Healthy: /);
  const spec = { update, template: { image: 'app:2' } };
  all.api.patch(SERVICE_JOBS, { name: 'job', namespace: 'apps' }, 'merge', { spec });
  expect(await healthOf(SERVICE_JOBS)).toMatch(/^Progressing: waiting for the Mezzo operator/);
  await operator.reconcile('serviceJob', 'apps/job');
  expect(await healthOf(SERVICE_JOBS)).toMatch(health);
});

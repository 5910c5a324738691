import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { ResourceRef } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import {
  API_VERSION,
  CRON_JOBS,
  MAINTENANCE_WINDOWS,
  ROLES,
  SERVICE_JOBS,
  STAGES,
  type StageObject,
} from '../../../common/schema/mezzoKinds.ts';
import { until } from '../../../test/support/apiHarness.ts';
import { ConsoleHarness, type Person } from '../../../test/support/consoleHarness.ts';
import { ended, taskPod } from '../../../test/support/operatorWorld.ts';
import type { Overview } from '../../wire.ts';

let all: ConsoleHarness;

beforeAll(async () => {
  all = await ConsoleHarness.start({ may: (user) => user !== 'ana' });
});
afterAll(() => all.stop());

function create(ref: ResourceRef, name: string, parts: { spec: object; status?: object }): void {
  const { spec, status = {} } = parts;
  const metadata = ref === STAGES ? { name } : { name, namespace: 'apps' };
  const object = { apiVersion: API_VERSION, kind: ref.kind, metadata, spec };
  all.operator.api.create(ref, object);
  all.operator.api.patch(ref, metadata, 'merge', { status }, { subresource: 'status' });
}

/** Lets the operator find a cycle of bases, and skips the 30 s after which it sets Stalled. */
async function createStalledCycle(): Promise<void> {
  const { api } = all.operator;
  const key = { name: 'stage-a' };
  for (const [name, base] of Object.entries({ 'stage-a': 'stage-b', 'stage-b': 'stage-a' }))
    create(STAGES, name, { spec: { base, owner: 'ben', role: 'eng' } });
  const ready = () =>
    (api.get(STAGES, key) as StageObject).status?.conditions?.find(({ type }) => type === 'Ready');
  await until('the cycle', () => ready()?.reason === 'BaseCycle', 60_000);
  const conditions = [ready(), { ...ready(), type: 'Stalled', status: 'True' }];
  api.patch(STAGES, key, 'merge', { status: { conditions } }, { subresource: 'status' });
}

async function problemsOf(person: Person): Promise<readonly string[]> {
  const { problems } = await person.get<Overview>('overview');
  return problems.map(({ title, link }) => `${title}: ${link.path}`);
}

test('failed runs, failing receivers and stalled stages reach those who may see them', async () => {
  const notify = [{ name: 'chat', url: 'https://not-allowed.test' }];
  const spec = { role: 'eng', template: { image: 'app:1', resources: { cpus: '1' } } };
  all.operator.make(ROLES, 'eng', { path: 'eng', notify });
  create(SERVICE_JOBS, 'web', { spec: { ...spec, instances: 0, notify } });
  const at = '2020-01-01T00:00:00Z';
  await createStalledCycle();
  create(CRON_JOBS, 'report', {
    spec: { schedule: '0 0 29 2 *', jobTemplate: { spec } },
    status: { lastRunTime: at, lastRun: { name: 'report-1', createdAt: at, result: 'Failed' } },
  });
  const admin = await all.login({ token: 'admin' });
  const ana = await all.login({ token: 'ana' });
  const expected = [
    'Run failed: jobs/CronJob/apps/report',
    'Receiver failing: roles/eng',
    'Receiver failing: jobs/ServiceJob/apps/web',
    'Preview environment stalled: stages',
  ];
  for (const problem of expected)
    await until(problem, async () => (await problemsOf(admin)).includes(problem), 60_000);
  expect((await problemsOf(ana)).filter((problem) => expected.includes(problem))).toEqual([]);
});

test('says how many roles it leaves out, and counts no Pod that has ended', async () => {
  const { api } = all.operator;
  for (let at = 0; at < 14; at += 1) all.operator.make(ROLES, `team-${at}`, { path: `team-${at}` });
  const { metadata } = api.create(PODS, taskPod({ metadata: { finalizers: ['test/keep'] } }));
  api.patch(PODS, metadata, 'merge', { status: ended(0) }, { subresource: 'status' });
  const admin = await all.login({ token: 'admin' });
  const overview = () => admin.get<Overview>('overview');
  await until('the roles', async () => ((await overview()).counts.roles ?? 0) >= 14, 60_000);
  const { roles, moreRoles, counts } = await overview();
  expect([roles.length + moreRoles, counts.tasks]).toEqual([counts.roles, 0]);
  expect(await (await admin.fetch('tasks')).text()).toContain(metadata.name);
});

test('reports a drain that left tasks behind for a day after its end', async () => {
  const { api } = all.operator;
  const ready = {
    type: 'Ready',
    status: 'False',
    reason: 'EndedUndrained',
    message: 'never moved',
  };
  for (const hours of [23, 25]) {
    const start = new Date(api.clock.nowMs() - hours * 3_600_000).toISOString();
    const spec = { agents: ['node-1'], start, durationSeconds: 60 };
    const metadata = { name: `before-${hours}` };
    all.operator.make(MAINTENANCE_WINDOWS, metadata.name, spec);
    const conditions = [{ ...ready, lastTransitionTime: start }];
    const status = { phase: 'Done', observedGeneration: 1, conditions };
    api.patch(MAINTENANCE_WINDOWS, metadata, 'merge', { status }, { subresource: 'status' });
  }
  const admin = await all.login({ token: 'admin' });
  const windows = async () =>
    (await admin.get<Overview>('overview')).problems
      .filter(({ link }) => link.path === 'maintenance')
      .map(({ about }) => about);
  await until('a window', async () => (await windows()).length > 0, 60_000);
  expect(await windows()).toEqual(['MaintenanceWindow before-23']);
});

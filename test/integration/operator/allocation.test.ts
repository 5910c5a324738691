import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import {
  AGENTS,
  type AgentObject,
  MAINTENANCE_WINDOWS,
  type MaintenanceWindowObject,
  QUOTAS,
  type QuotaObject,
  RESERVATIONS,
  type ReservationObject,
  ROLES,
  type RoleObject,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../../common/schema/mezzoKinds.ts';
import { eventually, NAMESPACE, OperatorCluster, template } from './operatorCluster.ts';

let all: OperatorCluster;

/** Two nodes of 2 CPUs each. */
beforeAll(async () => {
  all = await OperatorCluster.start();
  await all.make(ROLES, 'eng', { path: 'eng' });
  await all.make(ROLES, 'eng-web', { path: 'eng/web' });
  await all.make(ROLES, 'rival', { path: 'rival', weight: 100 });
  await all.make(QUOTAS, 'eng', { role: 'eng', limits: { cpus: '4', mem: '8Gi' } });
  await all.startOperator();
}, 240_000);
afterAll(async () => {
  await all?.stop();
}, 60_000);

const job = (name: string, spec: object): Promise<ServiceJobObject> =>
  all.make<ServiceJobObject>(SERVICE_JOBS, name, { role: 'eng/web', ...spec });

const on = (agent: string) => ({
  constraints: [{ attribute: 'hostname', operator: 'In', values: [agent] }],
});

/** Cleans up after every test, whether it passed or failed. */
afterEach(async () => {
  const windows = await all.kube.list(MAINTENANCE_WINDOWS, {});
  for (const { metadata } of windows.items) await all.remove(MAINTENANCE_WINDOWS, metadata.name);
  const jobs = await all.kube.list(SERVICE_JOBS, { namespace: NAMESPACE });
  for (const { metadata } of jobs.items) await all.remove(SERVICE_JOBS, metadata.name);
  for (const { metadata } of jobs.items)
    await eventually(`no Pod of ${metadata.name}`, async () =>
      (await all.podsOf(metadata.name)).length === 0 ? true : undefined,
    );
}, 60_000);

describe('resource amounts in status', () => {
  test('the statuses of Role, Quota and Agent report consistent amounts for the same tasks', async () => {
    await job('sum', { instances: 3, template: template('250m') });
    await all.running('sum', 3);
    await eventually('the figures to arrive', async () => {
      const web = await all.get<RoleObject>(ROLES, 'eng-web');
      const eng = await all.get<RoleObject>(ROLES, 'eng');
      const quota = await all.get<QuotaObject>(QUOTAS, 'eng');
      const { items } = await all.kube.list<AgentObject>(AGENTS, {});
      const tasks = items.reduce((total, agent) => total + (agent.status?.tasks ?? 0), 0);
      expect(web.status).toMatchObject({ allocated: { cpus: '750m', mem: '192Mi' }, tasks: 3 });
      expect(eng.status).toMatchObject({
        allocated: { cpus: '750m', mem: '192Mi' },
        tasks: 3,
        dominantShare: '18.8%',
      });
      expect(quota.status).toMatchObject({
        consumed: { cpus: '750m', mem: '192Mi' },
        headroom: { cpus: '3250m', mem: '8000Mi' },
      });
      expect(items.map((agent) => agent.metadata.name).toSorted()).toEqual([
        'mezzo-fake-1',
        'mezzo-fake-2',
      ]);
      expect(items.map((agent) => agent.status?.capacity?.['cpus'])).toEqual(['2', '2']);
      expect(tasks).toBe(3);
      return true;
    });
    const columns = await all.cluster.kubectl(['get', 'mrole,mquota,magent']);
    expect(columns).toMatch(/quota\.mezzo\.dev\/eng +eng +4 +8Gi +750m +192Mi +True +False/);
    expect(columns).toMatch(/role\.mezzo\.dev\/eng-web +eng\/web +1 +18\.8% +750m +192Mi .* True/);
    expect(columns).toMatch(/agent\.mezzo\.dev\/mezzo-fake-1 +Shared +false +2 +6Gi .* True/);
  }, 90_000);

  test('of two Roles with the same path, the older keeps the path and the newer reports DuplicatePath', async () => {
    await all.make(ROLES, 'web-again', { path: 'eng/web', weight: 7 });
    const condition = await all.condition(ROLES, 'web-again', {
      type: 'Ready',
      reason: 'DuplicatePath',
    });
    expect(condition.message).toBe(
      'spec.path `eng/web` is already taken by the older Role eng-web; delete one of the two',
    );
    await all.remove(ROLES, 'web-again');
  }, 60_000);
});

describe('preemption', () => {
  test('a production task preempts the preemptible task whose loss costs least, and events record the preemption', async () => {
    // Make `cheap` older by at least a second, to show that it is chosen for its low priority and
    // not for its age.
    await job('cheap', { tier: 'preemptible', template: template('1') });
    await all.running('cheap', 1);
    await new Promise((resolve) => setTimeout(resolve, 1_100));
    await job('batch', {
      tier: 'preemptible',
      priority: 10,
      instances: 3,
      template: template('1'),
    });
    await all.running('batch', 3);
    await job('front', { tier: 'production', template: template('1') });
    await all.running('front', 1);
    const record = await eventually('the record to be completed', async () => {
      const { status } = await all.get<ServiceJobObject>(SERVICE_JOBS, 'front');
      return status?.preemptions?.find((preemption) => preemption.phase === 'Completed');
    });
    expect(record).toMatchObject({
      preemptor: 'ServiceJob/team/front',
      instance: 0,
      rule: 'TierAboveVictims',
      resources: { cpus: '1', mem: '64Mi' },
      victims: [{ job: 'ServiceJob/team/cheap', role: 'eng/web' }],
    });
    const victim = await all.get<ServiceJobObject>(SERVICE_JOBS, 'cheap');
    expect(victim.status?.preempted).toMatchObject([
      { id: record.id, pod: record.victims[0]?.pod, by: 'ServiceJob/team/front' },
    ]);
    await all.running('batch', 3);
    await eventually('events on both', async () => {
      const front = (await all.notesOn('front')).join('\n');
      const cheap = (await all.notesOn('cheap')).join('\n');
      expect(front).toMatch(
        /PreemptionStarted: evicts team\/cheap-\S+ to free capacity on mezzo-fake-\d for instance 0/,
      );
      expect(front).toMatch(/PreemptionCompleted: instance 0 was placed on mezzo-fake-\d/);
      expect(cheap).toMatch(
        /Warning TaskPreempted: instance \d on mezzo-fake-\d was preempted by ServiceJob\/team\/front/,
      );
      return true;
    });
    await all.pending(
      'cheap',
      /^0 of 1 instances run, 1 waits: role eng is at its limit: cpus limit 4/,
    );
  }, 120_000);

  test("the victim's resources are held for the preemptor while other jobs compete for them", async () => {
    const slow = { killGraceSeconds: 5 };
    await job('old', { tier: 'preemptible', template: template('2', slow), ...on('mezzo-fake-1') });
    await all.running('old', 1);
    await job('vip', { tier: 'production', template: template('2'), ...on('mezzo-fake-1') });
    // As soon as the preemption is recorded in status, many small tasks request the same agent.
    await eventually(
      'the intent',
      async () => (await all.get<ServiceJobObject>(SERVICE_JOBS, 'vip')).status?.preemptions?.[0],
    );
    // This role has no allocations and a high weight, so it would be offered any resources that are
    // not held.
    await job('small', {
      role: 'rival',
      tier: 'preemptible',
      instances: 8,
      template: template('250m'),
      ...on('mezzo-fake-1'),
    });
    await all.running('vip', 1);
    await all.pending(
      'small',
      /none of 2 nodes fits; 1 node breaks the constraint on hostname; 1 node has too little cpus free/,
    );
  }, 120_000);
});

describe('maintenance', () => {
  const open = (mode: string) => ({
    agents: ['mezzo-fake-1'],
    start: new Date(Date.now() - 60_000).toISOString(),
    durationSeconds: 3600,
    mode,
  });

  test('Freeze keeps running tasks and starts no new tasks on the agent', async () => {
    await job('stay', { template: template('100m'), ...on('mezzo-fake-1') });
    const [before] = await all.running('stay', 1);
    await all.make(MAINTENANCE_WINDOWS, 'freeze', open('Freeze'));
    const condition = await all.condition(MAINTENANCE_WINDOWS, 'freeze', {
      type: 'Ready',
      reason: 'Frozen',
    });
    expect(condition.message).toBe('1 node(s) accept no new tasks; the Pods there keep running');
    await job('late', { template: template('100m'), ...on('mezzo-fake-1') });
    await all.pending('late', /1 node is in a maintenance window/);
    expect((await all.running('stay', 1))[0]?.metadata.uid).toBe(before?.metadata.uid);
    await all.remove(MAINTENANCE_WINDOWS, 'freeze');
    await all.running('late', 1);
  }, 90_000);

  test('Drain moves the tasks to another agent', async () => {
    // Fill the other agent, so that both instances start on the first.
    await job('full', { template: template('2'), ...on('mezzo-fake-2') });
    await all.running('full', 1);
    await job('move', { instances: 2, template: template('100m') });
    const before = await all.running('move', 2);
    expect(before.map((pod) => pod.spec.nodeName)).toEqual(['mezzo-fake-1', 'mezzo-fake-1']);
    await all.remove(SERVICE_JOBS, 'full');
    await all.make(MAINTENANCE_WINDOWS, 'drain', open('Drain'));
    await all.condition(MAINTENANCE_WINDOWS, 'drain', { type: 'Ready', reason: 'Drained' });
    const pods = await all.running('move', 2);
    expect(pods.map((pod) => pod.spec.nodeName)).toEqual(['mezzo-fake-2', 'mezzo-fake-2']);
    const window = await all.get<MaintenanceWindowObject>(MAINTENANCE_WINDOWS, 'drain');
    expect(window.status).toMatchObject({
      phase: 'Active',
      agents: [{ name: 'mezzo-fake-1', state: 'Drained', tasksLeft: 0 }],
    });
  }, 90_000);
});

describe('a Reservation', () => {
  test('is bound to an agent, and only its own role can use the reserved resources', async () => {
    await all.make(ROLES, 'ops', { path: 'ops' });
    await all.make(RESERVATIONS, 'kept', {
      role: 'ops',
      resources: { cpus: '1500m', mem: '1Gi' },
      agent: 'mezzo-fake-1',
      ttlSeconds: 3600,
    });
    const condition = await all.condition(RESERVATIONS, 'kept', { type: 'Ready', reason: 'Bound' });
    expect(condition.message).toBe('bound on mezzo-fake-1');
    const kept = await all.get<ReservationObject>(RESERVATIONS, 'kept');
    expect(kept.status).toMatchObject({ agents: ['mezzo-fake-1'], boundCount: 1 });
    expect(Date.parse(kept.status?.expiresAt ?? '')).toBe(
      Date.parse(kept.metadata.creationTimestamp ?? '') + 3_600_000,
    );
    await job('outside', { template: template('1'), ...on('mezzo-fake-1') });
    await all.pending(
      'outside',
      /1 node has capacity that is reserved for role ops \(nearest: mezzo-fake-1, which lacks 500m cpus\)/,
    );
    await job('inside', { role: 'ops', template: template('1'), ...on('mezzo-fake-1') });
    await all.running('inside', 1);
    await all.remove(RESERVATIONS, 'kept');
    await all.running('outside', 1);
  }, 90_000);
});

describe('limits per tier', () => {
  test('block only tasks of the limited tier, and the job reports why its tasks wait', async () => {
    await all.make(ROLES, 'lab', { path: 'lab', weight: 1.5, sorter: 'random' });
    await all.make(QUOTAS, 'lab', {
      role: 'lab',
      tierLimits: [{ tier: 'preemptible', limits: { cpus: '500m' } }],
    });
    await all.condition(QUOTAS, 'lab', { type: 'Ready', reason: 'InEffect' });
    const spare = { role: 'lab', tier: 'preemptible', template: template('250m') };
    await job('spare', { ...spare, instances: 3 });
    await all.running('spare', 2);
    await all.pending(
      'spare',
      'limits tier preemptible of role lab to cpus 500m: its tasks hold 500m and one more needs 250m',
    );

    await job('sure', { role: 'lab', tier: 'production', template: template('1') });
    await all.running('sure', 1);
    await eventually('the figures of the tier', async () => {
      const quota = await all.get<QuotaObject>(QUOTAS, 'lab');
      expect(quota.status?.tiers).toMatchObject([
        { tier: 'preemptible', consumed: { cpus: '500m' }, headroom: { cpus: '0' } },
      ]);
      return true;
    });
    const role = await all.condition(ROLES, 'lab', { type: 'Ready', reason: 'InEffect' });
    expect(role.message).toContain('take turns at random by weight');
    expect(await all.cluster.kubectl(['get', 'mrole', 'lab'])).toMatch(/lab +lab +1\.5 /);
    await all.remove(QUOTAS, 'lab');
    await all.running('spare', 3);
  }, 90_000);
});

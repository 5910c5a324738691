import { beforeEach, describe, expect, test } from '@jest/globals';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  CRON_JOBS,
  type CronJobObject,
  ROLES,
} from '../../../../common/schema/mezzoKinds.ts';
import { directClient } from '../../../../test/support/fakeApi/directTransport.ts';
import { kubeError } from '../../../../test/support/fakeApi/errors.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import {
  EventList,
  ended,
  OperatorWorld,
  PULL_FAILS,
  RUNNING,
  taskPod,
} from '../../../../test/support/operatorWorld.ts';
import { Channel } from '../../runtime/controller.ts';
import type { WorkResult } from '../../runtime/workQueue.ts';
import { PodTrials } from '../../workloads/podTrials.ts';
import { createCronJobController } from './cronJobController.ts';

type Spec = CronJobObject['spec'];

/** The clock begins at 2026-01-01T00:00:00Z, minute 29453760. */
let clock: FakeClock;
let all: OperatorWorld;
let events: EventList;

beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  events = new EventList();
  all.make(ROLES, 'web', { path: 'web' });
});

const make = (more: Partial<Spec> = {}): void => {
  all.make(CRON_JOBS, 'tick', {
    schedule: '*/5 * * * *',
    jobTemplate: {
      labels: { team: 'a' },
      spec: { role: 'web', template: { image: 'app:1', resources: { cpus: '1' } } },
    },
    ...more,
  });
};
const reconcile = async (kube = all.kube): Promise<WorkResult> =>
  await createCronJobController({
    world: all.world,
    kube,
    clock,
    recorder: events,
    trials: new PodTrials({ kube, clock }),
    sizing: { reported: () => undefined, forget: () => undefined },
    jobChanges: new Channel(),
  }).reconcile('apps/tick');
const cron = (): CronJobObject =>
  all.api.get(CRON_JOBS, { name: 'tick', namespace: 'apps' }) as CronJobObject;
const runs = (): AdhocJobObject[] => [...all.api.all(ADHOC_JOBS)] as AdhocJobObject[];
const names = (): string[] =>
  runs()
    .map((run) => run.metadata.name)
    .toSorted();
const endRun = (name: string, result: 'Succeeded' | 'Failed'): void => {
  const run = all.api.get(ADHOC_JOBS, { name, namespace: 'apps' }) as AdhocJobObject;
  const finishedAt = new Date(clock.nowMs()).toISOString();
  all.api.update(
    ADHOC_JOBS,
    { ...run, status: { ...run.status, result, finishedAt } } as AdhocJobObject,
    { subresource: 'status' },
  );
};

const runOf = (name: string): AdhocJobObject =>
  all.api.get(ADHOC_JOBS, { name, namespace: 'apps' }) as AdhocJobObject;
/** The Pod of a run's only instance. */
const podOf = (name: string, status: Pod['status']): void => {
  const jobUid = runOf(name).metadata.uid ?? '';
  all.pod(taskPod({ job: name, jobUid, kind: 'AdhocJob', status }));
};
const setRunStatus = (name: string, status: AdhocJobObject['status']): void => {
  all.api.update(ADHOC_JOBS, { ...runOf(name), status } as AdhocJobObject, {
    subresource: 'status',
  });
};
const setSpec = (spec: object): void => {
  all.api.patch(CRON_JOBS, { name: 'tick', namespace: 'apps' }, 'merge', { spec });
};
const ready = (): unknown =>
  cron().status?.conditions?.find((condition) => condition.type === 'Ready');

describe('a schedule', () => {
  test('requeues the CronJob for its next scheduled time', async () => {
    make();
    expect(await reconcile()).toEqual({ kind: 'requeueAfter', delayMs: 300_000 });
    expect(runs()).toEqual([]);
    expect(cron().status).toMatchObject({
      nextScheduleTime: '2026-01-01T00:05:00Z',
      active: [],
      activeCount: 0,
      missed: 0,
      conditions: [
        {
          type: 'Ready',
          status: 'True',
          reason: 'Scheduled',
          message: 'next run at 2026-01-01T00:05:00Z',
        },
      ],
    });
    expect(cron().status).not.toHaveProperty('lastScheduleTime');
  });
  test('reports that the operator may not create a run, and starts the run once the permission is restored', async () => {
    make();
    await reconcile();
    await clock.advance(300_000);
    const refusal =
      'adhocjobs.mezzo.dev is forbidden: User "mezzo" cannot create resource "adhocjobs" in API group "mezzo.dev" in the namespace "apps"';
    const limited = directClient(all.api, 'mezzo', (what) =>
      what.startsWith('create adhocjobs') ? refusal : undefined,
    );
    await expect(reconcile(limited)).rejects.toThrow('forbidden');
    expect(ready()).toMatchObject({
      status: 'False',
      reason: 'Forbidden',
      message: expect.stringContaining('Mezzo may not create adhocjobs in namespace apps'),
    });
    await reconcile();
    expect(runs()).toHaveLength(1);
    expect(ready()).toMatchObject({ status: 'True' });
  });
  test('reports that a policy refuses its runs', async () => {
    make();
    await reconcile();
    await clock.advance(300_000);
    const create = () => Promise.reject(kubeError('invalid', 'runs need the label team'));
    await expect(reconcile(Object.assign(directClient(all.api), { create }))).rejects.toThrow(
      'label team',
    );
    expect(ready()).toMatchObject({
      status: 'False',
      reason: 'Refused',
      message: expect.stringContaining('runs need the label team'),
    });
  });
  test('is rechecked at least every ten minutes, because the clock may jump', async () => {
    make({ schedule: '0 0 1 * *' });
    expect(await reconcile()).toEqual({ kind: 'requeueAfter', delayMs: 600_000 });
  });
  test('reports InvalidSchedule and starts nothing if it is invalid', async () => {
    make({ schedule: '0 0 30 2 *' });
    expect(await reconcile()).toEqual({ kind: 'awaitChange' });
    expect(cron().status?.conditions).toMatchObject([
      {
        type: 'Ready',
        status: 'False',
        reason: 'InvalidSchedule',
        message: 'spec.schedule `0 0 30 2 *` never fires: none of its months has such a day',
      },
      { type: 'Stalled' },
    ]);
    expect(runs()).toEqual([]);
  });
  test('reports Suspended and counts missed runs while it is suspended', async () => {
    make({ suspend: true });
    await clock.advance(600_000);
    await reconcile();
    expect(runs()).toEqual([]);
    expect(cron().status).toMatchObject({
      missed: 2,
      skipped: 0,
      conditions: [{ reason: 'Suspended', status: 'True' }],
    });
    expect(events.lines).toEqual([
      'tick: Warning CronMissed: 2 scheduled start(s) were missed and will not run late: spec.suspend is true',
    ]);
  });
});

describe('a run', () => {
  test('is an AdhocJob built from the template, named after its scheduled minute and owned by the CronJob', async () => {
    make();
    await clock.advance(300_000);
    await reconcile();
    expect(runs()).toMatchObject([
      {
        metadata: {
          name: 'tick-29453765',
          labels: { team: 'a', 'mezzo.dev/cron-job': 'tick' },
          annotations: { 'mezzo.dev/scheduled-at': '2026-01-01T00:05:00Z' },
          ownerReferences: [
            { kind: 'CronJob', name: 'tick', uid: cron().metadata.uid, controller: true },
          ],
        },
        spec: { role: 'web', template: { image: 'app:1' } },
      },
    ]);
    expect(cron().status).toMatchObject({
      lastScheduleTime: '2026-01-01T00:05:00Z',
      nextScheduleTime: '2026-01-01T00:10:00Z',
      active: ['tick-29453765'],
      activeCount: 1,
    });
    expect(events.lines).toEqual([
      'tick: Normal RunStarted: started tick-29453765 for 2026-01-01T00:05:00Z',
    ]);
  });
  test.each([
    ['while it is active', () => undefined],
    ['when it has ended', () => endRun('tick-29453765', 'Succeeded')],
  ])("is not started twice after the CronJob's status was lost: %s", async (_when, then) => {
    make();
    await clock.advance(300_000);
    await reconcile();
    then();
    const { status: _lost, ...bare } = cron();
    all.api.update(CRON_JOBS, { ...bare, status: {} } as CronJobObject, { subresource: 'status' });
    await reconcile();
    expect(names()).toEqual(['tick-29453765']);
    expect(cron().status?.missed).toBe(0);
  });
  test('is started only for the latest time scheduled during an outage, and the earlier times count as missed', async () => {
    make();
    await clock.advance(17 * 60_000);
    await reconcile();
    expect(names()).toEqual(['tick-29453775']);
    expect(cron().status).toMatchObject({ missed: 2, skipped: 2 });
  });
  test('sets lastSuccessfulTime when it succeeds', async () => {
    make();
    await clock.advance(300_000);
    await reconcile();
    await clock.advance(7_000);
    endRun('tick-29453765', 'Succeeded');
    await reconcile();
    expect(cron().status).toMatchObject({
      active: [],
      lastSuccessfulTime: '2026-01-01T00:05:07.000Z',
    });
  });
});

/** Makes a second run due while the first is still active. */
async function collide(collisionPolicy: Spec['collisionPolicy']): Promise<void> {
  make(collisionPolicy === undefined ? {} : { collisionPolicy });
  await clock.advance(300_000);
  await reconcile();
  podOf('tick-29453765', RUNNING);
  await clock.advance(300_000);
  await reconcile();
}

describe('a run that is due while another is active', () => {
  test('is skipped and reported in an event under the CancelNew policy', async () => {
    await collide('CancelNew');
    expect(names()).toEqual(['tick-29453765']);
    expect(events.lines.at(-1)).toBe(
      'tick: Warning CronSkippedCollision: 1 run(s) not started: an earlier run is still active (spec.collisionPolicy CancelNew)',
    );
    expect(cron().status).toMatchObject({ missed: 1, skipped: 1 });
  });
  test('runs concurrently with the active run under the Allow policy', async () => {
    await collide('Allow');
    expect(names()).toEqual(['tick-29453765', 'tick-29453770']);
  });
  test('waits until the last Pod of the stopped run has ended under the KillExisting policy', async () => {
    await collide('KillExisting');
    expect(names()).toEqual(['tick-29453765']);
    expect(runOf('tick-29453765').status).toMatchObject({
      result: 'Failed',
      finishedAt: '2026-01-01T00:10:00Z',
      conditions: [
        {
          type: 'Succeeded',
          status: 'False',
          reason: 'Stopped',
          message:
            'it was still running when the next run was due (spec.collisionPolicy KillExisting)',
        },
        { type: 'Stalled' },
      ],
    });
    expect(events.lines.at(-1)).toBe(
      'tick: Warning RunStopped: stopped run tick-29453765: it was still running when the next run was due (spec.collisionPolicy KillExisting)',
    );
    expect(cron().status).toMatchObject({
      waitingScheduleTime: '2026-01-01T00:10:00Z',
      active: ['tick-29453765'],
    });
    await clock.advance(20_000);
    expect(await reconcile()).toEqual({ kind: 'requeueAfter', delayMs: 1_000 });
    expect(names()).toEqual(['tick-29453765']);
    expect(cron().status?.active).toEqual(['tick-29453765']);
    const pod = all.api.get(PODS, { name: 'tick-29453765-0-0', namespace: 'apps' });
    all.api.update(PODS, { ...pod, status: { phase: 'Failed' } } as never, {
      subresource: 'status',
    });
    await reconcile();
    expect(names()).toEqual(['tick-29453765', 'tick-29453770']);
    expect(cron().status).toMatchObject({ active: ['tick-29453770'] });
    expect(cron().status).not.toHaveProperty('waitingScheduleTime');
    expect(cron().status?.missed).toBe(0);
  });
});

test('a run that got its Pod late has the usual time to create its container', async () => {
  make();
  await clock.advance(300_000);
  await reconcile();
  await clock.advance(120_000);
  const jobUid = runOf('tick-29453765').metadata.uid ?? '';
  const pod = taskPod({
    job: 'tick-29453765',
    jobUid,
    kind: 'AdhocJob',
    status: { phase: 'Pending' },
  });
  all.pod({ ...pod, metadata: { ...pod.metadata, creationTimestamp: '2026-01-01T00:07:00Z' } });
  const condition = { type: 'Succeeded', status: 'Unknown', lastTransitionTime: 'now' } as const;
  setRunStatus('tick-29453765', {
    conditions: [{ ...condition, reason: 'InstancesStarting', message: 'ContainerCreating' }],
  });
  await clock.advance(2_000);
  await reconcile();
  expect(ready()).toMatchObject({ status: 'True' });
  await clock.advance(60_000);
  await reconcile();
  expect(ready()).toMatchObject({ status: 'False', reason: 'RunCannotStart' });
});

const PULL_ERROR = 'instance 0 on node-1: ImagePullBackOff: Back-off pulling image "app:1"';

describe('a run that cannot start', () => {
  beforeEach(async () => {
    make();
    await clock.advance(300_000);
    await reconcile();
    podOf('tick-29453765', PULL_FAILS);
    const condition = { type: 'Succeeded', status: 'Unknown', lastTransitionTime: 'now' } as const;
    setRunStatus('tick-29453765', {
      conditions: [{ ...condition, reason: 'ImagePullBackOff', message: PULL_ERROR }],
    });
    await reconcile();
  });
  test('is reported in the Ready condition', () => {
    expect(ready()).toMatchObject({
      status: 'False',
      reason: 'RunCannotStart',
      message: `run tick-29453765 cannot start: ${PULL_ERROR}; next run at 2026-01-01T00:10:00Z`,
    });
  });
  test('is replaced by the next run, which uses the corrected template', async () => {
    setSpec({ jobTemplate: { spec: { template: { image: 'app:2' } } } });
    await reconcile();
    expect(ready()).toMatchObject({ status: 'True', message: 'next run at 2026-01-01T00:10:00Z' });
    await clock.advance(300_000);
    await reconcile();
    expect(runOf('tick-29453765').status).toMatchObject({
      result: 'Failed',
      conditions: [{ reason: 'NeverStarted' }, { type: 'Stalled' }],
    });
    all.report('tick-29453765-0-0', { phase: 'Failed' });
    await reconcile();
    expect(runOf('tick-29453770').spec.template?.image).toBe('app:2');
    expect(cron().status).toMatchObject({ active: ['tick-29453770'], missed: 1 });
  });
  test('stays reported in the Ready condition until the next run has started', async () => {
    await clock.advance(300_000);
    await reconcile();
    all.report('tick-29453765-0-0', { phase: 'Failed' });
    await reconcile();
    expect(names()).toEqual(['tick-29453765', 'tick-29453770']);
    expect(ready()).toMatchObject({ status: 'False', reason: 'RunCannotStart' });
  });
});

test('a run waiting for capacity is not replaced by later runs until the template changes', async () => {
  make();
  await clock.advance(300_000);
  await reconcile();
  await clock.advance(300_000);
  await reconcile();
  expect(names()).toEqual(['tick-29453765']);
  setSpec({ jobTemplate: { spec: { template: { resources: { cpus: '500m' } } } } });
  await clock.advance(300_000);
  await reconcile();
  await reconcile();
  expect(names()).toEqual(['tick-29453765', 'tick-29453775']);
  expect(runOf('tick-29453765').status?.result).toBe('Failed');
});

test('a run that KillExisting stops before it has a Pod counts as missed, once', async () => {
  make({ collisionPolicy: 'KillExisting' });
  for (const waitMs of [300_000, 300_000, 1_000, 1_000]) {
    await clock.advance(waitMs);
    await reconcile();
  }
  expect(cron().status).toMatchObject({
    active: ['tick-29453770'],
    missed: 1,
    skipped: 1,
    lastSkip: { cause: expect.stringContaining('run tick-29453765 never started: it had not') },
  });
});

test('an invalid template is reported immediately, and the due run waits until it is fixed', async () => {
  make({
    jobTemplate: { spec: { role: 'nosuch', template: { image: 'a', resources: { cpus: '1' } } } },
  });
  await reconcile();
  expect(ready()).toMatchObject({
    status: 'False',
    reason: 'RoleNotFound',
    message: expect.stringMatching(/^spec\.jobTemplate\.spec\.role `nosuch` does not exist/),
  });
  await clock.advance(300_000);
  await reconcile();
  expect(names()).toEqual([]);
  all.make(ROLES, 'nosuch', { path: 'nosuch' });
  await reconcile();
  expect(names()).toEqual(['tick-29453765']);
});

test("the last run's failure is reported together with the next scheduled time", async () => {
  make();
  await clock.advance(300_000);
  await reconcile();
  setRunStatus('tick-29453765', {
    result: 'Failed',
    startedAt: '2026-01-01T00:05:02Z',
    conditions: [
      {
        type: 'Succeeded',
        status: 'False',
        reason: 'InstancesFailed',
        message: '0 of 1 instances finished',
        lastTransitionTime: 'now',
      },
    ],
  });
  await reconcile();
  expect(ready()).toMatchObject({
    status: 'True',
    message:
      'next run at 2026-01-01T00:10:00Z; run tick-29453765 failed: 0 of 1 instances finished',
  });
});

test('a finished run does not block the next run even if its end is not recorded yet, as after a leader change', async () => {
  make();
  await clock.advance(300_000);
  await reconcile();
  podOf('tick-29453765', ended(0, '2026-01-01T00:06:00Z', '2026-01-01T00:05:01Z'));
  await clock.advance(300_000);
  await reconcile();
  expect(names()).toEqual(['tick-29453765', 'tick-29453770']);
  expect(cron().status?.active).toEqual(['tick-29453770']);
});

test('with catchUp set to All, every missed run is started in sequence', async () => {
  make({ catchUp: 'All' });
  await clock.advance(12 * 60_000);
  await reconcile();
  expect(names()).toEqual(['tick-29453765']);
  expect(cron().status?.waitingScheduleTime).toBe('2026-01-01T00:10:00Z');
  endRun('tick-29453765', 'Succeeded');
  await reconcile();
  expect(names()).toEqual(['tick-29453765', 'tick-29453770']);
  expect(cron().status).toMatchObject({ missed: 0 });
  expect(cron().status).not.toHaveProperty('waitingScheduleTime');
});

describe('a changed schedule', () => {
  test('starts no run for scheduled times before the change', async () => {
    make({ schedule: '0 0 1 1 *' });
    await reconcile();
    await clock.advance(7 * 60_000);
    setSpec({ schedule: '5 0 * * *' });
    await reconcile();
    await reconcile();
    expect(names()).toEqual([]);
    expect(cron().status).toMatchObject({
      nextScheduleTime: '2026-01-02T00:05:00Z',
      scheduleSince: '2026-01-01T00:07:00Z',
      missed: 0,
    });
  });
  test('starts no run for past scheduled times when only the time zone changes', async () => {
    make({ schedule: '5 1 * * *' });
    await reconcile();
    await clock.advance(7 * 60_000);
    setSpec({ timeZone: 'Europe/Zurich' });
    await reconcile();
    expect(names()).toEqual([]);
  });
  test('loses no run if fields other than the schedule changed during an outage', async () => {
    make();
    await reconcile();
    await clock.advance(7 * 60_000);
    setSpec({ catchUp: 'All' });
    await reconcile();
    expect(names()).toEqual(['tick-29453765']);
  });
  test.each([
    ['an unedited CronJob starts its missed run', 1, ['tick-29453765']],
    ['an edited CronJob starts no missed run', 2, []],
  ])('after an upgrade from a release that did not record the schedule, %s', async (...row) => {
    const [, generation, expected] = row;
    make();
    await clock.advance(7 * 60_000);
    if (generation === 2) setSpec({ schedule: '*/5 * * * 0-6' });
    all.api.update(
      CRON_JOBS,
      { ...cron(), status: { observedGeneration: 1, missed: 0 } } as CronJobObject,
      { subresource: 'status' },
    );
    await reconcile();
    expect(names()).toEqual(expected);
  });
});

test('a future lastScheduleTime left by a wrong clock does not stop new runs', async () => {
  make();
  await reconcile();
  const status = { ...cron().status, lastScheduleTime: '2027-01-01T00:00:00Z' };
  all.api.update(CRON_JOBS, { ...cron(), status } as CronJobObject, { subresource: 'status' });
  await reconcile();
  expect(cron().status?.nextScheduleTime).toBe('2026-01-01T00:05:00Z');
  expect(cron().status).not.toHaveProperty('lastScheduleTime');
  await clock.advance(300_000);
  await reconcile();
  expect(names()).toEqual(['tick-29453765']);
});

test('keeps only the newest ended runs, with separate limits for succeeded and failed runs', async () => {
  make({ historyLimits: { succeeded: 2, failed: 1 } });
  for (const result of ['Succeeded', 'Failed', 'Succeeded', 'Succeeded', 'Failed'] as const) {
    await clock.advance(300_000);
    await reconcile();
    endRun(names().at(-1) as string, result);
  }
  await reconcile();
  expect(names()).toEqual(['tick-29453775', 'tick-29453780', 'tick-29453785']);
});

test('nothing is written when nothing changed', async () => {
  make();
  await reconcile();
  const before = all.api.resourceVersion;
  await clock.advance(1_000);
  await reconcile();
  expect(all.api.resourceVersion).toBe(before);
});

test('a manual run that ended during an outage is kept until its result can be read', async () => {
  make({ suspend: true, historyLimits: { succeeded: 0 } });
  const { name, uid = '' } = cron().metadata;
  all.make(ADHOC_JOBS, 'by-hand', cron().spec.jobTemplate.spec);
  const run = runOf('by-hand');
  const ownerReferences = [{ apiVersion: 'mezzo.dev/v1alpha1', kind: 'CronJob', name, uid }];
  all.api.update(ADHOC_JOBS, { ...run, metadata: { ...run.metadata, ownerReferences } });
  await clock.advance(600_000);
  const recorded = { lastTransitionTime: '2026-01-01T00:10:00Z', message: '' };
  setRunStatus('by-hand', {
    result: 'Succeeded',
    finishedAt: '2026-01-01T00:01:00Z',
    conditions: [
      { type: 'Succeeded', status: 'True', reason: 'AllInstancesFinished', ...recorded },
    ],
  });
  await reconcile();
  expect(names()).toEqual(['by-hand']);
  await clock.advance(61_000);
  await reconcile();
  expect(names()).toEqual([]);
});

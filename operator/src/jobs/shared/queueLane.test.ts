import { expect, test } from '@jest/globals';
import { createSeededRng } from '../../../../common/model/seededRng.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { SERVICE_JOBS } from '../../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../../test/support/controllers.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { silentLog } from '../../../../test/support/frameworkHarness.ts';
import { NO_METRICS, OperatorWorld } from '../../../../test/support/operatorWorld.ts';
import { ControllerQueues } from '../../manager/controllerQueues.ts';
import { atOnce } from '../../runtime/inSlices.ts';

const BACKLOG = 40;
const RUNS = { observedGeneration: 1, counts: { running: 1 } };
const RECORD = {
  id: 'p1',
  preemptor: 'ServiceJob/apps/last',
  graceDeadline: isoTime(0),
  phase: 'Evicting',
  instance: 1,
  agent: 'node-1',
  rule: 'TierAboveVictims',
  victims: [],
  resources: {},
  startedAt: isoTime(0),
};
const waits = (ms: number) => ({
  observedGeneration: 1,
  pending: { instances: 1, summary: 'why', since: isoTime(new FakeClock().nowMs() - ms) },
});

test.each<[string, string, object, number]>([
  ['a new job', 'production', {}, 1],
  ['a job without a running instance', 'production', waits(5_000), 1],
  ['a job that preempts', 'production', { ...RUNS, preemptions: [RECORD] }, 1],
  ['a running job', 'preemptible', RUNS, 1],
  ['a running job', 'production', RUNS, BACKLOG],
  ['a job that has waited long', 'production', waits(60_000), BACKLOG],
])('the turn of %s in production, behind a backlog of %s jobs', async (_, tier, status, place) => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const template = { image: 'app:1', resources: { cpus: '1' } };
  const add = (name: string, spec: object, stored: object): void => {
    const { metadata } = all.make(SERVICE_JOBS, name, { role: 'web', template, ...spec });
    all.api.patch(SERVICE_JOBS, metadata, 'merge', { status: stored }, { subresource: 'status' });
  };
  for (let at = 0; at < BACKLOG; at += 1) add(`job-${at}`, { tier }, RUNS);
  add('last', { tier: 'production' }, status);
  const order: string[] = [];
  const reconcile = (key: string) => {
    order.push(key);
    return Promise.resolve({ kind: 'awaitChange' } as const);
  };
  const controllers = new ControllersByHand(all, clock).set.controllers
    .filter(({ name }) => name.toLowerCase() === 'servicejob')
    .map((controller) => ({ ...controller, reconcile }));
  const ports = { clock, rng: createSeededRng('lanes'), log: silentLog, metrics: NO_METRICS };
  const queues = new ControllerQueues(controllers, ports);
  atOnce(queues.fill());
  queues.start();
  await clock.advance(0);
  expect(order.indexOf('apps/last')).toBe(place);
  expect(order).toHaveLength(BACKLOG + 1);
});

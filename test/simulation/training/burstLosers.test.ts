import { afterEach, expect, test } from '@jest/globals';
import { backlog, gpusOf, statusOf, wideGang } from '../../../bench/fairness/burstRows.ts';
import { POD_SETS, type PodSetObject } from '../../../common/schema/mezzoKinds.ts';
import { job, nodes, reclaiming, role, Trial } from '../../support/trial.ts';
import { StoryFramework } from '../everything/framework.ts';
import { BatchJob } from '../guests/controllers.ts';
import { GATE } from '../guests/guestFacts.ts';
import { guestTemplate } from '../guests/guestPlan.ts';
import { NAMESPACE } from '../jobs.ts';
import type { Change, JobPlan } from '../model/changes.ts';

// Who waits for a burst, and for how long. Role a was ahead, b has the burst, and c and d are new.

const HOUR = 3600;
const LONG = { runSeconds: 10 * HOUR };
let trial: Trial;

const wide = () => gpusOf(trial, 'wide');
const why = (name: string) => statusOf(trial, name).pending?.summary;
const burst = (name = 'wide') => statusOf(trial, name).burst;
const minutesTo = (time = '') => (Date.parse(time) - trial.clock.nowMs()) / 60_000;
const notebook = (name: string, plan: Partial<JobPlan> = {}) =>
  job(name, 1, { role: name.slice(0, 1), gpus: 1, runSeconds: 30, ...plan });
const declaring = (hours: number, runSeconds: number) => ({
  runSeconds,
  spec: { gang: { minCount: 4 }, maxRunSeconds: hours * HOUR },
});

/** Fills 32 GPUs with the tasks of role a, and then submits the work of role b. */
async function submit(work: Change, before = backlog(2, 60)): Promise<void> {
  trial = new Trial(
    { ...reclaiming('FairShare'), frameworks: { defaultNamespace: NAMESPACE } },
    true,
  );
  await trial.play([
    ...['a', 'b', 'c', 'd'].map((name) => role(name)),
    ...nodes(4, { cpus: 64, gpus: 8 }),
  ]);
  await trial.play(before, 40);
  trial.apply([work]);
}

async function startWholeGang(plan: Partial<JobPlan> = LONG): Promise<void> {
  await submit(wideGang('wide', 4, plan));
  await trial.until(() => wide() === 32);
  await trial.play([]);
}

/** Starts a framework of role c that wants one GPU. */
function startFramework(framework: NonNullable<JobPlan['framework']>): void {
  const plan = { name: 'c', role: 'c', instances: 1, cpus: 1, gpus: 1, framework };
  const [{ api, clock }, own] = [trial, trial];
  const program = new StoryFramework(api, plan, NAMESPACE);
  const poll = (): void => {
    program.poll(own.operator);
    clock.setTimer(1000, poll);
  };
  poll();
}

afterEach(() => expect(trial.close([]).violations).toEqual([]));

test.each([
  { name: 'job', start: () => trial.apply([notebook('c', LONG)]) },
  { name: 'guest', start: () => trial.apply([notebook('c', { ...LONG, isGuest: true })]) },
  { name: 'framework', start: () => startFramework({}) },
])(
  'under a new leader, role a waits for a burst and the $name of a newcomer does not',
  async ({ start }) => {
    await startWholeGang();
    trial.killOperator();
    await trial.play([notebook('a-late')], 400);
    expect([wide(), burst()?.against]).toEqual([32, ['a']]);
    start();
    const seconds = await trial.until(() => gpusOf(trial, 'c') === 1);
    expect([seconds > 300, seconds < 360]).toEqual([true, true]);
    await trial.play([], 60);
    expect(burst()).toBeUndefined();
    expect(why('wide')).toContain(
      'a burst has ended because role c, which was not ahead, took its capacity',
    );
  },
);

test('a newcomer takes the tasks beyond a base share before it ends a burst', async () => {
  const small = job('small', 99, {
    role: 'a',
    gpus: 2,
    runSeconds: 60,
    spec: { parallelism: 9, maxRunSeconds: 1200 },
  });
  const long = job('a', 7, { gpus: 2, ...LONG, priority: 1 });
  await submit(wideGang('wide', 9, { ...LONG, gpus: 2 }), [long, small]);
  await trial.until(() => wide() === 18);
  await trial.play([], 300);
  expect(await trial.timeToRun(notebook('c', LONG))).toBeLessThan(60);
  expect([wide(), burst()?.phase, [...trial.victims.values()]]).toEqual([18, 'Running', ['a']]);
});

test('a framework that asks for nothing ends no burst', async () => {
  await startWholeGang();
  startFramework({ sendsNoRequest: true });
  await trial.play([], 700);
  expect([wide(), trial.victims.size]).toEqual([32, 0]);
});

test('a newcomer that takes gathered room ends the burst, so the rest does not stay idle', async () => {
  await submit(wideGang('wide', 4, LONG), [job('a', 1, { gpus: 8, ...LONG }), ...backlog(2, 60)]);
  await trial.until(() => gpusOf(trial, 'small') === 0);
  expect(await trial.timeToRun(notebook('c', LONG))).toBeLessThan(340);
  await trial.play([]);
  expect([burst(), gpusOf(trial, 'small')]).toEqual([undefined, 20]);
  expect(why('wide')).toMatch(
    /role c, which was not ahead, took its capacity; it gets no burst before/,
  );
});

test.each<[string, Change]>([
  ['a newcomer has ended', notebook('c', LONG)],
  ['was deleted with its job', { kind: 'delete', of: 'adhoc', name: 'wide' }],
])('a new leader keeps the pause after a burst that %s', async (_how, end) => {
  await submit(wideGang('wide', 4, LONG), [job('a', 1, { gpus: 8, ...LONG }), ...backlog(2, 60)]);
  await trial.play([], 120);
  await trial.play([end], 0);
  await trial.until(() => end.kind === 'delete' || burst() === undefined);
  await trial.play([wideGang('next', 4, LONG)], 20);
  const pause = () => /it gets no burst before .* for one/.exec(why('next') ?? '')?.[0];
  const before = pause();
  trial.killOperator();
  await trial.play([], 90);
  expect([pause(), burst('next')]).toEqual([before ?? 'a pause', undefined]);
});

test('each role ends the burst of a gang only once, and the gang then finishes', async () => {
  await startWholeGang({ runSeconds: 900 });
  const lostMinutes: number[] = [];
  for (const name of ['c', 'd']) {
    const { since } = burst() ?? {};
    await trial.timeToRun(notebook(name));
    lostMinutes.push(Math.round(-minutesTo(since)));
    for (let tries = 0; tries < 4 && wide() < 32; tries++) await trial.until(() => wide() === 32);
    await trial.play([]);
  }
  expect(burst()?.against).toEqual(['c', 'd', 'a']);
  await trial.play([notebook('c-again'), notebook('d-again')], 900);
  expect([statusOf(trial, 'wide').finished, trial.started('wide'), lostMinutes]).toEqual([
    '0-3',
    12,
    [6, 6],
  ]);
});

test.each([
  { name: 'a run time of a day', plan: declaring(24, HOUR), hours: 24 },
  { name: 'no run time above a day', plan: declaring(25, HOUR), hours: 1.3 },
  { name: 'its usual length beyond a short run time', plan: declaring(0.5, 600), hours: 1.3 },
])('a burst covers $name', async ({ plan, hours }) => {
  await startWholeGang(plan);
  expect(minutesTo(burst()?.until) / 60).toBeCloseTo(hours, 1);
});

test('a burst covers the deadline of a Job', async () => {
  await submit(role('e'));
  const annotations = { 'mezzo.dev/gang-size': '4' };
  const podSpec = { schedulingGates: [{ name: GATE }] };
  const template = guestTemplate('wide', { role: 'b', cpus: 1, gpus: 8, annotations, podSpec });
  const options = { api: trial.api, name: 'wide', namespace: NAMESPACE, replicas: 4, template };
  new BatchJob(options).activeDeadlineSeconds = 24 * HOUR;
  await trial.play([], 300);
  const [podSet] = trial.api.list(POD_SETS, {}).items as readonly PodSetObject[];
  expect(minutesTo(podSet?.status?.burst?.until) / 60).toBeCloseTo(24, 0);
});

test('a gang that declares a day and runs ten minutes costs the others ten minutes', async () => {
  await startWholeGang(declaring(24, 600));
  await trial.play([], 600);
  expect([burst(), gpusOf(trial, 'small')]).toEqual([undefined, 32]);
  trial.apply([wideGang('wide-2', 4, LONG)]);
  expect(await trial.until(() => wide() === 32)).toBeLessThan(300);
});

import { afterEach, expect, test } from '@jest/globals';
import {
  averageGpus,
  backlog,
  gpusOf,
  statusOf,
  wideGang,
} from '../../../bench/fairness/burstRows.ts';
import { job, nodes, quota, reclaiming, role, Trial } from '../../support/trial.ts';
import type { Change } from '../model/changes.ts';
import { configFor } from '../swarm/stageFor.ts';

const HOUR = 3600;
const FOUR_NODES = nodes(4, { cpus: 64, gpus: 8, labels: { model: 'h100' } });
const LONG = { runSeconds: 10 * HOUR };
let trial: Trial;

/** Fills a cluster of 32 GPUs with the backlog of role a. */
async function fill(changes: readonly Change[] = [], small = backlog(3, 200)): Promise<void> {
  trial = new Trial(reclaiming('FairShare'), true);
  await trial.play([role('a'), role('b'), ...FOUR_NODES, ...changes]);
  await trial.play(small, 40);
}

const wide = () => gpusOf(trial, 'wide');
const why = (name: string) => statusOf(trial, name).pending?.summary;
const pool = (name: string): Change => ({
  kind: 'create',
  of: 'pool',
  name,
  spec: { selector: { model: name } },
});

afterEach(() => expect(trial.close([]).violations).toEqual([]));

const T4 = nodes(4, { name: 't4', cpus: 64, gpus: 8, labels: { model: 't4' } });
const ON_H100 = { nodeSelector: { model: 'h100' } };
const POOLS = [...T4, pool('h100'), pool('t4')];

test.each([
  { name: 'a gang', plan: {} },
  { name: 'a gang of guests', plan: { isGuest: true } },
  { name: 'a gang of a sub-role', plan: { role: 'b/x' }, more: [role('b/x')] },
  { name: 'a gang beside a service of its role', more: [job('b', 1, { gpus: 1 })] },
  {
    name: 'a gang in one of two pools',
    plan: { nodeSelector: { model: 'h100' } },
    more: POOLS,
    jobs: 6,
  },
  {
    name: 'a gang that may use either pool',
    plan: { role: 'c' },
    more: [...POOLS, role('c', { weight: 0.25 })],
    jobs: 6,
  },
])(
  '$name that exceeds its share starts, and stays under a new leader',
  async ({ plan, more, jobs = 3 }) => {
    await fill(more, backlog(jobs, 200));
    await trial.play([wideGang('wide', 3, { ...LONG, ...plan })], 250);
    trial.killOperator();
    await trial.play([], 450);
    expect(wide()).toBe(24);
    trial.killOperator();
    await trial.play([], 600);
    expect([wide(), trial.victims.size]).toEqual([24, 0]);
  },
);

test.each([
  { name: 'job', plan: {} },
  { name: 'guest', plan: { isGuest: true } },
  { name: 'framework', plan: { framework: {}, tier: 'preemptible' as const } },
])(
  'one task of a $name that exceeds its share starts and stays, and a second waits',
  async ({ plan }) => {
    await fill([role('c', { weight: 0.2 })]);
    await trial.play([job('wide', 2, { role: 'c', gpus: 8, ...LONG, ...plan })], 1200);
    const { small } = await averageGpus(trial, 300);
    expect([Math.round(small / 4), trial.victims.size]).toEqual([6, 0]);
  },
);

test('a burst ends at the time in its status, and the next comes when the others have caught up', async () => {
  await fill([], backlog(3, 600));
  await trial.play([wideGang('wide', 3, LONG)], HOUR / 2);
  const { since = '', until = '' } = statusOf(trial, 'wide').burst ?? {};
  expect((Date.parse(until) - Date.parse(since)) / 1000 / HOUR).toBeCloseTo(Math.log2(5), 1);
  expect(why('small-2')).toContain(`while role b has a burst until ${until}`);
  await trial.play([], (Date.parse(until) - trial.clock.nowMs()) / 1000 - 5);
  expect(wide()).toBe(24);
  await trial.play([], 900);
  expect([wide(), gpusOf(trial, 'small')]).toEqual([0, 32]);
  expect(why('wide')).toContain('role b has lately had its part');
  await trial.play([], HOUR);
  expect(wide()).toBe(24);
});

test('the next gang of the role takes over the room of a burst', async () => {
  await fill();
  trial.apply([1, 2, 3].map((at) => wideGang(`wide-${at}`, 3, { runSeconds: 300 })));
  await trial.until(() => wide() === 24);
  const average = await averageGpus(trial, 870);
  expect([average.wide > 22, average.small > 7]).toEqual([true, true]);
});

test.each([
  { name: 'a guarantee', change: quota('a', { guarantees: { gpus: 16 } }) },
  { name: 'a production task', change: job('a', 2, { gpus: 8, tier: 'production' }) },
])('a burst gives way to $name', async ({ change }) => {
  await fill();
  await trial.play([wideGang('wide', 3, LONG)], 700);
  expect(wide()).toBe(24);
  await trial.play([change], 600);
  expect([wide(), statusOf(trial, 'wide').gathering]).toEqual([0, undefined]);
});

test('a task in another pool does not use up the burst of its job', async () => {
  const t4 = nodes(1, { name: 't4', cpus: 64, gpus: 8, labels: { model: 't4' } });
  await fill([...t4, pool('h100'), role('c', { weight: 0.1 })], backlog(3, 200, ON_H100));
  await trial.play([job('wide', 2, { role: 'c', gpus: 8, ...LONG })], 900);
  expect([wide(), trial.victims.size]).toEqual([16, 0]);
});

test('a gang in a pool gets a burst under a limit that it shares with a backlog', async () => {
  const roles = [role('org', { sharing: { reclaim: 'FairShare' } }), role('org/a'), role('org/b')];
  const limit = quota('org', { limits: { gpus: 32 } });
  await fill([...POOLS, ...roles, limit], backlog(3, 200, { role: 'org/a' }));
  await trial.play([wideGang('wide', 3, { ...LONG, ...ON_H100, role: 'org/b' })], 900);
  expect([wide(), trial.victims.size]).toEqual([24, 0]);
});

test('a burst keeps no service down', async () => {
  await fill();
  await trial.play([wideGang('wide', 4, LONG)], 700);
  expect(wide()).toBe(32);
  expect(await trial.timeToRun(job('a', 1, { gpus: 1 }))).toBeLessThan(340);
});

test('services find room beside a burst that gathers', async () => {
  await fill(
    [role('c'), job('web', 1, { role: 'a', gpus: 1, isGuest: true, surges: true })],
    backlog(3, 150),
  );
  trial.apply([wideGang('wide', 3, LONG)]);
  await trial.until(
    () => statusOf(trial, 'wide').burst !== undefined && gpusOf(trial, 'small') <= 16,
  );
  await trial.play([{ kind: 'restart', name: 'web' }, job('c', 1, { gpus: 3 })], 400);
  expect([wide(), trial.running('c')]).toEqual([24, 1]);
});

test('a new service waits for a task to end before it reclaims a burst', async () => {
  await fill([role('c')], [job('small', 40, { role: 'a', gpus: 4, runSeconds: 200 })]);
  await trial.play([wideGang('wide', 3, LONG)], 800);
  const before = trial.started('small');
  await trial.until(() => trial.started('small') > before);
  await trial.play([], 30);
  expect(await trial.timeToRun(job('c', 1, { gpus: 3 }))).toBeLessThan(210);
  expect([wide(), trial.victims.size]).toEqual([24, 0]);
});

test('a service that finds no other room takes that of a gathering burst', async () => {
  await fill([role('c'), job('a', 1, { gpus: 8, ...LONG })], backlog(2, 100));
  trial.apply([wideGang('wide', 4, LONG)]);
  await trial.until(() => gpusOf(trial, 'small') === 0);
  expect(await trial.timeToRun(job('c', 1, { gpus: 1 }))).toBeLessThan(340);
});

test('a gang that has lost its room early in a burst gathers again, although its role is no longer behind', async () => {
  await fill([], backlog(3, 40));
  await trial.play([wideGang('wide', 3, LONG)], 900);
  await trial.play([job('a', 2, { gpus: 8, tier: 'production', runSeconds: 60 })], 50);
  expect(wide()).toBe(0);
  expect(await trial.until(() => wide() === 24)).toBeLessThan(240);
});

test('a burst covers only the minimum of a gang', async () => {
  await fill([], [job('small', 20, { role: 'a', gpus: 4, runSeconds: 200 })]);
  await trial.play([wideGang('wide', 4, { ...LONG, spec: { gang: { minCount: 3 } } })], 1200);
  expect(wide()).toBe(32);
  await trial.play(backlog(3, 2000), 600);
  expect([wide(), trial.victims.size]).toEqual([24, 1]);
});

test('a gang waits only once for tasks that do not end', async () => {
  await fill([job('a', 2, { gpus: 8, runSeconds: 100 * HOUR })], backlog(2, 900));
  await trial.play([wideGang('wide', 3, LONG)], HOUR);
  expect(statusOf(trial, 'wide').burst?.phase).toBe('Gathering');
  await trial.play([], HOUR / 2);
  expect(why('wide')).toContain('role b has just reserved capacity for one');
  expect((await averageGpus(trial, 4 * HOUR)).small).toBeGreaterThan(15.5);
  expect(why('wide')).toContain('only if the tasks in the way are expected to end');
});

test('a new gang says that it has not waited long enough for a burst', async () => {
  await fill();
  await trial.play([wideGang('wide', 3, LONG)], 15);
  expect(why('wide')).toMatch(/; it may get a burst once it has waited 30 s$/);
});

test('after that wait, a gang says that the tasks in its way must be expected to end', async () => {
  await fill([], [job('a', 4, { gpus: 8 })]);
  await trial.play([wideGang('wide', 3, LONG)], 15);
  await trial.play([], 45);
  expect(why('wide')).toContain('only if the tasks in the way are expected to end');
});

test('a gang keeps its gathered room when its share shrinks', async () => {
  await fill([role('c', { weight: 4 })], backlog(3, 200, { spec: { parallelism: 3 } }));
  trial.apply([wideGang('wide', 3, { ...LONG, role: 'c' })]);
  await trial.until(() => statusOf(trial, 'wide').gathering !== undefined);
  const { gathering: before, burst } = statusOf(trial, 'wide');
  await trial.play([{ kind: 'edit', of: 'role', name: 'c', spec: { weight: 1 } }]);
  const now = statusOf(trial, 'wide');
  expect([burst, now.burst?.phase, now.gathering?.since]).toEqual([
    undefined,
    'Gathering',
    before?.since,
  ]);
});

test('a gang that starts within a share enlarged by past use stays until its role has caught up', async () => {
  trial = new Trial(
    configFor({ reclaim: 'FairShare', afterSeconds: 2, minRunSeconds: 10, halfLifeSeconds: 1800 }),
  );
  await trial.play(
    [role('a'), role('b'), ...FOUR_NODES, job('small', 8, { role: 'a', gpus: 4, ...LONG })],
    3 * HOUR,
  );
  await trial.play([wideGang('wide', 3, LONG)], 60);
  expect([wide(), statusOf(trial, 'wide').burst]).toEqual([24, undefined]);
  await trial.play([], HOUR);
  expect([wide(), trial.started('wide')]).toEqual([24, 3]);
  await trial.play([], HOUR / 2);
  expect(wide()).toBe(0);
});

test('a gang that hangs stays for its run time, and its role pauses for as long as it ran longer', async () => {
  await fill([], backlog(2, 200));
  const spec = { gang: { minCount: 4 }, maxRunSeconds: 2 * HOUR };
  trial.apply([wideGang('wide', 4, { ...LONG, spec })]);
  await trial.until(() => wide() === 32);
  await trial.play([wideGang('wide-2', 4, LONG)], 1.9 * HOUR);
  trial.killOperator();
  await trial.play([], 0.09 * HOUR);
  expect([wide(), trial.victims.size]).toEqual([32, 0]);
  await trial.play([], 120);
  expect(gpusOf(trial, 'small')).toBe(32);
  // It ran 41 minutes beyond the usual 79. The new leader adds three times the accumulation to
  // that.
  await trial.play([], 45 * 60);
  expect([wide(), statusOf(trial, 'wide-2').burst]).toEqual([0, undefined]);
  expect(why('wide-2')).toContain('because role b has just had one');
  expect(await trial.until(() => wide() === 32)).toBeLessThan(900);
});

import { expect, test } from '@jest/globals';
import { ADHOC_JOBS, type AdhocJobObject } from '../../common/schema/mezzoKinds.ts';
import { Shop } from './shop.ts';

/** Tasks with processes under the whole operator. A command is `[seconds, exit code]`. */

const BASE = { image: 'good:1', resources: { cpus: '1', mem: '64Mi' } };
const SERVE = { name: 'serve', command: ['Infinity'] };
const TIDY = { name: 'tidy', command: ['880'], final: true };

function batch(shop: Shop, spec: object): () => AdhocJobObject['status'] {
  shop.make(ADHOC_JOBS, 'batch', { role: 'eng', ...spec });
  return () => (shop.get(ADHOC_JOBS, 'batch') as AdhocJobObject).status;
}

test.each([
  [1, 'Failed', 'Error'],
  [2, 'Succeeded', 'ProcessFailed'],
])(
  'with a failure limit of %i the job has %s, and names the process',
  async (maxFailures, result, reason) => {
    const shop = new Shop({ instances: 0 });
    const processes = [{ name: 'load', command: ['2', '3'] }];
    const status = batch(shop, { template: { ...BASE, processes, runner: { maxFailures } } });
    await shop.clock.advance(20_000);
    expect(status()).toMatchObject({
      result,
      recentFailures: [{ reason, message: 'process load failed (exit code 3)' }],
    });
  },
);

test('a task that ran out of memory says that its finals did not run', async () => {
  const processes = [{ name: 'grow', command: ['Infinity', '137'] }, TIDY];
  const shop = new Shop({ instances: 1, template: { ...BASE, processes } });
  await shop.clock.advance(10_000);
  expect(shop.job.status?.recentFailures?.[0]).toMatchObject({
    reason: 'OOMKilled',
    message:
      'exited with 137; the whole container was killed while grow ran; final processes did not run: tidy',
  });
});

test('a preemptor waits 900 s for the finals, is told so, and then runs', async () => {
  const resources = { cpus: '8', mem: '64Mi' };
  const template = {
    ...BASE,
    resources,
    processes: [SERVE, TIDY],
    runner: { finalizationSeconds: 900 },
  };
  const shop = new Shop({ instances: 2, template });
  await shop.clock.advance(20_000);
  const status = batch(shop, { tier: 'production', template: { ...BASE, resources } });
  await shop.clock.advance(400_000);
  shop.replaceOperator('two');
  await shop.clock.advance(400_000);
  expect(status()?.pending?.summary).toMatch(
    /1 task is being stopped to free capacity on node-\d, with a grace period until \d{4}/,
  );
  await shop.clock.advance(150_000);
  expect(status()).toMatchObject({ counts: { running: 1 }, preemptions: [{ phase: 'Completed' }] });
});

test('only tasks with processes pay for the runner, and a limit names its part', async () => {
  const shop = new Shop({ instances: 1 });
  const memory = () =>
    shop.live.map(({ spec }) => spec.containers[0]?.resources?.requests?.['memory']);
  shop.quota('eng', { limits: { mem: '100Mi' } });
  await shop.clock.advance(20_000);
  expect([memory(), shop.live[0]?.spec.initContainers]).toEqual([['64Mi'], undefined]);
  shop.change({ template: { ...BASE, processes: [SERVE] } });
  await shop.clock.advance(20_000);
  expect(JSON.stringify(shop.job.status)).toContain(
    'one instance needs 128Mi (the runner of its processes adds 64Mi), the limit',
  );
  shop.change({ template: { ...BASE, resources: { cpus: '1', mem: '32Mi' } } });
  await shop.clock.advance(90_000);
  expect([memory(), shop.live[0]?.spec.initContainers?.[0]?.image]).toEqual([['96Mi'], 'mezzo:1']);
});

test('an update whose process fails is rolled back, although its finals outlast the watch', async () => {
  const tidy = { ...TIDY, command: ['25'] };
  const shop = new Shop({ instances: 1, template: { ...BASE, processes: [SERVE, tidy] } });
  await shop.clock.advance(30_000);
  const processes = [{ name: 'serve', command: ['1', '1'] }, tidy];
  shop.change({ template: { ...BASE, image: 'good:2', processes } });
  await shop.clock.advance(120_000);
  expect(shop.images).toEqual(['good:1']);
});

const RETRIED = { name: 'serve', daemon: true, maxFailures: 0 };
const CRASHING = { ...RETRIED, command: ['1', '1'] };

async function release(processes: (typeof SERVE)[], afterMs: number): Promise<Shop> {
  const shop = new Shop({ instances: 2, template: { ...BASE, processes: [SERVE] } });
  await shop.clock.advance(30_000);
  shop.change({ template: { ...BASE, image: 'good:2', processes } });
  await shop.clock.advance(afterMs);
  return shop;
}

test.each([
  ['a daemon', [CRASHING]],
  ['a retried program', [{ ...CRASHING, daemon: false }]],
  [
    'a daemon after a slow step',
    [
      { name: 'fetch', command: ['40'] },
      { ...CRASHING, after: ['fetch'] },
    ],
  ],
  ['a daemon beside a working daemon', [CRASHING, { ...SERVE, name: 'side', daemon: true }]],
  ['a daemon beside a working process', [CRASHING, { ...SERVE, name: 'proxy' }]],
])('a release is rolled back if %s always fails', async (_name, processes) => {
  const shop = await release(processes, 150_000);
  expect(shop.images).toEqual(['good:1', 'good:1']);
  expect(JSON.stringify(shop.job.status?.conditions)).toMatch(/RolledBack.*process serve/);
});

test('a release whose daemon may have waited for another process is told how to order them', async () => {
  const shop = await release([CRASHING, { name: 'fetch', command: ['300'] }], 150_000);
  expect(shop.job.status?.update?.message).toContain(
    'what worked before; if fetch must finish before serve can work, order them with the field "after"',
  );
});

test('without a revision to return to, a failing daemon may wait for another process', async () => {
  const processes = [CRASHING, { name: 'fetch', command: ['300'] }];
  const shop = new Shop({ instances: 1, template: { ...BASE, processes } });
  await shop.clock.advance(150_000);
  expect([shop.live.length, shop.job.status?.recentFailures]).toEqual([1, undefined]);
});

test('a release goes out if its daemon succeeds and runs again', async () => {
  const shop = await release([{ ...RETRIED, command: ['1'] }], 150_000);
  expect(shop.images).toEqual(['good:2', 'good:2']);
});

test('a batch task retries a process without a limit', async () => {
  const shop = new Shop({ instances: 0 });
  const status = batch(shop, { template: { ...BASE, processes: [CRASHING] } });
  await shop.clock.advance(150_000);
  expect(status()).toMatchObject({ counts: { running: 1 } });
});

const SIDE = { ...RETRIED, name: 'side', command: ['Infinity'] };
const BROKEN_SIDE = { ...SIDE, command: ['1', '1'] };
const prepared = (...command: string[]) => [
  { name: 'download', maxFailures: 0, command },
  { ...SERVE, after: ['download'] },
];

type Processes = (typeof SERVE)[];

/** Updates the only instance. The leader changes after the old task has begun to stop. */
async function replace(before: Processes, after: Processes, canReadLogs = true): Promise<Shop> {
  const update = { maxSurge: 0, progressDeadlineSeconds: 150 };
  const tidy = { ...TIDY, command: ['2'] };
  const template = { ...BASE, processes: [...before, tidy] };
  const shop = await Shop.running({ instances: 1, update, template });
  shop.refusal = (what) => (!canReadLogs && what.includes('pods/log') ? 'no' : undefined);
  await shop.clock.advance(75_000);
  expect([shop.ready().length, shop.job.status?.recentFailures]).toEqual([1, undefined]);
  shop.change({ template: { ...BASE, image: 'good:2', processes: [...after, tidy] } });
  await shop.until('the old task stops', () => shop.ready().length === 0);
  expect(shop.images).toEqual(['good:1']);
  shop.replaceOperator('two');
  await shop.until('the end', () => shop.job.status?.update?.finishedAt !== undefined, 400_000);
  return shop;
}

test.each<[string, Processes, Processes]>([
  ['failed before too', [SERVE, BROKEN_SIDE], [SERVE, BROKEN_SIDE]],
  ['always timed out', [SERVE, { ...SIDE, command: ['30', '1'] }], [SERVE, BROKEN_SIDE]],
  ['is new', [SERVE], [SERVE, BROKEN_SIDE]],
])('an update tolerates a failing daemon that %s', async (_name, before, after) => {
  const shop = await replace(before, after);
  await shop.clock.advance(90_000);
  expect([shop.images, shop.ready().length]).toEqual([['good:2'], 1]);
  expect(shop.job.status).not.toHaveProperty('formerProcesses');
});

test.each<[string, string, Processes, Processes, boolean]>([
  ['a daemon that worked fails', 'side failed', [SERVE, SIDE], [SERVE, BROKEN_SIDE], true],
  ['that happens without logs', 'side failed', [SERVE, SIDE], [SERVE, BROKEN_SIDE], false],
  ['a renamed program fails', 'side failed', [SERVE], [BROKEN_SIDE], true],
  ['a step fails', 'download failed', prepared('1'), prepared('1', '8'), true],
  ['a new step times out', 'download failed', [SERVE], prepared('20', '8'), true],
  ['a step hangs', 'download or serve', prepared('1'), prepared('Infinity'), true],
])('an update is rolled back if %s', async (_name, cause, before, after, canReadLogs) => {
  const shop = await replace(before, after, canReadLogs);
  expect(shop.job.status?.update?.state).toBe('ROLLED_BACK');
  expect(shop.job.status?.update?.message).toContain(`process ${cause}`);
});

const NEVER_PREPARED = [
  { name: 'prepare', maxFailures: 0, command: ['1', '3'] },
  { ...SERVE, after: ['prepare'] },
];
const FAILING = {
  status: 'False',
  reason: 'ProcessFailing',
  message: expect.stringMatching(
    /^instance 0 on node-\d: process prepare keeps failing \(exit code 3\), so serve has not started/,
  ),
};
const conditionIn = (status: AdhocJobObject['status'] | Shop['job']['status'], type: string) =>
  status?.conditions?.find((condition) => condition.type === type);

test('a service that is ready names its failing process, until a template works', async () => {
  const shop = new Shop({ instances: 1, template: { ...BASE, processes: NEVER_PREPARED } });
  const working = () => conditionIn(shop.job.status, 'ProcessesWorking');
  await shop.clock.advance(60_000);
  expect(conditionIn(shop.job.status, 'Ready')?.reason).toBe('AllInstancesRunning');
  expect(working()).toMatchObject(FAILING);
  const reported = working();
  // A new leader that may not read logs knows no better.
  shop.refusal = (what) => (what.includes('pods/log') ? 'no' : undefined);
  shop.replaceOperator('two');
  await shop.clock.advance(90_000);
  expect(working()).toEqual(reported);
  shop.refusal = () => undefined;
  const processes = NEVER_PREPARED.with(0, { name: 'prepare', maxFailures: 0, command: ['1'] });
  shop.change({ template: { ...BASE, image: 'good:2', processes } });
  await shop.clock.advance(90_000);
  expect([shop.images, working()]).toEqual([['good:2'], undefined]);
});

test('a batch job names its failing process too', async () => {
  const shop = new Shop({ instances: 0 });
  const status = batch(shop, { template: { ...BASE, processes: NEVER_PREPARED } });
  await shop.clock.advance(60_000);
  expect(conditionIn(status(), 'ProcessesWorking')).toMatchObject(FAILING);
});

test('the logs of a large, healthy service are read rarely', async () => {
  const processes = [
    { name: 'fetch', command: ['1'] },
    { ...SERVE, after: ['fetch'] },
  ];
  const shop = new Shop({ instances: 8, template: { ...BASE, processes } });
  await shop.clock.advance(900_000);
  const reads: string[] = [];
  shop.refusal = (what) => void (what.includes('pods/log') && reads.push(what));
  await shop.clock.advance(1_200_000);
  expect([reads.length, new Set(reads).size]).toEqual([12, 8]);
  expect(conditionIn(shop.job.status, 'ProcessesWorking')).toBeUndefined();
});

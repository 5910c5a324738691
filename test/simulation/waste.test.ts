import { afterEach, expect, test } from '@jest/globals';
import { groupUsage, USAGE_GROUPINGS } from '../../common/model/usageRows.ts';
import type { Journal } from '../../common/ports/journal.ts';
import { CRON_JOBS, FRAMEWORKS } from '../../common/schema/mezzoKinds.ts';
import { JournalBuffer } from '../../operator/src/journal/journalBuffer.ts';
import { createSqlJournal } from '../../operator/src/journal/store/sqlJournal.ts';
import { createMetrics } from '../../operator/src/views/metrics.ts';
import { silentLog } from '../support/frameworkHarness.ts';
import { PretendFramework } from '../support/pretendFramework.ts';
import { isRunning } from './guests/guestFacts.ts';
import { GuestWorld } from './guests/guestWorld.ts';

const STEP_SECONDS = 5;
const CPU_MILLIS: Readonly<Record<string, number>> = { idle: 20, busy: 900 };

let journal: Journal;
afterEach(() => journal.close());

async function start() {
  journal = createSqlJournal({ kind: 'file', path: ':memory:' });
  const plan = { nodes: [16], roles: { shop: {}, spark: {} } };
  const world = new GuestWorld(plan);
  const { clock } = world;
  const buffer = new JournalBuffer({ journal, clock, log: silentLog, scheduler: '', onLost() {} });
  Object.assign(plan, { journal: buffer });
  world.startOperator();
  await world.pass(40);
  /** The hours of each series `mezzo_job_*_cpu_cores`, as Prometheus would add them up. */
  const scraped = new Map<string, number>();
  async function pass(seconds: number): Promise<void> {
    for (let passed = 0; passed < seconds; passed += STEP_SECONDS) {
      const { operator } = world.leader;
      const pods = world.pods.filter(isRunning).map(({ metadata: { uid = '', labels } }) => ({
        uid,
        cpuMillis: CPU_MILLIS[labels?.['app'] ?? ''] ?? 0,
        memoryBytes: 2 ** 20,
      }));
      operator.usage.report('node-1', pods);
      const text = await createMetrics().render({ ...operator.views, sliced: undefined as never });
      for (const [, name, job, value] of text.matchAll(
        /^mezzo_job_(\w+)_cpu_cores\{.*job="(\w+)".*\} (\S+)$/gm,
      )) {
        const key = `${job} ${name}`;
        scraped.set(key, (scraped.get(key) ?? 0) + (Number(value) * STEP_SECONDS) / 3_600);
      }
      await world.pass(STEP_SECONDS);
    }
  }
  async function byJob() {
    const unwritten = world.leader.operator.unwrittenUsage();
    const { rows } = await journal.sumUsage({ fromMs: 0, toMs: clock.nowMs(), unwritten });
    return groupUsage(rows, USAGE_GROUPINGS.job);
  }
  return { world, scraped, pass, byJob };
}

test('an idle Deployment heads the list as the metrics have it, also after a crash and its deletion', async () => {
  const { world, scraped, pass, byJob } = await start();
  const [, idle] = [await world.deploy('shop/busy', 3), await world.deploy('shop/idle', 2)];
  // Until the fifth sample.
  await pass(265);
  const before = await byJob();
  expect(before).toMatchObject([
    { kind: 'Deployment', namespace: 'shop', job: 'idle', role: 'shop' },
    { job: 'busy' },
  ]);
  for (const { job, allocatedCpuHours, usedCpuHours, unusedCpuHours } of before) {
    const [allocated = 0, used = 0] = ['allocated', 'used'].map((of) =>
      scraped.get(`${job} ${of}`),
    );
    const ratios = [
      allocatedCpuHours / allocated,
      usedCpuHours / used,
      unusedCpuHours / (allocated - used),
    ];
    expect(ratios.filter((ratio) => !(Math.abs(ratio - 1) < 0.05))).toEqual([]);
  }

  world.replaceLeader();
  await world.pass(20);
  idle.remove();
  await world.pass(120);
  const after = await byJob();
  const unused = (rows: typeof after) => rows.map((row) => [row.job, row.unusedCpuHours]);
  // No node has reported to the new leader, so its time is allocated but no waste.
  expect(unused(after)).toEqual(unused(before));
  expect(after[1]?.unmeasuredCpuHours).toBeGreaterThan((3 * 60) / 3_600);
});

test('the runs of a CronJob count as the CronJob, and a framework has a row under its name', async () => {
  const { world, byJob } = await start();
  const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };
  world.make(CRON_JOBS, 'shop/tick', {
    schedule: '* * * * *',
    collisionPolicy: 'KillExisting',
    jobTemplate: { spec: { role: 'shop', template } },
  });
  const framework = new PretendFramework(world.clock, 'spark');
  await framework.subscribe(world.leader.operator);
  expect([...world.api.all(FRAMEWORKS)]).toHaveLength(1);
  framework.wanted = 1;
  await world.pass(240);
  const rows = (await byJob()).map(({ kind, job, role }) => `${kind} ${job} in ${role}`);
  expect(rows.toSorted()).toEqual(['CronJob tick in shop', 'Framework spark in spark']);
});

import { expect, test } from '@jest/globals';
import type { JournalEntry } from '../../common/ports/journal.ts';
import { EVENTS } from '../../common/schema/kubeKinds.ts';
import { FRAMEWORKS, SERVICE_JOBS, type ServiceJobObject } from '../../common/schema/mezzoKinds.ts';
import { jobAccess } from '../../operator/src/api/feed/rowAccess.ts';
import { JournalBuffer } from '../../operator/src/journal/journalBuffer.ts';
import { createMetrics } from '../../operator/src/views/metrics.ts';
import { silentLog } from '../support/frameworkHarness.ts';
import { PretendFramework } from '../support/pretendFramework.ts';
import { plainWorld } from './exampleWorld.ts';

const TITLE = 'Framework/tenants/spark';
const template = { image: 'shop:1', resources: { cpus: '1', mem: '64Mi' } };

/** Mezzo names the object of each framework after its id. The frameworks call themselves `spark`. */
async function start() {
  const world = plainWorld([2]);
  for (const path of ['batch', 'spark']) world.role(path);
  const metrics = createMetrics();
  const entries: JournalEntry[] = [];
  const journal = new JournalBuffer({
    journal: {
      append: (batch) => {
        entries.push(...batch);
        return Promise.resolve([]);
      },
    },
    clock: world.clock,
    log: silentLog,
    scheduler: 'whole',
    onLost: () => undefined,
  });
  const operator = await world.startLeader({
    metrics,
    journal,
    config: { sharing: { reclaim: 'FairShare', afterMs: 5_000, minRunMs: 0 } },
  });
  const pass = (seconds: number) => world.clock.advance(1000 * seconds);
  async function subscribe(wanted: number): Promise<PretendFramework> {
    const framework = new PretendFramework(world.clock, 'spark');
    await framework.subscribe(operator);
    const { metadata } = [...world.api.all(FRAMEWORKS)].at(-1) ?? { metadata: { name: '' } };
    world.api.patch(FRAMEWORKS, metadata, 'merge', { spec: { tier: 'preemptible' } });
    framework.wanted = wanted;
    await pass(10);
    return framework;
  }
  return { world, operator, metrics, entries, pass, subscribe };
}

test('two ids of one name have a row each, and no series twice', async () => {
  const { operator, metrics, subscribe } = await start();
  await subscribe(1);
  await subscribe(1);
  const { views } = operator;
  const row = { kind: 'Framework', namespace: 'tenants', job: 'spark', tasks: 1 };
  const ids = ['mezzo-1-0000', 'mezzo-1-0001'];
  expect(views.jobs()).toMatchObject(ids.map((framework) => ({ ...row, framework })));
  expect(views.tasks().map(({ job }) => job)).toEqual([TITLE, TITLE]);
  const text = await metrics.render({ ...views, sliced: undefined as never });
  const series = text.match(/^mezzo_.*(?= \S+$)/gm) ?? [];
  expect(new Set(series).size).toBe(series.length);
  expect(text).toContain(
    'mezzo_job_allocated_cpu_cores{namespace="tenants",job="spark",kind="Framework",role="spark"} 2\n',
  );
  for (const id of ids)
    expect(text).toContain(
      `mezzo_offers_total{event="accepted",framework="${id}",namespace="tenants",framework_name="spark"} 1\n`,
    );
});

test("an object with a copy of the id gets neither the framework's row nor the right to see it", async () => {
  const { world, operator, pass, subscribe } = await start();
  await subscribe(1);
  const copy = { frameworkId: 'mezzo-1-0000', frameworkName: 'mine', principal: 'bob' };
  world.make(FRAMEWORKS, 'zoo/copy', copy);
  await pass(10);
  const { views } = operator;
  expect(views.jobs().map((row) => [row.job, jobAccess(row, views.frameworkAccesses())])).toEqual([
    ['spark', { ref: FRAMEWORKS, namespace: 'tenants', owner: 'alice' }],
  ]);
});

test('what-if and the record of a preemption name the framework that loses a task', async () => {
  const { world, operator, pass, subscribe } = await start();
  await subscribe(2);
  const spec = { role: 'batch', instances: 1, template };
  const job = { metadata: { namespace: 'apps', name: 'shop' }, spec } as ServiceJobObject;
  const asked = operator.whatIf({ kind: 'ServiceJob', job, mayReadClaims: true });
  await pass(1);
  expect((await asked).preempts?.victims).toMatchObject([{ job: TITLE }]);
  world.make(SERVICE_JOBS, 'shop', spec);
  await pass(60);
  expect(world.serviceStatus('shop').preemptions).toMatchObject([{ victims: [{ job: TITLE }] }]);
});

test('a job that loses a task learns the name of the framework', async () => {
  const { world, pass, subscribe } = await start();
  world.make(SERVICE_JOBS, 'shop', { role: 'batch', tier: 'preemptible', instances: 2, template });
  await pass(3);
  const framework = await subscribe(1);
  const requests = [{ resources: [{ name: 'cpus', type: 'SCALAR', scalar: { value: 1 } }] }];
  framework.call({ type: 'REQUEST', request: { requests } });
  await pass(60);
  expect(world.serviceStatus('shop').preempted).toMatchObject([
    { by: TITLE, message: expect.stringContaining(`for ${TITLE};`) },
  ]);
  expect(JSON.stringify([...world.api.all(EVENTS)])).toContain(`was preempted by ${TITLE} `);
  expect([...world.api.all(FRAMEWORKS)]).toMatchObject([
    { status: { reclaim: { preemptions: [{ preemptor: TITLE, phase: 'Completed' }] } } },
  ]);
});

test('the journal files tasks under the name, even those that end after the Framework is deleted', async () => {
  const { world, entries, pass, subscribe } = await start();
  await subscribe(1);
  world.api.delete(FRAMEWORKS, { namespace: 'tenants', name: 'mezzo-1-0000' });
  await pass(60);
  const own = entries.filter(({ namespace }) => namespace === 'tenants');
  expect(own.map(({ status }) => status)).toEqual(
    expect.arrayContaining(['CREATED', 'RUNNING', 'DELETED', 'KILLED']),
  );
  expect(own.filter(({ job }) => job !== TITLE)).toEqual([]);
});

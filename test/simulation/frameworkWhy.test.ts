import { expect, test } from '@jest/globals';
import type { Sharing } from '../../common/model/sharing.ts';
import { FEED_COLUMNS } from '../../common/schema/http/feed.ts';
import {
  FRAMEWORKS,
  type FrameworkObject,
  POOLS,
  QUOTAS,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../common/schema/mezzoKinds.ts';
import { PretendFramework } from '../support/pretendFramework.ts';
import { plainWorld } from './exampleWorld.ts';

const entry = (value: number, more = {}) => ({
  resources: [{ name: 'cpus', type: 'SCALAR', scalar: { value } }],
  ...more,
});

/** A job of role `batch` has `instances` of the 4 CPUs of a Pool. A framework subscribes in `spark`. */
async function arrive(reclaim: Sharing['reclaim'], instances = 4) {
  const world = plainWorld([2, 2], { stopMsOf: () => 10_000 });
  const pass = (seconds: number) => world.clock.advance(1000 * seconds);
  for (const path of ['batch', 'spark']) world.role(path);
  for (const name of ['node-1', 'node-2']) world.labelNode(name, { kind: 'main' });
  world.make(POOLS, 'main', { selector: { kind: 'main' } });
  const operator = await world.startLeader({
    config: { sharing: { reclaim, afterMs: 5_000, minRunMs: 0 } },
  });
  const template = { image: 'shop:1', resources: { cpus: '1', mem: '64Mi' } };
  world.make(SERVICE_JOBS, 'batch', { role: 'batch', instances, template });
  await pass(3);
  const framework = new PretendFramework(world.clock, 'spark');
  await framework.subscribe(operator);
  const { metadata, spec } = [...world.api.all(FRAMEWORKS)][0] as FrameworkObject;
  const id = spec.frameworkId ?? '';
  const why = () => operator.views.whyNoOffers(id)?.[0];
  return {
    world,
    operator,
    framework,
    id,
    metadata,
    pass,
    why,
    summaries: () => why()?.waiting?.map(({ summary }) => summary) ?? [],
    request: (...requests: object[]) => framework.call({ type: 'REQUEST', request: { requests } }),
    setTier: (tier: string) => world.api.patch(FRAMEWORKS, metadata, 'merge', { spec: { tier } }),
  };
}

test('requested tasks count as waiting work, and assumed tasks do not', async () => {
  const { world, operator, id, metadata, pass, why, request } = await arrive('Never');
  world.api.patch(FRAMEWORKS, metadata, 'merge', { spec: { taskSize: { cpus: '1' } } });
  world.quota('spark', { guarantees: { cpus: '2' } });
  const { run } = operator.feed.follow(() => undefined);
  const shown = async () => {
    await pass(30);
    const { waiting, owedTasks, pools = [] } = operator.views.clusterHealth();
    const row = JSON.parse(run.tables.row('frameworks', id)?.text ?? '') as unknown[];
    return {
      waiting,
      owed: owedTasks.get('spark'),
      inPool: pools.flatMap(({ pendingTasks }) => [...pendingTasks]),
      inFeed: row[FEED_COLUMNS.frameworks.indexOf('waiting')] ?? 0,
      warning: world.conditionOf(QUOTAS, 'spark', 'GuaranteeOccupied')?.reason,
    };
  };
  expect(await shown()).toEqual({ waiting: [], owed: 0, inPool: [], inFeed: 0 });
  expect(why()).toMatchObject({ waitingTasks: 0, waiting: [] });
  expect(why()?.notes?.join('\n')).toMatch(
    /^it asks for offers, so Mezzo assumes .*\nif it has such a task: none of 2 nodes fits/,
  );
  request(entry(1), entry(1), entry(1));
  expect(await shown()).toEqual({
    waiting: [{ role: 'spark', tier: 'production', tasks: 3, oldestSeconds: 30 }],
    owed: 2,
    inPool: [['spark', 3]],
    inFeed: 3,
    warning: 'ReclaimOff',
  });
  expect(why()).toMatchObject({
    waitingTasks: 3,
    waiting: [{ tasks: 3, needs: '1 cpus' }],
    notes: [],
  });
});

test('names the borrowers, the unset tier and the limit', async () => {
  const { world, pass, summaries, request, setTier } = await arrive('Never');
  request(entry(1));
  await pass(10);
  expect(summaries()[0]).toMatch(/role batch borrows .*--reclaim.*has no spec.tier/);
  setTier('preemptible');
  await pass(5);
  expect(summaries()[0]).toMatch(
    /role batch borrows .* is FairShare \(eviction rule "fair share"\)$/,
  );
  world.quota('spark', { limits: { cpus: '0' } });
  await pass(5);
  expect(summaries()[0]).toMatch(/^role spark is at its limit: .* one task needs 1/);
});

test('a request that has searched in vain preempts once the tier is set', async () => {
  const { pass, summaries, request, setTier } = await arrive('Never');
  request(entry(1));
  await pass(10);
  setTier('production');
  await pass(3);
  expect(summaries()[0]).toMatch(/^1 task is being stopped/);
});

test('each size has its own reasons', async () => {
  const { pass, summaries, request, setTier } = await arrive('Never');
  setTier('production');
  request(entry(1), entry(1), entry(1, { agent_id: { value: 'gone' } }));
  await pass(8);
  expect(summaries()[0]).toMatch(
    /^1 task is being stopped .* capacity is freed for 1 task at a time/,
  );
  expect(summaries()[1]).toMatch(/^none of 2 nodes fits; 2 nodes are not the requested one/);
});

test('a blocked preemption is reported only for its own size', async () => {
  const { world, pass, summaries, request } = await arrive('FairShare');
  world.budget('all', { maxUnavailable: 0 }, {});
  request(entry(1), entry(1, { agent_id: { value: 'gone' } }));
  await pass(10);
  expect(summaries().map((text) => text.includes('PodDisruptionBudget'))).toEqual([true, false]);
});

test('says until when unused room backs off, and promises no reclaim', async () => {
  const { framework, pass, why, summaries, request } = await arrive('FairShare');
  request(entry(1));
  await pass(25);
  expect(why()?.notes?.[0]).toMatch(
    /^no capacity is freed for it until \S+T00:05:.* REVIVE shortens/,
  );
  expect(summaries()[0]).toMatch(/other work may rescind its offers/);
  expect(summaries()[0]).not.toMatch(/reclaimed|spec.tier/);
  framework.call({ type: 'REVIVE' });
  await pass(1);
  expect(why()?.notes?.[0]).toMatch(/until \S+T00:00:.* has shortened/);
});

test('names late answers, explains five sizes, and counts none in a suppressed role', async () => {
  const { framework, pass, why, summaries, request } = await arrive('Never', 0);
  framework.isSilent = true;
  request(...[1, 3, 4, 5, 6, 7].map((cpus) => entry(cpus)));
  await pass(25);
  expect(summaries()[0]).toMatch(/^there is capacity for such a task/);
  expect(why()?.notes?.join()).toMatch(
    /leaves out 1 waiting task.* 2 offers that it has not answered within 15 s/,
  );
  framework.call({ type: 'SUPPRESS' });
  await pass(2);
  expect(why()).toMatchObject({ waitingTasks: 0, notes: [] });
});

test('names a missing claim, although agents have room', async () => {
  const { world, metadata, pass, summaries, request } = await arrive('Never', 0);
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'missing' } }];
  const podTemplate = { spec: { volumes, containers: [{ name: 'task', image: 'shop:1' }] } };
  world.api.patch(FRAMEWORKS, metadata, 'merge', {
    spec: { templates: [{ name: 'worker', podTemplate }] },
  });
  await pass(2);
  const named = { name: 'mezzo.dev/template', type: 'SET', set: { item: ['worker'] } };
  request({ resources: [...entry(1).resources, named] });
  await pass(5);
  expect(summaries()[0]).toMatch(/^a claim of its template is missing, not bound or in use/);
});

test('gives no advice to a framework whose REQUEST is empty', async () => {
  const { pass, why, request } = await arrive('FairShare', 0);
  request();
  await pass(5);
  expect(why()?.notes).toEqual(['its REQUEST lists no waiting task']);
});

test('advises no larger agent for an idle framework', async () => {
  const { pass, why } = await arrive('FairShare', 0);
  await pass(5);
  expect(why()?.notes).toEqual([
    expect.stringContaining('set spec.taskSize'),
    expect.stringContaining('other work may rescind offers'),
  ]);
});

test('names the share if a task is beyond it', async () => {
  const { world, pass, summaries, request } = await arrive('FairShare', 2);
  world.api.delete(POOLS, { name: 'main' });
  const template = { image: 'shop:1', resources: { cpus: '1', mem: '64Mi' } };
  world.make(SERVICE_JOBS, 'own', { role: 'spark', instances: 3, template });
  await pass(5);
  request(entry(1));
  await pass(20);
  const share = expect.stringContaining('role spark already has its share of cpus');
  const jobs = [...world.api.all(SERVICE_JOBS)] as ServiceJobObject[];
  expect([...summaries(), ...jobs.flatMap(({ status }) => status?.pending?.summary ?? [])]).toEqual(
    [share, share],
  );
});

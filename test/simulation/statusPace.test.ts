import { expect, test } from '@jest/globals';
import { decodeIndexRanges } from '../../common/model/indexRanges.ts';
import { LABEL } from '../../common/model/labels.ts';
import { isoTime } from '../../common/model/timestamps.ts';
import { EVENTS, PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { SERVICE_JOBS, type ServiceJobObject } from '../../common/schema/mezzoKinds.ts';
import { ended } from '../support/operatorWorld.ts';
import { imageOf, KEY, Shop } from './shop.ts';

test('a rolling update makes few status writes, and the counts in status are never more than one second out of date', async () => {
  const shop = await Shop.running();
  let writes = 0;
  let oldestMs = 0;
  let trueAtMs = shop.clock.nowMs();
  const judge = (): void => {
    const nowMs = shop.clock.nowMs();
    if (shop.job.status?.counts?.running === shop.ready().length) trueAtMs = nowMs;
    oldestMs = Math.max(oldestMs, nowMs - trueAtMs);
  };
  shop.api.onCommit(({ ref }) => {
    if (ref.plural === SERVICE_JOBS.plural) writes += 1;
    judge();
  });
  shop.change({ image: 'good:2' });
  await shop.until('updated', () => {
    judge();
    return shop.state('ROLLED_FORWARD')();
  });
  expect(writes).toBeLessThan(16);
  expect(oldestMs).toBeGreaterThan(0);
  expect(oldestMs).toBeLessThanOrEqual(1_000);
});

const TEMPLATE = { image: 'good:1', resources: { cpus: '10m', mem: '16Mi' } };
/** With this many changing jobs, every status waits as long as it may. */
const MANY = 55;

/** Returns a cluster with the running job `shop` and many others. */
async function manyJobs(instances: number, shopInstances = 0) {
  const shop = new Shop({ instances: shopInstances });
  const { api } = shop;
  shop.addNode('node-3', { cpu: '64', memory: '64Gi', pods: '1000' });
  const names = Array.from({ length: MANY }, (_, index) => `job-${index}`);
  for (const name of names) shop.addService(name, { instances, template: TEMPLATE });
  const jobs = () =>
    names.map((name) => api.peek(SERVICE_JOBS, { ...KEY, name }) as ServiceJobObject);
  await shop.until('started', () =>
    jobs().every(({ status }) => (instances === 0 ? status : status?.revisions?.[0]?.good)),
  );
  const changeAll = (spec: object): void => {
    for (const name of names) api.patch(SERVICE_JOBS, { ...KEY, name }, 'merge', { spec });
  };
  return { shop, jobs, changeAll };
}

test('in a busy cluster, a starting job costs three status writes, whatever its size', async () => {
  const { shop } = await busyCluster(1);
  const writes = { small: 0, large: 0 };
  shop.api.onCommit(({ ref, change: { type, object } }) => {
    const { name } = object.metadata;
    if (
      ref.plural === SERVICE_JOBS.plural &&
      type === 'modified' &&
      (name === 'small' || name === 'large')
    )
      writes[name] += 1;
  });
  for (const [name, instances] of Object.entries({ small: 2, large: 20 }))
    shop.addService(name, { instances, template: TEMPLATE });
  await shop.clock.advance(60_000);
  // Queued, ready, and the revision is good.
  expect(writes).toEqual({ small: 3, large: 3 });
});

/** Returns a job beside many that keep changing, and the operator's writes for that job. */
async function busyCluster(instances: number) {
  const { shop, changeAll } = await manyJobs(0, instances);
  const edit = (priority: number): void => {
    changeAll({ priority });
    shop.clock.setTimer(25_000, () => edit(priority + 1));
  };
  edit(1);
  await shop.untilRolledOut('good:1');
  const writes: string[] = [];
  shop.refusal = (what) => {
    if (!/^(get|list|watch) /.test(what) && what.includes('shop')) writes.push(what);
    return undefined;
  };
  return { shop, writes };
}

test('in a busy cluster, an updated instance costs four writes of Pods and a share of a status', async () => {
  const instances = 40;
  const { shop, writes } = await busyCluster(instances);
  const shownMs = [shop.clock.nowMs()];
  shop.api.onCommit(({ change }) => {
    if (change.object.metadata.name === KEY.name) shownMs.push(shop.clock.nowMs());
  });
  shop.change({ image: 'good:2' });
  await shop.untilState('ROLLED_FORWARD', 600_000);
  // The stops are one event. The recorder limits how often it writes the counts of all events.
  const own = writes.filter((what) => !what.includes(' events '));
  expect(own.length / instances).toBeGreaterThan(4);
  expect(own.length / instances).toBeLessThanOrEqual(4.5);
  // The next change comes after a watch of 10 s at the latest, and waits 30 s.
  expect(Math.max(...shownMs.map((ms, at) => ms - (shownMs[at - 1] ?? ms)))).toBeLessThanOrEqual(
    40_000,
  );
});

test('the stops of an update are one TaskKilled event with a count', async () => {
  const shop = await Shop.running();
  await shop.rollOut('good:2');
  await shop.clock.advance(30_000);
  const events = [...shop.api.all(EVENTS)];
  expect(
    events.filter((event) => 'reason' in event && event.reason === 'TaskKilled'),
  ).toMatchObject([
    { note: 'killed an instance to replace it: its template changed', series: { count: 4 } },
  ]);
});

test.each([{}, { batchSize: 3 }, { batchSize: 2, waitForBatch: true }])(
  'the stored status names each stopped instance: %j',
  async (update) => {
    const { shop } = await busyCluster(7);
    const named = new Set<boolean>();
    shop.api.onCommit(() => {
      const replaced = decodeIndexRanges(shop.job.status?.update?.replaced ?? '');
      for (const { metadata } of stoppingIn(shop))
        named.add(replaced.has(Number(metadata.labels?.[LABEL.instance])));
    });
    shop.stopMs.set('good:1', 2_000);
    shop.change({ image: 'good:2', update });
    await shop.untilState('ROLLED_FORWARD');
    expect([...named]).toEqual([true]);
  },
);

const stoppingIn = (shop: Shop) => shop.live.filter(({ metadata }) => metadata.deletionTimestamp);

test('a new leader tells a stopped instance from a lost one, although the status names both', async () => {
  const { shop } = await busyCluster(4);
  shop.stopMs.set('good:1', 3_000);
  shop.change({ image: 'good:2' });
  await shop.until(
    'the second stop',
    () => shop.images[0] === 'good:2' && stoppingIn(shop).length > 0,
  );
  expect(shop.job.status?.update?.replaced).toBe('1-3');
  shop.replaceOperator('two');
  // A pause leaves an instance that the update has not stopped with its former template.
  shop.change({ update: { paused: true } });
  await shop.lose(1);
  await shop.until('the successors', () => shop.ready().length === 4);
  expect(shop.images).toEqual(['good:2', 'good:2', 'good:1', 'good:1']);
});

test('an update whose status waits stops no instance after a pause that its plan did not know', async () => {
  const { shop } = await busyCluster(4);
  shop.refusal = (what) => {
    if (what.startsWith('get servicejobs')) shop.change({ update: { paused: true } });
    return undefined;
  };
  shop.change({ image: 'good:2' });
  await shop.untilState('ROLL_FORWARD_PAUSED');
  await shop.clock.advance(5_000);
  expect(shop.images).toEqual(['good:2', 'good:2', 'good:1', 'good:1']);
});

test.each<[string, (shop: Shop, pod: Pod) => unknown]>([
  ['nothing else happens', () => undefined],
  ['its Pod is deleted', (shop, pod) => shop.deletePod(pod)],
  ['the operator is killed', (shop) => shop.replaceOperator('two')],
])('in a busy cluster, a failure is recorded before its release if %s', async (_what, act) => {
  const { shop, writes } = await busyCluster(4);
  const pod = shop.live[2] as Pod;
  const { name } = pod.metadata;
  const nowMs = shop.clock.nowMs();
  shop.setStatus(PODS, pod.metadata, ended(1, isoTime(nowMs), isoTime(nowMs - 600_000)));
  await shop.until('the successor', () => shop.live.length === 4);
  expect(shop.job.status?.recentFailures).toBeUndefined();
  expect(writes.filter((what) => what.startsWith('create events'))).toHaveLength(1);
  act(shop, pod);
  await shop.until(
    'released',
    () => !shop.api.peek(PODS, pod.metadata)?.metadata.finalizers?.length,
  );
  expect(shop.job.status?.recentFailures).toMatchObject([{ pod: name }]);
});

test('with an overloaded API server, updates stop few instances ahead, and a new job passes them', async () => {
  const { shop, jobs, changeAll } = await manyJobs(2);
  let maxStopped = 0;
  shop.api.onCommit(() => {
    const stopped = shop.pods.filter(({ metadata }) => metadata.deletionTimestamp);
    maxStopped = Math.max(maxStopped, stopped.length);
  });
  shop.callMs = 40;
  changeAll({ template: { image: 'good:2' } });
  const having = (image: string) => shop.live.filter((pod) => imageOf(pod) === image).length;
  await shop.until('the second steps', () => having('good:1') < MANY - 5);
  shop.addService('new', { template: { ...TEMPLATE, image: 'good:3' } });
  await shop.until('the new job', () => having('good:3') === 1);
  expect(having('good:1')).toBeGreaterThan(MANY / 2);
  await shop.until('updated', () => jobs().every(({ status }) => status?.update?.finishedAt));
  expect(maxStopped).toBeLessThan(MANY / 2);
});

test('in a busy cluster, an instance whose stop meets a conflict stays in its batch', async () => {
  const { shop } = await busyCluster(4);
  shop.change({ image: 'good:2', update: { batchSize: 2, waitForBatch: true } });
  shop.stopMs.set('good:1', 5_000);
  const stopping = () => stoppingIn(shop).length;
  await shop.until('the first batch', () => shop.images[1] === 'good:2' && stopping() === 0);
  const { metadata } = shop.live.findLast((pod) => imageOf(pod) === 'good:1') as Pod;
  const edit = { metadata: { annotations: { note: 'changed by another client' } } };
  shop.refusal = (what) => {
    if (what === `patch pods ${metadata.name}`) shop.api.patch(PODS, metadata, 'merge', edit);
    return undefined;
  };
  await shop.until('the whole batch', () => stopping() === 2);
});

test('stops that a webhook leaves unanswered do not hold up the update of another job', async () => {
  const shop = new Shop();
  const names = ['hung-1', 'hung-2'];
  const spec = { role: 'eng', instances: 12, update: { batchSize: 12 }, template: TEMPLATE };
  for (const name of names) shop.make(SERVICE_JOBS, name, spec);
  await shop.untilRolledOut('good:1');
  shop.hangs = (what) => what.startsWith('patch pods hung-');
  const change = { spec: { template: { image: 'good:3' } } };
  for (const name of names) shop.api.patch(SERVICE_JOBS, { ...KEY, name }, 'merge', change);
  await shop.clock.advance(100);
  shop.change({ image: 'good:2' });
  await shop.until('the first successor', () => shop.images.includes('good:2'), 3_000);
  expect(shop.images).not.toContain('good:3');
});

test('a status that waits does not extend the progress deadline that a new leader reads', async () => {
  const { shop } = await busyCluster(4);
  shop.change({ image: 'hangs:2' });
  await shop.until('the successor', () => shop.images.includes('hangs:2'));
  const since = isoTime(shop.clock.nowMs());
  await shop.until('the deadline', () => shop.job.status?.update?.unproven !== undefined);
  expect(shop.job.status?.update?.unproven).toEqual({ instances: '0', since });
});

test('an update passes 23 others whose second stop is never answered', async () => {
  const shop = new Shop();
  const names = Array.from({ length: 23 }, (_, index) => `hung-${index}`);
  for (const name of names) shop.addService(name, { instances: 2, template: TEMPLATE });
  await shop.untilRolledOut('good:1');
  shop.hangs = (what) => /^patch pods hung-.*-1-0$/.test(what);
  const change = { spec: { template: { image: 'good:3' } } };
  for (const name of names) shop.api.patch(SERVICE_JOBS, { ...KEY, name }, 'merge', change);
  shop.change({ image: 'good:2' });
  await shop.untilState('ROLLED_FORWARD');
  expect(shop.images.filter((image) => image === 'good:1')).toHaveLength(names.length);
});

test('a new leader completes the batch that the former one had begun to stop', async () => {
  const shop = await Shop.running({ instances: 6 });
  shop.hangs = (what) => /^patch pods shop-.*-3-0$/.test(what);
  shop.change({ image: 'good:2', update: { batchSize: 2, waitForBatch: true } });
  const old = () => shop.images.filter((image) => image === 'good:1').length;
  await shop.until('half of the second batch', () => old() === 3);
  shop.hangs = () => false;
  shop.replaceOperator('two');
  await shop.until('the successor', () => shop.ready().length === 6);
  await shop.clock.advance(5_000);
  expect(old()).toBe(2);
});

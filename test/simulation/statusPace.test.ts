import { expect, test } from '@jest/globals';
import { PODS } from '../../common/schema/kubeKinds.ts';
import { SERVICE_JOBS, type ServiceJobObject } from '../../common/schema/mezzoKinds.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { KEY, Shop } from './shop.ts';

test('a rolling update makes few status writes, and the counts in status are never more than one second out of date', async () => {
  const shop = new Shop();
  await shop.untilRolledOut('good:1');
  let writes = 0;
  let oldestMs = 0;
  let trueAtMs = shop.clock.nowMs();
  const judge = (): void => {
    const nowMs = shop.clock.nowMs();
    if (shop.job.status?.counts?.running === shop.ready().length) trueAtMs = nowMs;
    oldestMs = Math.max(oldestMs, nowMs - trueAtMs);
  };
  shop.all.api.onCommit(({ ref }) => {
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

/** Returns a cluster with many running jobs, and a function that counts their status writes. */
async function manyJobs(count: number, instances: number) {
  const shop = new Shop({ instances: 0 });
  const { api } = shop.all;
  shop.all.node('node-3', { cpu: '64', memory: '64Gi', pods: '1000' });
  const names = Array.from({ length: count }, (_, index) => `job-${index}`);
  const template = { image: 'good:1', resources: { cpus: '10m', mem: '16Mi' } };
  for (const name of names) shop.all.make(SERVICE_JOBS, name, { role: 'eng', instances, template });
  const jobs = () =>
    names.map((name) => api.get(SERVICE_JOBS, { ...KEY, name }) as ServiceJobObject);
  let writes = 0;
  api.onCommit(({ ref }) => {
    if (ref.plural === SERVICE_JOBS.plural) writes += 1;
  });
  await shop.until('started', () => jobs().every(({ status }) => status?.revisions?.[0]?.good));
  return { shop, names, jobs, writesPerJob: () => writes / count };
}

test('while many jobs are updated, each instance costs one status write', async () => {
  const instances = 2;
  const { shop, names, jobs, writesPerJob } = await manyJobs(55, instances);
  // Queued, ready, and the revision is good.
  expect(writesPerJob()).toBeCloseTo(3, 0);
  const change = { spec: { template: { image: 'good:2' } } };
  for (const name of names)
    await directClient(shop.all.api).patch(SERVICE_JOBS, { ...KEY, name }, 'merge', change);
  const before = writesPerJob();
  await shop.until('updated', () => jobs().every(({ status }) => status?.update?.finishedAt));
  expect(writesPerJob() - before).toBeCloseTo(instances + 1, 0);
});

test('with an overloaded API server, instances wait for their update before they are stopped', async () => {
  const instances = 2;
  const { shop, names, jobs, writesPerJob } = await manyJobs(55, instances);
  let maxStopped = 0;
  shop.all.api.onCommit(() => {
    const stopped = [...shop.all.api.all(PODS)].filter(
      ({ metadata }) => metadata.deletionTimestamp,
    );
    maxStopped = Math.max(maxStopped, stopped.length);
  });
  shop.callMs = 40;
  const change = { spec: { template: { image: 'good:2' } } };
  for (const name of names) shop.all.api.patch(SERVICE_JOBS, { ...KEY, name }, 'merge', change);
  const before = writesPerJob();
  await shop.until('updated', () => jobs().every(({ status }) => status?.update?.finishedAt));
  expect(maxStopped).toBeLessThan(names.length / 2);
  expect(writesPerJob() - before).toBeCloseTo(instances + 1, 0);
});

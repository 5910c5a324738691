import { expect, test } from '@jest/globals';
import { LABEL } from '../../common/model/labels.ts';
import { PERSISTENT_VOLUME_CLAIMS, PODS, RESOURCE_QUOTAS } from '../../common/schema/kubeKinds.ts';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  MAINTENANCE_WINDOWS,
  SERVICE_JOBS,
} from '../../common/schema/mezzoKinds.ts';
import { kubeError } from '../support/fakeApi/errors.ts';
import type { ConfigChanges } from '../support/testOperator.ts';
import { plainWorld } from './exampleWorld.ts';
import { ONE_CPU, podTemplateOf } from './jobs.ts';

const MINUTE_MS = 60_000;

/** The tasks of the image `exits` end with these codes, one after another. Later ones keep running. */
async function start(exitCodes: number[], config: ConfigChanges = {}) {
  const world = plainWorld([4], {
    stepsOf({ spec }) {
      const exitCode = spec.containers[0]?.image === 'exits' ? exitCodes.shift() : undefined;
      return exitCode === undefined ? [] : [{ afterMs: 2_000, exitCode }];
    },
  });
  const operator = await world.startLeader({ config: { retentionMs: 20_000, ...config } });
  const spec = (pod = {}) => ({
    role: '*',
    podTemplate: podTemplateOf('exits', ONE_CPU, { restartPolicy: 'Never', ...pod }),
  });
  return {
    world,
    operator,
    run: (path: string, more = {}, pod = {}) =>
      world.make(ADHOC_JOBS, path, { ...spec(pod), maxRetries: 0, ...more }),
    serve: (more = {}) => world.make(SERVICE_JOBS, 'web', { ...spec(), instances: 1, ...more }),
    /** Lets time pass, and returns each Pod as `job instance-generation`, marked if it is kept. */
    after: async (minutes = 1) => {
      await world.clock.advance(minutes * MINUTE_MS);
      return world.pods
        .map(
          ({ metadata: { name, labels } }) =>
            name.replace(/-\w+-/, ' ') + (labels?.[LABEL.kept] ? ' kept' : ''),
        )
        .toSorted();
    },
  };
}

test("a run's Pods outlast a change of leader, are not counted again, and go with the run", async () => {
  const { world, operator, run, after } = await start([3, 0]);
  const { metadata } = run('report', { maxRetries: 1 });
  await after();
  const before = world.get(ADHOC_JOBS, 'report');
  await Promise.all([operator.stop(), world.clock.advance(1_000)]);
  const next = await world.startLeader({ config: { identity: 'next' } });
  expect(await after(11)).toEqual(['report 0-0 kept', 'report 0-1 kept']);
  expect(world.get(ADHOC_JOBS, 'report')).toEqual(before);
  await Promise.all([next.stop(), world.clock.advance(1_000)]);
  world.api.delete(ADHOC_JOBS, metadata);
  expect(await after()).toEqual([]);
});

test('a service keeps its last five failed Pods, also when its running Pod is deleted', async () => {
  const { world, serve, after } = await start([3, 3, 3, 3, 3, 3, 0]);
  serve();
  const kept = [1, 2, 3, 4, 5].map((generation) => `web 0-${generation} kept`);
  expect(await after(25)).toEqual([...kept, 'web 0-7']);
  world.deletePod(world.live[0]);
  expect(await after()).toEqual([...kept, 'web 0-8']);
});

test('kept Pods yield to an instance that starts from generation 0, even if it must preempt', async () => {
  const { world, serve, run, after } = await start([3, 3]);
  serve({ priority: 10 });
  await after();
  world.editService('web', { instances: 0 });
  expect(await after()).toEqual(['web 0-0 kept', 'web 0-1 kept']);
  run('filler', { instances: 4 });
  await after();
  world.editService('web', { instances: 1 });
  expect((await after()).filter((pod) => pod.startsWith('web'))).toEqual(['web 0-0']);
});

test('a retry removes the Pods of the instances that run again, before these have room', async () => {
  const { world, run, after } = await start([0, 3, 3]);
  const { metadata } = run('report', { instances: 2, parallelism: 1 });
  await after();
  world.cordon('node-1');
  const { status } = world.get(ADHOC_JOBS, 'report') as AdhocJobObject;
  const annotations = { 'mezzo.dev/retry': status?.finishedAt };
  world.api.patch(ADHOC_JOBS, metadata, 'merge', { metadata: { annotations } });
  expect(await after()).toEqual(['report 0-0 kept']);
  world.cordon('node-1', false);
  expect(await after()).toEqual(['report 0-0 kept', 'report 1-0 kept']);
});

test("a noisy namespace does not push another's Pod out", async () => {
  const { run, after } = await start([0, 3, 3, 3, 3], { maxKeptPods: 3 });
  run('quiet/report');
  await after();
  run('noisy/flood', { maxRetries: 3 });
  expect(await after(6)).toEqual(['flood 0-2 kept', 'flood 0-3 kept', 'report 0-0 kept']);
});

test('a kept Pod holds no quota of its role, and a MaintenanceWindow does not wait for it', async () => {
  const { world, run, after } = await start([3, 3]);
  world.role('eng');
  world.quota('eng', { limits: { cpus: '1' } });
  run('first', { role: 'eng' });
  await after();
  run('second', { role: 'eng' });
  await after();
  world.drain(['node-1']);
  expect(await after()).toEqual(['first 0-0 kept', 'second 0-0 kept']);
  expect(JSON.stringify(world.get(MAINTENANCE_WINDOWS, 'repair'))).toContain('"Drained"');
});

test('a kept Pod goes when its claim is deleted, or when a ResourceQuota counts it', async () => {
  const { world, run, after } = await start([3, 3]);
  world.boundClaim('data', 'ReadWriteOnce');
  const claim = { namespace: 'apps', name: 'data' };
  const finalizers = ['kubernetes.io/pvc-protection'];
  world.api.patch(PERSISTENT_VOLUME_CLAIMS, claim, 'merge', { metadata: { finalizers } });
  run('backup', {}, { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] });
  run('report');
  expect(await after()).toEqual(['backup 0-0 kept', 'report 0-0 kept']);
  world.api.delete(PERSISTENT_VOLUME_CLAIMS, claim);
  expect(await after(0.3)).toEqual(['report 0-0 kept']);
  const hard = { 'count/pods': '10' };
  world.make(RESOURCE_QUOTAS, 'objects', { hard }, { status: { hard } });
  expect(await after(0.3)).toEqual([]);
});

test('a Pod is deleted if a policy refuses its label', async () => {
  const { world, run, after } = await start([3]);
  world.api.admissions.add((object, { ref }) => {
    if (ref.plural === PODS.plural && object.metadata.labels?.[LABEL.kept])
      throw kubeError('forbidden', 'labels are fixed');
    return object;
  });
  run('report');
  expect(await after(0.2)).toEqual(['report 0-0']);
  expect(await after()).toEqual([]);
});

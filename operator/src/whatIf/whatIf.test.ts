import { beforeEach, describe, expect, test } from '@jest/globals';
import {
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
} from '../../../common/schema/kubeKinds.ts';
import type { PersistentVolumeClaim } from '../../../common/schema/kubeObjects.ts';
import {
  API_VERSION,
  POOLS,
  QUOTAS,
  ROLES,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../test/support/controllers.ts';
import { FakeClock } from '../../../test/support/fakeClock.ts';
import { OperatorWorld, RUNNING, taskPod } from '../../../test/support/operatorWorld.ts';
import type { WhatIf } from './types.ts';

let all: OperatorWorld;
let operator: ControllersByHand;

beforeEach(() => {
  const clock = new FakeClock();
  all = new OperatorWorld(clock);
  operator = new ControllersByHand(all, clock);
  all.make(ROLES, 'web', { path: 'web' });
  all.node('node-1', { cpu: '4', memory: '8Gi', pods: '20' });
});

const specOf = (cpus: string, more: Partial<ServiceJobObject['spec']> = {}) => ({
  role: 'web',
  template: { image: 'app:1', resources: { cpus, mem: '64Mi' } },
  ...more,
});

const ask = (
  cpus: string,
  more: Partial<ServiceJobObject['spec']> = {},
  uid = 'uid-new',
  mayReadClaims = true,
): Promise<WhatIf> =>
  operator.set.whatIf({
    kind: 'ServiceJob',
    mayReadClaims,
    job: {
      apiVersion: API_VERSION,
      kind: 'ServiceJob',
      metadata: { name: 'new', namespace: 'apps', uid },
      spec: specOf(cpus, more),
    },
  });

const askFrom = (namespace: string, hidesOtherNamespaces: boolean): Promise<WhatIf> =>
  operator.set.whatIf({
    kind: 'ServiceJob',
    mayReadClaims: true,
    hidesOtherNamespaces,
    job: {
      apiVersion: API_VERSION,
      kind: 'ServiceJob',
      metadata: { name: 'new', namespace, uid: 'uid-shop' },
      spec: specOf('1'),
    },
  });

describe('a what-if query', () => {
  test("reports an agent's Pod limit when the requested instances would exceed it", async () => {
    expect(await ask('10m', { instances: 21 })).toMatchObject({
      starts: [{ agent: 'node-1', instances: 20 }],
      why: 'the only node does not fit; 1 node is at its Pod limit',
    });
  });

  test('reveals nothing about claims that the caller may not read', async () => {
    const volumes = [
      { name: 'data', mountPath: '/data', persistentVolumeClaim: { claimName: 'secret' } },
    ];
    const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' }, volumes };
    expect((await ask('1', { template })).why).toContain('secret');
    const answer = await ask('1', { template }, 'uid-new', false);
    expect(answer.why).toBeUndefined();
    expect(answer.unjudged).toContain('you may not get persistentvolumeclaims in namespace apps');
  });

  test('places instances on agents with capacity, spreading them across agents first', async () => {
    all.node('node-2', { cpu: '4', memory: '8Gi', pods: '20' });
    const { starts, ...rest } = await ask('1', { instances: 2 });
    expect(rest).toEqual({ running: 0, wanted: 2, asked: 2 });
    expect(starts.toSorted((left, right) => (left.agent < right.agent ? -1 : 1))).toEqual([
      { agent: 'node-1', instances: 1 },
      { agent: 'node-2', instances: 1 },
    ]);
  });

  /** Makes the claim `data`, bound to a volume, and returns a template that mounts it. */
  const mounting = (accessMode: string): NonNullable<ServiceJobObject['spec']['template']> => {
    const claim: PersistentVolumeClaim = {
      metadata: { name: 'data', namespace: 'apps' },
      spec: { accessModes: [accessMode], volumeName: 'pv' },
      status: { phase: 'Bound' },
    };
    all.api.create(PERSISTENT_VOLUME_CLAIMS, claim);
    const volume = { metadata: { name: 'pv' }, spec: { accessModes: [accessMode] } };
    all.api.create(PERSISTENT_VOLUMES, volume);
    const volumes = [
      { name: 'data', mountPath: '/data', persistentVolumeClaim: { claimName: 'data' } },
    ];
    return { image: 'app:1', resources: { cpus: '1', mem: '64Mi' }, volumes };
  };

  test('places all instances on the agent that mounts their shared volume', async () => {
    all.node('node-2', { cpu: '4', memory: '8Gi', pods: '20' });
    const answer = await ask('1', { instances: 5, template: mounting('ReadWriteOnce') });
    expect(answer.starts).toMatchObject([{ instances: 4 }]);
    expect(answer.why).toContain('data');
  });

  test('starts one instance with a ReadWriteOncePod claim, and none while another Pod uses the claim', async () => {
    const template = mounting('ReadWriteOncePod');
    const starts = [{ agent: 'node-1', instances: 1 }];
    expect(await ask('1', { instances: 3, template })).toEqual({
      running: 0,
      wanted: 3,
      asked: 3,
      starts,
      why: 'PersistentVolumeClaim data is ReadWriteOncePod, so only one Pod can mount it',
    });
    expect(await ask('1', { template })).toEqual({ running: 0, wanted: 1, asked: 1, starts });
    const { spec, ...user } = taskPod({ status: RUNNING });
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
    all.pod({ ...user, spec: { ...spec, volumes } });
    expect(await ask('1', { instances: 3, template })).toMatchObject({
      starts: [],
      why: 'PersistentVolumeClaim data is ReadWriteOncePod and mounted by Pod shop-0-0',
    });
    // The job that already mounts the claim requests no further instance.
    expect(await ask('1', { template }, 'uid-shop')).toEqual({
      running: 1,
      wanted: 0,
      asked: 0,
      starts: [],
    });
  });

  test('reports the limit that allows only some instances to start', async () => {
    all.make(QUOTAS, 'web', { role: 'web', limits: { cpus: '2' } });
    const answer = await ask('1', { instances: 3 });
    expect(answer).toMatchObject({ asked: 3, starts: [{ agent: 'node-1', instances: 2 }] });
    expect(answer.why).toContain('role web is at its limit');
  });

  test('gives the same pending reason as a real job', async () => {
    const { why, starts } = await ask('8');
    expect(starts).toEqual([]);
    all.make(SERVICE_JOBS, 'real', specOf('8'));
    await operator.reconcile('serviceJob', 'apps/real');
    const real = all.api.get(SERVICE_JOBS, { name: 'real', namespace: 'apps' }) as ServiceJobObject;
    expect(why).toBe(real.status?.pending?.summary);
    expect((await ask('1', { role: 'nope' })).why).toContain('spec.role `nope` does not exist');
  });

  test('lists the tasks that would be preempted, without stopping them', async () => {
    for (const instance of [0, 1, 2, 3]) all.pod(taskPod({ instance, status: RUNNING }));
    const answer = await ask('1', { tier: 'production' });
    expect(answer).toMatchObject({
      starts: [],
      preempts: {
        agent: 'node-1',
        afterSeconds: 0,
        victims: [{ job: 'ServiceJob/apps/shop', role: 'web' }],
        offers: 0,
      },
    });
    // Only the first instance of a service is essential.
    expect((await ask('1', { instances: 3 })).preempts?.inAll).toEqual({
      instances: 1,
      victims: 1,
    });
    const stopped = all.world.pods.list().filter((pod) => pod.metadata.deletionTimestamp);
    expect(stopped).toEqual([]);
  });

  test('names updating jobs in other namespaces only if the caller may list jobs there', async () => {
    all.make(QUOTAS, 'web', { role: 'web', limits: { cpus: '2' } });
    all.make(SERVICE_JOBS, 'updating', specOf('1'));
    const update = { state: 'ROLLING_FORWARD', targetHash: 'new', updatedInstances: 0 };
    const status = {
      update: { ...update, startedAt: '2026-01-01T00:00:00Z', held: { cpus: '2' } },
    };
    const key = { name: 'updating', namespace: 'apps' };
    all.api.patch(SERVICE_JOBS, key, 'merge', { status }, { subresource: 'status' });
    expect((await askFrom('other', false)).why).toMatch(/as consumed: apps\/updating$/);
    expect((await askFrom('apps', true)).why).toMatch(/as consumed: apps\/updating$/);
    expect((await askFrom('other', true)).why).toMatch(/as consumed: jobs of other namespaces$/);
  });

  test('does not count the tasks of another namespace, whichever job uid the caller passes', async () => {
    all.pod(taskPod({ status: RUNNING }));
    expect((await askFrom('apps', true)).running).toBe(1);
    expect((await askFrom('other', true)).running).toBe(0);
  });

  test("counts the job's existing instances", async () => {
    all.pod(taskPod({ status: RUNNING }));
    expect(await ask('1', { instances: 3 }, 'uid-shop')).toEqual({
      running: 1,
      wanted: 2,
      asked: 2,
      starts: [{ agent: 'node-1', instances: 2 }],
    });
  });
});

describe('a gang', () => {
  const gang = (minCount: number, topologyKey?: string) => ({
    instances: minCount,
    gang: { minCount, topologyKey },
  });
  beforeEach(() => {
    all.node('node-2', { cpu: '4', memory: '8Gi', pods: '20' });
  });

  test('starts in the first listed pool that has room for all instances', async () => {
    all.make(POOLS, 'host', { byLabel: 'host' });
    for (const name of ['node-1', 'node-2'])
      all.api.patch(NODES, { name }, 'merge', { metadata: { labels: { host: name } } });
    all.pod(taskPod({ status: RUNNING }));
    const pools = ['host/node-1', 'host/node-2'];
    expect((await ask('1', { ...gang(3), pools })).starts).toEqual([
      { agent: 'node-1', instances: 3 },
    ]);
    expect((await ask('1', { ...gang(4), pools })).starts).toEqual([
      { agent: 'node-2', instances: 4 },
    ]);
    expect((await ask('1', gang(5))).why).toContain('fit only across pools');
  });

  test('starts all instances or none, within one domain', async () => {
    all.pod(taskPod({ status: RUNNING }));
    expect(await ask('1', gang(8))).toMatchObject({
      starts: [],
      why: expect.stringContaining('starts 8 instances or none, and there is capacity for 7'),
    });
    expect((await ask('1', gang(4, 'hostname'))).starts).toEqual([
      { agent: 'node-2', instances: 4 },
    ]);
  });

  test.each<[string, Partial<ServiceJobObject['spec']>]>([
    ['at most 8 even when empty', gang(9)],
    ['at most 4 within one value of `hostname`', gang(5, 'hostname')],
    [
      'at most 2 even when empty',
      { ...gang(3), constraints: [{ attribute: 'hostname', operator: 'MaxPerValue', limit: 1 }] },
    ],
    ['is above spec.instances (2)', { ...gang(3), instances: 2 }],
  ])('reports the fault: %s', async (why, spec) => {
    expect((await ask('1', spec)).why).toContain(why);
  });

  test.each<[string, object]>([
    ['role `web`', { limits: { cpus: '3' } }],
    [
      'tier preemptible in role `web`',
      { tierLimits: [{ tier: 'preemptible', limits: { cpus: '3' } }] },
    ],
  ])('must fit the limit of %s', async (owner, quota) => {
    all.make(QUOTAS, 'web', { role: 'web', ...quota });
    expect((await ask('1', gang(4))).why).toContain(`cpus 4 together, the limit of ${owner} is 3`);
    expect((await ask('1', gang(3))).why).toBeUndefined();
  });
});

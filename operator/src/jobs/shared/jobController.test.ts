import { expect, test } from '@jest/globals';
import {
  type KubeApi,
  KubeApiError,
  type KubeObject,
  type ListPage,
  type ResourceRef,
} from '../../../../common/ports/kubeApi.ts';
import {
  CONTROLLER_REVISIONS,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
  STORAGE_CLASSES,
} from '../../../../common/schema/kubeKinds.ts';
import type { PersistentVolumeClaim, Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  QUOTAS,
  RESERVATIONS,
  ROLES,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../../test/support/controllers.ts';
import { directClient } from '../../../../test/support/fakeApi/directTransport.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { ended, OperatorWorld, RUNNING } from '../../../../test/support/operatorWorld.ts';
import { pretendKubelet } from '../../../../test/support/pretendKubelet.ts';

test.each([
  ['scaled to zero', false],
  ['deleted', true],
])(
  'when a job is %s, a webhook that blocks the deletion of one task does not block the others',
  async (_how, isDeleted) => {
    const clock = new FakeClock();
    const all = new OperatorWorld(clock);
    const denied = 'admission webhook "a" denied the request: keep it';
    // A deletecollection call fails at the first Pod that the webhook protects.
    const kube = directClient(all.api, 'operator', (what) =>
      /^delete pods .*-2-0$|^deletecollection pods$/.test(what) ? denied : undefined,
    );
    const operator = new ControllersByHand(all, clock, { kube });
    const pods = (): readonly Pod[] => [...all.api.all(PODS)] as Pod[];
    all.make(ROLES, 'web', { path: 'web' });
    all.node('node-1', { cpu: '4', memory: '8Gi', pods: '20' });
    const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };
    all.make(SERVICE_JOBS, 'shop', { role: 'web', instances: 3, template });
    await operator.reconcile('serviceJob', 'apps/shop');
    await clock.advance(100);
    for (const { metadata } of pods()) all.report(metadata.name, RUNNING);
    const key = { name: 'shop', namespace: 'apps' };
    if (isDeleted) all.api.delete(SERVICE_JOBS, key);
    else all.api.patch(SERVICE_JOBS, key, 'merge', { spec: { instances: 0 } });
    await operator.reconcile('serviceJob', 'apps/shop');
    const leaving = pods().filter(({ metadata }) => metadata.deletionTimestamp !== undefined);
    expect(leaving.map(({ metadata }) => metadata.name.split('-').at(-2))).toEqual(['0', '1']);
    if (isDeleted) return;
    await operator.reconcile('serviceJob', 'apps/shop').catch(() => undefined);
    const { status } = all.api.get(SERVICE_JOBS, key) as ServiceJobObject;
    expect(status?.conditions?.[0]?.message).toContain('keep it');
  },
);

test("a webhook that refuses to shorten one task's grace period does not block the other tasks", async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const kube = directClient(all.api, 'operator', (what) =>
    /^delete pods .*-0-0$/.test(what) ? 'admission webhook "a" denied the request' : undefined,
  );
  const operator = new ControllersByHand(all, clock, { kube });
  const pods = (): readonly Pod[] => [...all.api.all(PODS)] as Pod[];
  const spec = (instances: number, terminationGracePeriodSeconds: number): object => {
    const resources = { requests: { cpu: '1', memory: '64Mi' } };
    const containers = [{ name: 'shop', image: 'app:1', resources }];
    const podTemplate = { spec: { containers, terminationGracePeriodSeconds } };
    return { role: 'web', instances, podTemplate };
  };
  all.make(ROLES, 'web', { path: 'web' });
  all.node('node-1', { cpu: '4', memory: '8Gi', pods: '20' });
  all.make(SERVICE_JOBS, 'shop', spec(3, 3_600));
  await operator.reconcile('serviceJob', 'apps/shop');
  await clock.advance(100);
  for (const { metadata } of pods()) all.report(metadata.name, RUNNING);
  const first = pods().find(({ metadata }) => metadata.name.endsWith('-0-0'));
  all.api.delete(PODS, { name: first?.metadata.name ?? '', namespace: 'apps' });
  const key = { name: 'shop', namespace: 'apps' };
  all.api.patch(SERVICE_JOBS, key, 'merge', { spec: spec(0, 5) });
  await operator.reconcile('serviceJob', 'apps/shop');
  const graces = pods().map(({ metadata }) => metadata.deletionGracePeriodSeconds);
  expect(graces).toEqual([3_600, 5, 5]);
});

test('scaling a job records an event with the old and new instance counts', async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const operator = new ControllersByHand(all, clock);
  all.make(ROLES, 'web', { path: 'web' });
  const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };
  all.make(SERVICE_JOBS, 'shop', { role: 'web', instances: 30, template });
  await operator.reconcile('serviceJob', 'apps/shop');
  const key = { name: 'shop', namespace: 'apps' };
  all.api.patch(SERVICE_JOBS, key, 'merge', { spec: { instances: 3 } });
  for (let pass = 0; pass < 2; pass++) await operator.reconcile('serviceJob', 'apps/shop');
  expect(operator.events.lines.filter((line) => line.includes('Scaled'))).toEqual([
    'shop: Normal Scaled: from 30 to 3 instances',
  ]);
});

test('instances replaced by an update are reported in a single event', async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const operator = new ControllersByHand(all, clock);
  all.make(ROLES, 'web', { path: 'web' });
  all.node('node-1', { cpu: '4', memory: '8Gi', pods: '20' });
  const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };
  const update = { batchSize: 2 };
  all.make(SERVICE_JOBS, 'shop', { role: 'web', instances: 2, template, update });
  await operator.reconcile('serviceJob', 'apps/shop');
  await clock.advance(100);
  for (const { metadata } of all.api.all(PODS)) all.report(metadata.name, RUNNING);
  const key = { name: 'shop', namespace: 'apps' };
  all.api.patch(SERVICE_JOBS, key, 'merge', { spec: { template: { image: 'app:2' } } });
  await operator.reconcile('serviceJob', 'apps/shop');
  expect([...all.api.all(PODS)].filter(({ metadata }) => metadata.deletionTimestamp)).toHaveLength(
    2,
  );
  const killed = 'shop: Normal TaskKilled: killed an instance to replace it: its template changed';
  expect(operator.events.lines).toEqual([expect.stringContaining(' Updating: '), killed, killed]);
});

test('stopping a deleted job takes one API write per task and one bulk deletion, and leaves Pod removal to the kubelets', async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  pretendKubelet({ api: all.api, stepsOf: () => [{ afterMs: 0, ready: true }] });
  const writes: string[] = [];
  const kube = new Proxy(all.kube, {
    get: (target, name: keyof KubeApi) => {
      const call = target[name].bind(target) as (...given: unknown[]) => unknown;
      return (ref: ResourceRef, ...rest: unknown[]) => {
        if (ref.plural === PODS.plural) writes.push(name);
        return call(ref, ...rest);
      };
    },
  });
  const operator = new ControllersByHand(all, clock, { kube });
  all.make(ROLES, 'web', { path: 'web' });
  all.node('node-1', { cpu: '4', memory: '8Gi', pods: '20' });
  const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };
  all.make(SERVICE_JOBS, 'shop', { role: 'web', instances: 3, template });
  await operator.reconcile('serviceJob', 'apps/shop');
  await clock.advance(5_000);
  expect([...all.api.all(PODS)]).toHaveLength(3);
  writes.length = 0;
  all.api.delete(SERVICE_JOBS, { name: 'shop', namespace: 'apps' });
  for (let pass = 0; pass < 60; pass++) {
    await operator.reconcile('serviceJob', 'apps/shop');
    await clock.advance(1_000);
  }
  expect([...all.api.all(PODS)]).toEqual([]);
  expect(writes).toEqual(['patch', 'patch', 'patch', 'deleteAll']);
});

test('a task that was mislabelled as belonging to a deleted job keeps running', async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const operator = new ControllersByHand(all, clock);
  all.make(ROLES, 'web', { path: 'web' });
  all.node('node-1', { cpu: '4', memory: '8Gi', pods: '20' });
  const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };
  const jobs = { shop: 2, mail: 1 };
  for (const [name, instances] of Object.entries(jobs)) {
    all.make(SERVICE_JOBS, name, { role: 'web', instances, template });
    await operator.reconcile('serviceJob', `apps/${name}`);
    await clock.advance(100);
  }
  const pods = (job: string): readonly Pod[] =>
    ([...all.api.all(PODS)] as Pod[]).filter(({ metadata }) => metadata.name.startsWith(job));
  for (const { metadata } of [...pods('shop'), ...pods('mail')]) all.report(metadata.name, RUNNING);
  const [shop] = pods('shop');
  const [mail] = pods('mail');
  const key = { name: mail?.metadata.name ?? '', namespace: 'apps' };
  all.api.patch(PODS, key, 'merge', { metadata: { labels: shop?.metadata.labels } });
  all.api.delete(SERVICE_JOBS, { name: 'shop', namespace: 'apps' });
  await operator.reconcile('serviceJob', 'apps/shop');
  const isLeaving = ({ metadata }: Pod): boolean => metadata.deletionTimestamp !== undefined;
  expect(pods('shop').map(isLeaving)).toEqual([true, true]);
  expect(pods('mail').map(isLeaving)).toEqual([false]);
});

test.each([
  ['deleted', false],
  ['deleted and recreated', true],
])(
  'when a job is %s, no more of its tasks start even if its running tasks cannot be stopped',
  async (_how, isAnew) => {
    const clock = new FakeClock();
    const all = new OperatorWorld(clock);
    const kube = directClient(all.api, 'operator', (what) =>
      what.startsWith('delete') ? 'admission webhook "a" denied the request: keep it' : undefined,
    );
    const operator = new ControllersByHand(all, clock, { kube });
    all.make(ROLES, 'web', { path: 'web' });
    all.node('node-1', { cpu: '1', memory: '8Gi', pods: '20' });
    const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };
    all.make(SERVICE_JOBS, 'shop', { role: 'web', instances: 2, template });
    await operator.reconcile('serviceJob', 'apps/shop');
    await clock.advance(100);
    expect([...all.api.all(PODS)]).toHaveLength(1);
    all.api.delete(SERVICE_JOBS, { name: 'shop', namespace: 'apps' });
    if (isAnew) all.make(SERVICE_JOBS, 'shop', { role: 'web', instances: 0, template });
    await operator.reconcile('serviceJob', 'apps/shop');
    all.node('node-2', { cpu: '4', memory: '8Gi', pods: '20' });
    await clock.advance(30_000);
    expect([...all.api.all(PODS)]).toHaveLength(1);
  },
);

test('a job recreated under the same name starts, and reports the webhook that prevents an old task from being stopped', async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const kube = directClient(all.api, 'operator', (what) =>
    what.startsWith('delete') ? 'admission webhook "a" denied the request: keep it' : undefined,
  );
  const operator = new ControllersByHand(all, clock, { kube });
  all.make(ROLES, 'web', { path: 'web' });
  all.node('node-1', { cpu: '4', memory: '8Gi', pods: '20' });
  const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };
  for (const count of [1, 2]) {
    all.make(SERVICE_JOBS, 'shop', { role: 'web', instances: 1, template });
    await operator.reconcile('serviceJob', 'apps/shop');
    await clock.advance(100);
    expect([...all.api.all(PODS)]).toHaveLength(count);
    for (const { metadata } of all.api.all(PODS)) all.report(metadata.name, RUNNING);
    if (count === 1) all.api.delete(SERVICE_JOBS, { name: 'shop', namespace: 'apps' });
  }
  await clock.advance(1_000);
  await operator.reconcile('serviceJob', 'apps/shop');
  const key = { name: 'shop', namespace: 'apps' };
  const { status } = all.api.get(SERVICE_JOBS, key) as ServiceJobObject;
  expect(status?.conditions?.[0]).toMatchObject({
    status: 'True',
    message: expect.stringMatching(
      /^1 of 1 instances run; Pod shop-\S+ of a deleted job with this name cannot be stopped: admission webhook "a" denied/,
    ),
  });
});

test('records no event while a job waits for an offer, and records the missing resource when the job fits on no agent', async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const operator = new ControllersByHand(all, clock);
  all.make(ROLES, 'web', { path: 'web' });
  all.node('node-1', { cpu: '1', memory: '8Gi', pods: '20' });
  const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };
  all.make(SERVICE_JOBS, 'shop', { role: 'web', instances: 2, template });
  await operator.reconcile('serviceJob', 'apps/shop');
  await clock.advance(100);
  for (let pass = 0; pass < 3; pass++) {
    await operator.reconcile('serviceJob', 'apps/shop');
    await clock.advance(1000);
  }
  const pending = operator.events.lines.filter((line) => line.includes('InstancesPending'));
  expect(pending).toEqual([expect.stringContaining('1 waits: the only node does not fit')]);
});

test('refreshes the pending report after one second, then at growing intervals', async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const operator = new ControllersByHand(all, clock);
  all.make(ROLES, 'web', { path: 'web' });
  all.node('node-1', { cpu: '1', memory: '8Gi', pods: '20' });
  const template = { image: 'app:1', resources: { cpus: '2', mem: '64Mi' } };
  all.make(SERVICE_JOBS, 'shop', { role: 'web', template });
  const { keys } = operator.watch();
  const delays: number[] = [];
  for (const passedMs of [0, 3_000, 60_000]) {
    await clock.advance(passedMs);
    await operator.reconcile('serviceJob', 'apps/shop');
    const fromMs = clock.nowMs();
    keys.length = 0;
    while (!keys.includes('jobInstances apps/shop/ServiceJob') && clock.nowMs() < fromMs + 20_000)
      await clock.advance(500);
    delays.push(clock.nowMs() - fromMs);
  }
  expect(delays).toEqual([1_000, 4_000, 10_000]);
});

test('tracks how long an instance has been pending, even before the status is written', async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const operator = new ControllersByHand(all, clock);
  all.make(ROLES, 'web', { path: 'web' });
  all.node('node-1', { cpu: '1', memory: '8Gi', pods: '20' });
  const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };
  all.make(SERVICE_JOBS, 'shop', { role: 'web', template });
  await operator.reconcile('serviceJob', 'apps/shop');
  await clock.advance(100);
  await operator.reconcile('serviceJob', 'apps/shop');
  all.api.patch(NODES, { name: 'node-1' }, 'merge', { spec: { unschedulable: true } });
  const anHour = ended(0, '2026-01-01T00:00:00Z', '2025-12-31T23:00:00Z');
  for (const { metadata } of all.api.all(PODS)) all.report(metadata.name, anHour);
  await clock.advance(100);
  const sinceMs = clock.nowMs();
  await operator.reconcile('serviceJob', 'apps/shop');
  await clock.advance(500);
  await operator.reconcile('serviceJob', 'apps/shop');
  expect(operator.set.scheduler.waiting()).toMatchObject([{ sinceMs }]);
});

test('retries a forbidden read after a delay, not immediately', async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const list = async (...asked: Parameters<KubeApi['list']>): Promise<ListPage<KubeObject>> => {
    if (asked[0] === CONTROLLER_REVISIONS) throw new KubeApiError('forbidden', 'not yours');
    return await all.kube.list(...asked);
  };
  const kube = new Proxy(all.kube, {
    get: (target, name: keyof KubeApi) => (name === 'list' ? list : target[name].bind(target)),
  });
  const operator = new ControllersByHand(all, clock, { kube });
  all.make(ROLES, 'web', { path: 'web' });
  const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };
  all.make(SERVICE_JOBS, 'shop', { role: 'web', template });
  await operator.reconcile('serviceJob', 'apps/shop');
  await expect(operator.reconcile('serviceJob', 'apps/shop')).rejects.toMatchObject({
    code: 'forbidden',
  });
  const key = { name: 'shop', namespace: 'apps' };
  const { status } = all.api.get(SERVICE_JOBS, key) as ServiceJobObject;
  expect(status?.conditions?.[0]?.message).toContain('not yours');
});

test('does not place a task with an unbound claim if the operator lacks permission to read storage classes', async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const get = async (...asked: Parameters<KubeApi['get']>): Promise<KubeObject> => {
    if (asked[0] === STORAGE_CLASSES)
      throw new KubeApiError(
        'forbidden',
        'storageclasses "local" is forbidden: User "mezzo" cannot get resource "storageclasses" in API group "storage.k8s.io" at the cluster scope',
      );
    return await all.kube.get(...asked);
  };
  const kube = new Proxy(all.kube, {
    get: (target, name: keyof KubeApi) => (name === 'get' ? get : target[name].bind(target)),
  });
  const operator = new ControllersByHand(all, clock, { kube });
  all.make(ROLES, 'web', { path: 'web' });
  all.node('node-1', { cpu: '4', memory: '8Gi', pods: '20' });
  const claim: PersistentVolumeClaim = {
    metadata: { name: 'data', namespace: 'apps' },
    spec: { accessModes: ['ReadWriteOnce'], storageClassName: 'local' },
    status: { phase: 'Pending' },
  };
  all.api.create(PERSISTENT_VOLUME_CLAIMS, claim);
  const volumes = [
    { name: 'data', mountPath: '/data', persistentVolumeClaim: { claimName: 'data' } },
  ];
  const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' }, volumes };
  all.make(SERVICE_JOBS, 'shop', { role: 'web', template });
  for (let pass = 0; pass < 3; pass++) {
    await operator.reconcile('serviceJob', 'apps/shop');
    await clock.advance(1_000);
  }
  expect([...all.api.all(PODS)]).toEqual([]);
  const key = { name: 'shop', namespace: 'apps' };
  const { status } = all.api.get(SERVICE_JOBS, key) as ServiceJobObject;
  expect(status?.pending?.summary).toContain('Mezzo may not get storageclasses in this cluster');
});

test('a job above its limit starts once a reservation for it is bound', async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const operator = new ControllersByHand(all, clock);
  all.node('node-1', { cpu: '4', memory: '8Gi', pods: '20' });
  for (const path of ['eng', 'eng/web']) all.make(ROLES, path.replace('/', '-'), { path });
  all.make(QUOTAS, 'eng', { role: 'eng', limits: { cpus: '1' } });
  const template = { image: 'app:1', resources: { cpus: '2', mem: '64Mi' } };
  all.make(SERVICE_JOBS, 'shop', { role: 'eng/web', instances: 1, template });
  const kept = all.make(RESERVATIONS, 'kept', { role: 'eng', resources: { cpus: '2' } });
  await operator.reconcile('serviceJob', 'apps/shop');
  const { keys } = operator.watch();
  keys.length = 0;
  const bound = { ...kept, status: { agents: ['node-1'] } };
  all.api.update(RESERVATIONS, bound, { subresource: 'status' });
  expect(keys).toContain('jobInstances apps/shop/ServiceJob');
  await operator.reconcile('serviceJob', 'apps/shop');
  await clock.advance(100);
  expect([...all.api.all(PODS)]).toHaveLength(1);
});

import { expect, test } from '@jest/globals';
import { type KubeApi, KubeApiError } from '../../../../common/ports/kubeApi.ts';
import { SERVICES } from '../../../../common/schema/kubeKinds.ts';
import type { Pod, Service } from '../../../../common/schema/kubeObjects.ts';
import { SERVICE_JOBS, type ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld, taskPod } from '../../../../test/support/operatorWorld.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { ServiceReconciler } from './serviceReconciler.ts';

const container = (name: string, ...ports: readonly object[]): object => ({
  name,
  image: `${name}:1`,
  ports,
});

function jobOf(all: OperatorWorld, containers: readonly object[]): ServiceJobObject {
  const spec = { role: 'web', podTemplate: { spec: { containers } }, discovery: { enabled: true } };
  all.make(SERVICE_JOBS, '3d', spec);
  return all.api.get(SERVICE_JOBS, { name: '3d', namespace: 'apps' }) as ServiceJobObject;
}

test('a job keeps running and reports the reason if Kubernetes rejects its Service', async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const create: KubeApi['create'] = async (ref, object, options) => {
    if (object.metadata.name === '3d')
      throw new KubeApiError('invalid', 'metadata.name: Invalid value: "3d": must start with a-z');
    return await all.kube.create(ref, object, options);
  };
  const kube = new Proxy(all.kube, {
    get: (target, name: keyof KubeApi) => (name === 'create' ? create : target[name].bind(target)),
  });
  const job = jobOf(all, [container('web', { name: 'http', containerPort: 80 })]);
  expect(
    await new ServiceReconciler(kube, clock).reconcile('apps/3d', job, {
      live: [],
      template: job.spec,
    }),
  ).toEqual({
    type: 'Discoverable',
    status: 'False',
    reason: 'ServiceRefused',
    message:
      'Service 3d was refused: metadata.name: Invalid value: "3d": must start with a-z; correct the ports or the name of the job, or ask an administrator if a policy refuses it',
  });
  expect([...all.api.all(SERVICES)].map(({ metadata }) => metadata.name)).toEqual(['3d-instances']);
});

test('two containers may give their ports the same name', async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const job = jobOf(all, [
    container('web', { name: 'http', containerPort: 80 }),
    container('proxy', { name: 'http', containerPort: 8080 }),
  ]);
  await new ServiceReconciler(all.kube, clock).reconcile('apps/3d', job, {
    live: [],
    template: job.spec,
  });
  const [service] = [...all.api.all(SERVICES)] as Service[];
  expect(service?.spec.ports).toEqual([
    { name: 'http', port: 80, targetPort: 'http', protocol: 'TCP' },
    { name: 'tcp-8080', port: 8080, targetPort: 8080, protocol: 'TCP' },
  ]);
});

test('updates the Service when only the protocol changes', async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const job = jobOf(all, [container('dns', { name: 'dns', containerPort: 53, protocol: 'UDP' })]);
  const reconcile = () =>
    new ServiceReconciler(all.kube, clock).reconcile('apps/3d', job, {
      live: [],
      template: job.spec,
    });
  const key = { name: '3d', namespace: 'apps' };
  await reconcile();
  all.api.patch(SERVICES, key, 'json', [
    { op: 'add', path: '/spec/ports/0/protocol', value: 'TCP' },
  ]);
  await reconcile();
  expect((all.api.get(SERVICES, key) as Service).spec.ports).toMatchObject([{ protocol: 'UDP' }]);
});

test('the Service omits the port of an injected sidecar, even if spec.discovery.port names that port', async () => {
  const clock = new FakeClock();
  const all = new OperatorWorld(clock);
  const stored = jobOf(all, [container('web', { name: 'http', containerPort: 80 })]);
  const job = { ...stored, spec: { ...stored.spec, discovery: { enabled: true, port: 'http' } } };
  const pod = taskPod({ instance: 0 });
  const containers = [container('mesh', { name: 'http', containerPort: 15090 })];
  const live = [taskViewOf({ ...pod, spec: { ...pod.spec, containers } } as Pod)];
  const reconciler = new ServiceReconciler(all.kube, clock);
  expect(await reconciler.reconcile('apps/3d', job, { live, template: job.spec })).toMatchObject({
    status: 'False',
    reason: 'PortNotFound',
  });
});

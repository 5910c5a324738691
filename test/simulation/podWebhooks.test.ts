import { beforeEach, expect, test } from '@jest/globals';
import { type KubeApi, KubeApiError } from '../../common/ports/kubeApi.ts';
import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import {
  API_VERSION,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../common/schema/mezzoKinds.ts';
import { directClient } from '../support/fakeApi/directTransport.ts';
import { BUILT_IN_KINDS } from '../support/fakeApi/kinds.ts';
import { MEZZO_KINDS } from '../support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../support/fakeApiServer.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { nodeOf } from '../support/operatorWorld.ts';
import { pretendKubelet } from '../support/pretendKubelet.ts';
import { pretendScheduler } from '../support/pretendScheduler.ts';
import { startOperatorIn } from '../support/testOperator.ts';
import { waitFor } from '../support/waitFor.ts';

/** Jobs in a cluster whose webhooks change each new Pod. */

const KEY = { namespace: 'web', name: 'shop' };

let clock: FakeClock;
let api: FakeApiServer;
beforeEach(() => {
  clock = new FakeClock();
  api = new FakeApiServer({ clock, kinds: MEZZO_KINDS });
});

/**
 * Starts a cluster whose API server applies `change` to each new Pod's spec, and creates a job in
 * it.
 */
async function startWith(change: (spec: Pod['spec']) => Pod['spec'], kube: KubeApi): Promise<void> {
  const ofPods = BUILT_IN_KINDS.find(({ ref }) => ref === PODS);
  if (ofPods === undefined) throw new Error('the API server in memory has no Pods');
  api.register({
    ...ofPods,
    onCreate: (object) => {
      const pod = ofPods.onCreate?.(object) as Pod;
      return { ...pod, spec: change(pod.spec) } as Pod;
    },
  });
  api.create(NODES, nodeOf('node-1', { cpu: '4', memory: '8Gi', pods: '110' }));
  pretendKubelet({ api, startMs: 500 });
  pretendScheduler({ api });
  await startOperatorIn(api, clock, { kube });
  const podTemplate = { spec: { containers: [{ name: 'web', image: 'shop:1' }] } };
  api.create(SERVICE_JOBS, {
    apiVersion: API_VERSION,
    kind: 'ServiceJob',
    metadata: KEY,
    spec: { role: '*', instances: 1, podTemplate },
  } as ServiceJobObject);
}

const pods = (): readonly Pod[] => [...api.all(PODS)] as Pod[];
const runs = (): boolean => pods().some(({ status }) => status?.phase === 'Running');

test('if a webhook that does not support dry runs adds a sidecar, kube-scheduler binds the Pod and so counts the sidecar too', async () => {
  const plain = directClient(api, 'operator');
  const create: KubeApi['create'] = async (ref, object, options) => {
    if (ref === PODS && options?.dryRun === true)
      throw new KubeApiError('undecided', 'admission webhook "mesh" does not support dry run');
    return await plain.create(ref, object, options);
  };
  const kube = new Proxy(plain, {
    get: (target, name: keyof KubeApi) => (name === 'create' ? create : target[name].bind(target)),
  });
  const sidecar = { name: 'mesh', image: 'mesh:1', resources: { requests: { cpu: '300m' } } };
  await startWith((spec) => ({ ...spec, containers: [...spec.containers, sidecar] }), kube);
  await waitFor(clock, runs, 60_000);
  expect(pods()).toMatchObject([
    { spec: { nodeName: 'node-1' }, status: { nominatedNodeName: 'node-1' } },
  ]);
});

test('a sidecar added by a webhook does not cause the Pod to be replaced', async () => {
  const sidecar = { name: 'mesh', image: 'mesh:1' };
  const withSidecar = (spec: Pod['spec']): Pod['spec'] => ({
    ...spec,
    containers: [...spec.containers, sidecar],
  });
  await startWith(withSidecar, directClient(api, 'operator'));
  await waitFor(clock, runs, 60_000);
  const before = pods().map(({ metadata }) => metadata.uid);
  await clock.advance(600_000);
  expect(pods().map(({ metadata }) => metadata.uid)).toEqual(before);
  expect(pods()).toMatchObject([{ spec: { containers: [{ name: 'web' }, { name: 'mesh' }] } }]);
  expect((api.get(SERVICE_JOBS, KEY) as ServiceJobObject).status?.revisions).toHaveLength(1);
});

test("a Pod with another controller's scheduling gate waits, and the job reports the gate", async () => {
  const gate = { name: 'queue.example.com/admission' };
  const withGate = (spec: Pod['spec']): Pod['spec'] => ({
    ...spec,
    schedulingGates: [...(spec.schedulingGates ?? []), gate],
  });
  await startWith(withGate, directClient(api, 'operator'));
  const report = (): string =>
    (api.get(SERVICE_JOBS, KEY) as ServiceJobObject).status?.conditions?.[0]?.message ?? '';
  const isReported = (): boolean => report().includes(`its scheduling gate ${gate.name}`);
  await waitFor(clock, isReported, 60_000);
  await clock.advance(60_000);
  const [waiting, ...others] = pods();
  expect([waiting?.spec.nodeName, others]).toEqual([undefined, []]);
  api.patch(PODS, { ...KEY, name: waiting?.metadata.name ?? '' }, 'merge', {
    spec: { schedulingGates: null },
  });
  await waitFor(clock, runs, 60_000);
});

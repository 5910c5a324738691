import { beforeEach, describe, expect, test } from '@jest/globals';
import { type KubeApi, KubeApiError, type KubeObject } from '../../common/ports/kubeApi.ts';
import { NODES, PODS, RESOURCE_QUOTAS } from '../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../common/schema/kubeObjects.ts';
import {
  API_VERSION,
  ROLES,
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
import { startOperatorIn } from '../support/testOperator.ts';

/** Jobs with a short template, in a cluster whose admission changes or refuses their Pods. */

let clock: FakeClock;
let api: FakeApiServer;
/** What admission does to each new Pod, in dry runs too. */
let admit: (pod: Pod) => Pod;

beforeEach(() => {
  clock = new FakeClock();
  api = new FakeApiServer({ clock, kinds: MEZZO_KINDS });
  admit = (pod) => pod;
  const ofPods = BUILT_IN_KINDS.find(({ ref }) => ref === PODS);
  if (ofPods === undefined) throw new Error('the API server in memory has no Pods');
  api.register({ ...ofPods, onCreate: (object) => admit(ofPods.onCreate?.(object) as Pod) });
  pretendKubelet({ api, startMs: 500 });
  for (const path of ['batch', 'web']) {
    const role = { apiVersion: API_VERSION, kind: 'Role', metadata: { name: path } };
    api.create(ROLES, { ...role, spec: { path } } as KubeObject);
  }
});

const addNode = (name: string, amounts: object, change = (node: Node): Node => node) =>
  api.create(NODES, change(nodeOf(name, { cpu: '2', memory: '8Gi', pods: '110', ...amounts })));

const start = (kube: KubeApi = directClient(api, 'operator')) =>
  startOperatorIn(api, clock, { kube });

/** Creates a job whose name is also its role and its namespace. */
function addJob(name: string, spec: object, resources: object = { cpus: '1' }): void {
  const template = { image: 'shop:1', resources: { mem: '64Mi', ...resources } };
  api.create(SERVICE_JOBS, {
    apiVersion: API_VERSION,
    kind: 'ServiceJob',
    metadata: { name, namespace: name },
    spec: { role: name, template, ...spec },
  } as ServiceJobObject);
}

const statusOf = (name: string) =>
  (api.get(SERVICE_JOBS, { name, namespace: name }) as ServiceJobObject).status;

describe('preemption', () => {
  /** Gives the namespace `web` a ResourceQuota of Pods. */
  function limitPods(hard: number): void {
    const metadata = { name: 'few', namespace: 'web' };
    api.create(RESOURCE_QUOTAS, { apiVersion: 'v1', kind: 'ResourceQuota', metadata });
    const report = (): number => {
      const used = [...api.all(PODS)].filter((pod) => pod.metadata.namespace === 'web').length;
      const status = { hard: { pods: String(hard) }, used: { pods: String(used) } };
      api.patch(RESOURCE_QUOTAS, metadata, 'merge', { status });
      return used;
    };
    report();
    admit = (pod) => {
      if (pod.metadata.namespace !== 'web' || report() < hard) return pod;
      throw new KubeApiError('quotaExceeded', 'exceeded quota: few');
    };
  }

  beforeEach(async () => {
    addNode('node-1', { cpu: '3' });
    await start();
    addJob('batch', { instances: 3 });
    await clock.advance(3_000);
  });

  test('no task is stopped for a refused Pod until the refusal ends', async () => {
    limitPods(0);
    addJob('web', { tier: 'production' });
    await clock.advance(20_000);
    expect(statusOf('batch')?.preempted ?? []).toEqual([]);
    expect(statusOf('web')?.conditions?.[0]).toMatchObject({ reason: 'PodQuotaExceeded' });
    admit = (pod) => pod;
    const isReady = (): boolean => statusOf('web')?.conditions?.[0]?.status === 'True';
    expect(await clock.runUntil(isReady, 60_000)).toBe(true);
  });

  test('tasks are stopped for only as many instances as the ResourceQuota admits', async () => {
    limitPods(2);
    addJob('web', { tier: 'production', instances: 3 });
    await clock.advance(45_000);
    expect(statusOf('web')?.counts?.running).toBe(2);
    expect(statusOf('batch')?.preempted).toHaveLength(2);
  });
});

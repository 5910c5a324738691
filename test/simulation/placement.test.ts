import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { Taint } from '../../common/model/taints.ts';
import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import {
  API_VERSION,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../common/schema/mezzoKinds.ts';
import type { Operator } from '../../operator/src/manager/operator.ts';
import { GarbageCollector } from '../support/fakeApi/garbageCollector.ts';
import { MEZZO_KINDS } from '../support/fakeApi/mezzoKinds.ts';
import { FakeApiServer } from '../support/fakeApiServer.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { nodeOf } from '../support/operatorWorld.ts';
import { pretendKubelet } from '../support/pretendKubelet.ts';
import { startOperatorIn } from '../support/testOperator.ts';
import { waitFor } from '../support/waitFor.ts';

const KEY = { namespace: 'web', name: 'shop' };

let clock: FakeClock;
let api: FakeApiServer;
let operator: Operator;
beforeEach(async () => {
  clock = new FakeClock();
  api = new FakeApiServer({ clock, kinds: MEZZO_KINDS });
  void new GarbageCollector(api, clock, () => 1_000);
  pretendKubelet({ api, startMs: 500 });
  operator = await startOperatorIn(api, clock);
});
afterEach(async () => {
  await Promise.all([operator.stop(), clock.advance(1_000)]);
});

const addNode = (name: string, taints: readonly Taint[] = []): void => {
  api.create(NODES, nodeOf(name, { cpu: '4', memory: '8Gi', pods: '110' }, { spec: { taints } }));
};
const webServer = (image: string, more: object = {}) => ({
  metadata: { labels: { app: 'shop' } },
  spec: {
    containers: [
      {
        name: 'web',
        image,
        ports: [{ containerPort: 8080, hostPort: 8080 }],
        resources: { requests: { cpu: '100m', memory: '64Mi' } },
      },
    ],
    ...more,
  },
});
const makeJob = (instances: number, podTemplate: object): void => {
  const spec = { role: '*', instances, podTemplate, update: { watchSeconds: 1 } };
  api.create(SERVICE_JOBS, {
    apiVersion: API_VERSION,
    kind: 'ServiceJob',
    metadata: KEY,
    spec,
  } as unknown as ServiceJobObject);
};
const live = (): readonly Pod[] =>
  ([...api.all(PODS)] as Pod[]).filter(
    ({ status }) => status?.phase === 'Pending' || status?.phase === 'Running',
  );
const places = (): readonly string[] =>
  live()
    .map(({ spec }) => `${spec.containers[0]?.image} on ${spec.nodeName}`)
    .toSorted((left, right) => (left < right ? -1 : 1));

test('a host port is never assigned twice on a node, even during an update', async () => {
  for (const name of ['node-1', 'node-2', 'node-3']) addNode(name);
  const doubles: string[] = [];
  api.onCommit(() => {
    const taken = live().map(({ spec }) => spec.nodeName);
    if (new Set(taken).size < taken.length) doubles.push(taken.join());
  });
  makeJob(4, webServer('shop:1'));
  await clock.advance(30_000);
  expect(places()).toEqual(['shop:1 on node-1', 'shop:1 on node-2', 'shop:1 on node-3']);
  const job = api.get(SERVICE_JOBS, KEY) as ServiceJobObject;
  expect(job.status?.pending?.summary).toBe('none of 3 agents fits; 3 agents have port 8080 taken');

  api.patch(SERVICE_JOBS, KEY, 'merge', {
    spec: { instances: 3, podTemplate: webServer('shop:2') },
  });
  await clock.advance(5 * 60_000);
  expect(places()).toEqual(['shop:2 on node-1', 'shop:2 on node-2', 'shop:2 on node-3']);
  expect(doubles).toEqual([]);
});

test('when a job with a host port is updated, its surge instance starts on the agent where the port is free', async () => {
  for (const name of ['node-1', 'node-2']) addNode(name);
  makeJob(2, webServer('shop:1'));
  await clock.advance(30_000);
  addNode('node-3');
  api.patch(SERVICE_JOBS, KEY, 'merge', { spec: { podTemplate: webServer('shop:2') } });
  await waitFor(clock, () => live().length !== 2, 10_000);
  expect(places()).toEqual(['shop:1 on node-1', 'shop:1 on node-2', 'shop:2 on node-3']);
});

test('instances are spread over the agents by default', async () => {
  for (const name of ['node-1', 'node-2', 'node-3']) addNode(name);
  makeJob(3, { spec: { containers: [{ name: 'web', image: 'shop:1' }] } });
  await clock.advance(30_000);
  expect(places()).toEqual(['shop:1 on node-1', 'shop:1 on node-2', 'shop:1 on node-3']);
});

test('a tainted agent runs only tasks that tolerate its taint', async () => {
  addNode('node-1');
  addNode('gpu', [{ key: 'gpu', value: 'yes', effect: 'NoSchedule' }]);
  makeJob(2, webServer('shop:1'));
  await clock.advance(30_000);
  expect(places()).toEqual(['shop:1 on node-1']);
  const tolerations = [{ key: 'gpu', operator: 'Exists' }];
  api.patch(SERVICE_JOBS, KEY, 'merge', {
    spec: { podTemplate: webServer('shop:2', { tolerations }) },
  });
  await clock.advance(5 * 60_000);
  expect(places()).toEqual(['shop:2 on gpu', 'shop:2 on node-1']);
});

test('a cordoned agent runs only tasks that tolerate the unschedulable taint', async () => {
  addNode('node-1');
  addNode('node-2');
  api.patch(NODES, { name: 'node-2' }, 'merge', { spec: { unschedulable: true } });
  makeJob(2, webServer('shop:1'));
  await clock.advance(30_000);
  expect(places()).toEqual(['shop:1 on node-1']);
  const job = api.get(SERVICE_JOBS, KEY) as ServiceJobObject;
  expect(job.status?.pending?.summary).toContain('1 agent is cordoned');
  const tolerations = [{ key: 'node.kubernetes.io/unschedulable', operator: 'Exists' }];
  api.patch(SERVICE_JOBS, KEY, 'merge', {
    spec: { podTemplate: webServer('shop:2', { tolerations }) },
  });
  await clock.advance(5 * 60_000);
  expect(places()).toEqual(['shop:2 on node-1', 'shop:2 on node-2']);
});

test('tasks do not use capacity that kube-scheduler has freed for a nominated Pod', async () => {
  addNode('node-1');
  const resources = { requests: { cpu: '4' } };
  const waiting: Pod = {
    metadata: { name: 'db', namespace: 'web' },
    spec: { containers: [{ name: 'db', image: 'db:1', resources }] },
  };
  api.create(PODS, waiting);
  const status = { nominatedNodeName: 'node-1' };
  api.patch(PODS, { name: 'db', namespace: 'web' }, 'merge', { status }, { subresource: 'status' });
  makeJob(1, webServer('shop:1'));
  await clock.advance(30_000);
  const job = api.get(SERVICE_JOBS, KEY) as ServiceJobObject;
  expect(job.status?.pending?.summary).toContain('1 unmanaged Pod (web/db) requests 4 cpus');
  api.delete(PODS, { name: 'db', namespace: 'web' });
  await clock.advance(30_000);
  expect(places()).toEqual(['shop:1 on node-1']);
});

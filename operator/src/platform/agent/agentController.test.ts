import { beforeEach, expect, test } from '@jest/globals';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { NODES } from '../../../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../../../common/schema/kubeObjects.ts';
import { AGENTS, type AgentObject, API_VERSION } from '../../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../../test/support/controllers.ts';
import { SlowTransport } from '../../../../test/support/fakeApi/directTransport.ts';
import { FakeKubeClient } from '../../../../test/support/fakeApi/fakeKubeClient.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { nodeOf, OperatorWorld, taskPod } from '../../../../test/support/operatorWorld.ts';
import { DEFAULT_CONFIG } from '../../manager/operatorConfig.ts';
import { REVOCABLE_CPU, REVOCABLE_MEMORY } from '../../tasks/taskView.ts';

const GIB = 2 ** 30;
const LENDS_NOTHING = { type: 'Lending', status: 'False', reason: 'NoNodeAgent' };

let all: OperatorWorld;
let operator: ControllersByHand;
let clock: FakeClock;

beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  operator = new ControllersByHand(all, clock);
  all.node('node-1', { cpu: '4', memory: '8Gi', pods: '20' });
});

async function conditionsOf(name: string): Promise<readonly object[]> {
  await operator.reconcile('agent', name);
  const agent = all.api.get(AGENTS, { name }) as AgentObject;
  return agent.status?.conditions ?? [];
}

test('an Agent without a matching node reports NodeNotFound', async () => {
  all.make(AGENTS, 'nod-1', { freeze: true });
  expect(await conditionsOf('nod-1')).toMatchObject([
    { type: 'Ready', status: 'False', reason: 'NodeNotFound' },
    { type: 'Reconciling' },
  ]);
});

test('a dedicated agent reports unexpected Pods on its node, and a shared agent does not', async () => {
  const mode = (to: string): void => {
    const agent = all.api.get(AGENTS, { name: 'node-1' });
    all.api.update(AGENTS, { ...agent, spec: { mode: to } } as KubeObject);
  };
  all.make(AGENTS, 'node-1', { mode: 'Dedicated' });
  all.pod(taskPod());
  all.pod({
    metadata: { name: 'coming', namespace: 'shop' },
    spec: { containers: [{ name: 'c', image: 'x' }] },
    status: { nominatedNodeName: 'node-1' },
  });
  expect(await conditionsOf('node-1')).toMatchObject([
    { type: 'Dedicated', status: 'True', reason: 'OnlyDaemons' },
    LENDS_NOTHING,
    { type: 'Ready', status: 'True' },
  ]);
  all.pod({
    metadata: { name: 'web', namespace: 'shop' },
    spec: { nodeName: 'node-1', containers: [{ name: 'c', image: 'x' }] },
  });
  expect(await conditionsOf('node-1')).toMatchObject([
    {
      type: 'Dedicated',
      status: 'False',
      reason: 'OtherPods',
      message: expect.stringContaining('such as shop/web'),
    },
    LENDS_NOTHING,
    { type: 'Ready', status: 'True' },
  ]);
  mode('Shared');
  expect(await conditionsOf('node-1')).toMatchObject([LENDS_NOTHING, { type: 'Ready' }]);
});

test('an Agent is not ready while its node agent is silent, and is ready again once it reports', async () => {
  const reported = async (agoMs: number): Promise<readonly object[]> => {
    const agent = all.api.get(AGENTS, { name: 'node-1' }) as AgentObject;
    const agentHeartbeat = new Date(clock.nowMs() - agoMs).toISOString();
    all.api.update(
      AGENTS,
      { ...agent, status: { ...agent.status, agentHeartbeat } } as KubeObject,
      {
        subresource: 'status',
      },
    );
    return await conditionsOf('node-1');
  };
  all.make(AGENTS, 'node-1', {});
  expect(await conditionsOf('node-1')).toMatchObject([
    LENDS_NOTHING,
    { type: 'Ready', status: 'True' },
  ]);
  expect(await reported(130_000)).toMatchObject([
    LENDS_NOTHING,
    { type: 'Ready', status: 'False', reason: 'NodeAgentSilent' },
    { type: 'Reconciling' },
  ]);
  expect(await reported(10_000)).toMatchObject([LENDS_NOTHING, { type: 'Ready', status: 'True' }]);
});

test('an Agent is not ready if its node agent reaches the API server but not the operator', async () => {
  all.make(AGENTS, 'node-1', {});
  const ready = async (): Promise<readonly object[]> => {
    const agent = all.api.get(AGENTS, { name: 'node-1' }) as AgentObject;
    const agentHeartbeat = isoTime(clock.nowMs());
    const status = { ...agent.status, agentHeartbeat };
    all.api.update(AGENTS, { ...agent, status } as KubeObject, { subresource: 'status' });
    return (await conditionsOf('node-1')).slice(1, 2);
  };
  expect(await ready()).toMatchObject([{ reason: 'Offering' }]);
  // A new leader has received nothing yet.
  await clock.advance(110_000);
  expect(await ready()).toMatchObject([{ reason: 'Offering' }]);
  await clock.advance(20_000);
  expect(await ready()).toMatchObject([{ status: 'False', reason: 'UsageNotReported' }]);
  operator.usage.report('node-1', []);
  expect(await ready()).toMatchObject([{ reason: 'Offering' }]);
  await clock.advance(130_000);
  expect(await ready()).toMatchObject([{ reason: 'UsageNotReported' }]);
});

test('tasks on a node that has been silent too long are declared lost, except tasks that were never bound to the node', async () => {
  const sinceMs = clock.nowMs() - DEFAULT_CONFIG.lostAfterMs;
  const silent = { type: 'Ready', status: 'Unknown', lastTransitionTime: isoTime(sinceMs) };
  all.api.create(NODES, nodeOf('node-2', {}, { status: { conditions: [silent] } }));
  const job = { apiVersion: API_VERSION, kind: 'ServiceJob', name: 'shop', uid: 'uid-shop' };
  const annotations = { [ANNOTATION.agent]: 'node-2' };
  const coming = taskPod({ instance: 1, annotations, metadata: { ownerReferences: [job] } });
  all.pod(taskPod({ agent: 'node-2' }));
  all.pod({ ...coming, spec: { containers: coming.spec.containers } });
  await conditionsOf('node-2');
  const pods = all.world.pods.byIndex('node', 'node-2');
  const isLost = ({ metadata }: Pod) => metadata.annotations?.[ANNOTATION.lost] !== undefined;
  expect(pods.map((pod) => [pod.metadata.name, isLost(pod)])).toEqual([
    ['shop-0-0', true],
    ['shop-1-0', false],
  ]);
});

test("a node's published revocable capacity is never less than the amount already lent", async () => {
  const publishedAt = async (cpuMillis: number, gib: number): Promise<readonly unknown[]> => {
    const agent = all.api.get(AGENTS, { name: 'node-1' }) as AgentObject;
    const revocable = { cpuMillis, memoryBytes: gib * GIB, observedAt: isoTime(clock.nowMs()) };
    const status = { ...agent.status, revocable };
    all.api.update(AGENTS, { ...agent, status } as KubeObject, { subresource: 'status' });
    await conditionsOf('node-1');
    const node = all.api.get(NODES, { name: 'node-1' }) as Node;
    const { status: after } = all.api.get(AGENTS, { name: 'node-1' }) as AgentObject;
    const { [REVOCABLE_CPU]: cpu, [REVOCABLE_MEMORY]: memory } = node.status?.capacity ?? {};
    return [cpu, memory, after?.revocablePublished];
  };
  all.make(AGENTS, 'node-1', { overcommit: { revocableMemory: true } });
  // The node lends at most 55 % of its four CPUs.
  expect(await publishedAt(3000, 4)).toEqual([
    '2200',
    String(4 * GIB),
    { cpus: '2200m', mem: '4Gi' },
  ]);
  const amounts = { [REVOCABLE_CPU]: '1500', [REVOCABLE_MEMORY]: String(2 * GIB) };
  const containers = [
    { name: 'task', image: 'app:1', resources: { requests: amounts, limits: amounts } },
  ];
  const borrower = taskPod({ tier: 'revocable' });
  all.pod({ ...borrower, spec: { ...borrower.spec, containers } });
  expect(await publishedAt(500, 1)).toEqual([
    '1500',
    String(2 * GIB),
    { cpus: '1500m', mem: '2Gi' },
  ]);
});

test('the condition Lending agrees with the published amount, also if the estimate expires between the writes', async () => {
  all.make(AGENTS, 'node-1', {});
  const observedAt = isoTime(clock.nowMs() - 119_000);
  const status = { revocable: { cpuMillis: 400, memoryBytes: 0, observedAt } };
  all.api.patch(AGENTS, { name: 'node-1' }, 'merge', { status }, { subresource: 'status' });
  const kube = new FakeKubeClient(
    all.api,
    'operator',
    new SlowTransport(
      clock,
      () => undefined,
      () => 2_000,
    ),
  );
  operator = new ControllersByHand(all, clock, { kube });
  const [conditions] = await Promise.all([conditionsOf('node-1'), clock.advance(10_000)]);
  expect(all.api.get(AGENTS, { name: 'node-1' })).toMatchObject({
    status: { revocablePublished: { cpus: '400m' } },
  });
  expect(conditions[0]).toMatchObject({ type: 'Lending', reason: 'IdleCpu' });
});

test('in a large cluster, changed figures are written in turns, and a changed condition immediately', async () => {
  const names = Array.from({ length: 120 }, (_, index) => `large-${index}`);
  const countWith = async (tasks: number): Promise<number> => {
    for (const name of names) await conditionsOf(name);
    return names.filter((name) => all.world.agents.get({ name })?.status?.tasks === tasks).length;
  };
  for (const name of names) all.node(name, { cpu: '4', memory: '8Gi', pods: '20' });
  expect(await countWith(0)).toBe(120);
  for (const [instance, agent] of names.entries()) all.pod(taskPod({ instance, agent }));
  expect(await countWith(1)).toBe(100);

  const last = all.api.get(NODES, { name: 'large-119' });
  all.api.update(NODES, { ...last, spec: { unschedulable: true } } as KubeObject);
  expect((await conditionsOf('large-119'))[1]).toMatchObject({ reason: 'NodeCordoned' });

  // An agent that changes again waits behind the others.
  all.pod(taskPod({ instance: 120, agent: 'large-0' }));
  await clock.advance(2_000);
  expect(await countWith(1)).toBe(111);
  await clock.advance(3_000);
  expect([await countWith(1), await countWith(2)]).toEqual([119, 1]);
});

test('in a large cluster, agents whose Pods change are refreshed within seconds, ten at a time', async () => {
  const names = Array.from({ length: 120 }, (_, index) => `large-${index}`);
  for (const name of names) all.node(name, { cpu: '4', memory: '8Gi', pods: '20' });
  const { keys } = operator.watch();
  const refreshed = async () => {
    keys.length = 0;
    await clock.advance(2_000);
    return keys.filter((key) => key.startsWith('agent '));
  };
  for (const [instance, agent] of names.slice(0, 11).entries())
    all.pod(taskPod({ instance, agent }));
  expect(await refreshed()).toHaveLength(10);
  expect(await refreshed()).toEqual(['agent large-10']);
  expect(await refreshed()).toEqual([]);
});

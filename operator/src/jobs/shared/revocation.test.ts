import { beforeEach, expect, test } from '@jest/globals';
import { ANNOTATION, LABEL } from '../../../../common/model/labels.ts';
import type { PodUsage } from '../../../../common/model/podUsage.ts';
import { type KubeApi, KubeApiError, type KubeObject } from '../../../../common/ports/kubeApi.ts';
import { DISRUPTION_BUDGETS, PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  AGENTS,
  API_VERSION,
} from '../../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../../test/support/controllers.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { ended, OperatorWorld, RUNNING, taskPod } from '../../../../test/support/operatorWorld.ts';
import { taskViewOf } from '../../tasks/taskView.ts';

let clock: FakeClock;
let all: OperatorWorld;
let operator: ControllersByHand;

beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  operator = new ControllersByHand(all, clock);
  const template = { image: 'app:1', resources: { cpus: '1', mem: '64Mi' } };
  all.make(ADHOC_JOBS, 'batch', { role: 'web', tier: 'revocable', instances: 2, template });
  borrow(0, '5');
  borrow(1, '0');
});

const owner = (): Pod => all.pod(taskPod({ job: 'shop', tier: 'production', status: RUNNING }));

function borrow(instance: number, priority: string): void {
  const jobUid = all.api.get(ADHOC_JOBS, { name: 'batch', namespace: 'apps' }).metadata.uid ?? '';
  const of = { job: 'batch', kind: 'AdhocJob', jobUid, instance, tier: 'revocable' } as const;
  const annotations = { [ANNOTATION.priority]: priority };
  all.pod(taskPod({ ...of, annotations, status: RUNNING }));
}

const podNamed = (name: string): Pod => all.api.get(PODS, { name, namespace: 'apps' }) as Pod;
const lost = () =>
  (all.api.get(ADHOC_JOBS, { name: 'batch', namespace: 'apps' }) as AdhocJobObject).status
    ?.preempted;

/** Reports a CPU shortage as the node's actuator would. */
async function lack(ownerUid?: string): Promise<readonly string[]> {
  const need = { kind: 'cpu', wantedMillis: 500, ...(ownerUid && { ownerUid }) } as const;
  const { borrowers } = operator.set.revoker.answer({ node: 'node-1', need });
  await clock.settle();
  return borrowers.map(({ uid }) => uid);
}

test('lists the Pods on a node that use revocable capacity', async () => {
  owner();
  const names = ['batch-0-0', 'batch-1-0'];
  expect(operator.set.revoker.answer({ node: 'node-1' }).borrowers).toMatchObject(
    names.map((name) => ({ uid: podNamed(name).metadata.uid, terminating: false })),
  );
  expect(operator.set.revoker.answer({ node: 'node-2' }).borrowers).toEqual([]);
});

test('does not list a task that is not bound to a node yet', () => {
  const job = { apiVersion: API_VERSION, kind: 'AdhocJob', name: 'batch', uid: 'uid-batch' };
  const pod = taskPod({
    job: 'batch',
    kind: 'AdhocJob',
    tier: 'revocable',
    instance: 2,
    annotations: { [ANNOTATION.agent]: 'node-2' },
    metadata: { ownerReferences: [job] },
  });
  all.pod({ ...pod, spec: { containers: pod.spec.containers } });
  expect(all.world.pods.byIndex('node', 'node-2')).toHaveLength(1);
  expect(operator.set.revoker.answer({ node: 'node-2' }).borrowers).toEqual([]);
});

test("evicts one task, and records on that task's job why it was evicted and which Pod needed the capacity", async () => {
  await lack(owner().metadata.uid);
  expect(podNamed('batch-1-0').metadata.deletionTimestamp).toBeDefined();
  expect(podNamed('batch-0-0').metadata.deletionTimestamp).toBeUndefined();
  const why = 'revoked: ServiceJob/apps/shop lacks 500m of the CPU it requested';
  expect(podNamed('batch-1-0').metadata.annotations?.[ANNOTATION.killReason]).toBe(why);
  expect(lost()).toMatchObject([
    { pod: 'apps/batch-1-0', by: 'ServiceJob/apps/shop', rule: 'OwnerNeedsCpu', message: why },
  ]);
  expect(operator.events.lines).toEqual([
    `batch: Warning TaskRevoked: instance 1 on node-1 was ${why}`,
  ]);
});

test('names a static Pod as the cause of an eviction when that Pod needs its lent CPU back', async () => {
  const hash = '0f1e2d3c4b5a69788796a5b4c3d2e1f0';
  const annotations = { 'kubernetes.io/config.hash': hash };
  all.pod({
    metadata: { name: 'etcd', namespace: 'kube-system', annotations },
    spec: { nodeName: 'node-1', containers: [{ name: 'etcd', image: 'etcd' }] },
  });
  await lack(hash);
  expect(lost()).toMatchObject([{ by: 'Pod/kube-system/etcd' }]);
});

test("does not count a failed health check as a task failure while the task's CPU is throttled", async () => {
  const name = 'batch-2-0';
  const task = { name: 'task', image: 'app:1', livenessProbe: { tcpSocket: { port: 80 } } };
  const jobUid = all.api.get(ADHOC_JOBS, { name: 'batch', namespace: 'apps' }).metadata.uid ?? '';
  const pod = taskPod({ job: 'batch', kind: 'AdhocJob', jobUid, instance: 2, tier: 'revocable' });
  all.pod({ ...pod, spec: { ...pod.spec, containers: [task] }, status: RUNNING });
  operator.set.revoker.answer({ node: 'node-1', isLimiting: true });
  await clock.settle();
  const without = podNamed('batch-0-0').metadata.annotations ?? {};
  expect(Object.keys(without)).not.toContain(ANNOTATION.cpuLimited);
  all.report(name, ended(137));
  expect(taskViewOf(podNamed(name)).state).toMatchObject({ state: 'KILLED', reason: 'CpuLimited' });
  // Without the CPU limit, the same exit is a failure.
  const unlimited = { ...pod, spec: { ...pod.spec, containers: [task] }, status: ended(137) };
  expect(taskViewOf(unlimited).state).toMatchObject({ state: 'FAILED' });
});

test("under memory pressure, evicts with a two-second grace period regardless of the job's setting", async () => {
  const need = { kind: 'memory', availableBytes: 300 * 2 ** 20 } as const;
  operator.set.revoker.answer({ node: 'node-1', need });
  await clock.settle();
  const { metadata } = podNamed('batch-1-0');
  expect(metadata.deletionGracePeriodSeconds).toBe(2);
  expect(metadata.annotations?.[ANNOTATION.killReason]).toBe(
    'revoked: the node has only 300 MiB of memory left',
  );
});

/** Creates a PodDisruptionBudget that allows no eviction. */
function protect(matchLabels: { readonly [label: string]: string }): void {
  const budget = { name: 'keep', namespace: 'apps' };
  const selector = { matchLabels };
  all.api.create(DISRUPTION_BUDGETS, { metadata: budget, spec: { selector } } as KubeObject);
  const status = { disruptionsAllowed: 0, observedGeneration: 1 };
  all.api.patch(DISRUPTION_BUDGETS, budget, 'merge', { status }, { subresource: 'status' });
}

test('names the PodDisruptionBudget that refuses every eviction, on the job and on the Agent', async () => {
  all.make(AGENTS, 'node-1', {});
  protect({ [LABEL.job]: 'batch' });
  await lack();
  const event =
    'Warning RevocationBlocked: the eviction of revocable Pod apps/batch-1-0 from node-1, which lacks CPU, is blocked by PodDisruptionBudget apps/keep, which allows no eviction now; relax that budget or add capacity';
  expect(operator.events.lines).toEqual([`batch: ${event}`, `node-1: ${event}`]);
  expect(lost()).toBeUndefined();
});

test('evicts the next task when a PodDisruptionBudget protects the first', async () => {
  protect({ [LABEL.instance]: '1' });
  await lack();
  expect(podNamed('batch-1-0').metadata.deletionTimestamp).toBeUndefined();
  expect(podNamed('batch-1-0').metadata.annotations?.[ANNOTATION.killReason]).toBeUndefined();
  expect(podNamed('batch-0-0').metadata.deletionTimestamp).toBeDefined();
  expect(lost()).toHaveLength(1);
  expect(operator.events.lines[0]).toContain('blocked by PodDisruptionBudget apps/keep');
});

test('does not evict a second task for the same shortage while the outcome of the first eviction is unknown', async () => {
  const evict: KubeApi['evict'] = async (pod, options) => {
    if (options?.dryRun !== true && pod.name === 'batch-1-0')
      throw new KubeApiError('unknownOutcome', 'connection reset');
    await all.kube.evict(pod, options);
  };
  const kube = new Proxy(all.kube, {
    get: (target, name: keyof KubeApi) => (name === 'evict' ? evict : target[name].bind(target)),
  });
  operator = new ControllersByHand(all, clock, { kube });
  await lack();
  expect(podNamed('batch-0-0').metadata.deletionTimestamp).toBeUndefined();
  expect(lost()).toMatchObject([{ pod: 'apps/batch-1-0' }]);
});

/** Reports a full node as its node agent would, and returns the Pods that are now stopping. */
async function beFull(pods: readonly PodUsage[] = []): Promise<readonly string[]> {
  if (operator.usage.ageMs('node-1') === undefined) {
    all.node('node-1', { cpu: '4' });
    operator.usage.report('node-1', []);
  }
  operator.usage.report('node-1', pods, 4000, true);
  operator.set.revoker.relieve('node-1');
  await clock.settle();
  const stopping = all.world.pods.list().filter(({ metadata }) => metadata.deletionTimestamp);
  return stopping.map(({ metadata }) => metadata.name).toSorted();
}

test('a full node loses its next borrower only after a report that was measured without the last', async () => {
  expect(await beFull()).toEqual(['batch-1-0']);
  expect(lost()).toMatchObject([
    { rule: 'OwnerNeedsCpu', message: 'revoked: the node has had no idle CPU for a minute' },
  ]);
  expect(await beFull()).toEqual(['batch-1-0']);
  expect(await beFull()).toEqual(['batch-1-0']);
  all.report('batch-1-0', ended(143));
  expect(await beFull()).not.toContain('batch-0-0');
  expect(await beFull()).toContain('batch-0-0');
});

test('a full node keeps a BestEffort borrower, whose eviction would free nothing', async () => {
  const pod = taskPod({
    job: 'old',
    tier: 'revocable',
    annotations: { [ANNOTATION.priority]: '-1' },
  });
  all.pod({
    ...pod,
    spec: { ...pod.spec, containers: [{ name: 'task', image: 'app:1' }] },
    status: RUNNING,
  });
  expect(await beFull()).toEqual(['batch-1-0']);
});

test('a full node loses no second borrower while the cache does not show the eviction of the first', async () => {
  // The server accepts every write, but no change comes back, as when a watch hangs.
  const evicted: string[] = [];
  const calls: Partial<KubeApi> = {
    evict: async ({ name }, options) => void (options?.dryRun || evicted.push(name)),
    patch: (ref, key) => all.kube.get(ref, key),
  };
  const kube = new Proxy(all.kube, {
    get: (target, name: keyof KubeApi) => calls[name] ?? target[name].bind(target),
  });
  operator = new ControllersByHand(all, clock, { kube });
  await beFull();
  // The victim stops, so the other borrower is now the only one that uses CPU.
  const busy = { uid: podNamed('batch-0-0').metadata.uid ?? '', cpuMillis: 500, memoryBytes: 0 };
  for (let count = 0; count < 3; count += 1) await beFull([busy]);
  expect(new Set(evicted)).toEqual(new Set(['batch-1-0']));
});

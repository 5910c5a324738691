import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { ANNOTATION, LABEL } from '../../../../common/model/labels.ts';
import { type KubeApi, KubeApiError, type KubeObject } from '../../../../common/ports/kubeApi.ts';
import { DISRUPTION_BUDGETS, NODES, PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  QUOTAS,
  ROLES,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../../test/support/controllers.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld, RUNNING, taskPod } from '../../../../test/support/operatorWorld.ts';
import { Candidates } from '../../placement/preemption/candidates.ts';
import { Holds } from '../../scheduler/holds/holds.ts';
import { combineWorkloads } from '../../scheduler/workload.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { JobWorkloads } from './jobWorkloads.ts';

const VIP = 'ServiceJob/apps/vip';

let clock: FakeClock;
let all: OperatorWorld;
let operator: ControllersByHand;
let phases: string[];

beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  phases = [];
  operator = newOperator();
  all.make(ROLES, 'web', { path: 'web' });
  all.node('node-1', { cpu: '4', memory: '8Gi', pods: '20' });
});

function newOperator(kube?: KubeApi): ControllersByHand {
  return new ControllersByHand(all, clock, {
    ...(kube === undefined ? {} : { kube }),
    metrics: { preemption: (phase) => phases.push(phase) },
  });
}

const spec = (instances: number, tier: string, cpus: string, more: object = {}) => ({
  role: 'web',
  tier,
  instances,
  template: { image: 'app:1', resources: { cpus, mem: '64Mi' } },
  ...more,
});
const job = (name: string): ServiceJobObject =>
  all.api.get(SERVICE_JOBS, { name, namespace: 'apps' }) as ServiceJobObject;
const records = (name = 'vip') => job(name).status?.preemptions ?? [];
const holds = () => {
  const { world, kube } = all;
  const workloads = combineWorkloads([new JobWorkloads({ world, kube, enqueue: () => undefined })]);
  const { loop, launcher } = operator.set;
  return new Holds({ world, clock, workloads, launcher, allocation: () => loop.state }).list();
};
const podsOf = (name: string): Pod[] =>
  ([...all.api.all(PODS)] as Pod[])
    .filter((pod) => pod.metadata.labels?.['mezzo.dev/job'] === name)
    .toSorted((left, right) => (left.metadata.name < right.metadata.name ? -1 : 1));

/** Reconciles the jobs, delivers offers, and marks every new Pod as running. */
async function runAll(...jobs: readonly string[]): Promise<void> {
  for (const name of jobs) await operator.reconcile('serviceJob', `apps/${name}`);
  await clock.advance(100);
  for (const pod of [...all.api.all(PODS)] as Pod[])
    if (pod.status?.phase === 'Pending') all.report(pod.metadata.name, RUNNING);
}

/**
 * Simulates the end of a Pod that is being deleted: the kubelet writes the final status, and the
 * operator releases the Pod.
 */
async function die(pod: Pod): Promise<void> {
  const terminated = { exitCode: 143, finishedAt: new Date(clock.nowMs()).toISOString() };
  all.report(pod.metadata.name, {
    phase: 'Failed',
    containerStatuses: [{ name: 'task', state: { terminated } }],
  });
  await clock.settle();
}

/**
 * Fills the node with four preemptible tasks, and adds a production task that has waited long
 * enough to preempt.
 */
async function fullNode(cpus = '1', instances = 1): Promise<void> {
  all.make(SERVICE_JOBS, 'batch', spec(4, 'preemptible', '1'));
  await runAll('batch');
  expect(podsOf('batch')).toHaveLength(4);
  all.make(SERVICE_JOBS, 'vip', spec(instances, 'production', cpus));
  await runAll('vip');
  await clock.advance(2_000);
}

describe('a changed priority or tier of a running job', () => {
  test.each([
    { was: { priority: 10 }, is: { priority: 1000 }, preempted: 0 },
    { was: { priority: 1000 }, is: { priority: 10 }, preempted: 1 },
    { was: { tier: 'preemptible' }, is: { tier: 'production' }, preempted: 0 },
  ])('applies to its running tasks immediately: $was, then $is', async ({ was, is, preempted }) => {
    all.make(SERVICE_JOBS, 'batch', spec(4, 'preemptible', '1', was));
    await runAll('batch');
    const key = { name: 'batch', namespace: 'apps' };
    all.api.patch(SERVICE_JOBS, key, 'merge', { spec: is });
    all.make(SERVICE_JOBS, 'vip', spec(1, 'preemptible', '1', { priority: 500 }));
    await runAll('vip');
    await clock.advance(2_000);
    await operator.set.preemption.consider();
    expect(records()).toHaveLength(preempted);
  });
});

describe("(describe) the role setting that prevents preemption, in a pending job's summary", () => {
  const summaryOf = async (preemption: object): Promise<string> => {
    const role = all.api.get(ROLES, { name: 'web' });
    all.api.update(ROLES, { ...role, spec: { path: 'web', preemption } } as KubeObject);
    await fullNode();
    await operator.set.preemption.consider();
    await operator.reconcile('serviceJob', 'apps/vip');
    return job('vip').status?.pending?.summary ?? '';
  };
  test.each([
    [{ enabled: false }, 'may not preempt (spec.preemption.enabled of its Role)'],
    [{ delaySeconds: 600 }, 'may not preempt until 2026-01-01T00:10:00Z (spec.preemption.delay'],
  ])('%j', async (preemption, words) => {
    const summary = await summaryOf(preemption);
    expect(summary).toContain(`other tasks might free capacity, but role web ${words}`);
    await operator.set.preemption.consider();
    expect(records()).toEqual([]);
  });
  test('is omitted when all free capacity is held for a guarantee, because preemption would not help', async () => {
    all.make(ROLES, 'db', { path: 'db' });
    all.make(QUOTAS, 'db', { role: 'db', guarantees: { cpus: '4' } });
    const role = all.api.get(ROLES, { name: 'web' });
    const closed = { path: 'web', preemption: { enabled: false } };
    all.api.update(ROLES, { ...role, spec: closed } as KubeObject);
    all.make(SERVICE_JOBS, 'vip', spec(1, 'production', '1'));
    await operator.reconcile('serviceJob', 'apps/vip');
    expect(job('vip').status?.pending?.summary).toBe(
      'the only node does not fit; 1 node has free capacity that is guaranteed to role db',
    );
  });
  test('is omitted once the preemption delay has passed', async () => {
    expect(await summaryOf({ delaySeconds: 1 })).not.toContain('preempt');
  });
});

test('evicts no task from an agent that has just rejected a task of the preempting job', async () => {
  await fullNode();
  const jobUid = job('vip').metadata.uid ?? '';
  const status = { phase: 'Failed', reason: 'OutOfcpu', message: 'Pod was rejected' } as const;
  all.pod(taskPod({ job: 'vip', jobUid, instance: 1, agent: 'node-1', status }));
  await operator.set.preemption.consider();
  expect(records()).toEqual([]);
  await clock.advance(45_000);
  await operator.set.preemption.consider();
  expect(records()).toHaveLength(1);
});

test("evicts no task from an agent where another Pod's anti-affinity excludes the preempting task", async () => {
  const hostname = 'kubernetes.io/hostname';
  all.api.patch(NODES, { name: 'node-1' }, 'merge', { metadata: { labels: { [hostname]: 'x' } } });
  const vip = { matchLabels: { [LABEL.job]: 'vip' } };
  const terms = [{ topologyKey: hostname, labelSelector: vip }];
  all.pod({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'shy', namespace: 'apps' },
    spec: {
      nodeName: 'node-1',
      containers: [{ name: 'shy', image: 'shy:1' }],
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } },
    },
    status: RUNNING,
  });
  await fullNode();
  await operator.set.preemption.consider();
  expect(records()).toEqual([]);
  await operator.reconcile('serviceJob', 'apps/vip');
  expect(job('vip').status?.pending?.summary).toContain(
    `the only node does not fit; 1 node has a Pod whose podAntiAffinity excludes this task from its ${hostname}`,
  );
  all.api.delete(PODS, { name: 'shy', namespace: 'apps' }, { gracePeriodSeconds: 0 });
  await operator.set.preemption.consider();
  expect(records()).toHaveLength(1);
});

describe('a preemption', () => {
  test('is recorded before any Pod is changed', async () => {
    await fullNode();
    await operator.set.preemption.consider();
    expect(records()).toMatchObject([
      {
        phase: 'Intended',
        preemptor: VIP,
        instance: 0,
        rule: 'TierAboveVictims',
        agent: 'node-1',
        resources: { cpus: '1', mem: '64Mi' },
        shareBefore: '100.0%',
      },
    ]);
    expect(records()[0]?.victims).toHaveLength(1);
    expect(podsOf('batch').filter((pod) => pod.metadata.deletionTimestamp !== undefined)).toEqual(
      [],
    );
    expect(phases).toEqual(['Intended']);
  });

  test('records the reason on the victim and its job, then stops the victim', async () => {
    await fullNode();
    await operator.set.preemption.consider();
    await operator.reconcile('preemption', VIP);
    const [record] = records();
    expect(record?.phase).toBe('Evicting');
    const [victim] = podsOf('batch').filter((pod) => pod.metadata.deletionTimestamp !== undefined);
    expect(`apps/${victim?.metadata.name}`).toBe(record?.victims[0]?.pod);
    expect(victim?.metadata.annotations).toMatchObject({
      [ANNOTATION.intent]: 'preempt',
      [ANNOTATION.preemptedBy]: record?.id,
      [ANNOTATION.killReason]: `preempted by ${VIP} (TierAboveVictims, record ${record?.id}); eviction rule "higher tier": production goes before the lower tiers`,
    });
    expect(job('batch').status?.preempted).toMatchObject([
      { id: record?.id, pod: record?.victims[0]?.pod, by: VIP, rule: 'TierAboveVictims' },
    ]);
    expect(operator.events.lines.join('\n')).toMatch(
      /batch: Warning TaskPreempted: instance \d on node-1 was preempted by ServiceJob\/apps\/vip/,
    );
    expect(operator.events.lines.join('\n')).toMatch(
      /vip: Normal PreemptionStarted: evicts apps\/batch-/,
    );
  });

  test('holds capacity as the victims free it, and completes when the task is placed', async () => {
    await fullNode('2');
    await operator.set.preemption.consider();
    await operator.reconcile('preemption', VIP);
    const victims = podsOf('batch').filter((pod) => pod.metadata.deletionTimestamp !== undefined);
    expect(victims).toHaveLength(2);
    const held = (): number => holds()[0]?.resources['cpus'] ?? 0;
    expect(held()).toBe(0);
    await die(victims[0] as Pod);
    expect(held()).toBe(1000);
    await runAll('batch');
    expect(podsOf('batch').filter((pod) => pod.status?.phase === 'Running')).toHaveLength(3);
    await die(victims[1] as Pod);
    await operator.reconcile('preemption', VIP);
    expect(records()[0]?.phase).toBe('Held');
    await runAll('batch', 'vip');
    expect(podsOf('vip')).toHaveLength(1);
    await operator.reconcile('preemption', VIP);
    expect(records()[0]).toMatchObject({
      phase: 'Completed',
      message: 'instance 0 was placed on node-1',
      finishedAt: expect.any(String),
      shareAfter: '100.0%',
    });
    expect(holds()).toEqual([]);
    expect(phases).toEqual(['Intended', 'Completed']);
  });

  test('frees capacity for the task when all free capacity is held for a guarantee', async () => {
    all.make(ROLES, 'db', { path: 'db' });
    all.make(QUOTAS, 'db', { role: 'db', guarantees: { cpus: '500m' } });
    all.make(SERVICE_JOBS, 'batch', spec(3, 'preemptible', '1'));
    await runAll('batch');
    all.make(SERVICE_JOBS, 'vip', spec(1, 'production', '1'));
    await runAll('vip');
    await clock.advance(2_000);
    expect(podsOf('vip')).toEqual([]);
    await operator.reconcile('serviceJob', 'apps/vip');
    expect(job('vip').status?.pending?.summary).toContain('that is guaranteed to role db');
    await operator.set.preemption.consider();
    await operator.reconcile('preemption', VIP);
    const victims = podsOf('batch').filter((pod) => pod.metadata.deletionTimestamp !== undefined);
    expect(victims).toHaveLength(1);
    await die(victims[0] as Pod);
    await operator.set.preemption.consider();
    await runAll('batch', 'vip');
    expect(podsOf('vip')).toHaveLength(1);
  });

  test('evicts a task when the agent is limited only by its Pod count', async () => {
    all.api.delete(NODES, { name: 'node-1' });
    all.node('node-1', { cpu: '4', memory: '8Gi', pods: '2' });
    all.make(SERVICE_JOBS, 'batch', spec(3, 'preemptible', '100m'));
    await runAll('batch');
    expect(podsOf('batch')).toHaveLength(2);
    all.make(SERVICE_JOBS, 'vip', spec(1, 'production', '100m'));
    await runAll('vip');
    await clock.advance(2_000);
    await operator.set.preemption.consider();
    await operator.reconcile('preemption', VIP);
    const victims = podsOf('batch').filter((pod) => pod.metadata.deletionTimestamp !== undefined);
    expect(victims).toHaveLength(1);
    await die(victims[0] as Pod);
    await operator.reconcile('preemption', VIP);
    await runAll('batch', 'vip');
    expect(podsOf('vip')).toHaveLength(1);
  });

  test('does not start before the preemption delay has passed, or for a role that forbids it', async () => {
    all.make(SERVICE_JOBS, 'batch', spec(4, 'preemptible', '1'));
    await runAll('batch');
    all.make(SERVICE_JOBS, 'vip', spec(1, 'production', '1'));
    await runAll('vip');
    const delaying = { path: 'web', preemption: { delaySeconds: 2 } };
    const before = all.api.get(ROLES, { name: 'web' });
    const role = all.api.update(ROLES, { ...before, spec: delaying } as never);
    await operator.set.preemption.consider();
    expect(records()).toEqual([]);
    const forbidding = { path: 'web', preemption: { enabled: false } };
    const changed = all.api.update(ROLES, { ...role, spec: forbidding } as never);
    await clock.advance(5_000);
    await operator.set.preemption.consider();
    expect(records()).toEqual([]);
    all.api.update(ROLES, { ...changed, spec: { path: 'web' } } as never);
    await operator.set.preemption.consider();
    expect(records()).toHaveLength(1);
  });
});

describe('several waiting tasks', () => {
  test('never choose the same victim', async () => {
    await fullNode('1', 2);
    await operator.set.preemption.consider();
    const victims = records().flatMap((record) => record.victims.map((victim) => victim.pod));
    expect(victims).toHaveLength(2);
    expect(new Set(victims).size).toBe(2);
    expect(records().map((record) => record.instance)).toEqual([0, 1]);
  });
  test('do not claim more capacity than exists, so the third of three large tasks waits', async () => {
    await fullNode('2', 3);
    await operator.set.preemption.consider();
    expect(records()).toHaveLength(2);
    await operator.set.preemption.consider();
    expect(records()).toHaveLength(2);
  });
});

describe('instances that cannot run', () => {
  /** Creates production jobs that are more urgent than `vip`, which is created afterwards. */
  async function backlog(specs: readonly object[]): Promise<void> {
    all.make(SERVICE_JOBS, 'batch', spec(4, 'preemptible', '1'));
    await runAll('batch');
    for (const [at, each] of specs.entries())
      all.make(SERVICE_JOBS, `stuck-${at}`, { ...each, priority: 9 });
    await runAll(...specs.map((_spec, at) => `stuck-${at}`));
    all.make(SERVICE_JOBS, 'vip', spec(1, 'production', '1'));
    await runAll('vip');
    await clock.advance(2_000);
  }
  /** Runs one pass and counts its decisions. */
  async function decisionsOfPass(): Promise<number> {
    const search = jest.spyOn(Candidates.prototype, 'promisingAgents');
    await operator.set.preemption.consider();
    const decisions = search.mock.calls.length;
    search.mockRestore();
    return decisions;
  }
  const nowhere = { constraints: [{ attribute: 'rack', operator: 'Exists' }] };

  test.each([
    ['are too large', spec(50, 'production', '100')],
    ['match no node', spec(50, 'production', '1', nowhere)],
    ['wait at the limit of their role', spec(50, 'production', '1', { role: 'full' })],
  ])(
    'are evaluated once as a group if they %s, so another job can preempt in the same pass',
    async (_why, stuck) => {
      all.make(ROLES, 'full', { path: 'full' });
      all.make(QUOTAS, 'full', { role: 'full', limits: { cpus: '1' } });
      all.node('node-2', { cpu: '1', memory: '8Gi', pods: '20' });
      all.make(SERVICE_JOBS, 'first', spec(1, 'production', '1', { role: 'full', priority: 9 }));
      await runAll('first');
      await backlog([stuck]);
      expect(operator.set.scheduler.waiting()).toHaveLength(51);
      expect(await decisionsOfPass()).toBe(2);
      expect(records()).toHaveLength(1);
    },
  );

  test('are evaluated again only after a change that could help them', async () => {
    all.node('node-2', { cpu: '8', memory: '8Gi', pods: '20' });
    all.make(SERVICE_JOBS, 'first', spec(1, 'production', '8', { priority: 9 }));
    await runAll('first');
    await backlog([spec(1, 'production', '100'), spec(1, 'production', '8')]);
    await operator.set.preemption.consider();
    await operator.set.preemption.consider();
    expect(await decisionsOfPass()).toBe(0);
    all.api.patch(SERVICE_JOBS, { name: 'first', namespace: 'apps' }, 'merge', {
      spec: { priority: 1 },
    });
    // A second search tries the room that is held for `vip`, which ranks below the victim.
    expect(records('vip')).toHaveLength(1);
    expect(await decisionsOfPass()).toBe(2);
    expect(records('stuck-1')).toHaveLength(1);
  });

  test("do not block other jobs when their job's status cannot be written", async () => {
    await backlog([spec(1, 'production', '1')]);
    operator.kill();
    const refusing = new Proxy(all.kube, {
      get:
        (target, name: keyof KubeApi) =>
        (...args: unknown[]) =>
          JSON.stringify(args).includes('"Intended"') && JSON.stringify(args).includes('stuck-0')
            ? Promise.reject(new KubeApiError('forbidden', 'denied by a webhook'))
            : Reflect.apply(target[name], target, args),
    });
    operator = newOperator(refusing);
    await runAll('stuck-0', 'vip');
    await clock.advance(2_000);
    const woken = new Set<string>();
    operator.set.preemption.wakes.subscribe(
      (wake) => wake.kind === 'search' && woken.add(wake.role),
    );
    await expect(operator.set.preemption.consider()).rejects.toThrow('denied by a webhook');
    await operator.set.preemption.consider(woken);
    expect(records()).toHaveLength(1);
  });
});

test('the more urgent of two jobs gets the only capacity that can be freed', async () => {
  await fullNode('4');
  all.make(SERVICE_JOBS, 'urgent', spec(1, 'production', '4', { priority: 9 }));
  await runAll('urgent');
  await clock.advance(2_000);
  await operator.set.preemption.consider();
  expect([records('urgent').length, records('vip').length]).toEqual([1, 0]);
});

describe('(describe) an interrupted preemption', () => {
  test('is carried out by the next leader if the operator crashed after recording it', async () => {
    await fullNode();
    await operator.set.preemption.consider();
    operator.kill();
    operator = newOperator();
    await operator.reconcile('preemption', VIP);
    expect(
      podsOf('batch').filter((pod) => pod.metadata.deletionTimestamp !== undefined),
    ).toHaveLength(1);
    expect(records()[0]?.phase).toBe('Evicting');
  });
  test('still deletes a victim that was annotated but not yet deleted, and reports the preemption once', async () => {
    await fullNode();
    await operator.set.preemption.consider();
    operator.kill();
    const evict: KubeApi['evict'] = (pod, options) =>
      options?.dryRun === true
        ? all.kube.evict(pod, options)
        : Promise.reject(new KubeApiError('unknownOutcome', 'killed'));
    const dying = new Proxy(all.kube, {
      get: (target, name: keyof KubeApi) => (name === 'evict' ? evict : target[name].bind(target)),
    });
    await expect(newOperator(dying).reconcile('preemption', VIP)).rejects.toThrow('killed');
    expect(records()[0]?.phase).toBe('Intended');
    operator = newOperator();
    await operator.reconcile('preemption', VIP);
    expect(
      podsOf('batch').filter((pod) => pod.metadata.deletionTimestamp !== undefined),
    ).toHaveLength(1);
    expect(job('batch').status?.preempted).toHaveLength(1);
  });
  test('leaves the victim running and is not reported if a PodDisruptionBudget blocks the eviction', async () => {
    await fullNode();
    const budget = { name: 'batch', namespace: 'apps' };
    const allow = (disruptionsAllowed: number): void => {
      const status = { observedGeneration: 1, disruptionsAllowed };
      all.api.patch(DISRUPTION_BUDGETS, budget, 'merge', { status }, { subresource: 'status' });
    };
    const selector = { matchLabels: { [LABEL.job]: 'batch' } };
    all.api.create(DISRUPTION_BUDGETS, { metadata: budget, spec: { selector } } as KubeObject);
    allow(0);
    await operator.set.preemption.consider();
    await operator.reconcile('preemption', VIP);
    expect(podsOf('batch').flatMap((pod) => pod.metadata.deletionTimestamp ?? [])).toEqual([]);
    expect(job('batch').status?.preempted ?? []).toEqual([]);
    expect(operator.events.lines.join('\n')).toMatch(
      /vip: Warning PreemptionBlocked: preemption is blocked by PodDisruptionBudget apps\/batch/,
    );
    await operator.reconcile('serviceJob', 'apps/vip');
    expect(job('vip').status?.pending?.summary).toContain('PodDisruptionBudget apps/batch');
    allow(1);
    await operator.set.preemption.consider();
    await operator.reconcile('preemption', VIP);
    expect(podsOf('batch').flatMap((pod) => pod.metadata.deletionTimestamp ?? [])).toHaveLength(1);
    expect(job('batch').status?.preempted).toHaveLength(1);
  });
  test('leaves the victim running if two PodDisruptionBudgets cover it', async () => {
    await fullNode();
    const both = { selector: { matchLabels: { [LABEL.job]: 'batch' } } };
    for (const name of ['a', 'b'])
      all.api.create(DISRUPTION_BUDGETS, {
        metadata: { name, namespace: 'apps' },
        spec: both,
      } as KubeObject);
    await operator.set.preemption.consider();
    await operator.reconcile('preemption', VIP);
    expect(podsOf('batch').flatMap((pod) => pod.metadata.deletionTimestamp ?? [])).toEqual([]);
    expect(operator.events.lines.join('\n')).toMatch(
      /vip: Warning PreemptionBlocked: .*more than one PodDisruptionBudget/,
    );
  });
  test('keeps its held capacity for the same instance after an operator crash', async () => {
    await fullNode();
    await operator.set.preemption.consider();
    await operator.reconcile('preemption', VIP);
    const [victim] = podsOf('batch').filter((pod) => pod.metadata.deletionTimestamp !== undefined);
    await die(victim as Pod);
    operator.kill();
    operator = newOperator();
    await runAll('batch', 'vip');
    await operator.set.preemption.consider();
    await runAll('batch', 'vip');
    expect(podsOf('vip')).toHaveLength(1);
    await operator.reconcile('preemption', VIP);
    expect(records()[0]?.phase).toBe('Completed');
  });
});

describe('the room of a terminating task', () => {
  beforeEach(async () => {
    all.make(SERVICE_JOBS, 'batch', spec(1, 'preemptible', '4'));
    await runAll('batch');
    all.api.delete(PODS, { name: podsOf('batch')[0]?.metadata.name ?? '', namespace: 'apps' }, {});
    all.make(SERVICE_JOBS, 'vip', spec(1, 'production', '4'));
    await runAll('vip');
    await clock.advance(2_000);
    await operator.set.preemption.consider();
  });
  const held = () =>
    operator.set.allocation.snapshot().snapshot.allocations.filter(({ kind }) => kind === 'hold');

  test('is held for a waiting production task until that task has ended', async () => {
    await clock.advance(25_000);
    await operator.set.preemption.consider();
    expect([held().length, records()]).toEqual([1, []]);
  });
  test('is no longer held once the instance is not wanted', async () => {
    all.api.patch(SERVICE_JOBS, { name: 'vip', namespace: 'apps' }, 'merge', {
      spec: { instances: 0 },
    });
    await runAll('vip');
    await operator.set.preemption.consider();
    expect(held()).toEqual([]);
  });
});

test('a preemption is complete when its task has run and ended between two reconciles', async () => {
  await fullNode();
  await operator.set.preemption.consider();
  await operator.reconcile('preemption', VIP);
  await die(podsOf('batch').find((pod) => pod.metadata.deletionTimestamp) as Pod);
  await operator.reconcile('preemption', VIP);
  await runAll('vip');
  all.report(podsOf('vip')[0]?.metadata.name ?? '', { phase: 'Succeeded' });
  expect(holds()).toEqual([]);
  await operator.reconcile('preemption', VIP);
  expect(records()[0]?.phase).toBe('Completed');
});

test('forty instances get their victims in one pass and one write', async () => {
  all.node('node-2', { cpu: '4', memory: '8Gi', pods: '20' });
  all.make(SERVICE_JOBS, 'batch', spec(40, 'preemptible', '200m'));
  await runAll('batch');
  all.make(SERVICE_JOBS, 'vip', spec(40, 'production', '200m'));
  await runAll('vip');
  await clock.advance(2_000);
  await operator.set.preemption.consider();
  await operator.reconcile('preemption', VIP);
  expect(podsOf('batch').filter((pod) => pod.metadata.deletionTimestamp)).toHaveLength(40);
});

describe('a preemption is abandoned', () => {
  const begun = async (): Promise<void> => {
    await fullNode();
    await operator.set.preemption.consider();
  };
  test('when its instance is no longer needed, before any task is stopped for it', async () => {
    await begun();
    const vip = job('vip');
    all.api.update(SERVICE_JOBS, { ...vip, spec: { ...vip.spec, instances: 0 } } as never);
    await operator.reconcile('preemption', VIP);
    expect(records()[0]).toMatchObject({
      phase: 'Abandoned',
      message: 'instance 0 is no longer needed',
    });
    expect(podsOf('batch').filter((pod) => pod.metadata.deletionTimestamp !== undefined)).toEqual(
      [],
    );
    expect(phases).toEqual(['Intended', 'Abandoned']);
  });
  test.each<[string, string, () => Promise<unknown>]>([
    ['its victim does not end', 'which does not end', () => clock.advance(50_000)],
    [
      'its node is cordoned',
      'cannot start on node-1, which is cordoned',
      async () =>
        all.api.patch(NODES, { name: 'node-1' }, 'merge', { spec: { unschedulable: true } }),
    ],
  ])('when %s, and the instance preempts elsewhere', async (_when, reason, change) => {
    await begun();
    await operator.reconcile('preemption', VIP);
    all.node('node-2', { cpu: '1', memory: '8Gi', pods: '20' });
    all.pod(taskPod({ job: 'other', agent: 'node-2', status: RUNNING, tier: 'preemptible' }));
    await change();
    await operator.set.preemption.consider();
    expect(records()).toMatchObject([
      { phase: 'Abandoned', message: expect.stringContaining(reason) },
      { phase: 'Intended' },
    ]);
    expect(records()[0]?.reason).toBe(reason.includes('not end') ? 'VictimStuck' : undefined);
  });
  test.each([
    ['its loss is recorded', () => job('batch').status?.preempted !== undefined],
    [
      'its kill reason is written',
      () => podsOf('batch').some(({ metadata }) => metadata.annotations?.[ANNOTATION.intent]),
    ],
  ])('and its victim keeps running, if that happens while %s', async (_, isDue) => {
    await begun();
    all.api.onCommit(() => {
      if (records()[0]?.phase === 'Abandoned' || !isDue()) return;
      const status = { preemptions: [{ ...records()[0], phase: 'Abandoned' }] };
      all.api.patch(
        SERVICE_JOBS,
        job('vip').metadata,
        'merge',
        { status },
        { subresource: 'status' },
      );
    });
    await operator.reconcile('preemption', VIP);
    expect(records()).toMatchObject([{ phase: 'Abandoned' }]);
    expect(podsOf('batch').map((pod) => taskViewOf(pod).state.state)).toEqual(
      Array(4).fill('RUNNING'),
    );
  });
  const addLateTask = () =>
    all.pod(taskPod({ job: 'late', agent: 'node-1', status: RUNNING, tier: 'preemptible' }));
  test('before any eviction, when a task has taken its room while it was being stored', async () => {
    await fullNode();
    let isDue = true;
    all.api.onCommit(() => {
      if (!isDue || records().length === 0) return;
      isDue = false;
      addLateTask();
    });
    await operator.set.preemption.consider();
    await operator.reconcile('preemption', VIP);
    expect(podsOf('batch').filter((pod) => pod.metadata.deletionTimestamp)).toHaveLength(0);
    await operator.set.preemption.consider();
    expect(records().map(({ phase }) => phase)).toEqual(['Abandoned', 'Intended']);
  });
  test('before another instance of the job preempts, also if the write fails', async () => {
    await fullNode('4', 2);
    await operator.set.preemption.consider();
    addLateTask();
    jest.spyOn(all.api, 'update').mockImplementationOnce(() => {
      throw new Error('refused');
    });
    await expect(operator.set.preemption.consider()).rejects.toThrow('refused');
    expect(records()).toHaveLength(1);
    await operator.set.preemption.consider();
    expect(records().map(({ phase }) => phase)).toEqual(['Abandoned', 'Intended']);
  });
  test('when a budget refuses the eviction after all, and another victim is chosen', async () => {
    await begun();
    const [first] = records()[0]?.victims ?? [];
    const instance = podsOf('batch').find(({ metadata }) => metadata.uid === first?.uid)?.metadata
      .labels?.[LABEL.instance];
    const selector = { matchLabels: { [LABEL.instance]: instance } };
    all.api.create(DISRUPTION_BUDGETS, {
      metadata: { name: 'late', namespace: 'apps' },
      spec: { selector },
    } as KubeObject);
    await operator.reconcile('preemption', VIP);
    await operator.set.preemption.consider();
    expect(records().map(({ phase }) => phase)).toEqual(['Abandoned', 'Intended']);
    expect(records()[1]?.victims).not.toContainEqual(first);
  });
  test("when the capacity is still unused three minutes after the victims' grace period ends", async () => {
    await begun();
    await operator.reconcile('preemption', VIP);
    // The instance has no demand, so nothing uses the room.
    operator.kill();
    operator = newOperator();
    await die(podsOf('batch').find((pod) => pod.metadata.deletionTimestamp) as Pod);
    await clock.advance(200_000);
    await operator.reconcile('preemption', VIP);
    expect(records()[0]?.phase).toBe('Held');
    await clock.advance(15_000);
    await operator.reconcile('preemption', VIP);
    expect(records()[0]?.phase).toBe('Abandoned');
    expect(operator.events.lines.join('\n')).toMatch(
      /vip: Warning PreemptionAbandoned: instance 0 was not placed/,
    );
    expect(holds()).toEqual([]);
  });
});

test('rescinds an offer that holds the needed capacity once, instead of evicting a task, and holds that capacity', async () => {
  all.node('node-2', { cpu: '4', memory: '8Gi', pods: '20' });
  const offers: string[] = [];
  const rescinded: string[] = [];
  operator.set.scheduling.register(
    {
      id: 'hoarder' as never,
      roles: ['web' as never],
      suppressedRoles: [],
      capabilities: { revocable: false, gpu: false },
    },
    {
      onOffers: (made) => offers.push(...made.map((offer) => offer.id)),
      onRescind: (id) => rescinded.push(id),
      onLaunchFailed: () => undefined,
    },
  );
  await clock.advance(100);
  expect(offers).toHaveLength(2);
  all.make(SERVICE_JOBS, 'vip', spec(1, 'production', '3'));
  await runAll('vip');
  await clock.advance(2_000);
  await operator.set.preemption.consider();
  await operator.set.preemption.consider();
  expect(rescinded).toHaveLength(1);
  await runAll('vip');
  expect(podsOf('vip')).toHaveLength(1);
  expect(records()).toEqual([]);
});

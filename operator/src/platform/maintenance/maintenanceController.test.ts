import { beforeEach, describe, expect, test } from '@jest/globals';
import { agentId, frameworkId } from '../../../../common/model/ids.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { DISRUPTION_BUDGETS, NODES, PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  MAINTENANCE_WINDOWS,
  type MaintenanceWindowObject,
  SERVICE_JOBS,
} from '../../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import {
  EventList,
  nodeOf,
  OperatorWorld,
  taskPod,
} from '../../../../test/support/operatorWorld.ts';
import type { InverseAnswerRow } from '../../allocator/inverseOfferBook.ts';
import type { Controller } from '../../runtime/controller.ts';
import { createMaintenanceController } from './maintenanceController.ts';
import { unavailableAgents } from './windows.ts';

const READY: Pod['status'] = {
  phase: 'Running',
  conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: '2026-01-01T00:00:00Z' }],
  containerStatuses: [
    {
      name: 'main',
      ready: true,
      restartCount: 0,
      state: { running: { startedAt: '2026-01-01T00:00:00Z' } },
    },
  ],
};

let clock: FakeClock;
let all: OperatorWorld;
let answers: InverseAnswerRow[];
let starting: Pod[];
let events: EventList;
let controller: Controller;

beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  answers = [];
  starting = [];
  events = new EventList();
  for (const name of ['node-1', 'node-2']) all.node(name, { cpu: '4', memory: '4Gi', pods: '10' });
  controller = createMaintenanceController({
    world: all.world,
    kube: all.kube,
    clock,
    recorder: events,
    inverseAnswers: () => answers,
    starting: () => starting,
  });
});

const iso = (offsetMs: number): string => new Date(clock.nowMs() + offsetMs).toISOString();
const open = (spec: object = {}, name = 'w'): void => {
  all.make(MAINTENANCE_WINDOWS, name, {
    agents: ['node-1'],
    start: iso(-1_000),
    durationSeconds: 3600,
    mode: 'Drain',
    ...spec,
  });
};
const reconcile = async (name = 'w') => {
  const result = await controller.reconcile(name);
  const { status } = all.api.get(MAINTENANCE_WINDOWS, { name }) as MaintenanceWindowObject;
  return { result, status };
};
const shop = (minAvailable: number): void => {
  all.make(SERVICE_JOBS, 'shop', {
    role: 'web',
    instances: 2,
    sla: { minAvailable },
    template: { image: 'x', resources: { cpus: '1', mem: '64Mi' } },
  });
  for (const instance of [0, 1])
    all.pod(taskPod({ instance, agent: `node-${instance + 1}`, status: READY }));
};
const goingAway = (): string[] =>
  ([...all.api.all(PODS)] as Pod[])
    .filter((pod) => pod.metadata.deletionTimestamp !== undefined)
    .map((pod) => pod.metadata.name);

describe('a drain', () => {
  test('evicts no ready instance of a job at minAvailable, and reports what it is waiting for', async () => {
    shop(2);
    open();
    const remains = '1 node(s) accept no new tasks; 1 task(s) remain; ';
    const message = async (): Promise<string | undefined> => {
      const [ready] = (await reconcile()).status?.conditions ?? [];
      expect(ready).toMatchObject({ type: 'Ready', status: 'False', reason: 'WaitingForJobs' });
      return ready?.message;
    };
    expect(await message()).toBe(
      `${remains}an extra instance of ServiceJob/apps/shop must start first`,
    );
    expect(await message()).toBe(
      `${remains}ServiceJob/apps/shop cannot lose an instance (spec.sla.minAvailable) and cannot start an extra instance ` +
        '(spec.update.maxSurge, spec.strictNumbers, spec.volumeClaimTemplates, or a single-node volume): add instances, or set ' +
        'spec.deadlineSeconds or slaPolicy: Ignore on this window',
    );
    expect(goingAway()).toEqual([]);
  });
  test('lists the draining agent in the status, even if the window has more than 1000 agents', async () => {
    shop(2);
    const labels = { rack: 'r17' };
    for (let index = 0; index < 1_000; index += 1) {
      const name = `idle-${index}`;
      all.api.create(NODES, nodeOf(name, {}, { metadata: { name, labels } }));
    }
    all.api.patch(NODES, { name: 'node-1' }, 'merge', { metadata: { labels } });
    open({ agents: undefined, selector: labels });
    const { status } = await reconcile();
    expect(status?.agents).toHaveLength(1_000);
    expect(status?.agents?.at(-1)).toEqual({ name: 'node-1', state: 'Draining', tasksLeft: 1 });
  });
  test('does not count an extra instance started by an update as a spare instance', async () => {
    shop(2);
    all.pod(taskPod({ instance: 2, agent: 'node-2', status: READY }));
    const key = { name: 'shop', namespace: 'apps' };
    const inState = (state: string): void => {
      const update = { state, targetHash: 'hash-2', startedAt: iso(0), updatedInstances: 0 };
      all.api.patch(SERVICE_JOBS, key, 'merge', { status: { update } }, { subresource: 'status' });
    };
    inState('ROLLING_FORWARD');
    open();
    expect((await reconcile()).status?.conditions?.[0]?.message).toContain(
      'an update moves the instances of ServiceJob/apps/shop',
    );
    expect(goingAway()).toEqual([]);
    inState('ROLLED_FORWARD');
    await reconcile();
    expect(goingAway()).toEqual(['shop-0-0']);
  });
  test("evicts as many instances as the job's minAvailable allows", async () => {
    shop(1);
    open();
    await reconcile();
    expect(goingAway()).toEqual(['shop-0-0']);
  });
  test('tells the job why it evicts an instance', async () => {
    shop(1);
    open();
    await reconcile();
    expect(events.lines).toContain(
      'shop: Normal TaskKilled: killed instance 0 on node-1: maintenance window w drains node-1',
    );
  });

  test("evicts no more instances than the job's minAvailable allows when two windows run concurrently", async () => {
    shop(1);
    open();
    open({ agents: ['node-2'] }, 'v');
    await Promise.all([reconcile('w'), reconcile('v')]);
    expect(goingAway()).toHaveLength(1);
  });
  test('continues with other tasks when two PodDisruptionBudgets block an eviction, and reports the cause', async () => {
    shop(0);
    const selector = { matchLabels: { 'mezzo.dev/instance': '0' } };
    for (const name of ['a', 'b'])
      all.api.create(DISRUPTION_BUDGETS, {
        metadata: { name, namespace: 'apps' },
        spec: { selector },
      } as KubeObject);
    open({ agents: ['node-1', 'node-2'], concurrency: 2 });
    const { status } = await reconcile();
    expect(goingAway()).toEqual(['shop-1-0']);
    expect(status?.conditions).toMatchObject([
      {
        status: 'False',
        reason: 'TasksStay',
        message: expect.stringMatching(
          /these cannot be moved: apps\/shop-0-0 \(.*more than one PodDisruptionBudget/,
        ),
      },
      { type: 'Reconciling' },
    ]);
  });
  test.each<[string, object]>([
    [
      'after its deadline',
      { start: '2025-12-31T23:00:00Z', durationSeconds: 31_536_000, deadlineSeconds: 60 },
    ],
    ['with slaPolicy Ignore', { slaPolicy: 'Ignore' }],
  ])('%s evicts all tasks', async (_when, spec) => {
    shop(2);
    open(spec);
    await reconcile();
    expect(goingAway()).toEqual(['shop-0-0']);
  });
});

describe('the Ready condition', () => {
  const ready = async () => (await reconcile()).status?.conditions?.[0];

  test.each([
    ['drains', { mode: 'Drain' }, 'accept no new tasks; 0 task(s) remain'],
    ['freezes', { mode: 'Freeze' }, 'accept no new tasks; 0 task(s) remain'],
    ['will begin', { start: '2027-01-01T00:00:00Z' }, 'enter maintenance at 2027-01-01T00:00:00Z'],
  ])(
    'is False if spec.agents names an agent that does not exist, for a window that %s',
    async (_what, spec, rest) => {
      open({ agents: ['node-1', 'node-22'], ...spec });
      expect(await ready()).toMatchObject({
        status: 'False',
        reason: 'AgentNotFound',
        message: `spec.agents names unknown nodes: node-22; correct or remove them. The other 1 node(s) ${rest}`,
      });
    },
  );
  test('reports non-Mezzo Pods that remain on a drained agent, except DaemonSet Pods', async () => {
    const run = (name: string, kind: string): Pod => {
      const ownerReferences = [{ apiVersion: 'apps/v1', kind, name: 'owner', uid: 'u' }];
      return all.pod({
        metadata: { name, namespace: 'shop', ownerReferences },
        spec: { nodeName: 'node-1', containers: [{ name: 'c', image: 'x' }] },
      });
    };
    run('web', 'ReplicaSet');
    run('logs', 'DaemonSet');
    open();
    expect(await ready()).toMatchObject({
      status: 'True',
      message:
        'no task is left on 1 node(s); 1 other Pod(s) still run there: shop/web on node-1; kubectl drain moves them',
    });
    expect((await reconcile()).status?.agents).toEqual([
      { name: 'node-1', state: 'Drained', tasksLeft: 0, otherPods: 1 },
    ]);
  });
  test('names the tasks that do not stop', async () => {
    all.api.delete(PODS, all.pod(taskPod({ agent: 'node-1', status: READY })).metadata);
    open();
    expect(await ready()).toMatchObject({
      reason: 'Draining',
      message: expect.stringContaining('these have not stopped yet: apps/shop-0-0 on node-1'),
    });
  });
  test('is False while it is unknown whether a Pod was created on the agent', async () => {
    starting = [taskPod({ agent: 'node-1' })];
    open();
    expect(await ready()).toMatchObject({ status: 'False', reason: 'Draining' });
    starting = [];
    expect(await ready()).toMatchObject({ status: 'True', reason: 'Drained' });
  });
  test('stays True when a drained node is removed from the cluster', async () => {
    open({ agents: ['node-1', 'node-2'] });
    await reconcile();
    all.api.delete(NODES, { name: 'node-2' });
    for (const _look of [1, 2])
      expect(await ready()).toMatchObject({ status: 'True', reason: 'Drained' });
  });
  test('reports that the window ended before its tasks were moved, and keeps that report', async () => {
    shop(2);
    open({ agents: ['node-1', 'node-2'], durationSeconds: 60 });
    await reconcile();
    await clock.advance(60_000);
    const message =
      'the window is over; 2 node(s) accept tasks again; 2 task(s) were never moved: 1 on node-1, 1 on node-2';
    expect(await ready()).toMatchObject({ status: 'False', reason: 'EndedUndrained', message });
    expect(events.lines).toContain(`w: Warning EndedUndrained: ${message}`);
    all.api.delete(PODS, { name: 'shop-0-0', namespace: 'apps' });
    expect(await ready()).toMatchObject({ message });
  });
  test('reports no undrained tasks when a Freeze window ends', async () => {
    shop(2);
    open({ mode: 'Freeze', durationSeconds: 60 });
    await clock.advance(60_000);
    expect(await ready()).toMatchObject({ status: 'False', reason: 'Over' });
  });
});

test("the status reports the frameworks' answers to inverse offers", async () => {
  open({ start: iso(60_000) });
  answers = [
    { framework: frameworkId('f'), agent: agentId('node-1'), answer: 'accepted', atMs: 0 },
    { framework: frameworkId('g'), agent: agentId('node-1'), answer: 'unknown', atMs: 0 },
    { framework: frameworkId('f'), agent: agentId('node-2'), answer: 'declined', atMs: 0 },
  ];
  expect((await reconcile()).status?.agents).toEqual([
    {
      name: 'node-1',
      state: 'Waiting',
      tasksLeft: 0,
      answers: { accepted: 1, declined: 0, unknown: 1 },
    },
  ]);
});

test("an agent's unavailability comes from the earliest window that has not ended", () => {
  open({ start: iso(-7_200_000) }, 'over');
  open({ start: iso(90_000), durationSeconds: 60 }, 'later');
  open({ start: iso(30_000), durationSeconds: 600 }, 'soon');
  expect([...unavailableAgents(all.world, clock.nowMs())]).toEqual([
    ['node-1', { startMs: clock.nowMs() + 30_000, durationMs: 600_000 }],
  ]);
});

import { beforeEach, describe, expect, test } from '@jest/globals';
import { ADMISSION_GATE } from '../../../../common/model/guest.ts';
import { frameworkId } from '../../../../common/model/ids.ts';
import { ANNOTATION, LABEL } from '../../../../common/model/labels.ts';
import { sumOf } from '../../../../common/model/resources.ts';
import { TASK_STATES } from '../../../../common/model/taskState.ts';
import { NAMESPACES, PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  AGENTS,
  FRAMEWORKS,
  MAINTENANCE_WINDOWS,
  QUOTAS,
  RESERVATIONS,
  ROLES,
} from '../../../../common/schema/mezzoKinds.ts';
import { ControllersByHand } from '../../../../test/support/controllers.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld, RUNNING, taskPod } from '../../../../test/support/operatorWorld.ts';
import { namespaceIn, ownedPod } from '../../../../test/support/ownedPod.ts';
import { triggerOnChanges } from '../../capacity/changes.ts';
import { frameworkObjectName } from '../../mesos/frameworks/names.ts';
import type { FrameworkSummary } from '../../mesos/frameworks/types.ts';
import { atOnce } from '../../runtime/inSlices.ts';
import { gatherClusterView } from './gatherClusterView.ts';
import { MESOS_STATES } from './mesosTaskState.ts';
import { BUCKETS, type ClusterView, type ViewScope } from './types.ts';

let all: OperatorWorld;
let clock: FakeClock;
let operator: ControllersByHand;

const CHANGED_LATER = [
  { type: 'ContainersReady', status: 'True', lastTransitionTime: '2026-01-01T00:00:30Z' },
];

const gather = (summaries?: readonly FrameworkSummary[]): ClusterView => atOnce(steps(summaries));

function steps(summaries: readonly FrameworkSummary[] = [], scope?: ViewScope) {
  return gatherClusterView(
    {
      ...operator.set.viewInput(),
      plan: operator.set.allocation.lastPlan(),
      summaries,
      outstanding: (framework) => operator.set.scheduling.outstanding(framework),
      nowMs: clock.nowMs(),
      portsIn: () => [],
      inverseAnswers: operator.set.allocation.inverseAnswers(),
    },
    scope,
  );
}

function ofFramework(status?: Pod['status']): Pod {
  const pod = taskPod({ job: 'ext', role: 'web', cpus: '1' });
  const {
    [LABEL.job]: _job,
    [LABEL.jobKind]: _kind,
    [LABEL.jobUid]: _uid,
    ...labels
  } = pod.metadata.labels ?? {};
  const annotations = {
    ...pod.metadata.annotations,
    [ANNOTATION.frameworkId]: 'Marathon_1',
    [ANNOTATION.taskId]: 'Task.A',
    [ANNOTATION.taskName]: 'a task',
  };
  return {
    ...pod,
    metadata: { ...pod.metadata, labels: { ...labels, [LABEL.framework]: 'fw' }, annotations },
    ...(status === undefined ? {} : { status }),
  };
}

const inHours = (hours: number): string =>
  new Date(clock.nowMs() + hours * 3_600_000).toISOString();

beforeEach(() => {
  clock = new FakeClock();
  all = new OperatorWorld(clock);
  all.make(ROLES, 'web', { path: 'web', weight: 3 });
  all.make(QUOTAS, 'web', { role: 'web', limits: { cpus: '2' }, guarantees: { cpus: '1' } });
  all.node('node-1', { cpu: '4', memory: '8Gi' });
  all.node('node-2', { cpu: '4', memory: '8Gi' });
  all.pod(taskPod({ job: 'shop', cpus: '500m', status: RUNNING }));
  all.make(FRAMEWORKS, 'fw', {
    frameworkId: 'Marathon_1',
    frameworkName: 'marathon',
    principal: 'alice',
    roles: ['web', 'other'],
    capabilities: ['MULTI_ROLE'],
    failoverTimeoutSeconds: 60,
  });
  operator = new ControllersByHand(all, clock);
});

test('every task state maps to a Mesos state in the correct bucket', () => {
  const buckets = Object.fromEntries(
    TASK_STATES.map((taskState) => [taskState, BUCKETS[MESOS_STATES[taskState]]]),
  );
  expect(buckets).toMatchObject({
    PENDING: 'live',
    KILLING: 'live',
    PARTITIONED: 'unreachable',
    LOST: 'completed',
    FINISHED: 'completed',
  });
});

describe('frameworks', () => {
  test("include the job scheduler and every Framework with an id, each with its tasks' resources", () => {
    all.pod(ofFramework(RUNNING));
    all.make(FRAMEWORKS, 'never-subscribed', { principal: 'bob' });
    const { frameworks } = gather();
    expect(frameworks.map((framework) => framework.id)).toEqual(['mezzo-jobs', 'Marathon_1']);
    expect(frameworks[1]).toMatchObject({
      name: 'marathon',
      principal: 'alice',
      namespace: 'apps',
      connected: false,
      failoverTimeoutMs: 60_000,
      allocated: { resources: { cpus: 1000 } },
    });
    expect(frameworks[0]?.allocated.resources['cpus']).toBe(500);
  });

  test("are connected if the hub reports them as connected, regardless of their object's status", () => {
    const summary = {
      id: 'Marathon_1',
      connected: true,
      completed: false,
      sentStateOf: () => undefined,
    };
    expect(gather([summary as never]).frameworks[1]?.connected).toBe(true);
  });
});

describe('tasks', () => {
  test('keep the ids their framework chose', () => {
    all.pod(ofFramework(RUNNING));
    expect(gather().tasks.find((task) => task.framework === 'Marathon_1')).toMatchObject({
      id: 'Task.A',
      name: 'a task',
      agent: 'node-1',
      role: 'web',
      state: 'TASK_RUNNING',
    });
  });

  test('have the state last sent to their framework, until they have ended', () => {
    all.pod(ofFramework(RUNNING));
    const sentStateOf = (task: string) => (task === 'Task.A' ? 'TASK_STARTING' : undefined);
    const summary = { id: 'Marathon_1', connected: true, completed: false, sentStateOf } as never;
    const state = (): string | undefined =>
      gather([summary]).tasks.find((task) => task.id === 'Task.A')?.state;
    expect(state()).toBe('TASK_STARTING');
    all.report('ext-0-0', { phase: 'Succeeded' });
    expect(state()).toBe('TASK_FINISHED');
  });

  test.each([true, false])('report the result of their health check: %s', (ready) => {
    const pod = ofFramework(RUNNING);
    const [container] = pod.spec.containers;
    const probe = { tcpSocket: { port: 80 } };
    const containers = [{ ...container, readinessProbe: probe, livenessProbe: probe }];
    const containerStatuses = RUNNING.containerStatuses?.map((containerStatus) => ({
      ...containerStatus,
      ready,
    }));
    const status = { ...RUNNING, containerStatuses, conditions: CHANGED_LATER };
    all.pod({ ...pod, spec: { ...pod.spec, containers }, status } as Pod);
    const task = gather().tasks.find((candidate) => candidate.id === 'Task.A');
    expect(task?.statuses).toMatchObject([{ state: 'TASK_RUNNING', healthy: ready }]);
  });

  test('hold no resources after they have ended', () => {
    all.pod(ofFramework({ phase: 'Failed' }));
    const view = gather();
    expect(view.tasks.find((task) => task.id === 'Task.A')?.state).toBe('TASK_FAILED');
    expect(view.frameworks[1]?.allocated.resources).toEqual({});
    expect(view.agents[0]?.allocated.resources['cpus']).toBe(500);
  });
});

describe('tasks of a group', () => {
  const DISCOVERY = { visibility: 'CLUSTER', name: 'db' };
  const group = (status: Pod['status']): Pod => {
    const pod = ofFramework(status);
    const {
      [ANNOTATION.taskId]: _id,
      [ANNOTATION.taskName]: _name,
      ...annotations
    } = pod.metadata.annotations ?? {};
    const infos = [
      { id: 'web', name: 'the web', labels: [{ key: 'a', value: 'b' }] },
      { id: 'db', name: 'the db', discovery: DISCOVERY },
    ];
    const container = (index: number, cpu: string) => ({
      name: `task-${index}`,
      image: `image-${index}`,
      resources: { requests: { cpu } },
    });
    return {
      ...pod,
      metadata: {
        ...pod.metadata,
        annotations: { ...annotations, [ANNOTATION.taskGroup]: JSON.stringify(infos) },
      },
      spec: { ...pod.spec, containers: [container(0, '100m'), container(1, '300m')] },
    };
  };
  const tasks = (summaries: readonly FrameworkSummary[] = []) =>
    gather(summaries).tasks.filter((task) => task.framework === 'Marathon_1');

  test('are listed individually, each with its container', () => {
    all.pod(group(RUNNING));
    expect(tasks()).toMatchObject([
      {
        id: 'web',
        name: 'the web',
        container: 'task-0',
        image: 'image-0',
        resources: { cpus: 100 },
        labels: [{ key: 'a', value: 'b' }],
        discovery: undefined,
      },
      {
        id: 'db',
        container: 'task-1',
        resources: { cpus: 300 },
        labels: undefined,
        discovery: DISCOVERY,
      },
    ]);
    expect(gather().frameworks[1]?.allocated.resources['cpus']).toBe(400);
  });

  test('each get their end state from their own container', () => {
    const ended = (name: string, exitCode: number) =>
      ({ name, state: { terminated: { exitCode } } }) as never;
    all.pod(group(RUNNING));
    const states = (): string[] => tasks().map((task) => task.state);
    all.report('ext-0-0', { ...RUNNING, containerStatuses: [ended('task-0', 0)] });
    expect(states()[0]).toBe('TASK_FINISHED');
    all.report('ext-0-0', {
      phase: 'Failed',
      containerStatuses: [ended('task-0', 0), ended('task-1', 3)],
    } as never);
    expect(states()).toEqual(['TASK_FINISHED', 'TASK_FAILED']);
  });

  test("count as a single task if the Pod's annotation is invalid", () => {
    const pod = group(RUNNING);
    const annotations = { ...pod.metadata.annotations, [ANNOTATION.taskGroup]: '[{' };
    all.pod({ ...pod, metadata: { ...pod.metadata, annotations } });
    expect(tasks()).toHaveLength(1);
  });
});

test('tasks of a custom executor are listed individually, each with its own state and resources', () => {
  const pod = ofFramework(RUNNING);
  const id = frameworkId('Marathon_1');
  const stored = (task: string, cpus: number, state: string): object => ({
    info: {
      name: `${task}-name`,
      task_id: { value: task },
      agent_id: { value: 'node-1' },
      resources: [{ name: 'cpus', type: 'SCALAR', scalar: { value: cpus } }],
    },
    state,
    updates: [],
    known: [],
  });
  const {
    [ANNOTATION.taskId]: _id,
    [ANNOTATION.taskName]: _name,
    ...own
  } = pod.metadata.annotations ?? {};
  const annotations = {
    ...own,
    [ANNOTATION.executorId]: 'Exec_1',
    [ANNOTATION.executorInfo]: '{"executor_id":{"value":"Exec_1"}}',
    'executor-task.mezzo.dev/one': JSON.stringify(stored('one', 1, 'TASK_RUNNING')),
    'executor-task.mezzo.dev/two': JSON.stringify(stored('two', 0.5, 'TASK_STAGING')),
  };
  const labels = { ...pod.metadata.labels, [LABEL.framework]: frameworkObjectName(id) };
  all.pod({ ...pod, metadata: { ...pod.metadata, labels, annotations } });
  const tasks = gather().tasks.filter((task) => task.framework === 'Marathon_1');
  expect(
    tasks.map(({ id: task, name, executor, state, resources }) => [
      task,
      name,
      executor,
      state,
      resources,
    ]),
  ).toEqual([
    ['one', 'one-name', 'Exec_1', 'TASK_RUNNING', { cpus: 1000 }],
    ['two', 'two-name', 'Exec_1', 'TASK_STAGING', { cpus: 500 }],
  ]);
});

describe('agents', () => {
  test('list total, allocated and reserved resources, and who made each reservation', async () => {
    all.make(RESERVATIONS, 'kept', {
      role: 'web',
      agent: 'node-2',
      resources: { cpus: '2' },
      principal: 'ops',
      labels: { team: 'a' },
    });
    await operator.reconcile('reservation', 'kept');
    const [first, second] = gather().agents.toSorted((left, right) =>
      left.id < right.id ? -1 : 1,
    );
    expect(first).toMatchObject({
      total: { resources: { cpus: 4000 } },
      allocated: { resources: { cpus: 500 } },
      active: true,
      unreachable: false,
    });
    expect(second?.reservations).toEqual([
      {
        role: 'web',
        resources: { cpus: 2000 },
        name: 'kept',
        principal: 'ops',
        labels: { team: 'a' },
        wanted: { cpus: 2000 },
        hereOnly: true,
      },
    ]);
    expect(gather().roles.find((viewedRole) => viewedRole.role === 'web')?.reserved).toEqual({
      cpus: 2000,
    });
  });

  test('are deactivated when frozen', () => {
    all.make(AGENTS, 'node-2', { freeze: true });
    expect(gather().agents.find((agent) => agent.id === 'node-2')).toMatchObject({
      active: false,
      deactivated: true,
      reason: 'AgentFrozen',
    });
  });

  test('are draining during an open Drain window, until no tasks remain on them', () => {
    all.make(MAINTENANCE_WINDOWS, 'now', {
      agents: ['node-1', 'node-2'],
      start: inHours(-1),
      durationSeconds: 7_200,
    });
    expect(gather().agents.map((agent) => [agent.id, agent.drain])).toEqual([
      ['node-1', 'DRAINING'],
      ['node-2', 'DRAINED'],
    ]);
  });
});

test('the schedule omits past windows and resolves selectors to agents', () => {
  const of = (name: string, start: string, more: object = { agents: ['node-1'] }): unknown =>
    all.make(MAINTENANCE_WINDOWS, name, { start, durationSeconds: 600, ...more });
  of('over', inHours(-2));
  of('later', inHours(3));
  of('soon', inHours(1), { selector: { hostname: 'node-2' } });
  expect(gather().windows.map((window) => [window.name, window.agents, window.active])).toEqual([
    ['soon', ['node-2'], false],
    ['later', ['node-1'], false],
  ]);
});

test('a role without an object is listed while a framework uses it', () => {
  const { roles } = gather();
  expect(roles.find((viewedRole) => viewedRole.role === 'web')).toMatchObject({
    weight: 3,
    roleObject: 'web',
    quotaObject: 'web',
    limits: { cpus: 2000 },
    guarantees: { cpus: 1000 },
    frameworks: ['mezzo-jobs', 'Marathon_1'],
  });
  expect(roles.find((viewedRole) => viewedRole.role === 'other')).toMatchObject({
    weight: 1,
    roleObject: undefined,
    quotaObject: undefined,
  });
});

test('a parent role is listed with the summed resources of its sub-roles', async () => {
  all.make(ROLES, 'eng', { path: 'eng' });
  all.pod(taskPod({ job: 'below', role: 'eng/web/x', cpus: '100m', status: RUNNING }));
  all.make(RESERVATIONS, 'kept', { role: 'eng/db', agent: 'node-2', resources: { cpus: '1' } });
  await operator.reconcile('reservation', 'kept');
  const { framework } = await operator.hoard(clock, 'eng/web');
  const offers = operator.set.scheduling.outstanding(framework);
  const shown = (role: string) => gather().roles.find((viewedRole) => viewedRole.role === role);
  const web = {
    consumed: { cpus: 100 },
    allocated: { cpus: 100 },
    offered: sumOf(offers.map((offer) => offer.resources)),
    reserved: {},
  };
  expect(shown('eng/web')).toMatchObject({ ...web, roleObject: undefined });
  expect(shown('eng')).toMatchObject({
    ...web,
    consumed: { cpus: 1100 },
    reserved: { cpus: 1000 },
    roleObject: 'eng',
  });
});

test('a quota shows its latest spec, or the values still in effect if the latest spec was rejected', () => {
  const key = { name: 'web' };
  const shown = () => gather().roles.find((viewedRole) => viewedRole.role === 'web');
  const judged = (observedGeneration: number): void => {
    const inEffect = { generation: 1, limits: { cpus: '2' }, guarantees: { cpus: '1' } };
    const quota = all.api.get(QUOTAS, key);
    const status = { observedGeneration, inEffect };
    all.api.update(QUOTAS, { ...quota, status } as never, { subresource: 'status' });
  };
  judged(1);
  all.api.patch(QUOTAS, key, 'merge', { spec: { limits: { cpus: '3', mem: '1Gi' } } });
  expect(shown()).toMatchObject({ limits: { cpus: 3000, mem: 2 ** 30 } });
  judged(2);
  expect(shown()).toMatchObject({
    limits: { cpus: 2000 },
    quotaAsked: { limits: { cpus: 3000, mem: 2 ** 30 } },
  });
});

test("a role's dominant share includes the resources offered to the role, as in Mesos", async () => {
  await operator.hoard(clock, 'idle');
  expect(gather().roles.find(({ role }) => role === 'idle')?.sorterSharePpm).toBeGreaterThan(0);
});

test('an offer overlaps with a Pod that kube-scheduler placed only until the next cycle', async () => {
  all.api.create(NAMESPACES, namespaceIn('web'));
  all.make(FRAMEWORKS, 'hoarder', { frameworkId: 'hoarder' });
  await operator.hoard(clock, 'idle');
  triggerOnChanges(all.world, () => operator.set.loop.trigger());
  await clock.advance(50);
  const usedAndOffered = () => {
    const agent = gather().agents[0];
    return [agent?.allocated.resources['cpus'], agent?.offered.resources['cpus']];
  };
  // The remaining 500m are kept for the guarantee of web.
  expect(usedAndOffered()).toEqual([500, 3000]);
  all.pod(ownedPod('web-a'));
  expect(usedAndOffered()).toEqual([1500, 3000]);
  await clock.advance(50);
  expect(usedAndOffered()).toEqual([1500, 2500]);
});

test('a guest is a task in all totals unless it is gated, and does not delay a drain', () => {
  all.api.create(NAMESPACES, namespaceIn('web'));
  const pod = ownedPod('web-a');
  all.pod({ ...pod, spec: { ...pod.spec, nodeName: 'node-2' } });
  all.pod(ownedPod('web-b', { gates: [ADMISSION_GATE] }));
  all.make(MAINTENANCE_WINDOWS, 'now', {
    agents: ['node-2'],
    start: inHours(-1),
    durationSeconds: 7_200,
  });
  const { tasks, agents, frameworks } = gather();
  expect(tasks.filter(({ isGuest }) => isGuest)).toMatchObject([
    { id: 'apps.web-a', name: 'web', container: 'app', state: 'TASK_RUNNING' },
  ]);
  expect(agents[1]).toMatchObject({ drain: 'DRAINED', allocated: { resources: { cpus: 1000 } } });
  expect(frameworks[0]?.allocated.resources['cpus']).toBe(1500);
});

describe('in steps', () => {
  const sending = (state: string) => [{ id: 'Marathon_1', sentStateOf: () => state } as never];
  const statesOf = ({ tasks }: ClusterView) => tasks.map(({ state }) => state);

  test('a task is read again only if its Pod or its sent state has changed', () => {
    all.pod(ofFramework(RUNNING));
    const before = gather(sending('TASK_STARTING'));
    expect(gather(sending('TASK_STARTING')).tasks[1]).toBe(before.tasks[1]);
    expect(statesOf(before)).toEqual(['TASK_RUNNING', 'TASK_STARTING']);
    expect(statesOf(gather(sending('TASK_UNREACHABLE')))).toEqual([
      'TASK_RUNNING',
      'TASK_UNREACHABLE',
    ]);
  });

  test('a task that is replaced after the first step does not get the state of its successor', () => {
    const { metadata } = all.pod(ofFramework(RUNNING));
    const begun = steps(sending('TASK_STAGING'));
    begun.next();
    all.api.patch(PODS, metadata, 'merge', { metadata: { finalizers: null } });
    all.api.delete(PODS, metadata, { gracePeriodSeconds: 0 });
    all.pod(ofFramework());
    expect(statesOf(atOnce(begun))).toEqual(['TASK_RUNNING', 'TASK_RUNNING']);
  });

  test.each([
    ['TASK_RUNNING', 'running'],
    ['TASK_KILLED', ''],
  ])('a task with a running Pod and %s has the message "%s"', (state, message) => {
    all.pod(ofFramework(RUNNING));
    expect(gather(sending(state)).tasks[1]).toMatchObject({ state, message });
  });

  test('the view of one agent has only its tasks', () => {
    all.pod(taskPod({ job: 'other', agent: 'node-2', status: RUNNING }));
    expect(atOnce(steps([], { agent: 'node-2', withoutRoles: true }))).toMatchObject({
      agents: [{ id: 'node-2' }],
      tasks: [{ name: 'other' }],
      roles: [],
    });
  });
});

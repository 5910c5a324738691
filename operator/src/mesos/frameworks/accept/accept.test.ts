import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { frameworkId, rolePath } from '../../../../../common/model/ids.ts';
import { ANNOTATION } from '../../../../../common/model/labels.ts';
import { PODS } from '../../../../../common/schema/kubeKinds.ts';
import type { WireOperationStatus } from '../../../../../common/schema/mesos/event.ts';
import { FakeClock } from '../../../../../test/support/fakeClock.ts';
import {
  FrameworkHarness,
  type Subscription,
  taskInfo,
} from '../../../../../test/support/frameworkHarness.ts';

let clock: FakeClock;
let world: FrameworkHarness;
let who: Subscription;
beforeEach(async () => {
  clock = new FakeClock();
  world = new FrameworkHarness(clock);
  for (const role of ['eng', 'eng/web']) world.addRole(role);
  who = await world.subscribe({
    capabilities: [
      { type: 'MULTI_ROLE' },
      { type: 'RESERVATION_REFINEMENT' },
      { type: 'PARTITION_AWARE' },
    ],
    roles: ['eng', 'eng/web'],
  });
});
afterEach(() => world.stop());

/** Accepts an offer of 4 cpus and 1 GB for role eng, and waits for the results. */
async function accept(...operations: object[]): Promise<void> {
  const offer = world.scheduling.offer(frameworkId(who.id), {
    resources: { cpus: 4000, mem: 2 ** 30 },
    role: rolePath('eng'),
  });
  world.call(who, 'ACCEPT', { offer_ids: [{ value: offer.id }], operations });
  await clock.settle();
}

const sent = (): readonly (readonly unknown[])[] =>
  who.sink.updates().map((update) => [update.task_id.value, update.state, update.reason]);
const messages = (): readonly (string | undefined)[] =>
  who.sink.updates().map((update) => update.message);
const operationStatuses = (): readonly WireOperationStatus[] =>
  who.sink.events.flatMap((event) =>
    event.type === 'UPDATE_OPERATION_STATUS' ? [event.update_operation_status.status] : [],
  );

const scalar = (name: string, value: number, more: object = {}): object => ({
  name,
  type: 'SCALAR',
  scalar: { value },
  ...more,
});
const EXECUTOR = {
  type: 'DEFAULT',
  executor_id: { value: 'My.Executor' },
  resources: [scalar('cpus', 0.1), scalar('mem', 32), scalar('disk', 8)],
};
const group = (executor: object, ...tasks: object[]): object => ({
  type: 'LAUNCH_GROUP',
  launch_group: { executor: { ...EXECUTOR, ...executor }, task_group: { tasks } },
});

test('two launches with the same task id produce Pods that can be distinguished', async () => {
  const launch = async (): Promise<string | undefined> => {
    await accept({ type: 'LAUNCH', launch: { task_infos: [taskInfo('a')] } });
    return world.podOf('a').metadata.annotations?.[ANNOTATION.launch];
  };
  const first = await launch();
  world.exit('a', 1);
  for (const _update of ['starting', 'running', 'ended']) {
    const newest = who.sink.updates('a').at(-1);
    if (newest !== undefined) world.acknowledge(who, newest);
    await clock.settle();
  }
  expect(world.pods()).toEqual([]);
  expect([first, await launch()]).toEqual(['1-1#0', '1-2#0']);
});

test('the id of a task that has ended may be used again while the rest of its group runs', async () => {
  await accept(group({}, taskInfo('a'), taskInfo('b')));
  const [pod] = world.pods();
  const at = '2026-01-01T00:00:00Z';
  const ended = { terminated: { exitCode: 0, startedAt: at, finishedAt: at } };
  const containerStatuses = [
    { name: 'task-0', state: ended },
    { name: 'task-1', state: { running: { startedAt: at } } },
  ];
  world.api.update(PODS, { ...pod, status: { phase: 'Running', containerStatuses } } as never, {
    subresource: 'status',
  });
  for (let turn = 0; turn < 3; turn += 1) {
    for (const status of who.sink.updates('a')) world.acknowledge(who, status);
    await clock.settle();
  }
  expect(who.sink.updates('a').at(-1)?.state).toBe('TASK_FINISHED');
  await accept({ type: 'LAUNCH', launch: { task_infos: [taskInfo('a')] } });
  expect(world.pods()).toHaveLength(2);
  const statesOfA = (): readonly string[] => who.sink.updates('a').map((update) => update.state);
  expect(statesOfA().at(-1)).toBe('TASK_STARTING');
  // Later events in the group send no update for this task, and do not wait for the task's
  // acknowledgement.
  const before = statesOfA().length;
  const exited = containerStatuses.map((containerStatus) => ({ ...containerStatus, state: ended }));
  const status = { phase: 'Succeeded', containerStatuses: exited };
  const first = world.pods().find((candidate) => candidate.metadata.uid === pod?.metadata.uid);
  world.api.update(PODS, { ...first, status } as never, { subresource: 'status' });
  for (let turn = 0; turn < 3; turn += 1) {
    for (const updateOfB of who.sink.updates('b')) world.acknowledge(who, updateOfB);
    await clock.settle();
  }
  expect(who.sink.updates('b').at(-1)?.state).toBe('TASK_FINISHED');
  expect(statesOfA()).toHaveLength(before);
  expect(world.pods().map((remainingPod) => remainingPod.metadata.uid)).not.toContain(
    pod?.metadata.uid,
  );
});

describe('LAUNCH_GROUP', () => {
  test('a task group becomes one Pod annotated with its executor id, and SHUTDOWN ends its tasks', async () => {
    await accept(group({}, taskInfo('a'), taskInfo('b')));
    const [pod, ...others] = world.pods();
    expect(others).toEqual([]);
    expect(pod?.spec.containers).toHaveLength(2);
    expect(pod?.metadata.annotations).toMatchObject({ 'mezzo.dev/executor-id': 'My.Executor' });
    expect(sent().map(([task, state]) => [task, state])).toEqual([
      ['a', 'TASK_STARTING'],
      ['b', 'TASK_STARTING'],
    ]);
    const shutdown = (executor: string): void => {
      const body = { executor_id: { value: executor }, agent_id: { value: 'node-1' } };
      world.call(who, 'SHUTDOWN', body);
    };
    shutdown('another');
    await clock.settle();
    expect(world.pods()[0]?.metadata.deletionTimestamp).toBeUndefined();
    shutdown('My.Executor');
    await clock.settle();
    expect(world.pods()[0]?.metadata.deletionTimestamp).toBeDefined();
  });

  test.each<[string, object, object[], string]>([
    ['an executor without a type', { type: undefined }, [], 'executor.type: must be set'],
    [
      'a default executor with a command',
      { command: { value: 'x' } },
      [],
      'executor.command: must not be set',
    ],
    [
      'a custom executor without a command',
      { type: 'CUSTOM' },
      [],
      'executor.command: must be set',
    ],
    [
      'a custom executor',
      { type: 'CUSTOM', command: { value: 'x' } },
      [],
      'executor.type: must be DEFAULT for a group',
    ],
    [
      'an executor in a Docker container',
      { container: { type: 'DOCKER', docker: { image: 'x' } } },
      [],
      'cannot be a Docker container',
    ],
    ['the executor of another framework', { framework_id: { value: 'other' } }, [], "not 'other'"],
    [
      'an executor with too little memory',
      { resources: [scalar('cpus', 1), scalar('mem', 31)] },
      [],
      "'mem' is too small",
    ],
    [
      'an executor without disk',
      { resources: [scalar('cpus', 1), scalar('mem', 32)] },
      [],
      "'disk' is needed",
    ],
    ['an executor without cpus', { resources: [scalar('mem', 64)] }, [], "'cpus' is too small"],
    [
      'a task with another executor',
      {},
      [taskInfo('c', { executor: { ...EXECUTOR, name: 'x' } })],
      "task 'c': executor differs",
    ],
    [
      'only some tasks share cgroups',
      {},
      [taskInfo('c', { container: { type: 'MESOS', linux_info: { share_cgroups: false } } })],
      'share_cgroups must be the same',
    ],
    ['a task for another agent', {}, [taskInfo('c', {}, 'node-9')], "invalid agent 'node-9'"],
    ['a duplicate task id', {}, [taskInfo('a')], "duplicate ID 'a'"],
    [
      'a task in a Docker container',
      {},
      [taskInfo('c', { container: { type: 'DOCKER', docker: { image: 'x' } } })],
      "task 'c': container: must be of type MESOS",
    ],
  ])('%s: no task of the group runs', async (_name, executor, more, message) => {
    await accept(group(executor, taskInfo('a'), taskInfo('b'), ...more));
    expect(world.pods()).toEqual([]);
    expect(new Set(messages()).size).toBe(1);
    expect(messages()[0]).toContain(message);
    expect(sent()).toHaveLength(2 + more.length);
    for (const [, state, reason] of sent())
      expect([state, reason]).toEqual(['TASK_ERROR', 'REASON_TASK_GROUP_INVALID']);
  });

  test('if a Pod is refused, every task in it gets the error', async () => {
    world.scheduling.failNext = { reason: 'Forbidden', message: 'no' };
    await accept(group({}, taskInfo('a'), taskInfo('b')));
    world.scheduling.failNext = { reason: 'Forbidden', message: 'no' };
    await accept(group({}, taskInfo('alone')));
    expect(sent()).toEqual([
      ['a', 'TASK_ERROR', 'REASON_TASK_GROUP_UNAUTHORIZED'],
      ['b', 'TASK_ERROR', 'REASON_TASK_GROUP_UNAUTHORIZED'],
      ['alone', 'TASK_ERROR', 'REASON_TASK_GROUP_UNAUTHORIZED'],
    ]);
  });

  test('a group that exceeds the offer is rejected, while a separate task that fits still starts', async () => {
    const huge = taskInfo('b', { resources: [scalar('cpus', 9)] });
    await accept(group({}, taskInfo('a'), huge), {
      type: 'LAUNCH',
      launch: { task_infos: [taskInfo('c')] },
    });
    expect(sent()).toEqual([
      ['a', 'TASK_ERROR', 'REASON_TASK_GROUP_INVALID'],
      ['b', 'TASK_ERROR', 'REASON_TASK_GROUP_INVALID'],
      ['c', 'TASK_STARTING', undefined],
    ]);
  });
});

const RESERVED = { reservations: [{ type: 'DYNAMIC', role: 'eng', principal: 'alice' }] };
const reserve = (more: object = {}, id: string | null = 'op'): object => ({
  type: 'RESERVE',
  ...(id === null ? {} : { id: { value: id } }),
  reserve: { resources: [scalar('cpus', 1, { ...RESERVED, ...more })] },
});

describe('RESERVE and UNRESERVE', () => {
  test('are processed in order along with the launches, and reported once they are stored', async () => {
    const labels = { labels: [{ key: 'k', value: 'v' }] };
    const refined = [
      ...RESERVED.reservations,
      { type: 'DYNAMIC', role: 'eng', principal: 'alice', labels },
    ];
    await accept(
      reserve(),
      { type: 'LAUNCH', launch: { task_infos: [taskInfo('t')] } },
      { ...reserve({ reservations: refined }), id: { value: 'op2' } },
      {
        type: 'UNRESERVE',
        unreserve: {
          resources: [
            scalar('mem', 64, { role: 'eng', reservation: { principal: 'alice', labels } }),
          ],
        },
      },
    );
    const asked = world.scheduling.reserving.map((entry) => entry.operation);
    expect(asked).toMatchObject([
      {
        kind: 'reserve',
        resources: { cpus: 1000 },
        stack: [{ role: 'eng', principal: 'alice', labels: {} }],
      },
      { kind: 'reserve', stack: [{ role: 'eng' }, { role: 'eng', labels: { k: 'v' } }] },
      {
        kind: 'unreserve',
        resources: { mem: 64 * 2 ** 20 },
        stack: [{ role: 'eng', principal: 'alice', labels: { k: 'v' } }],
      },
    ]);
    expect(new Set(asked.map((request) => request.operation)).size).toBe(3);
    expect(sent()).toEqual([['t', 'TASK_STARTING', undefined]]);
    expect(operationStatuses()).toEqual([]);
    const [first, second, third] = asked;
    const id = frameworkId(who.id);
    world.scheduling.finish(id, first?.operation ?? '', { kind: 'finished' });
    world.scheduling.finish(id, first?.operation ?? '', { kind: 'failed', message: 'late' });
    world.scheduling.finish(id, second?.operation ?? '', { kind: 'failed', message: 'full' });
    world.scheduling.finish(id, third?.operation ?? '', { kind: 'finished' });
    await clock.settle();
    const status = (value: string, state: string, more: object = {}): object => ({
      operation_id: { value },
      state,
      uuid: { value: expect.any(String) },
      agent_id: { value: 'node-1' },
      ...more,
    });
    expect(operationStatuses()).toEqual([
      status('op', 'OPERATION_FINISHED'),
      status('op2', 'OPERATION_FAILED', { message: 'full' }),
    ]);
    world.call(who, 'ACKNOWLEDGE_OPERATION_STATUS', {
      operation_id: { value: 'op' },
      uuid: operationStatuses()[0]?.uuid?.value,
    });
    await clock.advance(10_000);
    expect(operationStatuses().slice(2)).toEqual([
      status('op2', 'OPERATION_FAILED', { message: 'full' }),
    ]);
  });

  test('RECONCILE_OPERATIONS reports an operation in progress as pending', async () => {
    await accept(reserve());
    world.call(who, 'RECONCILE_OPERATIONS', { operations: [] });
    expect(operationStatuses()).toMatchObject([
      { operation_id: { value: 'op' }, state: 'OPERATION_PENDING', agent_id: { value: 'node-1' } },
    ]);
    expect(operationStatuses()[0]?.uuid).toBeUndefined();
  });

  test.each<[string, object, string]>([
    [
      'for a role that the framework does not have',
      { reservations: [{ type: 'DYNAMIC', role: 'ops', principal: 'alice' }] },
      "reserved for role 'ops', but the framework's roles are eng, eng/web",
    ],
    [
      'for a role other than the offered role',
      { reservations: [{ type: 'DYNAMIC', role: 'eng/web', principal: 'alice' }] },
      "but the offers are for role 'eng'",
    ],
    [
      'for another principal',
      { reservations: [{ type: 'DYNAMIC', role: 'eng', principal: 'eve' }] },
      "reserved by principal 'eve'",
    ],
    [
      'that is static',
      { reservations: [{ type: 'STATIC', role: 'eng', principal: 'alice' }] },
      'is not dynamically reserved',
    ],
    ['of resources without reservation info', { reservations: [] }, 'is not dynamically reserved'],
    ['of revocable resources', { revocable: {} }, 'is revocable'],
    ['of a resource provider', { provider_id: { value: 'rp' } }, 'resource provider'],
    ['of a persistent volume', { disk: { persistence: { id: 'v' } } }, 'is a persistent volume'],
    ['of a zero amount', { scalar: { value: 0 } }, 'no resource has an amount above 0'],
    [
      'a range',
      { type: 'RANGES', ranges: { range: [{ begin: 1, end: 2 }] } },
      'must be of type SCALAR',
    ],
  ])('a reservation %s gets OPERATION_ERROR', async (_name, more, message) => {
    await accept(reserve(more));
    expect(world.scheduling.reserving).toEqual([]);
    expect(operationStatuses()).toEqual([
      {
        operation_id: { value: 'op' },
        state: 'OPERATION_ERROR',
        message: expect.stringContaining(message),
      },
    ]);
  });

  test('a reservation without a principal is accepted for the role', async () => {
    await accept(reserve({ reservations: [{ type: 'DYNAMIC', role: 'eng' }] }));
    expect(world.scheduling.reserving[0]?.operation).toMatchObject({
      stack: [{ role: 'eng', principal: undefined, labels: {} }],
    });
  });

  test('an operation that the offers do not cover gets OPERATION_ERROR, or no status if it has no id', async () => {
    world.scheduling.refuseReservations = 'too little';
    await accept(reserve(), reserve({}, null));
    expect(operationStatuses()).toMatchObject([
      { state: 'OPERATION_ERROR', message: 'too little' },
    ]);
  });

  test('resources with mixed reservations are rejected, and so is the source field', async () => {
    const two = [
      scalar('cpus', 1, RESERVED),
      scalar('mem', 1, {
        ...RESERVED,
        reservations: [...RESERVED.reservations, ...RESERVED.reservations],
      }),
    ];
    await accept(
      { type: 'RESERVE', id: { value: 'mixed' }, reserve: { resources: two } },
      { type: 'RESERVE', id: { value: 'source' }, reserve: { source: two, resources: [two[0]] } },
    );
    expect(operationStatuses().map((operationStatus) => operationStatus.message)).toEqual([
      'RESERVE: the resources have different reservations; use one operation per reservation',
      "RESERVE: 'source' must not be set by a framework",
    ]);
  });
});

describe('other operations', () => {
  test('an operation id on LAUNCH fails its tasks with TASK_ERROR', async () => {
    await accept({ type: 'LAUNCH', id: { value: 'x' }, launch: { task_infos: [taskInfo('t')] } });
    expect(sent()).toEqual([['t', 'TASK_ERROR', 'REASON_TASK_INVALID']]);
    expect(messages()[0]).toContain("'id' must not be set on a LAUNCH operation");
  });

  test('rejects tasks whose resources are allocated to another role or name a volume', async () => {
    const on = (more: object): object => ({ resources: [scalar('cpus', 0.1, more)] });
    await accept({
      type: 'LAUNCH',
      launch: {
        task_infos: [
          taskInfo('role', on({ allocation_info: { role: 'ops' } })),
          taskInfo('volume', on({ disk: { persistence: { id: 'v' } } })),
        ],
      },
    });
    expect(sent().map(([task, state]) => [task, state])).toEqual([
      ['role', 'TASK_ERROR'],
      ['volume', 'TASK_ERROR'],
    ]);
    expect(messages()[0]).toContain("allocated to role 'ops', but the offers are for role 'eng'");
  });

  test('with invalid offers, all tasks are dropped and all operations fail', async () => {
    world.call(who, 'ACCEPT', {
      offer_ids: [{ value: 'nope' }],
      operations: [
        reserve(),
        reserve({}, null),
        { type: 'LAUNCH', launch: { task_infos: [taskInfo('t')] } },
        group({ type: 'CUSTOM' }, taskInfo('a')),
      ],
    });
    await clock.settle();
    expect(sent()).toEqual([
      ['t', 'TASK_DROPPED', 'REASON_INVALID_OFFERS'],
      ['a', 'TASK_DROPPED', 'REASON_INVALID_OFFERS'],
    ]);
    expect(operationStatuses()).toMatchObject([
      { operation_id: { value: 'op' }, state: 'OPERATION_ERROR' },
    ]);
    expect(world.scheduling.reserving).toEqual([]);
  });
});

test('offers list every level of a nested reservation', async () => {
  const reservation = (name: string, spec: object): void => {
    world.scheduling.reservationObjects.set(name, { metadata: { name }, spec } as never);
  };
  const base = { agent: 'node-1', resources: { cpus: '1' } };
  reservation('outer', { ...base, role: 'eng', principal: 'ops', labels: { team: 'a' } });
  reservation('inner', { ...base, role: 'eng/web', principal: 'alice', parent: 'outer' });
  world.scheduling.offer(frameworkId(who.id), {
    resources: { cpus: 3000 },
    reserved: { cpus: 2000 },
    reservedBy: [
      { role: rolePath('eng/web'), resources: { cpus: 1000 }, reservationId: 'inner' },
      { role: rolePath('eng'), resources: { cpus: 1000 }, reservationId: 'gone' },
    ],
    role: rolePath('eng/web'),
  });
  const event = who.sink.events.find((candidate) => candidate.type === 'OFFERS');
  const [offer] = event?.type === 'OFFERS' ? event.offers.offers : [];
  expect(
    offer?.resources.map((resource) =>
      'reservations' in resource ? resource.reservations : undefined,
    ),
  ).toEqual([
    undefined,
    [
      {
        type: 'DYNAMIC',
        role: 'eng',
        principal: 'ops',
        labels: { labels: [{ key: 'team', value: 'a' }] },
      },
      { type: 'DYNAMIC', role: 'eng/web', principal: 'alice' },
    ],
    [{ type: 'STATIC', role: 'eng' }],
  ]);
});

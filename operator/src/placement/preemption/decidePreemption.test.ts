import { describe, expect, test } from '@jest/globals';
import { describeWait } from '../../../../common/explain/waits/describeWait.ts';
import { rolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import type { DisruptionBudget, Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  agentWith,
  type ClusterSetting,
  preemptionState,
  roleWith,
  runningTask,
  type TaskSetting,
  waitingGroup,
} from '../../../../test/support/preemptionState.ts';
import { readPlacement } from '../podRules/placementOf.ts';
import { decidePreemption } from './decidePreemption.ts';

const agent = (id: string, cpus: number, more = {}) => agentWith(id, { cpus }, more);
const task = (name: string, cpus: number, more?: TaskSetting) => runningTask(name, { cpus }, more);
const tasks = (job: string, count: number, more: TaskSetting = {}) =>
  Array.from({ length: count }, (_item, at) => task(`${job}${at}`, 1, { job, ...more }));
const vip = (cpus: number, more?: Partial<TaskGroup>) => waitingGroup({ cpus }, more);
const withRules = (spec: Partial<Pod['spec']>) => ({
  placement: readPlacement({ metadata: { labels: { app: 'vip' } }, spec }, 'apps'),
});

/** Returns each plan as `agent: victims`, followed by the reason why there is no further plan. */
function decide(group: TaskGroup, cluster: ClusterSetting, count = 1): readonly string[] {
  const { plans, noPlan } = decidePreemption(preemptionState(cluster), group, { tasks: count });
  const lines = plans.map(({ agent: { id }, victims, rescind, awaitsTasks }) =>
    [
      `${id}:`,
      ...victims.map(({ key }) => key).sort(),
      ...rescind,
      ...(awaitsTasks && victims.length === 0 ? ['later'] : []),
    ].join(' '),
  );
  return noPlan === undefined ? lines : [...lines, describeWait(noPlan.causes)];
}
const NO_HELP = 'preemption would not help: even without the tasks that it may preempt,';
const TOO_FULL = `${NO_HELP} 1 node has too little cpus free`;

describe('who may preempt whom', () => {
  const production = { tier: 'production' } as const;
  test.each<[string, Partial<TaskGroup>, TaskSetting, boolean]>([
    ['production, any preemptible task', {}, { priority: 99 }, true],
    [
      'production, a lower priority of its role',
      { priority: 1 },
      { ...production, role: 'web' },
      true,
    ],
    ['production, an equal priority', {}, { ...production, role: 'web' }, false],
    ['production, a lower priority of another role', { priority: 1 }, production, false],
    [
      'preemptible, production',
      { tier: 'preemptible', priority: 9 },
      { ...production, role: 'web' },
      false,
    ],
    [
      'revocable, anything',
      { tier: 'revocable', priority: 9 },
      { tier: 'revocable', role: 'web' },
      false,
    ],
    ['a job, its own tasks', {}, { job: 'vip' }, false],
  ])('%s', (_who, waiting, running, may) => {
    const cluster = { agents: [agent('A', 1)], tasks: [task('t', 1, running)] };
    expect(decide(vip(1, waiting), cluster)).toEqual([may ? 'A: t' : TOO_FULL]);
  });
});

describe('no task is stopped', () => {
  const full = { agents: [agent('A', 2), agent('B', 2)], tasks: [task('t', 2)] };
  const offer = (id: string, cpus: number) =>
    ({ id, agent: 'B', role: 'x', resources: { cpus }, revocable: {}, kind: 'offer' }) as never;
  test('if an agent has room', () => {
    expect(decide(vip(2), full)).toEqual(['B:']);
  });
  test('if rescinding an offer is enough, and other offers are spared', () => {
    expect(decide(vip(1), { ...full, offers: [offer('o1', 1), offer('o2', 1)] })).toEqual([
      'B: o2',
    ]);
  });
  test('for room that a leaving task frees, but only one instance counts on that room', () => {
    const leaving = task('old', 2, { agent: 'B', deleting: true });
    expect(decide(vip(2), { ...full, tasks: [...full.tasks, leaving] }, 2)).toEqual([
      'B: later',
      'A: t',
    ]);
  });
  test('for a second instance that fits into what the first victim frees', () => {
    const cluster = { ...full, tasks: [task('t', 2), task('u', 2, { agent: 'B' })] };
    expect(decide(vip(1), cluster, 2)).toEqual(['A: t', 'A: later']);
  });
  test('for an instance that also fits into what the victim of a later instance frees', () => {
    const running = [task('small', 1), task('large', 2, { agent: 'B' })];
    const cluster = { agents: [agent('A', 1), agent('B', 2)], tasks: running };
    expect(decide(vip(1), cluster, 2)).toEqual(['B: large', 'B: later']);
  });
  test('for an instance that fits if the first victim is taken beside free room', () => {
    const young = { agent: 'B', createdAtMs: 9 };
    const running = [task('old', 3), task('young0', 3, young), task('young1', 3, young)];
    const cluster = { agents: [agent('A', 4), agent('B', 6)], tasks: running };
    expect(decide(vip(2), cluster, 2)).toEqual(['A: old', 'A: later']);
    expect(decide(vip(2), cluster, 1)).toEqual(['B: young0']);
  });
  test("if rescinding an offer on another agent frees the role's limit", () => {
    const offers = [{ ...(offer('o1', 2) as object), role: 'web' } as never];
    const roles = [roleWith('web', { limits: { cpus: 2 } })];
    expect(decide(vip(2), { ...full, tasks: [], offers, roles })).toEqual(['A: o1']);
  });
  test('if rescinding an offer frees reserved room, which needs no quota', () => {
    const reservations = [{ reservationId: 'kept', role: 'web', resources: { cpus: 1 } }];
    const offers = [{ ...(offer('o1', 1) as object), role: 'web', reserved: { cpus: 1 } } as never];
    const roles = [roleWith('web', { limits: { cpus: 2 } })];
    const agents = [agent('B', 4, { reservations })];
    expect(decide(vip(2), { agents, tasks: [], offers, roles })).toEqual(['B: o1']);
  });
  test('whose CPU is only borrowed', () => {
    const borrower = runningTask('r', {}, { tier: 'revocable', revocable: { cpus: 2 } });
    const cluster = {
      agents: [agent('A', 2)],
      tasks: [borrower, task('p', 2, { tier: 'production' })],
    };
    expect(decide(vip(1), cluster)).toEqual([TOO_FULL]);
  });
  test('if the task fits on no agent at all', () => {
    expect(decide(vip(3), full)).toEqual([
      'preemption would not help: no node could run the task even if all tasks of Mezzo were stopped',
    ]);
  });
});

describe('the choice of victims', () => {
  const on = (cpus: number, running: ClusterSetting['tasks'], more = {}) => ({
    agents: [agent('A', cpus)],
    tasks: running,
    ...more,
  });
  test('takes the fewest tasks', () => {
    expect(decide(vip(2), on(4, [...tasks('s', 2), task('large', 2)]))).toEqual(['A: large']);
  });
  test('takes two preemptible tasks before one production task', () => {
    const own = task('own', 2, { tier: 'production', role: 'web' });
    expect(decide(vip(2, { priority: 1 }), on(4, [...tasks('s', 2), own]))).toEqual(['A: s0 s1']);
  });
  test('avoids a task that may take an hour to stop', () => {
    const slow = task('slow', 2, { spec: { terminationGracePeriodSeconds: 3600 } });
    expect(decide(vip(2), on(4, [slow, ...tasks('s', 2)]))).toEqual(['A: s0 s1']);
  });
  test('tries a task whose eviction was refused before only after the others', () => {
    expect(decide(vip(1), on(2, tasks('t', 2), { refusedBefore: ['t0'] }))).toEqual(['A: t1']);
  });
  test('takes the youngest of equal tasks', () => {
    const aged = [1, 3, 2].map((createdAtMs) => task(`t${createdAtMs}`, 1, { createdAtMs }));
    expect(decide(vip(1), on(3, aged))).toEqual(['A: t3']);
  });
  test('spares the tasks that a job needs for sla.minAvailable', () => {
    const cluster = on(
      4,
      [...tasks('kept', 3, { isService: true }), task('other', 1, { role: 'small' })],
      {
        minAvailable: { kept: 1 },
      },
    );
    expect(decide(vip(1), cluster, 2)).toEqual(['A: kept0', 'A: other']);
  });
  test('takes from the role that is furthest above its share, whatever its priorities', () => {
    const running = [
      ...tasks('big', 4, { role: 'big', priority: 9 }),
      ...tasks('s', 2, { role: 'small' }),
    ];
    expect(decide(vip(1), on(6, running), 4).join()).toBe('A: big0,A: big1,A: big2,A: s0');
    const roles = [roleWith('big', { weightMilli: 4000 })];
    expect(decide(vip(1), on(6, running, { roles }))).toEqual(['A: s0']);
  });
  test('takes the lowest priority within that role', () => {
    expect(
      decide(vip(1), on(2, [task('a', 1, { priority: 2 }), task('b', 1, { priority: 1 })])),
    ).toEqual(['A: b']);
  });
  test('takes a hundred different small tasks if they are all needed', () => {
    const small = Array.from({ length: 100 }, (_item, at) => task(`t${at}`, 100 + at));
    const [plan = ''] = decide(vip(14_900), on(14_950, small));
    expect(plan.split(' ')).toHaveLength(101);
  });
});

describe('among a thousand full agents', () => {
  const agents = Array.from({ length: 1000 }, (_item, at) => agent(`n${at}`, 2));
  const filled = (last: TaskSetting, more: TaskSetting = {}) =>
    agents.flatMap(({ id }) => tasks(`${id}-`, 2, { agent: id, ...(id === 'n999' ? last : more) }));
  test('the only agent of the role furthest above its share is found', () => {
    const roles = [roleWith('batch', { weightMilli: 1_000_000_000 })];
    expect(decide(vip(1), { agents, roles, tasks: filled({ role: 'tiny' }) })).toEqual([
      'n999: n999-0',
    ]);
  });
  test('the only agent with tasks that may be evicted is found', () => {
    const running = filled({});
    const refused = new Map(running.slice(0, -1).map(({ key }) => [key, 'no']));
    expect(decide(vip(1), { agents, tasks: running, refused })).toEqual(['n999: n999-1']);
  });
  test('the only agent with a lower priority of the role is found', () => {
    const running = filled({ role: 'web', tier: 'production' }, { tier: 'production' });
    expect(decide(vip(1, { priority: 1 }), { agents, tasks: running })).toEqual(['n999: n999-0']);
  });
  test("a role at its limit stops one task of its own, and no other role's", () => {
    const roles = [roleWith('web', { limits: { cpus: 2 } })];
    expect(decide(vip(1), { agents, roles, tasks: filled({ role: 'web' }) })).toEqual([
      'n999: n999-0',
    ]);
  });
});

describe('limits and guarantees', () => {
  const agents = [agent('A', 4), agent('B', 4)];
  const own = (name: string, on: string) => task(name, 1, { role: 'web', agent: on });
  const limited = [roleWith('web', { limits: { cpus: 2 } })];
  test('a role at its limit stops its own tasks on several agents', () => {
    const cluster = { agents, roles: limited, tasks: [own('a', 'A'), own('b', 'B'), task('x', 1)] };
    expect(decide(vip(2), cluster)).toEqual(['A: a b']);
  });
  test('the limits of a role and of its parent each get their own victims', () => {
    const roles = [
      roleWith('eng', { limits: { cpus: 4 } }),
      roleWith('eng/web', { limits: { cpus: 2 } }),
    ];
    const running = [
      task('own', 1, { role: 'eng/web', agent: 'B' }),
      task('other', 3, { role: 'eng/batch', agent: 'B' }),
    ];
    const closed = agent('B', 4, { schedulable: false, unschedulableReason: 'AgentFrozen' });
    const cluster = { agents: [agent('A', 4), closed], roles, tasks: running };
    expect(decide(vip(2, { role: rolePath('eng/web') }), cluster)).toEqual(['A: other own']);
  });
  test('a task on a node that is down is no victim, because it would never end', () => {
    const down = agent('B', 4, { schedulable: false, unschedulableReason: 'NodeNotReady' });
    const cluster = {
      agents: [agent('A', 4), down],
      roles: limited,
      tasks: [own('a', 'A'), own('b', 'B')],
    };
    expect(decide(vip(2), cluster)).toEqual([
      `${NO_HELP} 1 node has capacity only beyond the cpus limit of role web`,
    ]);
  });
  test("only tasks of the same tier make room within a tier's limit", () => {
    const roles = [roleWith('web', { tierLimits: { production: { cpus: 1 } } })];
    const running = [own('a', 'A'), task('p', 1, { role: 'web', tier: 'production', agent: 'B' })];
    expect(decide(vip(1, { priority: 1 }), { agents, roles, tasks: running })).toEqual(['A: p']);
  });
  test('tasks within a guarantee free nothing, however many there are', () => {
    const roles = [roleWith('db', { guarantees: { cpus: 200 } })];
    const running = [...tasks('db', 200, { role: 'db' }), task('x', 1, { agent: 'B' })];
    const cluster = { agents: [agent('A', 200), agent('B', 1)], roles, tasks: running };
    expect(decide(vip(1), cluster, 2)).toEqual([
      'B: x',
      `${NO_HELP} 1 node has free capacity that is guaranteed to role db and 1 node has too little cpus free`,
    ]);
  });
  test('enough tasks are stopped to leave an unused guarantee its room', () => {
    const roles = [roleWith('db', { guarantees: { cpus: 2 } })];
    expect(decide(vip(2), { agents: [agent('A', 4)], roles, tasks: tasks('t', 2) })).toEqual([
      'A: t0 t1',
    ]);
  });
});

describe('a victim whose gang also holds a guarantee on a cordoned agent', () => {
  const roles = [roleWith('db', { guarantees: { cpus: 1 } })];
  const cordoned = agent('Z', 1, { schedulable: false, unschedulableReason: 'AgentFrozen' });
  const member = (name: string, cpus: number, on: string) =>
    task(name, cpus, { role: 'db', job: 'gang', agent: on, gang: { minCount: 2 } } as TaskSetting);
  const withGang = (cpus: number, others: ClusterSetting['tasks'] = []): ClusterSetting => ({
    roles,
    agents: [agent('A', cpus), cordoned, ...others.map((other) => agent(other.agent, 1))],
    tasks: [member('here', cpus, 'A'), member('there', 1, 'Z'), ...others],
  });
  const held = expect.stringContaining('guaranteed to role db');
  test('is not stopped if the guarantee would be left without room', () => {
    expect(decide(vip(1), withGang(1))).toEqual([held]);
  });
  test('makes room only for the instances that leave the guarantee its room', () => {
    expect(decide(vip(1), withGang(2), 2)).toEqual(['A: here there', held]);
  });
  test('is stopped together with a task that makes room for the guarantee', () => {
    const cluster = withGang(2, [task('x', 1, { agent: 'B' })]);
    expect(decide(vip(2), cluster)).toEqual(['A: here there x']);
    const plans = decide(vip(1), cluster, 2).join();
    expect(['here', 'there', 'x'].filter((name) => !plans.includes(` ${name}`))).toEqual([]);
  });
});

describe('reservations', () => {
  const reservedFor = (role: string) => [
    agent('A', 2, {
      reservations: [{ role: rolePath(role), resources: { cpus: 2 }, reservationId: 'r' }],
    }),
  ];
  const inside = (role: string) => tasks('t', 2, { role, reserved: { cpus: 1 } });
  test("a task preempts a sibling role's task in their parent's reservation", () => {
    const cluster = { agents: reservedFor('eng'), tasks: inside('eng/batch') };
    expect(decide(vip(1, { role: rolePath('eng/web') }), cluster)).toEqual(['A: t0']);
  });
  test('a role whose reservation is its whole limit preempts inside it', () => {
    const roles = [roleWith('web', { limits: { cpus: 2 } })];
    expect(decide(vip(1), { agents: reservedFor('web'), roles, tasks: inside('web') })).toEqual([
      'A: t0',
    ]);
  });
  test('a role at its limit preempts in its reservation although the agent has other room', () => {
    const agents = reservedFor('web').map((reserved) => ({ ...reserved, total: { cpus: 8 } }));
    const roles = [roleWith('web', { limits: { cpus: 2 } })];
    expect(decide(vip(1), { agents, roles, tasks: inside('web') })).toEqual(['A: t0']);
  });
  test('a task whose reservation is gone counts against the limit again', () => {
    const roles = [roleWith('web', { limits: { cpus: 2 } })];
    expect(decide(vip(1), { agents: [agent('A', 4)], roles, tasks: inside('web') })).toEqual([
      'A: t0',
    ]);
  });
  test("no task is stopped in another role's reservation", () => {
    expect(decide(vip(1), { agents: reservedFor('ops'), tasks: inside('ops') })).toEqual([
      TOO_FULL,
    ]);
  });
});

describe('rules between Pods', () => {
  const inZone = (id: string, zone: string) => agent(id, 2, { attributes: { hostname: id, zone } });
  const avoiding = (app: string, topologyKey: string) => ({
    affinity: {
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [
          { topologyKey, labelSelector: { matchLabels: { app } } },
        ],
      },
    },
  });
  const onPort = {
    containers: [{ name: 'a', image: 'a', ports: [{ containerPort: 80, hostPort: 80 }] }],
  };
  test.each([
    ['has the host port', withRules(onPort), onPort],
    ['the task avoids', withRules(avoiding('t', 'hostname')), {}],
    ['avoids the task', withRules({}), avoiding('vip', 'hostname')],
  ])('the victim is the Pod that %s', (_which, rules, spec) => {
    const running = [task('t', 1, { spec }), task('young', 1, { createdAtMs: 9 })];
    expect(decide(vip(1, rules), { agents: [agent('A', 2)], tasks: running })).toEqual(['A: t']);
  });
  test('Pods that the task avoids are stopped in the whole zone', () => {
    const running = ['A', 'B'].map((id) => task(`t${id}`, 1, { job: 't', agent: id }));
    const cluster = { agents: [inZone('A', 'z'), inZone('B', 'z')], tasks: running };
    expect(decide(vip(1, withRules(avoiding('t', 'zone'))), cluster)).toEqual(['A: tA tB']);
  });
  test('the Pod that the task needs beside it is spared', () => {
    const terms = avoiding('cache', 'hostname').affinity.podAntiAffinity;
    const running = [task('cache', 2), ...tasks('t', 2)];
    const group = vip(2, withRules({ affinity: { podAffinity: terms } }));
    expect(decide(group, { agents: [agent('A', 4)], tasks: running })).toEqual(['A: t0 t1']);
  });
  test('instances that allow one per host get room on different agents', () => {
    const constraints = [{ attribute: 'hostname', operator: 'MaxPerValue', limit: 1 } as const];
    const running = [...tasks('a', 2, { createdAtMs: 9 }), ...tasks('b', 2, { agent: 'B' })];
    const cluster = { agents: [agent('A', 2), agent('B', 2)], tasks: running };
    expect(decide(vip(1, { constraints }), cluster, 2)).toEqual(['A: a0', 'B: b0']);
  });
});

describe('disruption budgets', () => {
  const budget = (disruptionsAllowed: number, name = 'keep'): DisruptionBudget => ({
    metadata: { name, namespace: 'apps' },
    spec: { selector: { matchLabels: { app: 'kept' } } },
    status: { disruptionsAllowed },
  });
  const kept = tasks('kept', 2, { createdAtMs: 9 });
  const blocked = 'preemption is blocked by PodDisruptionBudget apps/keep';
  test('an unprotected task goes in place of a protected one', () => {
    const cluster = {
      agents: [agent('A', 3)],
      tasks: [...kept, task('open', 1)],
      budgets: [budget(0)],
    };
    expect(decide(vip(1), cluster, 2)).toEqual([
      'A: open',
      `${blocked}, which allows no eviction now; relax that budget or add capacity (eviction rule "higher tier")`,
    ]);
  });
  test('no task is stopped if the budget allows only a part of the victims', () => {
    const cluster = { agents: [agent('A', 2)], tasks: kept, budgets: [budget(1)] };
    expect(decide(vip(2), cluster).join()).toContain(
      `${blocked}, which allows only 1 eviction now`,
    );
  });
  test('the plans for several instances share the budget', () => {
    const cluster = { agents: [agent('A', 2)], tasks: kept, budgets: [budget(1)] };
    expect(decide(vip(1), cluster, 2)).toEqual(['A: kept0', expect.stringContaining(blocked)]);
  });
  test('a Pod under two budgets cannot be evicted', () => {
    const cluster = { agents: [agent('A', 2)], tasks: kept, budgets: [budget(2), budget(2, 'b')] };
    expect(decide(vip(1), cluster).join()).toContain(`${blocked} and PodDisruptionBudget apps/b`);
  });
  test('a task whose eviction was just refused is left out', () => {
    const refused = new Map([['kept0', 'denied by a webhook']]);
    expect(decide(vip(1), { agents: [agent('A', 2)], tasks: kept, refused }, 2)).toEqual([
      'A: kept1',
      'preemption is blocked by the API server, which refused to evict apps/kept0: denied by a webhook (eviction rule "higher tier")',
    ]);
  });
});

test('names the obstacle that would take too many victims', () => {
  const cluster = { agents: [agent('A', 130)], tasks: tasks('small', 130) };
  expect(decide(vip(129), cluster)).toEqual([
    `${TOO_FULL} (one instance may preempt at most 128 tasks)`,
  ]);
});

import { describe, expect, test } from '@jest/globals';
import { type AgentId, agentId, rolePath } from '../../../common/model/ids.ts';
import type { PendingTask, TaskGroup } from '../../../common/model/job.ts';
import type { PodRules } from '../../../common/model/podRules.ts';
import { handCluster } from '../../../test/support/placement/handCluster.ts';
import {
  type FreeAgent,
  placeOn,
  type Situation,
} from '../../../test/support/placement/placeOn.ts';
import { limitUseOf, rollbackLedger } from '../../../test/support/placement/quota.ts';
import { USABLE_HOLD } from '../../../test/support/usableHold.ts';
import { byUrgency } from './jobOrder.ts';
import { readPlacement } from './podRules/placementOf.ts';

const GIB = 2 ** 30;

const free = (name: string, cpus: number, more: Partial<FreeAgent> = {}): FreeAgent => ({
  id: agentId(name),
  resources: { cpus, mem: 4 * GIB },
  revocable: {},
  ...more,
});

const pending = (
  name: string,
  cpus: number,
  more: Partial<TaskGroup> & { readonly sinceMs?: number; readonly instance?: number } = {},
): PendingTask => {
  const { sinceMs = 0, instance = 0, ...group } = more;
  return {
    group: {
      jobKey: `Workload/apps/${name}`,
      jobUid: `uid-${name}`,
      role: rolePath('web'),
      tier: 'preemptible',
      priority: 0,
      resources: { cpus, mem: GIB },
      revocable: {},
      constraints: [],
      ...group,
    },
    instance,
    generation: 0,
    podName: `${name}-${instance}`,
    sinceMs,
  };
};

const match = (situation: Situation): string[] =>
  placeOn(situation).map(({ task, agent }) => `${task.podName} on ${agent}`);

describe('a job with spreading enabled', () => {
  const three = [0, 1, 2].map((instance) => pending('web', 1000, { instance, spread: true }));
  const agents = [free('a1', 4000), free('b1', 8000), free('b2', 9000)];
  const zoned = (agent: string) => ({
    'topology.kubernetes.io/zone': agent.slice(0, 1),
  });

  test('keeps its zones when an instance is replaced', () => {
    const { group } = three[0] as PendingTask;
    const input = {
      pending: three.slice(0, 1),
      holds: [{ ...USABLE_HOLD, ...group, agent: agentId('a1'), instance: 0 }],
      attributesOf: zoned,
      agentsOfJob: () => [agentId('b3')],
    };
    expect(match({ ...input, agents })).toEqual(['web-0 on a1']);
  });

  test('places its instances on different agents, preferring different zones', () => {
    expect(match({ pending: three, agents, attributesOf: zoned })).toEqual([
      'web-0 on a1',
      'web-1 on b1',
      'web-2 on b2',
    ]);
    const [first] = three;
    const agentsOfJob = () => [agentId('b3')];
    expect(
      match({ pending: [first as PendingTask], agents, attributesOf: zoned, agentsOfJob }),
    ).toEqual(['web-0 on a1']);
  });
  test('uses agents that already run its instances when no other agent has room', () => {
    const agentsOfJob = () => [agentId('a1'), agentId('a1')];
    expect(match({ pending: three, agents: agents.slice(0, 1), agentsOfJob })).toHaveLength(3);
  });
  test('fills an agent first when spreading is off', () => {
    const packed = three.map((task) => ({ ...task, group: { ...task.group, spread: false } }));
    expect(match({ pending: packed, agents })).toEqual([
      'web-0 on a1',
      'web-1 on a1',
      'web-2 on a1',
    ]);
  });
});

describe('the rules of a Pod template', () => {
  const asking = (spec: PodRules, labels = {}): Pick<TaskGroup, 'placement'> => ({
    placement: readPlacement({ metadata: { labels }, spec }, 'apps'),
  });
  const hosts = ['a', 'b', 'c'];
  const nodes = hosts.map((name) => ({ name, labels: { host: name } }));
  const agents = hosts.map((name, at) => free(name, 4000 + at));
  const three = (group: Partial<TaskGroup>): PendingTask[] => {
    const { group: shared } = pending('web', 100, group);
    return [0, 1, 2].map((instance) => ({ ...pending('web', 100, { instance }), group: shared }));
  };
  const port = asking({ containers: [{ ports: [{ containerPort: 80, hostPort: 80 }] }] });

  test('a host port is assigned only once per agent, including to instances that were just placed', () => {
    const foreign = {
      on: 'b',
      spec: { hostNetwork: true, containers: [{ ports: [{ containerPort: 80 }] }] },
    };
    const cluster = handCluster(nodes, [foreign]);
    expect(match({ agents, pending: three(port), cluster })).toEqual(['web-0 on a', 'web-1 on c']);
  });
  test('anti-affinity of a placed instance applies to other jobs too, in both directions', () => {
    const apart = asking({
      affinity: {
        podAntiAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: [
            { topologyKey: 'host', labelSelector: { matchLabels: { 'mezzo.dev/job': 'plain' } } },
          ],
        },
      },
    });
    const cluster = handCluster(nodes, []);
    const [shy, plain] = [pending('shy', 100, apart), pending('plain', 100)];
    const first = (task: PendingTask): PendingTask => ({ ...task, sinceMs: -1 });
    expect(match({ agents, pending: [first(shy), plain], cluster })).toEqual([
      'shy-0 on a',
      'plain-0 on b',
    ]);
    expect(match({ agents, pending: [shy, first(plain)], cluster })).toEqual([
      'plain-0 on a',
      'shy-0 on b',
    ]);
  });
  test('a tainted agent gets only tasks that tolerate the taint', () => {
    const taints = [{ key: 'gpu', effect: 'NoSchedule' as const }];
    const cluster = handCluster([{ name: 'a', taints }], []);
    const [gpu, plain] = [
      pending('gpu', 100, asking({ tolerations: [{ key: 'gpu', operator: 'Exists' }] })),
      pending('plain', 100),
    ];
    expect(match({ agents: agents.slice(0, 1), pending: [plain, gpu], cluster })).toEqual([
      'gpu-0 on a',
    ]);
  });
  test('ranks agents with preferred affinity first and agents with a PreferNoSchedule taint last', () => {
    const taints = [{ key: 'old', effect: 'PreferNoSchedule' as const }];
    const cluster = handCluster(
      [{ name: 'a', taints }, { name: 'b' }, { name: 'c', labels: { disk: 'ssd' } }],
      [],
    );
    const term = { matchExpressions: [{ key: 'disk', operator: 'Exists' as const }] };
    const fast = asking({
      affinity: {
        nodeAffinity: {
          preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, preference: term }],
        },
      },
    });
    expect(match({ agents, pending: [pending('fast', 100, fast)], cluster })).toEqual([
      'fast-0 on c',
    ]);
    expect(match({ agents, pending: [pending('plain', 100)], cluster })).toEqual(['plain-0 on b']);
  });
  test('an agent that does not publish a resource has none of it', () => {
    const device = pending('ai', 100, { resources: { 'example.com/gpu': 1000 } });
    const withDevice = free('b', 0, { resources: { 'example.com/gpu': 1000 } });
    expect(match({ agents, pending: [device] })).toEqual([]);
    expect(match({ agents: [...agents, withDevice], pending: [device] })).toEqual(['ai-0 on b']);
  });
  test.each([
    { isFresh: true, alone: [] },
    { isFresh: false, alone: ['web-0 on a'] },
  ])(
    'skips an agent that recently refused a task of the job, and ranks the agent last if the refusal is older (recent: $isFresh)',
    ({ isFresh, alone }) => {
      const refusedBy = (jobUid: string) =>
        new Map(jobUid === 'uid-web' ? [[agentId('a'), { reason: 'OutOfcpu', isFresh }]] : []);
      const tasks = [pending('db', 100), pending('web', 100)];
      expect(match({ agents, pending: tasks, refusedBy })).toEqual(['db-0 on a', 'web-0 on b']);
      const [onA] = agents;
      expect(match({ agents: [onA as FreeAgent], pending: tasks.slice(1), refusedBy })).toEqual(
        alone,
      );
    },
  );
});

test("an agent gets no more tasks than its kubelet's Pod limit, and the rest go elsewhere", () => {
  const left = new Map([
    [agentId('a'), 2],
    [agentId('b'), 1],
  ]);
  const podSlots = {
    left: (agent: AgentId) => left.get(agent) ?? 0,
  };
  const tasks = [0, 1, 2, 3].map((instance) => pending('web', 100, { instance }));
  const agents = [free('a', 1000), free('b', 2000)];
  expect(match({ agents, pending: tasks, podSlots })).toEqual([
    'web-0 on a',
    'web-1 on a',
    'web-2 on b',
  ]);
});

describe('tiers', () => {
  const limited = [
    {
      path: rolePath('web'),
      weightMilli: 1000,
      guarantees: {},
      limits: {},
      tierLimits: { preemptible: { cpus: 3 } },
    },
  ];
  test("places tasks of a tier only up to the tier's limit, and still places other tiers", () => {
    const live = [
      { role: 'web', tier: 'preemptible' as const, resources: { cpus: 1 }, revocable: {} },
    ];
    const placed = match({
      agents: [free('a1', 10)],
      pending: [
        pending('first', 1, { priority: 9 }),
        pending('large', 2, { priority: 5 }),
        pending('second', 1),
        pending('prod', 4, { tier: 'production' }),
      ],
      limits: limitUseOf(limited, live),
    });
    expect(placed).toEqual(['prod-0 on a1', 'first-0 on a1', 'second-0 on a1']);
  });
});

describe('placement order', () => {
  test('places production before preemptible before revocable tasks, regardless of priority', () => {
    const order = [
      pending('lent', 1, { tier: 'revocable', priority: 9 }),
      pending('batch', 1, { priority: 5 }),
      pending('front', 1, { tier: 'production' }),
    ].toSorted(byUrgency);
    expect(order.map((task) => task.podName)).toEqual(['front-0', 'batch-0', 'lent-0']);
  });
  test('within a tier, orders by priority, then waiting time, then name', () => {
    const order = [
      pending('late', 1, { sinceMs: 9 }),
      pending('b', 1, { sinceMs: 2 }),
      pending('a', 1, { sinceMs: 2 }),
      pending('vip', 1, { priority: 1, sinceMs: 50 }),
    ].toSorted(byUrgency);
    expect(order.map((task) => task.podName)).toEqual(['vip-0', 'a-0', 'b-0', 'late-0']);
  });
  test('with a limit on placements, places only the most urgent tasks that fit', () => {
    const waiting = [
      pending('huge', 9000, { tier: 'production' }),
      ...['a', 'b', 'c'].map((name) => pending(name, 1000)),
    ];
    expect(match({ agents: [free('a1', 8000)], pending: waiting, capacity: 2 })).toEqual([
      'a-0 on a1',
      'b-0 on a1',
    ]);
  });
  test('when only one task fits, places the more urgent task', () => {
    const waiting = [pending('batch', 1000), pending('front', 1000, { tier: 'production' })];
    expect(match({ agents: [free('a1', 1500)], pending: waiting })).toEqual(['front-0 on a1']);
  });
});

describe('choice of agent', () => {
  test('picks the agent that leaves the least unused capacity', () => {
    const agents = [free('a1', 8000), free('a2', 1200), free('a3', 4000)];
    expect(match({ agents, pending: [pending('one', 1000)] })).toEqual(['one-0 on a2']);
  });
  test('places several tasks on one agent without exceeding it', () => {
    const waiting = [0, 1, 2].map((instance) => pending('many', 1000, { instance }));
    expect(match({ agents: [free('a1', 2000)], pending: waiting })).toEqual([
      'many-0 on a1',
      'many-1 on a1',
    ]);
  });
  test('a task that is too large for every agent does not block the next task', () => {
    const waiting = [pending('huge', 9000, { tier: 'production' }), pending('one', 1000)];
    expect(match({ agents: [free('a1', 2000)], pending: waiting })).toEqual(['one-0 on a1']);
  });
  test('a revocable task needs revocable CPU and non-revocable memory', () => {
    const lent = pending('lent', 0, {
      tier: 'revocable',
      resources: { mem: GIB },
      revocable: { cpus: 500 },
    });
    const plain = free('a1', 8000);
    const lends = free('a2', 100, { revocable: { cpus: 500 } });
    expect(match({ agents: [plain, lends], pending: [lent] })).toEqual(['lent-0 on a2']);
  });
});

test('reads the attributes of each agent once, however many jobs are pending', () => {
  const read: string[] = [];
  const placed = match({
    agents: [free('a1', 4000), free('a2', 4000)],
    pending: ['shop', 'mail', 'wiki'].map((name) => pending(name, 1000, { spread: true })),
    attributesOf: (agent) => {
      read.push(agent);
      return {};
    },
  });
  expect(placed).toHaveLength(3);
  // The first two reads fill the allocator.
  expect(read.slice(2)).toEqual(['a1', 'a2']);
});

describe('constraints', () => {
  const perZone = [{ attribute: 'zone', operator: 'MaxPerValue' as const, limit: 1 }];
  test('count both running tasks and tasks that were just placed', () => {
    const waiting = [0, 1, 2].map((instance) =>
      pending('spread', 100, { instance, constraints: perZone }),
    );
    const agents = [free('a1', 4000), free('a2', 4000), free('b1', 4000)];
    expect(match({ agents, pending: waiting }).toSorted()).toEqual([
      'spread-0 on a1',
      'spread-1 on b1',
    ]);
    expect(match({ agents, pending: waiting, agentsOfJob: () => [agentId('b2')] })).toEqual([
      'spread-0 on a1',
    ]);
  });
});

describe('capacity held by a preemption', () => {
  const hold = {
    ...USABLE_HOLD,
    agent: agentId('a1'),
    role: rolePath('web'),
    jobKey: 'Workload/apps/vip',
    instance: 1,
    resources: { cpus: 1500 },
  };
  const agents = [free('a1', 2000)];
  test('is given to the instance that the preemption was for', () => {
    const vip = pending('vip', 1500, { instance: 1 });
    expect(match({ agents, pending: [vip], holds: [hold] })).toEqual(['vip-1 on a1']);
  });
  test.each([
    ['another job', pending('other', 1000)],
    ['another instance of the same job', pending('vip', 1000, { instance: 0, tier: 'production' })],
  ])('is not given to %s, even if that task is more urgent', (_who, other) => {
    expect(match({ agents, pending: [other], holds: [hold] })).toEqual([]);
  });
  test('is used although another agent would be a better fit', () => {
    const vip = pending('vip', 1500, { instance: 1 });
    expect(match({ agents: [free('a0', 1500), ...agents], pending: [vip], holds: [hold] })).toEqual(
      ['vip-1 on a1'],
    );
  });
  test('is the only place of a moved task, although another agent would spread its job', () => {
    const moved = { ...hold, movesFor: { jobKey: 'Workload/apps/big', instance: 0 } };
    const input = {
      agents: [free('a0', 4000), ...agents],
      pending: [pending('vip', 1500, { instance: 1, spread: true })],
      agentsOfJob: () => [agentId('a1')],
    };
    expect(match({ ...input, holds: [moved] })).toEqual(['vip-1 on a1']);
    expect(match({ ...input, holds: [{ ...moved, state: 'waiting' }] })).toEqual([]);
  });
  test('leaves the rest of the agent to other tasks', () => {
    expect(match({ agents, pending: [pending('other', 500)], holds: [hold] })).toEqual([
      'other-0 on a1',
    ]);
  });
  test('does not block tasks if the hold is on another agent', () => {
    const elsewhere = { ...hold, agent: agentId('a2') };
    expect(match({ agents, pending: [pending('other', 1000)], holds: [elsewhere] })).toEqual([
      'other-0 on a1',
    ]);
  });
});

test('the rollback quota of another job stops a new task, but not a task in its hold', () => {
  const task = pending('shop', 1000);
  const { role, tier, priority } = task.group;
  const roles = [{ path: role, weightMilli: 1000, guarantees: {}, limits: { cpus: 4000 } }];
  const other = {
    jobUid: 'other',
    jobKey: 'other',
    role,
    tier,
    priority,
    resources: { cpus: 2000 },
  };
  const quota = { limits: limitUseOf(roles, [other]), ledger: () => rollbackLedger(roles, other) };
  const input = { agents: [free('a1', 1000)], pending: [task], ...quota };
  const hold = { ...USABLE_HOLD, ...task.group, agent: agentId('a1'), instance: 0 };
  expect(match(input)).toEqual([]);
  expect(match({ ...input, holds: [hold] })).toEqual(['shop-0 on a1']);
});

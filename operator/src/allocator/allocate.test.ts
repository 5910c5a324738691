import { describe, expect, test } from '@jest/globals';
import { agentId, frameworkId, rolePath } from '../../../common/model/ids.ts';
import { allocate } from '../../../test/support/snapshotAllocator/allocate.ts';
import { consumptionOf, wouldExceed } from './quotaCheck.ts';
import type {
  AllocateOptions,
  Allocation,
  AllocatorAgent,
  AllocatorFramework,
  AllocatorSnapshot,
  RoleSpec,
} from './types.ts';

function agent(id: string, cpus: number, more: Partial<AllocatorAgent> = {}): AllocatorAgent {
  return {
    id: agentId(id),
    total: { cpus },
    revocable: {},
    reservations: [],
    attributes: {},
    schedulable: true,
    hasGpus: false,
    ...more,
  };
}

function framework(
  id: string,
  path: string,
  more: Partial<AllocatorFramework> = {},
): AllocatorFramework {
  return {
    id: frameworkId(id),
    roles: [rolePath(path)],
    suppressedRoles: [],
    active: true,
    capabilities: { revocable: false, gpu: false },
    ...more,
  };
}

function role(path: string, more: Partial<RoleSpec> = {}): RoleSpec {
  return { path: rolePath(path), weightMilli: 1000, guarantees: {}, limits: {}, ...more };
}

function taken(
  kind: Allocation['kind'],
  who: string,
  where: string,
  cpus: number,
  more: Partial<Allocation> = {},
): Allocation {
  return {
    kind,
    agent: agentId(where),
    framework: frameworkId(who),
    role: rolePath(who.toLowerCase()),
    resources: { cpus },
    revocable: {},
    ...more,
  };
}

function plan(snapshot: Partial<AllocatorSnapshot>, options: Partial<AllocateOptions> = {}) {
  return allocate(
    { agents: [], roles: [], frameworks: [], allocations: [], filters: [], ...snapshot },
    {
      nowMs: 0,
      seed: 1,
      minAllocatable: [{ cpus: 10 }],
      mode: 'mezzo',
      fairnessExclude: [],
      ...options,
    },
  );
}
const offersOf = (given: Parameters<typeof plan>[0], options: Partial<AllocateOptions> = {}) =>
  plan(given, options).offers.map(
    (offer) => `${offer.framework} ${offer.agent} ${offer.resources['cpus'] ?? 0}`,
  );

const A = framework('A', 'a');
const B = framework('B', 'b');

test('offers a tainted agent only to frameworks that tolerate the taint', () => {
  const taints = [{ key: 'team', value: 'gpu', effect: 'NoSchedule' as const }];
  const agents = [agent('A1', 4000, { schedulable: false, taints })];
  const tolerant = { ...B, tolerations: [{ key: 'team', operator: 'Exists' as const }] };
  expect(offersOf({ agents, frameworks: [A, tolerant] })).toEqual(['B A1 4000']);
  const { offers, reasons } = plan({ agents, frameworks: [A] });
  expect(offers).toEqual([]);
  expect(reasons).toMatchObject([{ check: 'AgentUnschedulable', agents: 1 }]);
});

describe('holds', () => {
  const held = [taken('task', 'B', 'A1', 2000), taken('hold', 'A', 'A1', 3000)];

  test('held capacity is offered only to the owner of the hold', () => {
    const [first, second] = plan({
      agents: [agent('A1', 6000)],
      frameworks: [A, B],
      allocations: held,
    }).offers;
    expect([first?.framework, second?.framework]).toEqual(['A', 'B']);
    expect(first).toMatchObject({ resources: { cpus: 3000 }, fromHold: { cpus: 3000 } });
    expect(second).toMatchObject({ resources: { cpus: 1000 }, fromHold: {} });
  });

  test('a hold covers only the capacity that is already free while its victims are still running', () => {
    expect(
      offersOf({ agents: [agent('A1', 4000)], frameworks: [A, B], allocations: held }),
    ).toEqual(['A A1 2000']);
  });

  test('held capacity that has been offered is counted only once', () => {
    const offer = taken('offer', 'A', 'A1', 3000, { fromHold: { cpus: 3000 } });
    const allocations = [...held, offer];
    expect(offersOf({ agents: [agent('A1', 6000)], frameworks: [B], allocations })).toEqual([
      'B A1 1000',
    ]);
    const consumed = consumptionOf({
      agents: [agent('A1', 6000)],
      roles: [],
      frameworks: [],
      filters: [],
      allocations,
    });
    expect(consumed.consumed.get('a')).toEqual({ cpus: 3000 });
  });

  test("a framework's decline filter also covers the capacity that is held for it", () => {
    const filter = {
      framework: A.id,
      role: rolePath('a'),
      agent: agentId('A1'),
      refused: { cpus: 9000 },
      refusedRevocable: {},
      untilMs: 1,
    };
    const given = { agents: [agent('A1', 6000)], frameworks: [A], filters: [filter] };
    expect(offersOf({ ...given, allocations: held })).toEqual([]);
    expect(offersOf({ ...given, allocations: held, filters: [] })).toEqual(['A A1 4000']);
  });

  test('offering held capacity does not count twice towards the share or the limit', () => {
    const given = {
      agents: [agent('A1', 10_000)],
      frameworks: [A],
      allocations: [taken('hold', 'A', 'A1', 3000)],
    };
    const limited = plan({ ...given, roles: [role('a', { limits: { cpus: 3000 } })] });
    expect(limited.offers).toMatchObject([{ resources: { cpus: 3000 }, fromHold: { cpus: 3000 } }]);
    expect(limited.shares).toMatchObject([
      { role: 'a', dominantSharePpm: 300_000, allocated: { cpus: 3000 }, offered: { cpus: 3000 } },
    ]);
  });

  test('a hold on reserved capacity is offered only to the owner of the hold', () => {
    const reservations = [{ role: rolePath('a'), resources: { cpus: 2000 }, reservationId: 'r' }];
    const other = framework('A2', 'a');
    const hold = taken('hold', 'A', 'A1', 2000, { reserved: { cpus: 2000 } });
    const offers = plan({
      agents: [agent('A1', 2000, { reservations })],
      frameworks: [other, A],
      allocations: [hold],
    }).offers;
    expect(offers).toMatchObject([
      { framework: 'A', reserved: { cpus: 2000 }, fromHold: { cpus: 2000 } },
    ]);
  });
});

describe('guarantees', () => {
  const frozen = {
    agents: [agent('A1', 2000), agent('A2', 2000, { schedulable: false })],
    roles: [role('q', { guarantees: { cpus: 2000 } })],
    frameworks: [B],
  };

  test('an unschedulable agent does not count as headroom for guarantees, except in mesos mode', () => {
    expect(offersOf(frozen)).toEqual([]);
    expect(offersOf(frozen, { mode: 'mesos' })).toEqual(['B A1 2000']);
  });

  const taints = [{ key: 'gpu', effect: 'NoSchedule' as const }];
  const tolerant = { ...A, tolerations: [{ key: 'gpu', operator: 'Exists' as const }] };
  const besideTainted = {
    agents: [agent('A1', 3000), agent('T', 2000, { schedulable: false, taints })],
    roles: [role('a', { guarantees: { cpus: 2000 } })],
  };

  test.each([
    ['offer', 'B A1 1000'],
    ['task', 'B A1 3000'],
  ] as const)('beside a guaranteed %s on a tainted agent, another role gets %s', (kind, offer) => {
    const allocations = [taken(kind, 'A', 'T', 2000)];
    expect(offersOf({ ...besideTainted, frameworks: [B], allocations })).toEqual([offer]);
  });

  test('an offer of a tainted agent does not release a guarantee within the same run', () => {
    const filters = [
      {
        framework: A.id,
        role: rolePath('a'),
        agent: agentId('A1'),
        refused: { cpus: 3000 },
        refusedRevocable: {},
        untilMs: 5000,
      },
    ];
    expect(offersOf({ ...besideTainted, frameworks: [tolerant, B], filters }).toSorted()).toEqual([
      'A T 2000',
      'B A1 1000',
    ]);
  });
});

describe('(describe) reasons for withholding offers', () => {
  test('counts each withheld agent under the first check it failed, and names the agent that came closest to being offered', () => {
    const { reasons } = plan(
      {
        agents: [
          agent('A1', 4000),
          agent('A2', 4000, { schedulable: false }),
          agent('A3', 8),
          agent('A4', 3),
          agent('A5', 4000, { hasGpus: true }),
        ],
        roles: [role('a', { limits: { cpus: 5 } })],
        frameworks: [A],
      },
      {},
    );
    expect(reasons).toEqual([
      { framework: 'A', role: 'a', check: 'AgentUnschedulable', agents: 1 },
      { framework: 'A', role: 'a', check: 'GpuAgentHidden', agents: 1 },
      {
        framework: 'A',
        role: 'a',
        check: 'BelowMinAllocatable',
        agents: 2,
        nearest: { agent: 'A3', shortfall: { cpus: 2 } },
      },
      {
        framework: 'A',
        role: 'a',
        check: 'LimitReached',
        agents: 1,
        nearest: { agent: 'A1', shortfall: { cpus: 5 } },
      },
    ]);
  });

  test('inactive and suppressed frameworks are reported as such, for every agent', () => {
    const frameworks = [
      { ...A, active: false },
      { ...B, suppressedRoles: [rolePath('b')] },
    ];
    expect(plan({ agents: [agent('A1', 1000), agent('A2', 1000)], frameworks }).reasons).toEqual([
      { framework: 'A', role: 'a', check: 'FrameworkInactive', agents: 2 },
      { framework: 'B', role: 'b', check: 'RoleSuppressed', agents: 2 },
    ]);
  });

  test('capacity withheld for a guarantee is reported as HeldForGuarantees', () => {
    const given = {
      agents: [agent('A1', 1000)],
      roles: [role('q', { guarantees: { cpus: 1000 } })],
      frameworks: [B],
    };
    expect(plan(given).reasons).toMatchObject([{ check: 'HeldForGuarantees', agents: 1 }]);
  });
});

describe('wouldExceed', () => {
  const tree = {
    roles: [role('a', { limits: { cpus: 10, mem: 0 } }), role('a/b', { limits: { cpus: 20 } })],
    consumed: new Map([['a', { cpus: 9 }]]),
  };

  test('returns the nearest exceeded limit, checking the role first and then its ancestors', () => {
    expect(wouldExceed(tree, rolePath('a/b'), { cpus: 2 })).toEqual({
      role: 'a',
      resource: 'cpus',
      limit: 10,
      consumed: 9,
      requested: 2,
    });
    expect(wouldExceed(tree, rolePath('a/b'), { cpus: 21 })?.role).toBe('a/b');
  });

  test('a zero limit rejects any amount, a missing limit allows any amount, and an empty request always fits', () => {
    expect(wouldExceed(tree, rolePath('a'), { mem: 1 })?.resource).toBe('mem');
    expect(wouldExceed(tree, rolePath('a'), { disk: 1e15 })).toBeNull();
    expect(wouldExceed(tree, rolePath('a'), { cpus: 1 })).toBeNull();
    expect(
      wouldExceed({ ...tree, consumed: new Map([['a', { cpus: 99 }]]) }, rolePath('a'), {}),
    ).toBeNull();
  });
});

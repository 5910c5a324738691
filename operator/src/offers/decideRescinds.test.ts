import { describe, expect, test } from '@jest/globals';
import { agentId, frameworkId, offerId, rolePath } from '../../../common/model/ids.ts';
import { DEFAULT_POOL } from '../../../common/model/pools.ts';
import type { Resources } from '../../../common/model/resources.ts';
import { roleWith } from '../../../test/support/preemptionState.ts';
import type { OutstandingOffer, Unavailability } from '../allocator/offerBook.ts';
import type {
  AgentReservation,
  Allocation,
  AllocatorSnapshot,
  RoleSpec,
} from '../allocator/types.ts';
import { decideOverdrawn, decideRescinds, mayShiftShares, newestFirst } from './decideRescinds.ts';

const offer = (
  id: string,
  agent: string,
  resources: Resources,
  more: Partial<OutstandingOffer> & { readonly at?: number } = {},
): OutstandingOffer => ({
  id: offerId(id),
  framework: frameworkId('f'),
  role: rolePath('eng/web'),
  agent: agentId(agent),
  resources,
  revocable: {},
  reserved: {},
  fromHold: {},
  issuedAtMs: more.at ?? 0,
  ...more,
});

const task = (agent: string, resources: Resources, role = 'eng/web'): Allocation => ({
  agent: agentId(agent),
  framework: frameworkId('f'),
  role: rolePath(role),
  resources,
  revocable: {},
  kind: 'task',
});

const reservation = (id: string, role: string, resources: Resources): AgentReservation => ({
  reservationId: id,
  role: rolePath(role),
  resources,
});

interface Cluster {
  /** CPUs by agent. */
  readonly agents?: { readonly [name: string]: number };
  readonly closed?: readonly string[];
  /** Agents that are closed to frameworks that do not tolerate the taint `team`. */
  readonly tainted?: readonly string[];
  readonly tolerant?: boolean;
  readonly revocable?: number;
  readonly reservations?: readonly AgentReservation[];
  readonly tasks?: readonly Allocation[];
  readonly limits?: { readonly [path: string]: Resources };
  readonly guarantees?: { readonly [path: string]: Resources };
  readonly weights?: { readonly [path: string]: number };
  /** Roles in which a framework is waiting for offers. */
  readonly waiting?: readonly string[];
}

interface Situation extends Cluster {
  readonly before?: Cluster;
  readonly away?: { readonly [agent: string]: Unavailability };
  readonly offers: readonly OutstandingOffer[];
}

function snapshotOf(given: Cluster, offers: readonly OutstandingOffer[]): AllocatorSnapshot {
  const paths = new Set(
    [given.limits, given.guarantees, given.weights].flatMap((byRole) => Object.keys(byRole ?? {})),
  );
  return {
    agents: Object.entries(given.agents ?? { a: 4000 }).map(([name, cpus]) => ({
      id: agentId(name),
      total: { cpus },
      revocable: given.revocable === undefined ? {} : { cpus: given.revocable },
      reservations: given.reservations ?? [],
      attributes: {},
      schedulable: ![...(given.closed ?? []), ...(given.tainted ?? [])].includes(name),
      ...(given.tainted?.includes(name) === true
        ? { taints: [{ key: 'team', effect: 'NoSchedule' as const }] }
        : {}),
      hasGpus: false,
    })),
    roles: [...paths].map(
      (path): RoleSpec => ({
        path: rolePath(path),
        weightMilli: (given.weights?.[path] ?? 1) * 1000,
        guarantees: given.guarantees?.[path] ?? {},
        limits: given.limits?.[path] ?? {},
      }),
    ),
    frameworks: [
      ...(given.waiting ?? []).map((role) => ({ id: `of ${role}`, role })),
      ...(given.tolerant === true ? [{ id: 'f', role: 'eng/web' }] : []),
    ].map(({ id, role }) => ({
      id: frameworkId(id),
      roles: [rolePath(role)],
      suppressedRoles: [],
      active: true,
      capabilities: { revocable: true, gpu: true },
      ...(given.tolerant === true ? { tolerations: [{ key: 'team' }] } : {}),
    })),
    allocations: [
      ...(given.tasks ?? []),
      ...offers.map((outstanding): Allocation => ({ ...outstanding, kind: 'offer' })),
    ],
    filters: [],
  };
}

const rescinded = (given: Situation, mode: 'mezzo' | 'mesos' = 'mezzo'): string[] =>
  decideRescinds({
    snapshot: snapshotOf(given, given.offers),
    before: snapshotOf(given.before ?? given, given.offers),
    offers: given.offers,
    unavailable: new Map(Object.entries(given.away ?? {})),
    mode,
  })
    .map(({ offer: { id }, reason }) => `${id} ${reason}`)
    .toSorted();

const OPS = rolePath('ops');
const MAY = { startMs: 5_000, durationMs: 60_000 };

describe('an agent', () => {
  test.each<[string, Situation, readonly string[]]>([
    [
      'keeps its offers while it has capacity for them',
      { offers: [offer('1-1', 'a', { cpus: 4000 })] },
      [],
    ],
    [
      'that is gone or closed has all its offers rescinded',
      {
        agents: { a: 4000, b: 4000 },
        closed: ['b'],
        offers: [
          offer('1-1', 'a', { cpus: 1 }),
          offer('1-2', 'b', { cpus: 1 }),
          offer('1-3', 'c', {}),
        ],
      },
      ['1-2 AgentClosed', '1-3 AgentClosed'],
    ],
    [
      'with a taint has offers rescinded from frameworks that do not tolerate it',
      { tainted: ['a'], offers: [offer('1-1', 'a', { cpus: 1 })] },
      ['1-1 AgentClosed'],
    ],
    [
      'with a taint keeps its offers to frameworks that tolerate it',
      { tainted: ['a'], tolerant: true, offers: [offer('1-1', 'a', { cpus: 1 })] },
      [],
    ],
    [
      'that shrank has its newest offers rescinded, only as many as needed',
      {
        agents: { a: 2500 },
        offers: [1, 2, 3].map((at) => offer(`1-${at}`, 'a', { cpus: 1000 }, { at })),
      },
      ['1-3 AgentOverdrawn'],
    ],
    [
      'has offers rescinded when tasks grow into their resources',
      { tasks: [task('a', { cpus: 3500 })], offers: [offer('1-1', 'a', { cpus: 1000 })] },
      ['1-1 AgentOverdrawn'],
    ],
    [
      'that is short of CPU keeps an offer that contains no CPU',
      {
        agents: { a: 500 },
        tasks: [task('a', { cpus: 1000 })],
        offers: [offer('1-1', 'a', {})],
      },
      [],
    ],
    [
      'has revocable offers rescinded when the capacity is needed again',
      { revocable: 100, offers: [offer('1-1', 'a', {}, { revocable: { cpus: 500 } })] },
      ['1-1 AgentOverdrawn'],
    ],
    [
      'with newly scheduled maintenance has its earlier offers rescinded',
      {
        away: { a: MAY },
        offers: [
          offer('1-1', 'a', { cpus: 1 }),
          offer('1-2', 'a', { cpus: 1 }, { unavailability: MAY }),
        ],
      },
      ['1-1 UnavailabilityChanged'],
    ],
    [
      'whose maintenance is cancelled has its earlier offers rescinded',
      { offers: [offer('1-1', 'a', { cpus: 1 }, { unavailability: MAY })] },
      ['1-1 UnavailabilityChanged'],
    ],
  ])('%s', (_sentence, given, expected) => {
    expect(rescinded(given)).toEqual(expected);
  });
});

describe('a revocable estimate', () => {
  const offers = [
    offer('1-1', 'a', {}, { revocable: { cpus: 500 }, at: 1 }),
    offer('1-2', 'a', {}, { revocable: { cpus: 500 }, at: 2 }),
    offer('1-3', 'a', { cpus: 100 }, { at: 3 }),
  ];
  test('rescinds no offer when it grows', () => {
    expect(rescinded({ before: { revocable: 1000 }, revocable: 1500, offers })).toEqual([]);
  });
  test('rescinds only as many offers as needed when it shrinks', () => {
    expect(rescinded({ before: { revocable: 1000 }, revocable: 600, offers })).toEqual([
      '1-2 AgentOverdrawn',
    ]);
  });
  test('in mesos mode, rescinds every revocable offer of the agent whenever the estimate changes', () => {
    const changed = { before: { revocable: 1000 }, revocable: 1500, offers };
    expect(rescinded(changed, 'mesos')).toEqual(['1-1 RevocableChanged', '1-2 RevocableChanged']);
    expect(rescinded({ ...changed, revocable: 1000 }, 'mesos')).toEqual([]);
  });
});

describe('a reservation', () => {
  const held = reservation('r', 'ops', { cpus: 2000 });
  test.each<[string, Situation, readonly string[]]>([
    [
      'of free resources rescinds no offer',
      { reservations: [held], offers: [offer('1-1', 'a', { cpus: 2000 })] },
      [],
    ],
    [
      'of offered resources rescinds the newest offers, only as many as needed',
      {
        reservations: [held],
        offers: [
          offer('1-1', 'a', { cpus: 1000 }, { at: 1 }),
          offer('1-2', 'a', { cpus: 1500 }, { at: 2 }),
        ],
      },
      ['1-2 ReservationsChanged'],
    ],
    [
      'counts the unreserved resources that tasks use',
      {
        reservations: [held],
        tasks: [task('a', { cpus: 1500 })],
        offers: [offer('1-1', 'a', { cpus: 1000 })],
      },
      ['1-1 ReservationsChanged'],
    ],
    [
      'that is deleted has its offers rescinded',
      {
        offers: [
          offer(
            '1-1',
            'a',
            { cpus: 2000 },
            { role: OPS, reserved: { cpus: 2000 }, reservedBy: [held] },
          ),
        ],
      },
      ['1-1 ReservationsChanged'],
    ],
    [
      'that stays keeps its offers',
      {
        reservations: [held],
        offers: [
          offer(
            '1-1',
            'a',
            { cpus: 2000 },
            { role: OPS, reserved: { cpus: 2000 }, reservedBy: [held] },
          ),
          offer('1-2', 'a', { cpus: 2000 }),
        ],
      },
      [],
    ],
  ])('%s', (_sentence, given, expected) => {
    expect(rescinded(given)).toEqual(expected);
  });
});

describe('a quota', () => {
  test('rescinds the newest offers of the role and its sub-roles when it is lowered below their usage', () => {
    expect(
      rescinded({
        limits: { eng: { cpus: 1000 } },
        offers: [
          offer('1-1', 'a', { cpus: 1000 }, { at: 1 }),
          offer('1-2', 'a', { cpus: 1000 }, { at: 2 }),
          offer('1-3', 'a', { cpus: 1000 }, { at: 3, role: OPS }),
        ],
      }),
    ).toEqual(['1-2 LimitExceeded']);
  });
  test("an offer rescinded to meet a child role's limit also counts towards meeting the parent role's limit", () => {
    expect(
      rescinded({
        limits: { eng: { cpus: 1000 }, 'eng/web': { cpus: 1000 } },
        offers: [1, 2].map((at) => offer(`1-${at}`, 'a', { cpus: 1000 }, { at })),
      }),
    ).toEqual(['1-2 LimitExceeded']);
  });
  test('does not rescind an offer of reserved resources, which count as consumed whether offered or not', () => {
    const mine = reservation('r', 'eng/web', { cpus: 3000 });
    expect(
      rescinded({
        limits: { eng: { cpus: 2000 } },
        reservations: [mine],
        offers: [
          offer('1-1', 'a', { cpus: 3000 }, { reserved: { cpus: 3000 }, reservedBy: [mine] }),
        ],
      }),
    ).toEqual([]);
  });
  const others = [
    offer('1-1', 'a', { cpus: 2000 }, { at: 1 }),
    offer('1-2', 'a', { cpus: 1000 }, { at: 2 }),
  ];
  test('rescinds as many offers of other roles as needed when its guarantee exceeds the free resources', () => {
    expect(rescinded({ before: {}, guarantees: { ops: { cpus: 1500 } }, offers: others })).toEqual([
      '1-2 GuaranteeRaised',
    ]);
  });
  test.each([
    { cpus: 1500, gone: ['1-1 GuaranteeRaised'] },
    { cpus: 5000, gone: ['1-1 GuaranteeRaised', '1-2 GuaranteeRaised'] },
  ])(
    'rescinds offers of tainted agents only if the others are too small for $cpus',
    ({ cpus, gone }) => {
      const cluster = { agents: { a: 4000, t: 4000 }, tainted: ['t'], tolerant: true };
      const offers = [
        offer('1-1', 'a', { cpus: 4000 }),
        offer('1-2', 't', { cpus: 4000 }, { at: 2 }),
      ];
      const found = rescinded({
        ...cluster,
        before: cluster,
        guarantees: { ops: { cpus } },
        offers,
      });
      expect(found.toSorted()).toEqual(gone);
    },
  );
  test('rescinds no offer when its guarantee is unchanged', () => {
    const guarantees = { ops: { cpus: 1500 } };
    expect(rescinded({ before: { guarantees }, guarantees, offers: others })).toEqual([]);
  });
  test("rescinds no offer when the role's tasks already meet its guarantee", () => {
    expect(
      rescinded({
        before: {},
        guarantees: { ops: { cpus: 1000 } },
        tasks: [task('a', { cpus: 1000 }, 'ops')],
        offers: others,
      }),
    ).toEqual([]);
  });
  test("does not rescind offers that serve another role's guarantee", () => {
    const guarantees = { ops: { cpus: 1500 }, eng: { cpus: 3000 } };
    expect(rescinded({ before: {}, guarantees, offers: others })).toEqual([]);
  });
});

describe('weights', () => {
  const offers = [offer('1-1', 'a', { cpus: 1 }), offer('1-2', 'a', { cpus: 1 }, { role: OPS })];
  const before = { weights: { eng: 1, ops: 1 } };
  const waiting = ['eng/web', 'ops'];
  test('rescind no offer when unchanged', () => {
    expect(rescinded({ before, weights: { eng: 1 }, waiting, offers })).toEqual([]);
  });
  test('rescind offers of roles whose share has shrunk', () => {
    expect(rescinded({ before, weights: { eng: 3 }, waiting, offers })).toEqual([
      '1-2 WeightsChanged',
    ]);
    expect(rescinded({ before, weights: { ops: 3 }, waiting, offers })).toEqual([
      '1-1 WeightsChanged',
    ]);
  });
  test('rescind no offer when no framework is waiting in a role whose share has grown', () => {
    expect(rescinded({ before, weights: { eng: 3 }, waiting: ['ops'], offers })).toEqual([]);
  });
  test("a change to a sub-role's weight does not rescind offers of higher-level roles", () => {
    expect(rescinded({ before, weights: { 'eng/web': 3 }, waiting, offers })).toEqual([]);
  });
  test('in mesos mode, all offers are rescinded when the weight of a role with a waiting framework changes', () => {
    expect(rescinded({ before, weights: { eng: 3 }, waiting, offers }, 'mesos')).toEqual([
      '1-1 WeightsChanged',
      '1-2 WeightsChanged',
    ]);
    expect(rescinded({ before, weights: { eng: 3 }, waiting: ['ops'], offers }, 'mesos')).toEqual(
      [],
    );
  });
});

const inPool = (name: string, cpus: number) => ({
  pools: [{ name, guarantees: { cpus }, limits: {} }],
});

// biome-ignore format: a table
test.each<[string, Partial<RoleSpec>, Partial<RoleSpec>, boolean]>([
  ['no change', { guarantees: { cpus: 1 }, ...inPool('gpu', 1) }, { guarantees: { cpus: 1 }, ...inPool('gpu', 1) }, false],
  ['a higher guarantee', { guarantees: { cpus: 1 } }, { guarantees: { cpus: 2 } }, true],
  ['a lower guarantee', { guarantees: { cpus: 2 } }, { guarantees: { cpus: 1 } }, false],
  ['a higher guarantee in a pool', inPool('gpu', 1), inPool('gpu', 2), true],
  ['a lower guarantee in a pool', inPool('gpu', 2), inPool('gpu', 1), false],
  ['another weight', {}, { weightMilli: 500 }, true],
  ['a new limit', {}, { limits: { cpus: 1 } }, false],
])('%s may shift the shares or not', (_change, before, now, expected) => {
  expect(mayShiftShares([roleWith('web'), roleWith('ops', before)], [roleWith('web'), roleWith('ops', now)])).toBe(expected);
});

test('of offers made at the same time, the one with the higher id is rescinded first', () => {
  const offers = [
    offer('2', 'a', {}),
    offer('0', 'a', {}, { at: 1 }),
    offer('1', 'a', {}),
    offer('3', 'a', {}),
  ];
  expect(newestFirst(offers).map(({ id }) => id)).toEqual(['0', '3', '2', '1']);
});

// biome-ignore format: a table
test.each<[string, Cluster, Partial<OutstandingOffer>, readonly string[]]>([
  ['both fit', {}, {}, []],
  ['the node has shrunk', { agents: { a: 3000 } }, {}, ['new AgentOverdrawn']],
  ['a task has started', { tasks: [task('a', { cpus: 3000 })] }, {}, ['new AgentOverdrawn', 'old AgentOverdrawn']],
  ['a reservation is gone', {}, { reserved: { cpus: 2000 }, reservedBy: [reservation('r', 'eng/web', { cpus: 2000 })] }, ['new ReservationsChanged']],
])('of two accepted offers, those that no longer fit are refused: %s', (_case, cluster, more, expected) => {
  const offers = [offer('old', 'a', { cpus: 2000 }), offer('new', 'a', { cpus: 2000 }, { at: 1, ...more })];
  const { agents: [agent], allocations } = snapshotOf(cluster, offers);
  const refused = decideOverdrawn(offers, { agent, allocations });
  expect(refused.map(({ offer: { id }, reason }) => `${id} ${reason}`)).toEqual(expected);
});

// biome-ignore format: a table
test.each<[string, string, Partial<RoleSpec>, Cluster, readonly string[]]>([
  ['a node stays in its pool', 'a', {}, {}, []],
  ['a node changes its pool', 'old', {}, {}, ['a PoolChanged']],
  ['a new guarantee needs the offer in its pool', 'a', inPool('a', 2000), {}, ['a GuaranteeRaised']],
  ['a new guarantee fits beside the offer', 'a', inPool('a', 1000), {}, []],
  ['a new guarantee is met in its pool', 'a', inPool('a', 2000), { tasks: [task('a', { cpus: 1000 }, 'ops')], agents: { a: 5000, b: 4000 } }, []],
  ['a new guarantee is met only in another pool', 'a', inPool('a', 2000), { tasks: [task('b', { cpus: 2000 }, 'ops')], agents: { a: 4000, b: 9000 } }, ['a GuaranteeRaised']],
  ['a new guarantee is for a tainted pool', 'a', inPool('a', 2000), { tainted: ['a'], tolerant: true }, ['a GuaranteeRaised']],
])('with pools: %s', (_case, formerPool, quota, cluster, expected) => {
  const offers = ['a', 'b'].map((agent) => offer(agent, agent, { cpus: 3000 }));
  const plain = snapshotOf({ agents: { a: 4000, b: 4000 }, ...cluster }, offers);
  const withPool = (ofA: string) => plain.agents.map((agent) => ({ ...agent, pool: { ...DEFAULT_POOL, name: agent.id === 'a' ? ofA : 'b' } }));
  const rescinds = decideRescinds({
    snapshot: { ...plain, agents: withPool('a'), roles: [roleWith('ops', quota)] },
    before: { ...plain, agents: withPool(formerPool) },
    offers,
    unavailable: new Map(),
    mode: 'mezzo',
  });
  expect(rescinds.map(({ offer: { id }, reason }) => `${id} ${reason}`)).toEqual(expected);
});

import { describe, expect, test } from '@jest/globals';
import { resources as amounts } from '../../../common/model/resources.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import type { BindAgent } from './binding.ts';
import { bindReservations } from './bindReservations.ts';
import { reservedByAgent } from './reservedByAgent.ts';

const NOW_MS = Date.UTC(2026, 0, 1, 12);

const reservation = (
  name: string,
  spec: Partial<ReservationObject['spec']>,
  more: {
    readonly made?: string;
    readonly on?: readonly string[];
    readonly status?: ReservationObject['status'];
  } = {},
): ReservationObject => ({
  metadata: { name, creationTimestamp: more.made ?? '2026-01-01T00:00:00Z' },
  spec: { role: 'ops', resources: { cpus: '2' }, ...spec },
  ...(more.on === undefined ? {} : { status: { agents: [...more.on], ...more.status } }),
});

const agent = (
  name: string,
  cpus: number,
  taken = 0,
  labels: Record<string, string> = {},
): BindAgent => ({ name, labels, total: { cpus }, taken: amounts({ cpus: taken }) });

const bind = (
  reservations: readonly ReservationObject[],
  agents: readonly BindAgent[],
  nowMs = NOW_MS,
) => bindReservations({ reservations, agents, nowMs });

describe('a reservation is bound', () => {
  test('on the agent it names', () => {
    expect(
      bind([reservation('r', { agent: 'b' })], [agent('a', 4000), agent('b', 4000)]).get('r'),
    ).toEqual({
      agents: ['b'],
      missing: [],
      resources: { cpus: 2000 },
      wanted: 1,
      reason: 'Bound',
      message: 'bound on b',
    });
  });
  test('on the requested number of selected agents, in name order', () => {
    const selected = reservation('r', { selector: { disk: 'ssd' }, count: 2 });
    const ssd = { disk: 'ssd' };
    const agents = [
      agent('c', 4000, 0, ssd),
      agent('a', 4000),
      agent('d', 4000, 0, ssd),
      agent('b', 4000, 0, ssd),
    ];
    expect(bind([selected], agents).get('r')?.agents).toEqual(['b', 'c']);
  });
  test('only on agents whose capacity is not in use', () => {
    const selected = reservation('r', { selector: {}, count: 1 });
    expect(
      bind([selected], [agent('a', 4000, 2500), agent('b', 4000, 2000)]).get('r')?.agents,
    ).toEqual(['b']);
  });
  test('on its previous agent, even if tasks run there now', () => {
    const selected = reservation('r', { selector: {}, count: 1 }, { on: ['b'] });
    expect(bind([selected], [agent('a', 4000), agent('b', 4000, 4000)]).get('r')?.agents).toEqual([
      'b',
    ]);
  });
  test("in order of age, oldest first, and all reservations together never exceed an agent's capacity", () => {
    const young = reservation('young', { agent: 'a' }, { made: '2026-01-01T06:00:00Z' });
    const old = reservation('old', { agent: 'a' });
    const bound = bind([young, old], [agent('a', 3000)]);
    expect(bound.get('old')?.agents).toEqual(['a']);
    expect(bound.get('young')).toMatchObject({ agents: [], reason: 'NotEnoughFree' });
  });
});

describe('the reason why a reservation is not bound', () => {
  test.each<[string, Partial<ReservationObject['spec']>, string, string]>([
    [
      'the node does not exist',
      { agent: 'x' },
      'NoAgentMatches',
      'spec.agent x is not a node of this cluster',
    ],
    [
      'no node matches',
      { selector: { disk: 'nvme' } },
      'NoAgentMatches',
      'spec.selector matches no node',
    ],
    [
      'too few nodes match',
      { selector: {}, count: 4 },
      'NoAgentMatches',
      'bound on 2 of 4 nodes; 2 match; label more nodes, or lower spec.count',
    ],
    [
      'its TTL has expired',
      { agent: 'a', ttlSeconds: 3600 },
      'Expired',
      'it has expired (spec.ttlSeconds)',
    ],
    [
      'no node is that large',
      { selector: {}, resources: { cpus: '9' } },
      'LargerThanAgents',
      'bound on 0 of 1 nodes; 2 match; the closest match, b, lacks 2500m cpus (has 6500m free and unreserved of 8); reserve less, or add a larger node',
    ],
    [
      'no node has enough free resources',
      { selector: {}, resources: { cpus: '7' } },
      'NotEnoughFree',
      'bound on 0 of 1 nodes; 2 match; the closest match, b, lacks 500m cpus (has 6500m free and unreserved of 8); reserve less, add a matching node, or drain and uncordon one',
    ],
  ])('%s', (_why, spec, reason, message) => {
    const agents = [agent('a', 4000), agent('b', 8000, 1500)];
    expect(bind([reservation('r', spec)], agents).get('r')).toMatchObject({ reason, message });
  });
});

describe('a reservation whose agent is missing', () => {
  const spec = { selector: {}, count: 1 };
  const since = '2026-01-01T12:00:00Z';
  const moved = (on = ['a'], count = 1) =>
    reservation(
      'r',
      { ...spec, count },
      { on, status: { missing: [{ name: 'b', since, substitute: 'a' }] } },
    );
  const agents = (...names: string[]) => names.map((name) => agent(name, 4000));

  test('keeps that agent while no other has room', () => {
    const bound = reservation('r', spec, { on: ['b'] });
    expect(bind([bound], [agent('a', 4000, 4000)]).get('r')).toMatchObject({
      agents: ['b'],
      missing: [{ name: 'b', sinceMs: NOW_MS }],
      reason: 'AgentAway',
      message:
        'node b is gone; the reservation takes effect again when that node returns, or when another matching node has enough free capacity',
    });
  });
  test('takes a substitute at once', () => {
    expect(bind([reservation('r', spec, { on: ['b'] })], agents('a')).get('r')).toMatchObject({
      agents: ['a'],
      missing: [{ name: 'b', sinceMs: NOW_MS, substitute: 'a' }],
      reason: 'Bound',
      message:
        'bound on a; it goes back to b if that node returns within 10 minutes of its deletion',
    });
  });
  test.each([
    [599, ['b', 'c']],
    [600, ['a', 'c']],
  ])('is bound, if that agent returns after %i s, on %s', (seconds, expected) => {
    const binding = bind([moved(['a', 'c'], 2)], agents('a', 'b', 'c'), NOW_MS + seconds * 1000);
    expect(binding.get('r')).toMatchObject({ agents: expected, missing: [] });
  });
  test('still waits for that agent if its substitute disappears too', () => {
    expect(bind([moved()], agents('c'), NOW_MS + 60_000).get('r')).toMatchObject({
      agents: ['c'],
      missing: [{ name: 'b', sinceMs: NOW_MS, substitute: 'c' }],
    });
  });
  test('fills a place that it never had before it gives that agent up', () => {
    const bound = reservation('r', { ...spec, count: 2 }, { on: ['b'] });
    expect(bind([bound], agents('a')).get('r')?.agents).toEqual(['a', 'b']);
  });
});

describe("changes to a reservation's amounts", () => {
  const grown = (on: readonly string[]) =>
    reservation(
      'r',
      { agent: 'a', resources: { cpus: '3' } },
      { on, status: { resources: { cpus: '2' } } },
    );
  test('are applied where they fit into unused capacity', () => {
    expect(bind([grown(['a'])], [agent('a', 4000, 1000)]).get('r')).toMatchObject({
      resources: { cpus: 3000 },
      reason: 'Bound',
    });
  });
  test('leave the previous amounts in effect when they do not fit', () => {
    expect(bind([grown(['a'])], [agent('a', 4000, 1500)]).get('r')).toMatchObject({
      agents: ['a'],
      resources: { cpus: 2000 },
      reason: 'NotEnoughFree',
      message:
        'spec.resources does not fit, so the previous amounts stay in effect: bound on 0 of 1 nodes; 1 match; the closest ' +
        'match, a, lacks 500m cpus (has 2500m free and unreserved of 4); reserve less, add a matching node, or drain and uncordon one',
    });
  });
});

describe('a refined (child) reservation', () => {
  const base = reservation('base', { agent: 'a', role: 'ops', resources: { cpus: '4' } });
  const finer = (name: string, spec: Partial<ReservationObject['spec']> = {}) =>
    reservation(name, { agent: 'a', role: 'ops/db', parent: 'base', ...spec });
  test('takes its resources from its parent, not from the agent', () => {
    const bound = bind([finer('f'), base], [agent('a', 4000)]);
    expect([bound.get('base')?.reason, bound.get('f')?.reason]).toEqual(['Bound', 'Bound']);
  });
  test('never takes more than its parent has, counted together with other refinements', () => {
    const bound = bind(
      [base, finer('f'), finer('g', { resources: { cpus: '3' } })],
      [agent('a', 9000)],
    );
    expect(bound.get('f')?.reason).toBe('Bound');
    expect(bound.get('g')).toMatchObject({ agents: [], reason: 'NotEnoughFree' });
  });
  test('does not take parent resources that tasks are using', () => {
    const used = [{ role: 'ops', resources: { cpus: 3000 } }];
    const busy = { ...agent('a', 4000), reservedUse: used };
    expect(bind([base, finer('f')], [busy]).get('f')?.reason).toBe('NotEnoughFree');
  });
  test.each([
    ['ops/db', 'Bound'],
    ['ops', 'Bound'],
    ['ops/web', 'NotEnoughFree'],
  ])('with tasks of ops/db, and another reservation of %s, is %s', (role, reason) => {
    const other = { ...reservation('other', { agent: 'a', role }), status: { agents: ['a'] } };
    const reservedUse = [{ role: 'ops/db', resources: { cpus: 3000 } }];
    const bound = bind([base, other, finer('f')], [{ ...agent('a', 8000), reservedUse }]);
    expect(bound.get('f')?.reason).toBe(reason);
  });
  test('is bound only on agents where its parent is bound', () => {
    const bound = bind([base, finer('f', { agent: 'b' })], [agent('a', 4000), agent('b', 4000)]);
    expect(bound.get('f')).toMatchObject({
      reason: 'NoAgentMatches',
      message: 'spec.agent b is not a node of this cluster on which spec.parent base is bound',
    });
  });
  test.each<[string, Partial<ReservationObject['spec']>, string]>([
    ['of a missing parent', { parent: 'none' }, 'ParentMissing'],
    ['of itself', { parent: 'f' }, 'ParentMissing'],
    ['for the same role', { role: 'ops' }, 'ParentNotAbove'],
    ['for an unrelated role', { role: 'opsy' }, 'ParentNotAbove'],
  ])('%s is not bound', (_what, spec, reason) => {
    expect(bind([base, finer('f', spec)], [agent('a', 4000)]).get('f')).toMatchObject({
      agents: [],
      reason,
    });
  });
});

test('a reservation that keeps what it has reads no tasks', () => {
  const unread = {
    ...agent('a', 4000),
    get taken(): never {
      throw new Error('the tasks were read');
    },
  };
  const kept = reservation('r', { selector: {} }, { on: ['a'] });
  expect(bind([kept], [unread]).get('r')).toMatchObject({ agents: ['a'], reason: 'Bound' });
});

describe('the reservations passed to the allocator', () => {
  const shown = (reservations: readonly ReservationObject[]) =>
    [...reservedByAgent(reservations)].map(([name, list]) => [
      name,
      list.map((part) => `${part.role} ${part.reservationId} ${part.resources['cpus']}`),
    ]);
  test('are the reservations bound on each agent, with their bound amounts', () => {
    expect(
      shown([
        reservation('r', { selector: {}, count: 2 }, { on: ['a', 'b'] }),
        reservation(
          's',
          { agent: 'a', role: 'dev' },
          { on: ['a'], status: { resources: { cpus: '1' } } },
        ),
        reservation('t', { agent: 'a' }),
      ]),
    ).toEqual([
      ['a', ['ops r 2000', 'dev s 1000']],
      ['b', ['ops r 2000']],
    ]);
  });
  const bound = reservation('r', { selector: {} }, { on: ['a'] });
  const withStatus = (status: ReservationObject['status']) => ({
    ...bound,
    status: { ...bound.status, ...status },
  });
  test.each<[string, readonly ReservationObject[]]>([
    ['a status changes in other fields', [withStatus({ allocated: { cpus: '1' } })]],
    ['a reservation arrives that is not bound yet', [bound, reservation('s', { selector: {} })]],
  ])('stay the same object when %s', (_what, after) => {
    const before = reservedByAgent([bound]);
    expect(reservedByAgent(after)).toBe(before);
  });
  test.each<[string, ReservationObject, string, string]>([
    ['agent', withStatus({ agents: ['b'] }), 'b', 'ops r 2000'],
    ['amount', withStatus({ resources: { cpus: '1' } }), 'a', 'ops r 1000'],
    ['role', reservation('r', { selector: {}, role: 'dev' }, { on: ['a'] }), 'a', 'dev r 2000'],
    ['name', reservation('s', { selector: {} }, { on: ['a'] }), 'a', 'ops s 2000'],
  ])('follow another %s', (_what, after, name, part) => {
    reservedByAgent([bound]);
    expect(shown([after])).toEqual([[name, [part]]]);
  });
  test('exclude from a parent reservation the resources that its refinements have taken', () => {
    const parts = [
      reservation('base', { selector: {}, resources: { cpus: '4' } }, { on: ['a', 'b'] }),
      reservation('f', { selector: {}, role: 'ops/db', parent: 'base' }, { on: ['a'] }),
      reservation('g', { selector: {}, role: 'ops/x', parent: 'base' }, { on: ['a'] }),
    ];
    expect(shown(parts)).toEqual([
      ['b', ['ops base 4000']],
      ['a', ['ops/db f 2000', 'ops/x g 2000']],
    ]);
  });
});

describe('a bound reservation', () => {
  const holding = (cpus: string, on = ['a']) => ({ on, status: { resources: { cpus } } });
  const LATER = '2026-01-01T06:00:00Z';
  const young = (spec: object = {}) =>
    reservation('young', { agent: 'a', ...spec }, { made: LATER, ...holding('2') });

  test.each<[string, ReservationObject]>([
    ['grows', reservation('old', { agent: 'a', resources: { cpus: '3' } }, holding('1'))],
    ['was waiting', reservation('old', { agent: 'a' }, holding('2', []))],
    ['selects its node now', reservation('old', { selector: {} }, { on: [] })],
    ['names its node now', reservation('old', { agent: 'a' }, holding('2', ['deleted']))],
  ])('keeps its resources when an older one %s', (_what, old) => {
    const bound = bind([old, young()], [agent('a', 3000)]);
    expect(bound.get('young')).toMatchObject({ agents: ['a'], reason: 'Bound' });
    expect(bound.get('old')?.reason).toBe('NotEnoughFree');
  });
  test('keeps its part of a parent when an older refinement grows', () => {
    const below = { agent: 'a', role: 'ops/x', parent: 'base' };
    const base = reservation('base', { agent: 'a', resources: { cpus: '3' } }, holding('3'));
    const old = reservation('old', below, holding('1'));
    const bound = bind([base, old, young(below)], [agent('a', 8000)]);
    expect(bound.get('young')?.reason).toBe('Bound');
    expect(bound.get('old')?.resources).toEqual({ cpus: 1000 });
  });
  test('of a framework keeps its resources before it has a status', () => {
    const { metadata, spec } = young();
    const made = {
      metadata: { ...metadata, annotations: { 'mezzo.dev/operation': 'f o 0' } },
      spec,
    };
    const bound = bind([reservation('old', { agent: 'a' }), made], [agent('a', 3000)]);
    expect(bound.get('young')?.reason).toBe('Bound');
  });
  test('does not move to another agent in order to grow', () => {
    const grown = reservation('r', { selector: {}, resources: { cpus: '4' } }, holding('2'));
    expect(bind([grown], [agent('a', 4000, 1000), agent('b', 4000)]).get('r')).toMatchObject({
      agents: ['a'],
      resources: { cpus: 2000 },
      reason: 'NotEnoughFree',
    });
  });
  test('gives up dead and deleted agents first when its count is lowered', () => {
    const fewer = reservation('r', { selector: {}, count: 1 }, holding('2', ['a', 'b', 'c']));
    const agents = [{ ...agent('b', 4000), closed: 'NodeNotReady' }, agent('c', 4000)];
    expect(bind([fewer], agents).get('r')).toMatchObject({ agents: ['c'], reason: 'Bound' });
  });
  test.each([
    ['NodeCordoned', 4000, 'Bound'],
    ['NodeNotReady', 0, 'AgentNotReady'],
  ])('stays on an agent that is %s with %i milli-CPUs, and reports %s', (closed, cpus, reason) => {
    const agents = [{ ...agent('a', cpus), closed }, agent('b', 4000)];
    const bound = reservation('r', { selector: {} }, holding('2'));
    expect(bind([bound], agents).get('r')).toMatchObject({ agents: ['a'], reason });
  });
});

test.each([
  ['ops', 'Bound'],
  ['web', 'NotEnoughFree'],
])('where tasks of ops use a deleted reservation, a new one of %s is %s', (role, reason) => {
  const busy = { ...agent('a', 4000), reservedUse: [{ role: 'ops', resources: { cpus: 4000 } }] };
  expect(bind([reservation('new', { agent: 'a', role })], [busy]).get('new')?.reason).toBe(reason);
});

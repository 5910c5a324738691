import { describe, expect, test } from '@jest/globals';
import { agentId, frameworkId, rolePath } from '../../../common/model/ids.ts';
import type { Resources } from '../../../common/model/resources.ts';
import type { ReservationObject } from '../../../common/schema/mezzoKinds.ts';
import {
  type Offered,
  planOperation,
  type ReservationOperation,
  type ReservationStack,
  stackOf,
} from './planOperation.ts';

const object = (name: string, spec: Partial<ReservationObject['spec']>): ReservationObject => ({
  metadata: { name },
  spec: { role: 'ops', agent: 'a', resources: { cpus: '2' }, ...spec },
});
const part = (reservationId: string, cpus: number, role = 'ops') => ({
  reservationId,
  role: rolePath(role),
  resources: { cpus },
});
const OPS: ReservationStack = [{ role: 'ops', principal: 'p', labels: { disk: 'fast' } }];
const DB: ReservationStack = [...OPS, { role: 'ops/db', principal: 'p' }];
const FAST = { principal: 'p', labels: { disk: 'fast' } };

const plan = (
  offered: Partial<Offered>,
  operation: Partial<ReservationOperation> & { readonly cpus?: number },
  known: readonly ReservationObject[] = [],
) =>
  planOperation(
    { unreserved: {}, parts: [], ...offered },
    {
      kind: 'reserve',
      operation: 'o-1#0',
      resources: { cpus: operation.cpus ?? 1000 },
      stack: OPS,
      ...operation,
    },
    {
      framework: frameworkId('f'),
      agent: agentId('a'),
      reservations: new Map(known.map((reservation) => [reservation.metadata.name, reservation])),
    },
  );
const planned = (...args: Parameters<typeof plan>) => {
  const result = plan(...args);
  if (result.kind === 'refused') throw new Error(result.message);
  return result;
};
const refusal = (...args: Parameters<typeof plan>): string => {
  const result = plan(...args);
  return result.kind === 'refused' ? result.message : 'planned';
};

describe('RESERVE', () => {
  test('creates one object named after the operation, and moves the resources from unreserved to reserved', () => {
    const { creates, offered } = planned({ unreserved: { cpus: 3000, mem: 9 } }, {});
    expect(creates).toMatchObject([
      {
        kind: 'Reservation',
        metadata: { name: expect.stringMatching(/^fw-[0-9a-z]{10}$/) },
        spec: { role: 'ops', agent: 'a', resources: { cpus: '1' }, ...FAST },
      },
    ]);
    expect(offered.unreserved).toEqual({ cpus: 2000, mem: 9 });
    expect(offered.parts).toEqual([part(creates[0]?.metadata.name ?? '', 1000)]);
  });
  test('gives the same object name for a repeated operation, and a different name for another operation', () => {
    const nameOf = (operation: string): string | undefined =>
      planned({ unreserved: { cpus: 3000 } }, { operation }).creates[0]?.metadata.name;
    expect(nameOf('o-1#0')).toBe(nameOf('o-1#0'));
    expect(nameOf('o-1#1')).not.toBe(nameOf('o-1#0'));
  });
  test('refines the offered reservations, creating one object per parent reservation', () => {
    const known = [object('r1', FAST), object('r2', FAST), object('other', { principal: 'q' })];
    const parts = [part('other', 9000), part('r2', 1500), part('r1', 1000)];
    const { creates, offered } = planned({ parts }, { stack: DB, cpus: 2000 }, known);
    expect(creates.map(({ spec }) => [spec.parent, spec.role, spec.resources])).toEqual([
      ['r1', 'ops/db', { cpus: '1' }],
      ['r2', 'ops/db', { cpus: '1' }],
    ]);
    expect(offered.parts.slice(0, 2)).toEqual([part('other', 9000), part('r2', 500)]);
    expect(offered.parts).toHaveLength(4);
  });
  test.each<[string, string, Parameters<typeof plan>]>([
    [
      'more than is unreserved',
      'the offers do not contain enough of unreserved resources: 500m cpus missing',
      [{ unreserved: { cpus: 500 }, parts: [part('r', 9000)] }, {}],
    ],
    [
      'more than the reservation to refine',
      'the offers do not contain enough of the reservation to refine: 1 cpus missing',
      [{ unreserved: { cpus: 500 } }, { stack: DB }],
    ],
    [
      'a refinement whose role is not below the role of its parent',
      'a reservation for dev cannot refine one for ops: its role must be below ops',
      [{ unreserved: { cpus: 9000 } }, { stack: [...OPS, { role: 'dev' }] }],
    ],
    ['nothing', 'the operation has no resources', [{}, { resources: {} }]],
    ['an operation without a reservation', 'the operation has no reservation', [{}, { stack: [] }]],
    [
      'a reservation on a node that has reached the maximum',
      'node a already has 256 reservations, the maximum; unreserve some first',
      [
        { unreserved: { cpus: 9000 } },
        {},
        Array.from({ length: 256 }, (_, index) => object(`r${index}`, {})),
      ],
    ],
  ])('refuses %s', (_what, message, args) => {
    expect(refusal(...args)).toBe(message);
  });
});

describe('UNRESERVE', () => {
  const known = [object('r1', FAST), object('r2', FAST)];
  const back = (resources: Resources, stack = OPS): Partial<ReservationOperation> => ({
    kind: 'unreserve',
    resources,
    stack,
  });
  test('deletes the reservations that are fully unreserved, and shrinks the partly unreserved reservation', () => {
    const parts = [part('r1', 2000), part('r2', 2000)];
    const { changes, offered } = planned({ parts }, back({ cpus: 3000 }), known);
    expect(
      changes.map(({ object: { metadata }, from, left }) => [metadata.name, from, left]),
    ).toEqual([
      ['r1', { cpus: 2000 }, {}],
      ['r2', { cpus: 2000 }, { cpus: 1000 }],
    ]);
    expect(offered).toEqual({ unreserved: { cpus: 3000 }, parts: [part('r2', 1000)] });
  });
  test('returns the resources of a refinement to its parent', () => {
    const finer = object('f', { role: 'ops/db', principal: 'p', parent: 'r1' });
    const { changes, offered } = planned(
      { parts: [part('r1', 500), part('f', 2000, 'ops/db')] },
      back({ cpus: 2000 }, DB),
      [...known, finer],
    );
    expect(changes).toMatchObject([{ object: { metadata: { name: 'f' } }, left: {} }]);
    expect(offered).toEqual({ unreserved: {}, parts: [part('r1', 2500)] });
  });
  test('unreserves from a reservation whose selector matched exactly one agent', () => {
    const chosen: ReservationObject = {
      metadata: { name: 's' },
      spec: { role: 'ops', selector: {}, resources: { cpus: '2' }, ...FAST },
      status: { agents: ['node-1'] },
    };
    const { changes } = planned({ parts: [part('s', 2000)] }, back({ cpus: 1500 }), [chosen]);
    expect(changes).toMatchObject([{ object: { metadata: { name: 's' } }, left: { cpus: 500 } }]);
  });
  test.each<[string, string, Parameters<typeof plan>]>([
    [
      'of another principal',
      'the offers do not contain enough of that reservation: 1 cpus missing',
      [
        { parts: [part('r1', 2000)] },
        back({ cpus: 1000 }, [{ role: 'ops', principal: 'x' }]),
        known,
      ],
    ],
    [
      'with other labels',
      'the offers do not contain enough of that reservation: 1 cpus missing',
      [
        { parts: [part('r1', 2000)] },
        back({ cpus: 1000 }, [{ role: 'ops', principal: 'p' }]),
        known,
      ],
    ],
    [
      'on several nodes by selector',
      'reservation s applies to several nodes and cannot be reduced on one of them; lower its spec.count or spec.resources (kubectl edit mres s), or delete it',
      [
        { parts: [part('s', 2000)] },
        back({ cpus: 1000 }),
        [
          {
            metadata: { name: 's' },
            spec: { role: 'ops', selector: {}, count: 2, resources: { cpus: '2' }, ...FAST },
            status: { agents: ['node-1'] },
          },
        ],
      ],
    ],
  ])('refuses a reservation %s', (_what, message, args) => {
    expect(refusal(...args)).toBe(message);
  });
});

test('stackOf lists the outermost level first, and terminates on a cycle of parents', () => {
  const known = new Map([
    ['base', object('base', {})],
    ['f', object('f', { role: 'ops/db', parent: 'base' })],
    ['round', object('round', { parent: 'round' })],
  ]);
  expect(stackOf('f', known).map((step) => step.role)).toEqual(['ops', 'ops/db']);
  expect(stackOf('gone', known)).toEqual([]);
  expect(stackOf('round', known).length).toBeLessThan(20);
});

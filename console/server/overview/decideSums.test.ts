import { expect, test } from '@jest/globals';
import { decideCapacity, decideLending, decideShares } from './decideSums.ts';

const SUMS = { tasks: 0, allocated: {}, revocable: {}, offered: {} };
const agent = (more: object) => ({ ...SUMS, agent: 'a', capacity: {}, lent: {}, ...more });
const role = (path: string, more: object) => ({
  ...SUMS,
  role: path,
  weight: 1,
  guaranteed: {},
  limit: {},
  reserved: {},
  consumed: {},
  bounds: {},
  ...more,
});

const figures = (more: object) => ({
  total: {},
  requested: {},
  outside: {},
  unavailable: {},
  idle: {},
  ...more,
});

test('adds up the nodes, and shows unmeasured usage as null', () => {
  const agents = [
    agent({
      capacity: { cpus: 3_000, disk: 9 },
      allocated: { cpus: 2_000 },
      used: { cpus: 500 },
      figures: figures({
        total: { cpus: 4_000, disk: 9 },
        requested: { cpus: 3_000 },
        outside: { cpus: 1_000 },
        unavailable: { cpus: 1_000, disk: 9 },
      }),
    }),
    agent({
      capacity: { cpus: 4_000 },
      offered: { cpus: 1_000 },
      figures: figures({ total: { cpus: 4_000 }, idle: { cpus: 3_000 } }),
    }),
  ];
  expect(decideCapacity(agents)).toMatchObject([
    {
      resource: 'cpus',
      total: 8_000,
      forRoles: 7_000,
      used: 500,
      allocated: 2_000,
      outside: 1_000,
      requested: 3_000,
      offered: 1_000,
      unavailable: 1_000,
      idle: 3_000,
    },
    { resource: 'disk', total: 9, used: null, requested: 0, unavailable: 9, idle: 0 },
  ]);
});

test('an over-allocated agent hides neither its resource nor the idle room of others', () => {
  const agents = [
    agent({ figures: figures({ requested: { gpus: 1, 'a/b': 1 } }) }),
    agent({ figures: figures({ total: { gpus: 4 }, idle: { gpus: 4 } }) }),
  ];
  expect(decideCapacity(agents)).toMatchObject([
    { resource: 'gpus', total: 4, requested: 1, idle: 4 },
    { resource: 'a/b', total: 0, requested: 1, idle: 0 },
  ]);
});

const LENDS = { lent: { cpus: 3_000 } };
const BORROWED = { ...LENDS, revocable: { cpus: 2_000 } };
const MEASURED = { ...BORROWED, used: { cpus: 2_500 }, borrowers: { used: { cpus: 1_500 } } };

test.each([
  ['no idle CPU is offered or borrowed', [{}], null],
  ['nobody borrows', [LENDS], { lent: 3_000, borrowed: 0, used: 0, unmeasured: 0 }],
  [
    'owners use CPU too',
    [MEASURED, LENDS],
    { lent: 6_000, borrowed: 2_000, used: 1_500, unmeasured: 0 },
  ],
  [
    'owners have taken all back',
    [{ ...MEASURED, lent: {} }],
    { lent: 0, borrowed: 2_000, used: 1_500, unmeasured: 0 },
  ],
  [
    'some borrowers are not measured',
    [MEASURED, { ...BORROWED, borrowers: { unmeasured: { cpus: 2_000 } } }],
    { lent: 6_000, borrowed: 4_000, used: 1_500, unmeasured: 2_000 },
  ],
  [
    'no borrower is measured',
    [{ ...BORROWED, borrowers: { unmeasured: { cpus: 2_000 } } }],
    { lent: 3_000, borrowed: 2_000, used: null, unmeasured: 2_000 },
  ],
])('adds up lent CPU if %s', (_when, agents, lending) => {
  expect(decideLending(agents.map(agent))).toEqual(lending);
});

test('shows the shares that the scheduler computed, whatever the weights are', () => {
  const roles = [
    role('ops', {
      tasks: 1,
      allocated: { cpus: 100, mem: 50 },
      limit: { mem: 60 },
      shares: { resource: 'mem', held: 0.5, entitled: 0.6 },
    }),
    role('eng', { weight: 3, shares: { resource: 'cpus', held: 0, entitled: 0.1 } }),
    role('eng/web', { tasks: 9, allocated: { cpus: 900 } }),
    role('idle', { weight: 5 }),
  ];
  const jobs = [
    { role: 'eng/web', counts: { pending: 2 } },
    { role: 'eng', counts: { pending: 1 } },
  ];
  const shares = decideShares({
    roles,
    jobs: jobs as unknown as Parameters<typeof decideShares>[0]['jobs'],
    total: { cpus: 1_000, mem: 100 },
  });
  expect(shares).toMatchObject([
    { role: 'ops', share: 0.5, due: 0.6, waits: 0, resource: 'mem', allocated: 50, limit: 60 },
    { role: 'eng', share: 0, due: 0.1, waits: 3, resource: 'cpus', limit: null },
    { role: 'idle', share: 0, due: null },
  ]);
});

import { expect, test } from '@jest/globals';
import { type AgentId, agentId, JOBS_FRAMEWORK, rolePath } from '../../../common/model/ids.ts';
import { DEFAULT_POOL } from '../../../common/model/pools.ts';
import type { Allocation } from '../allocator/types.ts';
import { limitsOn } from './limits.ts';
import {
  afterStart,
  beyondConsumed,
  NO_PROMISES,
  type Promises,
  promisedIn,
  type QuotaLedger,
  quotaLedgerOf,
} from './quotaLedger.ts';
import { withSummedPromises } from './summedPromises.ts';

const [org, web, batch] = [rolePath('org'), rolePath('org/web'), rolePath('org/batch')];
const quota = { guarantees: {}, limits: { cpus: 10 } };
const ROLES = [
  { ...quota, path: org, weightMilli: 1000 },
  {
    ...quota,
    path: web,
    weightMilli: 1000,
    tierLimits: { production: quota.limits },
    pools: [{ ...quota, name: 'fast' }],
  },
];
const SHOP = { jobKey: 'shop', role: web, tier: 'production', priority: 0, revocable: {} } as const;
const [fast, slow] = [agentId('fast'), agentId('slow')];

const task = (cpus: number, more: Partial<Allocation> = {}) =>
  ({
    ...SHOP,
    kind: 'task',
    framework: JOBS_FRAMEWORK,
    agent: fast,
    resources: { cpus },
    ...more,
  }) as const;
const start = (cpus: number, ...replaces: Allocation[]) => ({
  ...SHOP,
  instance: 0,
  agent: fast,
  resources: { cpus },
  replaces,
});
const hold = (cpus: number, holder = start(cpus)) =>
  task(cpus, { kind: 'hold', heldFor: 'shop', holder });
const rollback = (cpus: number) => ({
  ...SHOP,
  jobUid: 'shop',
  resources: { cpus },
  inPools: [{ name: 'fast', resources: { cpus } }],
});

interface Cluster extends Partial<Promises> {
  readonly allocations?: readonly Allocation[];
  /** The CPUs that each agent reserves for role `org/web`. */
  readonly reserved?: number;
}

/** Each agent is in the pool of its name. */
function ledgerOf({ allocations = [], reserved, ...promises }: Cluster): QuotaLedger {
  const reservations = reserved
    ? [{ reservationId: 'kept', role: web, resources: { cpus: reserved } }]
    : [];
  const plain = {
    total: { cpus: 20 },
    revocable: {},
    attributes: {},
    schedulable: true,
    hasGpus: false,
  };
  const factsOf = (id: AgentId) => ({
    agent: { ...plain, id, reservations, pool: { ...DEFAULT_POOL, name: id } },
    allocations,
  });
  const holds = allocations.filter(({ kind }) => kind === 'hold');
  return quotaLedgerOf({ roles: ROLES, holds, factsOf }, { ...NO_PROMISES, ...promises });
}

/** Returns the CPUs under the limits of the role, its tier, its pool `fast`, and its parent. */
const promised = (ledger: QuotaLedger) =>
  limitsOn(ROLES, { ...SHOP, pool: 'fast' }).map((limit) => promisedIn(ledger, limit)['cpus'] ?? 0);

const inReservation = task(2, { reserved: { cpus: 2 } });

test.each<[string, Cluster, number[]]>([
  [
    'a victim in a sibling role frees only the limit of the parent',
    { allocations: [hold(1, start(3, task(2, { role: batch })))] },
    [3, 3, 3, 1],
  ],
  [
    'a victim of another tier frees nothing of the tier',
    { starts: [start(3, task(2, { tier: 'preemptible' }))] },
    [1, 3, 1, 1],
  ],
  [
    'an old task in another pool frees nothing of the pool',
    { starts: [start(3, task(2, { agent: slow }))] },
    [1, 1, 3, 1],
  ],
  [
    'a promise counts only in the pool of its node',
    { starts: [{ ...start(3), agent: slow }] },
    [3, 3, 0, 3],
  ],
  [
    'a smaller successor gives nothing to another instance',
    { starts: [start(1, task(3)), { ...start(2), instance: 1 }] },
    [2, 2, 2, 2],
  ],
  [
    'an instance with a partial hold counts its full size once',
    { allocations: [hold(1)], starts: [start(3), start(3)] },
    [3, 3, 3, 3],
  ],
  [
    'rollback quota leaves out the holds and launches of its job',
    { allocations: [hold(1)], rollbacks: [rollback(5)], launches: [task(2)] },
    [3, 3, 3, 3],
  ],
  [
    'a successor gets the reserved capacity of its old task',
    { reserved: 3, allocations: [inReservation], starts: [start(4, inReservation)] },
    [1, 2, 1, 1],
  ],
  [
    'two holds do not get the same reserved capacity',
    { reserved: 3, allocations: [hold(2), hold(2, { ...start(2), instance: 1 })] },
    [1, 4, 1, 1],
  ],
])('%s', (_name, cluster, expected) => {
  expect(promised(ledgerOf(cluster))).toEqual(expected);
});

test('a start uses the promise of its instance, and then the rollback quota of its job', () => {
  const ledger = ledgerOf({ allocations: [hold(1)], rollbacks: [rollback(5)] });
  const started = { ...task(3), pool: 'fast' };
  expect(promised(afterStart(ledger, started, 0))).toEqual([2, 2, 2, 2]);
  expect(promised(afterStart(ledger, { ...started, jobKey: 'mail' }, 0))).toEqual([5, 5, 5, 5]);
});

test('a task sees the starts of other workloads as one entry per limit and rank', () => {
  const starts = ['a', 'b', 'c', 'd', 'e'].map((jobKey, at) => ({
    ...start(2 ** at),
    jobKey,
    priority: at % 2,
  }));
  const cluster = { roles: ROLES, holds: [], factsOf: () => undefined };
  const ledger = quotaLedgerOf(cluster, { ...NO_PROMISES, starts });
  const seen = withSummedPromises(ledger, { role: batch, jobKey: 'c' });
  expect(seen.map((each) => [each.limit.role, each.rank?.priority, each.promised])).toEqual([
    [org, 0, { cpus: 1 + 16 }],
    [org, 1, { cpus: 2 + 8 }],
  ]);
});

test('a task sees the holds of other workloads as one entry, without the room that they keep', () => {
  const heldFor = (jobKey: string, held: number, cpus: number) => ({
    ...hold(held, start(cpus)),
    heldFor: jobKey,
  });
  const holds = [heldFor('a', 1, 1), heldFor('b', 1, 3), heldFor('c', 1, 5), heldFor('d', 1, 9)];
  const ledger = quotaLedgerOf({ roles: ROLES, holds, factsOf: () => undefined }, NO_PROMISES);
  const seen = withSummedPromises(ledger, { role: batch, jobKey: 'c' });
  expect(seen.map(beyondConsumed)).toEqual([{ cpus: 2 + 8 }]);
});

test('a task sees no entry under the limit of another role', () => {
  const ledger = ledgerOf({ allocations: [hold(1)], rollbacks: [rollback(5)] });
  const seen = withSummedPromises(ledger, { role: batch, jobKey: 'mail' });
  expect(seen.map(({ kind, limit }) => [kind, limit.role])).toEqual([
    ['rollback', org],
    ['hold', org],
  ]);
});

import { expect, test } from '@jest/globals';
import { agentId, frameworkId, rolePath } from '../../../common/model/ids.ts';
import { poolOf } from '../../../common/model/pools.ts';
import { subtract, sumOf } from '../../../common/model/resources.ts';
import * as fc from '../../../test/support/fastCheck.ts';
import { inSomePool, poolNamed, poolQuotas } from '../../../test/support/poolArbitraries.ts';
import { reclaiming } from '../../../test/support/shareBooks.ts';
import { blockingGuarantee } from './guaranteeCheck.ts';
import { IncrementalAllocator } from './incrementalAllocator.ts';
import { PoolGuarantees } from './poolGuarantees.ts';
import { consumptionIn, consumptionOf, wouldExceed } from './quotaCheck.ts';
import type { Need } from './rooms.ts';
import type { Allocation, AllocatorAgent, RoleSpec } from './types.ts';

const OPTIONS = { mode: 'mezzo', minAllocatable: [], fairnessExclude: [] } as const;
const [A, B] = [rolePath('a'), rolePath('b')];
const SPARK = {
  id: frameworkId('spark'),
  roles: [A],
  suppressedRoles: [],
  active: true,
  capabilities: { revocable: false, gpu: false },
};
const [X, Y] = [poolNamed('x'), poolNamed('y', 1)];
const NO_QUOTA = { weightMilli: 1000, guarantees: {}, limits: {} };
const NEED: Need = {
  role: A,
  tier: 'production',
  resources: { cpus: 2 },
  revocable: {},
  borrows: false,
  tolerations: [],
  maySuit: () => true,
};

type Task = Pick<Allocation, 'role' | 'tier'>;

/** Enters an agent of 8 CPUs with tasks of 2 CPUs. */
function put(
  allocator: IncrementalAllocator,
  name: string,
  more: Partial<AllocatorAgent>,
  tasks: readonly Task[] = [],
) {
  const open = { revocable: {}, reservations: [], attributes: {}, schedulable: true };
  const agent = { id: agentId(name), total: { cpus: 8 }, hasGpus: false, ...open, ...more };
  const base = { agent: agent.id, framework: SPARK.id, resources: { cpus: 2 }, revocable: {} };
  const allocations = tasks.map((task): Allocation => ({ ...base, ...task, kind: 'task' }));
  allocator.setAgent(agent.id, { agent, allocations });
  return { agent, allocations };
}

function withSpark(role: Partial<RoleSpec>): IncrementalAllocator {
  const allocator = new IncrementalAllocator(OPTIONS);
  allocator.setFramework(SPARK);
  allocator.setRoles([{ path: A, ...NO_QUOTA, ...role }]);
  return allocator;
}

function offered(allocator: IncrementalAllocator, seed = 1): readonly string[] {
  const run = allocator.begin({ nowMs: 0, seed });
  run.step(1000);
  return run.take().map(({ agent }) => agent);
}

const search = (allocator: IncrementalAllocator, more: Partial<Need> = {}) =>
  allocator.rooms(new Set()).search({ ...NEED, ...more });

test('a search reads only the agents that are now in its pools', () => {
  const allocator = withSpark({});
  for (const name of ['1', '2', '3']) put(allocator, name, {});
  expect([...search(allocator).rooms()]).toHaveLength(3);
  put(allocator, '1', { pool: Y });
  put(allocator, '2', { pool: X });
  const some = search(allocator, { pools: new Set(['default', 'y']) });
  expect(Array.from(some.rooms(), ({ agent }) => agent.id).sort()).toEqual(['1', '3']);
  expect(some.scanned).toBe(2);
  expect(allocator.rooms(new Set()).pools.map(({ name }) => name)).toEqual(['default', 'x', 'y']);
});

test("an agent that takes a task out of a pool wakes what waits for the pool's limit", () => {
  const allocator = withSpark({ pools: [{ name: 'x', guarantees: {}, limits: { cpus: 2 } }] });
  put(allocator, 'full', { pool: X, total: { cpus: 2 } }, [{ role: A }]);
  put(allocator, 'free', { pool: X });
  expect([offered(allocator), offered(allocator)]).toEqual([[], []]);
  expect(allocator.whyNot(SPARK.id)[1]).toMatchObject({ check: 'LimitReached', pool: 'x' });
  const { allowance } = search(allocator, { pools: new Set(['x']) });
  expect(search(allocator).allowsMoreThan(allowance)).toBe(false);
  put(allocator, 'full', { total: { cpus: 2 } }, [{ role: A }]);
  expect(search(allocator).allowsMoreThan(allowance)).toBe(true);
  expect(offered(allocator)).toEqual(['free']);
});

test('a framework with a limit is offered the first pool, and a later one if it declines', () => {
  const allocator = withSpark({ limits: { cpus: 8 } });
  const agents = [X, Y].map((pool) => put(allocator, pool.name, { pool }));
  const seen = [1, 2, 3, 4, 5, 6].flatMap((seed) => {
    const names = offered(allocator, seed);
    for (const { agent } of agents.filter((facts) => names.includes(facts.agent.id))) {
      const offer = { agent: agent.id, framework: SPARK.id, role: A, kind: 'offer' } as const;
      const allocations = [{ ...offer, resources: agent.total, revocable: {} }];
      allocator.noteOffers(agent.id, { agent, allocations });
      allocator.setAgent(agent.id, { agent, allocations: [] });
    }
    return names;
  });
  expect([...new Set(seen)]).toEqual(['x', 'y']);
});

const TAINTED = { schedulable: false, taints: [{ key: 'gpu', effect: 'NoSchedule' }] } as const;
const [C, D] = [rolePath('p/c'), rolePath('p/d')];
const EIGHT = { cpus: 8 };
const IN_X = { path: C, pools: [{ name: 'x', guarantees: EIGHT, limits: {} }] };
const FOR_B = { path: B, guarantees: { cpus: 6 } };
const LIMIT = { path: rolePath('p'), limits: { cpus: 10 } };
const LENT = reclaiming('Guarantee');
const LENDER = reclaiming('Guarantee', 'p');
const fourOf = (tier: 'production' | 'preemptible') => [A, A, A, A].map((role) => ({ role, tier }));

interface KeptCase {
  readonly name: string;
  readonly roles: readonly (Partial<RoleSpec> & Pick<RoleSpec, 'path'>)[];
  readonly x?: Partial<AllocatorAgent>;
  readonly y?: Partial<AllocatorAgent>;
  readonly onX?: readonly Task[];
  readonly onY?: readonly Task[];
  readonly need?: Partial<Need>;
  readonly gets: number;
}

test.each<KeptCase>([
  { name: 'backs no cluster guarantee', roles: [IN_X, FOR_B], gets: 2 },
  { name: 'backs none for its owner either', roles: [IN_X, FOR_B], need: { role: C }, gets: 2 },
  {
    name: 'backs none among tainted nodes',
    roles: [IN_X, FOR_B],
    x: TAINTED,
    y: TAINTED,
    gets: 2,
  },
  { name: 'is not met by use elsewhere', roles: [IN_X, FOR_B], onY: [{ role: C }], gets: 0 },
  { name: 'overlaps with a cluster guarantee', roles: [{ ...IN_X, guarantees: EIGHT }], gets: 8 },
  { name: 'keeps no untainted capacity if tainted', roles: [IN_X, FOR_B], x: TAINTED, gets: 2 },
  { name: 'stays below a limit', roles: [IN_X, LIMIT], x: TAINTED, gets: 2 },
  { name: 'leaves the limit to its owner', roles: [IN_X, LIMIT], need: { role: C }, gets: 8 },
  { name: 'keeps nothing if full', roles: [IN_X, LIMIT], onX: fourOf('production'), gets: 8 },
  { name: 'keeps nothing without nodes', roles: [IN_X, LIMIT], x: { pool: Y }, gets: 8 },
  {
    name: 'is lent',
    roles: [LENT, IN_X, { ...LENDER, ...LIMIT }, FOR_B],
    need: { borrows: true },
    gets: 8,
  },
  {
    name: 'keeps a limit while lent',
    roles: [LENT, IN_X, { ...LENDER, ...LIMIT }],
    onX: fourOf('preemptible'),
    gets: 2,
  },
  {
    name: 'backs none while lent',
    roles: [LENT, LENDER, IN_X, FOR_B],
    onX: fourOf('preemptible'),
    gets: 2,
  },
])('a guarantee in another pool $name', ({ roles, x, y, onX, onY, need, gets }) => {
  const allocator = new IncrementalAllocator(OPTIONS);
  allocator.setRoles(roles.map((role) => ({ ...NO_QUOTA, ...role })));
  put(allocator, 'x', { pool: X, ...x }, onX);
  const { agent } = put(allocator, 'y', { pool: Y, ...y }, onY);
  const asked = { role: D, tolerations: [{ operator: 'Exists' }], ...need } as const;
  const fits = (cpus: number) => search(allocator, { ...asked, resources: { cpus } }).on(agent.id);
  expect([8, 7, 6, 5, 4, 3, 2, 1].find(fits) ?? 0).toBe(gets);
});

const PATHS = [A, rolePath('a/c'), B];
const task = fc.record({
  role: fc.constantFrom(...PATHS),
  tier: fc.constantFrom('production', 'preemptible'),
});
const policies = fc.tuple(
  fc.constantFrom(reclaiming('Never'), reclaiming('Guarantee')),
  ...PATHS.map((path) =>
    fc
      .record({
        guarantees: fc.constantFrom({}, { cpus: 6 }),
        limits: fc.constantFrom({}, { cpus: 10 }),
        pools: poolQuotas,
      })
      .map((quota): RoleSpec => ({ path, ...NO_QUOTA, ...quota })),
  ),
);
const change = fc.tuple(
  fc.constantFrom('1', '2', '3'),
  inSomePool(1),
  fc.array(task, { maxLength: 3 }),
);

/** Applies the checks of a single task to every agent, and returns the agents that pass. */
function allowedAgents(
  all: readonly ReturnType<typeof put>[],
  roles: readonly RoleSpec[],
  { role, tier }: Task,
): readonly string[] {
  const agents = all.map(({ agent }) => agent);
  const allocations = all.flatMap((facts) => facts.allocations);
  const consumption = consumptionOf({ agents, allocations, roles });
  const freeOn = (some: typeof all) =>
    sumOf(some.map((facts) => subtract(facts.agent.total, { cpus: 2 * facts.allocations.length })));
  const pools = Array.from(
    Map.groupBy(all, ({ agent }) => poolOf(agent).name),
    ([pool, some]) => ({ consumption: consumptionIn(consumption, pool), free: freeOn(some) }),
  );
  const ofPools = new PoolGuarantees({ consumption, free: freeOn(all) }, pools);
  const isAllowedIn = (pool: string): boolean => {
    const inPool = consumptionIn(consumption, pool);
    const rooms = [
      { consumption, free: freeOn(all), pools: [inPool] },
      { consumption: inPool, free: freeOn(all.filter(({ agent }) => poolOf(agent).name === pool)) },
    ];
    const isPreemptible = tier === 'preemptible';
    return (
      !wouldExceed(consumption, role, NEED.resources, pool) &&
      !ofPools.blocking({ role, pool, isPreemptible, backing: 'untainted' }, NEED.resources) &&
      !rooms.some((room) => blockingGuarantee({ ...room, isPreemptible }, role, NEED.resources))
    );
  };
  return agents.filter((agent) => isAllowedIn(poolOf(agent).name)).map(({ id }) => id);
}

test('after each change, a search finds the agents that the checks of a single task allow', () => {
  const history = fc.array(fc.tuple(policies, fc.array(fc.tuple(change, task))), { maxLength: 3 });
  const property = fc.property(history, (periods) => {
    const allocator = new IncrementalAllocator(OPTIONS);
    const facts = new Map<string, ReturnType<typeof put>>();
    for (const [roles, steps] of periods) {
      allocator.setRoles(roles);
      for (const [[name, pool, tasks], wanted] of steps) {
        facts.set(name, put(allocator, name, pool, tasks));
        const rooms = search(allocator, {
          ...wanted,
          borrows: wanted.tier === 'preemptible',
        }).rooms();
        expect(Array.from(rooms, ({ agent }) => agent.id).sort()).toEqual(
          allowedAgents([...facts.values()], roles, wanted).toSorted(),
        );
      }
    }
  });
  fc.assert(property, { numRuns: 200 });
});

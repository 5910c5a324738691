import { expect, test } from '@jest/globals';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { fits, type Resources, sumOf } from '../../../../common/model/resources.ts';
import { isWithin } from '../../../../common/model/rolePaths.ts';
import { RECLAIM_POLICIES } from '../../../../common/model/sharing.ts';
import * as fc from '../../../../test/support/fastCheck.ts';
import { roleWith } from '../../../../test/support/preemptionState.ts';
import { reclaiming, tasksOf } from '../../../../test/support/shareBooks.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import { ownPath } from '../decideEntitlements.ts';
import { ShareBooks } from '../shareBooks.ts';
import { Taker } from '../taker.ts';
import { type CountedClass } from '../taskClasses.ts';
import type { PoolDemand } from './allotment.ts';
import { decidePoolEntitlements } from './decidePoolEntitlements.ts';

const cpus = (count: number) => ({ cpus: 1000 * count });

/** Each letter of `list` is a pool. */
function wants(role: string, count: number, list: string, more?: Partial<TaskGroup>): PoolDemand {
  const room = new Map(list.split('').map((pool) => [pool, count]));
  return { ...tasksOf(role, count, more), room, running: 0 };
}

const runs: typeof wants = (role, count, pool, more) => ({
  ...wants(role, count, pool, more),
  pool,
  running: count,
});

function booksOf(
  roles: readonly RoleSpec[],
  demand: readonly PoolDemand[],
  sizes: Record<string, number>,
) {
  const pools = new Map(
    Object.entries(sizes).map(([name, size]) => [
      name,
      { capacity: { ...cpus(size), mem: size }, production: new Map(), reserved: new Map() },
    ]),
  );
  const entitlements = decidePoolEntitlements({ roles, demand, pools, fairnessExclude: [] });
  const running = demand.filter((tasks) => tasks.running > 0);
  return new ShareBooks({
    roles,
    entitlements,
    routeOf: () => [],
    running,
    demand,
    waitingIn: () => [],
  });
}

const guaranteed = (path: string, count: number) => roleWith(path, { guarantees: cpus(count) });

// The pool h has 16 CPUs, and the pool t has 48. Each result is `IN_H+IN_T` for one role.
test.each<{ name: string; roles?: RoleSpec[]; demand: PoolDemand[]; result: string }>([
  {
    name: 'a waiting task is demand in each of its pools',
    demand: [wants('a', 20, 'ht'), wants('b', 16, 'h')],
    result: '8+20 8+0',
  },
  {
    name: 'a running task is demand only where it runs',
    demand: [runs('a', 16, 't'), wants('b', 16, 'h')],
    result: '0+16 16+0',
  },
  {
    name: 'a backlog has its share of each pool',
    demand: [wants('a', 99, 'th'), wants('b', 99, 'ht')],
    result: '8+24 8+24',
  },
  {
    name: 'what a limit leaves is demand in each pool',
    roles: [
      roleWith('a', { limits: cpus(10), pools: [{ name: 'h', limits: cpus(4), guarantees: {} }] }),
    ],
    demand: [wants('a', 20, 'ht'), runs('a', 3, 't')],
    result: '4+10',
  },
  {
    name: 'a limit goes to running tasks before equal ones that wait',
    roles: [roleWith('a', { limits: cpus(10) })],
    demand: [wants('a', 10, 'h'), runs('a', 10, 't')],
    result: '0+10',
  },
  {
    name: 'a limit goes to a higher priority before running tasks',
    roles: [roleWith('a', { limits: cpus(10) })],
    demand: [wants('a', 4, 'h', { priority: 1 }), runs('a', 10, 't')],
    result: '4+6',
  },
  {
    name: "a borrowed task keeps the part of a parent's limit that it would win back while it waits",
    roles: [roleWith('a', { limits: cpus(12) })],
    demand: [
      runs('a/b', 1, 'h', { resources: cpus(7) }),
      runs('a/c', 1, 'h', { resources: cpus(5) }),
      wants('a/d', 1, 'ht', { resources: cpus(5) }),
    ],
    result: '7+0 5+0 0+0',
  },
  {
    name: 'a backlog in a full pool wastes no limit',
    roles: [roleWith('a', { limits: cpus(20) })],
    demand: [wants('a', 20, 'h'), wants('a', 20, 't'), wants('b', 99, 'ht')],
    result: '8+12 8+36',
  },
  {
    name: 'cluster guarantees share a pool that is too small',
    roles: [guaranteed('a', 32), guaranteed('b', 32)],
    demand: ['a', 'b', 'c'].map((role) => wants(role, 16, 'h')),
    result: '8+0 8+0 0+0',
  },
  {
    name: 'a cluster guarantee covers a waiting task in each of its pools',
    roles: [guaranteed('a', 12)],
    demand: [wants('a', 12, 'ht'), runs('b', 16, 'h')],
    result: '12+12 4+0',
  },
  {
    name: 'a cluster guarantee covers running tasks before waiting ones',
    roles: [guaranteed('a', 16)],
    demand: [runs('a', 16, 'h'), wants('a', 16, 't'), wants('b', 16, 'h')],
    result: '16+16 0+0',
  },
  {
    name: "a parent's guarantee claims no pool while the running tasks of another sub-role meet it",
    roles: [guaranteed('a', 32)],
    demand: [runs('a/b', 32, 't'), wants('a/c', 16, 'h'), runs('d', 16, 'h')],
    result: '0+32 8+0 8+0',
  },
  {
    name: 'it claims what those tasks leave',
    roles: [guaranteed('a', 32)],
    demand: [runs('a/b', 20, 't'), wants('a/c', 16, 'h'), runs('d', 16, 'h')],
    result: '0+20 12+0 4+0',
  },
  {
    name: "those tasks leave a sub-role's own guarantee whole",
    roles: [guaranteed('a', 32), guaranteed('a/c', 12)],
    demand: [runs('a/b', 32, 't'), wants('a/c', 16, 'h'), runs('d', 16, 'h')],
    result: '0+32 12+0 4+0',
  },
  {
    name: 'a cluster guarantee claims no pool while running tasks in another one meet it',
    roles: [guaranteed('a', 16)],
    demand: [runs('a', 16, 'h'), runs('a', 16, 't'), wants('b', 16, 'h')],
    result: '8+16 8+0',
  },
  {
    name: 'a waiting task with another pool leaves a full pool to the guarantee of another role',
    roles: [guaranteed('a', 8), guaranteed('b', 16)],
    demand: [wants('a', 8, 'ht'), runs('b', 16, 'h')],
    result: '0+8 16+0',
  },
  {
    name: 'it takes turns with that guarantee if all its pools are full',
    roles: [guaranteed('a', 64), guaranteed('b', 64)],
    demand: [wants('a', 64, 'ht'), runs('b', 16, 'h'), runs('b', 48, 't')],
    result: '8+24 8+24',
  },
  {
    name: "a class whose pool is full leaves the guarantee to its role's other classes",
    roles: [guaranteed('a', 48), guaranteed('b', 48)],
    demand: [
      wants('a', 48, 't', { priority: 1 }),
      wants('a', 16, 'h'),
      runs('b', 48, 't'),
      runs('c', 16, 'h'),
    ],
    result: '16+24 0+24 0+0',
  },
])('$name', ({ roles = [], demand, result }) => {
  const books = [...booksOf(roles, demand, { h: 16, t: 48 }).pools.values()];
  const parts = Array.from(new Set(demand.map(({ role }) => role)), (role) =>
    books.map((book) => (book.entitlementOf(role)['cpus'] ?? 0) / 1000).join('+'),
  );
  expect(parts.join(' ')).toBe(result);
});

test("a role's whole entitlement counts a waiting task once", () => {
  expect(booksOf([], [wants('a', 10, 'ht')], { h: 16, t: 48 }).entitlementOf('a')).toEqual(
    cpus(10),
  );
});

const PATHS = ['a', 'a/b', 'a/c', 'd', 'e'];
const SIZES = { p: 6, q: 8, r: 12 };
const upTo = (max: number) => fc.integer({ min: 0, max });
const policy = fc.constantFrom('FairShare', ...RECLAIM_POLICIES);
const maybe = (...counts: number[]) => fc.constantFrom({}, {}, {}, ...counts.map(cpus));
const anyRoles = fc.tuple(
  policy.map((reclaim) => reclaiming(reclaim)),
  ...PATHS.map((path) =>
    fc
      .tuple(policy, maybe(2, 5), maybe(5, 9), maybe(2), maybe(3))
      .map(([reclaim, guarantees, limits, least, most]) => ({
        ...reclaiming(reclaim, path),
        guarantees,
        limits,
        pools: [{ name: 'q', guarantees: least, limits: most }],
      })),
  ),
);

/** One task. It runs in `pool`, or waits for any pool of its `list`. */
interface Task extends CountedClass {
  readonly list: string;
}

const lists = fc.constantFrom('p', 'q', 'pq', 'qp', 'pqr', 'rqp', 'qr');
const anyTasks = fc
  .array(
    fc
      .tuple(fc.constantFrom(...PATHS), upTo(7), lists, upTo(1), upTo(2))
      .map(([role, count, list, priority, size]) =>
        Array.from(
          { length: count + 1 },
          (): Task => ({ ...tasksOf(role, 1, { priority, resources: cpus(size + 1) }), list }),
        ),
      ),
    { minLength: 4, maxLength: 8 },
  )
  .map((jobs) => jobs.flat());

const demandOf = (tasks: readonly Task[]): PoolDemand[] =>
  Array.from(
    Map.groupBy(tasks, ({ key, pool, list }) => `${key} ${pool ? `in ${pool}` : list}`).values(),
    (alike) => {
      const { role, pool, list, priority, resources } = alike[0] as Task;
      return (pool ? runs : wants)(role, alike.length, pool ?? list, { priority, resources });
    },
  );

test('entitlements ignore the order of the demand, and stay within capacities and limits', () => {
  fc.assert(
    fc.property(anyRoles, anyTasks.map(demandOf), (roles, demand) => {
      const [books, reversed] = [
        booksOf(roles, demand, SIZES),
        booksOf(roles, demand.toReversed(), SIZES),
      ];
      for (const [pool, book] of books.pools) {
        const parts = PATHS.map((path) => book.entitlementOf(ownPath(path)));
        expect(parts).toEqual(PATHS.map((path) => reversed.in(pool).entitlementOf(ownPath(path))));
        expect(fits(sumOf(parts), book.entitlements.input.capacity)).toBe(true);
        for (const { path, limits } of roles.filter((role) => 'cpus' in role.limits))
          expect(fits(book.entitlementOf(path), limits)).toBe(true);
      }
    }),
    { numRuns: 100 },
  );
});

function isAllowed(roles: readonly RoleSpec[], tasks: readonly Task[]): boolean {
  const heldBy = (path: string | undefined, where?: string) =>
    sumOf(
      tasks.flatMap(({ role, pool, resources }) =>
        pool && pool === (where ?? pool) && isWithin(role, path ?? role) ? [resources] : [],
      ),
    );
  const isKept = (held: Resources, limits: Resources = {}) =>
    !('cpus' in limits) || fits(held, limits);
  return (
    Object.entries(SIZES).every(([pool, size]) => isKept(heldBy(undefined, pool), cpus(size))) &&
    roles.every(
      ({ path, limits, pools }) =>
        isKept(heldBy(path), limits) && isKept(heldBy(path, 'q'), pools?.[0]?.limits),
    )
  );
}

/** Starts the first task that finds free room, or else the first that may evict enough. */
function startOne(roles: readonly RoleSpec[], tasks: readonly Task[]): readonly Task[] | undefined {
  const starts = tasks.flatMap((task, at) =>
    task.pool ? [] : task.list.split('').map((pool) => ({ task, at, pool })),
  );
  const options = starts.map((start) => ({
    ...start,
    after: tasks.with(start.at, { ...start.task, pool: start.pool }),
  }));
  const free = options.find(({ after }) => isAllowed(roles, after));
  if (free) return free.after;
  const books = booksOf(roles, demandOf(tasks), SIZES);
  for (const { task, pool, after } of options) {
    const [book, gone] = [books.in(pool), [] as Task[]];
    const taker = new Taker(book, task);
    for (const [at, victim] of tasks.entries()) {
      if (victim.pool !== pool) continue;
      const isOwn = victim.role === task.role;
      if (
        !(isOwn ? victim.priority < task.priority && taker.outranks(victim) : taker.ruleFor(victim))
      )
        continue;
      book.change(victim, -1);
      gone.push(victim);
      after[at] = { ...victim, pool: undefined };
      if (isAllowed(roles, after)) return after;
    }
    for (const victim of gone) book.change(victim, 1);
  }
  return undefined;
}

/** design/evictions.md says why the quotas for the whole cluster are left out. */
const poolRoles = anyRoles.map((roles) =>
  roles.map((role) => ({ ...role, guarantees: {}, limits: {} })),
);

test('evictions end, although each start and each eviction changes the demand in other pools', () => {
  fc.assert(
    fc.property(poolRoles, anyTasks, (roles, waiting) => {
      const seen = new Set<string>();
      for (
        let tasks: readonly Task[] | undefined = waiting;
        tasks;
        tasks = startOne(roles, tasks)
      ) {
        const places = tasks.map(({ pool }) => pool ?? '-').join('');
        expect(seen).not.toContain(places);
        seen.add(places);
      }
    }),
    { numRuns: 60 },
  );
});
